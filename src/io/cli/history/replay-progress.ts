/**
 * Draws a progress bar with the time left for a replay, if the output is a terminal.
 *
 * The number of entries is unknown before the log is read. The last entry is therefore estimated from the snapshots.
 */

import type { Writable } from 'node:stream';
import { withCommas } from '../../base/lib/text/counted.ts';
import { durationText, MINUTE_MS, SECOND_MS } from '../../base/lib/time/durations.ts';
import type { Point } from '../../replay/recording/point.ts';

/** What the bar needs of a recording. Both lists are in ascending order. */
interface Outline {
  readonly segments: readonly number[];
  readonly manifests: readonly { readonly index: number; readonly at: number }[];
}

export class Progress {
  readonly #stream: Writable;
  readonly #isShown: boolean;
  readonly #lastIndex: number;
  /** Where and when the current pass over the log began. */
  #began = { index: 0, at: 0 };
  #index = Infinity;
  #drawnAt = -Infinity;
  #isDrawn = false;

  /** `to` is the end of the range, or null for the end of the log. */
  constructor(
    stream: Writable & { readonly isTTY?: boolean },
    recording: Outline,
    to: Point | null,
  ) {
    this.#stream = stream;
    this.#isShown = stream.isTTY === true;
    this.#lastIndex = indexNear(recording, to);
  }

  /**
   * Reports that the replay has reached `index`, and redraws the bar if that is due. A lower index than before begins a
   * new pass. A command with several passes names each in `pass`, because the time left applies only to that pass.
   */
  at(index: number, pass = ''): void {
    if (!this.#isShown) return;
    const now = performance.now();
    if (index < this.#index) this.#began = { index, at: now };
    this.#index = index;
    if (now - this.#drawnAt < REDRAW_MS) return;
    this.#drawnAt = now;
    this.#isDrawn = true;
    const [done, left] = [index - this.#began.index, Math.max(0, this.#lastIndex - index)];
    const bar = '#'.repeat(Math.round((WIDTH * done) / (done + left || 1))).padEnd(WIDTH, '.');
    const tookMs = now - this.#began.at;
    const isKnown = tookMs >= ESTIMATE_AFTER_MS && done > 0 && left > 0;
    const parts = [
      `entry ${withCommas(index)}`,
      pass,
      isKnown ? leftText((tookMs * left) / done) : '',
    ];
    this.#stream.write(`\r[${bar}] ${parts.filter((each) => each !== '').join(', ')}\u001b[K`);
  }

  /** Erases the bar, so that the next output starts on an empty line. */
  clear(): void {
    if (this.#isDrawn) this.#stream.write('\r\u001b[K');
    this.#isDrawn = false;
  }
}

/** Estimates the index at a point. It assumes that the entries between two snapshots are evenly spaced in time. */
function indexNear({ manifests, segments }: Outline, to: Point | null): number {
  if (to?.kind === 'index') return to.index;
  const time = to?.at ?? Infinity;
  const [before, after] = [
    manifests.findLast(({ at }) => at <= time),
    manifests.find(({ at }) => at > time),
  ];
  if (after === undefined) return Math.max(before?.index ?? 0, segments.at(-1) ?? 0);
  if (before === undefined) return after.index;
  return (
    before.index + ((after.index - before.index) * (time - before.at)) / (after.at - before.at)
  );
}

function leftText(ms: number): string {
  const unitMs = ms < 10 * MINUTE_MS ? SECOND_MS : MINUTE_MS;
  return `${durationText(unitMs * Math.ceil(ms / unitMs))} left`;
}

const WIDTH = 30;
/** The minimum time between two redraws. Ten redraws a second look smooth. */
const REDRAW_MS = 100;
/** An earlier estimate would be far too long, because V8 has not yet compiled the fold. */
const ESTIMATE_AFTER_MS = 2_000;
