/**
 * Loads data from the server for a view, and keeps it up to date: `const pages = useData('/pages', ['config'])`.
 *
 * The answer to the newest request wins, and a failed request keeps the previous answer. After a change on the server,
 * the data is loaded again, but at most once a second and never while a request is running.
 *
 * A failed request for the present state is repeated until it succeeds, so that an unattended page recovers. A query of
 * the history is expensive, so it is repeated only a few times.
 */

import { useEffect, useRef, useState } from 'preact/hooks';
import type { Changed } from '#service/api/events.ts';
import type { AnswerAt, Resource, Source } from './api.ts';
import { credentials } from './credentials.ts';
import { onChange, type Topic } from './live.ts';
import { readsHistory } from './past.ts';
import { read, RequestError } from './request.ts';

export interface Data<T> {
  /** The last successful answer; null before the first. */
  readonly value: T | null;
  /** The error message for the user if the last request failed, and otherwise null. */
  readonly problem: string | null;
  /** Why the last request failed, usually as a `RequestError`. Undefined if it succeeded. */
  readonly error: unknown;
  /** The server's answer to a malformed request, such as a filter that it cannot read. Null after any other answer. */
  readonly malformed: RequestError | null;
  /** Whether `value` still belongs to a previous `path`, because the current path has not been answered yet. */
  readonly isOld: boolean;
  /** How long the request for `value` took. */
  readonly tookMs: number;
  /** Reads the data again now, for example after a change. */
  readonly refresh: () => void;
}

const REQUEST_GAP_MS = 1_000;
/**
 * This long after a patch, all data is loaded again. Patches can miss a brief muting, because the server does not
 * report it.
 */
const SETTLE_MS = 600_000;
/** A failed request is repeated after this time. */
const RETRY_MS = 3_000;
/** The most attempts in a row for a query of the history. */
const HISTORY_ATTEMPTS_MAX = 3;
const POLL_MS = 5_000;

interface Held<T> {
  readonly path: string | null;
  readonly value: T | null;
  /** Why the last request failed. Absent if it succeeded. */
  readonly error?: unknown;
  readonly tookMs: number;
}

/**
 * An incremental update: a smaller request that fetches only what changed, and a function that merges its answer into
 * the data.
 */
export interface Patch<T> {
  readonly path: Resource<T>;
  readonly apply: (before: T, answer: T) => T;
}

/**
 * Loads `path`, and loads it again whenever the server reports a change in one of `topics`. If `patchFor` returns a
 * patch for the change, only the patch is loaded. A null path loads nothing.
 */
export function useData<Path extends Source>(
  path: Path | null,
  topics: readonly Topic[] = [],
  patchFor: (before: AnswerAt<Path>, changed: Changed) => Patch<AnswerAt<Path>> | null = () => null,
): Data<AnswerAt<Path>> {
  type T = AnswerAt<Path>;
  const [held, setHeld] = useState<Held<T>>({ path: null, value: null, tookMs: 0 });
  const reader = useRef<Reader | null>(null);
  const about = topics.join();
  useEffect(() => {
    if (path === null) return undefined;
    let value: T | null = null;
    let settling: ReturnType<typeof setTimeout> | undefined;
    const isHistory = readsHistory(path);
    let failures = 0;
    const own = new Reader(async (changed, signal) => {
      const begunAt = performance.now();
      try {
        const patch = changed === null || value === null ? null : patchFor(value, changed);
        const next: T =
          patch === null || value === null
            ? await read(path, signal)
            : patch.apply(value, (await read(patch.path, signal)) as T);
        if (signal.aborted) return true;
        value = next;
        failures = 0;
        if (patch === null) {
          clearTimeout(settling);
          settling = undefined;
        } else settling ??= setTimeout(() => own.ask(null), SETTLE_MS);
        setHeld({ path, value, tookMs: performance.now() - begunAt });
        return true;
      } catch (error) {
        if (!signal.aborted) setHeld((before) => ({ ...before, error }));
        failures++;
        if (!isHistory) return false;
        // A query that has failed after long work would only do that work again.
        const wasSlow = performance.now() - begunAt > RETRY_MS;
        return wasSlow || isRefusal(error) || failures >= HISTORY_ATTEMPTS_MAX;
      }
    });
    reader.current = own;
    const stop = onChange((changed) => {
      // The past does not change. But a failed query may succeed once the page has reconnected.
      const isDue = isHistory
        ? changed === null && failures > 0
        : isAbout(changed, about.split(','));
      if (isDue) own.ask(changed);
    });
    return () => {
      stop();
      clearTimeout(settling);
      own.close();
    };
  }, [path, about]);
  const refresh = (): void => reader.current?.ask(null, true);
  const { error, tookMs, value } = held;
  // If the page is signed out, every request fails, and one banner says so for all of them.
  const problem = credentials.value === 'good' && error !== undefined ? messageOf(error) : null;
  const malformed = error instanceof RequestError && error.status === 400 ? error : null;
  return { value, problem, error, malformed, tookMs, isOld: held.path !== path, refresh };
}

/** Calls `refresh` periodically, for data whose changes cause no event. Polling pauses while the page is hidden. */
export function usePolling(refresh: Data<unknown>['refresh'], isWanted = true): void {
  useEffect(() => {
    const timer = setInterval(() => {
      if (isWanted && !document.hidden) refresh();
    }, POLL_MS);
    return () => clearInterval(timer);
  }, [isWanted]);
}

/** Returns the message to show the user for an error. */
export function messageOf(error: unknown): string {
  return error instanceof RequestError ? error.message : `Unexpected: ${String(error)}`;
}

/** Whether the server has rejected the request itself, so that repeating it cannot help. */
function isRefusal(error: unknown): boolean {
  const status = error instanceof RequestError ? error.status : 0;
  return status >= 400 && status < 500 && status !== 429;
}

function isAbout(changed: Changed | null, topics: readonly string[]): boolean {
  if (changed === null) return topics.length > 0;
  return topics.some((topic) => {
    const of = changed[topic as Topic];
    return of === null || of === true || (Array.isArray(of) && of.length > 0);
  });
}

/** Merges two sets of changes. Null means that everything may have changed. */
function mergeChanges(a: Changed | null, b: Changed | null): Changed | null {
  if (a === null || b === null) return null;
  const keys = (x: readonly string[] | null, y: readonly string[] | null) =>
    x === null || y === null ? null : [...new Set([...x, ...y])];
  return {
    alerts: keys(a.alerts, b.alerts),
    silences: keys(a.silences, b.silences),
    notifications: keys(a.notifications, b.notifications),
    pending: a.pending || b.pending,
    acks: a.acks || b.acks,
    escalations: a.escalations || b.escalations,
    overrides: a.overrides || b.overrides,
    members: a.members || b.members,
    config: a.config || b.config,
  };
}

/** Runs one request at a time, and waits {@link REQUEST_GAP_MS} between two requests unless a refresh is forced. */
class Reader {
  readonly #request: (changed: Changed | null, signal: AbortSignal) => Promise<boolean>;
  readonly #abort = new AbortController();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isReading = false;
  /** The changes since the last request began. Undefined means none, and null means everything. */
  #changed: Changed | null | undefined;
  #readAt = 0;

  /** `request` resolves to false if it has failed and should be repeated. */
  constructor(request: (changed: Changed | null, signal: AbortSignal) => Promise<boolean>) {
    this.#request = request;
    this.ask(null, true);
  }

  ask(changed: Changed | null, now = false): void {
    this.#changed = this.#changed === undefined ? changed : mergeChanges(this.#changed, changed);
    if (!this.#isReading) this.#begin(now ? 0 : this.#readAt + REQUEST_GAP_MS - Date.now());
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#abort.abort();
  }

  #begin(inMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#read(), Math.max(0, inMs));
  }

  async #read(): Promise<void> {
    const changed = this.#changed ?? null;
    this.#isReading = true;
    this.#changed = undefined;
    const { signal } = this.#abort;
    const isSettled = await this.#request(changed, signal);
    this.#isReading = false;
    this.#readAt = Date.now();
    if (signal.aborted) return;
    if (!isSettled) {
      // The request failed, so its changes are still outstanding.
      this.#changed = this.#changed === undefined ? changed : mergeChanges(changed, this.#changed);
      this.#begin(RETRY_MS);
    } else if (this.#changed !== undefined) this.#begin(REQUEST_GAP_MS);
  }
}
