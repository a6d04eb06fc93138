/**
 * Repeats a task until it is stopped.
 *
 * Promise: two rounds never run at the same time, so a round can repair what it finds missing; only
 * this function starts rounds. This prevents two new leases for one lost lease.
 */

import type { Clock } from '../ports/system.ts';

export interface Repeating {
  /** Starts the next round now, or when the running one has ended. */
  hurry(): void;
  /** Resolves when no round is running and none will start. */
  stop(): Promise<void>;
}

/** `round` returns the milliseconds to wait until the next one, and must not reject. */
export function repeat(round: () => Promise<number>, clock: Clock): Repeating {
  let isStopped = false;
  let isHurried = false;
  let endPause = (): void => undefined;

  const pause = (delayMs: number): Promise<void> =>
    new Promise((resolve) => {
      const cancel = clock.after(delayMs, resolve);
      endPause = () => {
        cancel();
        resolve();
      };
    });

  const run = async (): Promise<void> => {
    while (!isStopped) {
      isHurried = false;
      const waitMs = await round();
      if (!isStopped && !isHurried) await pause(waitMs);
    }
  };

  const ended = run();
  return {
    hurry: () => {
      isHurried = true;
      endPause();
    },
    stop: () => {
      isStopped = true;
      endPause();
      return ended;
    },
  };
}
