/** The digests of integrations, by integration key. A row lasts while its window is open or its digest is owed. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface DigestWindow {
  readonly openedAt: number;
  /** Its time in `flushTimers`; 0 while no window is open. */
  readonly endsAt: number;
  /** The notifications that have gone out in it. */
  readonly count: number;
  /** Keys of the groups that are held, the first one first. Until the next digest some may be repeated, released or gone. */
  readonly groups: readonly string[];
  /** The id of the last digest, until it is final. */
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
