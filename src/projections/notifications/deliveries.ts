/**
 * The deliveries of each integration: since when it fails and why, its owed notifications, and when
 * the next attempt is due.
 *
 * Promise: a pure function of the state. The sums of a page of notifications are cached with the
 * page. During a storm all pages change between two calls, so the walk also pauses.
 */

import { integrationKey } from '../../commands/config.ts';
import { pausedUntil } from './attempt-queue.ts';
import type { RowPage } from '../store/row-page.ts';
import type { Notification, State } from '../state.ts';
import { finished, type Steps } from '../store/steps.ts';
import { get } from '../store/table.ts';
import { visitRows } from '../store/visited.ts';

export interface DeliveryView {
  /** The key of the integration, such as `team/webhook[0]`. */
  readonly integration: string;
  readonly receiver: string;
  readonly type: string;
  /** The index of the integration among those of its type. */
  readonly position: number;
  /** Since when every attempt has failed, in epoch milliseconds; 0 while it delivers. */
  readonly failingSince: number;
  /** Attempts that failed since then. */
  readonly failures: number;
  /** The result of the last of them; empty while it delivers. */
  readonly lastResult: string;
  readonly lastAt: number;
  /** Notifications that are decided and not delivered. */
  readonly owed: number;
  /** When the oldest of them was decided; 0 without any. */
  readonly owedSince: number;
  /** When the next attempt is due; 0 when nothing waits for one. */
  readonly nextTryAt: number;
}

/** The deliveries of each configured integration; failing ones come first, the longest failure first. */
export function deliveries(state: State): readonly DeliveryView[] {
  return finished(deliveriesInSteps(state));
}

/** How many integrations fail. It reads no notification. */
export function failingCount({ config, failures }: State): number {
  if (config === null || failures.size === 0) return 0;
  return config.command.config.receivers
    .flatMap(({ name, integrations }) => integrations.map((each) => integrationKey(name, each)))
    .filter((integration) => (get(failures, integration)?.count ?? 0) > 0).length;
}

/** {@link deliveries} in steps. */
export function* deliveriesInSteps(state: State): Steps<readonly DeliveryView[]> {
  // Without a configuration there is no receiver.
  const receivers = state.config?.command.config.receivers ?? [];
  const owed = yield* owedByIntegration(state.notifications);
  const views = receivers.flatMap(({ name, integrations }) =>
    integrations.map((each): DeliveryView => {
      const integration = integrationKey(name, each);
      const failure = get(state.failures, integration);
      const isFailing = failure !== undefined && failure.count > 0;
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

/** The owed notifications of an integration. It is summed in place, without an object for each row. */
interface Owed {
  count: number;
  /** When the first of them was decided. */
  since: number;
  /** The notifications that wait for an attempt, and when the first one is due. */
  waiting: number;
  firstTryAt: number;
}

const NOTHING: Readonly<Owed> = { count: 0, since: Infinity, waiting: 0, firstTryAt: Infinity };

type OwedBy = ReadonlyMap<string, Readonly<Owed>>;

/** By page and by table. */
const cached = new WeakMap<object, OwedBy>();

function* owedByIntegration(table: State['notifications']): Steps<OwedBy> {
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
