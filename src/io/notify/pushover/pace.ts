/**
 * The pace that Pushover demands of a client, whose address it blocks otherwise: two requests at
 * once, and five seconds before a request is repeated.
 */

import type { Cancellation } from '../../ports/cancellation.ts';
import type { DeliveryResult } from '../../ports/notifier.ts';
import type { Integration } from '../integration.ts';

const CONCURRENT_MAX = 2;
const REPEAT_AFTER_MS = 5_000;

const CANCELLED: DeliveryResult = {
  result: 'retry',
  status: 0,
  detail: 'cancelled while it waited for its turn at Pushover',
};

/** All receivers of a process share the pace, as they share its address. */
export function paced<Settings>(integration: Integration<Settings>): Integration<Settings> {
  let running = 0;
  /** Starts an attempt that waits; at most as many as the sender lets run. */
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
  return {
    ...integration,
    send: async (delivery, settings, context, signal) => {
      // An unknown outcome cannot ask for a pause, so the attempt after it waits.
      if (delivery.notification.uncertain && delivery.try > 1) {
        await waited((end) => context.clock.after(REPEAT_AFTER_MS, end), signal);
      }
      if (!(await waited(takeTurn, signal))) return CANCELLED;
      try {
        const result = await integration.send(delivery, settings, context, signal);
        // A request that reached nobody may be repeated at once, perhaps by another member.
        if (result.result !== 'retry' || result.status === 0) return result;
        return { ...result, retryAfterMs: Math.max(REPEAT_AFTER_MS, result.retryAfterMs ?? 0) };
      } finally {
        passTurn();
      }
    },
  };
}

/** True when `wait` calls back, false when `signal` ends the wait; `wait` returns its cancellation. */
function waited(wait: (end: () => void) => () => void, signal: Cancellation): Promise<boolean> {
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
