/** The clock of this machine, for tests that talk to real servers. */

import type { Clock } from '../../src/io/ports/system.ts';

export const systemClock: Clock = {
  now: () => Date.now(),
  monotonicMs: () => performance.now(),
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
};
