/**
 * Draws the progress bar of a command on a terminal. A stream has one bar, which all parts of the command share.
 *
 * A tool that runs on a node has no terminal. Its bar passes each step to the client, which draws the bar.
 */

import { fstatSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { escapedLine } from '#base/lib/text/characters.ts';
import { withCommas } from '#base/lib/text/counted.ts';
import { durationText, SECOND_MS } from '#base/lib/time/durations.ts';
import type { ToolProgress } from '#service/api/history.ts';

/** The stream for the messages of a command. */
export type BarStream = Writable & {
  readonly isTTY?: boolean;
  readonly fd?: number;
  readonly columns?: number | undefined;
  /** Set by a node that runs a tool for a client. */
  readonly sendProgress?: (step: ToolProgress) => void;
};

/** The bar appears after this time, so that quick work does not make it flash. */
const SHOW_AFTER_MS = 1_000;
/** The minimum time between two redraws. Ten redraws a second look smooth. */
const REDRAW_MS = 100;
/** A step stays on the bar for this long. Without a newer step, the bar then shows the elapsed time. */
const STEP_MS = 5_000;
/** The time that output may take through a pipe to the terminal. */
const PIPE_MS = 50;
const WIDTH = 30;
/** A bar without a known end shows this mark, which moves from left to right. */
const MARK = '<=>';

const bars = new WeakMap<Writable, Bar>();
/** The bar on this process's terminal. */
let onTerminal: Bar | undefined;

class Bar {
  readonly #stream: BarStream;
  readonly #beganAt = performance.now();
  #dueAt = this.#beganAt + SHOW_AFTER_MS;
  #steppedAt = -Infinity;
  #isDrawn = false;
  /** True while the terminal's last line has output without a line break. The bar would overwrite that output. */
  #isLineOpen = false;

  constructor(stream: BarStream) {
    this.#stream = stream;
  }

  /** Shows the step that `stepNow` returns, if a redraw is due. It is cheap enough to be called for each entry. */
  show(stepNow: () => ToolProgress): void {
    if (this.#stream.isTTY !== true && this.#stream.sendProgress === undefined) return;
    this.#steppedAt = performance.now();
    this.#draw(stepNow, this.#steppedAt);
  }

  /**
   * Keeps the bar moving until `work` has ended, and then erases it. Without `stepNow`, the bar shows the elapsed time
   * whenever `work` reports no steps of its own.
   */
  async during<T>(work: () => Promise<T>, stepNow?: () => ToolProgress): Promise<T> {
    if (this.#stream.isTTY !== true) return work();
    const timer = setInterval(() => {
      if (stepNow !== undefined) return this.show(stepNow);
      const now = performance.now();
      const seconds = Math.floor((now - this.#beganAt) / SECOND_MS);
      if (now - this.#steppedAt > STEP_MS)
        this.#draw(() => ({ text: `${durationText(seconds * SECOND_MS)} so far` }), now);
    }, REDRAW_MS / 2).unref();
    try {
      return await work();
    } finally {
      clearInterval(timer);
      this.clear();
    }
  }

  /** Erases the bar, so that the next output starts on an empty line. */
  clear(): void {
    if (this.#isDrawn) this.#stream.write('\r\u001b[K');
    this.#isDrawn = false;
    // If no new step follows, the terminal stays without a bar no longer than at the start.
    this.#steppedAt = Math.min(this.#steppedAt, performance.now() - STEP_MS + SHOW_AFTER_MS);
  }

  /** Erases the bar, and keeps it away until other output has reached the terminal. */
  giveWay(isLineOpen: boolean): void {
    this.clear();
    this.#isLineOpen = isLineOpen;
    this.#dueAt = Math.max(this.#dueAt, performance.now() + PIPE_MS);
  }

  #draw(stepNow: () => ToolProgress, now: number): void {
    if (now < this.#dueAt || this.#isLineOpen) return;
    this.#dueAt = now + REDRAW_MS;
    const { columns = 0, sendProgress } = this.#stream;
    if (sendProgress !== undefined) return sendProgress(stepNow());
    const { done, text } = stepNow();
    const filled =
      done === undefined
        ? '.'.repeat(Math.floor(now / REDRAW_MS) % (WIDTH - MARK.length + 1)) + MARK
        : '#'.repeat(Math.round(WIDTH * Math.min(1, Math.max(0, done))));
    // A line that wraps could not be erased.
    const line = `[${filled.padEnd(WIDTH, '.')}] ${escapedLine(text)}`;
    this.#stream.write(`\r${columns > 0 ? line.slice(0, columns - 1) : line}\u001b[K`);
    this.#isDrawn = true;
  }
}

export type { Bar };

/** Returns the bar of a stream. The time after which the bar appears begins with the first call. */
export function barOn(stream: BarStream): Bar {
  const bar = bars.get(stream) ?? new Bar(stream);
  bars.set(stream, bar);
  if (stream.isTTY === true) onTerminal = bar;
  return bar;
}

/** Call this before writing `text` to `stream`. It erases the bar if the text can reach the terminal. */
export function makeWayFor(text: string, { fd, isTTY }: BarStream): void {
  if (onTerminal === undefined) return;
  if (isTTY === true) onTerminal.giveWay(!text.endsWith('\n'));
  // The program at the other end of a pipe may print the text, as `grep` does.
  else if (fd !== undefined && fstatSync(fd).isFIFO()) onTerminal.giveWay(false);
}

/** Returns the step of a transfer. `bytesInAll` is undefined if the size is not known. */
export function transferStep(verb: string, bytes: number, bytesInAll?: number): ToolProgress {
  const text = `${verb} ${withCommas(Math.floor(bytes / 1e6))} MB`;
  return bytesInAll ? { done: bytes / bytesInAll, text } : { text };
}
