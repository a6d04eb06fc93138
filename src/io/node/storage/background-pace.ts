/**
 * Slows snapshots and compression down while entries are being committed.
 *
 * A notification needs two or three commits in a row. Between their steps a member waits for disks and peers, so its event loop
 * looks idle, and work that fills these moments delays each step.
 *
 * Promise: a task is slowed down for a bounded time, and not at all while the node is quiet or something waits for it.
 */

import type { Clock } from '../../ports/system.ts';

/**
 * A node is busy while its last so many entries are younger than {@link BUSY_MS}. The rate is low because an overloaded
 * node commits few large entries, and a task at full speed would make them fewer still.
 */
const BUSY_ENTRIES = 4;
const BUSY_MS = 2_000;
/** The least time between two pauses of a task. */
const WORK_MS = 3;

export interface Pauses {
  /** The length of one. */
  readonly pauseMs: number;
  /** So long after its start a task makes no more. */
  readonly forMs: number;
}

export class BackgroundPace {
  readonly #clock: Pick<Clock, 'after' | 'monotonicMs'>;
  /** When the last entries were applied, the oldest first. */
  readonly #appliedMs: number[] = Array.from({ length: BUSY_ENTRIES }, () => -Infinity);

  constructor(clock: Pick<Clock, 'after' | 'monotonicMs'>) {
    this.#clock = clock;
  }

  entryApplied(): void {
    this.#appliedMs.shift();
    this.#appliedMs.push(this.#clock.monotonicMs());
  }

  /** Starts a task, which awaits the result between its slices. */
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
