/**
 * The clock for log time, which is the timestamp of entries. It advances with the monotonic clock and follows the wall
 * clock slowly.
 *
 * Log time never goes backward, and does not copy the jumps of a wall clock. A change of the wall clock is believed
 * only once it has lasted for half a minute. Log time then jumps forward, or slows down. A leader must record a forward
 * jump in the log, so that no deadline expires early. A follower adopts its leader's time, so that the next leader
 * continues from it.
 *
 * The wall clock here is the median of the clocks of all voters with a recent frame, so a single wrong clock has no
 * effect. With an even number of clocks, the believed clock stays unchanged while it lies between the two middle
 * clocks.
 */

import type { Clock } from '#base/ports/system.ts';
import { SLEW_RATE } from '#commands/cluster/clock-records.ts';
import { LOG_TIME_LIMIT } from '../consensus/wire.ts';

/** A change of the wall clock is believed once it has lasted this long. */
export const BELIEF_MS = 30_000;
/** Smaller clock differences are ignored, because measurements of other clocks include the network delay. */
const TOLERANCE_MS = 500;
/**
 * How long a leader's time must stay behind this node's time before it is adopted. A leader sends its time once a
 * second, so the next frame confirms it.
 */
const CONFIRMED_MS = 500;
/**
 * The fraction by which log time runs faster while it is behind the believed wall clock. While it is ahead, it runs slower
 * by `SLEW_RATE`. Such a slew changes the length of `for` by the same fraction.
 */
const CATCH_UP_RATE = 0.01;
/** If log time is behind by more than this, it jumps forward, and deadlines move with it. It never jumps back. */
const SLEWED_MS_MAX = 1_000;
/**
 * How much further a follower can run ahead of its leader from one frame to the next, which comes a second later. If a
 * frame shows more, the frame was delayed.
 */
const AHEAD_GROWTH_MS_MAX = 2 * SLEW_RATE * 1_000;

/** The median of several clocks. For an even number of clocks, `low` and `high` are the two middle clocks. */
export interface Median {
  readonly low: number;
  readonly high: number;
}

export interface LogClockModules {
  readonly clock: Clock;
  /** Returns how far the median clock of all voters is ahead of this node's clock. */
  readonly middle: () => Median;
}

/**
 * A clock that is not believed yet: its difference from the monotonic clock, and the monotonic time since which that
 * difference has held.
 */
interface Candidate {
  readonly difference: number;
  readonly sinceMs: number;
}

/** Returns `before` if `difference` confirms it, and otherwise a new candidate. */
function candidateAfter(before: Candidate | null, difference: number, nowMs: number): Candidate {
  const holds = before !== null && Math.abs(difference - before.difference) <= TOLERANCE_MS;
  return holds ? before : { difference, sinceMs: nowMs };
}

export class LogClock implements Clock {
  readonly #modules: LogClockModules;
  /** The current log time. It keeps fractions of a millisecond, so that many small corrections add up. */
  #time: number;
  #readAtMs: number;
  /** The time of the latest applied entry. */
  #floor: number;
  /** The believed wall clock, stored as its difference from the monotonic clock. */
  #believed: number;
  /** A changed wall clock that is not believed yet. */
  #candidate: Candidate | null = null;
  /** A leader's clock that is behind this node's log time and is not adopted yet. */
  #behind: Candidate | null = null;
  /** How far this node's log time was ahead of its leader's log time at the last frame. */
  #aheadMs = 0;
  #leads = false;
  /** False until there is a leader. Until then, log time simply follows the wall clock. */
  #isSettled = false;

  constructor(modules: LogClockModules, notBefore: number) {
    const { clock } = modules;
    this.#modules = modules;
    this.#readAtMs = clock.monotonicMs();
    this.#believed = clock.now() - this.#readAtMs;
    this.#floor = notBefore;
    this.#time = Math.max(notBefore, clock.now());
  }

  /** Returns the log time in whole epoch milliseconds. */
  now(): number {
    const nowMs = this.monotonicMs();
    const elapsed = nowMs - this.#readAtMs;
    this.#readAtMs = nowMs;
    this.#time += elapsed;
    if (!this.#isSettled) {
      this.#time = Math.max(this.#floor, this.#believed + nowMs);
    } else if (this.#leads) {
      const behind = this.#believed + nowMs - this.#time;
      if (behind > 0) this.#time += Math.min(behind, elapsed * CATCH_UP_RATE);
      else this.#time += Math.max(behind, -elapsed * SLEW_RATE);
    }
    // Cap the time, because a majority of wrong clocks could show a time that no entry can hold.
    this.#time = Math.min(this.#time, LOG_TIME_LIMIT - 1);
    return Math.floor(this.#time);
  }

  /**
   * Returns the time that the leader would give an entry now. Use it to tell whether an event at this node came before
   * an entry, because a follower's own log time may stay up to {@link TOLERANCE_MS} ahead.
   */
  leaderNow(): number {
    return Math.max(this.#floor, this.now() - (this.#leads ? 0 : this.#aheadMs));
  }

  monotonicMs(): number {
    return this.#modules.clock.monotonicMs();
  }

  after(delayMs: number, task: () => void): () => void {
    return this.#modules.clock.after(delayMs, task);
  }

  /** Returns how far the believed clock is ahead of log time. */
  offsetMs(): number {
    const now = this.now();
    return Math.round(this.#believed + this.#readAtMs - now);
  }

  /** False until there is a leader. Until then, log time simply follows the wall clock. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  /**
   * Compares the clocks and corrects log time. Called on every tick until the clock is settled, then about once a
   * second. Returns how far this node, as leader, has jumped log time forward, or 0 if it did not jump.
   */
  tick(leads: boolean): number {
    if (leads) this.settle();
    if (leads || !this.#isSettled) this.#believe();
    else this.#candidate = null;
    this.#leads = leads;
    const behind = this.offsetMs();
    if (!leads || behind <= SLEWED_MS_MAX) return 0;
    this.#time += behind;
    return behind;
  }

  /**
   * Settles the clock when this node becomes leader. From then on, a change of the wall clock must last before it is
   * believed.
   */
  settle(): void {
    if (this.#isSettled) return;
    // Take the median again, because the votes may be the first frames that this node has received from the other
    // members.
    this.#believed = this.#difference();
    this.now();
    this.#isSettled = true;
  }

  /** Advances log time to at least `at`, the time of an applied entry. No later entry may be older. */
  advanceTo(at: number): void {
    this.#floor = Math.max(this.#floor, at);
    this.now();
    this.#time = Math.max(this.#time, at);
  }

  /**
   * Adopts the leader's log time `at`, and the offset of its believed clock. Only the leader can compute the median,
   * because a follower gets frames only from its leader. The frame arrives with some delay.
   */
  follow(at: number, offsetMs: number): void {
    const now = this.now();
    const believed = at + offsetMs - this.#readAtMs;
    const isBehind = now - at > TOLERANCE_MS;
    // Wait for a later frame to confirm that the leader is behind. Frames that queued up while this process was
    // suspended are behind too, but they arrive all at once.
    this.#behind =
      isBehind && this.#isSettled ? candidateAfter(this.#behind, believed, this.#readAtMs) : null;
    if (this.#behind !== null && this.#readAtMs - this.#behind.sinceMs < CONFIRMED_MS) return;
    this.#isSettled = true;
    if (at > now || isBehind) this.#time = Math.max(at, this.#floor);
    this.#aheadMs = Math.min(Math.floor(this.#time) - at, this.#aheadMs + AHEAD_GROWTH_MS_MAX);
    if (Math.abs(believed - this.#believed) > TOLERANCE_MS) this.#believed = believed;
  }

  /**
   * Believes this node's wall clock immediately, at an operator's request. Returns how far that clock is ahead of log
   * time.
   */
  accept(): number {
    const { clock } = this.#modules;
    this.#believed = clock.now() - clock.monotonicMs();
    this.#candidate = null;
    return this.offsetMs();
  }

  #believe(): void {
    const difference = this.#difference();
    const nowMs = this.monotonicMs();
    if (!this.#isSettled) this.#believed = difference;
    if (Math.abs(difference - this.#believed) <= TOLERANCE_MS) {
      this.#candidate = null;
      return;
    }
    this.#candidate = candidateAfter(this.#candidate, difference, nowMs);
    if (nowMs - this.#candidate.sinceMs >= BELIEF_MS) {
      this.#believed = difference;
      this.#candidate = null;
    }
  }

  #difference(): number {
    const { clock, middle } = this.#modules;
    const own = clock.now() - clock.monotonicMs();
    const { low, high } = middle();
    // A node that has just started knows only the last time in the log, so it picks the candidate time nearest to that.
    // Log time can still jump forward later.
    const before = this.#isSettled ? this.#believed : this.#floor - clock.monotonicMs();
    return Math.min(Math.max(before, own + low), own + high);
  }
}

/** Returns the median of several clocks, each given in milliseconds ahead of this node's clock. */
export function medianOf(aheadMs: readonly number[]): Median {
  const sorted = aheadMs.toSorted((a, b) => a - b);
  return {
    low: sorted[(sorted.length - 1) >> 1] ?? 0,
    high: sorted[sorted.length >> 1] ?? 0,
  };
}
