/**
 * Whether a log can hold a range at all: what only the log itself shows of two points.
 *
 * Promise: reads as little of the log as it can, and nothing for a range of times.
 */

import { decodeBatch } from '../../../log/codec.ts';
import { bad, good, type Parsed } from '../../lib/parsed.ts';
import { timeText } from '../../lib/time/time-text.ts';
import { COMMANDS } from './fold.ts';
import type { Point, Range } from './point.ts';
import type { Recording } from './recording.ts';

/** The range without an end that lies beyond the log, or what is wrong with it. */
export async function clamped(recording: Recording, range: Range): Promise<Parsed<Range>> {
  const { from, to } = range;
  if (from?.kind !== 'index' && to?.kind !== 'index') return good(range);
  const end = await endOf(recording);
  if (from?.kind === 'index' && from.index > end.index) {
    return bad(`--from ${beyond(from.index, end)}`);
  }
  if (to?.kind === 'index' && to.index > end.index) return good({ from, to: null });
  const problem = await orderProblem(recording, range);
  return problem === null ? good(range) : bad(problem);
}

/** Why a point is not in the log, as a sentence with a hint; null where it may be. */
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
  /** 0 where the last segment has no time. */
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

/** The last entry with a time up to a point; null where the log begins after it, or holds none. */
export async function entryUpTo(recording: Recording, point: Point): Promise<End | null> {
  const { segments } = recording;
  const starts = await startOf(recording, point);
  let found: End | null = null;
  for await (const item of recording.read({ from: starts })) {
    if (item.kind !== 'entry') continue;
    const { data, index, term, type } = item.entry;
    if (point.kind === 'index' && index > point.index) break;
    if (type !== COMMANDS) continue;
    const { at } = decodeBatch(data);
    if (point.kind === 'time' && at > point.at) break;
    found = { index, term, at };
  }
  // The segment may begin with entries that have no time.
  const earlier = segments.findLast((first) => first < starts);
  return found === null && earlier !== undefined
    ? entryUpTo(recording, { kind: 'index', index: starts - 1 })
    : found;
}

/** The first entry of the segment that holds a point. */
async function startOf(recording: Recording, point: Point): Promise<number> {
  const { segments } = recording;
  const first = segments[0] ?? 1;
  if (point.kind === 'index') return segments.findLast((each) => each <= point.index) ?? first;
  let [low, high] = [0, segments.length - 1];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const at = await timeFrom(recording, segments[middle] ?? first);
    if (at !== null && at <= point.at) low = middle;
    else high = middle - 1;
  }
  return segments[low] ?? first;
}

/** The earliest state that a recording can give; null where it has none. */
export async function earliestKnown(
  recording: Recording,
): Promise<Pick<End, 'at' | 'index'> | null> {
  const first = recording.segments[0] ?? 1;
  if (first > 1) return recording.manifests.find(({ index }) => index >= first - 1) ?? null;
  const at = await timeFrom(recording, first);
  return at === null ? null : { index: first, at };
}

/** The last entry of the log. */
export async function endOf(recording: Recording): Promise<End> {
  const from = recording.segments.at(-1) ?? 1;
  let end: End = { index: from - 1, term: 0, at: 0 };
  for await (const item of recording.read({ from })) {
    if (item.kind !== 'entry') continue;
    const { index, term, type, data } = item.entry;
    end = { index, term, at: type === COMMANDS ? decodeBatch(data).at : end.at };
  }
  return end;
}

/** The time of the first entry at or behind `index` that has one; null where it cannot be known. */
async function timeFrom(recording: Recording, index: number): Promise<number | null> {
  if (index < (recording.segments[0] ?? 1)) return null;
  for await (const item of recording.read({ from: index })) {
    if (item.kind === 'entry' && item.entry.type === COMMANDS) {
      return decodeBatch(item.entry.data).at;
    }
  }
  return null;
}

/** The time of the last entry up to `index` that has one, as far as its own segment shows. */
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
