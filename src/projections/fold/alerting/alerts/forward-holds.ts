/**
 * A forward hold keeps the alerts of a forwarding shard firing while that shard is silent. Otherwise they would expire, and look as if they had
 * recovered.
 *
 * A forwarded alert expires only if its shard announces itself on time and has had time to refresh the alert. So no
 * alert expires between the failure of a shard and the moment it is declared down. A forward hold lasts at most a week
 * after the alert's last refresh.
 */

import { SENDER_KEEP_MS, senderOf } from '#commands/input/senders.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert } from '#state/state.ts';
import type { ForwardingShard } from '#state/tables/senders.ts';
import { gapsSince, listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import { isMoving } from './shard-moves.ts';

/** The shortest time between two checks of a forward hold. It limits the work while a forwarding shard stays down. */
const RECHECK_MS_MIN = 5_000;

/**
 * Whether a pushed alert is being kept from expiring because its shard is silent. Such an alert has `endsAt` 0 until it is
 * pushed again. So has an unreported alert; every other pushed alert has an `endsAt`.
 */
export function hasForwardHold({ endsAt, origin, resolved, unreportedSince }: Alert): boolean {
  return origin === null && !resolved && endsAt === 0 && unreportedSince === undefined;
}

/** Whether a forwarding shard's periodic announcement is overdue at `now`, which is a listening time. */
export function isSilent({ since, state, terms }: ForwardingShard, now: number): boolean {
  return state === 'up' ? now - since > 1.5 * terms.periodMs : state !== 'left';
}

/**
 * Decides whether a forward hold keeps an alert that would expire now. Returns the log time at which to check again, or 0 to let the
 * alert expire.
 */
export function extendForwardHold(tx: Transaction, fingerprint: string, alert: Alert): number {
  const sender = senderOf(alert.generatorUrl);
  const row = sender === null ? undefined : tx.get('senders', sender);
  if (sender === null || row === undefined) return 0;
  const now = listeningTime(tx.facts, tx.at);
  const waitsForShards = isMoving(tx.base.senders, sender, alert);
  const isOpen = isSilent(row, now) || waitsForShards;
  const leftMs = Math.min(isOpen ? Infinity : row.holdsUntil - now, longestHoldMs(tx, alert));
  if (leftMs <= 0) return 0;
  if (!hasForwardHold(alert)) {
    const isRemovedShard =
      row.state === 'left' && row.readyAt !== undefined && row.terms.shards.length > 0;
    const mayMove = isRemovedShard || (waitsForShards && !isSilent(row, now));
    const why = mayMove && { isMoving: true as const };
    tx.note({ kind: 'held', fingerprint, labels: alert.labels, sender, ...why });
  }
  return tx.at + Math.min(leftMs, Math.max(RECHECK_MS_MIN, 2 * row.terms.periodMs));
}

/**
 * Returns how much longer the alert's forward hold can last at most. This bound applies even if the shards never agree on their
 * membership, or the alert's shard keeps failing.
 */
function longestHoldMs(tx: Transaction, { updatedAt }: Alert): number {
  if (!hasRule(tx, 'heldMoves')) return Infinity;
  return updatedAt + gapsSince(tx.facts, updatedAt) + SENDER_KEEP_MS - tx.at;
}
