/** Helpers for waiting with a timeout or until a signal is aborted. */

import type { Cancellation } from '../../ports/cancellation.ts';
import type { Clock } from '../../ports/system.ts';

/**
 * Resolves or rejects as `promise` does, or rejects after `limitMs`. The work behind `promise`
 * continues, and its result is ignored.
 */
export function within<T>(promise: Promise<T>, limitMs: number, clock: Clock): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(limitMs, () =>
      reject(new Error(`no response within ${limitMs / 1_000} s`)),
    );
    promise.then(resolve, reject).finally(cancel);
  });
}

/**
 * Resolves or rejects as `promise` does, or rejects with the reason of `signal` as soon as that is
 * aborted.
 */
export function unlessAborted<T>(promise: Promise<T>, signal: Cancellation): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

/** Resolves after `delayMs`; rejects with the reason of `signal` as soon as that is aborted. */
export async function pause(delayMs: number, signal: Cancellation, clock: Clock): Promise<void> {
  let cancel = (): void => undefined;
  const passed = new Promise<void>((resolve) => {
    cancel = clock.after(delayMs, resolve);
  });
  await unlessAborted(passed, signal).finally(cancel);
}
