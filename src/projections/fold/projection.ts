/**
 * The fold, which builds the state by applying all commands of the log in order.
 *
 * The same log gives the same state, page for page, on every node and in every replay. The fold reads no clock: the
 * current time is the `at` of the entry. For each entry, the timers due by `at` fire first, then the commands are
 * applied, and finally deferred alerts fire if there is capacity left.
 */

import type { BeginRequest } from '#commands/cluster/membership.ts';
import type { Batch, Command } from '#commands/command.ts';
import type { Attempt } from '#commands/notifications/delivery.ts';
import type { TakeAnswer } from '#commands/on-call/acks.ts';
import { admin } from '#state/audit.ts';
import type { Checks, Watchers } from '#state/match/checks.ts';
import { OwnedWindows } from '#state/owned-windows.ts';
import { THIS_BUILD, type Build } from '#state/reducers.ts';
import type { LoneGuard, SeriesIndex } from '#state/series-index.ts';
import type { KeptState, State } from '#state/state.ts';
import { IdSet } from '#state/store/id-set.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import type { NameIndex } from '#state/store/name-index.ts';
import { resumeListening } from '#state/time/gaps.ts';
import { Transaction } from '#state/transaction.ts';
import { lonePagesSent, type Transition } from '#state/transitions.ts';
import { foldCredential } from './admin/cluster/accounts.ts';
import { forgetMember, setMember } from './admin/cluster/members.ts';
import { beginRequest } from './admin/cluster/requests.ts';
import { endSession, startSession } from './admin/cluster/sessions.ts';
import { switchVersion } from './admin/cluster/version-switch.ts';
import { withCheckEdits } from './admin/config/check-edits.ts';
import { applyConfig } from './admin/config/config.ts';
import { foldChannelCode } from './admin/definitions/channel-codes.ts';
import { define } from './admin/definitions/define.ts';
import { postponeAlerts, pushAlerts, refreshAlerts } from './alerting/alerts/alerts.ts';
import { deferredCount, limitReached, setAlertCapacity } from './alerting/alerts/deferrals.ts';
import { flush } from './alerting/alerts/flushes.ts';
import { postponeGroups } from './alerting/alerts/groups.ts';
import { takeAnswer } from './alerting/answers/answers.ts';
import { reportConnections } from './alerting/answers/connections.ts';
import { recordEdits } from './alerting/answers/messages.ts';
import { attemptOrBundle, outcomeOfMessage } from './alerting/bundles/bundles.ts';
import { duringEdit } from './alerting/life-cycle/successors.ts';
import { expireSilence, postponeSilences, setSilence } from './alerting/muting/silences.ts';
import { reportObstacle } from './alerting/notifications/failures.ts';
import { importNotified } from './alerting/notifications/imported.ts';
import { attempt } from './alerting/notifications/notifications.ts';
import { acknowledge, unacknowledge } from './alerting/on-call/ack-commands.ts';
import { postponeAcks, setLinkKey } from './alerting/on-call/acks.ts';
import { digest } from './alerting/on-call/digests.ts';
import { closePage, openPage } from './alerting/on-call/pages.ts';
import { requestNextStep } from './alerting/on-call/requested-steps.ts';
import {
  createCalendarLink,
  revokeCalendarLink,
} from './alerting/on-call/schedules/calendar-links.ts';
import {
  cancelOverride,
  postponeOverrides,
  retimeOverrides,
  setOverride,
} from './alerting/on-call/schedules/overrides.ts';
import { reviewSchedule } from './alerting/on-call/schedules/reviews.ts';
import { addLateNote, withdrawNote } from './alerting/on-call/work/amendments.ts';
import { addNote } from './alerting/on-call/work/note-commands.ts';
import { reassign } from './alerting/on-call/work/reassignments.ts';
import { fireTimers } from './fire-timers.ts';
import { reviewGroups } from './review-groups.ts';
import { expressionChecksOf } from './sources/conditions/compiled-checks.ts';
import { evaluateMarkedInstances } from './sources/conditions/named-instances.ts';
import { evaluateMarkedTracks } from './sources/conditions/tracks.ts';
import { ping, postponeHeartbeats, schedule } from './sources/heartbeats/heartbeats.ts';
import { takeEvents } from './sources/intakes/events.ts';
import { notePoll, reloadPolls, reportPolls, setPollers } from './sources/monitors/polls.ts';
import { evaluate } from './sources/prometheus/evaluations.ts';
import { senderSignal } from './sources/senders/senders.ts';
import { fireDeferred } from './sources/series/breaches.ts';
import { forgetSeries } from './sources/series/series-forgetting.ts';
import { seriesIdsOf } from './sources/series/series-ids.ts';
import { observe } from './sources/series/series.ts';
import { acceptHandOver } from './sources/shards/accept-hand-over.ts';
import { dropRemovedSources, noteReadings } from './sources/troubles/heard-sources.ts';
import { reportTroubles } from './sources/troubles/troubles.ts';
import { followWatchdogs } from './sources/troubles/watchdogs.ts';

/** The result of folding one entry. */
export interface Applied {
  /**
   * The batch without the requests that were duplicates, or the original object if there were none. Metrics count the
   * commands of this batch.
   */
  readonly batch: Batch;
  /** The transitions that the entry caused, for timelines and logs. */
  readonly transitions: readonly Transition[];
}

/**
 * Holds the current state and folds entries into it. It also keeps the index of series names, which every reading
 * needs.
 */
export class Projection {
  #state: State;
  readonly #build: Build;
  readonly #owned = new OwnedWindows();
  readonly #series: SeriesIndex;
  #isFolding = false;

  /** Pass `ids` if the index of the state's series names has already been built. */
  constructor(
    state: KeptState,
    build: Build = THIS_BUILD,
    ids: NameIndex = runToCompletion(seriesIdsOf(state)),
    alone?: LoneGuard,
  ) {
    this.#state = state;
    this.#build = build;
    const recorded = { readTime: 0, bits: new Int32Array(0) };
    this.#series = {
      ids,
      watchers: new WeakMap(),
      withoutBreach: new IdSet(),
      recorded,
      owned: this.#owned,
      alone,
    };
    // Compile the expression checks now, before the node serves requests, because compiling cannot yield to the event
    // loop.
    expressionChecksOf(state);
  }

  /** The state after the last entry. Later entries add their points to its calm windows, even before they are complete. */
  get state(): State {
    return this.#state;
  }

  /**
   * Returns the state after the last entry, and ensures that no later entry changes it. It may be called at any time,
   * also while an entry is being folded. The next reading of each series then copies its window once.
   */
  keep(): KeptState {
    this.#state = this.#owned.undo(this.#state);
    this.#owned.clear();
    return this.#state as KeptState;
  }

  /** Tells the fold of a what-if that it gets only some readings of these series. Returns this projection. */
  withPartialSeries(isPartialSeries: SeriesIndex['isPartialSeries']): this {
    this.#series.isPartialSeries = isPartialSeries;
    return this;
  }

  /** Returns the id of a series, or -1 if the series is unknown. */
  seriesId(name: string): number {
    return this.#series.ids.get(name) ?? -1;
  }

  /**
   * Returns the cache of which of `checks` match each series. It covers only the series that the fold has seen since
   * these checks were loaded.
   */
  watchers(checks: Checks): Readonly<Watchers> {
    return this.#series.watchers.get(checks) ?? [];
  }

  /** Folds the entry at `index`; see {@link fold} for the details. */
  apply(index: number, batch: Batch): readonly Transition[] {
    return this.fold(index, batch).transitions;
  }

  /**
   * Like {@link fold}, but in the returned batch each `refresh` command is replaced by the full push that it stands
   * for.
   */
  applyExpanding(index: number, batch: Batch): Applied {
    const expansions: Transaction['expansions'] = new Map();
    const { transitions } = runToCompletion(this.foldInterruptibly(index, batch, expansions));
    if (expansions.size === 0) return { batch, transitions };
    const commands = batch.commands.map((each) =>
      each.kind === 'refresh' ? (expansions.get(each) ?? each) : each,
    );
    return { batch: { at: batch.at, commands }, transitions };
  }

  /** Folds attempts as if they were the last commands of the entry that was just folded. No further timers fire. */
  applyAttempts(index: number, at: number, attempts: readonly Attempt[]): readonly Transition[] {
    const tx = new Transaction(this.#state, this.#series, { index, at });
    for (const command of attempts) attempt(tx, command);
    this.#state = runToCompletion(tx.finish());
    return tx.transitions;
  }

  /** Makes a change that no command stands for, as if it were an entry. Use it only on a throw-away copy of a state. */
  *suppose(index: number, at: number, change: (tx: Transaction) => void): Interruptible<void> {
    const tx = new Transaction(this.#state, this.#series, { index, at });
    change(tx);
    yield* reviewGroups(tx);
    this.#state = yield* tx.finish();
  }

  /** Folds the entry at `index`. Throws `UnsupportedReducerVersion` when this build is too old for the log. */
  fold(index: number, batch: Batch): Applied {
    return runToCompletion(this.foldInterruptibly(index, batch));
  }

  /**
   * Like {@link fold}, but yields every few milliseconds, because one entry can change every row; a reload that
   * regroups all alerts does. The state is replaced only at the very end, and an abandoned fold has no effect on
   * later folds or on a kept state.
   */
  *foldInterruptibly(
    index: number,
    batch: Batch,
    expansions: Transaction['expansions'] = null,
  ): Interruptible<Applied> {
    // Take back what an abandoned fold has changed in place.
    if (this.#isFolding) this.keep();
    this.#isFolding = true;
    const tx = new Transaction(this.#state, this.#series, { index, at: batch.at });
    tx.expansions = expansions;
    const [first] = batch.commands;
    // Fold a new leader's `lead` command before firing timers. It records the gap in which no node listened, and timers
    // must not count that gap.
    const leads = first?.kind === 'lead';
    if (leads) yield* postpone(tx, resumeListening(tx, first));
    yield* fireTimers(tx);
    const commands = yield* reduceFrom(leads ? 1 : 0, tx, batch.commands, this.#build);
    if (tx.tracksToEvaluate.size > 0) yield* evaluateMarkedTracks(tx);
    if (tx.instancesToEvaluate.size > 0) yield* evaluateMarkedInstances(tx);
    if (tx.config !== tx.base.config) yield* dropRemovedSources(tx);
    if (tx.transitions.length > 0) yield* followWatchdogs(tx);
    yield* reviewGroups(tx);
    let state = yield* tx.finish();
    let { transitions } = tx;
    if (deferredCount(state) > 0 && limitReached(state) === null) {
      // Fire deferred alerts in a second transaction, because the sizes of the tables are known only after the first
      // has finished.
      const rest = new Transaction(state, this.#series, tx);
      yield* fireDeferred(rest);
      yield* reviewGroups(rest);
      state = yield* rest.finish();
      transitions = transitions.concat(rest.transitions);
    }
    this.#owned.complete();
    this.#isFolding = false;
    this.#state = state;
    return { batch: commands === batch.commands ? batch : { at: batch.at, commands }, transitions };
  }
}

/**
 * Folds the commands from index `first` on, skipping requests that were already folded. Returns the commands that were
 * not skipped, which is the original list if there was no duplicate.
 */
function* reduceFrom(
  first: number,
  tx: Transaction,
  commands: readonly Command[],
  build: Build,
): Interruptible<readonly Command[]> {
  let isRepetition = false;
  /** The number of commands that remain of an answer which was taken before. */
  let replayed = 0;
  let kept: Command[] | null = null;
  for (const [i, command] of commands.entries()) {
    if (i < first) continue;
    if (command.kind === 'request') isRepetition = !beginRequest(tx, command);
    else if (isRepetition) continue;
    else if (replayed > 0) replayed--;
    else if (command.kind === 'answer') replayed = takeAnswer(tx, command);
    else yield* reduce(tx, command, build);
    // Most commands are quick, but an entry can hold thousands of them.
    yield;
    if (isRepetition) kept ??= commands.slice(0, i);
    else kept?.push(command);
  }
  return kept ?? commands;
}

/**
 * Shifts the stored times after log time has jumped forward by `jumpMs`, so that the jump neither makes anything due
 * earlier nor shortens it.
 */
function* postpone(tx: Transaction, jumpMs: number): Interruptible<void> {
  if (jumpMs <= 0) return;
  yield* postponeAlerts(tx, jumpMs);
  yield* postponeSilences(tx, jumpMs);
  yield* postponeGroups(tx, jumpMs);
  yield* postponeAcks(tx, jumpMs);
  yield* postponeOverrides(tx, jumpMs);
  yield* postponeHeartbeats(tx, jumpMs);
}

function* reduce(
  tx: Transaction,
  command: Exclude<Command, BeginRequest | TakeAnswer>,
  build: Build,
): Interruptible<void> {
  switch (command.kind) {
    case 'observe':
      yield* observe(tx, command);
      notePoll(tx, command.source);
      noteReadings(tx, command);
      return;
    case 'alerts':
      yield* pushAlerts(tx, command);
      return;
    case 'refresh':
      yield* refreshAlerts(tx, command);
      return;
    case 'config':
      yield* withCheckEdits(tx, duringEdit(tx, applyConfig(tx, command)));
      yield* reloadPolls(tx);
      return;
    case 'define':
      yield* withCheckEdits(tx, duringEdit(tx, define(tx, command)));
      return;
    case 'lead':
      yield* postpone(tx, resumeListening(tx, command));
      return;
    case 'silence':
      setSilence(tx, command);
      return;
    case 'expireSilence':
      expireSilence(tx, command);
      return;
    case 'ack':
      yield* acknowledge(tx, command);
      return;
    case 'unack':
      yield* unacknowledge(tx, command);
      return;
    case 'escalate':
      yield* requestNextStep(tx, command);
      return;
    case 'note':
      yield* addNote(tx, command);
      return;
    case 'lateNote':
      return addLateNote(tx, command);
    case 'withdrawNote':
      return yield* withdrawNote(tx, command);
    case 'reassign':
      yield* reassign(tx, command);
      return;
    case 'edited':
      recordEdits(tx, command);
      return;
    case 'connections':
      reportConnections(tx, command);
      return;
    case 'obstacle':
      yield* reportObstacle(tx, command);
      return;
    case 'page':
      openPage(tx, command);
      return;
    case 'closePage':
      closePage(tx, command);
      return;
    case 'issueCode':
    case 'tryCode':
      return foldChannelCode(tx, command);
    case 'linkKey':
      setLinkKey(tx, command);
      return;
    case 'override':
      setOverride(tx, command);
      return;
    case 'cancelOverride':
      cancelOverride(tx, command);
      return;
    case 'calendarLink':
      createCalendarLink(tx, command);
      return;
    case 'revokeCalendarLink':
      revokeCalendarLink(tx, command);
      return;
    case 'scheduleReview':
      yield* reviewSchedule(tx, command);
      return;
    case 'flush':
      yield* flush(tx, command);
      return;
    case 'digest':
      yield* digest(tx, command);
      return;
    case 'attempt':
      yield* attemptOrBundle(tx, command);
      return;
    case 'outcome':
      yield* outcomeOfMessage(tx, command);
      return;
    case 'member':
      setMember(tx, command);
      return;
    case 'forgetMember':
      forgetMember(tx, command);
      return;
    case 'reducers':
      yield* switchVersion(tx, command, build);
      return;
    case 'admin':
      admin(tx, command);
      yield* retimeOverrides(tx, command);
      return;
    case 'signIn':
      yield* startSession(tx, command);
      return;
    case 'signOut':
      endSession(tx, command.id);
      return;
    case 'invite':
    case 'password':
    case 'role':
    case 'token':
    case 'revokeToken':
      return yield* foldCredential(tx, command);
    case 'imported':
      importNotified(tx, command);
      return;
    case 'forgetSeries':
      yield* forgetSeries(tx, command);
      return;
    case 'room':
      setAlertCapacity(tx, command);
      return;
    case 'ping':
      ping(tx, command);
      return;
    case 'intake':
      yield* takeEvents(tx, command);
      return;
    case 'sender':
      yield* senderSignal(tx, command);
      return;
    case 'takeOver':
      yield* acceptHandOver(tx, command);
      return;
    case 'schedule':
      schedule(tx, command);
      return;
    case 'pollers':
      yield* setPollers(tx, command);
      return;
    case 'polls':
      reportPolls(tx, command);
      return;
    case 'troubles':
      return yield* reportTroubles(tx, command);
    case 'lost':
      tx.note(command);
      return;
    case 'lonePages':
      for (const sent of lonePagesSent(command)) tx.note(sent);
      return;
    case 'evaluation':
      yield* evaluate(tx, command);
      return;
    case 'clock':
      return;
  }
}
