/**
 * Runs a query that changes while the user types or drags.
 *
 * A query starts only after a pause. The next query aborts it, and an aborted query never changes the result.
 */

import { useEffect, useState } from 'preact/hooks';

export interface Answer<T> {
  /** The result of the last query that finished, or null if that query failed. */
  readonly value: T | null;
  /** The error of the current query, or null. */
  readonly error: unknown;
  /** Whether the current query has not finished yet. */
  readonly isBusy: boolean;
}

/** Calls `ask` once `key` has stayed the same for `pauseMs`. `key` identifies the query, and null runs none. */
export function useAnswer<T>(
  key: string | null,
  pauseMs: number,
  ask: (signal: AbortSignal) => Promise<T>,
): Answer<T> {
  const [held, setHeld] = useState<{ key: string; value: T | null; error: unknown } | null>(null);
  useEffect(() => {
    if (key === null) return undefined;
    const abort = new AbortController();
    const { signal } = abort;
    const timer = setTimeout(() => {
      ask(signal).then(
        (value) => signal.aborted || setHeld({ key, value, error: null }),
        (error: unknown) => signal.aborted || setHeld({ key, value: null, error }),
      );
    }, pauseMs);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [key]);
  if (key === null) return { value: null, error: null, isBusy: false };
  const isBusy = held?.key !== key;
  return { value: held?.value ?? null, error: isBusy ? null : held?.error, isBusy };
}
