/**
 * A leader in virtual time. Between two entries of its caller, it appends what the leader of a real cluster would append.
 *
 * Like a real node it calls `nextCommands`, and it keeps the order of `src/io/daemon/node`: deadlines, then decisions and
 * attempts, then the outcomes of attempts. A model says how receivers answer, and nothing is sent.
 *
 * The same log, calls and model always give the same entries. An entry that the caller appends at a given time comes
 * before anything that falls due at that time. This file uses no clock and no files.
 *
 *     const leader = new VirtualLeader({ node, integrationTypes }, { log, localTimeIn, outcomes: delivering() });
 *     leader.start(log.at);
 *     for (const { at, commands } of inputs) {
 *       leader.advanceTo(at);
 *       log.append(at, commands);
 *     }
 *     leader.advanceTo(end);
 */

import { nextCronTime } from '#base/lib/time/cron.ts';
import type { Command } from '#commands/command.ts';
import { splitIntoEntries } from '#commands/entry-size.ts';
import {
  interruptedDetail,
  OWN_FAULT_STATUS,
  type Attempt,
  type Outcome,
} from '#commands/notifications/delivery.ts';
import { nextCommands, nextWakeAt, type NextOptions } from '#decisions/next-commands.ts';
import { readableCommands } from '#decisions/readable-commands.ts';
import { messageOfAttempt } from '#fold/alerting/bundles/bundles.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { AttemptQueue, type SendLimits } from '#fold/alerting/notifications/attempt-queue.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';
import { changedTimers, nextTimer, someDue, type Timer, type Timers } from '#state/store/timers.ts';
import { openAttempts } from '#views/views.ts';
import type { ModelledAttempt, Outcomes } from './outcome-models.ts';

/** The log that the leader appends to, together with its folded state. */
export interface VirtualLog {
  readonly state: State;
  /** Appends one entry with this time, in epoch milliseconds, and folds it before it returns. */
  readonly append: (at: number, commands: readonly Command[]) => void;
}

/** The tables of timers that say when a leader has something to do. */
const DUE_TABLES = [
  'foldTimers',
  'flushTimers',
  'attemptTimers',
  'scheduleTimers',
  'reviewTimers',
] as const;

/**
 * Something that is due, by its `table`:
 * - `foldTimers`: a deadline of the fold.
 * - `flushTimers`: the tick of a group; `key` is the group's key.
 * - `scheduleTimers`: a heartbeat whose next cron time must be recorded.
 * - `reviewTimers`: a schedule that must be reviewed; `key` is its name.
 * - `attemptTimers`: a notification that waits for an attempt; `key` is its id.
 * - `openAttempt`: a notification that waits for the outcome of an attempt.
 */
export interface Due extends Timer {
  readonly table: (typeof DUE_TABLES)[number] | 'openAttempt';
}

export interface VirtualLeaderOptions {
  /** The name of the node, which is recorded in its attempts. */
  readonly node: string;
  /**
   * The integration types that can be sent. Notifications of other types are withheld, as in a build that lacks them.
   */
  readonly integrationTypes: ReadonlySet<string>;
  /**
   * How many attempts may be in progress at once. The default is the same as for a node without `--send-concurrency`.
   */
  readonly limits?: SendLimits;
  /** The milliseconds from an entry's time until the leader acts on it. The default is 0. */
  readonly commitMs?: number;
  /** The most entries that one call appends. Reaching this limit throws {@link EntryLimitReached}. */
  readonly entriesMax?: number;
}

export interface VirtualLeaderModules {
  readonly log: VirtualLog;
  readonly localTimeIn: LocalTimeIn;
  readonly outcomes: Outcomes;
  /**
   * Returns whether the leader should leave a due action to the caller, who will append the recorded entry for it. It
   * is called again whenever the leader could act. By default nothing is left to the caller.
   */
  readonly leaves?: (due: Due) => boolean;
  /** Returns a time at which `advanceTo` stops early. It is called again after each entry of the leader. */
  readonly stopsAt?: () => number;
}

const ENTRIES_MAX = 1_000_000;
/** This many entries at one instant mean an endless loop: something stays due whatever the leader appends. */
const ENTRIES_PER_INSTANT_MAX = 10_000;
/**
 * While other attempts are in progress, an outcome waits this long to be batched with theirs, as in
 * `io/daemon/node/delivery/outcome-batch.ts`.
 */
const OUTCOME_WAIT_MS = 20;
const OUTCOMES_MAX = 128;

/** Thrown when the leader reaches a limit on entries. `at` is the time that it had reached. */
export class EntryLimitReached extends Error {
  readonly at: number;

  constructor(count: number, at: number) {
    super(`at ${new Date(at).toISOString()} the leader had appended ${count} entries in one go`);
    this.name = 'EntryLimitReached';
    this.at = at;
  }
}

interface OpenAttempt {
  readonly outcome: Outcome;
  readonly integration: string;
  /** When the attempt's entry is committed and the sending begins. */
  readonly beginsAt: number;
  readonly endsAt: number;
}

export class VirtualLeader {
  readonly #options: VirtualLeaderOptions;
  readonly #modules: VirtualLeaderModules;
  readonly #queue = new AttemptQueue();
  #isLeading = false;
  #holdUntil = 0;
  #now = 0;
  /** The last state in which the leader found nothing to append; `#settledAt` is when it looked. */
  #settled: State | null = null;
  #settledAt = 0;
  /** When the leader will act on the oldest entry that it has not seen yet. */
  #actsAt = -Infinity;
  /** The attempts in progress, in the order in which they will end. */
  #underWay: readonly OpenAttempt[] = [];
  /** The outcomes that have not been appended yet; `#endedSince` is when the first of them arrived. */
  #ended: readonly Outcome[] = [];
  #endedSince = Infinity;

  constructor(options: VirtualLeaderOptions, modules: VirtualLeaderModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Starts to lead at the time `at`. Attempts that an earlier leader left open get the outcome `unknown`. */
  start(at: number): void {
    const { log } = this.#modules;
    this.#isLeading = true;
    this.#now = at;
    this.#settled = null;
    this.#holdUntil = at;
    const status = hasRule(log.state, 'failures') ? OWN_FAULT_STATUS : 0;
    const orphans = openAttempts(log.state)
      .filter(({ id }) => !this.#leaves({ table: 'openAttempt', key: id, at }))
      .map(({ id, notification }): Outcome => {
        const detail = interruptedDetail(notification.node);
        const result = 'unknown';
        return { ...triedBy(id, notification.tries), result, status, detail, tookMs: 0 };
      });
    if (orphans.length > 0) this.#append(at, orphans);
  }

  /** Stops leading, as if the process had died. The outcomes of its open attempts are lost. */
  stop(): void {
    this.#isLeading = false;
    this.#underWay = [];
    this.#ended = [];
    this.#endedSince = Infinity;
  }

  /** Makes the leader check everything that is due again. Call it when `leaves` may have changed its answer. */
  wake(): void {
    this.#settled = null;
  }

  /**
   * Shows the leader the entry with the time `at` without a commit delay. That delay depends on whether the entry has changed
   * the state, and so would depend on whether the readings of quiet series are left out.
   */
  seeAtOnce(at: number): void {
    this.#now = Math.max(this.#now, at);
    this.#settled = null;
    this.#actsAt = Math.max(this.#actsAt, at);
  }

  /**
   * Appends everything that falls due before `latest` (epoch milliseconds). Call it before you append an entry of your
   * own, with that entry's time. Throws {@link EntryLimitReached}.
   */
  advanceTo(latest: number): void {
    const end = (): number => Math.min(latest, this.#modules.stopsAt?.() ?? Infinity);
    let until = end();
    const { entriesMax = ENTRIES_MAX } = this.#options;
    let count = 0;
    let instant = -1;
    let atInstant = 0;
    this.#noteEntries();
    for (let at = this.#nextAt(until); at < until; at = this.#nextAt(until)) {
      this.#now = at;
      if (!this.#act(at, until)) continue;
      until = end();
      atInstant = at === instant ? atInstant + 1 : 1;
      instant = at;
      if (++count >= entriesMax || atInstant >= ENTRIES_PER_INSTANT_MAX) {
        throw new EntryLimitReached(count, at);
      }
    }
    this.#now = Math.max(this.#now, until);
  }

  /** Notices the entries that the caller has appended since the last call. Their time is the `until` of that call. */
  #noteEntries(): void {
    if (this.#modules.log.state === this.#settled) return;
    // Do not postpone an action that is already scheduled. A real node acts when an entry is applied, even while later
    // entries are in flight; otherwise it would never act in a busy log.
    if (this.#settled === null && this.#actsAt >= this.#now) return;
    this.#settled = null;
    this.#actsAt = Math.max(this.#actsAt, this.#now + (this.#options.commitMs ?? 0));
  }

  /**
   * Returns when the leader next has something to do. If that is not before `until`, it may return any time from
   * `until` on.
   */
  #nextAt(until: number): number {
    if (!this.#isLeading) return Infinity;
    const endsAt = this.#underWay[0]?.endsAt ?? Infinity;
    const others = Math.min(endsAt, this.#endedSince + OUTCOME_WAIT_MS);
    if (this.#settled === null) return Math.min(others, this.#actsAt);
    const { state } = this.#modules.log;
    if (DUE_TABLES.every((table) => nextTimer(state[table]) >= until)) return others;
    const wakeAt = nextWakeAt(this.#own(until), this.#now, {
      holdUntil: this.#holdUntil,
      queue: this.#queue,
    });
    // Everything that was due at `#settledAt` has been done, so never wake at that time again.
    return Math.min(others, Math.max(wakeAt, this.#settledAt + 1, this.#now));
  }

  /** Does what a leader would do at this instant. Returns whether it appended an entry. */
  #act(at: number, until: number): boolean {
    this.#endAttempts(at);
    const outcomes = this.#outcomesToReport(at);
    const isActing = at >= this.#actsAt;
    const commands = isActing ? nextCommands(this.#own(until), at, this.#nextOptions(at)) : [];
    if (outcomes.length + commands.length === 0) {
      if (isActing) [this.#settled, this.#settledAt] = [this.#modules.log.state, at];
      return false;
    }
    this.#append(at, [...outcomes, ...commands]);
    return true;
  }

  /** Appends commands, split into as many entries as a real leader would use. */
  #append(at: number, commands: readonly Command[]): void {
    const { log } = this.#modules;
    this.#settled = null;
    // An entry with only `clock` commands has no commit delay. Otherwise the deadline of a series whose readings
    // were left out could delay a decision.
    const isOnlyClock = commands.every(({ kind }) => kind === 'clock');
    this.#actsAt = at + (isOnlyClock ? 0 : (this.#options.commitMs ?? 0));
    const begun: OpenAttempt[] = [];
    for (const entry of splitIntoEntries(readableCommands(log.state, commands))) {
      log.append(at, entry);
      for (const command of entry) {
        if (command.kind === 'attempt') begun.push(...this.#begin(command));
      }
    }
    this.#addUnderWay(begun);
  }

  /** Answers an attempt of the caller's last entry, which has the time `at`, if the caller will append no outcome for it. */
  adopt(attempt: Attempt, at: number): void {
    this.#actsAt = Math.max(this.#actsAt, at);
    this.#addUnderWay(this.#begin(attempt));
  }

  #addUnderWay(begun: readonly OpenAttempt[]): void {
    if (begun.length === 0) return;
    this.#underWay = [...this.#underWay, ...begun].sort((a, b) => a.endsAt - b.endsAt);
  }

  /**
   * Returns the attempt with its modelled outcome. Returns nothing if the fold ignored the attempt, because a decision
   * in the same entry replaced its notification.
   */
  #begin(attempt: Attempt): readonly OpenAttempt[] {
    const { log, outcomes } = this.#modules;
    const message = messageOfAttempt(log.state, attempt);
    if (message === undefined) return [];
    const [id, notification] = message;
    const begun: ModelledAttempt = { id, notification, at: this.#actsAt };
    const outcome: Outcome = { ...triedBy(id, notification.tries), ...outcomes(begun) };
    const beginsAt = this.#actsAt;
    const endsAt = this.#actsAt + outcome.tookMs;
    return [{ outcome, integration: notification.integration, beginsAt, endsAt }];
  }

  #endAttempts(at: number): void {
    const ended = this.#underWay.filter(({ endsAt }) => endsAt <= at);
    if (ended.length === 0) return;
    this.#underWay = this.#underWay.slice(ended.length);
    this.#ended = [...this.#ended, ...ended.map(({ outcome }) => outcome)];
    this.#endedSince = Math.min(this.#endedSince, at);
  }

  /**
   * Returns the outcomes to append now. Like a node, it reports them at once if no other attempt is in progress, and
   * otherwise after a short wait.
   */
  #outcomesToReport(at: number): readonly Outcome[] {
    const isAlone = !this.#underWay.some(({ beginsAt }) => beginsAt < at);
    const isWaiting = !isAlone && this.#ended.length < OUTCOMES_MAX;
    if (isWaiting && at < this.#endedSince + OUTCOME_WAIT_MS) return [];
    const outcomes = this.#ended;
    this.#ended = [];
    this.#endedSince = Infinity;
    return outcomes;
  }

  #nextOptions(at: number): NextOptions {
    const { localTimeIn } = this.#modules;
    const { limits, node, integrationTypes } = this.#options;
    return {
      node,
      integrationTypes,
      localTimeIn,
      nextCronTime,
      underWay: this.#underWay.map(({ integration }) => integration),
      queue: this.#queue,
      ...(limits === undefined ? {} : { limits }),
      // Setting this to `at` suppresses signs of life. A restarted node needs them to learn when the cluster last
      // listened, but here the caller knows that.
      appliedAt: at,
      holdUntil: this.#holdUntil,
    };
  }

  /** Returns the state without the timers that are due before `until` and are left to the caller. */
  #own(until: number): State {
    const { leaves, log } = this.#modules;
    if (leaves === undefined) return log.state;
    const [foldTimers, flushTimers, attemptTimers, scheduleTimers, reviewTimers] = DUE_TABLES.map(
      (table) => this.#ownTimers(table, until),
    ) as [Timers, Timers, Timers, Timers, Timers];
    return { ...log.state, foldTimers, flushTimers, attemptTimers, scheduleTimers, reviewTimers };
  }

  #ownTimers(table: (typeof DUE_TABLES)[number], until: number): Timers {
    const timers = this.#modules.log.state[table];
    const left = someDue(timers, until, Infinity)
      .filter(({ key, at }) => this.#leaves({ table, key, at }))
      .map((timer) => ({ ...timer, set: false }));
    return left.length === 0 ? timers : changedTimers(timers, left);
  }

  #leaves(due: Due): boolean {
    return this.#modules.leaves?.(due) ?? false;
  }
}

function triedBy(id: string, tries: number): Pick<Outcome, 'kind' | 'notification' | 'try'> {
  return { kind: 'outcome', notification: id, try: tries };
}
