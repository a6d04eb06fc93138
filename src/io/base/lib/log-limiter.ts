/**
 * Limits the rate of log lines that peers, clients or a lasting fault can cause in large numbers.
 *
 * A message is written at most once per interval for each key. The next line that is written has the number of
 * suppressed lines in `leftOut`. The number of keys is limited, so unauthenticated clients cannot fill the memory.
 */

import type { Clock, LogFields, Logger } from '../ports/system.ts';

const KEYS_MAX = 256;
/** All keys beyond {@link KEYS_MAX} share this key. */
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

  /**
   * Whether a line with this message would be written now. A caller that polls a condition checks this first, so that
   * its polls are not counted in `leftOut`.
   */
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
