/** Small facts that fit in no table. */

import type { DefinitionKind } from '../../commands/definitions.ts';
import type { Pollers } from '../../commands/polls.ts';
import type { WholeLayout } from './layout.ts';

export interface Facts {
  /** The lowest id that was never assigned. */
  readonly seriesCount: number;
  /** The free ids of removed series; absent without any. */
  readonly forgotten?: ForgottenSeries;
  /** Ids of checks by `checkKey`, so that a reload keeps a breach with its check. */
  readonly checkIds: Readonly<Record<string, number>>;
  readonly nextCheckId: number;
  /** The `readTime` of the last edit of any plain check; absent before the first one in version 9. */
  readonly editReadTime?: number;
  /** Since when there has been no long gap: missing readings before it do not count. */
  readonly listeningSince: number;
  /** The listening times at which the last long gaps ended, in order; absent without any, and before version 9. */
  readonly resumedAt?: readonly number[];
  /** The last gaps, in order; absent without any. */
  readonly gaps?: readonly Gap[];
  /** Audit events so far, which is the number of the newest; absent without any. */
  readonly audited?: number;
  /** When the last notification ended that stays only for a minute; absent without any, and before version 6. */
  readonly keptBrieflyAt?: number;
  /** The rows of alerts and groups that the heaps can hold (`rowsTaken`); absent until a leader has said it. */
  readonly room?: number;
  /** The number of alerts of checks, with the resolved ones; absent before version 7. */
  readonly checkAlerts?: number;
  /** The number of deferred breaches; absent without any. */
  readonly deferred?: number;
  /** The members that the leader hears; absent while no monitor has `poll_from`. */
  readonly pollers?: Pollers;
  /** The ids of the last `define` commands that took effect; absent without any. */
  readonly defineRequests?: readonly string[];
  /** Absent unless the applied file has replaced definitions of the API with different ones. */
  readonly replaced?: ReplacedDefinitions;
}

export interface ReplacedDefinitions {
  /** The time of the reload. */
  readonly at: number;
  readonly count: number;
  /** At most `REPLACED_NAMED_MAX` of them. */
  readonly first: readonly { readonly kind: DefinitionKind; readonly name: string }[];
}

export interface ForgottenSeries {
  /** The number of removals of series. */
  readonly generation: number;
  /** Ids below `seriesCount` that no series has. */
  readonly free: number;
  /** No lower id is free. */
  readonly firstFree: number;
}

/** A time in which no node listened. */
export interface Gap {
  /** The end of the gap. */
  readonly until: number;
  readonly ms: number;
  /** How much of it is a step of log time; absent without a step. */
  readonly stepMs?: number;
}

const LAYOUT: WholeLayout<Facts> = {
  layout: 'whole',
  initial: { seriesCount: 0, checkIds: {}, nextCheckId: 1, listeningSince: 0 },
  hasPage: () => true,
  rows: 'whole',
};

export const FACTS = { ...LAYOUT, counted: 'never', section: null } as const;
