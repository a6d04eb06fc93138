/** Measures how long an alert waits in each stage on its way to a receiver. The alert is in one stage at a time. */

import type { Latency, StoryLine } from '#service/api/stories.ts';
import { GAP_MS } from '#state/time/gaps.ts';

/** In the stage `group`, the alert fires and no notification has been decided. The alert may be muted meanwhile. */
export type Stage = 'for' | 'deferred' | 'group' | 'routing' | 'queue' | 'receiver';

/** The parts of a latency's `leaderMs` that have delayed nothing, by the wait that went on meanwhile. */
type Overlap = NonNullable<StoryLine['withoutLeader']>;

/** A latency, the part of its `groupMs` in which the alert waited for `group_interval`, and the overlap if there is any. */
export type Delay = Latency & { groupIntervalMs: number; withoutLeader?: Overlap };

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

const NO_OVERLAP: Overlap = { forMs: 0, groupMs: 0, groupIntervalMs: 0, mutedMs: 0 };

export class StageClock {
  #stage: Stage;
  #since: number;
  readonly #spent: Delay;
  /** The spans in the stage `group` that have not been split yet. Each time without a leader ends a span. */
  #waits: Span[] = [];
  /** The times without a leader in the current stage that have not moved the end of its wait. */
  #pauses: Span[] = [];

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
    copy.#pauses = [...this.#pauses];
    return copy;
  }

  move(stage: Stage, at: number): void {
    if (at > this.#since) {
      this.#spent[`${this.#stage}Ms`] += at - this.#since;
      if (this.#stage === 'group' && this.#waits.length < WAITS_MAX)
        this.#waits.push({ from: this.#since, until: at });
      this.#since = at;
    }
    const ended = stage === this.#stage ? [] : this.#pauses.splice(0);
    for (const { from, until } of ended)
      if (this.#stage === 'for' && until < at) this.#addOverlap({ forMs: until - from });
    this.#stage = stage;
  }

  /** Divides the time in the stage `group` until `at` into muting, `group_wait` and `group_interval`. `tickAt` is when the group's tick was due. */
  splitWaits(at: number, tickAt: number, split: SplitWait): void {
    if (this.#stage === 'group') this.move('group', at);
    // If a leader was back before the tick was due, the tick was on time.
    for (const pause of this.#pauses.splice(0).filter(({ until }) => until <= tickAt)) {
      const { groupIntervalMs, mutedMs } = split(pause);
      this.#addOverlap({ groupMs: pause.until - pause.from - mutedMs, groupIntervalMs, mutedMs });
    }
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
    this.#pauses = this.#pauses.filter(({ from }) => from >= at);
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
    // The ticks of a group stay where they were. A pending breach is extended, but only by a time of over `GAP_MS`.
    const keepsEnd = this.#stage === 'group' || (this.#stage === 'for' && leaderlessMs <= GAP_MS);
    if (keepsEnd && pausedMs > 0 && this.#pauses.length < WAITS_MAX)
      this.#pauses.push({ from: at - pausedMs, until: at });
  }

  #addOverlap(parts: Partial<Overlap>): void {
    const sum = { ...(this.#spent.withoutLeader ?? NO_OVERLAP) };
    for (const [name, ms] of Object.entries(parts)) sum[name as keyof Overlap] += ms;
    this.#spent.withoutLeader = sum;
  }

  /** Returns the time spent in each stage until `at`. */
  latencyAt(at: number): Delay {
    const ended = this.copy();
    ended.move(this.#stage, at);
    return ended.#spent;
  }
}
