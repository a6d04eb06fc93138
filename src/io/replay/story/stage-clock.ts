/** Measures how long an alert waits in each stage on its way to a receiver. The alert is in one stage at a time. */

import type { Latency } from '../../api/stories.ts';

export type Stage = 'for' | 'deferred' | 'group' | 'muted' | 'routing' | 'queue' | 'receiver';

const ZERO = {
  forMs: 0,
  deferredMs: 0,
  groupMs: 0,
  mutedMs: 0,
  routingMs: 0,
  queueMs: 0,
  receiverMs: 0,
  leaderMs: 0,
};

export class StageClock {
  #stage: Stage;
  #since: number;
  readonly #spent: Latency;

  /** `at` and all other times in this class are epoch milliseconds. */
  constructor(stage: Stage, at: number, spent: Latency = ZERO) {
    this.#stage = stage;
    this.#since = at;
    this.#spent = { ...spent };
  }

  get stage(): Stage {
    return this.#stage;
  }

  /** Returns an independent copy, so that each receiver of an alert can be measured separately. */
  copy(): StageClock {
    return new StageClock(this.#stage, this.#since, this.#spent);
  }

  move(stage: Stage, at: number): void {
    this.#spent[`${this.#stage}Ms`] += Math.max(0, at - this.#since);
    this.#since = Math.max(at, this.#since);
    this.#stage = stage;
  }

  /** Counts the time from the firing until `at` as `routing`, because no route led to the receiver before `at`. */
  reroute(at: number): void {
    if (this.#stage !== 'group') return;
    this.#stage = 'routing';
    this.move('group', at);
  }

  /** Counts the `leaderlessMs` before `at` as time without a leader, and not towards the current stage. */
  pause(leaderlessMs: number, at: number): void {
    const pausedMs = Math.min(leaderlessMs, Math.max(0, at - this.#since));
    this.#spent.leaderMs += pausedMs;
    this.#since += pausedMs;
  }

  /** Returns the time spent in each stage until `at`. */
  latencyAt(at: number): Latency {
    const ended = this.copy();
    ended.move(this.#stage, at);
    return ended.#spent;
  }
}
