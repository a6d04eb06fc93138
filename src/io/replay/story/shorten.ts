/**
 * Shortens a long history so that it still reads true from top to bottom.
 *
 * No line is merged across a turn of the history, such as a resolution or an acknowledgement. The exception is
 * flapping: routine episodes between the first and the last episode become one line, followed by their notifications.
 */

import { flapWords, mergeLines, type Mergeable } from './merged-lines.ts';

/** The kinds of lines that change what the lines below them mean. */
export const TURNS: ReadonlySet<Mergeable['what']> = new Set([
  'firing',
  'resolved',
  'recovered',
  'flapped',
  'acknowledged',
  'note',
  'escalation',
  'silence',
  'config',
  'not known',
]);

/** Merges the lines that say the same, wherever that keeps the order of events clear. */
export function foldLines<L extends Mergeable>(lines: readonly L[]): readonly L[] {
  const episodes = episodesOf(lines);
  const folded: L[] = [];
  let flaps: (readonly L[])[] = [];
  for (const [i, episode] of episodes.entries()) {
    if (i > 0 && i < episodes.length - 1 && episode.every(isRoutine)) {
      flaps.push(episode);
      continue;
    }
    folded.push(
      ...(flaps.length > 1 ? mergeLines(flaps.flatMap(asFlap)) : mergeBetweenTurns(flaps.flat())),
      ...mergeBetweenTurns(episode),
    );
    flaps = [];
  }
  return folded;
}

/** Splits a history before each breach or firing that follows an end of the alert. */
function episodesOf<L extends Mergeable>(lines: readonly L[]): readonly (readonly L[])[] {
  const episodes: L[][] = [[]];
  let hasEnded = false;
  for (const line of lines) {
    if (hasEnded && ['breach', 'firing', 'flapped'].includes(line.what)) {
      episodes.push([]);
      hasEnded = false;
    }
    hasEnded ||= ['resolved', 'recovered', 'flapped'].includes(line.what);
    episodes.at(-1)?.push(line);
  }
  return episodes;
}

/** Whether a line is usual while an alert flaps. What people did is not, and neither is an end without a recovery. */
function isRoutine({ isIrregular, what }: Mergeable): boolean {
  return (
    isIrregular !== true &&
    !['acknowledged', 'note', 'silence', 'config', 'not known'].includes(what)
  );
}

/** Returns the lines of an episode with one `flapped` line in place of its firing and its resolution. */
function asFlap<L extends Mergeable>(episode: readonly L[]): readonly L[] {
  const firing = episode.find(({ what }) => what === 'firing');
  const resolved = episode.find(({ what }) => what === 'resolved');
  if (firing === undefined || resolved === undefined) return episode;
  const { until, untilIndex } = resolved;
  const longestMs = new Date(until).getTime() - new Date(firing.at).getTime();
  const words = flapWords(firing.times, { hasFired: true, longestMs });
  return [
    { ...firing, what: 'flapped', ...words, shortText: undefined, until, untilIndex },
    ...episode.filter((line) => line !== firing && line !== resolved),
  ];
}

function mergeBetweenTurns<L extends Mergeable>(lines: readonly L[]): readonly L[] {
  const stretches: L[][] = [[]];
  for (const line of lines) {
    if (TURNS.has(line.what)) stretches.push([line], []);
    else stretches.at(-1)?.push(line);
  }
  return stretches.flatMap(mergeExceptLast);
}

/**
 * Merges lines, but leaves the last line about a receiver in its place if the receiver has different lines. Otherwise
 * "not reached", "notified", "not reached" would end on "notified". Other lines are treated alike, by their kind.
 */
function mergeExceptLast<L extends Mergeable>(lines: readonly L[]): readonly L[] {
  const subjectOf = ({ receiver, what }: L): string => receiver || what;
  const lastOf = (all: readonly L[]) => new Map(all.map((line) => [subjectOf(line), line]));
  const lastMerged = lastOf(mergeLines(lines));
  const apart = [...lastOf(lines).values()].filter(
    (line) => lastMerged.get(subjectOf(line))?.untilIndex !== line.untilIndex,
  );
  return mergeLines(lines, new Set(apart));
}

/**
 * Returns the lines that fit on a screen, with a remark in place of each run of omitted lines. Beyond `linesMax` lines,
 * it keeps the lines that explain the present state of the alert: the last firing, resolution, acknowledgements and notes.
 */
export function shorten<L extends Mergeable>(
  lines: readonly L[],
  linesMax: number,
): readonly (L | string)[] {
  if (lines.length <= linesMax) return lines;
  const folded = foldLines(lines);
  const half = Math.floor(linesMax / 2);
  const last = (kind: L['what'], count: number): readonly L[] =>
    folded.filter(({ what }) => what === kind).slice(-count);
  const kept = new Set([
    ...folded.slice(0, half),
    ...(['flapped', 'firing', 'resolved'] as const).flatMap((kind) => last(kind, 1)),
    // The last acknowledgement, and its end.
    ...last('acknowledged', 2),
    ...last('note', half),
    ...folded.slice(-half),
  ]);
  const shown: (L | string)[] = [];
  let omitted: L[] = [];
  for (const line of folded) {
    if (!kept.has(line)) {
      omitted.push(line);
      continue;
    }
    // A remark takes as much room as a single line.
    shown.push(
      ...(omitted.length > 1 ? [`  … ${omitted.length} more lines: --full`] : omitted),
      line,
    );
    omitted = [];
  }
  return shown;
}
