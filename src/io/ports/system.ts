/** The ports of time, randomness and logging, which the simulator replaces. */

/** Wall time for stamps, monotonic time for durations, timers for both. */
export interface Clock {
  /** Epoch milliseconds. May jump. */
  now(): number;
  /** Milliseconds from an arbitrary start. Never decreases. */
  monotonicMs(): number;
  /** Runs `task` once after `delayMs`; the returned function cancels it. */
  after(delayMs: number, task: () => void): () => void;
  /** As `after(0)` without its millisecond: when the input that has already arrived is handled. */
  afterInput?(task: () => void): void;
  /**
   * Milliseconds from an arbitrary start that also increase while the process computes. Needed only
   * in simulations, where `monotonicMs` does not change within a task.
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

/** Levels are defined in CONTRIBUTING.md. */
export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}
