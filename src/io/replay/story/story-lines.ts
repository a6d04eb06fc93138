/**
 * Collects the lines of one history. A repeated event becomes one line, with its first and last time.
 *
 * When there are {@link LINES_MAX} lines, lines that say the same are merged, which bounds the memory.
 */

import { timeText } from '#base/lib/time/time-text.ts';
import type { StoryLine } from '#service/api/stories.ts';
import type { Blocker } from '#service/queries/why-not/blocker.ts';
import { flapWords, mergeLines } from './merged-lines.ts';
import { foldLines, TURNS } from './shorten.ts';
import type { Delay } from './stage-clock.ts';

export const LINES_MAX = 2_000;
/** If a history is still too long after folding, older lines are merged even across turns. This many lines are spared. */
const NEWEST_LINES = 500;
/** The kinds of lines that describe a lasting condition, which can go on while the alert resolves and fires again. */
const LASTING: ReadonlySet<Line['what']> = new Set(['held back', 'not reached', 'no answer']);

/** The kinds of lines that are details, unless the line says otherwise. */
const DETAILS: ReadonlySet<Line['what']> = new Set(['held back', 'config', 'intake']);

/** The key of a line that answers `--why-not`, but that the history does not show. */
export const UNSHOWN_KEY = 'unshown';

export interface Line extends Pick<
  StoryLine,
  'isIrregular' | 'flap' | 'sentAloneBy' | 'textWithoutTries'
> {
  readonly what: StoryLine['what'];
  readonly at: number;
  readonly index: number;
  until: number;
  untilIndex: number;
  times: number;
  readonly receiver: string;
  text: string;
  readonly shortText?: string | undefined;
  readonly note?: string | undefined;
  /** Whether the line is about the machinery, so that most readers can skip it. */
  isDetail?: boolean | undefined;
  /** Lines with the same key mean the same and can be merged, even if the numbers in their texts differ. */
  readonly key: string;
  readonly latency: Delay | null;
  /** The answer that this line gives to `--why-not`. Only lines about a receiver have one. */
  blocker: Blocker | undefined;
}

interface Position {
  readonly at: number;
  readonly index: number;
}

export type LineContent = Pick<Line, 'what' | 'text'> &
  Partial<
    Pick<
      Line,
      'receiver' | 'key' | 'latency' | 'blocker' | 'shortText' | 'note' | 'isDetail' | 'isIrregular'
    >
  >;

export class StoryLines {
  #lines: Line[] = [];
  /** The positions of the previous episode's lines, if nobody was notified or held back in that episode. */
  #quiet: { readonly start: number; readonly end: number; readonly hasFired: boolean } | null =
    null;
  /** The log index of the last turn of the history, such as a firing or an acknowledgement. */
  #turnIndex = 0;

  /** The lines that were replaced by copies when lines were merged. */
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
      let lines = foldLines(this.#lines);
      if (lines.length > LINES_MAX / 2)
        lines = [...mergeLines(lines.slice(0, -NEWEST_LINES)), ...lines.slice(-NEWEST_LINES)];
      this.#lines = lines.map((line) => ({ ...line }));
      this.#quiet = null;
    }
    const { blocker, receiver = '', key = content.text, latency = null } = content;
    const { note, shortText, text, what, isDetail = DETAILS.has(what) } = content;
    const about = { what, text, shortText, note, isDetail, receiver, key, latency, blocker };
    const irregular = content.isIrregular && { isIrregular: content.isIrregular };
    const line = { ...about, ...irregular, at, index, until: at, untilIndex: index, times: 1 };
    this.#lines.push(line);
    if (TURNS.has(line.what)) this.#turnIndex = index;
    return line;
  }

  /** Returns whether the line is still part of the history, so that repetitions can be counted in it. */
  has(line: Line): boolean {
    return !this.#replaced.has(line);
  }

  /** Whether a repetition can be counted in the line. A page after a second firing, for example, needs its own line. */
  canRepeat(line: Line): boolean {
    return this.has(line) && (LASTING.has(line.what) || line.index >= this.#turnIndex);
  }

  /** Adds a line, unless the same line was added since the alert last fired or resolved. That line then counts it. */
  addOrRepeat(position: Position, content: LineContent): void {
    const last = this.#lines.findLast(
      ({ text, what }) => text === content.text || EPISODE.has(what),
    );
    if (last?.text === content.text) this.repeat(last, position);
    else this.add(position, content);
  }

  /** Counts one more repetition in a line. */
  repeat(line: Line, { at, index }: Position): void {
    line.until = at;
    line.untilIndex = index;
    line.times++;
  }

  /**
   * Ends the episode whose first line is at position `start`. If nobody was notified or held back in this episode or in
   * the previous episode, both are merged into one `flapped` line, unless only one of them fired.
   */
  endEpisode(start: number): void {
    const own = this.#lines.slice(start);
    const [first] = own;
    const last = own.at(-1);
    const isQuiet = own.every(({ isIrregular, what }) => EPISODE.has(what) && !isIrregular);
    if (first === undefined || last === undefined || !isQuiet) {
      this.#quiet = null;
      return;
    }
    const quiet = this.#quiet;
    const hasFired = last.what === 'resolved';
    this.#quiet = { start, end: this.#lines.length, hasFired };
    if (quiet?.end !== start || quiet.hasFired !== hasFired) return;
    const before = this.#lines[quiet.start];
    if (before === undefined) return;
    const times = (before.what === 'flapped' ? before.times : 1) + 1;
    const lastBefore = this.#lines[start - 1] ?? before;
    const longestBefore = before.flap?.longestMs ?? lastBefore.until - before.at;
    const longestMs = Math.max(longestBefore, last.until - first.at);
    const said = {
      what: 'flapped',
      ...flapWords(times, { hasFired, longestMs }),
      receiver: '',
      latency: null,
      blocker: undefined,
    } as const;
    const { at, index } = before;
    const { until, untilIndex } = last;
    const line = { ...said, key: 'flapped', at, index, until, untilIndex, times };
    this.#lines.splice(quiet.start, Infinity, line);
    this.#quiet = { start: quiet.start, end: quiet.start + 1, hasFired };
  }
}

export function linesJson(lines: readonly Line[]): readonly StoryLine[] {
  // The line about the missing start of a log comes first, so it gets the earliest time that any line has.
  const times = lines.map(({ at }) => at).filter((at) => at > 0);
  const earliest = times.length === 0 ? 0 : Math.min(...times);
  const timeOf = ({ index, what }: Pick<Line, 'index' | 'what'>, at: number): string =>
    timeText(at === 0 || (what === 'not known' && index === 1) ? earliest : at);
  return lines
    .filter(({ key }) => key !== UNSHOWN_KEY)
    .map(({ blocker: _blocker, key: _key, isDetail, note, shortText, ...line }) => ({
      ...line,
      ...(shortText !== undefined && shortText !== line.text && { shortText }),
      ...(note !== undefined && { note }),
      ...(isDetail === true && { isDetail }),
      ...latencyJson(line.latency),
      at: timeOf(line, line.at),
      until: timeOf(line, line.until),
    }));
}

/** Puts the further figures beside the latency, so that the values of the latency add up to the whole delay. */
function latencyJson(
  delay: Delay | null,
): Pick<StoryLine, 'latency' | 'groupIntervalMs' | 'withoutLeader'> {
  if (delay === null) return { latency: null };
  const { groupIntervalMs, withoutLeader, ...latency } = delay;
  return {
    latency,
    ...(groupIntervalMs > 0 && { groupIntervalMs }),
    ...(withoutLeader && { withoutLeader }),
  };
}

const EPISODE: ReadonlySet<Line['what']> = new Set(['breach', 'recovered', 'firing', 'resolved']);

/** The text for a firing alert when the range ends inside an unknown part of the log. */
export const END_NOT_KNOWN = 'whether it still fires is not known';
