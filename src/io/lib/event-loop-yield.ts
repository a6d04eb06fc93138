/** Long work cut into slices, so that a node that takes a snapshot still answers in time. */

import { performance } from 'node:perf_hooks';
import { setImmediate, setTimeout } from 'node:timers/promises';
import type { Steps } from '../../projections/store/steps.ts';

/** The functions that a slice needs; injected so that a test can stop work at any point. */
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

/** A process is busy if so much other work has waited for one slice. */
const BUSY_MS = 1;
/**
 * From one slice to the next in a busy process. A notification needs some twenty turns of the event loops of the members,
 * and would otherwise wait for a slice in each.
 */
const BUSY_PAUSE_MS = 15;

/** A tenth of the shortest heartbeat interval, so that heartbeats are not late. */
const SLICE_MS_MAX = 5;

export class EventLoopYield {
  readonly #pace: Pace;
  readonly #further: (() => Promise<void>) | undefined;
  #began: number;

  /** `further` prolongs each pause. */
  constructor(pace: Pace, further?: () => Promise<void>) {
    this.#further = further;
    this.#pace = pace;
    this.#began = pace.monotonicMs();
  }

  /** True when the caller has worked long enough; asked often, because awaiting costs more. */
  isOver(): boolean {
    return this.#pace.monotonicMs() - this.#began >= SLICE_MS_MAX;
  }

  /** Runs steps to their end, with a pause after each slice. */
  async run<Result>(steps: Steps<Result>): Promise<Result> {
    for (;;) {
      const step = steps.next();
      if (step.done === true) return step.value;
      if (this.isOver()) await this.pause();
    }
  }

  async pause(): Promise<void> {
    await Promise.all([this.#pace.pause(), this.#further?.()]);
    this.#began = this.#pace.monotonicMs();
  }
}
