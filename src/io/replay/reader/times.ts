/** Finds out what the entries of a recording do not say: the offsets of the believed clock, and the unrecorded times. */

import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { DAY_MS } from '#base/lib/time/durations.ts';
import {
  clockRecordOf,
  offsetAfter,
  RECORDED_OFFSET_MS_MIN,
  type ClockRecord,
} from '#commands/cluster/clock-records.ts';
import { auditEvents } from '#state/audit.ts';
import type { EntryPosition } from '../journal/chunks.ts';
import { JOURNAL_FOLDER, listJournal, loadChunks, type JournalFile } from '../journal/files.ts';
import { recordsIn } from '../journal/records.ts';
import { stretchesOf, type Stretch } from '../journal/stretches.ts';
import { BelievedClock, type Correction } from '../recording/believed-clock.ts';
import type { Recording } from '../recording/recording.ts';
import { unknownOf, type Unknown } from '../recording/unknown.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import { lostByRestore } from './plan.ts';
import { snapshotTables } from './state-at.ts';
import type { WrittenRange } from './written-range.ts';

/** A new leader records the offset within this time. Such a record applies from the leader's first entry on. */
const FIRST_RECORD_MS = 5_000;
/** A correction also applies to the entries with the wrong clock, if the clock was wrong for at most this time. */
const WRONG_CLOCK_MS_MAX = DAY_MS;
/** If a moment has an offset, there is a clock record within this time of it, except in a journal of release 0.5.0. */
const NEARBY_MS = 2 * DAY_MS;
/** The name of a closed file of the journal has the file's day, its first index and its last index. */
const CLOSED_FILE_NAME = /^(\d+-\d\d-\d\d)\.\d+-(\d+)\.journal$/;

/** The start of a leader, or a jump of log time. */
type Start = Pick<EventOf<'leader'>, 'at' | 'previousAt'>;
type ClockEvent = Start | ClockRecord;

/** The most files whose clock events are cached. */
const CACHED_FILES_MAX = 5_000;
/** The clock events in closed files of the journal. */
const eventsByFile = new Map<string, readonly (ClockEvent & EntryPosition)[]>();

export interface TimesQuestion {
  /** The last applied entry of a member that may lack committed entries. */
  readonly behind?: EntryPosition | undefined;
  /** The range that the user asks about. Without it, all clock records are read. */
  readonly range?: WrittenRange | undefined;
  /** True if the answer comes from the log alone, so that the older files of the journal need not be listed. */
  readonly readsOnlyLog?: boolean;
}

/**
 * Returns the recording with its `clock` and its `unrecorded` times. The leader repeats a lasting offset daily. So if the
 * days around the range and the newest days have no clock record, the clock was right, and no other file is read.
 */
export async function withTimes(
  recording: Recording,
  { behind, range, readsOnlyLog = false }: TimesQuestion = {},
): Promise<Recording> {
  const { directories } = recording;
  const [fromAt, toAt] = boundsOf(recording, range);
  const fromIndex = readsOnlyLog ? await lastIndexBefore(directories, fromAt - NEARBY_MS) : 0;
  const journal = recording.journal ?? (await listJournal(directories, fromIndex));
  const stretches = stretchesOf(journal.files);
  const newestAt = stretches.at(-1)?.fromAt ?? 0;
  const nearby = stretches.filter(
    (each) =>
      each.toAt >= newestAt - NEARBY_MS ||
      (each.toAt >= fromAt - NEARBY_MS && each.fromAt <= toAt + NEARBY_MS),
  );
  const events = await (journal.files.length > 0
    ? clockEventsOf(recording, nearby)
    : auditedRecords(recording));
  const corrections = correctionsOf(events);
  // After a wrong clock, the range may lie anywhere in log time.
  if (corrections.length > 0 && range !== undefined) return withTimes(recording, { behind });
  const unrecorded: Unknown[] = [];
  for (const stretch of stretches) {
    const lost = await lostByRestore(stretch, journal.files);
    if (lost !== null) unrecorded.push(unknownOf(lost, 'restored'));
  }
  if (behind !== undefined) {
    const rest = { from: behind.index + 1, fromAt: behind.at, to: Infinity, toAt: Infinity };
    unrecorded.push(unknownOf(rest, 'member behind'));
  }
  const clock = new BelievedClock(corrections);
  return { ...recording, clock, unrecorded, ...(fromIndex === 0 && { journal }) };
}

/** Returns two times between which a range lies, if the clock was right. */
function boundsOf({ manifests }: Recording, range?: WrittenRange): readonly [number, number] {
  const { point, withinMs = 0 } = range?.around ?? {};
  const from = point ?? range?.from;
  const to = point ?? range?.to;
  const snapshot =
    from?.kind === 'index' ? manifests.findLast(({ index }) => index <= from.index) : undefined;
  const fromAt = from?.kind === 'time' ? from.at : (snapshot?.at ?? 0);
  return [fromAt - withinMs, (to?.kind === 'time' ? to.at : Infinity) + withinMs];
}

/** Returns the last index of the journal's closed files that end before the time `at`, or 0. It reads only their names. */
async function lastIndexBefore(directories: readonly string[], at: number): Promise<number> {
  let last = 0;
  for (const directory of directories) {
    for (const name of await readdir(path.join(directory, JOURNAL_FOLDER)).catch(() => [])) {
      const [, day = '', index] = CLOSED_FILE_NAME.exec(name) ?? [];
      if (Date.parse(day) + DAY_MS <= at) last = Math.max(last, Number(index));
    }
  }
  return last;
}

async function clockEventsOf(
  { checkpoint }: Recording,
  stretches: readonly Stretch[],
): Promise<readonly ClockEvent[]> {
  if (eventsByFile.size > CACHED_FILES_MAX) eventsByFile.clear();
  const events: ClockEvent[] = [];
  for (const { file, from, to } of stretches) {
    if (file === null) continue;
    await checkpoint?.();
    const key = `${file.path} ${file.reach.at}`;
    // Damage is reported when the stretch is read.
    const own = eventsByFile.get(key) ?? (await clockEventsIn(file).catch(() => undefined));
    if (own !== undefined && file.openBytes === null) eventsByFile.set(key, own);
    events.push(...(own ?? []).filter(({ index }) => index >= from && index <= to));
  }
  return events;
}

async function clockEventsIn(file: JournalFile): Promise<readonly (ClockEvent & EntryPosition)[]> {
  const chunks = await loadChunks(file, (name) => /^events\.(admin|leader)$/.test(name));
  return [...recordsIn(chunks)].flatMap(({ events, index }) =>
    events.flatMap((event): (ClockEvent & EntryPosition)[] => {
      const record = event.what === 'admin' ? clockRecordOf(event) : null;
      if (record !== null) return [{ ...record, index }];
      return event.what === 'leader' ? [event] : [];
    }),
  );
}

/** Returns the clock records in the newest snapshot. They serve a recording without a journal, such as an export. */
async function auditedRecords(recording: Recording): Promise<readonly ClockRecord[]> {
  const state = await snapshotTables(recording, recording.manifests.at(-1) ?? null, [
    'audit',
    'facts',
  ]);
  const events = state === null ? [] : auditEvents(state, { before: Infinity, limit: Infinity });
  return events.flatMap((event) => clockRecordOf(event) ?? []).reverse();
}

/** Returns a correction for each record whose offset differs from what the slew has left of the last correction. */
export function correctionsOf(events: readonly ClockEvent[]): readonly Correction[] {
  const corrections: Correction[] = [];
  let starts: Start[] = [];
  const records = events.filter((event): event is ClockRecord => 'offsetMs' in event);
  for (const event of events) {
    starts = starts.filter(({ at }) => at >= event.at - WRONG_CLOCK_MS_MAX);
    if ('previousAt' in event) {
      starts.push(event);
      continue;
    }
    const { at, offsetMs } = event;
    const before = corrections.at(-1) ?? { at, offsetMs: 0 };
    const setBackMs = offsetAfter(before, at) - offsetMs;
    if (Math.abs(setBackMs) < RECORDED_OFFSET_MS_MIN) continue;
    const mayUndoLeap = setBackMs > 0 && !isCancelled(event, before, records);
    // If log time has leapt forward by as much as the clock is now set back, that leap was the mistake.
    const leap = starts.findLast(
      (each) => mayUndoLeap && each.at - each.previousAt > setBackMs - RECORDED_OFFSET_MS_MIN,
    );
    const start = leap ?? starts.findLast((each) => each.at >= at - FIRST_RECORD_MS);
    const from = start === undefined ? at : Math.max(start.at, start.previousAt + 1);
    corrections.push({ from, at, offsetMs, undoesLeap: leap !== undefined });
    starts = [];
  }
  return corrections;
}

/**
 * Whether the clock is soon set forward to where it was before `record`, and stays there. The clock of `record` was then
 * the mistake.
 */
function isCancelled(
  record: ClockRecord,
  before: ClockRecord,
  all: readonly ClockRecord[],
): boolean {
  const { at, offsetMs } =
    all.findLast((each) => each.at <= record.at + WRONG_CLOCK_MS_MAX) ?? record;
  const isSetForward = offsetMs - offsetAfter(record, at) >= RECORDED_OFFSET_MS_MIN;
  return isSetForward && offsetMs > offsetAfter(before, at) - RECORDED_OFFSET_MS_MIN;
}
