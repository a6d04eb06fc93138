/** The table that holds the result of each monitor's last poll, keyed by the name of the monitor. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/** The most failing Prometheus rule groups that are recorded for one monitor. Further failures are not recorded. */
export const POLL_FAILURES_MAX = 32;

export interface PollRow {
  readonly polledAt: number;
  /** The current failures, oldest first. */
  readonly failures: readonly PollFailure[];
}

export interface PollFailure {
  /**
   * The part of the monitor that fails, such as a Prometheus rule group. It has the same form as in the command
   * `polls`.
   */
  readonly part: string;
  readonly problem: string;
  /** The time since which every poll has failed, whichever member made it. */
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
