/** Pending and deferred alerts of every kind, as the API shows them. */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import { fingerprint, labelsFrom, type Labels } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import type { First, Interruptible } from '#state/store/interruptible.ts';
import { pendingAlerts, type PendingView } from '#views/views.ts';
import type { PendingAlert } from '../../api/notifications.ts';
import { TopN } from '../top-n.ts';
import { waitingText } from '../wording/waiting.ts';

export function labelsOfPending({ labels }: Pick<PendingView, 'labels'>): Labels {
  return labelsFrom(Object.entries(labels));
}

/**
 * Returns up to `countMax` waiting alerts whose labels `wants` accepts; null accepts all. Deferred alerts come first,
 * then the pending alerts that fire soonest.
 */
export function* firstPending(
  state: State,
  wants: ((labels: Labels) => boolean) | null,
  countMax: number,
): Interruptible<First<PendingAlert>> {
  const first = new TopN<PendingView>(countMax, (a, b) => orderOf(a) - orderOf(b));
  let count = 0;
  for (const view of pendingAlerts(state)) {
    yield;
    if (view === undefined || wants?.(labelsOfPending(view)) === false) continue;
    count++;
    first.offer(view);
  }
  return { count, items: first.items().map(pendingJson) };
}

function orderOf({ firesAt, isOpenEnded }: PendingView): number {
  return isOpenEnded === true ? Number.MAX_SAFE_INTEGER : firesAt;
}

function pendingJson(view: PendingView): PendingAlert {
  const { check, deferredBy: limit, firesAt, kind, labels, series, since, value } = view;
  const times = { since: timeOrNull(since), firesAt: timeOrNull(firesAt) };
  const text =
    view.isOpenEnded === true
      ? 'pending, fires if enough further readings are in breach'
      : waitingText(times.firesAt, limit);
  const about = { fingerprint: fingerprint(labelsOfPending(view)), text, check, series, labels };
  const rest = { ...(kind === undefined ? {} : { kind }), value, ...times };
  return limit === null
    ? { ...about, state: 'pending', ...rest }
    : { ...about, state: 'deferred', ...rest, limit };
}
