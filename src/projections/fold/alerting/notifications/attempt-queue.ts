/**
 * The leader's queue of owed notifications. It chooses which delivery attempts to start, for each integration in the
 * order in which they fall due.
 *
 * The queue mirrors the tables `attemptTimers` and `notifications`, and is updated incrementally from one state to the
 * next. An update costs time only for the pages of timers that changed. Choosing attempts costs time only for the
 * attempts that start, however many notifications wait.
 *
 * Guarantees:
 * - A slow receiver delays only its own notifications. Each integration has its own limit of concurrent attempts. It
 *   also starts attempts only while it uses fewer of the shared slots than are still free, so slow receivers always
 *   leave slots for the others.
 * - No attempt starts during a Retry-After.
 * - A receiver that is down and has many waiting notifications gets one attempt at a time, so that retries flood
 *   neither the receiver nor the log. That attempt is preferably for a group that has not failed yet, because the other
 *   groups may be failing because of their content.
 * - Escalation steps and fallback notifications are urgent: they go before the other notifications of their
 *   integration.
 * - Integrations that share a rate limit also share a queue: see `shared-queues.ts`.
 *
 * Apart from the shared queues, only the order depends on earlier states: a notification that replaces a waiting one
 * inherits its position. Otherwise every tick would move all groups to the back, and a slow receiver would never get
 * the last groups. A new leader starts with the order of the timers.
 */

import type { Flush } from '#commands/notifications/decisions.ts';
import { UNREADABLE_DETAIL, type Attempt } from '#commands/notifications/delivery.ts';
import type { Failure, Notification, State } from '#state/state.ts';
import { DueHeap, type Waiting } from '#state/store/due-heap.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { emptyTable, existing, get } from '#state/store/table.ts';
import { byTimeThenKey, changesOfTimers, type Timer, type Timers } from '#state/store/timers.ts';
import { isRateLimited, isUrgent, SharedQueues, type SharedQueue } from './shared-queues.ts';

/** The limits of concurrent attempts. */
export interface SendLimits {
  readonly perIntegration: number;
  /**
   * The limit for all integrations together. An integration without a running attempt may start one even beyond this
   * limit.
   */
  readonly total: number;
}

export interface DueAttemptsOptions {
  /** The name of this node, which is recorded in each attempt. */
  readonly node: string;
  /** One integration key for each attempt that this process is running. */
  readonly underWay: readonly string[];
  readonly limits: SendLimits;
}

/**
 * An integration counts as down after this many consecutive failed attempts. That is more than a single faulty
 * notification causes.
 */
const DOWN_AFTER = 16;
/**
 * While an integration that is down has at most this many waiting notifications, each is retried by its own back-off,
 * which makes two or three attempts a second. With more, the whole integration is paused between single attempts.
 */
const WAITING_MAX = 64;
/**
 * The bounds of the pause between attempts to an integration that is down. Within them, the pause is as long as the
 * integration has been down.
 */
const PAUSE_MS_MIN = 500;
const PAUSE_MS_MAX = 30_000;

/** The number of timer changes to apply before yielding to the event loop. */
const CHANGES_PER_YIELD = 1_024;

type Queued = Pick<State, 'attemptTimers' | 'config' | 'failures' | 'notifications'>;

/** The position in the queue that a notification inherits from the waiting notification that it replaces. */
interface QueuePosition {
  readonly at: number;
  readonly isUntried: boolean;
}

export class AttemptQueue {
  #timers: Timers = {};
  #failures: State['failures'] = emptyTable();
  /** True while an update is in progress. If it is still true at the next update, the previous update was abandoned. */
  #isPartial = false;
  readonly #waiting = new Map<string, Waiting>();
  readonly #byIntegration = new Map<string, DueHeap>();
  /** For each integration, the waiting notifications whose content has never been attempted, in order of arrival. */
  readonly #untried = new Map<string, Set<Waiting>>();
  /** The urgent notifications of each integration. Each of them also has a separate item in `#byIntegration`. */
  readonly #urgent = new Map<string, DueHeap>();
  readonly #urgentItems = new Map<string, Waiting>();
  #shared = new SharedQueues();
  /** The shared queues that currently reserve their capacity for an urgent notification. */
  #held: SharedQueue[] = [];

  /** Like `updateInterruptibly`, but runs to completion without yielding. */
  update(state: Queued): this {
    runToCompletion(this.updateInterruptibly(state));
    return this;
  }

  /** Brings the queue up to date with a state. The first call reads all timers; later calls apply only the changes. */
  *updateInterruptibly({
    attemptTimers,
    config,
    failures,
    notifications,
  }: Queued): Interruptible<void> {
    if (this.#isPartial) this.#clear();
    this.#failures = failures;
    if (config?.command.config !== this.#shared.config)
      this.#shared = new SharedQueues(config?.command.config);
    if (attemptTimers === this.#timers) return this.#holdForUrgent();
    this.#isPartial = true;
    let count = 0;
    const added: Timer[] = [];
    /** The positions of the notifications that were replaced, by {@link successorKey}. */
    const positions = new Map<string, QueuePosition>();
    for (const change of changesOfTimers(this.#timers, attemptTimers)) {
      // A moved timer appears as a removal and an addition, in either order. Apply all removals first.
      if (change.set) added.push(change);
      else this.#remove(change.key, get(notifications, change.key), positions);
      if (++count % CHANGES_PER_YIELD === 0) yield;
    }
    for (const { key, at } of added) {
      const row = get(notifications, key);
      if (row?.status === 'owed') {
        // Only a notification that is due at once inherits a position. A notification that starts with a back-off must
        // wait it out.
        const isNew = at === row.decidedAt && row.tries === 0;
        const position = isNew && positions.size > 0 ? positions.get(successorKey(row)) : undefined;
        this.#add(row.integration, key, {
          at: Math.min(at, position?.at ?? at),
          isUntried: position?.isUntried ?? isNew,
        });
        if (isUrgent(row)) this.#addUrgent(key);
        if (isRateLimited(row)) {
          const hasRetryAfter = (get(failures, row.integration)?.quietUntil ?? 0) > row.lastAt;
          this.#shared.of(row.integration)?.noteRateLimit(row.lastAt, hasRetryAfter);
        }
      }
      if (++count % CHANGES_PER_YIELD === 0) yield;
    }
    this.#timers = attemptTimers;
    this.#isPartial = false;
    this.#holdForUrgent();
  }

  /**
   * Reserves each shared queue in which an urgent notification got HTTP 429, so that it gets the next capacity that the
   * service grants.
   */
  #holdForUrgent(): void {
    for (const queue of this.#held) queue.release();
    this.#held = [];
    for (const integration of this.#urgent.keys()) {
      const queue = this.#shared.of(integration);
      const failure = get(this.#failures, integration);
      if (queue === null || failure === undefined || !isRateLimited(failure)) continue;
      queue.holdFor(failure);
      this.#held.push(queue);
    }
  }

  /** Empties the queue so that it is rebuilt. Needed after an abandoned update, which leaves the queue incomplete. */
  #clear(): void {
    this.#timers = {};
    this.#waiting.clear();
    this.#byIntegration.clear();
    this.#untried.clear();
    this.#urgent.clear();
    this.#urgentItems.clear();
    this.#isPartial = false;
  }

  /**
   * Returns the attempts to start now, within the limits. Urgent notifications come first, then the longest-waiting
   * ones.
   */
  due(
    state: State,
    now: number,
    { node, underWay, limits }: DueAttemptsOptions,
  ): readonly Attempt[] {
    const busy = countsOf(underWay);
    const first: Waiting[] = [];
    const others: Waiting[] = [];
    // Fetch no more candidates for each integration than there are free slots, so that the search stays short with many
    // slow receivers.
    const slots = Math.min(limits.perIntegration, Math.max(1, limits.total - underWay.length));
    const ready = [...this.#byIntegration].flatMap(([integration, heap]) =>
      this.#dueOf(integration, heap, now, { slots, running: busy.get(integration) ?? 0 }),
    );
    const hasFirst = new Set(busy.keys());
    for (const waiting of this.#withinSharedQueues(ready, now, busy)) {
      (hasFirst.has(waiting.integration) ? others : first).push(waiting);
      hasFirst.add(waiting.integration);
    }
    for (const { integration } of first) busy.set(integration, 1);
    let free = limits.total - underWay.length - first.length;
    const further = others.sort(this.#byUrgency).filter(({ integration }) => {
      const count = busy.get(integration) ?? 0;
      if (count >= free) return false;
      busy.set(integration, count + 1);
      free--;
      return true;
    });
    return [...first, ...further].sort(this.#byUrgency).map(({ key }) => {
      const { tries } = existing(state.notifications, key);
      return { kind: 'attempt', notification: key, try: tries + 1, node };
    });
  }

  readonly #byUrgency = (a: Waiting, b: Waiting): number =>
    this.#rank(a) - this.#rank(b) || byTimeThenKey(a, b);

  #rank({ key }: Waiting): number {
    return this.#urgentItems.has(key) ? 0 : 1;
  }

  /** Returns the notifications of one integration that may be attempted now, urgent ones first. */
  #dueOf(
    integration: string,
    heap: DueHeap,
    now: number,
    { running, slots }: { readonly running: number; readonly slots: number },
  ): readonly Waiting[] {
    const queue = this.#shared.of(integration);
    const free = Math.min(slots - running, queue?.slots(now, true) ?? Infinity);
    if (now < this.#pausedUntil(integration, heap, true)) return [];
    const urgent = this.#urgent.get(integration)?.due(now, free) ?? [];
    if (now < this.#pausedUntil(integration, heap, false)) return urgent;
    if (isCrowded(get(this.#failures, integration), heap.size)) {
      if (running > 0) return [];
      return urgent.length > 0 ? urgent.slice(0, 1) : this.#probe(integration, heap, now);
    }
    const others = heap.due(now, free).filter(({ key }) => !this.#urgentItems.has(key));
    return [...urgent, ...others].slice(0, Math.max(0, free));
  }

  #pausedUntil(integration: string, heap: DueHeap, urgent: boolean): number {
    const queue = this.#shared.of(integration);
    const failure = get(this.#failures, integration);
    if (queue === null) return pausedUntil(failure, heap.size);
    // A service that answers HTTP 429 is not down. Its shared queue sets the pace, so only a Retry-After applies here.
    const isLimited = failure !== undefined && isRateLimited(failure);
    const own = isLimited ? failure.quietUntil : pausedUntil(failure, heap.size);
    return Math.max(own, queue.pausedUntil(urgent));
  }

  /**
   * Filters `ready` down to the notifications for which their shared queue has a free slot. Within a queue, the
   * integration that failed most recently goes last.
   */
  #withinSharedQueues(
    ready: readonly Waiting[],
    now: number,
    busy: ReadonlyMap<string, number>,
  ): readonly Waiting[] {
    const queued = ready.filter(({ integration }) => this.#shared.of(integration) !== null);
    if (queued.length === 0) return ready;
    const running = new Map<SharedQueue | null, number>();
    for (const [integration, count] of busy) {
      const queue = this.#shared.of(integration);
      running.set(queue, (running.get(queue) ?? 0) + count);
    }
    const failedAt = ({ integration }: Waiting): number =>
      get(this.#failures, integration)?.lastAt ?? 0;
    queued.sort(
      (a, b) => this.#rank(a) - this.#rank(b) || failedAt(a) - failedAt(b) || byTimeThenKey(a, b),
    );
    const admitted = queued.filter(({ integration, key }) => {
      const queue = this.#shared.of(integration);
      const count = running.get(queue) ?? 0;
      if (count >= (queue?.slots(now, this.#urgentItems.has(key)) ?? Infinity)) return false;
      running.set(queue, count + 1);
      return true;
    });
    return ready
      .filter(({ integration }) => this.#shared.of(integration) === null)
      .concat(admitted);
  }

  /**
   * Whether {@link due} would start all notifications of these decisions immediately. That requires that each
   * integration is healthy, has a free slot and has no backlog, and that the group has no owed or uncertain
   * notification for it.
   */
  beginsAll(
    { failures, groups }: State,
    flushes: readonly Flush[],
    { underWay, limits }: Omit<DueAttemptsOptions, 'node'>,
  ): boolean {
    const busy = countsOf(underWay);
    let total = underWay.length;
    for (const { group: key, verdicts } of flushes) {
      const { doubts, owed } = existing(groups, key);
      for (const { integration, notify } of verdicts) {
        if (!notify) continue;
        if (owed[integration] !== undefined || doubts?.[integration] !== undefined) return false;
        if (this.#byIntegration.has(integration)) return false;
        // An integration with a shared queue must go through `due`, which enforces the order and pace of that queue.
        // So must a notification that may wait for a bundle, and each type with bundles has a shared queue.
        if (this.#shared.of(integration) !== null) return false;
        if (get(failures, integration) !== undefined) return false;
        const count = (busy.get(integration) ?? 0) + 1;
        busy.set(integration, count);
        // Stay within half of the shared slots. Then no integration can be using more slots than are free, which `due`
        // would forbid.
        if (count > limits.perIntegration || ++total > limits.total / 2) return false;
      }
    }
    return true;
  }

  /**
   * Returns the next time after `now` at which an attempt falls due, or Infinity. Attempts that are already due but
   * could not start are ignored: they wait for a running attempt to end.
   */
  next(now: number): number {
    let next = Infinity;
    for (const [integration, heap] of this.#byIntegration) {
      for (const urgent of [false, true]) {
        const first = (urgent ? this.#urgent.get(integration) : heap)?.first;
        if (first === undefined) continue;
        const at = Math.max(first.at, this.#pausedUntil(integration, heap, urgent));
        if (at > now) next = Math.min(next, at);
      }
    }
    return next;
  }

  #addUrgent(key: string): void {
    const waiting = this.#waiting.get(key);
    if (waiting === undefined) return;
    const item = { ...waiting };
    const heap = this.#urgent.get(item.integration) ?? new DueHeap();
    heap.add(item);
    this.#urgent.set(item.integration, heap);
    this.#urgentItems.set(key, item);
  }

  #removeUrgent(key: string): void {
    const item = this.#urgentItems.get(key);
    if (item === undefined) return;
    this.#urgentItems.delete(key);
    const heap = this.#urgent.get(item.integration);
    heap?.remove(item);
    if (heap?.size === 0) this.#urgent.delete(item.integration);
  }

  /**
   * Picks the single notification to attempt for a receiver that is down, preferring an unattempted notification. The
   * result is empty if none is due.
   */
  #probe(integration: string, heap: DueHeap, now: number): readonly Waiting[] {
    const [untried] = this.#untried.get(integration) ?? [];
    return untried !== undefined && untried.at <= now ? [untried] : heap.due(now, 1);
  }

  #add(integration: string, key: string, { at, isUntried }: QueuePosition): void {
    const waiting: Waiting = { key, at, integration, position: 0 };
    this.#waiting.set(key, waiting);
    let heap = this.#byIntegration.get(integration);
    if (heap === undefined) {
      heap = new DueHeap();
      this.#byIntegration.set(integration, heap);
      this.#untried.set(integration, new Set());
    }
    heap.add(waiting);
    if (isUntried) this.#untried.get(integration)?.add(waiting);
  }

  /**
   * Removes a notification from the queue. If it was replaced, saves its position in `positions` for the new
   * notification.
   */
  #remove(key: string, row: Notification | undefined, positions: Map<string, QueuePosition>): void {
    const waiting = this.#waiting.get(key);
    if (waiting === undefined) return;
    const isUntried = this.#untried.get(waiting.integration)?.delete(waiting) === true;
    if (row?.status === 'replaced') {
      // While the integration is down, the new notification does not inherit the due time. Otherwise the notifications
      // that cause the failures would stay ahead of all others.
      const at = isDown(get(this.#failures, row.integration)) ? Infinity : waiting.at;
      positions.set(successorKey(row), { at, isUntried });
    } else if (row !== undefined && row.tries > 0) {
      this.#shared.of(row.integration)?.noteAttempt(row.lastAt);
    }
    this.#waiting.delete(key);
    this.#removeUrgent(key);
    const heap = this.#byIntegration.get(waiting.integration);
    heap?.remove(waiting);
    if (heap?.first !== undefined) return;
    this.#byIntegration.delete(waiting.integration);
    this.#untried.delete(waiting.integration);
  }
}

/**
 * Returns the time until which an integration gets no attempt, in epoch milliseconds, or 0 if it is not paused.
 * `failure` is its row in `failures`, or undefined if it is healthy. `waiting` is the number of its waiting
 * notifications.
 */
export function pausedUntil(failure: Failure | undefined, waiting: number): number {
  if (failure === undefined) return 0;
  if (!isCrowded(failure, waiting)) return failure.quietUntil;
  const { lastAt, quietUntil, since } = failure;
  const pauseMs = Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, lastAt - since));
  return Math.max(quietUntil, lastAt + pauseMs);
}

/** Whether an integration is down and has so many waiting notifications that it gets only one attempt at a time. */
function isCrowded(failure: Failure | undefined, waiting: number): boolean {
  return waiting > WAITING_MAX && isDown(failure);
}

function isDown(failure: Failure | undefined): boolean {
  if (failure === undefined || !failure.isDown || failure.count < DOWN_AFTER) return false;
  // A receiver whose responses cannot be parsed probably does receive the notifications, so it does not count as down.
  // A separate limit restricts the copies that it gets.
  const { lastResult } = failure;
  return !(lastResult.startsWith('unknown') && lastResult.includes(UNREADABLE_DETAIL));
}

/** Counts the running attempts of each integration. */
function countsOf(underWay: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const integration of underWay) counts.set(integration, (counts.get(integration) ?? 0) + 1);
  return counts;
}

/** Returns a key that is the same for a notification and for the notification that replaces it. */
function successorKey({ group, integration }: Notification): string {
  return `${integration} ${group}`;
}
