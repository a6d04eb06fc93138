/**
 * Calls the ticks of a node, the unit of time of consensus.
 *
 * A process that has slept finds little of its code and data in the CPU caches, so the cost of an
 * idle node depends on its number of wakeups. While nothing waits for the next tick, several are
 * processed at once: when a leader sends heartbeats, and when a follower receives them.
 *
 * Promise: the number of ticks corresponds to the elapsed time. Ticks that were missed in a stall
 * are not repeated. Members that ticked with the heartbeats of one leader tick at different times
 * when it is gone; otherwise they would become candidates at the same time, and none would win.
 */

import type { Clock, Random } from '../ports/system.ts';

export interface TickerModules {
  readonly clock: Clock;
  readonly random: Random;
  /** The event loop was late by so many milliseconds. */
  readonly tick: (lateMs: number) => void;
  /** How many ticks may be taken together from here on. */
  readonly ticksTogether: () => number;
}

/**
 * The part of a tick by which a wakeup may be early, because members do not tick at exactly the
 * same time.
 */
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

  /** Ticks at once, and from then on. */
  start(): void {
    this.#isRunning = true;
    this.#dueAtMs = this.#modules.clock.monotonicMs();
    this.#run(1);
  }

  stop(): void {
    this.#isRunning = false;
    this.#cancel();
  }

  /** Called when the process is awake for another reason: processes the ticks that are due. */
  awake(): void {
    if (this.#planned === 1 || !this.#isRunning) return;
    const elapsedMs = this.#modules.clock.monotonicMs() - this.#tickedAtMs;
    const due = Math.floor(elapsedMs / this.#tickMs + TOLERANCE);
    // A single tick does not justify a new timer.
    if (due > 1) this.#run(Math.min(due, this.#planned));
  }

  /** Called when something waits for the next tick: it then comes within the length of one. */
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

  /** Until the next ticks, in lengths of one. */
  #sleep(ticks: number): void {
    const { clock } = this.#modules;
    this.#cancel();
    this.#dueAtMs = clock.monotonicMs() + ticks * this.#tickMs;
    this.#cancel = clock.after(ticks * this.#tickMs, () => this.#run(this.#planned));
  }
}
