/**
 * A leader in virtual time: appends to a fold what the leader of a cluster would append between two entries.
 *
 * It asks `nextCommands`, as a real node does, and follows the order of `src/io/node`: deadlines, then decisions
 * and attempts, then what became of the attempts. A model says how receivers answer; nothing is sent.
 *
 * Promise: the same log, the same calls and the same model give the same entries. An entry that the caller
 * appends at some time comes before what falls due at that time. It uses no clock and no files.
 *
 *     const leader = new VirtualLeader({ node, senders }, { log, localTimeIn, outcomes: delivering() });
 *     leader.start(log.at);
 *     for (const { at, commands } of inputs) {
 *       leader.advanceTo(at);
 *       log.append(at, commands);
 *     }
 *     leader.advanceTo(end);
 */

import type { Command } from '../../../commands/command.ts';
import { inEntries } from '../../../commands/entry-size.ts';
import { OWN_FAULT_STATUS, type Attempt, type Outcome } from '../../../commands/delivery.ts';
import { AttemptQueue, type SendLimits } from '../../../projections/notifications/attempt-queue.ts';
import type { LocalTimeIn } from '../../../projections/suppressors/muting.ts';
import { nextCommands, nextWakeAt, type NextOptions } from '../../../projections/next-commands.ts';
import { readableCommands } from '../../../projections/readable-commands.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import {
  changedTimers,
  nextTimer,
  someDue,
  type Timer,
  type Timers,
} from '../../../projections/store/timers.ts';
import { openAttempts } from '../../../projections/views.ts';
import { nextCronTime } from '../../lib/time/cron.ts';
import type { ModelledTry, Outcomes } from './outcome-models.ts';

/** The log that the leader appends to, with the fold over it. */
export interface VirtualLog {
  readonly state: State;
  /** Appends one entry with this time, in epoch milliseconds, and folds it before it returns. */
  readonly append: (at: number, commands: readonly Command[]) => void;
}

/** The tables of the state that say when a leader has something to do. */
const DUE_TABLES = ['foldTimers', 'flushTimers', 'attemptTimers', 'scheduleTimers'] as const;

/**
 * A deadline of the fold, the tick of a group (its key), a heartbeat without its time of cron, or a notification that waits for an attempt (its id) or,
 * as `openAttempt`, for the outcome of one.
 */
export interface Due extends Timer {
  readonly table: (typeof DUE_TABLES)[number] | 'openAttempt';
}

export interface VirtualLeaderOptions {
  /** The name of the node, which the attempts carry. */
  readonly node: string;
  /** Integration types that can be sent; the others are withheld, as by a build without them. */
  readonly senders: ReadonlySet<string>;
  /** How many attempts may be under way; those of a node without `--send-concurrency` when left out. */
  readonly limits?: SendLimits;
  /** How long an entry takes from its time until the leader acts on it, in milliseconds; 0 when left out. */
  readonly commitMs?: number;
  /** Most entries that one call appends; more throw {@link EntryLimitReached}. */
  readonly entriesMax?: number;
}

export interface VirtualLeaderModules {
  readonly log: VirtualLog;
  readonly localTimeIn: LocalTimeIn;
  readonly outcomes: Outcomes;
  /**
   * Whether the leader leaves something that is due to the caller, who appends it as it was recorded. Asked
   * again whenever it may act; never true when left out.
   */
  readonly leaves?: (due: Due) => boolean;
}

const ENTRIES_MAX = 1_000_000;
/** So many entries at one instant mean that something is due that nothing settles. */
const ENTRIES_PER_INSTANT_MAX = 10_000;
/** Outcomes wait so long for others while further attempts are under way, as in `io/node/delivery/outcome-batch.ts`. */
const OUTCOME_WAIT_MS = 20;
const OUTCOMES_MAX = 128;

/** The leader had more to append than it may; `at` is the time that it has reached. */
export class EntryLimitReached extends Error {
  readonly at: number;

  constructor(count: number, at: number) {
    super(`at ${new Date(at).toISOString()} the leader had appended ${count} entries in one go`);
    this.name = 'EntryLimitReached';
    this.at = at;
  }
}

interface Under {
  readonly outcome: Outcome;
  readonly integration: string;
  /** When its entry is committed, and the sending begins. */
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
  /** The state at which nothing was left to append, and when the leader saw that. */
  #settled: State | null = null;
  #settledAt = 0;
  /** When the leader acts on the first entry that it has not seen yet. */
  #actsAt = -Infinity;
  /** The attempts that it waits for, in the order in which they end. */
  #underWay: readonly Under[] = [];
  /** Outcomes that are not appended yet, and when the first of them came. */
  #ended: readonly Outcome[] = [];
  #endedSince = Infinity;

  constructor(options: VirtualLeaderOptions, modules: VirtualLeaderModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /**
   * Begins to lead at this time; no group is decided for `startDelayMs`. Attempts that an earlier leader has left
   * behind end as `unknown`.
   */
  start(at: number, startDelayMs = 0): void {
    const { log } = this.#modules;
    this.#isLeading = true;
    this.#now = at;
    this.#settled = null;
    this.#holdUntil = at + startDelayMs;
    const status = hasRule(log.state, 'failures') ? OWN_FAULT_STATUS : 0;
    const orphans = openAttempts(log.state)
      .filter(({ id }) => !this.#leaves({ table: 'openAttempt', key: id, at }))
      .map(({ id, notification }): Outcome => {
        const detail = `${notification.node} stopped before it could say`;
        const result = 'unknown';
        return { ...triedBy(id, notification.tries), result, status, detail, tookMs: 0 };
      });
    if (orphans.length > 0) this.#append(at, orphans);
  }

  /** Leads no more, as if its process had died: what became of its attempts is not known. */
  stop(): void {
    this.#isLeading = false;
    this.#underWay = [];
    this.#ended = [];
    this.#endedSince = Infinity;
  }

  /** What the caller was left may be the leader's from now on: it looks at all that is due once more. */
  wake(): void {
    this.#settled = null;
  }

  /**
   * Appends all that falls due before `until` (epoch milliseconds). Call it before each entry of your own, with its
   * time. Throws {@link EntryLimitReached}.
   */
  advanceTo(until: number): void {
    const { entriesMax = ENTRIES_MAX } = this.#options;
    let [count, instant, atInstant] = [0, -1, 0];
    this.#noteEntries();
    for (let at = this.#nextAt(until); at < until; at = this.#nextAt(until)) {
      this.#now = at;
      if (!this.#act(at, until)) continue;
      atInstant = at === instant ? atInstant + 1 : 1;
      instant = at;
      if (++count >= entriesMax || atInstant >= ENTRIES_PER_INSTANT_MAX) {
        throw new EntryLimitReached(count, at);
      }
    }
    this.#now = Math.max(this.#now, until);
  }

  /** Notices what the caller has appended since the last call, which was for the time of that entry. */
  #noteEntries(): void {
    if (this.#modules.log.state === this.#settled) return;
    // A node acts when an entry is applied, although later ones are under way. A leader that waited for those too
    // would never act in a busy log.
    if (this.#settled === null && this.#actsAt >= this.#now) return;
    this.#settled = null;
    this.#actsAt = Math.max(this.#actsAt, this.#now + (this.#options.commitMs ?? 0));
  }

  /** When the leader has something to do next; `until` or later when not before that. */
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
    // What was due when the leader looked last is done.
    return Math.min(others, Math.max(wakeAt, this.#settledAt + 1, this.#now));
  }

  /** Does what a leader does at this instant; answers whether that was an entry. */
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

  /** As many entries as a leader would make of it. */
  #append(at: number, commands: readonly Command[]): void {
    const { log } = this.#modules;
    this.#settled = null;
    this.#actsAt = at + (this.#options.commitMs ?? 0);
    const begun: Under[] = [];
    for (const entry of inEntries(readableCommands(log.state, commands))) {
      log.append(at, entry);
      for (const command of entry) {
        if (command.kind === 'attempt') begun.push(...this.#begin(command));
      }
    }
    if (begun.length === 0) return;
    this.#underWay = [...this.#underWay, ...begun].sort((a, b) => a.endsAt - b.endsAt);
  }

  /** The attempt, unless the fold did not take it: a decision of the same entry may have replaced its notification. */
  #begin({ notification: id, try: tries }: Attempt): readonly Under[] {
    const { log, outcomes } = this.#modules;
    const notification = get(log.state.notifications, id);
    if (notification?.status !== 'trying' || notification.tries !== tries) return [];
    const begun: ModelledTry = { id, notification, at: this.#actsAt };
    const outcome: Outcome = { ...triedBy(id, tries), ...outcomes(begun) };
    const [beginsAt, endsAt] = [this.#actsAt, this.#actsAt + outcome.tookMs];
    return [{ outcome, integration: notification.integration, beginsAt, endsAt }];
  }

  #endAttempts(at: number): void {
    const ended = this.#underWay.filter(({ endsAt }) => endsAt <= at);
    if (ended.length === 0) return;
    this.#underWay = this.#underWay.slice(ended.length);
    this.#ended = [...this.#ended, ...ended.map(({ outcome }) => outcome)];
    this.#endedSince = Math.min(this.#endedSince, at);
  }

  /** As a node: at once when no other attempt is under way, and otherwise after a short wait. */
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
    const { limits, node, senders } = this.#options;
    return {
      node,
      senders,
      localTimeIn,
      nextCronTime,
      underWay: this.#underWay.map(({ integration }) => integration),
      queue: this.#queue,
      ...(limits === undefined ? {} : { limits }),
      // Signs of life tell a restart when somebody listened. Here the caller knows it.
      appliedAt: at,
      holdUntil: this.#holdUntil,
    };
  }

  /** The state without what is due before `until` and is left to the caller. */
  #own(until: number): State {
    const { leaves, log } = this.#modules;
    if (leaves === undefined) return log.state;
    const [foldTimers, flushTimers, attemptTimers, scheduleTimers] = DUE_TABLES.map((table) =>
      this.#ownTimers(table, until),
    ) as [Timers, Timers, Timers, Timers];
    return { ...log.state, foldTimers, flushTimers, attemptTimers, scheduleTimers };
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
