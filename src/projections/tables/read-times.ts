/**
 * When each series was last read, and when each check was last edited. Views compare the two times to tell whether a
 * check has evaluated a series. No alert depends on these tables.
 */

import { numbered } from './layout.ts';

/**
 * The times of 32 series with consecutive ids, as pairs: a coarse listening time, and a bit for each series that was last
 * read then. The newest pair is first. Series that report regularly share one or two pairs.
 */
export type ReadTimeBlock = readonly number[];

/** By the id of a series, divided by 32. */
export const READ_TIMES = {
  ...numbered<ReadTimeBlock>(),
  counted: 'never',
  section: null,
} as const;

/** The creation of a check, or the last change of what it evaluates. */
export interface CheckEdit {
  /** The log time of the edit. */
  readonly at: number;
  /** A listening time that is after the read time of every earlier reading, and not after the read time of any later reading. */
  readonly readTime: number;
  /** Whether no check had its name before. */
  readonly isNew: boolean;
}

/** By the id of the check. A check that was last edited before version 9 has no row. */
export const CHECK_EDITS = { ...numbered<CheckEdit>(), counted: 'never', section: null } as const;
