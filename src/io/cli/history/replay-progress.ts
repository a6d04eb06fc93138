/**
 * Draws a progress bar with the time left for a replay, if the output is a terminal.
 *
 * The number of entries is unknown before the log is read. The last entry is therefore estimated from the snapshots.
 */

import { withCommas } from '../../base/lib/text/counted.ts';
import { durationText, MINUTE_MS, SECOND_MS } from '../../base/lib/time/durations.ts';
import type { Point } from '../../replay/recording/point.ts';
import { barOn, type Bar, type BarStream } from '../shared/progress-bar.ts';

/** What the bar needs of a recording. Both lists are in ascending order. */
interface Outline {
  readonly segments: readonly number[];
  readonly manifests: readonly { readonly index: number; readonly at: number }[];
}

export class Progress {
  readonly #bar: Bar;
  readonly #lastIndex: number;
  /** Where and when the current pass over the log began. */
  #began = { index: 0, at: 0 };
  #index = Infinity;

  /** `to` is the end of the range, or null for the end of the log. */
  constructor(stream: BarStream, recording: Outline, to: Point | null) {
    this.#bar = barOn(stream);
    this.#lastIndex = indexNear(recording, to);
  }

  /**
   * Reports that the replay has reached `index`, and redraws the bar if that is due. A lower index than before begins a
   * new pass. A command with several passes names each in `pass`, because the time left applies only to that pass.
   */
  at(index: number, pass = ''): void {
    if (index < this.#index) this.#began = { index, at: performance.now() };
    this.#index = index;
    this.#bar.show(() => {
      const [done, left] = [index - this.#began.index, Math.max(0, this.#lastIndex - index)];
      const tookMs = performance.now() - this.#began.at;
      const isKnown = tookMs >= ESTIMATE_AFTER_MS && done > 0 && left > 0;
      const parts = [
        `entry ${withCommas(index)}`,
        pass,
        isKnown ? leftText((tookMs * left) / done) : '',
      ];
      return { done: done / (done + left || 1), text: parts.filter(Boolean).join(', ') };
    });
  }

  /** Erases the bar, so that the next output starts on an empty line. */
  clear(): void {
    this.#bar.clear();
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

/** An earlier estimate would be far too long, because V8 has not yet compiled the fold. */
const ESTIMATE_AFTER_MS = 2_000;
