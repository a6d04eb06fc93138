/** Reads the firings, incidents and pages of a range in one pass over a few small sections of the journal. */

import { isThin } from '../journal/sections.ts';
import { Amendments } from '../reader/amendments.ts';
import { journalOf } from '../reader/plan.ts';
import { sectionsOf, type Question } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import { timeIn } from '../reader/written-range.ts';
import type { Point, Range } from '../recording/point.ts';
import type { Recording } from '../recording/recording.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import type { Firing } from './firing.ts';
import { IncidentFollower, type Listeners } from './follower.ts';
import { leadInOf } from './grouping.ts';

const SECTIONS = sectionsOf(
  [
    'firing',
    'resolved',
    'ack',
    'noted',
    'reassigned',
    'rerouted',
    'step',
    'paused',
    'stopped',
    'outcome',
    'leader',
    'withhold',
  ],
  ['events.outcome', 'repeats', 'routine.sample', 'routine.withhold'],
);

/** `tables` and `sections` name what the caller's own listeners need in addition. */
export interface FiringsQuestion
  extends
    Listeners,
    Pick<
      Question,
      'isQuick' | 'journal' | 'needsOnlyIncidents' | 'onEntry' | 'onProgress' | 'onStart' | 'range'
    >,
    Partial<Pick<Question, 'sections' | 'tables'>> {
  /** Called with each event that is read in the range, including the events that report unknown parts. */
  readonly onEvent?: (event: TimelineEvent, reader: HistoryReader) => void;
  /** With `onIncident`: a time from which to read, if the incidents may have begun before the day before the range. */
  readonly readsFrom?: number;
  /** The time at which to stop reading after the range. A firing that lasts longer stays open. */
  readonly readsUntil?: number;
}

/**
 * Passes the firings, incidents and pages of a range to the listeners. It reads on beyond the range until they have ended,
 * so a firing is open only if its alert still fires today. Returns the reader of the range, which has its `unknown` parts
 * and its end, `endsAt`.
 *
 * An alert filter hides the other members of an incident. So use `readIncidents` to search for incidents.
 */
export async function readFirings(
  recording: Recording,
  question: FiringsQuestion,
): Promise<HistoryReader> {
  const { alertFilter, isQuick, onEvent, onFiring, onIncident } = question;
  const { needsOnlyIncidents, onEntry, onProgress, onStart, range } = question;
  const journal = question.journal ?? (await journalOf(recording));
  const tables = onIncident === undefined ? [] : (['config'] as const);
  const leadIn = onIncident === undefined ? null : await leadInBefore(recording, question);
  /** The reader whose range begins first. */
  let earliest: HistoryReader | undefined;
  const amended = new WeakSet<Firing>();
  const amendOnce = (firing: Firing): Firing => {
    if (earliest !== undefined && !amended.has(firing)) amend(firing, earliest);
    amended.add(firing);
    return firing;
  };
  const follower = new IncidentFollower(
    {
      ...question,
      ...(onFiring && { onFiring: (firing) => onFiring(amendOnce(firing)) }),
      ...(onIncident && {
        onIncident(incident) {
          incident.firings.forEach(amendOnce);
          onIncident(incident);
        },
      }),
    },
    leadIn?.from ?? null,
  );
  const shared: Omit<Question, 'range'> = {
    alertFilter,
    amendments: new Amendments(recording, journal, leadIn?.range ?? range),
    isQuick,
    journal,
    needsOnlyIncidents,
    onProgress,
    sections: SECTIONS,
    tables,
    startTables: ['config', 'alerts', 'acks'],
    onStart: ({ state }, { at }) => follower.begin(state, at),
    onEntry: ({ config }) => (follower.config = config?.config ?? follower.config),
  };
  /** Follows the history before or after the range. */
  const follow = async (outer: HistoryReader): Promise<void> => {
    for await (const events of outer.runs()) {
      for (const event of events) {
        if (!isEndOfHistory(event)) follower.take(event, outer.annexOf(event));
      }
      // An alert filter may hide every event for months. Without this, such a reading would go on to the end of the history.
      const file = alertFilter === null ? undefined : [...outer.filesRead].at(-1);
      if (file !== undefined) follower.advance(recording.clock.wallTimeOf(file.base.at));
      if (follower.isDone) break;
    }
  };

  /** Whether the part before the range has shown all alerts, so that the state at its end can add none. */
  let knowsAlerts = false;
  if (leadIn !== null) {
    earliest = new HistoryReader(recording, {
      ...shared,
      range: leadIn.range,
      needsOnlyIncidents: true,
    });
    await follow(earliest);
    knowsAlerts =
      !follower.needsState && ![...earliest.filesRead].some(({ detail }) => isThin(detail));
    follower.beginRange(leadIn.to);
  }
  const reader = new HistoryReader(recording, {
    ...shared,
    range,
    isContinued: knowsAlerts && onStart === undefined,
    tables: [...tables, ...(question.tables ?? [])],
    sections: new Set([...SECTIONS, ...(question.sections ?? [])]),
    onStart(before, entry) {
      shared.onStart?.(before, entry);
      onStart?.(before, entry);
    },
    onEntry(entry) {
      shared.onEntry?.(entry);
      onEntry?.(entry);
    },
  });
  earliest ??= reader;
  await reader.read((event) => {
    // With `selects`, the range only locates an incident. A minute after the last entry must not make its end unknown.
    if (question.selects === undefined || !isEndOfHistory(event))
      follower.take(event, reader.annexOf(event));
    onEvent?.(event, reader);
  });
  // A range without any entry has no start, but alerts may fire throughout it.
  if (reader.cursor.first === null && reader.state !== null)
    follower.begin(reader.state, reader.endsAt);
  const rest = rangeAfter(reader, question);
  if (rest !== null) {
    follower.endRange(reader.endsAt);
    const start = { startTables: ['alerts'], isContinued: !follower.needsState } as const;
    await follow(new HistoryReader(recording, { ...shared, ...start, range: rest }));
  }
  follower.finish();
  return reader;
}

/** The end of the history is reported as a gap, but it is no unknown part of a firing. */
function isEndOfHistory(event: TimelineEvent): boolean {
  return event.what === 'gap' && event.cause === 'after the log';
}

/** Returns the part before a range that decides its incidents, or null if the range begins with the history. */
async function leadInBefore(
  recording: Recording,
  { range: { from: start }, readsFrom = Infinity }: FiringsQuestion,
): Promise<{ readonly from: number; readonly to: number; readonly range: Range } | null> {
  const to = start && (await timeIn(recording, start));
  if (start === null || to?.ok !== true) return null;
  const from = leadInOf(Math.min(to.value, readsFrom));
  const end: Point =
    start.kind === 'time'
      ? { kind: 'time', at: start.at - 1 }
      : { ...start, index: start.index - 1 };
  return { from, to: to.value, range: { from: recording.clock.pointAt(from), to: end } };
}

/** Adds the late notes to a firing. It also drops a withdrawn comment that the state at the start of the range still had. */
function amend(firing: Firing, { amendments, beginsAt }: HistoryReader): void {
  if (amendments === null) return;
  const { end, fingerprint, notes, startedAt } = firing;
  const endedAt = end?.at ?? Infinity;
  // The start of a carried firing comes from the alert's sender, and may lie before an earlier firing or in the future.
  const written = amendments.notesOn(
    Math.min(Math.max(startedAt, beginsAt), endedAt),
    endedAt,
    fingerprint,
  );
  firing.notes = [
    ...notes.filter((note) => !amendments.isWithdrawn(note)),
    ...written.filter(({ isLate }) => isLate),
  ].sort((a, b) => a.at - b.at);
}

/** Returns the history after a range, or null if the range reaches the end of the history. */
function rangeAfter(
  { recording }: HistoryReader,
  { range: { to }, readsUntil }: FiringsQuestion,
): Range | null {
  if (to === null || (to.kind === 'index' && to.index >= recording.lastIndex)) return null;
  const from = to.kind === 'time' ? { ...to, at: to.at + 1 } : { ...to, index: to.index + 1 };
  return { from, to: readsUntil === undefined ? null : recording.clock.pointAt(readsUntil) };
}
