/** The work of a leader in virtual time: the real decisions, dispatcher, status poller, message editor and sirens. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import { nextCronTime } from '../../../src/io/base/lib/time/cron.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import type { Notifier } from '../../../src/io/base/ports/notifier.ts';
import type { AnswerModules } from '../../../src/io/daemon/answers/answer.ts';
import { MessageEditor } from '../../../src/io/daemon/answers/editor.ts';
import { Sirens } from '../../../src/io/daemon/answers/sirens.ts';
import { Dispatcher } from '../../../src/io/daemon/node/delivery/dispatcher.ts';
import { StatusPoller } from '../../../src/io/daemon/node/delivery/status-poller.ts';
import { nextCommands, nextWakeAt } from '../../../src/projections/decisions/next-commands.ts';
import type { ApiHarness } from '../../io/daemon/http/harness.ts';
import { HandClock } from '../../support/hand-clock.ts';
import { EXTERNAL_URL } from './team.ts';

/** The leader is idle after this many turns of the event loop without a request. An edit is prepared in a few turns. */
const IDLE_TURNS = 5;

export class Leader {
  readonly answerModules: AnswerModules;
  readonly #harness: ApiHarness;
  readonly #name: string;
  readonly #types: ReadonlySet<string>;
  readonly #dispatcher: Dispatcher;
  readonly #poller: StatusPoller;
  readonly #reviewers: readonly (MessageEditor | Sirens)[];
  /** Paces edits and requests about sirens. It runs ahead, so that these requests need no time of the scenario. */
  readonly #paceClock = new HandClock(0);
  readonly #requests = new Set<Promise<unknown>>();
  readonly #errors: unknown[] = [];

  constructor(harness: ApiHarness, name: string, byType: ReadonlyMap<string, Notifier>) {
    const { clock, node } = harness;
    const log = (): void => undefined;
    const error = (...line: unknown[]): void => void this.#errors.push(line);
    const externalUrl = (): string => EXTERNAL_URL;
    this.answerModules = { node, localTimeIn, random: { uuid: () => crypto.randomUUID() } };
    const modules = {
      ...this.answerModules,
      node,
      clock,
      logger: { debug: log, info: log, warn: log, error },
      notifiers: new Map([...byType].map(([type, each]) => [type, this.#watched(each)])),
      state: () => node.view().state,
      now: () => clock.now(),
      confirmLeadership: () => Promise.resolve({ isFresh: () => true }),
      report: (outcomes: readonly Command[]) => void node.fold(outcomes),
      onConnect: log,
    };
    const paced = { ...modules, clock: this.#paceClock, externalUrl, connectionOf: () => 'app' };
    [this.#harness, this.#name, this.#types] = [harness, name, new Set(byType.keys())];
    this.#dispatcher = new Dispatcher({ node: name, clusterId: 'week', externalUrl }, modules);
    this.#poller = new StatusPoller(modules);
    this.#reviewers = [new Sirens(paced), new MessageEditor(paced)];
  }

  /** The time at which the next timer, decision or attempt is due. */
  get wakeAt(): number {
    return nextWakeAt(this.#harness.node.view().state, this.#harness.clock.now(), { holdUntil: 0 });
  }

  /** Does all the work that is due now, and waits for the answers of the services. */
  async work(): Promise<void> {
    const { node } = this.#harness;
    for (let index = -1; index !== node.view().index;) {
      ({ index } = node.view());
      this.#poller.tick();
      await this.#decideAndSend();
      if (index !== node.view().index) continue;
      this.#paceClock.advance(10_000);
      for (const each of this.#reviewers) await each.review(new AbortController().signal);
      await this.#idle();
    }
    expect(this.#errors).toEqual([]);
  }

  /** Sends one notification at a time, so that the services get them in the same order in every run. */
  async #decideAndSend(): Promise<void> {
    const { clock, node } = this.#harness;
    await this.#idle();
    const { at: appliedAt, state } = node.view();
    const commands = nextCommands(state, clock.now(), {
      node: this.#name,
      integrationTypes: this.#types,
      localTimeIn,
      nextCronTime,
      underWay: [],
      appliedAt,
      holdUntil: 0,
    });
    if (commands.length > 0) expect(node.fold(commands).ok).toBe(true);
    for (const command of commands) {
      if (command.kind !== 'attempt') continue;
      this.#dispatcher.start(command);
      clock.advance(0);
      await this.#idle();
    }
  }

  async #idle(): Promise<void> {
    for (let turns = 0; turns < IDLE_TURNS; turns++) {
      if (this.#requests.size > 0) turns = 0;
      await Promise.all(this.#requests);
      await nextTurn();
    }
  }

  #watched(notifier: Notifier): Notifier {
    const watch =
      <Args extends unknown[], Result>(request: (...args: Args) => Promise<Result>) =>
      (...args: Args): Promise<Result> => {
        const running = request(...args);
        this.#requests.add(running);
        return running.finally(() => this.#requests.delete(running));
      };
    return {
      ...notifier,
      send: watch(notifier.send.bind(notifier)),
      ...(notifier.poll && { poll: watch(notifier.poll.bind(notifier)) }),
      ...(notifier.siren && { siren: watch(notifier.siren.bind(notifier)) }),
    };
  }
}
