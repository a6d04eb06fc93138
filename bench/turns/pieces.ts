/**
 * Measures the pieces of work between two yields, as time on a core. That includes garbage collection, but not the time
 * of other processes.
 */

import { openSync, readSync } from 'node:fs';
import { onThisMachine } from '../cluster/yardstick.ts';

/** As long as the shortest turn of a node: the clock is read between two steps, and the core after it. */
const PIECE_MS = 5;
export const PIECE_MS_MAX: number = onThisMachine(100);

const file = openSync('/proc/self/schedstat', 'r');
const bytes = Buffer.alloc(96);

/** Does the work, and returns the milliseconds of its longest piece. */
export function longestPiece(work: Iterator<unknown>): number {
  let pieceBegan = coreMs();
  let clock = performance.now();
  let longestMs = 0;
  for (let isDone = false; !isDone;) {
    isDone = work.next().done === true;
    if (!isDone && performance.now() - clock < PIECE_MS) continue;
    const now = coreMs();
    longestMs = Math.max(longestMs, now - pieceBegan);
    [pieceBegan, clock] = [now, performance.now()];
  }
  return longestMs;
}

/** For how long the main thread has had a core so far. */
export function coreMs(): number {
  const text = bytes.toString('latin1', 0, readSync(file, bytes, 0, 96, 0));
  return Number(text.slice(0, text.indexOf(' '))) / 1e6;
}
