/**
 * The schedule of a polling monitor, and the result of a poll.
 *
 * Promise: one poll in each interval, never two at a time, each with a result within its interval,
 * including retries, unless the process stood still; the polls of monitors that start together spread over time. Clock and random
 * numbers are parameters, so that a test can simulate a day quickly. It does not depend on the
 * target.
 */

import {
  catchError,
  concatMap,
  defer,
  EMPTY,
  Observable,
  of,
  repeat,
  retry,
  tap,
  throwError,
  timeout,
  timer,
  type SchedulerLike,
} from 'rxjs';
import type { Random } from '../ports/system.ts';
import type { DropReason } from './ingest-counters.ts';

/** A series name, its value, and the time of the point in seconds since 1970 if the source has one. */
export type Reading = readonly [name: string, value: number, seconds?: number];

/**
 * The result of a poll. A failed poll has readings, too: a target that is down is an observation.
 */
export interface PollResult {
  /** The points of one series follow each other, oldest first. */
  readonly readings: readonly Reading[];
  /** The error of the whole poll as a message, or null. */
  readonly problem: string | null;
  /** The invalid parts of an answer; they are not among the readings. */
  readonly faults?: readonly Fault[];
  /** What is probably wrong with the settings although the poll succeeded; logged once. */
  readonly warning?: string;
  /** Existing series without a current reading. */
  readonly mentions?: readonly string[];
}

/** Readings of an answer that cannot be evaluated, for one reason. */
export interface Fault {
  readonly reason: DropReason;
  readonly count: number;
  /** The first of them, for messages; each begins with the name of its series. */
  readonly sample: string;
}

export interface PollingOptions {
  readonly intervalMs: number;
  /** For each try. */
  readonly timeoutMs: number;
}

export interface PollingModules {
  readonly random: Random;
  readonly scheduler: SchedulerLike;
}

/**
 * Polls until it is unsubscribed. `attempt` is one try; after a failure it is repeated while
 * another try fits into the interval. `onFailure` creates the result of a poll when every try
 * failed.
 */
export function polling(
  options: PollingOptions,
  modules: PollingModules,
  attempt: () => Observable<PollResult>,
  onFailure: (error: unknown) => PollResult,
): Observable<PollResult> {
  const { random, scheduler } = modules;
  const { intervalMs } = options;
  return defer(() => {
    let waitMs = random.next() * Math.min(intervalMs, FIRST_POLL_MS_MAX);
    let startedMs = 0;
    const begin = (): void => {
      startedMs = scheduler.now();
    };
    const planNext = (): void => {
      const jitter = 1 + JITTER * (2 * random.next() - 1);
      // The scheduler's clock may be set while a poll runs; that must not stop the monitor.
      const tookMs = Math.min(Math.max(scheduler.now() - startedMs, 0), intervalMs);
      waitMs = Math.max(0, intervalMs * jitter - tookMs);
    };
    const poll = tries(options, modules, attempt).pipe(catchError((error) => of(onFailure(error))));
    return defer(() => timer(waitMs, scheduler)).pipe(
      tap(begin),
      concatMap(() => poll),
      tap({ complete: planNext }),
      repeat(),
    );
  });
}

/** One request as an observable: to unsubscribe aborts the request. */
export function abortable<T>(request: (signal: AbortSignal) => Promise<T>): Observable<T> {
  return new Observable((subscriber) => {
    const controller = new AbortController();
    request(controller.signal).then(
      (answer) => {
        subscriber.next(answer);
        subscriber.complete();
      },
      (error: unknown) => subscriber.error(error),
    );
    return () => controller.abort(UNSUBSCRIBED);
  });
}

/** Without a reason, each poll would make an exception with a stack trace. */
const UNSUBSCRIBED = new DOMException('the poll has ended', 'AbortError');

function tries(
  { intervalMs, timeoutMs }: PollingOptions,
  { random, scheduler }: PollingModules,
  attempt: () => Observable<PollResult>,
): Observable<PollResult> {
  return defer(() => {
    const endMs = scheduler.now() + intervalMs;
    let triedMs = 0;
    const tryOnce = (): Observable<PollResult> => {
      triedMs = scheduler.now();
      return attempt();
    };
    return defer(tryOnce).pipe(
      timeout({
        first: timeoutMs,
        scheduler,
        with: () => throwError(() => new Error(`no answer within ${timeoutMs} ms`)),
      }),
      // The process stood still, so the failure says nothing about the target.
      catchError((error: unknown) =>
        scheduler.now() - triedMs > timeoutMs + STALL_MS ? EMPTY : throwError(() => error),
      ),
      retry({
        count: RETRIES_MAX,
        delay: (error: unknown, count) => {
          const waitMs = BACKOFF_MS * 2 ** (count - 1) * (1 + random.next());
          const fits = scheduler.now() + waitMs + timeoutMs <= endMs;
          return fits ? timer(waitMs, scheduler) : throwError(() => error);
        },
      }),
    );
  });
}

/** A try that fails this much after its time limit has no result. */
const STALL_MS = 2_000;

/** A new monitor polls soon, but a thousand monitors do not poll in the same millisecond. */
const FIRST_POLL_MS_MAX = 1_000;

/** The largest random part of the interval by which a wait is shorter or longer. */
const JITTER = 0.05;

/**
 * Enough to ignore a lost packet or a restart behind a load balancer; use `for` for longer
 * failures.
 */
const RETRIES_MAX = 2;

/** The first wait is one to two of these, the second two to four. */
const BACKOFF_MS = 250;

/** A failed try that has readings nevertheless, such as the status of an unhealthy answer. */
export class FailedPoll extends Error {
  readonly readings: readonly Reading[];

  constructor(message: string, readings: readonly Reading[]) {
    super(message);
    this.readings = readings;
  }
}
