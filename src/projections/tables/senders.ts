/** The clusters that forward alerts to this one, by name. */

import type { SenderTerms } from '../../commands/senders.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/** `expected`: others list it, and it has not announced itself. `left`: it was retired, or has said goodbye. */
type SenderState = 'expected' | 'up' | 'down' | 'left';

export interface Sender {
  readonly state: SenderState;
  /** Before its first announcement, those of the shard that listed it. */
  readonly terms: SenderTerms;
  /** The log time of its last announcement, or 0. */
  readonly heardAt: number;
  /** The listening time from which its state counts: of the last announcement while it is up. */
  readonly since: number;
  /** The listening time before which none of its alerts expires. */
  readonly holdsUntil: number;
  /** The listening time since which it has had its list of shards and has not been silent, or has left. Absent before version 9. */
  readonly readyAt?: number;
  /** Whether it is down and its alert waits for capacity. */
  readonly isDeferred: boolean;
  /** Its time in `foldTimers`. It may be early. */
  readonly wakeAt: number;
}

export const SENDERS = {
  ...keyed<Sender>(),
  counted: 'with rows',
  section: section(
    'SENDERS',
    ({ senders }: { readonly senders: Table<Sender> }) => entries(senders),
    [
      { title: 'NAME', cell: ([name]) => name },
      { title: 'STATE', cell: ([, { state }]) => state },
      { title: 'HEARD', cell: ([, row], timeText) => timeText(row.heardAt) },
      { title: 'SHARDS', cell: ([, { terms }]) => terms.shards.join(',') },
    ],
  ),
} as const;
