/** Splits long work into time slices, so that a node still responds in time while it takes a snapshot, for example. */

import { performance } from 'node:perf_hooks';
import { setImmediate, setTimeout } from 'node:timers/promises';
import type { Interruptible } from '#state/store/interruptible.ts';

/** The clock and the pause between slices. Tests replace them to stop the work at any point. */
export interface Pace {
  /** Milliseconds from an arbitrary start. Never goes back. */
  monotonicMs(): number;
  /** Lets other work run. */
  pause(): Promise<void>;
}

export const realPace: Pace = {
  monotonicMs: () => performance.now(),
  pause: async () => {
    const beganMs = performance.now();
    await setImmediate();
    const othersMs = performance.now() - beganMs;
    if (othersMs >= BUSY_MS && othersMs < BUSY_PAUSE_MS) await setTimeout(BUSY_PAUSE_MS - othersMs);
  },
};

/** The process counts as busy if other work ran for at least this long during one pause. */
const BUSY_MS = 1;
/**
 * The length of a pause in a busy process. A notification needs about twenty turns of the members' event loops, and
 * with shorter pauses it would wait for a slice in each turn.
 */
const BUSY_PAUSE_MS = 15;

/** The length of a slice: a tenth of the shortest Raft heartbeat interval, so that heartbeats are not late. */
const SLICE_MS_MAX = 5;

export class EventLoopYield {
  readonly #pace: Pace;
  readonly #further: (() => Promise<void>) | undefined;
  #began: number;

  /** If `further` is given, each pause also waits for it. */
  constructor(pace: Pace, further?: () => Promise<void>) {
    this.#further = further;
    this.#pace = pace;
    this.#began = pace.monotonicMs();
  }

  /**
   * True when the current slice is used up. Callers check this often and pause only then, because an `await` costs
   * more.
   */
  isOver(): boolean {
    return this.#pace.monotonicMs() - this.#began >= SLICE_MS_MAX;
  }

  /** Runs the generator to its end, with a pause after each slice, and returns its result. */
  async run<Result>(task: Interruptible<Result>): Promise<Result> {
    for (;;) {
      const step = task.next();
      if (step.done === true) return step.value;
      if (this.isOver()) await this.pause();
    }
  }

  async pause(): Promise<void> {
    await Promise.all([this.#pace.pause(), this.#further?.()]);
    this.#began = this.#pace.monotonicMs();
  }
}
