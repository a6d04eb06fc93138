/** The flag `--by` of `tocsin incidents` and `tocsin review`. */

import { Option } from 'commander';
import { COUNTED_UNITS, type CountedUnit } from '#service/api/incidents.ts';
import type { Format } from '../shared/render-table.ts';

export interface ByFlags {
  readonly by?: CountedUnit;
  readonly output: Format;
}

export function byOption(): Option {
  return new Option(
    '--by <unit>',
    'count whole incidents, or each firing of an alert (default: incident for table and md, otherwise firing)',
  ).choices(COUNTED_UNITS);
}

/** The formats for programs count firings by default, because programs rely on the figures of earlier releases. */
export function unitOf({ by, output }: ByFlags): CountedUnit {
  return by ?? (output === 'table' || output === 'md' ? 'incident' : 'firing');
}
