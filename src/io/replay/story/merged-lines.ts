/** Merges the lines of a history that say the same into one line, with a count and the first and last time. */

import { parseDuration } from '../../base/lib/time/durations.ts';
import type { StoryLine } from '../../service/api/stories.ts';

export type Mergeable = Pick<StoryLine, 'what' | 'receiver' | 'text' | 'times'> & {
  readonly at: number | string;
  readonly until: number | string;
  readonly untilIndex: number;
  readonly key?: string;
};

/** Matches a number in which two lines that say the same may differ. The number of a step, or in a name, is not one. */
const AMOUNT = /(?<!step |round |\d|\b[a-z][\w.-]*)\d+(?:\.\d+)?/gi;

/** Merges all lines that say the same into one line, at the position of the first. Lines in `apart` stay as they are. */
export function mergeLines<L extends Mergeable>(
  lines: readonly L[],
  apart?: ReadonlySet<L>,
): readonly L[] {
  const byKey = new Map<string | L, L>();
  for (const line of lines) {
    // A `flapped` line begins with "it fired" or "it breached".
    const said = line.what === 'flapped' ? line.text.split(' ')[1] : line.key;
    // The length of an outage is the point of its line, so it is not ignored like other numbers.
    const pattern = line.what === 'no leader' ? line.text : line.text.replace(AMOUNT, '0');
    const key = apart?.has(line) ? line : `${line.what} ${line.receiver} ${said ?? pattern}`;
    const same = byKey.get(key);
    const { until, untilIndex } = line;
    const about =
      same?.what === 'flapped'
        ? mergeFlapped(same, line)
        : { text: mergedText(same ?? line, line) };
    byKey.set(
      key,
      same === undefined
        ? line
        : { ...same, ...about, until, untilIndex, times: same.times + line.times },
    );
  }
  return [...byKey.values()];
}

const DETAILS_DIFFER = ' (the first time; later details differ)';

/** Returns the text of the first line, with a remark if that text is not true of the later line. */
function mergedText(first: Mergeable, later: Mergeable): string {
  const text = withoutTries(first.text);
  const needsRemark = text !== withoutTries(later.text) && !text.endsWith(DETAILS_DIFFER);
  return needsRemark ? text + DETAILS_DIFFER : text;
}

/** Removes the number of tries from a line's text, because that number is wrong for a merged line. */
function withoutTries(text: string): string {
  return text.replace(/ \(\d+ tries of \d+ notifications?\)$/, '');
}

/** Returns the text of two merged `flapped` lines: the sum of their counts, and the longer of their durations. */
function mergeFlapped(a: Mergeable, b: Mergeable): Pick<Mergeable, 'text' | 'key'> {
  const { key, text } = longestIn(b) > longestIn(a) ? b : a;
  const both = { text: text.replace(/\d+ times?/, `${a.times + b.times} times`) };
  return key === undefined ? both : { ...both, key };
}

function longestIn({ text }: Mergeable): number {
  const longest = parseDuration(/, for (\S+) at most/.exec(text)?.[1] ?? '');
  return longest.ok ? longest.value : 0;
}
