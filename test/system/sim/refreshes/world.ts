/**
 * A simulated cluster of three members, and senders that repeat their alerts as Prometheus does. It checks two laws after
 * each entry: no alert that its sender still repeats expires, and no resolved alert returns.
 */

import type { PushedAlert } from '../../../../src/commands/input/alerts.ts';
import { fingerprint, labelsFrom } from '../../../../src/commands/labels.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import type { Node } from '../../../../src/io/daemon/node/node.ts';
import type { Alert } from '../../../../src/projections/fold/state/state.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import { config, route, span } from '../../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../../support/simulator/builds.ts';
import type { SimulatedCluster } from '../../../support/simulator/cluster.ts';
import type { Host } from '../../../support/simulator/host.ts';
import { threeMembers } from '../cluster-by-hand.ts';

const CONFIG = config({
  route: route({ by: ['alertname'], wait: '2s', interval: '5m', repeat: '1h' }),
  resolveTimeoutMs: span('5m'),
});

/** The sender of one alert. Each push ends `validMs` later. */
export interface Sender {
  readonly key: string;
  readonly validMs: number;
  /** The last push. */
  alert: PushedAlert;
  /** `resolving` lasts until a member has accepted the resolution. */
  phase: 'firing' | 'resolving' | 'resolved';
}

export class World {
  cluster!: SimulatedCluster;
  /** The first leader comes first. */
  hosts!: readonly [Host, Host, Host];
  /** How many alerts the members have answered from memory. */
  remembered = 0;
  readonly problems: string[] = [];
  readonly #senders = new Map<string, Sender>();
  #checkedIndex = 0;

  static async open(seed: number, pagesAlone = false): Promise<World> {
    const world = new World();
    const ports = {
      askMember: () => Promise.resolve(null),
      records: { read: () => Promise.resolve(''), write: () => Promise.resolve() },
    };
    const options = { seed, config: CONFIG, founder: NEWEST_BUILD };
    const started = await threeMembers(pagesAlone ? { ...options, alone: () => ports } : options, {
      applied: (_, entry) => world.#check(entry),
      remembered: (_, count) => void (world.remembered += count),
    });
    return Object.assign(world, started);
  }

  now(): number {
    return Math.floor(this.cluster.wallMs());
  }

  run(ms: number): Promise<unknown> {
    return this.cluster.time.run(ms);
  }

  /** Awaits `work` while simulated time passes. */
  until<Result>(work: Promise<Result>): Promise<Result> {
    return this.cluster.time.until(work);
  }

  /** Records a problem unless `holds` is true. */
  require(holds: boolean, law: string): void {
    if (!holds) this.problems.push(law);
  }

  sender(alertname: string, validMs: number, generatorUrl = ''): Sender {
    const labels = labelsFrom([['alertname', alertname]]);
    const alert = { labels, annotations: [], startsAt: this.now(), endsAt: 0, generatorUrl };
    const sender: Sender = { key: fingerprint(labels), validMs, alert, phase: 'firing' };
    this.#senders.set(sender.key, sender);
    return sender;
  }

  /** Pushes the alert as firing. Resolves to whether a member has accepted it. */
  fire(sender: Sender, to: readonly Host[], change: Partial<PushedAlert> = {}): Promise<boolean> {
    sender.phase = 'firing';
    sender.alert = { ...sender.alert, endsAt: this.now() + sender.validMs, ...change };
    return this.#send(sender, to);
  }

  async resolve(sender: Sender, to: readonly Host[], aheadMs = 0): Promise<boolean> {
    sender.phase = 'resolving';
    sender.alert = { ...sender.alert, endsAt: this.now() + aheadMs };
    const isAccepted = await this.#send(sender, to);
    if (isAccepted) sender.phase = 'resolved';
    return isAccepted;
  }

  rowAt({ process }: Host, { key }: Sender): Alert | undefined {
    return process === null ? undefined : get(process.node.view().state.alerts, key);
  }

  isolate(host: Host): void {
    const others = this.hosts.filter((each) => each !== host).map(({ nodeId }) => nodeId);
    this.cluster.network.partition([host.nodeId], others);
  }

  async restart(hosts: readonly Host[], downMs = 500): Promise<void> {
    for (const host of hosts) this.cluster.kill(host);
    await this.run(downMs);
    await this.until(Promise.all(hosts.map((host) => this.cluster.boot(host))));
  }

  async #send({ alert }: Sender, to: readonly Host[]): Promise<boolean> {
    const answers = to.map(async ({ process }) => {
      const answer = process?.node.propose([
        { kind: 'alerts', source: 'Prometheus', alerts: [alert] },
      ]);
      // A member that is killed never answers.
      const timeout = new Promise<undefined>((resolve) =>
        this.cluster.time.after(11_000, () => resolve(undefined)),
      );
      return answer !== undefined && (await Promise.race([answer, timeout]))?.ok === true;
    });
    return (await Promise.all(answers)).includes(true);
  }

  #check({ index, transitions }: AppliedEntry): void {
    // Other members fold the same entry later.
    if (index <= this.#checkedIndex) return;
    this.#checkedIndex = index;
    for (const each of transitions) {
      if (each.kind !== 'firing' && each.kind !== 'resolved') continue;
      const phase = this.#senders.get(each.fingerprint)?.phase;
      const where = `${each.labels.join('=')} in entry ${index}`;
      if (each.kind === 'firing')
        this.require(phase !== 'resolved', `no resolved alert returns: ${where}`);
      else this.require(phase !== 'firing', `no alert that is still repeated expires: ${where}`);
    }
  }
}

export function nodeOf({ name, process }: Host): Node {
  if (process === null) throw new Error(`${name} has ended`);
  return process.node;
}
