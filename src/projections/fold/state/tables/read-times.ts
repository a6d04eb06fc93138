/**
 * The tables that record when each series last had a reading, and when each check was last edited. Views compare the
 * two times to tell whether a check has evaluated a series yet. No alert depends on these tables.
 */

import { numbered } from './layout.ts';

/**
 * The read times of 32 series with consecutive ids, as a flat list of pairs, newest first. Each pair is a coarse
 * listening time and a bit mask of the series that were last read at that time. Series that report regularly need only
 * one or two pairs.
 */
export type ReadTimeBlock = readonly number[];

/** The blocks of read times, keyed by series id divided by 32. */
export const READ_TIMES = {
  ...numbered<ReadTimeBlock>(),
  counted: 'never',
  section: null,
} as const;

/** Records when a check was created, or when its patterns or condition last changed. */
export interface CheckEdit {
  /** The log time of the edit. */
  readonly at: number;
  /**
   * The time of the edit, for comparison with read times. Every reading before the edit has a smaller read time, and
   * every reading after it has an equal or greater read time.
   */
  readonly readTime: number;
  /** True if the edit created the check: no check had this name before. */
  readonly isNew: boolean;
}

/** The last edit of each check, keyed by check id. A check that was last edited before reducer version 9 has no row. */
export const CHECK_EDITS = { ...numbered<CheckEdit>(), counted: 'never', section: null } as const;
