/**
 * Rate limit for log lines that peers, clients or a lasting fault can cause in large numbers.
 *
 * Promise: each message is written once per interval and key, and its next line states in
 * `leftOut` how many were suppressed. Keys from unauthenticated clients cannot fill the memory.
 */

import type { Clock, LogFields, Logger } from '../ports/system.ts';

const KEYS_MAX = 256;
/** Replaces every key above the limit. */
const OTHERS = '';

interface LogLimiterModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly logger: Logger;
}

interface Written {
  readonly atMs: number;
  leftOut: number;
}

export class LogLimiter {
  readonly #modules: LogLimiterModules;
  readonly #intervalMs: number;
  readonly #written = new Map<string, Written>();

  constructor(modules: LogLimiterModules, intervalMs = 60_000) {
    this.#modules = modules;
    this.#intervalMs = intervalMs;
  }

  /** Returns whether the line was written. */
  warn(message: string, fields: LogFields, key = ''): boolean {
    return this.#write('warn', message, fields, key);
  }

  /** Returns whether the line was written. */
  error(message: string, fields: LogFields, key = ''): boolean {
    return this.#write('error', message, fields, key);
  }

  /** Whether a line would be written. A caller that polls a condition asks first, so that polls are not counted. */
  isDue(message: string): boolean {
    const atMs = this.#written.get(`${message} `)?.atMs ?? -Infinity;
    return this.#modules.clock.monotonicMs() - atMs >= this.#intervalMs;
  }

  #write(level: keyof Logger, message: string, fields: LogFields, key: string): boolean {
    const { clock, logger } = this.#modules;
    const nowMs = clock.monotonicMs();
    const slot = this.#slot(`${message} ${key}`, nowMs);
    const before = this.#written.get(slot);
    if (before !== undefined && nowMs - before.atMs < this.#intervalMs) {
      before.leftOut++;
      return false;
    }
    this.#written.set(slot, { atMs: nowMs, leftOut: 0 });
    const leftOut = before?.leftOut ?? 0;
    logger[level](message, leftOut === 0 ? fields : { ...fields, leftOut });
    return true;
  }

  #slot(key: string, nowMs: number): string {
    if (this.#written.has(key) || this.#written.size < KEYS_MAX) return key;
    for (const [old, { atMs }] of this.#written) {
      if (nowMs - atMs >= this.#intervalMs) this.#written.delete(old);
    }
    return this.#written.size < KEYS_MAX ? key : OTHERS;
  }
}
