/**
 * Owed notifications by integration, in the order in which their attempts fall due.
 *
 * Promise: always equal to the state (`attemptTimers` and `notifications`), and updated from one
 * state to the next. The cost of an update depends on the pages of timers that changed, and that of
 * choosing attempts on the number of started ones, however many wait. A slow receiver delays only
 * its own notifications: each integration has its own limit, and begins attempts only while more slots
 * of the common one are free than it has taken, so that any number of slow receivers leaves slots to the
 * others. No attempt is made during a Retry-After. If many
 * notifications wait for a receiver that is down, it gets one at a time, so that neither the
 * receiver nor the log gets repeated attempts for all of them. That one is of a group without a failed attempt if
 * there is one, because the others may fail by their content.
 *
 * Steps of escalations and fallbacks go before the other notifications of their integration. Integrations that share a
 * rate limit also share a queue: see `shared-queues.ts`.
 *
 * Apart from those queues, only the order depends on earlier states: a notification that replaces a waiting one takes its
 * position. Otherwise each tick would put all groups at the end, and a slow receiver would never get
 * the last ones. A new leader begins with the order of the timers.
 */

import type { Flush } from '../../commands/decisions.ts';
import { UNREADABLE_DETAIL, type Attempt } from '../../commands/delivery.ts';
import { DueHeap, type Waiting } from '../store/due-heap.ts';
import type { Failure, Notification, State } from '../state.ts';
import { isRateLimited, isUrgent, SharedQueues, type SharedQueue } from './shared-queues.ts';
import { finished, type Steps } from '../store/steps.ts';
import { emptyTable, existing, get } from '../store/table.ts';
import { byTimeThenKey, changesOfTimers, type Timer, type Timers } from '../store/timers.ts';

/** The limits of concurrent attempts. */
export interface SendLimits {
  readonly perIntegration: number;
  /** The limit for all integrations together; one without a running attempt may exceed it by one. */
  readonly total: number;
}

export interface DueAttemptsOptions {
  /** The name of the node, which the attempts carry. */
  readonly node: string;
  /** The integration of each running attempt of this process. */
  readonly underWay: readonly string[];
  readonly limits: SendLimits;
}

/**
 * How many successive attempts must fail before an integration counts as down: more than a single
 * faulty notification causes.
 */
const DOWN_AFTER = 16;
/**
 * Up to this number of waiting notifications each has its own back-off: two or three attempts a
 * second.
 */
const WAITING_MAX = 64;
/**
 * The next attempt to an integration that is down comes after as long as it has been down, within
 * these bounds.
 */
const PAUSE_MS_MIN = 500;
const PAUSE_MS_MAX = 30_000;

/** Changes that are applied between two pauses. */
const CHANGES_PER_STEP = 1_024;

type Queued = Pick<State, 'attemptTimers' | 'config' | 'failures' | 'notifications'>;

/** What a notification takes over from the waiting one that it replaces. */
interface QueuePosition {
  readonly at: number;
  readonly isUntried: boolean;
}

export class AttemptQueue {
  #timers: Timers = {};
  #failures: State['failures'] = emptyTable();
  /** Whether an update was interrupted. */
  #isPartial = false;
  readonly #waiting = new Map<string, Waiting>();
  readonly #byIntegration = new Map<string, DueHeap>();
  /** By integration, the waiting notifications whose content had no attempt, in the order of their arrival. */
  readonly #untried = new Map<string, Set<Waiting>>();
  /** By integration, the urgent notifications. Each is also in `#byIntegration`, under an item of its own. */
  readonly #urgent = new Map<string, DueHeap>();
  readonly #urgentItems = new Map<string, Waiting>();
  #shared = new SharedQueues();
  /** The shared queues in which an urgent notification holds back the others. */
  #held: SharedQueue[] = [];

  /** Applies a state without pauses. */
  update(state: Queued): this {
    finished(this.updateInSteps(state));
    return this;
  }

  /** Applies a state: everything for a new leader, and the changes for one that continues. */
  *updateInSteps({ attemptTimers, config, failures, notifications }: Queued): Steps<void> {
    if (this.#isPartial) this.#clear();
    this.#failures = failures;
    if (config?.command.config !== this.#shared.config)
      this.#shared = new SharedQueues(config?.command.config);
    if (attemptTimers === this.#timers) return this.#holdForUrgent();
    this.#isPartial = true;
    let count = 0;
    const added: Timer[] = [];
    /** By {@link successorKey}, those of the replaced notifications. */
    const positions = new Map<string, QueuePosition>();
    for (const change of changesOfTimers(this.#timers, attemptTimers)) {
      // A moved timer is cleared in one page and set in another, in any order.
      if (change.set) added.push(change);
      else this.#remove(change.key, get(notifications, change.key), positions);
      if (++count % CHANGES_PER_STEP === 0) yield;
    }
    for (const { key, at } of added) {
      const row = get(notifications, key);
      if (row?.status === 'owed') {
        // One that begins with a back-off keeps it.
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
      if (++count % CHANGES_PER_STEP === 0) yield;
    }
    this.#timers = attemptTimers;
    this.#isPartial = false;
    this.#holdForUrgent();
  }

  /** Keeps the next capacity of a shared limit for the urgent notifications that got a 429. */
  #holdForUrgent(): void {
    for (const queue of this.#held) queue.release();
    this.#held = [];
    for (const integration of this.#urgent.keys()) {
      const [queue, failure] = [this.#shared.of(integration), get(this.#failures, integration)];
      if (queue === null || failure === undefined || !isRateLimited(failure)) continue;
      queue.holdFor(failure);
      this.#held.push(queue);
    }
  }

  /** The last update was interrupted, so the queue is incomplete and is built again. */
  #clear(): void {
    this.#timers = {};
    this.#waiting.clear();
    this.#byIntegration.clear();
    this.#untried.clear();
    this.#urgent.clear();
    this.#urgentItems.clear();
    this.#isPartial = false;
  }

  /** The attempts to start now, within the limits; the longest-waiting ones first. */
  due(
    state: State,
    now: number,
    { node, underWay, limits }: DueAttemptsOptions,
  ): readonly Attempt[] {
    const busy = countsOf(underWay);
    const first: Waiting[] = [];
    const others: Waiting[] = [];
    // None takes more slots than are free, so many slow receivers cost no long search.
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

  /** The notifications of one integration that may begin, the urgent ones first. */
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
    const [queue, failure] = [this.#shared.of(integration), get(this.#failures, integration)];
    if (queue === null) return pausedUntil(failure, heap.size);
    // A service that limits the rate is not down, and its queue sets the pace.
    const isLimited = failure !== undefined && isRateLimited(failure);
    const own = isLimited ? failure.quietUntil : pausedUntil(failure, heap.size);
    return Math.max(own, queue.pausedUntil(urgent));
  }

  /** The notifications for which their shared queues have slots. An integration that has just failed goes last. */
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
   * Whether {@link due} would begin all notifications of these decisions as soon as they are owed: their integrations
   * deliver, have free slots and no backlog, and no earlier notification of the group is open or uncertain.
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
        // Only `due` keeps the order and the pace of a shared queue.
        if (this.#shared.of(integration) !== null) return false;
        if (get(failures, integration) !== undefined) return false;
        const count = (busy.get(integration) ?? 0) + 1;
        busy.set(integration, count);
        // While half of the common slots are free, no integration has taken more than are free.
        if (count > limits.perIntegration || ++total > limits.total / 2) return false;
      }
    }
    return true;
  }

  /**
   * When the next attempt falls due after `now`; Infinity for never. Attempts that are due and were
   * not started wait for an outcome.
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

  /** The one notification for a receiver that is down, if any is due. */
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

  /** Adds the position of a replaced notification to `positions`. */
  #remove(key: string, row: Notification | undefined, positions: Map<string, QueuePosition>): void {
    const waiting = this.#waiting.get(key);
    if (waiting === undefined) return;
    const isUntried = this.#untried.get(waiting.integration)?.delete(waiting) === true;
    if (row?.status === 'replaced') {
      // No earlier time while all attempts fail: those that cause it would stay in front of all others.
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
 * Until when an integration with `waiting` notifications is paused, in epoch milliseconds; 0 when
 * it is not paused. `failure` is its row, undefined while it delivers.
 */
export function pausedUntil(failure: Failure | undefined, waiting: number): number {
  if (failure === undefined) return 0;
  if (!isCrowded(failure, waiting)) return failure.quietUntil;
  const { lastAt, quietUntil, since } = failure;
  const pauseMs = Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, lastAt - since));
  return Math.max(quietUntil, lastAt + pauseMs);
}

/**
 * Whether an integration is down and has more waiting notifications than may have their own
 * back-off.
 */
function isCrowded(failure: Failure | undefined, waiting: number): boolean {
  return waiting > WAITING_MAX && isDown(failure);
}

function isDown(failure: Failure | undefined): boolean {
  if (failure === undefined || !failure.isDown || failure.count < DOWN_AFTER) return false;
  // A receiver with unreadable answers probably takes notifications, and their copies have their own limit.
  const { lastResult } = failure;
  return !(lastResult.startsWith('unknown') && lastResult.includes(UNREADABLE_DETAIL));
}

/** The running attempts of each integration that has any. */
function countsOf(underWay: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const integration of underWay) counts.set(integration, (counts.get(integration) ?? 0) + 1);
  return counts;
}

/** The same for a notification and the one that replaces it. */
function successorKey({ group, integration }: Notification): string {
  return `${integration} ${group}`;
}
