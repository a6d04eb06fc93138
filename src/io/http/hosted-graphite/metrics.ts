/** The `metric` of a criterion: a query with functions, or a pattern with an optional data view such as `:max`. */

import { normalizeDots } from '../../../commands/series-path.ts';
import { globProblem } from '../../../projections/match/glob.ts';
import { bad, good, type Parsed } from '../../lib/parsed.ts';

export interface Metric {
  /** Null for a query that only Graphite can evaluate. */
  readonly pattern: string | null;
  /** The expression that gives its value from an input with this name. */
  readonly valueOf: (input: string) => string;
}

/** A view aggregates 30 seconds. The default, `avg`, is each reading, so that no alert waits for a window. */
const VIEWS = new Map<string, Metric['valueOf']>([
  ['avg', (input) => input],
  ['min', (input) => `min(${input}, 30s)`],
  ['max', (input) => `max(${input}, 30s)`],
  ['sum', (input) => `sum(${input}, 30s)`],
  ['obvs', (input) => `count(${input}, 30s)`],
  ['sumrate', (input) => `sum(${input}, 30s) / 30`],
  ['obvsrate', (input) => `count(${input}, 30s) / 30`],
]);

export function readMetric(metric: string): Parsed<Metric> {
  if (metric.includes('(')) return good({ pattern: null, valueOf: (input) => input });
  const suffix = /:(\w+)$/.exec(metric)?.[1] ?? '';
  if (/^\d+pct$/.test(suffix)) return bad('percentiles are not supported as a data view');
  const view = VIEWS.get(suffix);
  const pattern = normalizeDots(view === undefined ? metric : metric.slice(0, -suffix.length - 1));
  const problem = globProblem(pattern);
  if (problem !== null) return bad(`is not a metric name or pattern: ${problem}`);
  return good({ pattern, valueOf: view ?? ((input) => input) });
}
