/**
 * Shows on the progress bar how far a command has read the log or the journal, and how much time is left.
 *
 * The number of entries is unknown before the log is read. The last entry is therefore estimated from the snapshots and
 * from the files of the journal.
 */

import { withCommas } from '#base/lib/text/counted.ts';
import { durationText, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import type { Point } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import type { ToolProgress } from '#service/api/history.ts';
import { barOn, type Bar, type BarStream } from '../shared/progress-bar.ts';

/** An index of the log, with a time. */
interface Mark {
  readonly index: number;
  readonly at: number;
}

/** What the bar needs of a recording. */
interface Outline {
  readonly segments: readonly number[];
  readonly manifests: readonly Mark[];
  readonly journal?: { readonly files: readonly { readonly base: Mark; readonly reach: Mark }[] };
  readonly lastIndex?: number;
}

export class Progress {
  readonly #bar: Bar;
  /** The estimated last index. It is computed when the bar is first drawn. */
  readonly #estimate: () => number;
  #lastIndex: number | undefined;
  #pass = '';
  #index = Infinity;
  /** Where and when the current pass over the log began. */
  #began: Mark = { index: Infinity, at: 0 };
  /** Two earlier positions in this pass. The speed is measured from the older position. */
  #older = this.#began;
  #newer = this.#began;

  /** `to` is the end of the range, or null for the end of the log. */
  constructor(stream: BarStream, recording: Outline, to: Point | null) {
    this.#bar = barOn(stream);
    this.#estimate = () => indexNear(recording, to);
  }

  /**
   * Reports that the replay has reached `index`, and redraws the bar if that is due. A return to the first index, or
   * another `pass`, begins a new pass. A command with several passes names each, because the time left applies only to
   * that pass.
   */
  at(index: number, pass = ''): void {
    if (pass !== this.#pass || (index < this.#index && index <= this.#began.index)) {
      this.#began = { index, at: performance.now() };
      [this.#older, this.#newer, this.#pass] = [this.#began, this.#began, pass];
    }
    this.#index = index;
    this.#bar.show(() => this.#step());
  }

  /** Erases the bar, so that the next output starts on an empty line. */
  clear(): void {
    this.#bar.clear();
  }

  #step(): ToolProgress {
    const index = this.#index;
    const now = performance.now();
    const done = index - this.#began.index;
    const left = (this.#lastIndex ??= this.#estimate()) - index;
    const tookMs = now - this.#began.at;
    // Only the recent speed counts, because a fold of the log is much slower than the journal that was read before it.
    if (now - this.#newer.at >= Math.max(ESTIMATE_AFTER_MS, tookMs / 4))
      [this.#older, this.#newer] = [this.#newer, { index, at: now }];
    const leftMs = (left * (now - this.#older.at)) / (index - this.#older.index);
    const isKnown = tookMs >= ESTIMATE_AFTER_MS && left > 0 && index > this.#older.index;
    const parts = [`entry ${withCommas(index)}`, this.#pass, isKnown ? leftText(leftMs) : ''];
    const text = parts.filter((each) => each !== '').join(', ');
    // Beyond the estimated end, a full bar would promise that the work is done.
    return left < 0 ? { text } : { done: done / (done + left || 1), text };
  }
}

/**
 * Returns a recording whose reads of the log move the bar. It is for a command whose work reports no progress itself.
 * `to` is where the work ends, or null for the end of the log.
 */
export function withProgress(
  recording: Recording,
  stream: BarStream,
  to: Point | null,
  pass?: string,
): Recording {
  if (stream.isTTY !== true && stream.sendProgress === undefined) return recording;
  return {
    ...recording,
    async *read(range) {
      const isCut = range.to !== undefined && range.to < indexNear(recording, to);
      const end = isCut ? ({ kind: 'index', index: range.to } as const) : to;
      const progress = new Progress(stream, recording, end);
      for await (const item of recording.read(range)) {
        // A read of only one entry is a lookup, and shows no step.
        if (item.kind === 'entry' && item.entry.index > (range.from ?? 0))
          progress.at(item.entry.index, pass);
        yield item;
      }
    },
    selectSeries: (selection) => {
      const read = recording.selectSeries(selection);
      const progress = new Progress(stream, recording, to);
      return async (range) => {
        const entries = await read(range);
        // A read of only one entry is a lookup here too.
        if (entries !== null && range.to > range.from) progress.at(range.to, pass);
        return entries;
      };
    },
  };
}

/** Estimates the index at a point. It assumes that the entries between two marks are evenly spaced in time. */
function indexNear(
  { journal, lastIndex = Infinity, manifests, segments }: Outline,
  to: Point | null,
): number {
  const ofJournal = journal?.files.flatMap(({ base, reach }) => [base, reach]) ?? [];
  const marks = [...manifests, ...ofJournal.filter(({ at }) => at > 0)];
  marks.sort((a, b) => a.index - b.index);
  const lastKnown = Math.max(marks.at(-1)?.index ?? 0, segments.at(-1) ?? 0);
  if (to?.kind === 'index') return Math.min(to.index, lastIndex);
  const time = to?.at ?? Infinity;
  const before = marks.findLast(({ at }) => at <= time);
  const after = marks.find(({ at }) => at > time);
  if (after === undefined) return lastIndex === Infinity ? lastKnown : lastIndex;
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
