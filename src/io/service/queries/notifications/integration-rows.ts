/** Summarizes the deliveries of each integration, from the notifications that are still in the state. */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import { deliveriesInterruptibly } from '#fold/alerting/notifications/deliveries.ts';
import type { Notification, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import type { IntegrationAnswer } from '../../api/notifications.ts';

/** Yields a row for each integration of the applied configuration. Failing integrations come first. */
export function* integrationRows(state: State): Generator<IntegrationAnswer | void> {
  const finished = yield* finishedByIntegration(state);
  for (const view of yield* deliveriesInterruptibly(state)) {
    const { delivered, rejected, tookMs, uncertain, unconfirmed } =
      finished.get(view.integration) ?? new FinishedCounts();
    tookMs.sort((a, b) => a - b);
    yield {
      integration: view.integration,
      receiver: view.receiver,
      type: view.type,
      delivered,
      rejected,
      ...(unconfirmed > 0 && { unconfirmed }),
      uncertain,
      owed: view.owed,
      medianMs: tookMs[Math.floor((tookMs.length - 1) / 2)] ?? null,
      slowestMs: tookMs.at(-1) ?? null,
      failures: view.failures,
      failingSince: timeOrNull(view.failingSince),
      lastResult: view.lastResult,
      nextTryAt: timeOrNull(view.nextTryAt),
    };
  }
}

/** Counts the finished notifications of one integration. */
class FinishedCounts {
  delivered = 0;
  rejected = 0;
  uncertain = 0;
  unconfirmed = 0;
  /** The duration of each attempt that delivered a notification. */
  readonly tookMs: number[] = [];

  add({ attempts = [], status, uncertain }: Notification): void {
    if (uncertain) this.uncertain++;
    if (status === 'rejected') this.rejected++;
    if (status === 'unconfirmed') this.unconfirmed++;
    if (status !== 'delivered') return;
    this.delivered++;
    const last = attempts.at(-1);
    if (last !== undefined) this.tookMs.push(last.tookMs);
  }
}

function* finishedByIntegration(state: State): Interruptible<ReadonlyMap<string, FinishedCounts>> {
  const all = new Map<string, FinishedCounts>();
  for (const [, row] of entries(state.notifications)) {
    yield;
    // A bundle counts as one notification.
    if (row.bundle !== undefined) continue;
    const finished = all.get(row.integration) ?? new FinishedCounts();
    finished.add(row);
    all.set(row.integration, finished);
  }
  return all;
}
