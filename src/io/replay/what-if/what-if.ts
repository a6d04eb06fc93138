/**
 * Runs a what-if over a recording: folds the log once as it was (A) and once with a change (B), and compares the
 * notifications.
 *
 * Without the change, B must reproduce the recorded states and decisions exactly. Each run checks this against the
 * snapshots that it passes. If the check fails, {@link WhatIf.fault} says why, and no result may be shown. A
 * run that leaves out quiet series checks only the firings, and the decisions before the change applies.
 */

import type { Batch } from '#commands/command.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { waitsUntil } from '#service/queries/why-not/blocker.ts';
import { firstBlocker, type WhyNotQuery } from '#service/queries/why-not/first-blocker.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { KeptState, State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';
import { PageHashes, rootOf } from '#storage/snapshots/root.ts';
import type { StateView } from '#views/sources/source.ts';
import type { Span } from '../messages/message.ts';
import type { Folded } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';
import type { AlertFilter } from '../timeline/alert-filter.ts';
import type { Replay } from '../timeline/run.ts';
import { NO_CHANGE, type LogPosition } from './change.ts';
import { changeOf, type RequestedChange } from './changes.ts';
import { delivering } from './outcome-models.ts';
import type { QuietSeries } from './quiet-series/quiet-series.ts';
import type { RecordedReceivers } from './receivers.ts';
import { Deferrals, type DeferredInB } from './results/deferrals.ts';
import { differencesOf, type Differences } from './results/differences.ts';
import { Episodes } from './results/episodes.ts';
import {
  isCarried,
  Messages,
  type EntryOfSide,
  type WhatIfMessage,
  type Owed,
} from './results/messages.ts';
import { rolesBetween } from './results/new-integrations.ts';
import type { EarlyAnswers, TimedAnswer } from './second-fold/answers.ts';
import { unrecordedRules } from './second-fold/evaluations.ts';
import { ineffectiveSettings } from './second-fold/intakes.ts';
import { SecondFold, type FirstDifference, type OwnEntry } from './second-fold/second-fold.ts';
import { SharedReplay } from './shared-replay.ts';

export interface WhatIfOptions {
  readonly wanted: readonly RequestedChange[];
  /** The range in epoch milliseconds. Use -Infinity and Infinity for the whole log. */
  readonly from: number;
  readonly to: number;
  /** B starts this many milliseconds before the range. Messages from that time are not compared. */
  readonly warmUpMs: number;
  /** Messages that are no further apart than this count as simultaneous. */
  readonly toleranceMs: number;
  /** Integration types that B can send. */
  readonly integrationTypes: ReadonlySet<string>;
  /** If `receiver` or `alertFilter` is set, only the notifications that they select are compared. */
  readonly receiver?: string | undefined;
  readonly alertFilter?: AlertFilter | undefined;
  /** The series that both sides leave out. By default, they fold all series. */
  readonly quiet?: QuietSeries | null | undefined;
  /** For a second run, the {@link WhatIf.missedAnswers} of the first run. */
  readonly knownAnswers?: readonly TimedAnswer[] | undefined;
  readonly onProgress: (index: number) => void;
}

export interface WhatIfModules {
  readonly localTimeIn: LocalTimeIn;
  readonly receivers: RecordedReceivers;
  /** The fold of A, if several what-ifs share it. All of them must be constructed before the first runs. */
  readonly shared?: SharedReplay | undefined;
  /** Called with the state from which B starts, and again after each unknown part of the log. */
  readonly onBegin?: ((state: State) => void) | undefined;
  /** Called with the transitions of each entry in B, and B's state after the entry. */
  readonly onTransitions?:
    | ((at: number, transitions: readonly Transition[], after: State) => void)
    | undefined;
}

export interface NullProof {
  /**
   * The number of snapshots against which B, without the change, was checked; `matched` counts the equal root hashes.
   */
  compared: number;
  matched: number;
}

/** A user's request within this time after a notification may be a reaction to that notification. */
const REACTION_MS = 5 * 60_000;
/** The most user requests whose times are kept. */
const REQUESTS_MAX = 100_000;

/**
 * The most entries that the extra fold without the change processes while it waits for a snapshot to be checked
 * against.
 */
const PROOF_ENTRIES_MAX = 200_000;

/** The fold continues this long after the range, because deliveries that began in the range may end after it. */
export const AFTER_MS = 5 * 60_000;

/** One side of the comparison: its messages, its episodes of alerts, and its deferrals. */
class Side {
  readonly episodes = new Episodes();
  readonly messages: Messages;
  readonly deferrals: Deferrals;

  constructor(options: WhatIfOptions, failedLast: (integration: string) => number = () => 0) {
    this.deferrals = new Deferrals(options);
    this.messages = new Messages(this.episodes, failedLast);
  }

  begin(state: State): void {
    this.episodes.begin(state);
    this.messages.begin(state);
  }

  take(entry: EntryOfSide): readonly Owed[] {
    this.episodes.take(entry.at, entry.transitions);
    this.deferrals.take(entry.at, entry.transitions);
    return this.messages.take(entry);
  }
}

export class WhatIf {
  readonly replay: Replay;
  readonly proof: NullProof = { compared: 0, matched: 0 };
  /** Why the proof failed; null while it holds. */
  fault: string | null = null;
  /** Where B first differs from the record; null if it never does. */
  firstDifference: FirstDifference | null = null;
  /** The number of recorded notifications that B also has. */
  kept = 0;
  /** The names of the Prometheus rules in B whose results are not in the record. */
  readonly unrecordedRules = new Set<string>();
  /** The settings of intakes that differ in B, but that cannot change the recorded events. */
  readonly ineffectiveSettings = new Set<string>();
  readonly #recording: Recording;
  readonly #options: WhatIfOptions;
  readonly #modules: WhatIfModules;
  readonly #shared: SharedReplay;
  /** The position of this what-if among the what-ifs that share the fold of A. Only the first runs the extra proof. */
  readonly #position: number;
  readonly #hashes = new PageHashes();
  readonly #earlyAnswers: EarlyAnswers = { all: [], hasMissed: false };
  readonly #a: Side;
  readonly #b: Side;
  #second: SecondFold | null = null;
  /**
   * An extra copy of B without the change, for a change that applies before any snapshot. It runs until the first
   * snapshot, where it is checked. A run that leaves out quiet series has no such copy, because it compares no root hashes.
   */
  #unchanged: SecondFold | null = null;
  #unchangedEntries = 0;
  /** The position in `manifests` of the next snapshot to compare with. */
  #next = 0;
  #isChanged = false;
  #last: LogPosition = { index: 0, at: 0 };
  /** The times of users' requests, in order. `#leaderless` has the periods without a leader, in order. */
  readonly #requestedAt: number[] = [];
  readonly #leaderless: Span[] = [];
  /** The notifications that B has created since `#explainB` last ran. */
  #owedByB: Owed[] = [];

  constructor(recording: Recording, options: WhatIfOptions, modules: WhatIfModules) {
    this.#recording = recording;
    this.#options = options;
    this.#modules = modules;
    this.#a = new Side(options);
    this.#b = new Side(options, (integration) => modules.receivers.failingUntil(integration));
    const { onProgress, quiet } = options;
    const from = options.from - options.warmUpMs;
    const to = options.to + AFTER_MS;
    this.#shared = modules.shared ?? new SharedReplay(recording, { from, to, quiet, onProgress });
    this.replay = this.#shared.replay;
    this.#position = this.#shared.join({
      from,
      folds: () => [this.#second, this.#unchanged].filter((each) => each !== null),
      begin: (start) => void this.#begin(start),
      entry: (folded) => this.#entry(folded),
      hasFault: () => this.fault !== null,
    });
  }

  /** The messages of both sides, in the order of their decisions. */
  get messages(): { readonly a: readonly WhatIfMessage[]; readonly b: readonly WhatIfMessage[] } {
    return { a: this.#a.messages.all, b: this.#b.messages.all };
  }

  /**
   * Defined if B has notified somebody after an acknowledgement was due there, because the record has that acknowledgement
   * only later. The what-if must then run a second time, with this list as `knownAnswers`.
   */
  get missedAnswers(): readonly TimedAnswer[] | undefined {
    const { all, hasMissed } = this.#earlyAnswers;
    const isFirstRun = this.#options.knownAnswers === undefined;
    return hasMissed && isFirstRun && this.fault === null ? all : undefined;
  }

  /** The state of B after the last entry; null if it is unknown. */
  get stateOfB(): State | null {
    return this.#second?.state ?? null;
  }

  /** Whether A has not reproduced the record without the quiet series. The what-if has no result then, and must run again. */
  get isRefuted(): boolean {
    return this.#shared.quickLog?.isRefuted === true;
  }

  /** The number of series whose readings were left out while they were quiet. */
  get seriesLeftOut(): number {
    return this.#options.quiet?.partial.size ?? 0;
  }

  /** The root hash of {@link stateOfB}; null if that state is unknown, or lacks the readings of quiet series. */
  get rootOfB(): string | null {
    return this.#second === null || this.seriesLeftOut > 0
      ? null
      : rootOf(this.#second.keep(), this.#hashes);
  }

  /** The number of messages in the range about alerts that were already firing when B started. */
  get carried(): number {
    const { from, to } = this.#options;
    const isWithin = ({ decidedAt }: WhatIfMessage): boolean =>
      decidedAt >= from && decidedAt <= to;
    return this.#a.messages.all.filter((each) => isWithin(each) && isCarried(each)).length;
  }

  /** The number of alerts that B defers and the record did not, for each limit. */
  get deferred(): readonly DeferredInB[] {
    return this.#b.deferrals.beyond(this.#a.deferrals);
  }

  /**
   * Returns whether, after the last entry, B is still waiting for `for` or for a group's tick before it decides this
   * message.
   */
  waitsFor(query: WhyNotQuery): boolean {
    const second = this.#second;
    return second !== null && waitsUntil(firstBlocker(second, query).blocker) !== undefined;
  }

  /** Returns how many user requests came shortly after any of these times. */
  reactionsTo(times: readonly number[]): number {
    return this.#requestedAt.filter((at) => {
      return times.some((time) => time <= at && at <= time + REACTION_MS);
    }).length;
  }

  /** Returns how many milliseconds between `from` and `to` had no leader. */
  leaderlessMs(from: number, to: number): number {
    return this.#leaderless.reduce((sum, span) => {
      return sum + Math.max(0, Math.min(to, span.to) - Math.max(from, span.from));
    }, 0);
  }

  /** Folds both sides to the end of the range, and compares them. Call it only once. */
  async run(): Promise<Differences> {
    await this.#shared.fold(this.#position);
    this.#prove(Infinity);
    this.#second?.finish(Math.min(this.#options.to, this.#last.at));
    this.#explainB();
    const { alertFilter, from, receiver, to, toleranceMs } = this.#options;
    const range = { from, to };
    const [ofA, ofB] = [this.replay.state, this.#second?.state].map(
      (each) => each?.config?.command.config,
    );
    return differencesOf(this.#a.messages.all, this.#b.messages.all, {
      endsAt: this.#last.at,
      range,
      toleranceMs,
      receiver,
      alerts: alertFilter?.alerts,
      relabelled: this.#second?.relabelled.inB,
      roleOf: ofA && ofB && rolesBetween(ofA, ofB),
    });
  }

  #begin({ at, index, state }: LogPosition & { readonly state: KeptState }): SecondFold {
    const { integrationTypes, knownAnswers, wanted } = this.#options;
    const { localTimeIn, receivers } = this.#modules;
    this.#last = { at, index };
    this.#options.alertFilter?.begin(state);
    receivers.begin(state);
    this.#a.begin(state);
    this.#b.begin(state);
    this.#modules.onBegin?.(state);
    const change = changeOf(wanted, { at, index, state });
    const second = new SecondFold(
      { at, index, state },
      {
        integrationTypes,
        change,
        knownAnswers,
        isPartialSeries: this.#shared.quickLog?.isPartialSeries,
      },
      {
        localTimeIn,
        receivers,
        earlyAnswers: this.#earlyAnswers,
        onEntry: (entry) => this.#ownEntry(entry),
        onChange: () => {
          this.#isChanged = true;
        },
        onDifference: (difference) => this.#noteDifference(difference),
      },
    );
    this.#second = second;
    const isProvable =
      this.#position === 0 &&
      this.seriesLeftOut === 0 &&
      this.#recording.manifests.some((manifest) => manifest.index > index);
    if (isProvable && this.proof.compared === 0 && (wanted.length > 0 || receivers.isChanged)) {
      this.#unchanged = this.#unchangedFrom({ at, index, state });
    }
    return second;
  }

  #unchangedFrom(begins: LogPosition & { readonly state: KeptState }): SecondFold {
    const { localTimeIn } = this.#modules;
    return new SecondFold(
      begins,
      { integrationTypes: this.#options.integrationTypes, change: NO_CHANGE },
      {
        localTimeIn,
        receivers: { keeps: () => true, outcomes: delivering() },
        onEntry: () => undefined,
        onChange: () => undefined,
        onDifference: (difference) => this.#failProof(difference),
      },
    );
  }

  #entry(folded: Folded): void {
    const { after, batch, before, index, transitions } = folded;
    if (before === null || after === null) {
      this.#second = null;
      this.#unchanged = null;
      return;
    }
    // A replay that has not begun with a snapshot begins with the log.
    const second =
      this.#second ?? this.#begin({ index: index - 1, at: batch.at, state: INITIAL_STATE });
    this.#prove(index);
    const configOfB = second.state.config;
    second.entry(folded);
    if (second.state.config !== configOfB || after.config !== before.config) {
      this.#compareRules(after, second.state);
      for (const key of ineffectiveSettings({ a: after, b: second.state }))
        this.ineffectiveSettings.add(key);
    }
    this.#unchanged?.entry(folded);
    if (++this.#unchangedEntries > PROOF_ENTRIES_MAX) this.#unchanged = null;
    this.#last = { index, at: batch.at };
    this.#note(batch);
    this.#options.alertFilter?.take(transitions);
    const owed = this.#a.take({ after, at: batch.at, index, transitions, isModelled: false });
    this.#modules.receivers.take(batch.at, transitions);
    for (const { id, message } of owed) {
      if (second.hasRecorded(id)) this.kept++;
      else message.because ??= firstBlocker(second, message);
    }
    this.#explainB();
  }

  #compareRules({ config: a }: State, { config: b }: State): void {
    if (a === null || b === null) return;
    for (const name of unrecordedRules(a.command.config, b.command.config)) {
      this.unrecordedRules.add(name);
    }
  }

  #note({ at, commands }: Batch): void {
    for (const command of commands) {
      if (command.kind === 'lead' && command.previousAt > 0) {
        this.#leaderless.push({ from: command.previousAt, to: at });
      }
      const isRequest = [
        'silence',
        'expireSilence',
        'ack',
        'unack',
        'escalate',
        'reassign',
        'page',
        'closePage',
      ].includes(command.kind);
      if (isRequest && this.#requestedAt.length < REQUESTS_MAX) this.#requestedAt.push(at);
    }
  }

  #ownEntry({ after, at, index, isRecorded, transitions }: OwnEntry): void {
    this.#options.alertFilter?.take(transitions);
    this.#modules.onTransitions?.(at, transitions, after);
    const entry = { after, at, index: Math.floor(index), transitions, isModelled: !isRecorded };
    this.#owedByB.push(...this.#b.take(entry));
  }

  /** For each new message that only B has, finds out why A does not have it. */
  #explainB(): void {
    const { replay } = this;
    const { state } = replay;
    const a: StateView | null =
      state === null ? null : { state, seriesId: (name) => replay.seriesId(name) };
    for (const { id, message } of this.#owedByB) {
      if (this.#second?.hasOwn(id) === true) continue;
      message.isModelled = true;
      if (a !== null) message.because ??= firstBlocker(a, message);
    }
    this.#owedByB = [];
  }

  #noteDifference(difference: FirstDifference): void {
    this.firstDifference ??= difference;
    if (!this.#isChanged) this.#failProof(difference);
  }

  #failProof(difference: FirstDifference): void {
    const { at, group, index, why } = difference;
    const about = group === '' ? '' : ` of ${group}`;
    this.fault ??=
      `without a change B should do what was recorded, and does not at entry ${index} ` +
      `(${new Date(at).toISOString()})${about}: ${why}`;
  }

  /** Checks B without the change against the snapshots before `index`. */
  #prove(index: number): void {
    const { manifests } = this.#recording;
    for (let next = manifests[this.#next]; next !== undefined; next = manifests[this.#next]) {
      if (next.index >= index) return;
      this.#next++;
      const unchanged = this.#isChanged ? this.#unchanged : this.#second;
      if (next.index < this.#last.index || unchanged === null) continue;
      if (this.replay.resumedAt.includes(next.index)) continue;
      // Nothing was folded after the end of the range, so later snapshots cannot be compared.
      if (index === Infinity && next.index > this.replay.tally.lastIndex) return;
      this.#unchanged = null;
      if (this.seriesLeftOut > 0) continue;
      this.proof.compared++;
      const root = rootOf(unchanged.keep(), this.#hashes, next.reducerVersion);
      if (root === next.root) this.proof.matched++;
      else
        this.fault ??= `without a change the state of B differs from the snapshot at ${next.index}`;
    }
  }
}

/** Runs a what-if, and runs it a second time if it has {@link WhatIf.missedAnswers}. `runOnce` must construct a new what-if. */
export async function withEarlyAnswers<Result extends { readonly run: WhatIf }>(
  runOnce: (knownAnswers: WhatIfOptions['knownAnswers']) => Promise<Result>,
): Promise<Result> {
  const first = await runOnce(undefined);
  const { isRefuted, missedAnswers } = first.run;
  return missedAnswers === undefined || isRefuted ? first : runOnce(missedAnswers);
}
