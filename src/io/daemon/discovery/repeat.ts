/**
 * Repeats a task until it is stopped. Two rounds never run at the same time, so a round can safely repair whatever it
 * finds missing. For example, one lost lease is never replaced by two new leases.
 */

import type { Clock } from '#base/ports/system.ts';

export interface Repeating {
  /** Starts the next round now, or as soon as the running round has ended. */
  hurry(): void;
  /** Resolves when no round is running and none will start. */
  stop(): Promise<void>;
}

/** Starts repeating `round`, which returns the milliseconds to wait before the next round and must not reject. */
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
