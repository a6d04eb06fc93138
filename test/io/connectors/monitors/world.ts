/**
 * The environment of a monitor under test: a clock that moves only when the test moves it, an
 * ingest that records its readings, and a logger that records its lines.
 */

import type { Observe } from '../../../../src/commands/input/observe.ts';
import type { Ingest, OnReadingsLost } from '../../../../src/io/base/ports/ingest.ts';
import type { Clock, LogFields, Logger } from '../../../../src/io/base/ports/system.ts';
import type { MonitorContext } from '../../../../src/io/connectors/monitors/monitor-type.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';

export class StandingClock implements Clock {
  #nowMs = 1_700_000_000_000;
  #tasks: { readonly dueMs: number; readonly task: () => void }[] = [];

  now(): number {
    return this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  after(delayMs: number, task: () => void): () => void {
    const entry = { dueMs: this.#nowMs + delayMs, task };
    this.#tasks.push(entry);
    return () => {
      this.#tasks = this.#tasks.filter((other) => other !== entry);
    };
  }

  /** Lets time pass, and runs the timers that become due. */
  pass(durationMs: number): void {
    const endMs = this.#nowMs + durationMs;
    for (;;) {
      const next = this.#tasks.filter(({ dueMs }) => dueMs <= endMs).sort(byDue)[0];
      if (next === undefined) break;
      this.#tasks = this.#tasks.filter((other) => other !== next);
      this.#nowMs = next.dueMs;
      next.task();
    }
    this.#nowMs = endMs;
  }

  get waiting(): number {
    return this.#tasks.length;
  }
}

function byDue(a: { readonly dueMs: number }, b: { readonly dueMs: number }): number {
  return a.dueMs - b.dueMs;
}

/** The clock of this machine, for tests with real sockets. */
export const realClock: Clock = {
  now: () => Date.now(),
  monotonicMs: () => performance.now(),
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
};

/**
 * Records the readings that it is offered, and interns names when the test says that they are
 * applied.
 */
export class KeepingIngest implements Ingest {
  readonly offered: Observe[] = [];
  full = false;
  asked = 0;
  generation = 0;
  readonly #ids = new Map<string, number>();
  #waiting: (() => void)[] = [];

  seriesId(name: string): number {
    this.asked++;
    return this.#ids.get(name) ?? -1;
  }

  seriesGeneration(): number {
    return this.generation;
  }

  /** Removes a name, and assigns its id to another one. */
  replace(name: string, by: string): void {
    const id = this.#ids.get(name);
    if (id === undefined) throw new Error(`${name} has no id`);
    this.#ids.delete(name);
    this.#ids.set(by, id);
    this.generation++;
  }

  propose(): Promise<never> {
    throw new Error('a monitor must offer, not propose');
  }

  offer(readings: Observe, lost: OnReadingsLost): boolean {
    if (this.full) {
      lost({ code: 'busy', count: readings.ids.length, sample: 'full' });
      return false;
    }
    this.offered.push(readings);
    for (const wake of this.#waiting.splice(0)) wake();
    return true;
  }

  /** Gives every name that came so far its id, as the fold would. */
  apply(): void {
    for (const name of this.offered.flatMap(({ names }) => names)) {
      if (!this.#ids.has(name)) this.#ids.set(name, this.#ids.size);
    }
  }

  /** All readings so far as `[name, value]`. */
  readings(): (readonly [string, number])[] {
    const nameById = new Map([...this.#ids].map(([name, id]) => [id, name]));
    return this.offered.flatMap(({ names, ids, values }) =>
      [...ids].map((id, i) => {
        const name = id < 0 ? names[-1 - id] : nameById.get(id);
        return [name ?? `unknown id ${id}`, values[i] ?? NaN] as const;
      }),
    );
  }

  /** Resolves when at least this many readings have come. */
  async until(count: number): Promise<void> {
    while (this.readings().length < count) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }
}

export interface Logged {
  readonly level: string;
  readonly message: string;
  readonly fields: LogFields;
}

export class KeepingLogger implements Logger {
  readonly lines: Logged[] = [];

  debug(message: string, fields: LogFields = {}): void {
    this.lines.push({ level: 'debug', message, fields });
  }

  info(message: string, fields: LogFields = {}): void {
    this.lines.push({ level: 'info', message, fields });
  }

  warn(message: string, fields: LogFields = {}): void {
    this.lines.push({ level: 'warn', message, fields });
  }

  error(message: string, fields: LogFields = {}): void {
    this.lines.push({ level: 'error', message, fields });
  }
}

/** A node before its first entry. */
export const unconfiguredNode: MonitorContext['node'] = {
  view: () => ({ state: INITIAL_STATE, index: 0, term: 0, at: 0 }),
  time: () => ({ at: realClock.now(), offsetMs: 0 }),
  propose: () => Promise.resolve({ ok: false, code: 'not-leader', message: 'no leader' }),
};
