/**
 * Runs one replay: reads the log from a suitable start to the end of the range, folds it, verifies it against
 * snapshots, and yields the events of the timeline.
 *
 * Damage does not stop a replay. It becomes an event of the timeline, and the state is unknown until the next snapshot;
 * the recorded entries are still shown. Every unknown part of the range is reported.
 */

import type { Labels } from '#commands/labels.ts';
import type { SelectedEntry } from '#log/by-series/select.ts';
import type { LogEntry } from '#log/entry.ts';
import type { LogItem } from '#log/read-log.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { Alert, KeptState, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { PageHashes, rootOf } from '#storage/snapshots/root.ts';
import {
  Fold,
  type Folded,
  type FoldOptions,
  type PartialItem,
  type Tally,
} from '../recording/fold.ts';
import { isAfter, isBefore, type Range } from '../recording/point.ts';
import { Proof } from '../recording/proof.ts';
import {
  knownUntil,
  recordedState,
  type ManifestHead,
  type Recording,
} from '../recording/recording.ts';
import { touches, type Unknown } from '../recording/unknown.ts';
import type { AlertFilter } from './alert-filter.ts';
import { RecordedLookup } from './recorded-lookup.ts';
import type { TimelineEvent } from './timeline-event.ts';
import { Timeline } from './timeline.ts';
import { gapEventOf, isUnknownPart } from './unknown-events.ts';

/** A consumer that receives every state and entry of the replay, including the entries before the range. */
export interface Follower {
  /** Called with a state that was loaded from a snapshot. It is the state after the entry at `index`. */
  readonly begin: (from: {
    readonly index: number;
    readonly at: number;
    readonly state: KeptState;
  }) => void;
  /** Called with each entry that has commands. The entry's `before` and `after` are null if the state is unknown. */
  readonly entry: (folded: Folded) => void;
}

export interface ReplayOptions extends FoldOptions {
  readonly range: Range;
  readonly follower?: Follower;
  /** Called with each entry that has commands, and with its events before they are filtered. */
  readonly onEvents?: (folded: Folded, events: readonly TimelineEvent[]) => void;
  /** Called with the state before the first known entry of the range, and again after each unknown part. */
  readonly onStart?: (state: State, entry: { readonly index: number; readonly at: number }) => void;
  /**
   * Set this to false if the events of entries are not needed. During a storm of alerts, they cost more than the fold.
   */
  readonly hasEvents?: boolean;
  /** Widens a range of times by this much on both sides. Unknown parts that lie only in the margin are not reported. */
  readonly marginMs?: number;
  /** Selects the alerts whose events are shown. Null shows the whole timeline. */
  readonly alertFilter: AlertFilter | null;
  /** Called before each entry, because one entry of a burst can take a second. */
  readonly onProgress: (index: number) => void;
}

export class Replay {
  readonly proof: Proof;
  /** Descriptions of the parts of the log or the snapshots that are damaged or have a newer format. */
  readonly damages: string[];
  /** Descriptions of intact entries that this build cannot fold. */
  readonly unreadable: string[] = [];
  /**
   * Describes an incomplete write at the end of the log, which is in progress or was cut off by a crash. Null if there
   * is none.
   */
  tail: string | null = null;
  /** The indexes of the snapshots from which a state was loaded, at the start or after missing entries. */
  readonly resumedAt: number[] = [];
  /** The number of entries in the range. */
  entriesInRange = 0;
  /** The number of events in unknown parts that may or may not concern the selected alerts. */
  possiblyMatching = 0;
  /** The first election after the range, if the replay has read it. The range may end in the outage before it. */
  leaderAfterRange: TimelineEvent | null = null;
  readonly #unknown: Unknown[] = [];
  readonly #recording: Recording;
  readonly #options: ReplayOptions;
  /** The range including its margin. This is the part of the log whose events are yielded. */
  readonly #range: Range;
  readonly #fold: Fold;
  readonly #timeline = new Timeline();
  readonly #hashes = new PageHashes();
  /** After missing entries, the snapshot to continue from once its index is reached. */
  #ahead: Ahead | null = null;
  /** Resolves ids while the state is unknown. Null while the state is known. */
  #lookup: RecordedLookup | null = null;
  /** The state before the last entry. */
  #before: State | null = null;
  /** The state at the end of the range, once an entry after the range has been folded. Null if it is unknown. */
  #endOfRange: KeptState | null | undefined;
  /** Whether `onStart` has been called since the state last became known. */
  #hasStarted = false;
  #chain: Uint8Array | null = null;
  /** The time of the snapshot with which the replay began. */
  #resumedAt: number | null = null;
  /** The index at which reading met damage. Null again once a later entry has been read. */
  #damagedAt: number | null = null;

  constructor(recording: Recording, options: ReplayOptions) {
    this.#recording = recording;
    this.#fold = new Fold({
      partialLog: options.partialLog,
      beforeEntry: (index, at, keep) => {
        const { to } = options.range;
        if (this.#endOfRange === undefined && to !== null && isBefore(to, index, at))
          this.#endOfRange = keep();
        options.beforeEntry?.(index, at, keep);
      },
    });
    const { exportedFrom } = recording;
    // An export has nothing before its first entry, so by default the range starts there, and no missing part is
    // reported.
    const from = exportedFrom === null ? null : ({ kind: 'index', index: exportedFrom } as const);
    const range = { ...options.range, from: options.range.from ?? from };
    this.#options = { ...options, range };
    this.#range = widenRange(range, options.marginMs ?? 0);
    this.damages = [...recording.problems];
    this.proof = new Proof(recording, this.#hashes, { index: 0, state: INITIAL_STATE });
  }

  get tally(): Tally {
    return this.#fold.tally;
  }

  /** The first index of the log's first segment. */
  get logFrom(): number {
    return this.#recording.segments[0] ?? 1;
  }

  /** Sentences about data that one of several directories lacked and another supplied. */
  get healed(): ReadonlySet<string> {
    return this.#recording.healed;
  }

  /** The time of the starting snapshot, or else of the first entry; 0 if nothing was read. */
  get beganAt(): number {
    return this.#resumedAt ?? this.tally.firstAt;
  }

  /**
   * The time from which the state is known. It is later than {@link beganAt} if a compacted log begins before its first
   * snapshot.
   */
  get knownAt(): number {
    const cut = this.#unknown.find(({ cause, from }) => cause === 'before the log' && from > 0);
    return Math.max(this.beganAt, cut?.toAt ?? 0);
  }

  /** The time of the last entry that was reached; 0 if nothing was read. */
  get endedAt(): number {
    return Math.max(this.tally.lastAt, this.#resumedAt ?? 0);
  }

  /** The unknown parts that overlap the range. */
  get unknown(): readonly Unknown[] {
    return this.#unknown.filter((each) => touches(this.#options.range, each));
  }

  /** All unknown parts that were found, including parts in the margin of the range, and its {@link unrecorded} times. */
  get unknownOfAll(): readonly Unknown[] {
    return [...this.#unknown, ...this.unrecorded];
  }

  /** The times in the range that the log has not recorded. No event of the replay reports them. */
  get unrecorded(): readonly Unknown[] {
    return this.#recording.unrecorded.filter((each) => touches(this.#options.range, each));
  }

  /** The state after the last entry; null if it is unknown. */
  get state(): State | null {
    return this.#fold.state;
  }

  /** Like {@link state}, but no later entry changes the result. */
  keep(): KeptState | null {
    return this.#fold.keep();
  }

  /** Like {@link keep}, but without the entries after the range. The replay folds one to learn that a time has passed. */
  keepEndOfRange(): KeptState | null {
    return this.#endOfRange === undefined ? this.keep() : this.#endOfRange;
  }

  /** Returns an alert that an event of the last entry mentions, even if that entry removed the alert. */
  alertOf(fingerprint: string): Alert | undefined {
    const find = (state: State | null) => (state ? get(state.alerts, fingerprint) : undefined);
    return find(this.state) ?? find(this.#before);
  }

  /** Returns the labels of such an alert. They may be known even if the state is unknown. */
  labelsOf(fingerprint: string): Labels | undefined {
    return this.alertOf(fingerprint)?.labels ?? this.#lookup?.labelsOf(fingerprint);
  }

  /** Returns the id of a series after the last entry, or -1. */
  seriesId(name: string): number {
    return this.#fold.seriesId(name);
  }

  /** The SHA-256 root hash of the state after the last entry, in hex; null if the state is unknown. */
  get root(): string | null {
    const state = this.keep();
    return state === null ? null : rootOf(state, this.#hashes);
  }

  /** The log's hash chain at the last entry, in hex; null before the first entry, and after a partial entry. */
  get chain(): string | null {
    return this.#chain === null ? null : Buffer.from(this.#chain).toString('hex');
  }

  /** The state before the most recent entry. Null if it is not known. */
  get stateBefore(): State | null {
    return this.#before;
  }

  /** The filter for the alerts that are shown; null if all are shown. */
  get alertFilter(): AlertFilter | null {
    return this.#options.alertFilter;
  }

  /** Yields the timeline events of the range, in order. Call it only once. */
  async *events(): AsyncGenerator<TimelineEvent, void, undefined> {
    yield* this.#filter(await this.#begin());
    const { to } = this.#range;
    const range = {
      from: Math.max(1, this.#fold.nextIndex - 1),
      ...(to?.kind === 'index' ? { to: to.index } : {}),
    };
    for await (const item of (this.#options.partialLog ?? this.#recording).read(range)) {
      if (this.#isOver()) break;
      yield* this.#filter(await this.#eventsOf(item));
    }
    yield* this.#filter(this.#isOver() ? this.#beforeAll() : this.#end());
  }

  *#filter(events: readonly TimelineEvent[]): Generator<TimelineEvent> {
    for (const event of events) {
      if (this.#isWanted(event)) yield event;
      else if (event.what === 'leader' && this.#isOver()) this.leaderAfterRange = event;
    }
  }

  /**
   * Starts from the newest snapshot before the range, or else from the first entry. If the range has an open start, the
   * replay starts as early as possible, so that it verifies the whole log.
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
    return this.logFrom > 1 ? this.#onMissing(this.logFrom, 'before the log') : NONE;
  }

  /**
   * Called when the log ends before the range does. Returns a gap event if later entries should exist, or if the whole
   * range lies after the log.
   */
  #end(): readonly TimelineEvent[] {
    const { from } = this.#options.range;
    const { to } = this.#range;
    const last = this.#fold.nextIndex - 1;
    const afterLast = { from: last + 1, fromAt: this.endedAt };
    if (to?.kind === 'index') {
      // The log has the last index of the range, but reading stopped before it. So entries are missing.
      const hole = { to: null, toAt: 0, missingFrom: last + 1, missingTo: to.index };
      return this.#markUnknown({ ...afterLast, cause: 'entries missing', ...hole });
    }
    const newest = this.#recording.manifests.at(-1);
    if (newest !== undefined && newest.index > last) {
      const { index, at } = newest;
      const lost = { to: index, toAt: at, missingFrom: last + 1, missingTo: index };
      return this.#markUnknown({ ...afterLast, cause: 'entries missing', ...lost });
    }
    if (this.#damagedAt !== null && this.#damagedAt > last) {
      const lost = { to: null, toAt: 0, missingFrom: last + 1, missingTo: null };
      return this.#markUnknown({ ...afterLast, cause: 'entries missing', ...lost });
    }
    if (from === null || !isAfter(from, last, knownUntil(this.#recording, this.endedAt)))
      return NONE;
    const nothing = { to: null, toAt: 0, missingFrom: 0, missingTo: 0 };
    return this.#markUnknown({ ...afterLast, cause: 'after the log', ...nothing });
  }

  /** Returns a gap event if the range ends before the first entry of the cluster. */
  #beforeAll(): readonly TimelineEvent[] {
    const { to } = this.#options.range;
    const { firstAt } = this.tally;
    if (this.logFrom > 1 || to?.kind !== 'time' || to.at >= firstAt) return NONE;
    if (this.#resumedAt !== null) return NONE;
    const nothing = { from: 0, fromAt: 0, missingFrom: 0, missingTo: 0 };
    return this.#markUnknown({ cause: 'before the log', ...nothing, to: 0, toAt: firstAt - 1 });
  }

  #markUnknown(unknown: Unknown): readonly TimelineEvent[] {
    this.#unknown.push(unknown);
    return touches(this.#options.range, unknown) ? [gapEventOf(unknown)] : NONE;
  }

  async #stateOf(manifest: ManifestHead): Promise<KeptState | null> {
    const state = await recordedState(this.#recording, manifest, this.#hashes);
    if (typeof state !== 'string') return state;
    if (!this.damages.includes(state)) this.damages.push(state);
    return null;
  }

  #resumeFrom({ index, at }: ManifestHead, state: KeptState): void {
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
    // The filter learns from every event, so it must also see the events outside the range.
    const isIncluded = alertFilter === null || alertFilter.includes(event);
    // An unknown part is an interval, not a point. `#markUnknown` has already checked that it overlaps the range.
    if (!isUnknownPart(event) && !isInRange(this.#range, event.index, event.at)) return false;
    if (isIncluded || event.effectUnknown !== true) return isIncluded;
    const verdict = alertFilter.classifyRecorded(event, (key) => this.labelsOf(key));
    if (verdict === 'maybe') this.possiblyMatching++;
    return verdict !== 'no';
  }

  async #eventsOf(item: LogItem | PartialItem): Promise<readonly TimelineEvent[]> {
    switch (item.kind) {
      case 'entry':
        return this.#entry(item.entry, item.chain);
      case 'partial':
        this.#chain = null;
        this.#options.onProgress(item.entry.index);
        return this.#foldEntry(item.entry);
      case 'damage': {
        const { file, offset, what } = item.damage;
        const position = { index: item.damage.index, at: this.tally.lastAt };
        this.#damagedAt = item.damage.index;
        const damage = `${this.#recording.logFolder}/${file} at byte ${offset}: ${what}`;
        if (this.damages.at(-1) === damage) return NONE;
        this.damages.push(damage);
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
    this.#options.onProgress(index);
    const isFolded = index < this.#fold.nextIndex;
    const before =
      index > this.#fold.nextIndex ? await this.#onMissing(index, 'entries missing') : NONE;
    const events = isFolded ? NONE : await this.#foldEntry(entry);
    if (isInRange(this.#options.range, index, this.tally.lastAt)) this.entriesInRange++;
    if (index >= this.proof.nextIndex) {
      await this.proof.check(index, isFolded ? null : this.keep(), chain);
    }
    const after = index === this.#ahead?.manifest.index ? this.#resume(this.#ahead) : NONE;
    return before === NONE && after === NONE ? events : [...before, ...events, ...after];
  }

  async #foldEntry(entry: SelectedEntry): Promise<readonly TimelineEvent[]> {
    let folded: Folded | null;
    try {
      folded = this.#fold.entry(entry);
    } catch (error) {
      return this.#onUnreadable(entry, (error as Error).message);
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
    const events = hasEvents ? this.#eventsOfEntry(folded) : NONE;
    this.#options.onEvents?.(folded, events);
    return events;
  }

  #eventsOfEntry(folded: Folded): readonly TimelineEvent[] {
    // Do this before the range too, because an attempt inside the range may belong to an earlier decision.
    if (this.#lookup !== null) return this.#lookup.completed(folded, this.#timeline.events(folded));
    if (!this.#isBefore(folded)) return this.#timeline.events(folded);
    this.#timeline.pass(folded);
    return NONE;
  }

  /** Returns whether an entry's events can be skipped, because the range begins after the entry. */
  #isBefore({ batch, index }: Folded): boolean {
    const { from } = this.#range;
    // An alert filter needs all events from the start, so nothing is skipped if there is a filter.
    return this.#options.alertFilter === null && from !== null && isAfter(from, index, batch.at);
  }

  async #onUnreadable(
    { index }: SelectedEntry,
    problem: string,
  ): Promise<readonly TimelineEvent[]> {
    this.unreadable.push(`entry ${index} cannot be folded: ${problem}`);
    this.#invalidate(index);
    await this.#lookAhead(index + 1);
    const position = { index, at: this.tally.lastAt };
    const nothing = { missingFrom: 0, missingTo: 0 };
    return [
      { ...position, what: 'unreadable', problem },
      ...this.#markUnknown({ ...this.#until(index), cause: 'entry unreadable', ...nothing }),
    ];
  }

  /** Handles missing entries before `index`. The state is unknown until the next snapshot. */
  async #onMissing(
    index: number,
    cause: 'before the log' | 'entries missing',
  ): Promise<readonly TimelineEvent[]> {
    const { nextIndex } = this.#fold;
    this.#invalidate(index - 1);
    await this.#lookAhead(index - 1);
    const missing = { missingFrom: nextIndex, missingTo: index - 1 };
    const gap = this.#markUnknown({ ...this.#until(nextIndex), cause, ...missing });
    const taken = this.#ahead?.manifest.index === index - 1 ? this.#resume(this.#ahead) : NONE;
    return [...gap, ...taken];
  }

  /** Marks the state as unknown. The next entry expected is the one after `index`. */
  #invalidate(index: number): void {
    this.#fold.invalidate(index);
    this.#timeline.invalidate();
    this.proof.invalidate();
  }

  /** Returns the bounds of an unknown part that begins at the index `from` and ends at the next snapshot. */
  #until(from: number): Pick<Unknown, 'from' | 'fromAt' | 'to' | 'toAt'> {
    const to = this.#ahead?.manifest ?? null;
    return { from, fromAt: this.endedAt, to: to?.index ?? null, toAt: to?.at ?? 0 };
  }

  /** Finds the first readable snapshot at or after `index`, from which the fold can continue. */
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

function widenRange({ from, to }: Range, marginMs: number): Range {
  return {
    from: from?.kind === 'time' ? { ...from, at: from.at - marginMs } : from,
    to: to?.kind === 'time' ? { ...to, at: to.at + marginMs } : to,
  };
}

interface Ahead {
  readonly manifest: ManifestHead;
  readonly state: KeptState;
}
