/**
 * Reads the timeline of `tocsin replay` from the journal. It yields the same events as a fold of the log, and folds the
 * parts of the range for which the journal is not enough.
 */

import type { Labels } from '#commands/labels.ts';
import type { Outage } from '#service/api/common-schemas.ts';
import type { Alert, AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { JournalFile } from '../journal/files.ts';
import { isThin, type JournalTable, type Section } from '../journal/sections.ts';
import type { Stretch } from '../journal/stretches.ts';
import { BelievedClock } from '../recording/believed-clock.ts';
import type { Tally } from '../recording/fold.ts';
import { isAfter, type Range } from '../recording/point.ts';
import { entryUpTo } from '../recording/range.ts';
import type { Recording } from '../recording/recording.ts';
import { touches } from '../recording/unknown.ts';
import type { AlertFilter } from '../timeline/alert-filter.ts';
import { mayShowUneventful, type EventFilter } from '../timeline/event-filter.ts';
import { EVENT_KINDS, type TimelineEvent } from '../timeline/timeline-event.ts';
import type { TimelineSource } from '../timeline/timeline-source.ts';
import { findingsOf, type Findings } from './findings.ts';
import { narrowed } from './from-log.ts';
import { journalOf, stretchesIn, type ListedJournal } from './plan.ts';
import { sectionsOf, type Question } from './question.ts';
import { HistoryReader } from './reader.ts';
import { countsIn, foldStartOf, isLongFold } from './sources.ts';

/** The tables from which the rows of the timeline take their words. */
const TABLES: readonly JournalTable[] = [
  'config',
  'reducers',
  'alerts',
  'notifications',
  'silences',
  'overrides',
];

/** The number of events after which a node's other queries may run. */
const CHECKPOINT_EVENTS = 256;

export interface TimelineQuestion extends Pick<Question, 'alertFilter' | 'onProgress' | 'range'> {
  /** The filter that the caller applies to the events. Events that it hides may be left out. */
  readonly filter: EventFilter | null;
}

/** The events that the filter could have shown, but that neither the journal nor a fold has supplied. */
export interface LeftOut {
  /** About how many breaches that never fired are missing. */
  readonly breaches: number;
  /** The UTC days that lack their successful pings, and their decisions that found nothing new. */
  readonly daysWithoutRoutine: readonly string[];
}

export class JournalTimeline implements TimelineSource {
  readonly alertFilter: AlertFilter | null;
  stateBefore: AlertingState | null = null;
  /** It has its final value once all events have been read. */
  tally = { lastIndex: 0, lastAt: 0 };
  readonly #recording: Recording;
  readonly #asked: TimelineQuestion;
  readonly #journal: ListedJournal;
  readonly #reader: HistoryReader;

  /** Plans which parts of the range come from the journal. */
  static async open(recording: Recording, asked: TimelineQuestion): Promise<JournalTimeline> {
    const journal = await journalOf(recording, asked.range.to);
    const replaced = new Set<JournalFile | null>();
    for (const stretch of stretchesIn(journal, asked.range))
      if (await isBetterFolded(recording, stretch, asked)) replaced.add(stretch.file);
    const files = journal.files.filter((file) => !replaced.has(file));
    return new JournalTimeline(recording, asked, { ...journal, files });
  }

  private constructor(recording: Recording, asked: TimelineQuestion, journal: ListedJournal) {
    [this.#recording, this.#asked, this.#journal] = [recording, asked, journal];
    this.alertFilter = asked.alertFilter;
    this.#reader = this.#readerOf({
      range: asked.range,
      exact: 'counts',
      onEntry: ({ before }) => (this.stateBefore = before?.state ?? null),
    });
  }

  get state(): AlertingState | null {
    return this.#reader.state;
  }

  /** What was found out about the stored data, in log time. */
  get findings(): Findings {
    const found = findingsOf(this.#reader);
    const unknown = [
      ...found.unknown.filter(({ cause }) => cause !== 'restored'),
      ...this.#recording.unrecorded.filter((part) => touches(this.#asked.range, part)),
    ];
    // A filter may hide all breaches, so only `leftOut` says whether any are missing.
    const journal = found.journal && { ...found.journal, breachesLeftOut: 0 };
    return { ...found, unknown, ...(journal && { journal }) };
  }

  get leftOut(): LeftOut {
    const { cursor, filesRead } = this.#reader;
    const { filter } = this.#asked;
    const files = mayShowRoutine(filter) ? [...filesRead] : [];
    const days = files.filter(({ detail }) => detail === 'no routine').map(({ day }) => day);
    const breaches = mayShowBreaches(filter) ? Math.max(0, cursor.breachesLeftOut) : 0;
    return { breaches, daysWithoutRoutine: [...new Set(days)] };
  }

  /** The entries of the range that have commands, and their readings. */
  get counts(): Omit<Tally, 'firstAt'> {
    const { entries, first, last, readings } = this.#reader.cursor;
    const ends = { firstIndex: first?.index ?? 0, lastIndex: last?.index ?? 0 };
    return { entries, readings, ...ends, lastAt: last?.at ?? 0 };
  }

  /** The outage in which the range ends, if there is one. It has the times of the wall clock. */
  get outagesAtEnd(): readonly Outage[] {
    const { to } = this.#asked.range;
    if (to?.kind !== 'time') return [];
    const end = { from: { kind: 'time', at: to.at + 1 }, to } as const;
    return this.#reader.cursor.outages.within(end, this.#recording.clock);
  }

  alertOf(fingerprint: string): Alert | undefined {
    const find = (state: AlertingState | null) =>
      state === null ? undefined : get(state.alerts, fingerprint);
    return find(this.state) ?? find(this.stateBefore);
  }

  labelsOf(fingerprint: string): Labels | undefined {
    return this.#reader.labelsOf(fingerprint);
  }

  async *events(): AsyncGenerator<TimelineEvent, void, undefined> {
    await this.#selectEarlierAlerts();
    let count = 0;
    let isRestored = false;
    for await (const events of this.#reader.runs()) {
      for (const event of events) {
        // The time that a restore has lost is reported as unknown, but a fold has no events for its start and its end.
        const endsRestore = isRestored && event.what === 'snapshot';
        isRestored = event.what === 'gap' && event.cause === 'restored';
        if (!isRestored && !endsRestore) yield event;
        if (++count % CHECKPOINT_EVENTS === 0) await this.#recording.checkpoint?.();
      }
    }
    this.tally = await this.#lastRead();
  }

  #readerOf(question: Pick<Question, 'exact' | 'isQuick' | 'onEntry' | 'range'>): HistoryReader {
    const { alertFilter, onProgress } = this.#asked;
    // The caller converts the times, and reports the unrecorded times, as it does for a fold.
    const inLogTime = { ...this.#recording, clock: new BelievedClock(), unrecorded: [] };
    return new HistoryReader(inLogTime, {
      ...question,
      alertFilter,
      onProgress,
      journal: this.#journal,
      tables: TABLES,
      sections: sectionsFor(this.#asked),
      mayNeedBreach: (json) => alertFilter?.mayMatchLabelsIn(json) ?? true,
      isTimeline: true,
    });
  }

  /**
   * Shows the alert filter the events between the last snapshot and the range, as a fold does. Otherwise the timeline of an
   * alert that is pending at the start of the range would lack its silences, and the reloads before its firing.
   */
  async #selectEarlierAlerts(): Promise<void> {
    const { from } = this.#asked.range;
    const start = foldStartOf(this.#recording, this.#asked.range);
    if (this.alertFilter === null || from === null || start === null) return;
    const [first] = stretchesIn(this.#journal, this.#asked.range);
    // If the range begins in a hole, the fold of that hole passes these events itself.
    if (first?.file === null || !isAfter(from, start + 1, 0)) return;
    const to: Range['to'] =
      from.kind === 'time' ? { ...from, at: from.at - 1 } : { ...from, index: from.index - 1 };
    const range = { from: { kind: 'index', index: start + 1 }, to } as const;
    await this.#readerOf({ range, isQuick: true }).read(() => undefined);
  }

  /** Returns the last entry that a fold of the range would have read. Time intervals are followed up to that entry. */
  async #lastRead(): Promise<TimelineSource['tally']> {
    const { last, replay } = this.#reader.cursor;
    const { to } = this.#asked.range;
    if (replay !== null) return replay.tally;
    const end = last ?? (to && (await entryUpTo(this.#recording, to))) ?? { index: 0, at: 0 };
    return to?.kind === 'time' && end.index < this.#journal.lastIndex
      ? { lastIndex: end.index + 1, lastAt: to.at }
      : { lastIndex: end.index, lastAt: end.at };
  }
}

function mayShowBreaches(filter: EventFilter | null): boolean {
  return mayShowUneventful(filter, 'breach') || mayShowUneventful(filter, 'recovered');
}

function mayShowRoutine(filter: EventFilter | null): boolean {
  return mayShowUneventful(filter, 'ping') || mayShowUneventful(filter, 'withhold');
}

/** Returns all sections, except for the large sections whose events the filter hides. */
function sectionsFor({ alertFilter, filter }: TimelineQuestion): ReadonlySet<Section> {
  // The event of a time interval has the index of the next event, even if that event is hidden.
  if (mayShowUneventful(filter, 'interval')) return sectionsOf(EVENT_KINDS);
  const hidden: Section[] = [];
  if (!mayShowUneventful(filter, 'withhold')) hidden.push('routine.withhold', 'routine.sample');
  // An alert filter finds its alerts in breaches and pings too.
  if (alertFilter === null && !mayShowUneventful(filter, 'ping')) hidden.push('routine.ping');
  if (alertFilter === null && !mayShowBreaches(filter))
    hidden.push('events.breach', 'events.recovered');
  return sectionsOf(EVENT_KINDS, hidden);
}

/**
 * Whether the log has a stretch, and should supply it in place of its file. A thin file is always replaced. A file that
 * only lacks breaches or routine events is replaced if the fold is short, because these events are not worth a long wait.
 */
async function isBetterFolded(
  recording: Recording,
  stretch: Stretch,
  { filter, range }: TimelineQuestion,
): Promise<boolean> {
  const { file } = stretch;
  const part = narrowed(range, stretch);
  if (file === null || foldStartOf(recording, part) === null) return false;
  if (isThin(file.detail)) return true;
  // A breach that was left out before the range may end in the range.
  const upToEnd = { from: null, to: part.to };
  const lacksEvents =
    (file.detail === 'no routine' && mayShowRoutine(filter)) ||
    (mayShowBreaches(filter) && (await countsIn(file, upToEnd)).breachesLeftOut > 0);
  return lacksEvents && !(await isLongFold(recording, part));
}
