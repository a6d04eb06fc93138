/**
 * Draws a progress bar for a replay, if the output is a terminal.
 *
 * The number of entries is unknown before the log is read. The bar therefore measures progress in segments, and in
 * entries within the current segment.
 */

import type { Writable } from 'node:stream';
import { withCommas } from '../../lib/text/counted.ts';

export class Progress {
  readonly #stream: Writable;
  readonly #isShown: boolean;
  readonly #segments: readonly number[];
  #segment = 0;
  #drawnAt = -Infinity;
  #isDrawn = false;

  /** `segments` has the first index of each segment, in ascending order. */
  constructor(stream: Writable & { readonly isTTY?: boolean }, segments: readonly number[]) {
    this.#stream = stream;
    this.#isShown = stream.isTTY === true;
    this.#segments = segments;
  }

  /** Reports that the replay has reached `index`, and redraws the bar if that is due. */
  at(index: number): void {
    if (!this.#isShown) return;
    const now = performance.now();
    if (now - this.#drawnAt < REDRAW_MS) return;
    this.#drawnAt = now;
    this.#isDrawn = true;
    const done = Math.round(this.#share(index) * WIDTH);
    const bar = '#'.repeat(done).padEnd(WIDTH, '.');
    this.#stream.write(`\r[${bar}] entry ${withCommas(index)}`);
  }

  /** Erases the bar, so that the next output starts on an empty line. */
  clear(): void {
    if (this.#isDrawn) this.#stream.write('\r\u001b[K');
    this.#isDrawn = false;
  }

  #share(index: number): number {
    const firsts = this.#segments;
    while (index >= (firsts[this.#segment + 1] ?? Infinity)) this.#segment++;
    const first = firsts[this.#segment] ?? 0;
    const next = firsts[this.#segment + 1];
    const within = next === undefined ? 0 : (index - first) / (next - first);
    return Math.min(1, Math.max(0, (this.#segment + within) / firsts.length));
  }
}

const WIDTH = 30;
/** The minimum time between two redraws. Ten redraws a second look smooth. */
const REDRAW_MS = 100;
