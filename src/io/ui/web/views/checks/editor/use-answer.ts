/**
 * The answer to a query that changes while the user types or drags.
 *
 * Promise: a query starts only after a pause, the next one aborts it, and an aborted one sets nothing.
 */

import { useEffect, useState } from 'preact/hooks';

export interface Answer<T> {
  /** That of the last query that ended; null if it failed. */
  readonly value: T | null;
  /** The failure of the present query; else null. */
  readonly error: unknown;
  /** Whether the present query has no answer yet. */
  readonly isBusy: boolean;
}

/** `key` identifies the query; null asks nothing. */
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
