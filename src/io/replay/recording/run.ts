/**
 * One replay: reads the log from a good beginning to the end of the range, folds it, proves it, and
 * returns the timeline events.
 *
 * Promise: damage does not end a replay. It is an event of the timeline, and the state after it
 * comes from the next snapshot or is unknown; the recorded entries are shown in either case.
 * Whatever of the range is not known is named.
 */

import type { Labels } from '../../../commands/labels.ts';
import type { LogEntry } from '../../../log/entry.ts';
import type { LogItem } from '../../../log/read-log.ts';
import { INITIAL_STATE } from '../../../projections/initial.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { PageHashes, rootOf } from '../../snapshots/root.ts';
import { Fold, type Folded, type Tally } from './fold.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import { isAfter, isBefore, type Range } from './point.ts';
import { Proof } from './proof.ts';
import { RecordedLookup } from './recorded-lookup.ts';
import { recordedState, type ManifestHead, type Recording } from './recording.ts';
import type { AlertFilter } from '../timeline/alert-filter.ts';
import { Timeline } from '../timeline/timeline.ts';
import { touches, type Unknown } from './unknown.ts';

/** A consumer that gets every state and entry of the replay, also those before its range. */
export interface Follower {
  /** A state that was taken from a snapshot, after the entry at `index`. */
  readonly begin: (from: {
    readonly index: number;
    readonly at: number;
    readonly state: State;
  }) => void;
  /** Its states are null where they are not known. */
  readonly entry: (folded: Folded) => void;
}

export interface ReplayOptions {
  readonly range: Range;
  readonly follower?: Follower;
  /**
   * Called with the state before the first known entry of the range, and before the first one after each part
   * that is not known.
   */
  readonly onStart?: (state: State, entry: { readonly index: number; readonly at: number }) => void;
  /** False when the events of entries are not needed; in a storm they cost more than the fold. */
  readonly hasEvents?: boolean;
  /** So many milliseconds around a range of times are given, too; what is unknown there is not named. */
  readonly marginMs?: number;
  /** Null shows the whole timeline. */
  readonly alertFilter: AlertFilter | null;
  /** Called now and then with the index that has been reached. */
  readonly onProgress: (index: number) => void;
}

/** How often progress is shown: often enough for the eye, too seldom to cost anything. */
const PROGRESS_ENTRIES = 64;

export class Replay {
  readonly proof: Proof;
  /** What is damaged or of a newer format, in the log or in the snapshots. */
  readonly damages: string[];
  /** Intact entries that this build cannot read. */
  readonly unreadable: string[] = [];
  /** The end of the log as it was found: being written just now, or cut off by a crash. */
  tail: string | null = null;
  /** Indexes of the snapshots from which the state was taken: at the beginning, or behind a hole. */
  readonly resumedAt: number[] = [];
  /** Entries that lie in the range. */
  entriesInRange = 0;
  /** Recorded where the state is unknown, so that it is open whether they concern the alert. */
  possiblyMatching = 0;
  readonly #unknown: Unknown[] = [];
  readonly #recording: Recording;
  readonly #options: ReplayOptions;
  /** The range with its margin: what is read and given. */
  readonly #range: Range;
  readonly #fold = new Fold();
  readonly #timeline = new Timeline();
  readonly #hashes = new PageHashes();
  /** The snapshot to take up when its index is reached, after entries were missing. */
  #ahead: Ahead | null = null;
  /** Null while the state is known. */
  #lookup: RecordedLookup | null = null;
  /** The state before the last entry. */
  #before: State | null = null;
  /** Whether `onStart` has got the state that is being folded. */
  #hasStarted = false;
  #chain: Uint8Array | null = null;
  /** The time of the snapshot with which the replay began. */
  #resumedAt: number | null = null;
  /** Where reading stopped because something is damaged; null once an entry has followed. */
  #damagedAt: number | null = null;

  constructor(recording: Recording, options: ReplayOptions) {
    this.#recording = recording;
    const { exportedFrom } = recording;
    // All of an export is what lies in it, and not what lies before it.
    const from = exportedFrom === null ? null : ({ kind: 'index', index: exportedFrom } as const);
    const range = { ...options.range, from: options.range.from ?? from };
    this.#options = { ...options, range };
    this.#range = widened(range, options.marginMs ?? 0);
    this.damages = [...recording.problems];
    this.proof = new Proof(recording, this.#hashes, { index: 0, state: INITIAL_STATE });
  }

  get tally(): Tally {
    return this.#fold.tally;
  }

  /** The first index that the log can hold. */
  get logFrom(): number {
    return this.#recording.segments[0] ?? 1;
  }

  /** What one of several directories lacked and another one had, as sentences. */
  get healed(): ReadonlySet<string> {
    return this.#recording.healed;
  }

  /** The time of the first thing known; 0 where there is nothing. */
  get beganAt(): number {
    return this.#resumedAt ?? this.tally.firstAt;
  }

  /** The time from which the state is known: later than {@link beganAt} where the log begins before its first snapshot. */
  get knownAt(): number {
    const cut = this.#unknown.find(({ cause, from }) => cause === 'before the log' && from > 0);
    return Math.max(this.beganAt, cut?.toAt ?? 0);
  }

  /** The time of the last entry that was reached; 0 where there is nothing. */
  get endedAt(): number {
    return Math.max(this.tally.lastAt, this.#resumedAt ?? 0);
  }

  /** What of the range is not known. */
  get unknown(): readonly Unknown[] {
    return this.#unknown.filter((each) => touches(this.#options.range, each));
  }

  /** What is not known of all that was read, the margin of the range included. */
  get unknownOfAll(): readonly Unknown[] {
    return this.#unknown;
  }

  /** The state after the last entry; null where it is not known. */
  get state(): State | null {
    return this.#fold.state;
  }

  /** The labels of an alert that an event of the last entry names, also of one that the entry removed. */
  labelsOf(fingerprint: string): Labels | undefined {
    for (const state of [this.state, this.#before]) {
      const alert = state === null ? undefined : get(state.alerts, fingerprint);
      if (alert !== undefined) return alert.labels;
    }
    return this.#lookup?.labelsOf(fingerprint);
  }

  /** The id of a series after the last entry, or -1. */
  seriesId(name: string): number {
    return this.#fold.seriesId(name);
  }

  /** Hex SHA-256 of the state after the last entry; null where the state is not known. */
  get root(): string | null {
    const { state } = this.#fold;
    return state === null ? null : rootOf(state, this.#hashes);
  }

  /** The hash of the log's chain at the last entry, in hex; null before the first. */
  get chain(): string | null {
    return this.#chain === null ? null : Buffer.from(this.#chain).toString('hex');
  }

  /** Which alerts are shown; null for all. */
  get alertFilter(): AlertFilter | null {
    return this.#options.alertFilter;
  }

  /** The timeline events of the range, in order; to be read once. */
  async *events(): AsyncGenerator<TimelineEvent, void, undefined> {
    yield* this.#wanted(await this.#begin());
    const { to } = this.#range;
    const range = {
      from: Math.max(1, this.#fold.nextIndex - 1),
      ...(to?.kind === 'index' ? { to: to.index } : {}),
    };
    for await (const item of this.#recording.read(range)) {
      if (this.#isOver()) break;
      yield* this.#wanted(await this.#eventsOf(item));
    }
    yield* this.#wanted(this.#isOver() ? this.#beforeAll() : this.#end());
  }

  *#wanted(events: readonly TimelineEvent[]): Generator<TimelineEvent> {
    for (const event of events) if (this.#isWanted(event)) yield event;
  }

  /**
   * Begins with the newest snapshot before the range, or with the first entry. Without a beginning
   * of its range a replay proves all there is, so it begins as early as it can.
   */
  async #begin(): Promise<readonly TimelineEvent[]> {
    const { from } = this.#range;
    const usable =
      from === null
        ? []
        : this.#recording.manifests.filter(
            ({ index, at }) => index >= this.logFrom - 1 && isAfter(from, index, at),
          );
    for (const manifest of usable.toReversed()) {
      const state = await this.#stateOf(manifest);
      if (state === null) continue;
      this.#resumeFrom(manifest, state);
      return NONE;
    }
    return this.logFrom > 1 ? this.#missing(this.logFrom, 'before the log') : NONE;
  }

  /** Called where nothing more can be read: what should be there behind that, and is not. */
  #end(): readonly TimelineEvent[] {
    const { from } = this.#options.range;
    const { to } = this.#range;
    const last = this.#fold.nextIndex - 1;
    const behind = { from: last + 1, fromAt: this.endedAt };
    if (to?.kind === 'index') {
      // It stopped before the end of the range, which lies within the log: that is a hole.
      const hole = { to: null, toAt: 0, missingFrom: last + 1, missingTo: to.index };
      return this.#invalidates({ ...behind, cause: 'entries missing', ...hole });
    }
    const newest = this.#recording.manifests.at(-1);
    if (newest !== undefined && newest.index > last) {
      const { index, at } = newest;
      const lost = { to: index, toAt: at, missingFrom: last + 1, missingTo: index };
      return this.#invalidates({ ...behind, cause: 'entries missing', ...lost });
    }
    if (this.#damagedAt !== null && this.#damagedAt > last) {
      const lost = { to: null, toAt: 0, missingFrom: last + 1, missingTo: null };
      return this.#invalidates({ ...behind, cause: 'entries missing', ...lost });
    }
    if (from === null || !isAfter(from, last, this.endedAt)) return NONE;
    const nothing = { to: null, toAt: 0, missingFrom: 0, missingTo: 0 };
    return this.#invalidates({ ...behind, cause: 'after the log', ...nothing });
  }

  /** A range that ends before the first entry of the cluster: nothing is recorded of it. */
  #beforeAll(): readonly TimelineEvent[] {
    const { to } = this.#options.range;
    const { firstAt } = this.tally;
    if (this.logFrom > 1 || to?.kind !== 'time' || to.at >= firstAt) return NONE;
    if (this.#resumedAt !== null) return NONE;
    const nothing = { from: 0, fromAt: 0, missingFrom: 0, missingTo: 0 };
    return this.#invalidates({ cause: 'before the log', ...nothing, to: 0, toAt: firstAt - 1 });
  }

  #invalidates(unknown: Unknown): readonly TimelineEvent[] {
    this.#unknown.push(unknown);
    if (!touches(this.#options.range, unknown)) return NONE;
    const { cause, from, fromAt, to, toAt, missingFrom, missingTo } = unknown;
    const known = { knownFrom: to === null ? null : to + 1, knownAt: toAt };
    const missing = { missingFrom, missingTo, quietMs: 0 };
    return [{ index: from, at: fromAt, what: 'gap', cause, ...missing, ...known }];
  }

  async #stateOf(manifest: ManifestHead): Promise<State | null> {
    const state = await recordedState(this.#recording, manifest, this.#hashes);
    if (typeof state !== 'string') return state;
    if (!this.damages.includes(state)) this.damages.push(state);
    return null;
  }

  #resumeFrom({ index, at }: ManifestHead, state: State): void {
    this.resumedAt.push(index);
    if (this.tally.entries === 0) this.#resumedAt = at;
    this.#lookup = null;
    this.#hasStarted = false;
    this.#fold.resumeFrom(index, state);
    this.#timeline.begin(state, at);
    this.proof.resumeFrom(index, state);
    this.#options.alertFilter?.begin(state);
    this.#options.follower?.begin({ index, at, state });
  }

  #isOver(): boolean {
    const { to } = this.#range;
    if (to === null) return false;
    return to.kind === 'time' ? this.tally.lastAt > to.at : this.#fold.nextIndex > to.index;
  }

  #isWanted(event: TimelineEvent): boolean {
    const { alertFilter } = this.#options;
    // The filter needs all events from the beginning, whatever is printed.
    const isIncluded = alertFilter === null || alertFilter.includes(event);
    // A gap of the state is no point: it was asked whether it touches the range.
    const isGap = event.what === 'gap' && event.cause !== 'nobody listened';
    if (!isGap && !isInRange(this.#range, event.index, event.at)) return false;
    if (isIncluded || event.effectUnknown !== true) return isIncluded;
    const verdict = alertFilter.judgeRecorded(event, (key) => this.labelsOf(key));
    if (verdict === 'maybe') this.possiblyMatching++;
    return verdict !== 'no';
  }

  async #eventsOf(item: LogItem): Promise<readonly TimelineEvent[]> {
    switch (item.kind) {
      case 'entry':
        return this.#entry(item.entry, item.chain);
      case 'damage': {
        const { file, offset, what } = item.damage;
        const position = { index: item.damage.index, at: this.tally.lastAt };
        this.#damagedAt = item.damage.index;
        this.damages.push(`${this.#recording.logFolder}/${file} at byte ${offset}: ${what}`);
        return [{ ...position, what: 'damage', file, offset, problem: what }];
      }
      case 'tail':
        this.tail = `${item.file} ends in an incomplete write of ${item.bytes} bytes at ${item.offset}`;
        return NONE;
    }
  }

  async #entry(entry: LogEntry, chain: Uint8Array): Promise<readonly TimelineEvent[]> {
    const { index } = entry;
    this.#chain = chain.slice();
    this.#damagedAt = null;
    if (index % PROGRESS_ENTRIES === 0) this.#options.onProgress(index);
    const isFolded = index < this.#fold.nextIndex;
    const before =
      index > this.#fold.nextIndex ? await this.#missing(index, 'entries missing') : NONE;
    const events = isFolded ? NONE : await this.#folded(entry);
    if (isInRange(this.#options.range, index, this.tally.lastAt)) this.entriesInRange++;
    if (index >= this.proof.nextIndex) {
      await this.proof.check(index, isFolded ? null : this.#fold.state, chain);
    }
    const after = index === this.#ahead?.manifest.index ? this.#resume(this.#ahead) : NONE;
    return before === NONE && after === NONE ? events : [...before, ...events, ...after];
  }

  async #folded(entry: LogEntry): Promise<readonly TimelineEvent[]> {
    let folded: Folded | null;
    try {
      folded = this.#fold.entry(entry);
    } catch (error) {
      return this.#unreadable(entry, (error as Error).message);
    }
    if (folded === null) return NONE;
    const { follower, hasEvents = true, onStart } = this.#options;
    const { batch, before, index } = folded;
    this.#before = before;
    if (!this.#hasStarted && before !== null && isInRange(this.#range, index, batch.at)) {
      this.#hasStarted = true;
      onStart?.(before, { index, at: batch.at });
    }
    follower?.entry(folded);
    if (!hasEvents) return NONE;
    // Also before the range: an attempt in it may be of an earlier decision.
    if (this.#lookup !== null) return this.#lookup.completed(folded, this.#timeline.events(folded));
    if (!this.#isBefore(folded)) return this.#timeline.events(folded);
    this.#timeline.pass(folded);
    return NONE;
  }

  /** Whether the events of an entry are not shown, because the range begins after it. */
  #isBefore({ batch, index }: Folded): boolean {
    const { from } = this.#range;
    // The filter needs all events from the beginning.
    return this.#options.alertFilter === null && from !== null && isAfter(from, index, batch.at);
  }

  async #unreadable({ index }: LogEntry, problem: string): Promise<readonly TimelineEvent[]> {
    this.unreadable.push(`entry ${index} cannot be folded: ${problem}`);
    this.#invalidate(index);
    await this.#lookAhead(index + 1);
    const position = { index, at: this.tally.lastAt };
    const nothing = { missingFrom: 0, missingTo: 0 };
    return [
      { ...position, what: 'unreadable', problem },
      ...this.#invalidates({ ...this.#until(index), cause: 'entry unreadable', ...nothing }),
    ];
  }

  /** The entries before `index` are not there: the state is unknown until a snapshot is reached. */
  async #missing(
    index: number,
    cause: 'before the log' | 'entries missing',
  ): Promise<readonly TimelineEvent[]> {
    const { nextIndex } = this.#fold;
    this.#invalidate(index - 1);
    await this.#lookAhead(index - 1);
    const missing = { missingFrom: nextIndex, missingTo: index - 1 };
    const gap = this.#invalidates({ ...this.#until(nextIndex), cause, ...missing });
    const taken = this.#ahead?.manifest.index === index - 1 ? this.#resume(this.#ahead) : NONE;
    return [...gap, ...taken];
  }

  /** The state is not known any more, and the next entry is the one behind `index`. */
  #invalidate(index: number): void {
    this.#fold.invalidate(index);
    this.#timeline.invalidate();
    this.proof.invalidate();
  }

  /** A stretch that begins at an entry, and ends at the snapshot ahead. */
  #until(from: number): Pick<Unknown, 'from' | 'fromAt' | 'to' | 'toAt'> {
    const to = this.#ahead?.manifest ?? null;
    return { from, fromAt: this.endedAt, to: to?.index ?? null, toAt: to?.at ?? 0 };
  }

  /** Finds the first snapshot from which the fold can go on: one at `index` or later. */
  async #lookAhead(index: number): Promise<void> {
    this.#ahead = null;
    for (const manifest of this.#recording.manifests) {
      if (manifest.index < index) continue;
      const state = await this.#stateOf(manifest);
      if (state === null) continue;
      this.#ahead = { manifest, state };
      this.#options.alertFilter?.foresee(state);
      break;
    }
    this.#lookup = new RecordedLookup(this.#ahead?.state ?? null);
  }

  #resume({ manifest, state }: Ahead): readonly TimelineEvent[] {
    this.#ahead = null;
    this.#resumeFrom(manifest, state);
    const { index, at, root } = manifest;
    return [{ index, at, what: 'snapshot', root }];
  }
}

const NONE: readonly TimelineEvent[] = [];

/** Whether an entry lies in a range. */
export function isInRange({ from, to }: Range, index: number, at: number): boolean {
  if (from !== null && isAfter(from, index, at)) return false;
  return to === null || !isBefore(to, index, at);
}

function widened({ from, to }: Range, marginMs: number): Range {
  return {
    from: from?.kind === 'time' ? { ...from, at: from.at - marginMs } : from,
    to: to?.kind === 'time' ? { ...to, at: to.at + marginMs } : to,
  };
}

interface Ahead {
  readonly manifest: ManifestHead;
  readonly state: State;
}
