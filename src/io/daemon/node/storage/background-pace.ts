/**
 * Slows down snapshots and compression while entries are being committed.
 *
 * A notification needs two or three consecutive commits. During each commit a member waits for disks and peers, so its
 * event loop looks idle. Background work that fills these waits delays every stage of the commit.
 *
 * A task is slowed only for a limited time, and not at all while the node is quiet or something waits for the task.
 */

import type { Clock } from '#base/ports/system.ts';

/**
 * A node is busy if it has applied this many entries within {@link BUSY_MS}. The threshold is low because an overloaded
 * node commits few, large entries, and a task at full speed would slow them further.
 */
const BUSY_ENTRIES = 4;
const BUSY_MS = 2_000;
/** The minimum time that a task runs between two pauses. */
const WORK_MS = 3;

export interface Pauses {
  /** The length of one pause. */
  readonly pauseMs: number;
  /** The task stops pausing this long after its start. */
  readonly forMs: number;
}

export class BackgroundPace {
  readonly #clock: Pick<Clock, 'after' | 'monotonicMs'>;
  /** The monotonic times at which the latest entries were applied, oldest first. */
  readonly #appliedMs: number[] = Array.from({ length: BUSY_ENTRIES }, () => -Infinity);

  constructor(clock: Pick<Clock, 'after' | 'monotonicMs'>) {
    this.#clock = clock;
  }

  entryApplied(): void {
    this.#appliedMs.shift();
    this.#appliedMs.push(this.#clock.monotonicMs());
  }

  /** Starts pacing a task. Returns a function that the task calls and awaits between its slices of work. */
  begin({ pauseMs, forMs }: Pauses, isUrgent: () => boolean): () => Promise<void> {
    const clock = this.#clock;
    const startMs = clock.monotonicMs();
    let resumedMs = startMs;
    return async () => {
      const nowMs = clock.monotonicMs();
      const isBusy = nowMs - (this.#appliedMs[0] as number) < BUSY_MS;
      if (!isBusy || nowMs - resumedMs < WORK_MS || nowMs - startMs >= forMs || isUrgent()) return;
      await new Promise<void>((resolve) => clock.after(pauseMs, resolve));
      resumedMs = clock.monotonicMs();
    };
  }
}
