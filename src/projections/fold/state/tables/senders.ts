/**
 * The table `senders`, which holds the forwarding shards by name. A forwarding shard is another Tocsin cluster that
 * forwards its alerts to this cluster.
 */

import type { SenderTerms } from '#commands/input/senders.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/**
 * `expected` means that other shards list this shard, but it has not announced itself yet. `left` means that it was
 * retired or has said goodbye.
 */
type ForwardingShardState = 'expected' | 'up' | 'down' | 'left';

export interface ForwardingShard {
  readonly state: ForwardingShardState;
  /**
   * The settings that the shard last announced. Before its first announcement, the settings of the peer that listed it.
   */
  readonly terms: SenderTerms;
  /** The log time of the shard's last announcement, or 0. */
  readonly heardAt: number;
  /**
   * The listening time from which the timeout of the current state counts. While the shard is up, it is the time of the
   * last announcement.
   */
  readonly since: number;
  /** The listening time before which none of the shard's forwarded alerts may expire. */
  readonly holdsUntil: number;
  /**
   * The listening time since which the shard has announced its current list of shards without interruption, or at which
   * it left. Absent before reducer version 9.
   */
  readonly readyAt?: number;
  /** Whether the shard is down, and the alert that reports this is waiting for capacity. */
  readonly isDeferred: boolean;
  /** The time of the shard's timer in `foldTimers`. The timer may be earlier than necessary. */
  readonly wakeAt: number;
}

export const SENDERS = {
  ...keyed<ForwardingShard>(),
  counted: 'with rows',
  section: section(
    'SENDERS',
    ({ senders }: { readonly senders: Table<ForwardingShard> }) => entries(senders),
    [
      { title: 'NAME', cell: ([name]) => name },
      { title: 'STATE', cell: ([, { state }]) => state },
      { title: 'HEARD', cell: ([, row], timeText) => timeText(row.heardAt) },
      { title: 'SHARDS', cell: ([, { terms }]) => terms.shards.join(',') },
    ],
  ),
} as const;
