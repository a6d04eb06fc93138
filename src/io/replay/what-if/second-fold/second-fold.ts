/**
 * The second fold of a what-if (B), which runs beside the fold of the record (A). Both folds get all observations and
 * user requests. B gets the recorded decisions and deliveries as long as it would decide the same at that position.
 * Otherwise a leader in virtual time decides for B, and a model answers for the receivers.
 *
 * Without a change, every recorded entry has the same effect in B, no entry is added, and the states stay equal. This
 * file uses no files and no clock.
 */

import type { Batch, Command } from '#commands/command.ts';
import type { Digest, Flush } from '#commands/notifications/decisions.ts';
import type { Attempt, Outcome } from '#commands/notifications/delivery.ts';
import { messageOfAttempt } from '#fold/alerting/bundles/bundles.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { Projection } from '#fold/projection.ts';
import type { Notification, KeptState, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { nextTimer } from '#state/store/timers.ts';
import type { Transition } from '#state/transitions.ts';
import type { Folded } from '../../recording/fold.ts';
import type { Addition, Change, DelayedInput, LogPosition } from '../change.ts';
import type { Outcomes } from '../outcome-models.ts';
import { VirtualLeader } from '../virtual-leader.ts';
import { Answers, type EarlyAnswers, type TimedAnswer } from './answers.ts';
import { firstAttemptsOf, isFinal, isNext, waitsAlike } from './attempts.ts';
import { decisionOutcomesOf, keptPairs, type DecisionOutcome } from './decision-outcomes.ts';
import { digestOutcomeOf } from './digests.ts';
import { evaluationInB } from './evaluations.ts';
import { alertInB, requestInB, withAlertsInB } from './intakes.ts';
import { NotificationIds } from './notification-ids.ts';
import { isRecordedWork } from './recorded-work.ts';
import { Relabelled } from './relabelled.ts';
import { reviewInB } from './reviews.ts';
import { SeriesNames } from './series-names.ts';
import { withTicksOf } from './ticks.ts';

export interface SecondFoldOptions {
  /** The integration types that can be sent. */
  readonly integrationTypes: ReadonlySet<string>;
  readonly change: Change;
  /** Whether readings of a series may have been left out. */
  readonly isPartialSeries?: ((name: string) => boolean) | undefined;
  /** The early answers that a first run of the same what-if has found. */
  readonly knownAnswers?: readonly TimedAnswer[] | undefined;
}

/** How the receivers of B answer. */
export interface ReceiversOfB {
  /** Returns whether the recorded outcome of a notification also applies to B. `at` is the time of the attempt. */
  readonly keeps: (notification: Notification, at: number) => boolean;
  /** The model that answers the attempts that only B makes. */
  readonly outcomes: Outcomes;
}

/** An entry that took effect in B. */
export interface OwnEntry {
  /** The index of the recorded entry. An entry that only B has gets the previous index plus a fraction. */
  readonly index: number;
  readonly at: number;
  readonly before: State;
  readonly after: State;
  readonly transitions: readonly Transition[];
  /** False for an entry that only B has. */
  readonly isRecorded: boolean;
}

export interface SecondFoldModules {
  readonly localTimeIn: LocalTimeIn;
  readonly receivers: ReceiversOfB;
  /** Collects the answers that were due in B before their recorded times. */
  readonly earlyAnswers?: EarlyAnswers;
  /** Called with every entry of B, after it took effect. */
  readonly onEntry: (entry: OwnEntry) => void;
  /** Called whenever the requested change replaces a recorded command or adds a command. */
  readonly onChange: () => void;
  /** Called whenever B decides or does something other than what was recorded. */
  readonly onDifference: (difference: FirstDifference) => void;
}

export interface FirstDifference extends LogPosition {
  /** The key of the group, as receivers see it; empty if the difference concerns no group. */
  readonly group: string;
  readonly why: string;
}

interface RecordedEntry {
  readonly index: number;
  /** The state of A after the entry. */
  readonly after: State;
  readonly transitions: readonly Transition[];
  readonly outcomes: ReadonlyMap<Flush, DecisionOutcome>;
  /** Collects the integrations whose recorded digests are kept in B. */
  readonly keptDigests: string[];
}

/** The entries that only B has between two recorded entries are numbered in fractions of 1 / `INDEX_PARTS`. */
const INDEX_PARTS = 2 ** 20;
/**
 * The modelled time to commit an entry, in milliseconds. It must not be 0: no real receiver is notified at the exact
 * tick of its group. That is why a repeat comes one tick later if `repeat_interval` is a multiple of `group_interval`.
 */
const COMMIT_MS = 2;
const NODE = 'what-if';

export class SecondFold {
  readonly #options: SecondFoldOptions;
  readonly #modules: SecondFoldModules;
  readonly #series = new SeriesNames();
  readonly #ids = new NotificationIds();
  readonly relabelled = new Relabelled();
  readonly #answers: Answers;
  readonly #delayed: readonly DelayedInput[];
  #additions: readonly Addition[];
  #projection: Projection;
  #leader: VirtualLeader;
  /** The recorded state before the next recorded entry. */
  #a: State;
  #index: number;
  #at: number;
  #ownEntries = 0;
  /** The number of attempts by B's own leader that have no outcome yet. */
  #underWay = 0;

  /** Starts from a state that both folds share: the state after the entry at `index`. */
  constructor(
    { at, index, state }: LogPosition & { readonly state: KeptState },
    options: SecondFoldOptions,
    modules: SecondFoldModules,
  ) {
    this.#options = options;
    this.#modules = modules;
    this.#additions = options.change.additions;
    const known = options.knownAnswers?.filter((answer) => answer.at >= at) ?? [];
    this.#answers = new Answers(
      known,
      modules.earlyAnswers ?? { all: [], hasMissed: false },
      this.relabelled.inB,
    );
    this.#delayed = [options.change.delayed ?? [], this.#answers].flat();
    this.#projection = this.#newProjection(state);
    this.#a = state;
    this.#index = index;
    this.#at = at;
    this.#ids.begin(state);
    this.#leader = this.#newLeader();
    this.#leader.start(at);
  }

  get state(): State {
    return this.#projection.state;
  }

  /** When B gets its next delayed input, such as a person's answer to a later page; Infinity if none is planned. */
  get nextInputAt(): number {
    return this.#delayed.reduce((first, { nextAt }) => Math.min(first, nextAt), Infinity);
  }

  /** The time before which a recorded entry without commands has no effect in B. */
  get idleUntil(): number {
    return Math.min(this.#leaderIdleUntil(), this.nextInputAt, this.#additions[0]?.at ?? Infinity);
  }

  /** Like {@link state}, but no later entry changes the result. */
  keep(): KeptState {
    return this.#projection.keep();
  }

  /** Returns the id of a series in B, or -1. */
  seriesId(name: string): number {
    return this.#projection.seriesId(name);
  }

  /** Returns whether a recorded notification has a counterpart in B, so that its outcome applies to B too. */
  hasRecorded(recorded: string): boolean {
    return this.#ids.inB(recorded) !== undefined;
  }

  /** Returns whether a notification of B has a counterpart in the record. */
  hasOwn(id: string): boolean {
    return this.#ids.inA(id) !== undefined;
  }

  /** Folds the next recorded entry into B. Throws if the recorded state is unknown at that entry. */
  entry({ after, batch, before, index, transitions }: Folded): void {
    if (before === null || after === null) throw new Error(`the state at ${index} is not known`);
    this.#a = before;
    const [first] = batch.commands;
    // B's leader must not act during a time in which the record has no leader.
    const actsUntil = first?.kind === 'lead' ? Math.min(first.previousAt, batch.at) : batch.at;
    this.#add(batch.at, actsUntil);
    this.#advance(actsUntil);
    if (first?.kind === 'lead') this.#leader.stop();
    const outcomes = this.#decisionOutcomesOf(batch, index);
    const keptDigests: string[] = [];
    const commands = this.#translate(batch, { outcomes, index, after, transitions, keptDigests });
    this.#fold({ index, at: batch.at }, true, () => {
      const own = this.#projection.apply(index, { at: batch.at, commands });
      this.#options.change.verify?.(own, transitions, batch.at);
      this.#ids.pairDecisions(keptPairs(outcomes), { a: transitions, b: own });
      this.#ids.pairNotices({ a: transitions, b: own });
      this.#ids.pairDigests(keptDigests, { a: after, b: this.state });
      this.#pairBundles(commands, after, batch.at);
      // An entry may end with attempts for its own decisions. Their notification ids in B are known only now.
      const attempts = firstAttemptsOf(batch, before, after).flatMap(
        (attempt) => this.#attemptInB(attempt, { at: batch.at, index }) ?? [],
      );
      if (attempts.length === 0) return own;
      return own.concat(this.#projection.applyAttempts(index, batch.at, attempts));
    });
    for (const transition of transitions) {
      if (transition.kind === 'notification' && isFinal(transition.row))
        this.#separate(transition.id);
    }
    this.#a = after;
    this.relabelled.takeA(batch.at, transitions, { a: after, b: this.state });
    this.#answers.takeA(batch.at, transitions);
    if (first?.kind === 'lead') {
      this.#underWay = 0;
      this.#leader.start(batch.at);
    }
  }

  /** Lets B's leader act until `until`, a time after the last recorded entry. */
  finish(until: number): void {
    this.#add(until, until);
    this.#advance(until);
  }

  #newProjection(state: KeptState): Projection {
    return new Projection(state).withPartialSeries(this.#options.isPartialSeries);
  }

  #newLeader(): VirtualLeader {
    const { localTimeIn, receivers } = this.#modules;
    const state = (): State => this.#projection.state;
    const log = {
      get state(): State {
        return state();
      },
      append: (at: number, commands: readonly Command[]): void => this.#append(at, commands),
    };
    return new VirtualLeader(
      { node: NODE, integrationTypes: this.#options.integrationTypes, commitMs: COMMIT_MS },
      {
        log,
        localTimeIn,
        outcomes: receivers.outcomes,
        leaves: (due) => isRecordedWork(due, { a: this.#a, b: this.state, ids: this.#ids }),
        stopsAt: () => this.nextInputAt,
      },
    );
  }

  /** Appends the entries of the requested change that are due by the time `at`. */
  #add(at: number, actsUntil: number): void {
    for (;;) {
      const [next, ...rest] = this.#additions;
      // A change waits for a leader. Otherwise it would fire the timers that the new leader postpones.
      if (next === undefined || next.at > (next.isSetup === true ? at : actsUntil)) return;
      this.#additions = rest;
      this.#advance(Math.min(next.at, actsUntil));
      this.#modules.onChange();
      this.#append(next.at, next.commands, next.isSetup);
      if (next.keepsTicks)
        this.#projection = this.#newProjection(withTicksOf(this.#a, this.keep(), this.#at));
    }
  }

  /** Appends the entries of B's leader and the delayed inputs that are due before `until`. */
  #advance(until: number): void {
    for (;;) {
      this.#lead(until);
      const at = this.nextInputAt;
      if (at >= until) return;
      const commands =
        this.#delayed.find(({ nextAt }) => nextAt === at)?.takeNext(this.#a, this.state) ?? [];
      if (commands.length > 0) this.#append(at, commands);
    }
  }

  #lead(until: number): void {
    if (this.#leaderIdleUntil() < until) this.#leader.advanceTo(until);
  }

  #leaderIdleUntil(): number {
    if (this.#underWay !== 0) return -Infinity;
    const { attemptTimers, flushTimers, foldTimers, reviewTimers, scheduleTimers } = this.state;
    return Math.min(
      nextTimer(attemptTimers),
      nextTimer(flushTimers),
      nextTimer(foldTimers),
      nextTimer(reviewTimers),
      nextTimer(scheduleTimers),
    );
  }

  /** Appends an entry that only B has. */
  #append(given: number, commands: readonly Command[], isSetup = false): void {
    const at = Math.max(given, this.#at);
    const index = this.#index + ++this.#ownEntries / INDEX_PARTS;
    for (const { kind } of commands) {
      if (kind === 'attempt') this.#underWay++;
      if (kind === 'outcome') this.#underWay--;
    }
    this.#fold({ index, at }, false, () => {
      const own = this.#projection.apply(index, { at, commands });
      this.#options.change.verify?.(own, [], at);
      const [first] = commands;
      // A deadline without effect may come from a series whose readings were left out, so it must not change the answer.
      if (own.length === 0 && commands.every(({ kind }) => kind === 'clock')) this.#ownEntries--;
      else if (first !== undefined && !isSetup)
        this.#reportDifference({ index: this.#index, at }, first, 'only B has it');
      return own;
    });
  }

  /** Runs `apply`, and reports everything that it folds as one entry. */
  #fold({ at, index }: LogPosition, isRecorded: boolean, apply: () => readonly Transition[]): void {
    const before = this.state;
    const transitions = apply();
    this.#at = at;
    this.#leader.seeAtOnce(at);
    if (isRecorded) {
      this.#index = index;
      this.#ownEntries = 0;
    }
    const { state: after } = this;
    this.relabelled.takeB(at, transitions, { a: this.#a, b: after });
    this.#answers.takeB(at, transitions);
    this.#modules.onEntry({ index, at, before, after, transitions, isRecorded });
  }

  #decisionOutcomesOf({ at, commands }: Batch, index: number): ReadonlyMap<Flush, DecisionOutcome> {
    const flushes = commands.filter((command) => command.kind === 'flush');
    if (flushes.length === 0) return NO_OUTCOMES;
    const { localTimeIn } = this.#modules;
    const { integrationTypes } = this.#options;
    const outcomes = decisionOutcomesOf(
      flushes,
      at,
      { a: this.#a, b: this.state },
      { localTimeIn, integrationTypes },
    );
    for (const [flush, { what }] of outcomes) {
      if (what === 'dropped') this.#reportDifference({ index, at }, flush, 'B has no such tick');
      if (what === 'replaced') this.#reportDifference({ index, at }, flush, 'B decides otherwise');
    }
    return outcomes;
  }

  /** Returns B's version of an entry's commands. Returns the same array if no command changes. */
  #translate({ at, commands }: Batch, entry: RecordedEntry): readonly Command[] {
    const { after, index } = entry;
    const translated: Command[] = [];
    let isSame = true;
    for (const command of commands) {
      const own =
        command.kind === 'evaluation'
          ? evaluationInB(command, { a: this.#a, after, b: this.state })
          : this.#insteadOf(command, { at, index }, entry);
      if (own !== command) isSame = false;
      if (own !== null) translated.push(own);
    }
    return isSame ? commands : translated;
  }

  #insteadOf(
    command: Command,
    position: LogPosition,
    { after, keptDigests, outcomes, transitions }: RecordedEntry,
  ): Command | null {
    const sides = { a: this.#a, b: this.#projection };
    const states = { a: this.#a, b: this.state, relabelled: this.relabelled.inB };
    switch (command.kind) {
      case 'observe':
        return this.#series.observe(command, sides);
      case 'forgetSeries':
        return this.#series.forget(command, sides);
      case 'flush':
        return outcomes.get(command)?.flush ?? null;
      case 'digest':
        return this.#digestOf(command, position, keptDigests);
      case 'scheduleReview':
        return reviewInB(command, states, this.#modules.localTimeIn);
      case 'ack':
      case 'unack':
      case 'escalate':
      case 'reassign':
        return this.#answers.instead(
          command,
          position.at,
          { before: this.#a, after, b: this.state },
          transitions,
        );
      case 'note':
        return withAlertsInB(command, states);
      case 'intake':
        return requestInB(command, states);
      case 'closePage': {
        const fingerprint = alertInB(command.fingerprint, states);
        return fingerprint === command.fingerprint ? command : { ...command, fingerprint };
      }
      case 'attempt':
      case 'outcome':
        // Drop a command that has no effect in the record, such as a duplicate from a second leader.
        return isNext(command, get(this.#a.notifications, command.notification))
          ? this.#attemptInB(command, position)
          : null;
      default: {
        const own = this.#options.change.instead(command, position, {
          before: this.#a,
          after,
          b: this.state,
        });
        if (own !== command) this.#modules.onChange();
        return own;
      }
    }
  }

  #digestOf(recorded: Digest, position: LogPosition, kept: string[]): Digest | null {
    const options = {
      localTimeIn: this.#modules.localTimeIn,
      integrationTypes: this.#options.integrationTypes,
    };
    const { digest, what } = digestOutcomeOf(
      recorded,
      position.at,
      { a: this.#a, b: this.state },
      options,
    );
    if (what === 'kept') kept.push(recorded.integration);
    else if (what !== 'without effect')
      this.#reportDifference(position, recorded, 'B decides otherwise');
    return digest;
  }

  /**
   * Pairs the bundles that the attempts among B's `commands` have begun in both folds. The waiting notifications can differ,
   * so that only one fold sends a bundle. B's own leader then answers B's attempt.
   */
  #pairBundles(commands: readonly Command[], after: State, at: number): void {
    for (const attempt of commands.filter((each) => each.kind === 'attempt')) {
      const [own] = messageOfAttempt(this.state, attempt) ?? [];
      const notification = this.#ids.inA(attempt.notification);
      if (own === undefined || notification === undefined) continue;
      const [recorded] = messageOfAttempt(after, { ...attempt, notification }) ?? [];
      if (
        recorded !== undefined &&
        (recorded === notification) === (own === attempt.notification)
      ) {
        this.#ids.pair(recorded, own);
      } else {
        this.#separate(notification);
        this.#leader.adopt(attempt, at);
        this.#underWay++;
      }
    }
  }

  /**
   * Returns B's version of a recorded attempt or outcome. Returns null unless B has the same notification at the same
   * attempt.
   */
  #attemptInB<Try extends Attempt | Outcome>(command: Try, position: LogPosition): Try | null {
    const { notification: recorded } = command;
    const id = this.#ids.inB(recorded);
    const row = id === undefined ? undefined : get(this.state.notifications, id);
    if (id === undefined || row === undefined) return null;
    const isKept = command.kind === 'outcome' || this.#modules.receivers.keeps(row, position.at);
    if (!isKept) this.#modules.onChange();
    const isAlike = command.kind === 'outcome' || waitsAlike(this.#a, recorded, row);
    if (!isKept || !isAlike || !isNext(command, row)) {
      this.#separate(recorded);
      return null;
    }
    return id === recorded ? command : { ...command, notification: id };
  }

  /** Detaches a notification from the record. From now on, B's own leader handles it. */
  #separate(recorded: string): void {
    this.#ids.separate(recorded);
    this.#leader.wake();
  }

  #reportDifference(position: LogPosition, command: Command, why: string): void {
    const key = command.kind === 'flush' ? command.group : null;
    const group =
      key === null ? undefined : (get(this.#a.groups, key) ?? get(this.state.groups, key));
    const { at, index } = position;
    this.#modules.onDifference({
      index,
      at,
      group: group?.text ?? '',
      why: `${command.kind}: ${why}`,
    });
  }
}

const NO_OUTCOMES: ReadonlyMap<Flush, DecisionOutcome> = new Map();
