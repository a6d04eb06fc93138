/**
 * A what-if over a recording: folds the log once as it was (A) and once with a change (B), and
 * compares the notifications.
 *
 * Promise: as far as B has no change its states must be the recorded ones, and nothing may be decided otherwise: each
 * run proves it at every snapshot that it passes there. {@link WhatIf.fault} names what breaks that proof, and then
 * no result may be shown.
 */

import type { Batch } from '../../../commands/command.ts';
import type { LocalTimeIn } from '../../../projections/suppressors/muting.ts';
import type { State } from '../../../projections/state.ts';
import type { Transition } from '../../../projections/transitions.ts';
import { PageHashes, rootOf } from '../../snapshots/root.ts';
import type { AlertFilter } from '../timeline/alert-filter.ts';
import type { Span } from '../messages/message.ts';
import type { Folded } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';
import { delivering } from './outcome-models.ts';
import { Replay, type Follower } from '../recording/run.ts';
import { changeOf, type Wanted } from './changes.ts';
import { NO_CHANGE, type LogPosition } from './change.ts';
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
import { waitsUntil } from '../../queries/why-not/blocker.ts';
import type { StateView } from '../../../projections/sources/source.ts';
import { firstBlocker, type WhyNotQuery } from '../../queries/why-not/first-blocker.ts';
import type { RecordedReceivers } from './receivers.ts';
import { unrecordedRules } from './second-fold/evaluations.ts';
import { SecondFold, type FirstDifference, type OwnEntry } from './second-fold/second-fold.ts';

export interface WhatIfOptions {
  readonly wanted: readonly Wanted[];
  /** Epoch milliseconds; Infinity to both sides for the whole log. */
  readonly from: number;
  readonly to: number;
  /** B begins so long before the range, in milliseconds: earlier alerts are not compared. */
  readonly warmUpMs: number;
  /** Messages that are no further apart come at the same time. */
  readonly toleranceMs: number;
  /** Integration types that B can send. */
  readonly senders: ReadonlySet<string>;
  /** Only notifications to this receiver, and about these alerts, are compared. */
  readonly receiver?: string | undefined;
  readonly alertFilter?: AlertFilter | undefined;
  readonly onProgress: (index: number) => void;
}

export interface WhatIfModules {
  readonly localTimeIn: LocalTimeIn;
  readonly receivers: RecordedReceivers;
  /** Called with the state with which B begins, and again after a part that is not known. */
  readonly onBegin?: ((state: State) => void) | undefined;
  /** Called with what each entry of B did, and its state after that. */
  readonly onFacts?: ((at: number, facts: readonly Transition[], after: State) => void) | undefined;
}

export interface NullProof {
  /** Snapshots before the change at which B's root was compared with the recorded one. */
  compared: number;
  matched: number;
}

/** Requests of users within this time after a notification may be a reaction to it. */
const REACTION_MS = 5 * 60_000;
/** Requests of users whose times are kept. */
const REQUESTS_MAX = 100_000;

/** Entries that are folded once more, without a change, until a snapshot proves that this reproduces them. */
const PROOF_ENTRIES_MAX = 200_000;

/** Deliveries that began in the range end a little behind it. */
const AFTER_MS = 5 * 60_000;

/** One side: its messages, and when its alerts fired. */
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
  /** Where B first has or decides something else; null where it never does. */
  firstDifference: FirstDifference | null = null;
  /** Decisions and tries of A that hold for B. */
  kept = 0;
  /** The names of Prometheus rules whose results in B are not in the record. */
  readonly unrecordedRules = new Set<string>();
  readonly #recording: Recording;
  readonly #options: WhatIfOptions;
  readonly #modules: WhatIfModules;
  readonly #hashes = new PageHashes();
  readonly #a: Side;
  readonly #b: Side;
  #second: SecondFold | null = null;
  /** B without its change, where that holds from the beginning: up to the first snapshot. */
  #unchanged: SecondFold | null = null;
  #unchangedEntries = 0;
  /** The next snapshot to compare with, as its position in the list. */
  #next = 0;
  #isChanged = false;
  #last: LogPosition = { index: 0, at: 0 };
  /** The times of users' requests, and the times without a leader; in order. */
  readonly #requestedAt: number[] = [];
  readonly #leaderless: Span[] = [];
  /** Notifications that only B's own entries owe, until they are explained. */
  #owedByB: Owed[] = [];

  constructor(recording: Recording, options: WhatIfOptions, modules: WhatIfModules) {
    this.#recording = recording;
    this.#options = options;
    this.#modules = modules;
    this.#a = new Side(options);
    this.#b = new Side(options, (integration) => modules.receivers.failingUntil(integration));
    const { from, onProgress, to, warmUpMs } = options;
    const follower: Follower = {
      begin: (from) => void this.#begin(from),
      entry: (folded) => this.#entry(folded),
    };
    const range = {
      from: from === -Infinity ? null : ({ kind: 'time', at: from - warmUpMs } as const),
      to: to === Infinity ? null : ({ kind: 'time', at: to + AFTER_MS } as const),
    };
    this.replay = new Replay(recording, {
      range,
      follower,
      hasEvents: false,
      alertFilter: null,
      onProgress,
    });
  }

  /** The messages of both sides, in the order of their decisions. */
  get messages(): { readonly a: readonly WhatIfMessage[]; readonly b: readonly WhatIfMessage[] } {
    return { a: this.#a.messages.all, b: this.#b.messages.all };
  }

  /** The state of B after the last entry; null where it is not known. */
  get stateOfB(): State | null {
    return this.#second?.state ?? null;
  }

  /** Its hash. */
  get rootOfB(): string | null {
    return this.#second === null ? null : rootOf(this.#second.state, this.#hashes);
  }

  /** How many messages of the range are about alerts that fired already when B began. */
  get carried(): number {
    const { from, to } = this.#options;
    const isWithin = ({ decidedAt }: WhatIfMessage): boolean =>
      decidedAt >= from && decidedAt <= to;
    return this.#a.messages.all.filter((each) => isWithin(each) && isCarried(each)).length;
  }

  /** The alerts that B defers and the record did not, by limit. */
  get deferred(): readonly DeferredInB[] {
    return this.#b.deferrals.beyond(this.#a.deferrals);
  }

  /** Whether B, after the last entry, waits for `for` or for a group before it decides this message. */
  waitsFor(query: WhyNotQuery): boolean {
    const second = this.#second;
    return second !== null && waitsUntil(firstBlocker(second, query).blocker) !== undefined;
  }

  /** How many requests of users came shortly after these times. */
  reactionsTo(times: readonly number[]): number {
    return this.#requestedAt.filter((at) => {
      return times.some((time) => time <= at && at <= time + REACTION_MS);
    }).length;
  }

  /** How long there was no leader in a range, in milliseconds. */
  leaderlessMs(from: number, to: number): number {
    return this.#leaderless.reduce((sum, span) => {
      return sum + Math.max(0, Math.min(to, span.to) - Math.max(from, span.from));
    }, 0);
  }

  /** Folds both sides to the end of the range, and compares them. To be called once. */
  async run(): Promise<Differences> {
    for await (const _ of this.replay.events()) if (this.fault !== null) break;
    this.#prove(Infinity);
    this.#second?.finish(Math.min(this.#options.to, this.#last.at));
    this.#explainB();
    const { alertFilter, from, receiver, to, toleranceMs } = this.#options;
    const range = { from, to };
    return differencesOf(this.#a.messages.all, this.#b.messages.all, {
      endsAt: this.#last.at,
      range,
      toleranceMs,
      receiver,
      alerts: alertFilter?.alerts,
    });
  }

  #begin({ at, index, state }: LogPosition & { readonly state: State }): SecondFold {
    const { senders, wanted } = this.#options;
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
      { senders, change },
      {
        localTimeIn,
        receivers,
        onEntry: (entry) => this.#ownEntry(entry),
        onChange: () => {
          this.#isChanged = true;
        },
        onDifference: (difference) => this.#differs(difference),
      },
    );
    this.#second = second;
    const isProvable = this.#recording.manifests.some((manifest) => manifest.index > index);
    if (isProvable && this.proof.compared === 0 && (wanted.length > 0 || receivers.isChanged)) {
      this.#unchanged = this.#unchangedFrom({ at, index, state });
    }
    return second;
  }

  #unchangedFrom(begins: LogPosition & { readonly state: State }): SecondFold {
    const { localTimeIn } = this.#modules;
    return new SecondFold(
      begins,
      { senders: this.#options.senders, change: NO_CHANGE },
      {
        localTimeIn,
        receivers: { keeps: () => true, outcomes: delivering() },
        onEntry: () => undefined,
        onChange: () => undefined,
        onDifference: (difference) => this.#breaksProof(difference),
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
    const second = this.#second ?? this.#begin({ index: index - 1, at: batch.at, state: before });
    this.#prove(index);
    const configOfB = second.state.config;
    second.entry(folded);
    if (second.state.config !== configOfB || after.config !== before.config) {
      this.#compareRules(after, second.state);
    }
    this.#unchanged?.entry(folded);
    if (++this.#unchangedEntries > PROOF_ENTRIES_MAX) this.#unchanged = null;
    this.#last = { index, at: batch.at };
    this.#note(batch);
    this.#options.alertFilter?.take(transitions);
    const owed = this.#a.take({ at: batch.at, index, transitions, isModelled: false });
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
      const isRequest = ['silence', 'expireSilence', 'ack', 'unack'].includes(command.kind);
      if (isRequest && this.#requestedAt.length < REQUESTS_MAX) this.#requestedAt.push(at);
    }
  }

  #ownEntry({ after, at, index, isRecorded, transitions }: OwnEntry): void {
    this.#options.alertFilter?.take(transitions);
    this.#modules.onFacts?.(at, transitions, after);
    const entry = { at, index: Math.floor(index), transitions, isModelled: !isRecorded };
    this.#owedByB.push(...this.#b.take(entry));
  }

  /** Finds out why A does not have the messages that only B has. */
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

  #differs(difference: FirstDifference): void {
    this.firstDifference ??= difference;
    if (!this.#isChanged) this.#breaksProof(difference);
  }

  #breaksProof(difference: FirstDifference): void {
    const { at, group, index, why } = difference;
    const about = group === '' ? '' : ` of ${group}`;
    this.fault ??=
      `without a change B should do what was recorded, and does not at entry ${index} ` +
      `(${new Date(at).toISOString()})${about}: ${why}`;
  }

  /** Compares B without its change with the snapshots before `index`. */
  #prove(index: number): void {
    const { manifests } = this.#recording;
    for (let next = manifests[this.#next]; next !== undefined; next = manifests[this.#next]) {
      if (next.index >= index) return;
      this.#next++;
      const unchanged = this.#isChanged ? this.#unchanged : this.#second;
      if (next.index < this.#last.index || unchanged === null) continue;
      if (this.replay.resumedAt.includes(next.index)) continue;
      // Behind the end of the range nothing was folded.
      if (index === Infinity && next.index > this.replay.tally.lastIndex) return;
      this.proof.compared++;
      const root = rootOf(unchanged.state, this.#hashes, next.reducerVersion);
      this.#unchanged = null;
      if (root === next.root) this.proof.matched++;
      else
        this.fault ??= `without a change the state of B differs from the snapshot at ${next.index}`;
    }
  }
}
