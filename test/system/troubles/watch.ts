/**
 * A team from `tocsin init` and the guided setup, in virtual time, with the real search for troubles. Ana is on call, and
 * Ben is her backup. Each person has only ntfy.
 */

import { expect, onTestFinished } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import { runInSlices } from '../../../src/io/base/lib/long-work.ts';
import { timeZones } from '../../../src/io/base/lib/time/template-zones.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import type { Trouble } from '../../../src/io/base/ports/troubles.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { createNotifiers } from '../../../src/io/connectors/notify/notifiers.ts';
import { TroubleAlerts } from '../../../src/io/daemon/app/troubles/trouble-alerts.ts';
import { LOOK_EVERY_MS } from '../../../src/io/service/queries/troubles/cluster-watch.ts';
import { hasUnheardTrouble } from '../../../src/io/service/queries/troubles/reach.ts';
import { openHarness, type ApiHarness } from '../../io/daemon/http/harness.ts';
import { initialFile, runGuidedSetup } from '../week/guided.ts';
import { Leader } from '../week/leader.ts';
import { EXTERNAL_URL, Team } from '../week/team.ts';

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;

export interface Message {
  readonly to: string;
  readonly isLoud: boolean;
  readonly text: string;
}

export class Watch {
  readonly harness: ApiHarness;
  readonly team: Team;
  /** The troubles that the member itself has, such as a refused sender. */
  troubles: readonly Trouble[] = [];
  /** The time between two looks for troubles. Long scenarios raise it. */
  stepMs = LOOK_EVERY_MS;
  readonly #notifiers;
  readonly #repeated = new Set<{ dueAt: number; everyMs: number; act: () => unknown }>();
  #messages: Message[] = [];
  #leader!: Leader;
  #alerts!: TroubleAlerts;

  /** `sections` are added to the file. */
  static async start(sections = ''): Promise<Watch> {
    const watch = await Watch.withoutSetup();
    await watch.load(sections);
    await runGuidedSetup(watch.harness, watch.team, { hasNoTwilio: true });
    await watch.pass(15 * MINUTE);
    return watch;
  }

  static async withoutSetup(): Promise<Watch> {
    const harness = await openHarness();
    harness.clock.advance(Date.parse('2024-04-03T12:00Z') - harness.clock.now());
    harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
    return new Watch(harness, await new Team(() => harness.clock.now()).start());
  }

  private constructor(harness: ApiHarness, team: Team) {
    [this.harness, this.team] = [harness, team];
    this.#notifiers = createNotifiers({ version: '1' }, { clock: harness.clock, zones: timeZones });
    onTestFinished(() => this.#notifiers.close());
    this.#startProcess();
  }

  /** Applies the file of `tocsin init`, with `sections` added. */
  async load(sections: string): Promise<void> {
    this.loadFile(`${await initialFile()}\n${sections}`);
  }

  loadFile(text: string): void {
    const read = readConfig(text, { file: 'tocsin.yml', externalUrl: EXTERNAL_URL });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    this.fold({ kind: 'config', ...read.command });
  }

  fold(...commands: readonly Command[]): void {
    expect(this.harness.node.fold(commands)).toMatchObject({ ok: true });
  }

  /** Stops the node for `downMs`, and starts a new process, which has only the state. */
  restart(downMs = 0): void {
    const { clock, node } = this.harness;
    this.fold({ kind: 'clock' });
    const previousAt = clock.now();
    node.restart('n1');
    clock.advance(downMs);
    this.fold({ kind: 'lead', node: 'n1', previousAt });
    this.#startProcess();
  }

  #startProcess(): void {
    const { harness } = this;
    this.#leader = new Leader(harness, 'n1', this.#notifiers.byType);
    this.#alerts = new TroubleAlerts({
      node: harness.node,
      localTimeIn,
      troubles: () => this.troubles,
      failedReloads: () => harness.failedReloads,
      accessWarnings: () => [],
    });
  }

  /** Calls `act` now, and then regularly, until the returned function is called. */
  every(everyMs: number, act: () => unknown): () => void {
    const task = { dueAt: this.harness.clock.now(), everyMs, act };
    this.#repeated.add(task);
    return () => void this.#repeated.delete(task);
  }

  /** Commits readings, by default as the carbon port does. */
  reads(readings: Readonly<Record<string, number>>, source = 'carbon'): void {
    const names = Object.keys(readings);
    const ids = Int32Array.from(names, (_, i) => -1 - i);
    const values = Object.values(readings);
    this.fold({ kind: 'observe', source, names, ids, values: Float64Array.from(values) });
  }

  /** Commits what one poll of a monitor of Graphite gives. A string is the error of a failed poll. */
  polls(monitor: string, result: string | Readonly<Record<string, number>>): void {
    const problem = typeof result === 'string' ? result : null;
    const readings = typeof result === 'string' ? {} : result;
    this.reads({ ...readings, [`${monitor}.up`]: Number(problem === null) }, monitor);
    this.fold({ kind: 'polls', node: 'n1', results: [{ monitor, part: '', problem }] });
  }

  /** Pushes an alert as Prometheus does: with an end in four minutes. */
  async pushes(labels: Readonly<Record<string, string>>): Promise<void> {
    const endsAt = new Date(this.harness.clock.now() + 4 * MINUTE);
    const alert = { labels, endsAt, generatorURL: 'http://127.0.0.1:9090/graph' };
    expect((await this.harness.post('/api/v2/alerts', [alert])).status).toBe(200);
  }

  /** Sends a request to `/tocsin/v1`, which must succeed. */
  async asks(method: string, path: string, body?: unknown): Promise<unknown> {
    const init = {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    };
    const answer = await this.harness.request(`/tocsin/v1${path}`, init);
    expect(answer.status < 300 || answer.text).toBe(true);
    return answer.text === '' ? null : answer.json();
  }

  /** Changes some keys of a definition of the API. */
  async edits(
    kind: string,
    name: string,
    keys: (stored: { rotations: object[] }) => object,
  ): Promise<void> {
    const path = `/definitions/${kind}/${name}`;
    const { definition } = (await this.asks('GET', path)) as {
      definition: { rotations: object[] };
    };
    await this.asks('PUT', path, { ...definition, ...keys(definition) });
  }

  /** Lets time pass, and returns the messages that people have got meanwhile. */
  async pass(ms: number): Promise<readonly Message[]> {
    const { clock } = this.harness;
    this.#messages = [];
    for (const end = clock.now() + ms; clock.now() < end;) {
      for (const task of this.#repeated) {
        if (task.dueAt > clock.now()) continue;
        task.dueAt = clock.now() + task.everyMs;
        await task.act();
      }
      const commands = await this.#alerts.look();
      if (commands.length > 0) this.fold(...commands);
      if (commands.length > 0 || this.#leader.wakeAt <= clock.now()) await this.#work();
      clock.advance(Math.min(this.stepMs, end - clock.now()));
    }
    return this.#messages;
  }

  async #work(): Promise<void> {
    await this.#leader.work();
    for (const { channel, text, to } of this.team.takeReceived())
      if (!text.includes('Your shifts have changed'))
        this.#messages.push({ to, isLoud: /^ntfy [45]$/.test(channel), text });
  }

  /** Whether the dead man's switch would get a ping now. */
  async pingsSwitch(): Promise<boolean> {
    const at = {
      state: this.harness.node.view().state,
      now: this.harness.clock.now(),
      localTimeIn,
    };
    return !(await runInSlices(hasUnheardTrouble(at)));
  }
}

/** Returns one line for each message, such as `ana page: [FIRING:1] … | …`. */
export function lines(messages: readonly Message[]): readonly string[] {
  return messages.map(
    ({ isLoud, text, to }) =>
      `${to} ${isLoud ? 'page' : 'quiet'}: ${text.trim().replace(/ *\n+/g, ' | ')}`,
  );
}
