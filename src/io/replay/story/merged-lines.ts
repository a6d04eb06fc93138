/** Merges the lines of a history that say the same into one line, with a count and the first and last time. */

import { counted } from '#base/lib/text/counted.ts';
import type { StoryLine } from '#service/api/stories.ts';
import { roundedSpan } from '#service/queries/wording/names.ts';

export type Mergeable = Pick<
  StoryLine,
  'what' | 'receiver' | 'text' | 'shortText' | 'times' | 'isIrregular' | 'flap' | 'textWithoutTries'
> & {
  readonly at: number | string;
  readonly until: number | string;
  readonly untilIndex: number;
  readonly key?: string;
};

/** Two lines of one of these kinds say the same, although their sentences have other readings, counts or answers. */
const WITH_AMOUNTS: ReadonlySet<Mergeable['what']> = new Set([
  'breach',
  'lost',
  'not reached',
  'no answer',
]);

/** Merges all lines that say the same into one line, at the position of the first. Lines in `apart` stay as they are. */
export function mergeLines<L extends Mergeable>(
  lines: readonly L[],
  apart?: ReadonlySet<L>,
): readonly L[] {
  const byKey = new Map<string | L, L>();
  for (const line of lines) {
    // A line of the API has no `key`.
    const sentence = WITH_AMOUNTS.has(line.what) ? '' : (line.shortText ?? line.text);
    const said = line.flap?.hasFired ?? line.key ?? sentence;
    const key = apart?.has(line) ? line : `${line.what} ${line.receiver} ${said}`;
    const same = byKey.get(key);
    const { until, untilIndex } = line;
    if (same === undefined) {
      byKey.set(key, line);
      continue;
    }
    const times = same.times + line.times;
    byKey.set(key, { ...same, ...mergedWords(same, line, times), until, untilIndex, times });
  }
  return [...byKey.values()];
}

const DETAILS_DIFFER = ' (the first time; later details differ)';

/** Returns the text of the first line, with a remark if that text is not true of the later line. */
function mergedWords(
  first: Mergeable,
  later: Mergeable,
  times: number,
): Pick<Mergeable, 'text' | 'flap' | 'textWithoutTries'> {
  if (first.flap !== undefined) {
    const longestMs = Math.max(first.flap.longestMs, later.flap?.longestMs ?? 0);
    return flapWords(times, { ...first.flap, longestMs });
  }
  // The number of tries would be wrong for the merged line.
  const text = first.textWithoutTries ?? first.text;
  const needsRemark =
    text !== (later.textWithoutTries ?? later.text) && !text.endsWith(DETAILS_DIFFER);
  return { text: needsRemark ? text + DETAILS_DIFFER : text, textWithoutTries: undefined };
}

/** Returns the fields of a `flapped` line that stands for `times` episodes. */
export function flapWords(
  times: number,
  flap: NonNullable<StoryLine['flap']>,
): Pick<Mergeable, 'text' | 'flap'> {
  const verb = flap.hasFired ? 'fired' : 'breached';
  return {
    text: `it ${verb} ${counted(times, 'time')}, for ${roundedSpan(flap.longestMs)} at most`,
    flap,
  };
}
