/** The table of digest windows, keyed by integration. A row exists while a window is open or a digest is owed. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface DigestWindow {
  readonly openedAt: number;
  /** When the window ends, which is also the time of its timer in `flushTimers`; 0 while no window is open. */
  readonly endsAt: number;
  /** The number of notifications that were sent in this window. */
  readonly count: number;
  /**
   * The keys of the groups that are collected, in the order in which they were collected. The list is cleaned up only at the
   * next digest, so it may have duplicates, and groups that were released or removed.
   */
  readonly groups: readonly string[];
  /** The notification id of the last digest until it reaches a final status; otherwise null. */
  readonly owed: string | null;
}

export const DIGESTS = {
  ...keyed<DigestWindow>(),
  counted: 'with rows',
  section: section(
    'DIGESTS',
    ({ digests }: { readonly digests: Table<DigestWindow> }) => entries(digests),
    [
      { title: 'INTEGRATION', cell: ([integration]) => integration },
      { title: 'ENDS', cell: ([, row], timeText) => timeText(row.endsAt) },
      { title: 'SENT', cell: ([, row]) => String(row.count) },
      { title: 'HELD', cell: ([, row]) => String(row.groups.length) },
      { title: 'OWED', cell: ([, row]) => row.owed ?? '' },
    ],
  ),
} as const;
