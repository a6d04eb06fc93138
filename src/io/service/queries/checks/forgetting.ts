/** Chooses the series that a request to forget may remove, and finds out afterwards what the request has done. */

import { listText } from '#base/lib/text/message-words.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { STALE_AFTER_MS } from '#commands/config/expression-checks.ts';
import { forCandidates } from '#fold/sources/series/matching-series.ts';
import { readTimeOf } from '#fold/sources/series/read-times.ts';
import { mayForget } from '#fold/sources/series/series-forgetting.ts';
import { seriesGenerationOf } from '#fold/sources/series/series-ids.ts';
import { READ_AT } from '#fold/sources/windows/samples.ts';
import { globMatches, type Glob } from '#state/match/glob.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt, rowsOf } from '#state/store/paged-table.ts';
import { entries } from '#state/store/table.ts';
import { listeningTime } from '#state/time/gaps.ts';
import { labelsObject } from '#views/views.ts';
import { ENDED_LISTED_MAX, type ForgottenAnswer } from '../../api/forgetting.ts';

export function* idsMatching({ series }: State, glob: Glob): Interruptible<readonly number[]> {
  const ids: number[] = [];
  yield* forCandidates(series, [glob], (_, id) => void ids.push(id));
  return ids;
}

/** Returns the series whose path begins with elements that match `glob`. If the glob has no tags, any tags match. */
export function* idsBelow({ series }: State, glob: Glob): Interruptible<readonly number[]> {
  const ids: number[] = [];
  for (const [id, name] of rowsOf(series)) {
    yield;
    const [path = ''] = name.split(';', 1);
    const tags = glob.tags.length === 0 ? '' : name.slice(path.length);
    if (globMatches(glob, path.split('.', glob.parts.length).join('.') + tags)) ids.push(id);
  }
  return ids;
}

/**
 * Returns the series that has exactly this name. With `isRecursive`, also returns the series below its path. If the name
 * has tags, these series must have the same tags.
 */
export function* idsNamed(
  { series }: State,
  wanted: string,
  isRecursive: boolean,
): Interruptible<readonly number[]> {
  const ids: number[] = [];
  const [start = ''] = wanted.split(';', 1);
  const tags = wanted.slice(start.length);
  for (const [id, name] of rowsOf(series)) {
    yield;
    if (!name.startsWith(start)) continue;
    const [path = ''] = name.split(';', 1);
    const isBelow =
      `${path}.`.startsWith(`${start}.`) && (tags === '' || name.slice(path.length) === tags);
    if (name === wanted || (isRecursive && isBelow)) ids.push(id);
  }
  return ids;
}

/** Lists the names of the first few series, and counts the rest. */
export function seriesText({ series }: State, ids: readonly number[]): string {
  const names = ids.slice(0, LEFT_NAMED_MAX).map((id) => rowAt(series, id) ?? '');
  return listText(names, ids.length);
}

/** The most series that the sentence about the remaining series names. Further series are only counted. */
const LEFT_NAMED_MAX = 5;

/**
 * Returns a sentence that names the series which a pattern leaves below its path, or no sentence if it leaves none. The
 * path of `collectd.web-7.*.*` is `collectd.web-7`.
 */
export function* leftWarnings(
  state: State,
  glob: Glob,
  matched: readonly number[],
): Interruptible<readonly string[]> {
  const parts = glob.parts.slice(0, glob.parts.findLastIndex(({ text }) => text !== '*') + 1);
  if (parts.length === 0) return [];
  const below = yield* idsBelow(state, { ...glob, parts });
  const names: string[] = [];
  // Both lists are in the order of the ids, and `below` contains all of `matched`.
  let next = 0;
  for (const id of below) {
    yield;
    if (id === matched[next]) next++;
    else if (names.push(rowAt(state.series, id) ?? '') === LEFT_NAMED_MAX) break;
  }
  const count = below.length - matched.length;
  if (count === 0) return [];
  const tags = glob.tags.map(({ name, value }) => `;${name}=${value.text}`).join('');
  const path = parts.map(({ text }) => text).join('.') + tags;
  return [
    `${count} series below ${path} ${count === 1 ? 'is' : 'are'} left: ${listText(names, count)} (hint: to forget everything below that path, run \`tocsin series forget --recursive '${path.replaceAll("'", String.raw`'\''`)}'\`)`,
  ];
}

export interface Forgettable {
  readonly ids: readonly number[];
  readonly warnings: readonly string[];
}

/** Leaves out the series that may not be forgotten. The warnings mention these series, and series that still report. */
export function* forgettable(
  state: State,
  candidates: readonly number[],
  at: number,
): Interruptible<Forgettable> {
  const recently = listeningTime(state.facts, at) - STALE_AFTER_MS;
  const ids: number[] = [];
  const kept: number[] = [];
  const reporting: number[] = [];
  for (const id of candidates) {
    yield;
    if (!mayForget(state, id)) {
      kept.push(id);
      continue;
    }
    ids.push(id);
    const readAt = rowAt(state.tracks, id)?.[0]?.samples[READ_AT] ?? readTimeOf(state, id);
    if (readAt >= recently) reporting.push(id);
  }
  const about = (list: readonly number[], words: string): readonly string[] => {
    const [first] = list;
    const others = list.length > 1 ? ` and ${list.length - 1} more series` : '';
    return first === undefined ? [] : [`${rowAt(state.series, first) ?? ''}${others} ${words}`];
  };
  const warnings = [
    ...about(
      kept,
      'cannot be forgotten: a series is kept while a `missing` check names it without wildcards, or while it counts the failures of a channel',
    ),
    ...about(
      reporting,
      `had a reading in the last ${durationText(STALE_AFTER_MS)}: a series that reports again starts anew, and its alerts can fire again`,
    ),
  ];
  return { ids, warnings };
}

/**
 * Counts the series among `ids` that were removed between two states, and lists the alerts that a person has ended in
 * the entries with the times `entryTimes`.
 */
export function* forgottenBetween(
  before: State,
  after: State,
  ids: readonly number[],
  entryTimes: ReadonlySet<number>,
): Interruptible<Omit<ForgottenAnswer, 'warnings'>> {
  const generation = seriesGenerationOf(before.facts);
  let series = 0;
  let endedCount = 0;
  for (const id of ids) {
    yield;
    if ((rowAt(after.generations, id) ?? 0) > generation) series++;
  }
  const ended: ForgottenAnswer['ended'][number][] = [];
  for (const [fingerprint, { forgottenBy, labels, updatedAt }] of entries(after.alerts)) {
    yield;
    if (forgottenBy === undefined || !entryTimes.has(updatedAt)) continue;
    if (++endedCount <= ENDED_LISTED_MAX) ended.push({ fingerprint, labels: labelsObject(labels) });
  }
  return { series, endedCount, ended };
}
