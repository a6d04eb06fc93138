/**
 * Holds the alerts of a silent sender, which would otherwise expire and pass for recovered.
 *
 * Promise: a forwarded alert expires only while its sender announces itself on time and has had time to refresh it. So
 * none expires between the death of a sender and the deadline at which it counts as down. No alert is held for longer
 * than a week after its last refresh.
 */

import { SENDER_KEEP_MS, senderOf } from '../../commands/senders.ts';
import { hasRule } from '../rules.ts';
import { gapsSince, listeningTime } from '../time/gaps.ts';
import type { Alert } from '../state.ts';
import type { Sender } from '../tables/senders.ts';
import type { Transaction } from '../transaction.ts';
import { isMoving } from '../senders/moves.ts';

/** Bounds the work for the alerts of a sender that stays down. */
const RECHECK_MS_MIN = 5_000;

/** A held alert has no end until it is pushed again. Every other pushed alert has one. */
export function isHeld({ endsAt, origin, resolved }: Alert): boolean {
  return origin === null && !resolved && endsAt === 0;
}

/** Whether an announcement is missing at a listening time. */
export function isSilent({ since, state, terms }: Sender, now: number): boolean {
  return state === 'up' ? now - since > 1.5 * terms.periodMs : state !== 'left';
}

/** Called for an alert that would expire now. Returns the log time at which to ask again, or 0 if it may expire. */
export function hold(tx: Transaction, fingerprint: string, alert: Alert): number {
  const sender = senderOf(alert.generatorUrl);
  const row = sender === null ? undefined : tx.get('senders', sender);
  if (sender === null || row === undefined) return 0;
  const now = listeningTime(tx.facts, tx.at);
  const waitsForShards = isMoving(tx.base.senders, sender, alert);
  const isOpen = isSilent(row, now) || waitsForShards;
  const leftMs = Math.min(isOpen ? Infinity : row.holdsUntil - now, longestHoldMs(tx, alert));
  if (leftMs <= 0) return 0;
  if (!isHeld(alert)) {
    const isRemovedShard =
      row.state === 'left' && row.readyAt !== undefined && row.terms.shards.length > 0;
    const mayMove = isRemovedShard || (waitsForShards && !isSilent(row, now));
    const why = mayMove && { isMoving: true as const };
    tx.note({ kind: 'held', fingerprint, labels: alert.labels, sender, ...why });
  }
  return tx.at + Math.min(leftMs, Math.max(RECHECK_MS_MIN, 2 * row.terms.periodMs));
}

/** The time left until a hold ends even if the shards never agree, or a sender keeps failing. */
function longestHoldMs(tx: Transaction, { updatedAt }: Alert): number {
  if (!hasRule(tx, 'heldMoves')) return Infinity;
  return updatedAt + gapsSince(tx.facts, updatedAt) + SENDER_KEEP_MS - tx.at;
}
