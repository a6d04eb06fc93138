/**
 * Checks a range or a point against the entries that a log actually has.
 *
 * It reads as little of the log as possible, and nothing to check a range between two times.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { decodeBatch } from '#log/codec.ts';
import { firstTimeIn } from './first-entry.ts';
import { COMMANDS } from './fold.ts';
import type { Point, Range } from './point.ts';
import type { Recording } from './recording.ts';

/**
 * Returns the range, with an open end if `to` is an index beyond the log. Returns an error if `from` is beyond the log,
 * or if the range is reversed.
 */
export async function clampRange(recording: Recording, range: Range): Promise<Parsed<Range>> {
  const { from, to } = range;
  if (from?.kind !== 'index' && to?.kind !== 'index') return good(range);
  // An index before the last segment is not beyond the log, so that segment need not be read.
  const highest = Math.max(...[from, to].map((each) => (each?.kind === 'index' ? each.index : 0)));
  const isInside = highest < (recording.segments.at(-1) ?? 1);
  const end = isInside ? { index: highest, term: 0, at: 0 } : await endOf(recording);
  if (from?.kind === 'index' && from.index > end.index) {
    return bad(`--from ${beyond(from.index, end)}`);
  }
  if (to?.kind === 'index' && to.index > end.index) return good({ from, to: null });
  const problem = await orderProblem(recording, range);
  return problem === null ? good(range) : bad(problem);
}

/** Returns an error message with a hint if the point is an index beyond the log, or else null. */
export async function pointProblem(recording: Recording, point: Point): Promise<string | null> {
  if (point.kind === 'time') return null;
  const end = await endOf(recording);
  return point.index > end.index ? beyond(point.index, end) : null;
}

async function orderProblem(recording: Recording, { from, to }: Range): Promise<string | null> {
  if (from?.kind === 'index' && to?.kind === 'time') {
    const at = await timeFrom(recording, from.index);
    return at !== null && at > to.at ? reversed(from.index, at, to, '--from') : null;
  }
  if (from?.kind === 'time' && to?.kind === 'index') {
    const at = await timeUpTo(recording, to.index);
    return at !== null && at < from.at ? reversed(to.index, at, from, '--to') : null;
  }
  return null;
}

export interface End {
  readonly index: number;
  readonly term: number;
  /** The time of the entry; 0 if the last segment has no entry with commands. */
  readonly at: number;
}

function beyond(index: number, end: End): string {
  const ends = `${end.index}${end.at === 0 ? '' : ` (${timeText(end.at)})`}`;
  return (
    `${index} is beyond the log, which ends at entry ${ends} ` +
    `(hint: a time in seconds since 1970 is written @${index}, in milliseconds @${index}ms)`
  );
}

function reversed(index: number, at: number, other: Point, flag: '--from' | '--to'): string {
  const entry = `${flag} ${index}, which is of ${timeText(at)},`;
  const time = other.kind === 'time' ? timeText(other.at) : String(other.index);
  return flag === '--from'
    ? `${entry} is after --to ${time}: the range would end before it begins`
    : `${entry} is before --from ${time}: the range would end before it begins`;
}

interface EntryBefore extends End {
  /** Present if entries between this entry and the point may be missing: the first index after that gap. */
  readonly resumesAt?: number;
}

/**
 * Returns the last entry with commands at or before a point. Returns null if the log is empty or begins after the
 * point.
 */
export async function entryUpTo(recording: Recording, point: Point): Promise<EntryBefore | null> {
  const { segments } = recording;
  const starts = await startOf(recording, point);
  let found: EntryBefore | null = null;
  let next = starts;
  for await (const item of recording.read({ from: starts })) {
    if (item.kind !== 'entry') continue;
    const { data, index, term, type } = item.entry;
    if (found !== null && index > next) {
      const isAfterGapStart: boolean =
        point.kind === 'index' ? point.index >= next : point.at > found.at;
      if (isAfterGapStart) found = { ...(found as End), resumesAt: index };
    }
    next = index + 1;
    if (point.kind === 'index' && index > point.index) break;
    if (type !== COMMANDS) continue;
    const { at } = decodeBatch(data);
    if (point.kind === 'time' && at > point.at) break;
    found = { index, term, at };
  }
  // The segment may begin with Raft entries that have no time. Then search the previous segment.
  const earlier = segments.findLast((first) => first < starts);
  return found === null && earlier !== undefined
    ? entryUpTo(recording, { kind: 'index', index: starts - 1 })
    : found;
}

/** Returns the first index of the segment that contains a point. */
export async function startOf(recording: Recording, point: Point): Promise<number> {
  const { segments } = recording;
  const first = segments[0] ?? 1;
  if (point.kind === 'index') return segments.findLast((each) => each <= point.index) ?? first;
  let low = 0;
  let high = segments.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const at = await timeFrom(recording, segments[middle] ?? first);
    if (at !== null && at <= point.at) low = middle;
    else high = middle - 1;
  }
  return segments[low] ?? first;
}

/** Returns the index and time of the earliest state that a recording can give, or null if it can give none. */
export async function earliestKnown(
  recording: Recording,
): Promise<Pick<End, 'at' | 'index'> | null> {
  const first = recording.segments[0] ?? 1;
  if (first > 1) return recording.manifests.find(({ index }) => index >= first - 1) ?? null;
  const at = await timeFrom(recording, first);
  return at === null ? null : { index: first, at };
}

/** Returns the last entry of the log. `isDamaged` says that damage follows this entry. */
export async function endOf(recording: Recording): Promise<End & { readonly isDamaged: boolean }> {
  const from = recording.segments.at(-1) ?? 1;
  let index = from - 1;
  let term = 0;
  let isDamaged = false;
  let timed: Uint8Array | null = null;
  for await (const item of recording.read({ from })) {
    isDamaged = item.kind === 'damage';
    if (item.kind !== 'entry') continue;
    ({ index, term } = item.entry);
    if (item.entry.type === COMMANDS) timed = item.entry.data;
  }
  return { index, term, at: timed === null ? 0 : decodeBatch(timed).at, isDamaged };
}

/** Returns the time of the first entry with commands at or after `index`, or null if the log does not show it. */
async function timeFrom(recording: Recording, index: number): Promise<number | null> {
  if (index < (recording.segments[0] ?? 1)) return null;
  return firstTimeIn(recording, { from: index });
}

/**
 * Returns the time of the last entry with commands at or before `index`. Searches only the segment of that index, and
 * returns null if it finds none.
 */
async function timeUpTo(recording: Recording, index: number): Promise<number | null> {
  const { segments } = recording;
  const to = Math.max(index, segments[0] ?? 1);
  const from = segments.findLast((first) => first <= to) ?? 1;
  let at: number | null = null;
  for await (const item of recording.read({ from, to })) {
    if (item.kind === 'entry' && item.entry.type === COMMANDS) {
      ({ at } = decodeBatch(item.entry.data));
    }
  }
  return at;
}
