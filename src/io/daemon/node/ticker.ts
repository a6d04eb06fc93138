/**
 * Drives the ticks of a node. A tick is Raft's unit of time.
 *
 * After a process has slept, little of its code and data is in the CPU caches, so the cost of an idle node depends on
 * how often it wakes up. While nothing waits for the next tick, several ticks are processed in one wakeup: on a leader
 * when it sends heartbeats, and on a follower when it receives them.
 *
 * The number of ticks matches the elapsed time, except that ticks missed in a stall are not made up. Followers that
 * ticked in step with their leader's heartbeats spread out randomly when the leader is gone. Otherwise they would
 * become candidates at the same time, and none would win.
 */

import type { Clock, Random } from '#base/ports/system.ts';

export interface TickerModules {
  readonly clock: Clock;
  readonly random: Random;
  /** Processes one tick. `lateMs` is how late the event loop ran it. */
  readonly tick: (lateMs: number) => void;
  /** Returns how many ticks the next wakeup may process together. */
  readonly ticksTogether: () => number;
}

/** The fraction of a tick by which a wakeup may be early, because members do not tick at exactly the same time. */
const TOLERANCE = 0.2;

export class Ticker {
  readonly #tickMs: number;
  readonly #modules: TickerModules;
  #planned = 1;
  #tickedAtMs = 0;
  #dueAtMs = 0;
  #cancel: () => void = () => undefined;
  #isRunning = false;

  constructor(tickMs: number, modules: TickerModules) {
    this.#tickMs = tickMs;
    this.#modules = modules;
  }

  /** Runs the first tick immediately, and schedules the following ticks. */
  start(): void {
    this.#isRunning = true;
    this.#dueAtMs = this.#modules.clock.monotonicMs();
    this.#run(1);
  }

  stop(): void {
    this.#isRunning = false;
    this.#cancel();
  }

  /** Processes the ticks that are due. Called when the process has woken up for another reason. */
  awake(): void {
    if (this.#planned === 1 || !this.#isRunning) return;
    const elapsedMs = this.#modules.clock.monotonicMs() - this.#tickedAtMs;
    const due = Math.floor(elapsedMs / this.#tickMs + TOLERANCE);
    // A single due tick is not worth setting a new timer.
    if (due > 1) this.#run(Math.min(due, this.#planned));
  }

  /** Makes the next tick come within one tick length. Called when something waits for it. */
  hurry(): void {
    if (this.#planned === 1 || !this.#isRunning) return;
    this.#planned = 1;
    this.#sleep(this.#modules.random.next());
  }

  #run(count: number): void {
    this.#cancel();
    const wasTogether = this.#planned > 1;
    this.#tickedAtMs = this.#modules.clock.monotonicMs();
    const lateMs = Math.max(0, this.#tickedAtMs - this.#dueAtMs);
    for (let i = 0; i < count && this.#isRunning; i++) this.#modules.tick(lateMs);
    if (!this.#isRunning) return;
    this.#planned = this.#modules.ticksTogether();
    const isAlone = wasTogether && this.#planned === 1;
    this.#sleep(isAlone ? 0.5 + this.#modules.random.next() : this.#planned);
  }

  /** Sets the timer for the next wakeup, `ticks` tick lengths from now. */
  #sleep(ticks: number): void {
    const { clock } = this.#modules;
    this.#cancel();
    this.#dueAtMs = clock.monotonicMs() + ticks * this.#tickMs;
    this.#cancel = clock.after(ticks * this.#tickMs, () => this.#run(this.#planned));
  }
}
