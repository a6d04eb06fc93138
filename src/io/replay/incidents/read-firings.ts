/** Reads the firings and the pages of a range in one pass over a few small sections of the journal. */

import { sectionsOf, type Question } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import type { Range } from '../recording/point.ts';
import type { Recording } from '../recording/recording.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import type { Firing } from './firing.ts';
import { IncidentFollower, type FiringListeners } from './follower.ts';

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
  ],
  ['events.outcome'],
);

/** `tables` and `sections` name what the caller's own listeners need in addition. */
export interface FiringsQuestion
  extends
    FiringListeners,
    Pick<
      Question,
      'isQuick' | 'journal' | 'needsOnlyIncidents' | 'onEntry' | 'onProgress' | 'onStart' | 'range'
    >,
    Partial<Pick<Question, 'sections' | 'tables'>> {
  /** Called with each event that is read in the range, including the events that report unknown parts. */
  readonly onEvent?: (event: TimelineEvent, reader: HistoryReader) => void;
}

/**
 * Passes the firings and pages of a range to the listeners. It reads on beyond the range until these firings have
 * ended, so a firing is open only if it still fires today. Returns the reader of the range, which has its `unknown`
 * parts and its end, `endsAt`.
 */
export async function readFirings(
  recording: Recording,
  question: FiringsQuestion,
): Promise<HistoryReader> {
  const { alertFilter, isQuick, onEvent, onProgress, onStart, range } = question;
  const follower = new IncidentFollower({
    ...question,
    onFiring: (firing) => question.onFiring(amend(firing, reader)),
  });
  const reader: HistoryReader = new HistoryReader(recording, {
    ...question,
    tables: question.tables ?? [],
    startTables: ['config', 'alerts', 'acks'],
    sections: new Set([...SECTIONS, ...(question.sections ?? [])]),
    onStart(before, entry) {
      follower.begin(before.state, entry.at);
      onStart?.(before, entry);
    },
  });
  await reader.read((event) => {
    follower.take(event, reader.annexOf(event));
    onEvent?.(event, reader);
  });
  // A range without any entry has no start, but alerts may fire throughout it.
  if (reader.cursor.first === null && reader.state !== null)
    follower.begin(reader.state, reader.endsAt);
  const rest = rangeAfter(reader, range);
  if (rest !== null) {
    follower.endRange(reader.endsAt);
    const later = new HistoryReader(recording, {
      range: rest,
      tables: [],
      startTables: ['alerts'],
      sections: SECTIONS,
      alertFilter,
      isQuick,
      needsOnlyIncidents: question.needsOnlyIncidents,
      onProgress,
      onStart: ({ state }, { at }) => follower.begin(state, at),
    });
    for await (const events of later.runs()) {
      for (const event of events) {
        // The end of the history is no unknown part of a firing.
        if (event.what !== 'gap' || event.cause !== 'after the log')
          follower.take(event, later.annexOf(event));
      }
      if (follower.isDone) break;
    }
  }
  follower.finish();
  return reader;
}

/** Adds the late notes to a firing. It also drops a withdrawn comment that the state at the start of the range still had. */
function amend(firing: Firing, { amendments, beginsAt }: HistoryReader): Firing {
  if (amendments === null) return firing;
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
  return firing;
}

/** Returns the history after a range, or null if the range reaches the end of the history. */
function rangeAfter({ recording }: HistoryReader, { to }: Range): Range | null {
  if (to === null || (to.kind === 'index' && to.index >= recording.lastIndex)) return null;
  const from = to.kind === 'time' ? { ...to, at: to.at + 1 } : { ...to, index: to.index + 1 };
  return { from, to: null };
}
