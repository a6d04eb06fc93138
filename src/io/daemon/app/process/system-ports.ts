/**
 * Implements the system ports on Node.js: the clock, randomness and the process log. The simulator has its own
 * versions.
 *
 * The log goes to stderr, one JSON object per line, because stdout is for results.
 */

import { randomUUID } from 'node:crypto';
import { pino, stdTimeFunctions } from 'pino';
import { escapedLines } from '#base/lib/text/characters.ts';
import type { Clock, Logger, Random } from '#base/ports/system.ts';

export const realClock: Clock = {
  now: () => Date.now(),
  monotonicMs: () => performance.now(),
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
  afterInput: (task) => void setImmediate(task),
};

export const realRandom: Random = {
  next: () => Math.random(),
  uuid: () => randomUUID(),
};

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

/** The most bytes that may wait for a reader of stderr, which is about a thousand lines. */
const LOG_WAITING_BYTES_MAX = 256 * 1024;

/**
 * Returns a logger that writes each line to stderr immediately, so that the last lines of a failing process are not
 * lost. If nothing reads the pipe, lines are buffered up to a limit and then dropped. The node keeps running, and logs
 * the number of dropped lines once the pipe is read again.
 */
export function stderrLogger(level: LogLevel, node: string): Logger {
  const out = pino(
    {
      level,
      base: { node },
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    new BoundedLogStream(process.stderr, (count) => out.warn({ count }, 'log lines dropped')),
  );
  return {
    debug: (message, fields) => out.debug(fields ?? {}, message),
    info: (message, fields) => out.info(fields ?? {}, message),
    warn: (message, fields) => out.warn(fields ?? {}, message),
    error: (message, fields) => out.error(fields ?? {}, message),
  };
}

/** A stream that never blocks and never fails, unlike a synchronous write to a full or closed pipe. */
class BoundedLogStream {
  readonly #stream: NodeJS.WriteStream;
  readonly #onResumed: (dropped: number) => void;
  #dropped = 0;

  constructor(stream: NodeJS.WriteStream, onResumed: (dropped: number) => void) {
    this.#stream = stream;
    this.#onResumed = onResumed;
    // A closed pipe must not crash the node.
    stream.on('error', () => undefined);
    stream.on('drain', () => this.#resume());
  }

  write(line: string): void {
    if (this.#stream.destroyed || this.#stream.writableLength > LOG_WAITING_BYTES_MAX) {
      this.#dropped++;
      return;
    }
    // JSON leaves some control characters unescaped, and the log is often read in a terminal.
    this.#stream.write(escapedLines(line));
  }

  #resume(): void {
    const dropped = this.#dropped;
    this.#dropped = 0;
    if (dropped > 0) this.#onResumed(dropped);
  }
}

/** The clock and the source of randomness, which most parts of the daemon need together. */
export const SYSTEM_PORTS = { clock: realClock, random: realRandom } as const;
