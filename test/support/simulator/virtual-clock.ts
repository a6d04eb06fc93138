/**
 * Implements the `Clock` port for one simulated process.
 *
 * Timers and monotonic time follow the simulation's time. The wall clock is independent, and may jump as if an operator
 * or NTP had set it. After a kill, no task of the process runs. A task that visits too many rows of the state without
 * yielding throws an error.
 */

import type { Clock } from '../../../src/io/base/ports/system.ts';
import { rowsVisited } from '../../../src/projections/fold/state/store/visited.ts';
import type { VirtualTime } from './virtual-time.ts';

/** The longest delay of a timer. Node.js fires a timer with a longer delay at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/** The simulated time for visiting one row of the state, including the work on that row. */
const ROW_MS = 0.005;
/** The most rows that one task may visit. At `ROW_MS` each, they hold the event loop for 100 ms. */
const ROWS_MAX = 20_000;

export interface VirtualClockOptions {
  /** The time of the wall clock when the world begins, in whole epoch milliseconds. */
  readonly epochMs: number;
  /**
   * How many times slower than a typical machine this machine is. The process is busy for as long as its work takes. By
   * default, work takes no time.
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
  /** The function that cancels each pending task of this process. */
  readonly #waiting = new Set<() => void>();

  constructor(
    { epochMs, slowness = 0 }: VirtualClockOptions,
    { time }: { readonly time: VirtualTime },
  ) {
    this.#epochMs = epochMs;
    this.#slowness = slowness;
    this.#time = time;
  }

  /** The number of timers that have fired, which is how often this process was woken. */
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
   * Resolves after `delayMs`, or never if the process is killed meanwhile. A delay of 0 means later in the same
   * instant. Disks and stores use it for their delays, so that a killed process completes no unfinished operations.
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

  /** Freezes the process for `ms`, as SIGSTOP or a stalled host would. Timers that become due wait. */
  freeze(ms: number): void {
    this.#frozenUntilMs = this.#time.nowMs + ms;
  }

  /** Suspends the machine for `ms`. Unlike `freeze`, this also stops the monotonic clock. The wall clock continues. */
  suspend(ms: number): void {
    this.freeze(ms);
    this.#suspendedMs += ms;
  }

  get isFrozen(): boolean {
    return this.#time.nowMs < this.#frozenUntilMs;
  }

  /** Ends the process. None of its timers will fire. */
  kill(): void {
    this.#isKilled = true;
    for (const cancel of this.#waiting) cancel();
  }

  /**
   * Runs `task` after `delayMs`, or later if the process is frozen or busy then. The task never runs if the process is
   * killed. Returns a function that cancels the task.
   */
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
