/**
 * The Clock port of one simulated process.
 *
 * Promise: timers and monotonic time follow the time line of the world; the wall clock is
 * independent of it and may be stepped, as by an operator or by NTP. After a kill no task of the
 * process runs. A task that reads too many rows of the state without a pause is an error.
 */

import { rowsVisited } from '../../src/projections/store/visited.ts';
import type { Clock } from '../../src/io/ports/system.ts';
import type { VirtualTime } from './virtual-time.ts';

/** Timers of Node.js fire at once when they are set further ahead than this. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/** The simulated time for each row that a walk over the state reads, including the work for it. */
const ROW_MS = 0.005;
/** No work holds the event loop for over 100 ms. */
const ROWS_MAX = 20_000;

export interface VirtualClockOptions {
  /** The time of the wall clock when the world begins, in whole epoch milliseconds. */
  readonly epochMs: number;
  /**
   * How many times slower than a usual machine this one is: a process is busy for the time of its
   * work. Work takes no time when left out.
   */
  readonly slowness?: number;
}

export class VirtualClock implements Clock {
  readonly #time: VirtualTime;
  readonly #slowness: number;
  #epochMs: number;
  #isKilled = false;
  #frozenUntilMs = 0;
  #busyUntilMs = 0;
  /** The time for which the monotonic clock stopped while the machine was suspended. */
  #suspendedMs = 0;
  #timersFired = 0;
  /** Cancels each task that this process waits for. */
  readonly #waiting = new Set<() => void>();

  constructor(
    { epochMs, slowness = 0 }: VirtualClockOptions,
    { time }: { readonly time: VirtualTime },
  ) {
    this.#epochMs = epochMs;
    this.#slowness = slowness;
    this.#time = time;
  }

  /** How many timers have fired: wake-ups of this process. */
  get timersFired(): number {
    return this.#timersFired;
  }

  get isKilled(): boolean {
    return this.#isKilled;
  }

  now(): number {
    return this.#epochMs + Math.floor(this.#time.nowMs);
  }

  monotonicMs(): number {
    return this.#time.nowMs - this.#suspendedMs;
  }

  computedMs(): number {
    return rowsVisited() * ROW_MS * (this.#slowness || 1);
  }

  after(delayMs: number, task: () => void): () => void {
    if (!(delayMs <= DELAY_MS_MAX)) {
      throw new RangeError(`a timer of ${delayMs} ms: a real one would fire at once`);
    }
    // As in Node.js: whole milliseconds, at least one.
    return this.whenAwake(Math.max(1, Math.trunc(delayMs)), () => {
      this.#timersFired++;
      task();
    });
  }

  afterInput(task: () => void): void {
    this.whenAwake(0, task);
  }

  /**
   * Resolves after `delayMs`, 0 being later in this instant; never, if the process is killed
   * meanwhile. Disks and stores use it for delays, so that unfinished operations of a killed
   * process do not complete.
   */
  pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.whenAwake(delayMs, resolve));
  }

  /** Sets the wall clock forward, or back with a negative number. */
  stepWall(ms: number): void {
    this.#epochMs += ms;
  }

  /** Corrects the wall clock. */
  setWall(epochMs: number): void {
    this.#epochMs = epochMs - Math.floor(this.#time.nowMs);
  }

  /** Stops the process for this time (SIGSTOP, a stalled host); due timers wait. */
  freeze(ms: number): void {
    this.#frozenUntilMs = this.#time.nowMs + ms;
  }

  /**
   * Suspends the machine for this time: its monotonic clock also stops, and the wall clock
   * continues.
   */
  suspend(ms: number): void {
    this.freeze(ms);
    this.#suspendedMs += ms;
  }

  get isFrozen(): boolean {
    return this.#time.nowMs < this.#frozenUntilMs;
  }

  /** Ends the process: none of its timers will fire. */
  kill(): void {
    this.#isKilled = true;
    for (const cancel of this.#waiting) cancel();
  }

  /** Runs `task` after `delayMs`, or once a stopped process continues; never if it is killed. */
  whenAwake(delayMs: number, task: () => void): () => void {
    if (this.#isKilled) return () => undefined;
    let cancelTask = this.#time.after(delayMs, () => {
      this.#waiting.delete(cancel);
      const waitMs = Math.max(this.#frozenUntilMs, this.#busyUntilMs) - this.#time.nowMs;
      if (waitMs > 0) cancelTask = this.whenAwake(waitMs, task);
      else this.#run(task);
    });
    const cancel = (): void => {
      this.#waiting.delete(cancel);
      cancelTask();
    };
    this.#waiting.add(cancel);
    return cancel;
  }

  #run(task: () => void): void {
    const before = rowsVisited();
    // Promise callbacks that follow from the task belong to its turn of the event loop.
    this.#time.whenDone(() => this.#worked(rowsVisited() - before));
    task();
  }

  #worked(rows: number): void {
    if (this.#slowness > 0) this.#busyUntilMs = this.#time.nowMs + rows * ROW_MS * this.#slowness;
    if (rows <= ROWS_MAX) return;
    throw new Error(`a task looked at ${rows} rows of the state and did not give way`);
  }
}
