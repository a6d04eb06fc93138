/**
 * Log time, which entries carry: it advances with the monotonic clock and follows the wall clock
 * slowly.
 *
 * Promise: it never goes back, and contains no step of a wall clock. A change of the wall clock is
 * believed once it has lasted for half a minute. Log time is then set forward, or slowed down; the
 * leader that sets it forward must record this in the log, so that nothing becomes due earlier. A
 * follower uses the time of its leader, so that the next leader continues from it.
 *
 * The wall clock is the median of all voters with a recent frame, so a single wrong clock has no
 * effect. With an even number of clocks the believed clock stays as it is while it is between the
 * two middle ones.
 */

import type { Clock } from '../../ports/system.ts';
import { LOG_TIME_LIMIT } from '../consensus/wire.ts';

/** A change that lasts this long is not a temporary step. */
export const BELIEF_MS = 30_000;
/** Measurements of other clocks contain the network delay. */
const TOLERANCE_MS = 500;
/** A leader sends its time once a second, so the next frame confirms one. */
const CONFIRMED_MS = 500;
/** How log time approaches the believed wall clock. */
interface Manner {
  /** By how much faster it goes while it is behind, and slower while it is ahead. */
  readonly faster: number;
  readonly slower: number;
  /** By more than this it is set forward. It is never set back. */
  readonly slewedMsMax: number;
}

/** Deadlines move with a step, so it has no effect on them; a slew changes `for` by this amount. */
const GENTLY: Manner = { faster: 0.01, slower: 0.01, slewedMsMax: 1_000 };
/**
 * With reducer version 1 deadlines do not move, and times of clients are compared directly with log
 * time, so it must be corrected soon.
 */
const SOON: Manner = { faster: 1, slower: 0.5, slewedMsMax: 600_000 };

/** One clock, or the two middle ones. */
export interface Middle {
  readonly low: number;
  readonly high: number;
}

export interface LogClockModules {
  readonly clock: Clock;
  /** How far the median clock of all voters is ahead of this one's. */
  readonly middle: () => Middle;
  /** Whether all members can read that log time was set. */
  readonly knowsSteps: () => boolean;
}

/** A difference to the monotonic clock, and since when it has held (monotonic milliseconds). */
interface Candidate {
  readonly difference: number;
  readonly sinceMs: number;
}

/** The same candidate if `difference` confirms it, and otherwise a new one. */
function candidateAfter(before: Candidate | null, difference: number, nowMs: number): Candidate {
  const holds = before !== null && Math.abs(difference - before.difference) <= TOLERANCE_MS;
  return holds ? before : { difference, sinceMs: nowMs };
}

export class LogClock implements Clock {
  readonly #modules: LogClockModules;
  /** With fractions, so that many short steps add up. */
  #time: number;
  #readAtMs: number;
  /** The time of the latest applied entry. */
  #floor: number;
  /** The believed wall clock, as its difference to the monotonic one. */
  #believed: number;
  /** The offset of the wall clock, before it is believed. */
  #candidate: Candidate | null = null;
  /** The offset of a leader whose time is behind this one, before it is followed. */
  #behind: Candidate | null = null;
  #leads = false;
  /** Until there is a leader, only the wall clock counts. */
  #isSettled = false;
  #isAccepted = false;

  constructor(modules: LogClockModules, notBefore: number) {
    const { clock } = modules;
    this.#modules = modules;
    this.#readAtMs = clock.monotonicMs();
    this.#believed = clock.now() - this.#readAtMs;
    this.#floor = notBefore;
    this.#time = Math.max(notBefore, clock.now());
  }

  /** Whole epoch milliseconds. */
  now(): number {
    const nowMs = this.monotonicMs();
    const elapsed = nowMs - this.#readAtMs;
    this.#readAtMs = nowMs;
    this.#time += elapsed;
    if (!this.#isSettled) {
      this.#time = Math.max(this.#floor, this.#believed + nowMs);
    } else if (this.#leads) {
      const behind = this.#believed + nowMs - this.#time;
      const { faster, slower } = this.#manner();
      if (behind > 0) this.#time += Math.min(behind, elapsed * faster);
      else this.#time += Math.max(behind, -elapsed * slower);
    }
    // A majority of wrong clocks may show a time that no entry can carry.
    this.#time = Math.min(this.#time, LOG_TIME_LIMIT - 1);
    return Math.floor(this.#time);
  }

  monotonicMs(): number {
    return this.#modules.clock.monotonicMs();
  }

  after(delayMs: number, task: () => void): () => void {
    return this.#modules.clock.after(delayMs, task);
  }

  /** How far the believed clock is ahead of log time. */
  offsetMs(): number {
    const now = this.now();
    return Math.round(this.#believed + this.#readAtMs - now);
  }

  /** Until there is a leader, log time is the wall clock. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  /**
   * Compares the clocks: with every tick until the difference is settled, then about once a second.
   * Returns by how much a leader has set log time forward: 0, or more than it could slew.
   */
  tick(leads: boolean): number {
    if (leads) this.settle();
    if (leads || !this.#isSettled) this.#believe();
    else this.#candidate = null;
    this.#leads = leads;
    const behind = this.offsetMs();
    const { slewedMsMax } = this.#isAccepted ? GENTLY : this.#manner();
    const isFar = behind > slewedMsMax;
    this.#isAccepted &&= !leads;
    if (!leads || !isFar) return 0;
    this.#time += behind;
    return behind;
  }

  /**
   * Called when a node becomes leader: from now on a change of the wall clock must last before it
   * is believed.
   */
  settle(): void {
    if (this.#isSettled) return;
    // The frames of members that have just voted for it may be the first that it has received.
    this.#believed = this.#difference();
    this.now();
    this.#isSettled = true;
  }

  /** An entry of this time was applied: none after it may be older. */
  advanceTo(at: number): void {
    this.#floor = Math.max(this.#floor, at);
    this.now();
    this.#time = Math.max(this.#time, at);
  }

  /**
   * A leader sends the time, and how far the clock that it believes is ahead: it has frames of all
   * voters, a node that follows only of its leader. The frame arrives with a delay.
   */
  follow(at: number, offsetMs: number): void {
    const now = this.now();
    const believed = at + offsetMs - this.#readAtMs;
    const isBehind = now - at > TOLERANCE_MS;
    // Frames that waited while this process was stopped are behind too, but they arrive all at once.
    this.#behind =
      isBehind && this.#isSettled ? candidateAfter(this.#behind, believed, this.#readAtMs) : null;
    if (this.#behind !== null && this.#readAtMs - this.#behind.sinceMs < CONFIRMED_MS) return;
    this.#isSettled = true;
    if (at > now || isBehind) this.#time = Math.max(at, this.#floor);
    if (Math.abs(believed - this.#believed) > TOLERANCE_MS) this.#believed = believed;
  }

  /** Called when an operator accepts this wall clock. Returns how far it is ahead of log time. */
  accept(): number {
    const { clock } = this.#modules;
    this.#believed = clock.now() - clock.monotonicMs();
    this.#candidate = null;
    this.#isAccepted = true;
    return this.offsetMs();
  }

  #manner(): Manner {
    return this.#modules.knowsSteps() ? GENTLY : SOON;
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
    // A node that has just started only knows the last time of the log, and chooses the nearest
    // possible time to it. A step can follow.
    const before = this.#isSettled ? this.#believed : this.#floor - clock.monotonicMs();
    return Math.min(Math.max(before, own + low), own + high);
  }
}

/**
 * The median of several clocks, in milliseconds ahead of this node's clock; the two middle ones of
 * an even number.
 */
export function middleOf(aheadMs: readonly number[]): Middle {
  const sorted = aheadMs.toSorted((a, b) => a - b);
  return {
    low: sorted[(sorted.length - 1) >> 1] ?? 0,
    high: sorted[sorted.length >> 1] ?? 0,
  };
}
