/**
 * Counts the rows of the state by status, for the metrics.
 *
 * Counts are cached for each page of rows, so a scrape recounts only the pages that have changed, however large the
 * state is.
 */

import { silenceStatus, type SilenceStatus } from '#fold/alerting/muting/silences.ts';
import { canEscalate } from '#fold/alerting/on-call/directory.ts';
import type { Alert, Notification, NotificationStatus, Silence, State } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import type { RowPage } from '#state/store/row-page.ts';
import { get, pagesOf, type Table } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import { waitingCounts } from '#views/sources/registry.ts';
import { isFiring } from '#views/views.ts';

export interface StateCounts {
  readonly alerts: Readonly<Record<'pending' | 'deferred' | 'firing' | 'resolved', number>>;
  readonly silences: Readonly<Record<SilenceStatus, number>>;
  readonly notifications: Readonly<Record<NotificationStatus, number>>;
}

/**
 * Returns a function that counts the rows of a state at `now`, in epoch milliseconds. For the same state and second, it
 * reuses its last result.
 */
export function stateCounter(): (state: State, now: number) => StateCounts {
  const answers = new WeakMap<State, { second: number; counts: StateCounts }>();
  return (state, now) => {
    const second = Math.floor(now / 1000);
    let last = answers.get(state);
    if (last?.second !== second) {
      last = { second, counts: runToCompletion(countsInterruptibly(state, now)) };
      answers.set(state, last);
    }
    return last.counts;
  };
}

/** Counts alerts, silences and notifications by status. Yields every few hundred rows. */
export function* countsInterruptibly(state: State, now: number): Interruptible<StateCounts> {
  const alerts = { ...(yield* waitingCounts(state)), firing: 0, resolved: 0 };
  yield* countInto(alerts, state.alerts, now, alertsIn);
  const silences = { pending: 0, active: 0, expired: 0 };
  yield* countInto(silences, state.silences, now, silencesIn);
  const notifications = {
    owed: 0,
    trying: 0,
    unconfirmed: 0,
    delivered: 0,
    rejected: 0,
    replaced: 0,
  };
  yield* countInto(notifications, state.notifications, now, notificationsIn);
  return { alerts, silences, notifications };
}

/**
 * Counts the firing alerts that were muted at the last tick of their group. An alert in several groups is counted only
 * in its first.
 */
export function* mutedInterruptibly({ alerts, groups }: State, now: number): Interruptible<number> {
  let count = 0;
  for (const { keys, rows } of pagesOf(groups)) {
    yield;
    for (const [i, { last }] of rows.entries()) {
      for (const { fingerprint } of last?.muted ?? []) {
        const alert = get(alerts, fingerprint);
        if (alert !== undefined && alert.groups[0] === keys[i] && isFiring(alert, now)) count++;
        yield;
      }
    }
  }
  return count;
}

/** Counts the groups whose escalation is running and not paused, as of the last decision about each group. */
export function* escalationsInterruptibly({ config, groups }: State): Interruptible<number> {
  if (!canEscalate({ config })) return 0;
  let count = 0;
  for (const { rows } of pagesOf(groups)) {
    yield;
    for (const { escalation } of rows)
      if (escalation !== undefined && escalation.pause === undefined) count++;
  }
  return count;
}

/** The cached counts of one page of rows. A page is immutable, but the status of a row can change with time. */
interface PageCounts<Status extends string> {
  readonly byStatus: ReadonlyMap<Status, number>;
  /** The counts are valid until this time, at which the status of a row changes, for example because a silence ends. */
  readonly until: number;
}

/** Returns the status of a row at `now`, and the time at which that status ends unless the row is changed. */
type Look<Row, Status> = (row: Row, now: number) => readonly [status: Status, until: number];

type CountsIn<Row, Status extends string> = (page: RowPage<Row>, now: number) => PageCounts<Status>;

function* countInto<Row, Status extends string>(
  sums: Record<Status, number>,
  { directories }: Table<Row>,
  now: number,
  countsIn: CountsIn<Row, Status>,
): Interruptible<void> {
  for (const directory of Object.values(directories)) {
    yield;
    for (const page of Object.values(directory)) {
      for (const [status, count] of countsIn(page, now).byStatus) sums[status] += count;
    }
  }
}

/** Returns a function that counts the rows of a page by status, and caches the result for each page. */
function pageCounter<Row, Status extends string>(look: Look<Row, Status>): CountsIn<Row, Status> {
  const known = new WeakMap<object, PageCounts<Status>>();
  return (page, now) => {
    const before = known.get(page);
    if (before !== undefined && now < before.until) return before;
    const byStatus = new Map<Status, number>();
    let first = Infinity;
    for (const row of page.rows) {
      const [status, until] = look(row, now);
      byStatus.set(status, (byStatus.get(status) ?? 0) + 1);
      first = Math.min(first, until);
    }
    const counts = { byStatus, until: first };
    known.set(page, counts);
    return counts;
  };
}

const alertsIn = pageCounter((alert: Alert, now) => {
  if (!isFiring(alert, now)) return ['resolved', Infinity];
  return ['firing', logTimeOf(alert.endsAt, alert) || Infinity];
});

const silencesIn = pageCounter((silence: Silence, now) => {
  const status = silenceStatus(silence, now);
  if (status === 'expired') return [status, Infinity];
  const next = status === 'pending' ? silence.startsAt : silence.endsAt;
  return [status, logTimeOf(next, silence)];
});

const notificationsIn = pageCounter(({ status }: Notification) => [status, Infinity]);
