/** Finds out what the entries of a recording do not say: the offsets of the believed clock, and the unrecorded times. */

import { auditEvents } from '../../../projections/cluster/audit.ts';
import {
  clockRecordOf,
  offsetAfter,
  RECORDED_OFFSET_MS_MIN,
  type ClockRecord,
} from '../../lib/time/clock-records.ts';
import { DAY_MS } from '../../lib/time/durations.ts';
import type { EntryPosition } from '../journal/chunks.ts';
import { listJournal, loadChunks, type JournalFile } from '../journal/files.ts';
import { recordsIn } from '../journal/records.ts';
import { stretchesOf } from '../journal/stretches.ts';
import { BelievedClock, type Correction } from '../recording/believed-clock.ts';
import type { Recording } from '../recording/recording.ts';
import { snapshotTables } from '../recording/state-at.ts';
import { unknownOf, type Unknown } from '../recording/unknown.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import { lostByRestore } from './plan.ts';

/** A new leader records the offset within this time. Such a record applies from the leader's first entry on. */
const FIRST_RECORD_MS = 5_000;
/** A correction also applies to the entries with the wrong clock, if the clock was wrong for at most this time. */
const WRONG_CLOCK_MS_MAX = DAY_MS;

/** The start of a leader, or a jump of log time. */
type Start = Pick<EventOf<'leader'>, 'at' | 'previousAt'>;
type ClockEvent = Start | ClockRecord;

/** The clock events in the closed files of the journal that was read last. Reading a year's files takes too long for each query. */
let eventsByFile = new Map<string, readonly (ClockEvent & EntryPosition)[]>();

/**
 * Returns the recording with its `clock` and its `unrecorded` times. A member that may lack committed entries passes its
 * last applied entry as `behind`.
 */
export async function withTimes(recording: Recording, behind?: EntryPosition): Promise<Recording> {
  const { files } = await listJournal(recording.directories);
  const [events, unrecorded] = [[] as ClockEvent[], [] as Unknown[]];
  const cached: typeof eventsByFile = new Map();
  for (const stretch of stretchesOf(files)) {
    const { file, from, to } = stretch;
    if (file === null) continue;
    await recording.checkpoint?.();
    const key = `${file.path} ${file.reach.at}`;
    // Damage is reported when the stretch is read.
    const own = eventsByFile.get(key) ?? (await clockEventsIn(file).catch(() => undefined));
    if (own !== undefined && file.openBytes === null) cached.set(key, own);
    events.push(...(own ?? []).filter(({ index }) => index >= from && index <= to));
    const lost = await lostByRestore(stretch, files);
    if (lost !== null) unrecorded.push(unknownOf(lost, 'restored'));
  }
  eventsByFile = cached;
  if (behind !== undefined) {
    const rest = { from: behind.index + 1, fromAt: behind.at, to: Infinity, toAt: Infinity };
    unrecorded.push(unknownOf(rest, 'member behind'));
  }
  const corrections = correctionsOf(files.length > 0 ? events : await auditedRecords(recording));
  return { ...recording, clock: new BelievedClock(corrections), unrecorded };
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
    const mayUndoLeap = setBackMs > 0 && !records.some((later) => cancels(later, event, before));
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

/** Whether `later` soon sets the clock forward to where it was before `record`. The clock of `record` was then the mistake. */
function cancels(later: ClockRecord, record: ClockRecord, before: ClockRecord): boolean {
  const { at, offsetMs } = later;
  if (at <= record.at || at > record.at + WRONG_CLOCK_MS_MAX) return false;
  const isSetForward = offsetMs - offsetAfter(record, at) >= RECORDED_OFFSET_MS_MIN;
  return isSetForward && offsetMs > offsetAfter(before, at) - RECORDED_OFFSET_MS_MIN;
}
