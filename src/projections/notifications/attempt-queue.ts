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
 * Only the order depends on earlier states: a notification that replaces a waiting one takes its
 * position. Otherwise each tick would put all groups at the end, and a slow receiver would never get
 * the last ones. A new leader begins with the order of the timers.
 */

import type { Flush } from '../../commands/decisions.ts';
import { UNREADABLE_DETAIL, type Attempt } from '../../commands/delivery.ts';
import { DueHeap, type Waiting } from '../store/due-heap.ts';
import type { Failure, Notification, State } from '../state.ts';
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

type Queued = Pick<State, 'attemptTimers' | 'failures' | 'notifications'>;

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

  /** Applies a state without pauses. */
  update(state: Queued): this {
    finished(this.updateInSteps(state));
    return this;
  }

  /** Applies a state: everything for a new leader, and the changes for one that continues. */
  *updateInSteps({ attemptTimers, failures, notifications }: Queued): Steps<void> {
    if (this.#isPartial) this.#clear();
    this.#failures = failures;
    if (attemptTimers === this.#timers) return;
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
      }
      if (++count % CHANGES_PER_STEP === 0) yield;
    }
    this.#timers = attemptTimers;
    this.#isPartial = false;
  }

  /** The last update was interrupted, so the queue is incomplete and is built again. */
  #clear(): void {
    this.#timers = {};
    this.#waiting.clear();
    this.#byIntegration.clear();
    this.#untried.clear();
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
    for (const [integration, heap] of this.#byIntegration) {
      const count = busy.get(integration) ?? 0;
      const failure = get(this.#failures, integration);
      if (now < pausedUntil(failure, heap.size)) continue;
      if (isCrowded(failure, heap.size)) {
        if (count === 0) first.push(...this.#probe(integration, heap, now));
        continue;
      }
      // None takes more slots than are free, so many slow receivers cost no long search.
      const slots = Math.min(limits.perIntegration, Math.max(1, limits.total - underWay.length));
      const due = heap.due(now, slots - count);
      if (count === 0) first.push(...due.splice(0, 1));
      others.push(...due);
    }
    for (const { integration } of first) busy.set(integration, 1);
    let free = limits.total - underWay.length - first.length;
    const further = others.sort(byTimeThenKey).filter(({ integration }) => {
      const count = busy.get(integration) ?? 0;
      if (count >= free) return false;
      busy.set(integration, count + 1);
      free--;
      return true;
    });
    return [...first, ...further].sort(byTimeThenKey).map(({ key }) => {
      const { tries } = existing(state.notifications, key);
      return { kind: 'attempt', notification: key, try: tries + 1, node };
    });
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
      const pause = pausedUntil(get(this.#failures, integration), heap.size);
      const at = Math.max(heap.first?.at ?? Infinity, pause);
      if (at > now) next = Math.min(next, at);
    }
    return next;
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
    }
    this.#waiting.delete(key);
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
