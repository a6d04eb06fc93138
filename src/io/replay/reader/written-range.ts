/**
 * Resolves the ranges and points that users write against one log. Every tool, report and HTTP endpoint with `--from`,
 * `--to` or a point uses this file.
 *
 * Users give the times of the wall clock. A returned range is in log time, and is valid in this log. Any other range is rejected with a hint on how to fix it.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { decodeBatch } from '#log/codec.ts';
import type { EntryPosition } from '../journal/chunks.ts';
import { marksIn } from '../journal/extent.ts';
import { loadChunks } from '../journal/files.ts';
import { recordsIn } from '../journal/records.ts';
import { tableOf } from '../journal/sections.ts';
import type { Stretch } from '../journal/stretches.ts';
import { COMMANDS } from '../recording/fold.ts';
import {
  assumptionOf,
  endOfDay,
  isReversed,
  parseNextTime,
  parsePoint,
  type Clock,
  type NextTime,
  type Point,
  type Range,
  type WrittenPoint,
} from '../recording/point.ts';
import { clampRange, entryUpTo, pointProblem } from '../recording/range.ts';
import type { Recording } from '../recording/recording.ts';
import { journalOf, stretchesIn } from './plan.ts';
import { revisionsOf } from './revisions.ts';

/** The range as the user wrote it. An absent end means the start or the end of the log. */
export interface RangeTexts {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** The middle of the range, as an alternative to `from` and `to`. */
  readonly around?: string | undefined;
  /** How far the range extends on each side of `around`, in milliseconds. The default is {@link WITHIN_MS}. */
  readonly withinMs?: number | undefined;
  /** True if the range ends just before `to`, as the period of a review does. */
  readonly excludesEnd?: boolean;
}

export const WITHIN_MS = 5 * 60_000;

/** A range that has been parsed. {@link rangeIn} resolves it against a log. */
export interface WrittenRange {
  readonly from: WrittenPoint | null;
  /** It is a `NextTime` only if the time of `from` must be looked up in the log. */
  readonly to: WrittenPoint | NextTime | null;
  readonly around?: { readonly point: WrittenPoint; readonly withinMs: number };
}

export interface ReadRange {
  readonly range: WrittenRange;
  /** Sentences that tell the user how incomplete times were interpreted. */
  readonly remarks: readonly string[];
}

/** Parses a range without a log, so that errors are reported before any file is opened. */
export function parseRange(texts: RangeTexts, clock: Clock): Parsed<ReadRange> {
  const { around, withinMs } = texts;
  if (around !== undefined && (texts.from ?? texts.to) !== undefined) {
    return bad('--around cannot be combined with --from or --to', 'remove --from and --to');
  }
  if (around === undefined && withinMs !== undefined) {
    return bad('--within requires --around', 'add --around POINT');
  }
  const remarks: string[] = [];
  const points = new Map<string, WrittenPoint>();
  let nextTime: NextTime | null = null;
  for (const name of ['from', 'to', 'around'] as const) {
    const text = texts[name];
    // No entry has the index 0, so `--from 0` means the start of the log.
    if (text === undefined || (name === 'from' && /^0+$/.test(text))) continue;
    const from = points.get('from');
    const next = from === undefined ? null : parseNextTime(text, clock);
    if (next !== null && from?.kind !== 'time') {
      nextTime = next;
      remarks.push(
        `note: --to ${text} is read as the next such time after --from, in ${clock.zone ?? 'UTC'}`,
      );
      continue;
    }
    const parsed = parsePoint(text, clock);
    const dayEnd = name === 'to' ? endOfDay(text, clock) : null;
    // `--to DAY` is the start of that day. If the range begins on the same day, it would be empty, so it gets the whole day.
    const isSameDay = dayEnd !== null && from?.kind === 'time' && from.at < dayEnd;
    if (isSameDay && parsed.ok && parsed.value.kind === 'time' && parsed.value.at <= from.at) {
      // The rest of today has not happened yet, so the range ends with the history.
      const isToday = from.at <= clock.now && clock.now < dayEnd;
      if (!isToday) points.set(name, { kind: 'time', at: dayEnd - (texts.excludesEnd ? 0 : 1) });
      remarks.push(`note: --to ${text} is read as the end of that day`);
      continue;
    }
    const point = next && from?.kind === 'time' ? good(timePoint(next.after(from.at))) : parsed;
    if (!point.ok) return bad(`--${name}: ${point.message}`, point.hint);
    points.set(name, point.value);
    const assumption = assumptionOf(text, point.value, clock);
    if (assumption !== null) remarks.push(`note: --${name} ${assumption}`);
  }
  const middle = points.get('around');
  const from = points.get('from') ?? null;
  const to = nextTime ?? points.get('to') ?? null;
  if (isReversed({ from: plain(from), to: plain(to) })) {
    return bad('--from is after --to', 'swap them');
  }
  const range =
    middle === undefined
      ? { from, to }
      : { from, to, around: { point: middle, withinMs: withinMs ?? WITHIN_MS } };
  return good({ range, remarks });
}

const timePoint = (at: number): Point => ({ kind: 'time', at });

function plain(point: WrittenRange['to']): Point | null {
  return point?.kind === 'index' || point?.kind === 'time' ? point : null;
}

/**
 * Resolves a range against this log, and cuts it off at the end of the log. An error means that the user's range is
 * invalid, and nothing of it should be read.
 */
export async function rangeIn(recording: Recording, written: WrittenRange): Promise<Parsed<Range>> {
  const { around } = written;
  if (around !== undefined) {
    const middle = await timeIn(recording, around.point);
    if (!middle.ok) return middle;
    const { withinMs } = around;
    const from = middle.value - withinMs;
    const to = middle.value + withinMs;
    return good({ from: recording.clock.pointAt(from), to: recording.clock.pointAt(to) });
  }
  const end = await endIn(recording, written);
  if (!end.ok) return end;
  const ends: (Point | null)[] = [];
  for (const point of [written.from, end.value]) {
    const found = point === null ? good(null) : await resolvePoint(recording, point);
    if (!found.ok) return found;
    ends.push(found.value);
  }
  const [from = null, to = null] = ends;
  const range = { from, to };
  if (isReversed(range)) return bad('--from is after --to', 'swap them');
  return clampRange(recording, range);
}

/** Returns the end of a range. If the end counts from the start, looks up the time of the start. */
async function endIn(
  recording: Recording,
  { from, to }: WrittenRange,
): Promise<Parsed<WrittenPoint | null>> {
  if (to?.kind !== 'next') return good(to);
  const start = from === null ? good(0) : await timeIn(recording, from);
  return start.ok ? good(timePoint(to.after(start.value))) : start;
}

/**
 * Returns a note if {@link rangeIn} has cut off the end of a range. The user may have meant the number as a Unix time.
 */
export function clampNotes({ to }: WrittenRange, found: Range): readonly string[] {
  if (to?.kind !== 'index' || found.to !== null) return [];
  const hint = `a time in seconds since 1970 is written @${to.index}`;
  return [`note: --to ${to.index} is beyond the log, so the range ends with the log (${hint})`];
}

/** Resolves a point against this log. */
export async function pointIn(recording: Recording, written: WrittenPoint): Promise<Parsed<Point>> {
  const found = await resolvePoint(recording, written);
  if (!found.ok) return found;
  const problem = await pointProblem(recording, found.value);
  return problem === null ? found : bad(problem);
}

/** Returns the time of the wall clock at a point in this log, as epoch milliseconds. */
export async function timeIn(recording: Recording, written: WrittenPoint): Promise<Parsed<number>> {
  const point = await pointIn(recording, written);
  if (!point.ok) return point;
  if (point.value.kind === 'time') return good(point.value.wallAt ?? point.value.at);
  const entry =
    (await entryUpTo(recording, point.value)) ?? (await recordUpTo(recording, point.value.index));
  return entry === null
    ? bad(`the time of entry ${point.value.index} is not in this log`, 'name a time')
    : good(recording.clock.wallTimeOf(entry.at));
}

/** Returns the journal's last record up to an entry, or null if the journal does not have that entry. */
async function recordUpTo(
  recording: Recording,
  index: number,
): Promise<{ readonly at: number } | null> {
  const { files } = await journalOf(recording, { kind: 'index', index });
  const file = files.find(({ base, reach }) => base.index < index && index <= reach.index);
  const chunks = await (file &&
    loadChunks(file, (name) => tableOf(name) === undefined).catch(() => []));
  let last = marksIn(chunks ?? []).findLast((mark) => mark.index <= index) as
    | EntryPosition
    | undefined;
  for (const record of recordsIn(chunks ?? []))
    if (record.index <= index && record.index > (last?.index ?? 0)) last = record;
  return last ?? null;
}

async function resolvePoint(recording: Recording, written: WrittenPoint): Promise<Parsed<Point>> {
  switch (written.kind) {
    case 'index':
      return good(written);
    case 'time':
      return good(recording.clock.pointAt(written.wallAt ?? written.at));
    case 'config':
      return configurationNumber(recording, written.number);
    case 'silence':
      return silenceWith(recording, written.id);
  }
}

async function configurationNumber(recording: Recording, wanted: number): Promise<Parsed<Point>> {
  let last = 0;
  for await (const { file } of revisionsOf(recording, { damages: [] })) {
    const { index, number } = file;
    if (number === wanted) return good({ kind: 'index', index });
    last = number;
  }
  const there = last === 0 ? 'has none' : `has config:1 to config:${last}`;
  return bad(`there is no config:${wanted}: the log ${there}`, 'tocsin config log lists them');
}

/** Finds the entry that created the silence whose id begins with `id`. It is an error if several silences match. */
async function silenceWith(recording: Recording, id: string): Promise<Parsed<Point>> {
  const found = new Map<string, number>();
  for (const stretch of stretchesIn(await journalOf(recording), { from: null, to: null })) {
    for await (const [made, index] of silencesIn(recording, stretch, id))
      if (!found.has(made)) found.set(made, index);
  }
  const [first, second] = found;
  if (first === undefined) {
    const begins = recording.segments[0] ?? 1;
    const since = begins > 1 ? `, which begins at entry ${begins}` : '';
    return bad(
      `no silence ${id} was created in this log${since}`,
      'tocsin silence ls lists the ids',
    );
  }
  if (second === undefined) return good({ kind: 'index', index: first[1] });
  return bad(`several silences begin with ${id}`, `write ${first[0]} or ${second[0]}`);
}

/** Yields the id and the entry of each request in a stretch that saves a silence whose id begins with `id`. */
async function* silencesIn(
  recording: Recording,
  { file, from, to }: Stretch,
  id: string,
): AsyncGenerator<readonly [id: string, index: number]> {
  const chunks = await (file &&
    loadChunks(file, (name) => name === 'events.silence').catch(() => null));
  for (const { events, index } of recordsIn(chunks ?? [])) {
    for (const event of events)
      if (event.what === 'silence' && event.id.startsWith(id)) yield [event.id, index];
  }
  if (chunks !== null || to < (recording.segments[0] ?? 1)) return;
  const written = Buffer.from(id);
  for await (const item of recording.read(to === Infinity ? { from } : { from, to })) {
    if (item.kind !== 'entry' || item.entry.type !== COMMANDS) continue;
    const { data, index } = item.entry;
    // Search the raw bytes first, which is much cheaper than decoding. Strings are stored unchanged in an entry.
    if (!Buffer.from(data.buffer, data.byteOffset, data.byteLength).includes(written)) continue;
    for (const command of decodeBatch(data).commands) {
      if (command.kind !== 'silence') continue;
      const made = [command.id, command.freshId].find((each) => each !== '' && each.startsWith(id));
      if (made !== undefined) yield [made, index];
    }
  }
}
