/**
 * The lines of one history while it is built: repeated events are one line, from the first time to
 * the last.
 *
 * Promise: bounded. More than {@link LINES_MAX} lines are folded by what they say.
 */

import type { Latency, StoryLine } from '../../api/stories.ts';
import { parseDuration } from '../../lib/time/durations.ts';
import { timeText } from '../../lib/time/time-text.ts';
import type { Blocker } from '../why-not/blocker.ts';

export const LINES_MAX = 2_000;

export interface Line {
  readonly what: StoryLine['what'];
  readonly at: number;
  readonly index: number;
  until: number;
  untilIndex: number;
  times: number;
  readonly receiver: string;
  text: string;
  /** Lines with one key have the same meaning, also with different numbers in their texts. */
  readonly key: string;
  readonly latency: Latency | null;
  /** What it answers to `--why-not`, in a line about a receiver. */
  blocker: Blocker | undefined;
}

interface Position {
  readonly at: number;
  readonly index: number;
}

export type LineContent = Pick<Line, 'what' | 'text'> &
  Partial<Pick<Line, 'receiver' | 'key' | 'latency' | 'blocker'>>;

export class StoryLines {
  #lines: Line[] = [];
  /** Where the episode before began, if nothing came of it. */
  #quiet: { readonly start: number; readonly end: number } | null = null;

  /** Lines that folding has replaced by copies. */
  readonly #replaced = new WeakSet<Line>();

  get all(): readonly Line[] {
    return this.#lines;
  }

  get length(): number {
    return this.#lines.length;
  }

  add({ at, index }: Position, content: LineContent): Line {
    if (this.#lines.length >= LINES_MAX) {
      for (const line of this.#lines) this.#replaced.add(line);
      this.#lines = folded(this.#lines).map((line) => ({ ...line }));
      this.#quiet = null;
    }
    const { blocker, receiver = '', key = content.text, latency = null } = content;
    const about = { what: content.what, text: content.text, receiver, key, latency, blocker };
    const line = { ...about, at, index, until: at, untilIndex: index, times: 1 };
    this.#lines.push(line);
    return line;
  }

  /** Whether the line is still part of the history, so that it can count further events. */
  has(line: Line): boolean {
    return !this.#replaced.has(line);
  }

  /** Counts one more event in a line. */
  repeat(line: Line, { at, index }: Position): void {
    line.until = at;
    line.untilIndex = index;
    line.times++;
  }

  /**
   * An episode that began with the line at `start` is over. Where nobody was notified or held back in it, nor in the one
   * before, both are one line.
   */
  endEpisode(start: number, text: (times: number, longestMs: number) => string): void {
    const own = this.#lines.slice(start);
    const [first] = own;
    const last = own.at(-1);
    const isQuiet = own.every(({ key, what }) => EPISODE.has(what) && key !== OF_EDIT);
    if (first === undefined || last === undefined || !isQuiet) {
      this.#quiet = null;
      return;
    }
    const quiet = this.#quiet;
    this.#quiet = { start, end: this.#lines.length };
    if (quiet?.end !== start) return;
    const before = this.#lines[quiet.start];
    if (before === undefined) return;
    const times = (before.what === 'flapped' ? before.times : 1) + 1;
    const lastBefore = this.#lines[start - 1] ?? before;
    const longestBefore =
      before.what === 'flapped' ? Number(before.key) : lastBefore.until - before.at;
    const longestMs = Math.max(longestBefore, last.until - first.at);
    const said = {
      what: 'flapped',
      text: text(times, longestMs),
      receiver: '',
      latency: null,
      blocker: undefined,
    } as const;
    const { at, index } = before;
    const { until, untilIndex } = last;
    const line = { ...said, key: String(longestMs), at, index, until, untilIndex, times };
    this.#lines.splice(quiet.start, Infinity, line);
    this.#quiet = { start: quiet.start, end: quiet.start + 1 };
  }
}

export function linesJson(lines: readonly Line[]): readonly StoryLine[] {
  // What is missing before a log that was cut has no time: it ends where something is known.
  const knownAt = lines.find(({ at }) => at > 0)?.at ?? 0;
  return lines.map(({ blocker: _blocker, key: _key, ...line }) => ({
    ...line,
    at: timeText(line.at === 0 ? knownAt : line.at),
    until: timeText(line.until === 0 ? knownAt : line.until),
  }));
}

/** The key of a line about an edit that has replaced an alert. Such an episode is no flap. */
export const OF_EDIT = 'edit';

const EPISODE: ReadonlySet<Line['what']> = new Set(['breach', 'recovered', 'firing', 'resolved']);

type Foldable = Pick<Line, 'what' | 'receiver' | 'text' | 'times'> & {
  readonly at: number | string;
  readonly until: number | string;
  readonly untilIndex: number;
  readonly key?: string;
};

/** One line for all that say the same, at the position of the first. */
export function folded<L extends Foldable>(lines: readonly L[]): readonly L[] {
  const byKey = new Map<string, L>();
  for (const line of lines) {
    const said = line.what === 'flapped' ? undefined : line.key;
    const key = `${line.what} ${line.receiver} ${said ?? line.text.replace(/\d+(?:\.\d+)?/g, '0')}`;
    const same = byKey.get(key);
    const { until, untilIndex } = line;
    const about =
      same?.what === 'flapped' ? bothFlapped(same, line) : { text: withoutTries(same?.text ?? '') };
    byKey.set(
      key,
      same === undefined
        ? line
        : { ...same, ...about, until, untilIndex, times: same.times + line.times },
    );
  }
  return [...byKey.values()];
}

/** The number of tries in the text of one line is not that of several. */
function withoutTries(text: string): string {
  return text.replace(/ \(\d+ tries of \d+ notifications?\)$/, '');
}

/** These lines say how often, and for how long at most. */
function bothFlapped(a: Foldable, b: Foldable): Pick<Foldable, 'text' | 'key'> {
  const { key, text } = longestIn(b) > longestIn(a) ? b : a;
  const both = { text: text.replace(/\d+ times/, `${a.times + b.times} times`) };
  return key === undefined ? both : { ...both, key };
}

function longestIn({ text }: Foldable): number {
  const longest = parseDuration(/, for (\S+) at most/.exec(text)?.[1] ?? '');
  return longest.ok ? longest.value : 0;
}

/** A line of an alert that fired before a gap, where the range ends in that gap. */
export const END_NOT_KNOWN = 'whether it still fires is not known';
