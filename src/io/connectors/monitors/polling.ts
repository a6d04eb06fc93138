/**
 * Schedules the polls of a monitor, with timeouts and retries, for any type of target.
 *
 * There is one poll in each interval, and never two at a time. Each poll, including its retries, has a result within
 * its interval, unless the process was stalled. Monitors that start together drift apart through jitter. The clock and
 * the random numbers are injected, so that a test can simulate a day quickly.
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
import type { Random } from '#base/ports/system.ts';
import type { DropReason } from './ingest-counters.ts';

/** A series name, its value, and the time of the point in seconds since 1970 if the source has one. */
export type Reading = readonly [name: string, value: number, seconds?: number];

/** The result of a poll. A failed poll may have readings too, such as `<name>.up` with the value 0. */
export interface PollResult {
  /** The readings of one series are adjacent, oldest first. */
  readonly readings: readonly Reading[];
  /** The error message if the whole poll failed, otherwise null. */
  readonly problem: string | null;
  /** The invalid parts of a response; they are not among the readings. */
  readonly faults?: readonly Fault[];
  /** A likely mistake in the settings, noticed although the poll succeeded. It is logged once. */
  readonly warning?: string;
  /** The names of series that exist but have no current reading. */
  readonly mentions?: readonly string[];
}

/** The readings of a response that were dropped for one reason. */
export interface Fault {
  readonly reason: DropReason;
  readonly count: number;
  /** The first few of those readings, for log messages. Each begins with the name of its series. */
  readonly sample: string;
}

export interface PollingOptions {
  readonly intervalMs: number;
  /** The timeout of each attempt within a poll. */
  readonly timeoutMs: number;
}

export interface PollingModules {
  readonly random: Random;
  readonly scheduler: SchedulerLike;
}

/**
 * Returns an observable that polls until it is unsubscribed. `attempt` makes one attempt. A failed attempt is retried
 * if another fits into the interval. If all attempts fail, `onFailure` creates the result of the poll.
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
      // The duration is clamped, so that a jump of the scheduler's clock during a poll cannot stall the monitor.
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

/** Returns an `onFailure` for {@link polling}. The result has `readings`, unless the error brings its own readings. */
export function failureWith(readings: readonly Reading[]): (error: unknown) => PollResult {
  return (error) => ({
    readings: error instanceof FailedPoll ? error.readings : readings,
    problem: error instanceof Error ? error.message : 'failed',
  });
}

/** Wraps one request as an observable. Unsubscribing aborts the request. */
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

/** A shared abort reason. Without it, each poll would create an exception with a stack trace. */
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
      // The process was stalled, so the failure says nothing about the target. The poll ends without a result.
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

/** If an attempt fails this long after its timeout, the process must have been stalled. */
const STALL_MS = 2_000;

/** The first poll happens after a random delay of up to this long, so that a thousand monitors do not poll at once. */
const FIRST_POLL_MS_MAX = 1_000;

/** Each interval is randomly shortened or lengthened by up to this fraction. */
const JITTER = 0.05;

/**
 * Enough retries to ride out a lost packet or a restart behind a load balancer. To tolerate longer failures, users set
 * `for` on the check.
 */
const RETRIES_MAX = 2;

/** The first retry waits one to two times this long, and the second retry two to four times. */
const BACKOFF_MS = 250;

/** A failed attempt that still has readings, such as the status of an unhealthy response. */
export class FailedPoll extends Error {
  readonly readings: readonly Reading[];

  constructor(message: string, readings: readonly Reading[]) {
    super(message);
    this.readings = readings;
  }
}
