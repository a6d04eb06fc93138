/**
 * Enforces Pushover's rate limits: at most two concurrent requests, and five seconds before a request is repeated.
 * Pushover blocks the IP address of a client that exceeds them.
 */

import type { Cancellation } from '#base/ports/cancellation.ts';
import type { DeliveryResult } from '#base/ports/notifier.ts';
import type { Integration } from '../integration.ts';

const CONCURRENT_MAX = 2;
const REPEAT_AFTER_MS = 5_000;

const CANCELLED: DeliveryResult = {
  result: 'retry',
  status: 0,
  detail: 'cancelled while it waited for its turn at Pushover',
};

/**
 * Wraps an integration so that its attempts obey the limits. All Pushover receivers of a process share the limits,
 * because they share its IP address.
 */
export function withPacing<Settings>(integration: Integration<Settings>): Integration<Settings> {
  let running = 0;
  /** One callback for each waiting attempt. The dispatcher's concurrency limit bounds their number. */
  const waiting = new Set<() => void>();
  const takeTurn = (start: () => void): (() => void) => {
    if (running < CONCURRENT_MAX) {
      running++;
      start();
    } else waiting.add(start);
    return () => waiting.delete(start);
  };
  const passTurn = (): void => {
    const [next] = waiting;
    if (next === undefined) running--;
    else {
      waiting.delete(next);
      next();
    }
  };
  const inTurn = async <Result extends DeliveryResult>(
    request: () => Promise<Result>,
    signal: Cancellation,
  ): Promise<Result | DeliveryResult> => {
    if (!(await waitUnlessAborted(takeTurn, signal))) return CANCELLED;
    try {
      const result = await request();
      // A request that never reached Pushover needs no delay. It may be retried at once, perhaps by another member.
      if (result.result !== 'retry' || result.status === 0) return result;
      return { ...result, retryAfterMs: Math.max(REPEAT_AFTER_MS, result.retryAfterMs ?? 0) };
    } finally {
      passTurn();
    }
  };
  const siren = integration.siren?.bind(integration);
  return {
    ...integration,
    ...(siren && {
      siren: (settings, request, context, signal) =>
        inTurn(() => siren(settings, request, context, signal), signal),
    }),
    send: async (delivery, settings, context, signal) => {
      // An `unknown` outcome cannot carry a retry delay, so the next attempt waits here instead.
      if (delivery.notification.uncertain && delivery.try > 1) {
        await waitUnlessAborted((end) => context.clock.after(REPEAT_AFTER_MS, end), signal);
      }
      return inTurn(() => integration.send(delivery, settings, context, signal), signal);
    },
  };
}

/**
 * Resolves to true when `wait` calls `end`, or to false if `signal` is aborted first. `wait` returns a function that
 * cancels the wait.
 */
function waitUnlessAborted(
  wait: (end: () => void) => () => void,
  signal: Cancellation,
): Promise<boolean> {
  if (signal.aborted) return Promise.resolve(false);
  return new Promise((resolve) => {
    const onAbort = (): void => {
      cancel();
      resolve(false);
    };
    signal.addEventListener('abort', onAbort);
    const cancel = wait(() => {
      signal.removeEventListener('abort', onAbort);
      resolve(true);
    });
  });
}
