/** Measures how long an alert waits in each stage on its way to a receiver. The alert is in one stage at a time. */

import type { Latency } from '../../service/api/stories.ts';

/** In the stage `group`, the alert fires and no notification has been decided. The alert may be muted meanwhile. */
export type Stage = 'for' | 'deferred' | 'group' | 'routing' | 'queue' | 'receiver';

/** A latency, and the part of its `groupMs` in which the alert waited for `group_interval`. */
export type Delay = Latency & { groupIntervalMs: number };

/** A span of time, in epoch milliseconds. */
export interface Span {
  readonly from: number;
  readonly until: number;
}

/** Returns how much of a span the alert was muted, and how much of the rest it waited for `group_interval`. */
export type SplitWait = (span: Span) => Pick<Delay, 'mutedMs' | 'groupIntervalMs'>;

/** The most spans that a clock keeps between two decisions. Further spans count as `group_wait`. */
const WAITS_MAX = 1_000;

const ZERO = {
  forMs: 0,
  deferredMs: 0,
  groupMs: 0,
  groupIntervalMs: 0,
  mutedMs: 0,
  routingMs: 0,
  queueMs: 0,
  receiverMs: 0,
  leaderMs: 0,
};

export class StageClock {
  #stage: Stage;
  #since: number;
  readonly #spent: Delay;
  /** The spans in the stage `group` that have not been split yet. Each time without a leader ends a span. */
  #waits: Span[] = [];

  /** `at` and all other times in this class are epoch milliseconds. */
  constructor(stage: Stage, at: number, spent: Delay = ZERO) {
    this.#stage = stage;
    this.#since = at;
    this.#spent = { ...spent };
  }

  get stage(): Stage {
    return this.#stage;
  }

  /** Returns an independent copy, so that each receiver of an alert can be measured separately. */
  copy(): StageClock {
    const copy = new StageClock(this.#stage, this.#since, this.#spent);
    copy.#waits = [...this.#waits];
    return copy;
  }

  move(stage: Stage, at: number): void {
    if (at > this.#since) {
      this.#spent[`${this.#stage}Ms`] += at - this.#since;
      if (this.#stage === 'group' && this.#waits.length < WAITS_MAX)
        this.#waits.push({ from: this.#since, until: at });
      this.#since = at;
    }
    this.#stage = stage;
  }

  /** Divides the time in the stage `group` until `at` into muting, `group_wait` and `group_interval`. */
  splitWaits(at: number, split: SplitWait): void {
    if (this.#stage === 'group') this.move('group', at);
    for (const { groupIntervalMs, mutedMs } of this.#waits.splice(0).map(split)) {
      this.#spent.groupMs -= mutedMs;
      this.#spent.mutedMs += mutedMs;
      this.#spent.groupIntervalMs += groupIntervalMs;
    }
  }

  /** Counts the time from the firing until `at` as `routing`, because no route led to the receiver before `at`. */
  reroute(at: number): void {
    if (this.#stage !== 'group') return;
    const waits = this.#waits;
    this.#waits = [];
    for (const { from, until } of waits) {
      const unroutedMs = Math.max(0, Math.min(until, at) - from);
      this.#spent.groupMs -= unroutedMs;
      this.#spent.routingMs += unroutedMs;
      if (until > at) this.#waits.push({ from: from + unroutedMs, until });
    }
    this.#stage = 'routing';
    this.move('group', at);
  }

  /** Counts the `leaderlessMs` before `at` as time without a leader, and not towards the current stage. */
  pause(leaderlessMs: number, at: number): void {
    const pausedMs = Math.min(leaderlessMs, Math.max(0, at - this.#since));
    this.move(this.#stage, at - pausedMs);
    this.#spent.leaderMs += pausedMs;
    this.#since += pausedMs;
  }

  /** Returns the time spent in each stage until `at`. */
  latencyAt(at: number): Delay {
    const ended = this.copy();
    ended.move(this.#stage, at);
    return ended.#spent;
  }
}
