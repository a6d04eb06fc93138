/**
 * Summarizes the delivery status of each integration: since when and why it fails, how many notifications it is owed,
 * and when its next attempt is due.
 *
 * The result is a pure function of the state. Totals are cached for each page of the `notifications` table. During an
 * alert storm all pages change between two calls, so the computation also yields to the event loop.
 */

import { integrationKey } from '#commands/config/config.ts';
import { UNDELIVERED_DETAIL } from '#commands/notifications/delivery.ts';
import type { Failure, Notification, State } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import type { RowPage } from '#state/store/row-page.ts';
import { get } from '#state/store/table.ts';
import { visitRows } from '#state/store/visited.ts';
import { pausedUntil } from './attempt-queue.ts';

export interface DeliveryView {
  /** The key of the integration, such as `team/webhook[0]`. */
  readonly integration: string;
  readonly receiver: string;
  readonly type: string;
  /** The index of the integration among the receiver's integrations of the same type. */
  readonly position: number;
  /** The time since which every attempt has failed, in epoch milliseconds; 0 if the integration is healthy. */
  readonly failingSince: number;
  /** The number of failed attempts since `failingSince`. */
  readonly failures: number;
  /** The result of the last failed attempt; empty if the integration is healthy. */
  readonly lastResult: string;
  readonly lastAt: number;
  /** The number of notifications that are decided but not yet delivered. */
  readonly owed: number;
  /** When the oldest owed notification was decided; 0 if none is owed. */
  readonly owedSince: number;
  /** When the next attempt is due; 0 if no notification waits for an attempt. */
  readonly nextTryAt: number;
}

/**
 * Returns the delivery status of each configured integration. Failing integrations come first, starting with the
 * longest failure.
 */
export function deliveries(state: State): readonly DeliveryView[] {
  return runToCompletion(deliveriesInterruptibly(state));
}

/** How the `detail` of a call's outcome begins if nobody picked up, if the line was busy, or if nobody pressed a key. */
export const UNANSWERED_DETAILS: readonly string[] = [
  'Twilio reports no-answer for ',
  'Twilio reports busy for ',
  'no key was pressed; ',
].map((detail) => `${UNDELIVERED_DETAIL}: ${detail}`);
const UNANSWERED_CALLS = UNANSWERED_DETAILS.map((detail) => `rejected: ${detail}`);

/** Whether the last attempt was a call that the person did not answer. The integration that placed the call works. */
export function isUnansweredCall({ lastResult }: Pick<Failure, 'lastResult'>): boolean {
  return UNANSWERED_CALLS.some((start) => lastResult.startsWith(start));
}

/**
 * Whether views show the integration with this row of `failures` as failing. Before reducer version 10, an unanswered
 * call also created a row.
 */
export function countsAsFailing(failure: Failure | undefined): boolean {
  return failure !== undefined && failure.count > 0 && !isUnansweredCall(failure);
}

/** Returns the number of failing integrations. This is cheap, because it reads no notifications. */
export function failingCount({ config, failures }: State): number {
  if (config === null || failures.size === 0) return 0;
  return config.command.config.receivers
    .flatMap(({ name, integrations }) => integrations.map((each) => integrationKey(name, each)))
    .filter((integration) => countsAsFailing(get(failures, integration))).length;
}

/** Like {@link deliveries}, but yields to the event loop while it works. */
export function* deliveriesInterruptibly(state: State): Interruptible<readonly DeliveryView[]> {
  const receivers = state.config?.command.config.receivers ?? [];
  const owed = yield* owedByIntegration(state.notifications);
  const views = receivers.flatMap(({ name, integrations }) =>
    integrations.map((each): DeliveryView => {
      const integration = integrationKey(name, each);
      const failure = get(state.failures, integration);
      const isFailing = failure !== undefined && countsAsFailing(failure);
      const { count, firstTryAt, since, waiting } = owed.get(integration) ?? NOTHING;
      return {
        integration,
        receiver: name,
        type: each.type,
        position: each.position,
        failingSince: isFailing ? failure.since : 0,
        failures: isFailing ? failure.count : 0,
        lastResult: isFailing ? failure.lastResult : '',
        lastAt: isFailing ? failure.lastAt : 0,
        owed: count,
        owedSince: count === 0 ? 0 : since,
        nextTryAt: waiting === 0 ? 0 : Math.max(firstTryAt, pausedUntil(failure, waiting)),
      };
    }),
  );
  return views.sort((a, b) => rank(a) - rank(b) || b.owed - a.owed);
}

function rank({ failingSince }: DeliveryView): number {
  return failingSince === 0 ? Infinity : failingSince;
}

/**
 * Totals over the owed notifications of one integration. The fields are updated in place, to avoid an allocation for
 * each row.
 */
interface Owed {
  count: number;
  /** When the oldest owed notification was decided. */
  since: number;
  /** The number of notifications that wait for an attempt. `firstTryAt` is when the first of these attempts is due. */
  waiting: number;
  firstTryAt: number;
}

const NOTHING: Readonly<Owed> = { count: 0, since: Infinity, waiting: 0, firstTryAt: Infinity };

type OwedBy = ReadonlyMap<string, Readonly<Owed>>;

/** Caches the totals of each page and of each whole table. Both are immutable, so an entry never goes stale. */
const cached = new WeakMap<object, OwedBy>();

function* owedByIntegration(table: State['notifications']): Interruptible<OwedBy> {
  const known = cached.get(table);
  if (known !== undefined) return known;
  const all = new Map<string, Owed>();
  for (const directory of Object.values(table.directories)) {
    for (const page of Object.values(directory)) {
      for (const [integration, { count, firstTryAt, since, waiting }] of owedIn(page)) {
        const sum = sumOf(all, integration);
        sum.count += count;
        sum.since = Math.min(sum.since, since);
        sum.waiting += waiting;
        sum.firstTryAt = Math.min(sum.firstTryAt, firstTryAt);
      }
    }
    yield;
  }
  cached.set(table, all);
  return all;
}

function owedIn(page: RowPage<Notification>): OwedBy {
  const known = cached.get(page);
  if (known !== undefined) return known;
  const all = new Map<string, Owed>();
  visitRows(page.rows.length);
  for (const row of page.rows) {
    if (row.status !== 'owed' && row.status !== 'trying') continue;
    const sum = sumOf(all, row.integration);
    sum.count++;
    sum.since = Math.min(sum.since, row.decidedAt);
    if (row.status === 'trying') continue;
    sum.waiting++;
    sum.firstTryAt = Math.min(sum.firstTryAt, row.wakeAt);
  }
  cached.set(page, all);
  return all;
}

function sumOf(all: Map<string, Owed>, integration: string): Owed {
  let sum = all.get(integration);
  if (sum === undefined) all.set(integration, (sum = { ...NOTHING }));
  return sum;
}
