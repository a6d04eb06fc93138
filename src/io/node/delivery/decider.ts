/**
 * Wakes up when something is due and proposes it: timers, decisions, attempts.
 *
 * Promise: it appends nothing if nothing is due; only one run is active, so that it never decides
 * on a state without its last decision. A refused command does not delay the
 * others. A run works in turns, so that heartbeats and votes never wait for it;
 * the decisions of each turn are appended at once, so that the next leader does not have to repeat
 * them.
 */

import type { Command } from '../../../commands/command.ts';
import type { Attempt } from '../../../commands/delivery.ts';
import { AttemptQueue, type SendLimits } from '../../../projections/notifications/attempt-queue.ts';
import type { NextCronTime } from '../../../projections/heartbeats/schedules.ts';
import type { LocalTimeIn } from '../../../projections/suppressors/muting.ts';
import {
  firstAttempts,
  nextCommandsInSteps,
  nextWakeAt,
  owesSignOfLife,
  type FirstAttempts,
  type NextOptions,
} from '../../../projections/next-commands.ts';
import { lacksLinkKey } from '../../../projections/on-call/acks.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { Clock, Logger, Random } from '../../ports/system.ts';
import type { Sender } from './sender.ts';
import { budgetAfterPreparing, Turns } from '../../lib/turns.ts';

/** Longest sleep: a timer may not be set much further ahead, and waking is free. */
const SLEEP_MS_MAX = 3_600_000;
/**
 * Pause after a turn whose proposals were all refused: the node is stopping, or the commands are
 * invalid.
 */
const REFUSED_PAUSE_MS = 100;

export interface DeciderOptions extends Pick<NextOptions, 'onOmitted'> {
  /** The name of the node, which the attempts carry. */
  readonly node: string;
  /** Integration types that this build can send. */
  readonly senders: ReadonlySet<string>;
  readonly limits: SendLimits;
}

export interface DeciderModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  readonly localTimeIn: LocalTimeIn;
  readonly nextCronTime: NextCronTime;
  readonly state: () => State;
  readonly sender: Sender;
  /** The time of the last entry. */
  readonly appliedAt: () => number;
  /** The time that an entry proposed now would carry. */
  readonly now: () => number;
  readonly propose: (commands: readonly Command[], attempts?: FirstAttempts) => Promise<Proposed>;
}

export class Decider {
  readonly #options: DeciderOptions;
  readonly #modules: DeciderModules;
  #phase: 'waiting' | 'running' | 'stopped' = 'waiting';
  #isProposing = false;
  /** Whether it was woken since the current run read the state. */
  #wasWoken = false;
  readonly #queue = new AttemptQueue();
  readonly #turns: Turns;
  /** No flush before this time. */
  #holdUntil = 0;
  #cancelSleep: () => void = () => undefined;

  constructor(options: DeciderOptions, modules: DeciderModules) {
    this.#options = options;
    this.#modules = modules;
    this.#turns = new Turns(modules.clock);
  }

  /** Begins to decide; flushes are held for `delayMs`. */
  start(delayMs: number): void {
    if (this.#phase === 'stopped') return;
    this.#phase = 'running';
    this.#holdUntil = this.#modules.now() + delayMs;
    this.wake();
  }

  /** Called when this node stops leading: decides nothing until it is started again. */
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

  /** Proposes what is due: called after every applied entry, and by its own timer. */
  wake(): void {
    this.#wasWoken = true;
    if (this.#phase !== 'running' || this.#isProposing || this.#turns.isBusy) return;
    this.#cancelSleep();
    this.#turns.start(this.#decide());
  }

  /** The decisions of a turn are appended at its end, so that they are not made again. */
  *#decide(): Steps<void> {
    const { clock, now, random, state } = this.#modules;
    const options = { ...this.#nextOptions(), startBudget: budgetAfterPreparing(clock) };
    const [seen, seenAt] = [state(), now()];
    this.#wasWoken = false;
    if (lacksLinkKey(seen)) {
      return void this.#propose([{ kind: 'linkKey', key: random.uuid() + random.uuid() }], null);
    }
    const commands = yield* nextCommandsInSteps(seen, seenAt, options);
    if (commands.length > 0) {
      return void this.#propose(commands, firstAttempts(seen, commands, options));
    }
    // From the time of the search: what fell due since then was not found.
    this.#sleep(this.#wasWoken ? 0 : Math.max(0, nextWakeAt(seen, seenAt, options) - now()));
  }

  /** Called with every tick, which wakes the process anyway. */
  tick(): void {
    const { appliedAt, now, state } = this.#modules;
    if (owesSignOfLife(state(), now(), appliedAt())) this.wake();
  }

  #nextOptions(): NextOptions & Required<Pick<NextOptions, 'limits' | 'queue'>> {
    const { appliedAt, localTimeIn, nextCronTime, sender } = this.#modules;
    const holdUntil = this.#holdUntil;
    const underWay = sender.underWay();
    const queue = this.#queue;
    const calendars = { localTimeIn, nextCronTime };
    return { ...this.#options, ...calendars, underWay, queue, appliedAt: appliedAt(), holdUntil };
  }

  async #propose(commands: readonly Command[], attempts: FirstAttempts | null): Promise<void> {
    this.#isProposing = true;
    const isTaken = await (attempts === null
      ? this.#proposeApart(commands)
      : this.#proposeTogether(commands, attempts));
    this.#isProposing = false;
    if (isTaken) this.wake();
    else this.#sleep(REFUSED_PAUSE_MS);
  }

  /** In one entry, which ends with the first attempts of its decisions. */
  async #proposeTogether(commands: readonly Command[], attempts: FirstAttempts): Promise<boolean> {
    const { propose, sender } = this.#modules;
    let first: readonly Attempt[] = [];
    const result = await propose(commands, (index) => (first = attempts(index)));
    if (!result.ok) return result.code === 'malformed' && this.#proposeApart(commands);
    for (const each of [...commands, ...first]) if (each.kind === 'attempt') sender.start(each);
    return true;
  }

  async #proposeApart(commands: readonly Command[]): Promise<boolean> {
    const taken = await Promise.all(commands.map((command) => this.#proposeOne(command)));
    return taken.includes(true);
  }

  async #proposeOne(command: Command): Promise<boolean> {
    const { logger, propose, sender } = this.#modules;
    const result = await propose([command]);
    if (result.ok && command.kind === 'attempt') sender.start(command);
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
