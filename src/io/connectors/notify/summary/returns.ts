/** Finds the alerts of which a message says that they have returned. */

import type { Notification, NotifiedAlert, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get, pagesOf } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';

/**
 * The search for a reader's earlier messages visits every stored notification. If the state has more notifications than
 * this, the search would delay pages. It is then skipped, and every reader is told of a return.
 */
export const SEARCHED_MAX = 10_000;

/**
 * Returns the alerts that have fired again after a short resolution, and that the receiver of the notification knows
 * from before that resolution. To any other reader, such an alert is simply new.
 */
export function* returnsAmong(
  state: State,
  { receiver }: Notification,
  alerts: readonly NotifiedAlert[],
): Interruptible<readonly NotifiedAlert[]> {
  /** The log time at which each alert returned, by fingerprint. */
  const returnedAt = new Map<string, number>();
  for (const { fingerprint, startsAt } of alerts) {
    yield;
    const row = get(state.alerts, fingerprint);
    // The edit or preview of an earlier message must not mention a later return.
    if (row?.hasReturned !== true || row.startsAt > startsAt) continue;
    const at = logTimeOf(row.startsAt, row);
    // If an acknowledgement lasted beyond the return, the news is that the acknowledgement has run out.
    if ((row.expiredAck?.expiresAt ?? 0) <= at) returnedAt.set(fingerprint, at);
  }
  if (returnedAt.size === 0) return [];
  const known =
    state.notifications.size > SEARCHED_MAX
      ? returnedAt
      : yield* notifiedBefore(state, receiver, returnedAt);
  return alerts.filter(({ fingerprint }) => known.has(fingerprint));
}

/** Returns the fingerprints of the alerts that the receiver was told were firing, before their time in `returnedAt`. */
function* notifiedBefore(
  state: State,
  receiver: string,
  returnedAt: ReadonlyMap<string, number>,
): Interruptible<ReadonlySet<string>> {
  const known = new Set<string>();
  for (const { rows } of pagesOf(state.notifications)) {
    yield;
    for (const { decidedAt, firing, receiver: recipient, status } of rows) {
      if (recipient !== receiver || (status !== 'delivered' && status !== 'unconfirmed')) continue;
      for (const fingerprint of firing) {
        yield;
        if (decidedAt < (returnedAt.get(fingerprint) ?? 0)) known.add(fingerprint);
      }
    }
  }
  return known;
}
