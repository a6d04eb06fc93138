/** The clock for tests with real sockets that are not about time limits. */

import type { Clock } from '../../src/io/base/ports/system.ts';

/**
 * The time of this machine, but a timer of whole seconds never fires. Those are the time limits and heartbeats, which a
 * process that waits for the processor would reach by chance. Short pauses, as between two attempts, end as usual.
 */
export const patientClock: Clock = {
  now: () => Date.now(),
  monotonicMs: () => performance.now(),
  after: (delayMs, task) => {
    if (delayMs > 0 && delayMs % 1_000 === 0) return () => undefined;
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
};
