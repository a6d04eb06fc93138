/**
 * The decider runs on the leader. It wakes up when timers, decisions or attempts are due, and proposes them.
 *
 * Guarantees:
 * - It appends nothing unless something is due.
 * - Only one run is active at a time, so it never decides on a state that lacks its previous decision.
 * - A refused command does not delay the other commands.
 * - A run is split into turns of the event loop, so Raft heartbeats and votes never wait for it.
 * - A run has a budget of work. Its decisions are appended when the budget is used up, so that the first notification
 *   does not wait for many large groups, and the next leader need not repeat much.
 */

import { budgetAfterPreparing, Turns } from '#base/lib/turns.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { Clock, Logger, Random } from '#base/ports/system.ts';
import type { Command } from '#commands/command.ts';
import type { Attempt } from '#commands/notifications/delivery.ts';
import type { NextCronTime } from '#decisions/heartbeat-schedules.ts';
import {
  firstAttempts,
  nextCommandsInterruptibly,
  nextWakeAt,
  owesSignOfLife,
  type FirstAttempts,
  type NextOptions,
} from '#decisions/next-commands.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { AttemptQueue, type SendLimits } from '#fold/alerting/notifications/attempt-queue.ts';
import { lacksLinkKey } from '#fold/alerting/on-call/acks.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Dispatcher } from './dispatcher.ts';

/** The longest sleep. Node.js cannot set a timer arbitrarily far ahead, and an extra wakeup costs nothing. */
const SLEEP_MS_MAX = 3_600_000;
/** The pause after all proposals of a run were refused, because the node is stopping or the commands are invalid. */
const REFUSED_PAUSE_MS = 100;
/** The pause after a run has thrown an error. */
const FAILED_PAUSE_MS = 1_000;

export interface DeciderOptions extends Pick<NextOptions, 'onOmitted'> {
  /** The name of this node, which is recorded in each attempt. */
  readonly node: string;
  /** The integration types that this build can send. */
  readonly integrationTypes: ReadonlySet<string>;
  readonly limits: SendLimits;
}

export interface DeciderModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  readonly localTimeIn: LocalTimeIn;
  readonly nextCronTime: NextCronTime;
  readonly state: () => State;
  readonly dispatcher: Dispatcher;
  /** Returns the log time of the last folded entry. */
  readonly appliedAt: () => number;
  /** Returns the log time that an entry proposed now would carry. */
  readonly now: () => number;
  readonly propose: (commands: readonly Command[], attempts?: FirstAttempts) => Promise<Proposed>;
  /** If present, an error of a run is passed to this function, and the decider goes on. Otherwise the error ends the process. */
  readonly onError?: (error: unknown) => void;
}

export class Decider {
  readonly #options: DeciderOptions;
  readonly #modules: DeciderModules;
  #phase: 'waiting' | 'running' | 'stopped' = 'waiting';
  #isProposing = false;
  /** Whether `wake` was called since the current run read the state. */
  #wasWoken = false;
  readonly #queue = new AttemptQueue();
  readonly #turns: Turns;
  /** No group is flushed before this log time. */
  #holdUntil = 0;
  #cancelSleep: () => void = () => undefined;

  constructor(options: DeciderOptions, modules: DeciderModules) {
    this.#options = options;
    this.#modules = modules;
    this.#turns = new Turns(modules.clock);
  }

  /** Starts deciding. Flushes are delayed by `delayMs`. */
  start(delayMs: number): void {
    if (this.#phase === 'stopped') return;
    this.#phase = 'running';
    this.#holdUntil = this.#modules.now() + delayMs;
    this.wake();
  }

  /** Stops deciding until the next `start`. Called when this node stops leading. */
  pause(): void {
    if (this.#phase === 'running') this.#phase = 'waiting';
    this.#turns.cancel();
    this.#cancelSleep();
  }

  /** Stops permanently. */
  stop(): void {
    this.#phase = 'stopped';
    this.#turns.cancel();
    this.#cancelSleep();
  }

  /** Proposes the commands that are due. Called after entries are applied, and by the decider's timer. */
  wake(): void {
    this.#wasWoken = true;
    if (this.#phase !== 'running' || this.#isProposing || this.#turns.isBusy) return;
    this.#cancelSleep();
    this.#turns.start(this.#run());
  }

  *#run(): Interruptible<void> {
    try {
      yield* this.#decide();
    } catch (error) {
      this.#onError(error);
    }
  }

  #onError(error: unknown): void {
    if (this.#modules.onError === undefined) throw error;
    this.#modules.onError(error);
    this.#isProposing = false;
    this.#sleep(FAILED_PAUSE_MS);
  }

  /** Finds and proposes the commands that are due, as far as the budget of one run allows. */
  *#decide(): Interruptible<void> {
    const { clock, now, random, state } = this.#modules;
    const options = { ...this.#nextOptions(), startBudget: budgetAfterPreparing(clock) };
    const seen = state();
    const seenAt = now();
    this.#wasWoken = false;
    if (lacksLinkKey(seen)) {
      return void this.#propose([{ kind: 'linkKey', key: random.uuid() + random.uuid() }], null);
    }
    const commands = yield* nextCommandsInterruptibly(seen, seenAt, options);
    if (commands.length > 0) {
      return void this.#propose(commands, firstAttempts(seen, commands, options));
    }
    // Compute the next wakeup from the start of the search, because the search missed anything that became due after
    // that.
    this.#sleep(this.#wasWoken ? 0 : Math.max(0, nextWakeAt(seen, seenAt, options) - now()));
  }

  /**
   * Wakes the decider if the leader must append an entry just to record that it is still listening. Called on every
   * tick, when the process is awake anyway.
   */
  tick(): void {
    const { appliedAt, now, state } = this.#modules;
    if (owesSignOfLife(state(), now(), appliedAt())) this.wake();
  }

  #nextOptions(): NextOptions & Required<Pick<NextOptions, 'limits' | 'queue'>> {
    const { appliedAt, localTimeIn, nextCronTime, dispatcher } = this.#modules;
    const holdUntil = this.#holdUntil;
    const underWay = dispatcher.underWay();
    const queue = this.#queue;
    const calendars = { localTimeIn, nextCronTime };
    return { ...this.#options, ...calendars, underWay, queue, appliedAt: appliedAt(), holdUntil };
  }

  async #propose(commands: readonly Command[], attempts: FirstAttempts | null): Promise<void> {
    this.#isProposing = true;
    try {
      const isTaken = await (attempts === null
        ? this.#proposeApart(commands)
        : this.#proposeTogether(commands, attempts));
      this.#isProposing = false;
      if (isTaken) this.wake();
      else this.#sleep(REFUSED_PAUSE_MS);
    } catch (error) {
      this.#onError(error);
    }
  }

  /**
   * Proposes `commands` in one entry, followed by the first attempts of its decisions. Returns whether anything was
   * committed.
   */
  async #proposeTogether(commands: readonly Command[], attempts: FirstAttempts): Promise<boolean> {
    const { propose, dispatcher } = this.#modules;
    let first: readonly Attempt[] = [];
    const result = await propose(commands, (index) => (first = attempts(index)));
    if (!result.ok) return result.code === 'malformed' && this.#proposeApart(commands);
    for (const each of [...commands, ...first]) if (each.kind === 'attempt') dispatcher.start(each);
    return true;
  }

  async #proposeApart(commands: readonly Command[]): Promise<boolean> {
    const taken = await Promise.all(commands.map((command) => this.#proposeOne(command)));
    return taken.includes(true);
  }

  async #proposeOne(command: Command): Promise<boolean> {
    const { logger, propose, dispatcher } = this.#modules;
    const result = await propose([command]);
    if (result.ok && command.kind === 'attempt') dispatcher.start(command);
    if (!result.ok && result.code === 'malformed') {
      logger.error('decision refused', { kind: command.kind, problem: result.message });
    }
    return result.ok;
  }

  #sleep(waitMs: number): void {
    if (this.#phase !== 'running') return;
    this.#cancelSleep();
    if (waitMs === Infinity) return;
    const task = (): void => this.wake();
    this.#cancelSleep = this.#modules.clock.after(Math.min(waitMs, SLEEP_MS_MAX), task);
  }
}
