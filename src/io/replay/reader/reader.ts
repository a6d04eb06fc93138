/**
 * Reads the events and states of a range for the history tools. It takes each stretch from the journal, and folds the log
 * only where the journal has a hole. What neither knows is reported as unknown, and never as empty.
 *
 * The cursor and both sources work in log time. What the reader gives to a tool has the times of the wall clock.
 */

import type { Labels } from '#commands/labels.ts';
import type { Outage } from '#service/api/common-schemas.ts';
import type { AlertingState, KeptState } from '#state/state.ts';
import type { StateView } from '#views/sources/source.ts';
import type { Annex } from '../journal/annexes.ts';
import type { EntryPosition } from '../journal/chunks.ts';
import { damageOf, loadChunks, type DamagedFile, type JournalFile } from '../journal/files.ts';
import { recordsIn } from '../journal/records.ts';
import { isThin } from '../journal/sections.ts';
import { stretchesOf, type Stretch } from '../journal/stretches.ts';
import { inSlices } from '../recording/checkpoints.ts';
import { isAfter, isBefore } from '../recording/point.ts';
import { earliestKnown } from '../recording/range.ts';
import { knownUntil, type Recording } from '../recording/recording.ts';
import { touches, type Unknown, type UnknownCause } from '../recording/unknown.ts';
import type { Replay } from '../timeline/run.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import { gapEventOf } from '../timeline/unknown-events.ts';
import { Amendments } from './amendments.ts';
import { Cursor } from './cursor.ts';
import { FromJournal } from './from-journal.ts';
import { FromLog, momentOf } from './from-log.ts';
import { beginsEpoch, journalOf, lostByRestore, replacing, stretchesIn } from './plan.ts';
import { isTooThin, type Moment, type Question } from './question.ts';
import { stateAt } from './state-at.ts';
import { WallView } from './wall-view.ts';

/** Events in runs. A run from the journal is synchronous, because a promise for each event would double its cost. */
type Runs = AsyncGenerator<Iterable<TimelineEvent>, void, undefined>;

export class HistoryReader {
  readonly recording: Recording;
  readonly cursor: Cursor;
  /** The replays of the stretches that the journal lacks, and of the range's end. */
  readonly replays: Replay[] = [];
  /** The files of the journal that were read. */
  readonly filesRead = new Set<JournalFile>();
  /** The files that could not be used, also outside of the range. */
  readonly damagedFiles: DamagedFile[] = [];
  /** Whether `daysMax` has shortened the range. */
  hasEarlier = false;
  /** Whether {@link foldEnd} has failed because the log no longer has the end of the range. */
  lacksEnd = false;
  /** Null until the reading begins, for a timeline, and for a question that reads neither notes nor acknowledgements. */
  amendments: Amendments | null = null;
  readonly #fromJournal: FromJournal;
  readonly #view: WallView;
  #files: readonly JournalFile[] = [];

  constructor(recording: Recording, question: Question) {
    this.recording = recording;
    this.#view = new WallView(recording.clock);
    this.cursor = new Cursor(this.#view.question(question));
    this.#fromJournal = new FromJournal(recording, this.cursor);
  }

  /** The state after the last entry; null if it is unknown. */
  get state(): AlertingState | null {
    return this.moment?.state ?? null;
  }

  /** Like {@link state}, but with the pending and deferred alerts. */
  get moment(): Moment | null {
    return this.#view.moment(this.cursor.moment);
  }

  /** The unknown parts that overlap the range. */
  get unknown(): readonly Unknown[] {
    return this.cursor.unknown.map((part) => this.recording.clock.inWallTime(part));
  }

  /** The outages that overlap the range. The question must ask for `leader` events. */
  get outages(): readonly Outage[] {
    return this.cursor.outages.within(this.cursor.range, this.recording.clock);
  }

  /** Returns the outages of the range, and the outages that ended at most `marginMs` before it. Read the range first. */
  async outagesWithMargin(marginMs: number): Promise<readonly Outage[]> {
    const { first, outages, range } = this.cursor;
    const at = (first?.at ?? Infinity) - marginMs;
    for (const stretch of stretchesOf(this.#files)) {
      const { file, to, toAt } = stretch;
      if (file === null || toAt < at || to >= (first?.index ?? 0)) continue;
      if (beginsEpoch(stretch, this.#files)) outages.recoveries.push(stretch);
      // The file lies outside of the range, so its damage is not reported.
      const chunks = await loadChunks(file, (name) => name === 'events.leader').catch(() => []);
      for (const { events } of recordsIn(chunks)) outages.take(events);
    }
    return outages.within({ from: { kind: 'time', at }, to: range.to }, this.recording.clock);
  }

  /** Whether no unknown part reaches the end of the range. */
  get isEndKnown(): boolean {
    return this.unknown.every(({ to }) => (to ?? Infinity) < (this.cursor.last?.index ?? 0));
  }

  /** The first entry that was read. A replay begins at a snapshot, which may be before the range. */
  get firstRead(): EntryPosition {
    const { firstAt: at = 0, firstIndex: index = 0 } = this.replays[0]?.tally ?? {};
    const entry = (this.filesRead.size > 0 && this.cursor.first) || { index, at };
    return this.recording.clock.inWallTime(entry);
  }

  /** The last entry that was read. A replay also reads the first entry after a range that ends at a time. */
  get lastRead(): EntryPosition {
    return this.recording.clock.inWallTime(this.#lastRead);
  }

  get #lastRead(): EntryPosition {
    const { lastAt: at = 0, lastIndex: index = 0 } = this.replays.at(-1)?.tally ?? {};
    return (this.filesRead.size > 0 && this.cursor.last) || { index, at };
  }

  /** The time at which the range begins, or else the time of its first entry. */
  get beginsAt(): number {
    const {
      first,
      range: { from },
    } = this.cursor;
    return this.recording.clock.wallTimeOf(from?.kind === 'time' ? from.at : (first?.at ?? 0));
  }

  /** The time at which the range ends or the known history ends, whichever is earlier. */
  get endsAt(): number {
    return this.recording.clock.wallTimeOf(this.endsAtInLog);
  }

  /** Like {@link endsAt}, but in log time, as the state from {@link foldEnd} is. */
  get endsAtInLog(): number {
    const { to } = this.cursor.range;
    const times = [this.#lastRead, ...Array.from(this.filesRead, ({ reach }) => reach)];
    const lastAt = this.replays.at(-1)?.endedAt ?? 0;
    const endsWithEntry = to?.kind !== 'time' && this.#lastRead.at > 0;
    const recordedUntil = endsWithEntry
      ? this.#lastRead.at
      : Math.max(lastAt, ...times.map(({ at }) => at));
    if (to?.kind === 'index') return recordedUntil;
    return Math.min(to?.at ?? Infinity, knownUntil(this.recording, recordedUntil));
  }

  /** Returns false if the index of a stretch's file shows that the alert filter selects nothing there. */
  async maySelectIn({ file }: Stretch): Promise<boolean> {
    // Damage is reported when the stretch is read.
    const selected = file && (await this.#fromJournal.selectedIn(file).catch(() => null));
    return selected?.length !== 0;
  }

  labelsOf(fingerprint: string): Labels | undefined {
    return this.cursor.lookup?.labelsOf(fingerprint);
  }

  /** Returns the annex of the event that is being read. */
  annexOf(event: TimelineEvent): Annex | undefined {
    return this.recording.clock.inWallTime(this.cursor.lookup?.annexOf(this.#view.original(event)));
  }

  /** Passes each event of the range to `take`, in order. */
  async read(take: (event: TimelineEvent) => void): Promise<void> {
    for await (const events of this.runs()) for (const event of events) take(event);
  }

  /** Yields the events of the range in order. Read each run to its end before the next run. Call it only once. */
  async *runs(): Runs {
    for await (const inLogTime of this.#runsInLogTime()) {
      const events = this.#view.events(inLogTime);
      yield this.amendments?.withoutWithdrawn(events) ?? events;
    }
    const { last, question } = this.cursor;
    if (question.wantsLaterNotes !== true || this.amendments === null) return;
    const { amendments, beginsAt, endsAt } = this;
    const pages = amendments.lonePages.filter(
      ({ sentAt }) => sentAt >= beginsAt && sentAt <= endsAt,
    );
    yield [...amendments.notesOn(beginsAt, endsAt), ...pages]
      .filter(({ at, index }) => index > (last?.index ?? 0) && at >= endsAt)
      .filter((event) => question.alertFilter?.includes(event) !== false);
  }

  async *#runsInLogTime(): Runs {
    const { question } = this.cursor;
    const journal = question.journal ?? (await journalOf(this.recording, question.range.to));
    this.#files = journal.files;
    this.damagedFiles.push(...journal.damaged);
    const stretches = await this.#newestDays(stretchesIn(journal, question.range));
    const last = stretches.at(-1);
    const hasNotes = question.sections.has('events.noted') || question.sections.has('events.ack');
    if (hasNotes && question.isTimeline !== true)
      this.amendments =
        question.amendments ?? new Amendments(this.recording, journal, question.range);
    for (const stretch of stretches) {
      await this.amendments?.loadFor(stretch);
      if (beginsEpoch(stretch, journal.files)) this.cursor.outages.recoveries.push(stretch);
      const lost = await lostByRestore(stretch, journal.files);
      if (lost !== null) yield this.cursor.lose(lost, 'restored', question.wholeRange);
      yield* this.#read(stretch, stretch === last);
    }
    for (const part of this.recording.unrecorded) {
      if (part.cause !== 'member behind' || !touches(this.cursor.range, part)) continue;
      this.cursor.unknown.push(part);
      yield [gapEventOf(part)];
    }
    if (last !== undefined && this.replays.length === 0) yield this.#outsideOfRecords(last);
  }

  /**
   * Makes the state at the end of the range a whole state, with its series and with the newest texts of its alerts.
   * Returns null if the log does not have that state, or if the question is quick and the state would need a fold.
   */
  async foldEnd(): Promise<(StateView & { readonly state: KeptState }) | null> {
    const { cursor, recording } = this;
    const { isQuick, onProgress } = cursor.question;
    if (cursor.replay === null && cursor.moment !== null && isQuick !== true) {
      const index = cursor.last?.index ?? Infinity;
      const point =
        (cursor.last === null && cursor.range.to) || ({ kind: 'index', index } as const);
      const earliest = await earliestKnown(recording);
      const isInLog = earliest !== null && !isBefore(point, earliest.index, earliest.at);
      const found = isInLog ? await stateAt(recording, point, { onProgress }) : null;
      this.lacksEnd = found === null || (cursor.last !== null && found.index !== index);
      if (found === null || this.lacksEnd) return null;
      this.replays.push(found.replay);
      cursor.replay = found.replay;
      cursor.moment = momentOf(found.state);
      cursor.chain = found.replay.chain ?? '';
    }
    const { moment, replay } = cursor;
    const state = moment?.whole && replay?.keepEndOfRange();
    return replay && state ? { state, seriesId: (name) => replay.seriesId(name) } : null;
  }

  async #newestDays(stretches: readonly Stretch[]): Promise<readonly Stretch[]> {
    const { daysMax } = this.cursor.question;
    if (daysMax === undefined) return stretches;
    const days = new Set<string>();
    for (let i = stretches.length - 1; i >= 0; i--) {
      const stretch = stretches[i] as Stretch;
      const { file, to } = stretch;
      if (file === null || isThin(file.detail) || !(await this.maySelectIn(stretch))) continue;
      if (days.add(file.day).size <= daysMax) continue;
      this.hasEarlier = true;
      this.cursor.range = { ...this.cursor.range, from: { kind: 'index', index: to + 1 } };
      return stretches.slice(i + 1);
    }
    return stretches;
  }

  async *#read(stretch: Stretch, isLast: boolean): Runs {
    const { file, from } = stretch;
    this.cursor.question.onProgress(from);
    await this.recording.checkpoint?.();
    if (file !== null && !isTooThin(file, this.cursor.question))
      return yield* this.#readFile(stretch, file, isLast);
    const isInLog = await this.#isInLog(stretch);
    const rest = isInLog ? yield* this.#fold(stretch) : stretch;
    if (rest === null) return;
    let cause: UnknownCause = from === 1 ? 'before the journal' : 'entries missing';
    if (isInLog) cause = 'not in the journal yet';
    yield this.cursor.lose(rest, file === null ? cause : 'journal thinned');
    if (file !== null) yield* this.#readFile(rest, file, isLast);
  }

  /** Whether a fold of the log can tell more about a stretch than the journal does. */
  async #isInLog({ file, from, to }: Stretch): Promise<boolean> {
    const logFrom = this.recording.segments[0] ?? 1;
    if (logFrom === 1 || to === Infinity) return true;
    const stateFrom = ((await earliestKnown(this.recording))?.index ?? Infinity) + 1;
    if (file !== null) return from >= stateFrom;
    // Before its first snapshot, the log has only commands without their effects. No view waits for these.
    return to >= (this.cursor.question.isQuick === true ? stateFrom : logFrom);
  }

  /** Folds a stretch, and returns the part of it for which there was no time. */
  async *#fold(stretch: Stretch): AsyncGenerator<Iterable<TimelineEvent>, Stretch | null> {
    const fromLog = new FromLog(this.recording, this.cursor, stretch);
    this.replays.push(fromLog.replay);
    for await (const event of fromLog.events()) yield [event];
    return fromLog.rest;
  }

  async *#readFile(stretch: Stretch, file: JournalFile, isLast: boolean): Runs {
    let events: Iterable<TimelineEvent>;
    try {
      events = await this.#fromJournal.load(stretch, file, isLast);
    } catch (error) {
      // If the error was a cancellation, this throws it again.
      this.cursor.question.onProgress(stretch.from);
      await this.recording.checkpoint?.();
      this.damagedFiles.push(...[damageOf(file.path, error) ?? []].flat());
      this.#files = this.#files.filter((each) => each !== file);
      for (const each of replacing(stretch, this.#files)) yield* this.#read(each, isLast);
      return;
    }
    this.filesRead.add(file);
    yield* inSlices(events, this.recording.checkpoint);
  }

  /** Returns a gap event if the range ends before the cluster's first entry, or begins after the known history ends. */
  #outsideOfRecords(last: Stretch): readonly TimelineEvent[] {
    const { first, range, unknown } = this.cursor;
    const { from, to } = range;
    if (first !== null || unknown.length > 0 || to?.kind === 'index') return [];
    const nothing = { missingFrom: 0, missingTo: 0 };
    const { beganAt } = this.#fromJournal;
    if (from !== null && isAfter(from, last.to, knownUntil(this.recording, last.toAt))) {
      const bounds = { from: last.to + 1, fromAt: last.toAt, to: null, toAt: 0 };
      unknown.push({ cause: 'after the log', ...bounds, ...nothing });
    } else if (to !== null && to.at < beganAt) {
      const bounds = { from: 0, fromAt: 0, to: 0, toAt: beganAt - 1 };
      unknown.push({ cause: 'before the log', ...bounds, ...nothing });
    }
    return unknown.map(gapEventOf);
  }
}
