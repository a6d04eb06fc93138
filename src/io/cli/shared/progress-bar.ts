/**
 * Draws the progress bar of a command on a terminal. A stream has one bar, which all parts of the command share.
 *
 * A tool that runs on a node has no terminal. Its bar passes each step to the client, which draws the bar.
 */

import type { Writable } from 'node:stream';
import { escapedLine } from '../../base/lib/text/characters.ts';
import type { ToolProgress } from '../../service/api/history.ts';

/** The stream for the messages of a command. */
export type BarStream = Writable & {
  readonly isTTY?: boolean;
  readonly columns?: number | undefined;
  /** Set by a node that runs a tool for a client. */
  readonly sendProgress?: (step: ToolProgress) => void;
};

/** The bar appears after this time, so that quick work does not make it flash. */
const SHOW_AFTER_MS = 1_000;
/** The minimum time between two redraws. Ten redraws a second look smooth. */
const REDRAW_MS = 100;
const WIDTH = 30;
/** A bar without a known end shows this mark, which moves from left to right. */
const MARK = '<=>';

const bars = new WeakMap<Writable, Bar>();
/** The bar that is on the terminal now. */
let drawn: Bar | null = null;

class Bar {
  readonly #stream: BarStream;
  #dueAt = performance.now() + SHOW_AFTER_MS;

  constructor(stream: BarStream) {
    this.#stream = stream;
  }

  /** Shows the step that `stepNow` returns, if a redraw is due. It is cheap enough to be called for each entry. */
  show(stepNow: () => ToolProgress): void {
    const { columns = 0, isTTY, sendProgress } = this.#stream;
    if (isTTY !== true && sendProgress === undefined) return;
    const now = performance.now();
    if (now < this.#dueAt) return;
    this.#dueAt = now + REDRAW_MS;
    if (sendProgress !== undefined) return sendProgress(stepNow());
    const { done, text } = stepNow();
    const filled =
      done === undefined
        ? '.'.repeat(Math.floor(now / REDRAW_MS) % (WIDTH - MARK.length + 1)) + MARK
        : '#'.repeat(Math.round(WIDTH * Math.min(1, Math.max(0, done))));
    // A line that wraps could not be erased.
    const line = `[${filled.padEnd(WIDTH, '.')}] ${escapedLine(text)}`;
    this.#stream.write(`\r${columns > 0 ? line.slice(0, columns - 1) : line}\u001b[K`);
    drawn = bars.get(this.#stream) ?? null;
  }

  /** Erases the bar, so that the next output starts on an empty line. */
  clear(): void {
    if (drawn !== this) return;
    drawn = null;
    this.#stream.write('\r\u001b[K');
    this.#dueAt = performance.now() + REDRAW_MS;
  }
}

export type { Bar };

/** Returns the bar of a stream. The time after which the bar appears begins with the first call. */
export function barOn(stream: BarStream): Bar {
  const bar = bars.get(stream) ?? new Bar(stream);
  bars.set(stream, bar);
  return bar;
}

/** Erases the bar that is on the terminal, if there is one. */
export function clearBar(): void {
  drawn?.clear();
}
