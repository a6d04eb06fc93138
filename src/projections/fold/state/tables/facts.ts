/** The table `facts`: a single row of counters and other small values that belong to no other table. */

import type { DefinitionKind } from '#commands/config/definitions.ts';
import type { Pollers } from '#commands/input/polls.ts';
import type { WholeLayout } from './layout.ts';

export interface Facts {
  /** The lowest series id that has never been assigned. */
  readonly seriesCount: number;
  /** Bookkeeping for the ids that removed series have freed. Absent if no series was ever removed. */
  readonly forgotten?: ForgottenSeries;
  /** The id of each check, by `checkKey`. Ids are stable across reloads, so that breaches stay with their check. */
  readonly checkIds: Readonly<Record<string, number>>;
  readonly nextCheckId: number;
  /** The `readTime` of the most recent edit of any plain check. Absent until the first edit under reducer version 9. */
  readonly editReadTime?: number;
  /** When the last long gap in listening ended. Readings that were missing before this time do not count as missing. */
  readonly listeningSince: number;
  /**
   * The listening times at which the most recent long gaps ended, oldest first. Absent if there were none, and before
   * reducer version 9.
   */
  readonly resumedAt?: readonly number[];
  /** The most recent gaps in which no node listened, oldest first. Absent if there were none. */
  readonly gaps?: readonly Gap[];
  /** The number of audit events so far, which is also the number of the newest event. Absent if 0. */
  readonly audited?: number;
  /**
   * The last time at which a notification finished that is kept for only a minute instead of a day. Absent if there was
   * none, and before reducer version 6.
   */
  readonly keptBrieflyAt?: number;
  /**
   * The capacity for alerts and groups that the members' heaps allow, in the unit of `rowsTaken`. Absent until a leader
   * has set it.
   */
  readonly room?: number;
  /** The number of alerts that checks have raised, including resolved alerts. Absent before reducer version 7. */
  readonly checkAlerts?: number;
  /** The size of all notes together, in the unit of `NOTES_SIZE_MAX`. Absent if 0. */
  readonly notesSize?: number;
  /** The number of deferred breaches. Absent if 0. */
  readonly deferred?: number;
  /**
   * The members that are reachable from the leader, and so can run monitors. Absent while no monitor has `poll_from`.
   */
  readonly pollers?: Pollers;
  /** The request ids of the most recent `define` commands that took effect. Absent if there were none. */
  readonly defineRequests?: readonly string[];
  /**
   * The definitions of the API that the current file has replaced with different definitions. Absent if there are none.
   */
  readonly replaced?: ReplacedDefinitions;
  /** Present once any member has run with `--accounts`, and never removed. Absent before reducer version 13. */
  readonly hasRunWithAccounts?: true;
}

export interface ReplacedDefinitions {
  /** The time of the reload. */
  readonly at: number;
  readonly count: number;
  /** The first of the replaced definitions, up to `REPLACED_NAMED_MAX`. */
  readonly first: readonly { readonly kind: DefinitionKind; readonly name: string }[];
}

export interface ForgottenSeries {
  /** A counter that increases each time series are removed. */
  readonly generation: number;
  /** The number of unused ids below `seriesCount`. */
  readonly free: number;
  /** Where the search for a free id starts. No lower id is free. */
  readonly firstFree: number;
}

/** A period in which no node was listening for readings and alerts. */
export interface Gap {
  /** The log time at which the gap ended. */
  readonly until: number;
  readonly ms: number;
  /** The part of `ms` that is a forward jump of log time. Absent if there was no jump. */
  readonly stepMs?: number;
}

const LAYOUT: WholeLayout<Facts> = {
  layout: 'whole',
  initial: { seriesCount: 0, checkIds: {}, nextCheckId: 1, listeningSince: 0 },
  hasPage: () => true,
  rows: 'whole',
};

export const FACTS = { ...LAYOUT, counted: 'never', section: null } as const;
