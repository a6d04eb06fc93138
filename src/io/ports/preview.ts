/** What the node tells its history thread for the preview of a check, and the limits of one. */

import type { Config, StateLimits } from '../../commands/config.ts';
import type { Definition, DefinitionChange } from '../../commands/definitions.ts';
import { compileFormula } from '../../projections/conditions/formula.ts';
import { globOfCheck } from '../../projections/match/exclusions.ts';
import type { Glob } from '../../projections/match/glob.ts';

export const PREVIEW_LIMITS = {
  /** Series that the check selects. */
  series: 10_000,
  /** Their readings, and the entries of the log that have any. */
  readings: 10_000_000,
  entries: 2_000_000,
  /** Silences, gaps and the like. */
  events: 100_000,
  alerts: 10_000,
  /** The log is read for this long. Other queries wait 20 s for their turn. */
  readMs: 10_000,
  totalMs: 15_000,
} as const;

export interface PresentSeries {
  readonly name: string;
  readonly id: number;
  /** The generation in which its id was last freed; 0 for never. */
  readonly generation: number;
}

type Item = Readonly<Record<string, unknown>>;

/** The items of a request, as JSON values. */
export interface WrittenPreview {
  readonly check: Item;
  readonly receivers?: readonly Item[] | undefined;
  readonly time_intervals?: readonly Item[] | undefined;
}

export interface PreviewedCheck {
  readonly name: string;
  readonly definition: Definition;
  /** The receivers and time intervals of the request that it names and the cluster lacks. */
  readonly others: readonly DefinitionChange[];
  /** Those of the reader. */
  readonly warnings: readonly string[];
}

export type ReadPreviewed =
  | ({ readonly ok: true } & PreviewedCheck)
  | { readonly ok: false; readonly message: string };

export interface PreviewQuery extends Omit<PreviewedCheck, 'others'> {
  /** Points as they were written. */
  readonly from: string;
  readonly to: string | undefined;
  /** The applied configuration, without checks, heartbeats and monitors. */
  readonly config: Config;
  readonly limits: StateLimits | undefined;
  /** The series of the present state that the check selects, and the generation of that state. */
  readonly series: readonly PresentSeries[];
  readonly generation: number;
}

/** The patterns of a valid check. */
export function patternsOf({ model: { checks, expressionChecks } }: Definition): readonly Glob[] {
  if (checks !== undefined) return [globOfCheck(checks)];
  const compiled = expressionChecks && compileFormula(expressionChecks);
  return compiled?.ok === true ? compiled.formula.inputs.map(({ glob }) => glob) : [];
}
