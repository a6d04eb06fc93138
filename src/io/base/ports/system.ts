/** Declares the ports for time, randomness and logging, which the simulator replaces. */

/** Provides wall time for timestamps, monotonic time for durations, and timers. */
export interface Clock {
  /** Epoch milliseconds. May jump. */
  now(): number;
  /** Milliseconds from an arbitrary start. Never decreases. */
  monotonicMs(): number;
  /** Runs `task` once after `delayMs`. Returns a function that cancels it. */
  after(delayMs: number, task: () => void): () => void;
  /**
   * Runs `task` once the I/O that has already arrived is handled. Unlike `after(0)`, it does not wait a millisecond.
   */
  afterInput?(task: () => void): void;
  /**
   * Like `monotonicMs`, but it also advances while the process computes. Only simulations need it, because there
   * `monotonicMs` does not change within a task.
   */
  computedMs?(): number;
}

/** Random numbers, injected so that a simulated run can be repeated. */
export interface Random {
  /** From 0 inclusive to 1 exclusive. */
  next(): number;
  /** A new RFC 4122 UUID. */
  uuid(): string;
}

/** The fields of a log line: `{index: 7, file: 'a'}`. */
export type LogFields = Readonly<Record<string, unknown>>;

/** Writes the process log. CONTRIBUTING.md defines the levels. */
export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}
