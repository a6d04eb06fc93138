/** Computes how long a notification waits between two delivery attempts. */

import { hasRule } from '#state/fold-rules.ts';
import type { Notification } from '#state/state.ts';
import { hashOf } from '#state/store/table.ts';
import type { Transaction } from '#state/transaction.ts';
import { hasMissedTick } from '../alerts/missed-ticks.ts';

/** The back-off before the second attempt. It grows with each further attempt. */
const BACKOFF_FIRST_MS = 500;
/** {@link hashOf} returns a number below this. */
const HASHES = 4_096;
/** The longest back-off between two attempts. */
const BACKOFF_LAST_MS = 30_000;

/**
 * The number of copies that are sent at the normal retry pace to a receiver whose responses cannot be parsed. After
 * that it gets one copy per `repeat_interval`, because it probably receives them, and more would only be duplicates.
 */
export const UNREADABLE_COPIES_MAX = 3;

/**
 * Returns how long to wait before retrying a failed attempt. As in Alertmanager, the back-off counts from the start of
 * the attempt, so the time that the attempt took is subtracted.
 */
export function retryDelayMs(tx: Transaction, id: string, row: Notification): number {
  const pauseMs = backoffMs(tx, id, row.tries);
  if (!hasRule(tx, 'quickRetries')) return pauseMs;
  const group = tx.get('groups', row.group);
  // The group missed a tick during the attempt, and is decided now. Wait the full back-off, so that the new decision
  // can replace this notification before another attempt starts.
  if (group !== undefined && hasMissedTick(group, row.integration)) return pauseMs;
  return Math.max(0, row.lastAt + pauseMs - tx.at);
}

/**
 * Returns the back-off after a failed attempt. Jitter shortens it by up to half, so that notifications that failed
 * together are not retried together. The jitter is a hash of the id and the attempt number, so every node computes the
 * same time.
 */
export function backoffMs(tx: Transaction, id: string, tries: number): number {
  const factor = hasRule(tx, 'quickRetries') ? 1.5 : 2;
  let pauseMs = BACKOFF_FIRST_MS;
  for (let i = 1; i < tries && pauseMs < BACKOFF_LAST_MS; i++) {
    pauseMs = Math.min(BACKOFF_LAST_MS, pauseMs * factor);
  }
  if (!hasRule(tx, 'failures')) return pauseMs;
  return Math.round(pauseMs * (1 - hashOf(`${id}/${tries}`) / HASHES / 2));
}
