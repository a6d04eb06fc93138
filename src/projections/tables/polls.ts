/** The last poll of each monitor that has polled, by its name. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/** Further failing rule groups of a monitor are not recorded. */
export const POLL_FAILURES_MAX = 32;

export interface PollRow {
  readonly polledAt: number;
  /** The oldest first. */
  readonly failures: readonly PollFailure[];
}

export interface PollFailure {
  /** As in the command `polls`. */
  readonly part: string;
  readonly problem: string;
  /** Every poll has failed since then, whichever member made it. */
  readonly since: number;
}

export const POLLS = {
  ...keyed<PollRow>(),
  counted: 'with rows',
  section: section('POLLS', ({ polls }: { readonly polls: Table<PollRow> }) => entries(polls), [
    { title: 'MONITOR', cell: ([name]) => name },
    { title: 'LAST-POLL', cell: ([, row], timeText) => timeText(row.polledAt) },
    { title: 'FAILS-SINCE', cell: ([, row], timeText) => timeText(row.failures[0]?.since ?? 0) },
    { title: 'PROBLEM', cell: ([, row]) => row.failures[0]?.problem ?? '' },
  ]),
} as const;
