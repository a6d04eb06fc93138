/** Declares what the node sends to its history thread to preview a check, and the limits of a preview. */

import type { Config, StateLimits } from '#commands/config/config.ts';
import type { Definition, DefinitionChange, ReferredKind } from '#commands/config/definitions.ts';
import { compileFormula } from '#fold/sources/conditions/formula.ts';
import { globOfCheck } from '#state/match/exclusions.ts';
import type { Glob } from '#state/match/glob.ts';
import type { FormMessage } from './forms.ts';

export const PREVIEW_LIMITS = {
  /** The most series that the check may select. */
  series: 10_000,
  /** The most readings of these series, and the most log entries that contain such readings. */
  readings: 10_000_000,
  entries: 2_000_000,
  /** The most other events, such as silences and gaps. */
  events: 100_000,
  alerts: 10_000,
  /** The most attempts. Each has its own time limits, and covers a shorter part at the end of the range. */
  attempts: 3,
  /** The longest time that an attempt spends reading the log, and in all. */
  readMs: 10_000,
  totalMs: 15_000,
  /** The most instances in a plot. More lines would be unreadable. */
  plotted: 6,
  /** The time after which the lines of a plot end early. It includes `totalMs`. */
  withPlotMs: 19_000,
} as const;

export interface PresentSeries {
  readonly name: string;
  readonly id: number;
  /** The generation in which the series' id was last freed, or 0 if it never was. */
  readonly generation: number;
}

type Item = Readonly<Record<string, unknown>>;

/** The definitions in a preview request, as JSON values. */
export type WrittenPreview = { readonly check: Item } & {
  readonly [Kind in ReferredKind]?: readonly Item[] | undefined;
};

export interface PreviewedCheck {
  readonly name: string;
  readonly definition: Definition;
  /** The other definitions from the request that the check needs and that the cluster does not have. */
  readonly others: readonly DefinitionChange[];
  /** The warnings from reading the definitions. */
  readonly warnings: readonly FormMessage[];
}

export type ReadPreviewed =
  | ({ readonly ok: true } & PreviewedCheck)
  | { readonly ok: false; readonly message: string; readonly problems?: readonly FormMessage[] };

export interface PreviewQuery extends Omit<PreviewedCheck, 'others'> {
  /** The ends of the range, as the user wrote them. */
  readonly from: string;
  readonly to: string | undefined;
  /** Whether the answer includes a plot. */
  readonly plot?: boolean | undefined;
  /** The applied configuration, without the definitions that produce alerts or readings. */
  readonly config: Config;
  readonly limits: StateLimits | undefined;
  /** The series of the current state that the check selects, and the series generation of that state. */
  readonly series: readonly PresentSeries[];
  readonly generation: number;
}

/** Returns the series patterns of a valid check. */
export function patternsOf({ model: { checks, expressionChecks } }: Definition): readonly Glob[] {
  if (checks !== undefined) return [globOfCheck(checks)];
  const compiled = expressionChecks && compileFormula(expressionChecks);
  return compiled?.ok === true ? compiled.formula.inputs.map(({ glob }) => glob) : [];
}
