/** Measures for what an alert waited on its way to a receiver: one stage at a time. */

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

  /** `at` is in epoch milliseconds, as all times here. */
  constructor(stage: Stage, at: number, spent: Latency = ZERO) {
    this.#stage = stage;
    this.#since = at;
    this.#spent = { ...spent };
  }

  get stage(): Stage {
    return this.#stage;
  }

  /** A clock that goes on from the same time, for one receiver of several. */
  copy(): StageClock {
    return new StageClock(this.#stage, this.#since, this.#spent);
  }

  move(stage: Stage, at: number): void {
    this.#spent[`${this.#stage}Ms`] += Math.max(0, at - this.#since);
    this.#since = Math.max(at, this.#since);
    this.#stage = stage;
  }

  /** Since the alert fired no route led to the receiver, until `at`. */
  reroute(at: number): void {
    if (this.#stage !== 'group') return;
    this.#stage = 'routing';
    this.move('group', at);
  }

  /** There was no leader for this long, until `at`; that time counts towards no stage. */
  pause(leaderlessMs: number, at: number): void {
    const pausedMs = Math.min(leaderlessMs, Math.max(0, at - this.#since));
    this.#spent.leaderMs += pausedMs;
    this.#since += pausedMs;
  }

  /** All that was spent until `at`. */
  latencyAt(at: number): Latency {
    const ended = this.copy();
    ended.move(this.#stage, at);
    return ended.#spent;
  }
}
