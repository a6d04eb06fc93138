/**
 * The machines of the story. Every machine starts with the same flags, and finds the cluster in a real etcd. A real
 * carbon-c-relay, with the rules of the manual, spreads the readings over the machines.
 */

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { HIDDEN_HOST, PeerProxies } from '../../../../src/io/cli/chaos/peer-proxies.ts';
import type { NodeStatusAnswer } from '../../../../src/io/service/api/status.ts';
import { Etcd } from '../../../io/daemon/discovery/etcd.ts';
import { freePort, freePorts } from '../../../support/ports.ts';
import { send, startRelay, written } from '../cluster/sharded.ts';
import {
  configFile,
  refused,
  scratch,
  start,
  type Daemon,
  type Receiver,
  type StartOptions,
} from '../program.ts';
import { waitFor } from './waiting.ts';

export interface Machine {
  readonly name: string;
  readonly peerPort: number;
  readonly carbonPort: number;
  daemon: Daemon;
}

/**
 * The relay's file never changes. It lists this many addresses, and a new machine takes an address that is free, as it
 * would take over a name in the DNS. Seven machines run while two of five are replaced.
 */
const CARBON_ADDRESSES = 7;

/** Readings that show where the relay sends its series. Only the machine that receives a NaN counts it, as dropped. */
const TRACERS = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`tracer.n${i}`, NaN]));

const GUIDE = path.resolve(import.meta.dirname, '../../../../docs/guides/from-graphite.md');

export class Fleet {
  /** The machines that run, oldest first. */
  readonly running: Machine[] = [];
  readonly relayPort: number;
  readonly #etcd: Etcd;
  readonly #folder: string;
  readonly #config: string;
  readonly #freeCarbonPorts: number[];
  readonly #network = new PeerProxies();
  #machineCount = 0;

  private constructor(etcd: Etcd, folder: string, config: string, ports: readonly number[]) {
    this.#etcd = etcd;
    this.#folder = folder;
    this.#config = config;
    [this.relayPort = 0, ...this.#freeCarbonPorts] = ports;
    onTestFinished(() => this.#network.close());
  }

  /** Starts etcd and the relay, but no machine. */
  static async open(receiver: Receiver): Promise<Fleet> {
    const folder = await scratch();
    const config = await configFile(folder, configFor(receiver));
    const ports = await freePorts(1 + CARBON_ADDRESSES);
    const fleet = new Fleet(await Etcd.start(), folder, config, ports);
    const relayFile = await relayFileFor(fleet.relayPort, fleet.#freeCarbonPorts);
    await startRelay(await written(relayFile), fleet.relayPort);
    return fleet;
  }

  /** Starts `count` machines at once, with new names and empty disks. */
  async provision(count: number): Promise<void> {
    const startOne = async (): Promise<Machine> => {
      const name = `machine-${String(++this.#machineCount).padStart(2, '0')}`;
      const carbonPort = this.#freeCarbonPorts.shift() ?? 0;
      const place = { name, carbonPort, peerPort: await freePort() };
      await this.#network.open(name, place.peerPort);
      return { ...place, daemon: await this.#start(place) };
    };
    this.running.push(...(await Promise.all(Array.from({ length: count }, startOne))));
  }

  /** Ends these machines for good, at once. */
  async destroy(machines: readonly Machine[], signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    await this.switchOff(machines, signal);
    this.#freeCarbonPorts.push(...machines.map(({ carbonPort }) => carbonPort));
  }

  /** Restarts a machine with its usual command line, and these further flags. */
  async restart(machine: Machine, ...flags: readonly string[]): Promise<void> {
    expect(await machine.daemon.kill('SIGTERM')).toBe(0);
    machine.daemon = await this.#start(machine, flags);
  }

  /** Stops these machines, which keep their disks and their addresses. */
  async switchOff(machines: readonly Machine[], signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    await Promise.all(machines.map(({ daemon }) => daemon.kill(signal)));
    for (const machine of machines) this.running.splice(this.running.indexOf(machine), 1);
  }

  async switchOn(machine: Machine): Promise<void> {
    machine.daemon = await this.#start(machine);
    this.running.push(machine);
  }

  /** Starts a machine that the cluster will refuse, and waits until its process has ended. */
  bootInVain(machine: Machine) {
    return refused(this.#optionsOf(machine));
  }

  /** Holds all traffic between this machine and the other machines. The relay and etcd still reach it. */
  cutOff({ name }: Machine): void {
    for (const other of this.running) {
      this.#network.break(name, other.name, 'held');
      this.#network.break(other.name, name, 'held');
    }
  }

  healNetwork(): void {
    this.#network.heal();
  }

  /** Restarts etcd with an empty disk. */
  async wipeEtcd(): Promise<void> {
    await this.#etcd.wipe();
    await this.#etcd.start();
  }

  /** Returns the running machines, with the leader first. */
  async leaderFirst(): Promise<readonly [Machine, ...Machine[]]> {
    let leader: Machine | undefined;
    await waitFor('a machine leads', async () => {
      const statuses = await Promise.all(this.running.map(statusOf));
      leader = this.running[statuses.findIndex(({ role }) => role === 'leader')];
      return leader !== undefined;
    });
    return [leader!, ...this.running.filter((machine) => machine !== leader)];
  }

  /** Waits until every running machine is ready, and knows that the running machines vote, and all others are away. */
  async untilOnlyVoters(): Promise<void> {
    const wanted = this.running
      .map(({ name }) => name)
      .toSorted()
      .join();
    await waitFor(`${wanted} are ready, and the only voters`, async () => {
      for (const machine of this.running) {
        const { members } = await statusOf(machine);
        const seen = members
          .filter(({ away }) => away === undefined)
          .map(({ name, role }) => (role === 'learner' ? `(${name})` : name));
        if (seen.toSorted().join() !== wanted) return `${machine.name} knows ${seen.join()}`;
        const ready = await fetch(machine.daemon.url('/-/ready'));
        const reason = await ready.text();
        if (!ready.ok) return `${machine.name}: ${reason}`;
      }
      return true;
    });
  }

  /** Waits until the relay gives every running machine a share of the series. */
  async untilAllGetReadings(): Promise<void> {
    const before = await Promise.all(this.running.map(tracersAt));
    for (const [i, machine] of this.running.entries()) {
      await waitFor(`${machine.name} gets readings`, async () => {
        await send(this.relayPort, TRACERS);
        return (await tracersAt(machine)) > (before[i] ?? 0);
      });
    }
  }

  /** Waits until all running machines have applied what any of them has committed by now. */
  async untilCaughtUp(): Promise<void> {
    const statuses = () => Promise.all(this.running.map(statusOf));
    const committed = Math.max(...(await statuses()).map(({ commitIndex }) => commitIndex));
    await waitFor('all machines have caught up', async () =>
      (await statuses()).every(({ appliedIndex }) => appliedIndex >= committed),
    );
  }

  /** Waits until etcd names the cluster of the running machines. */
  async untilEtcdKnowsCluster(): Promise<void> {
    const { clusterId } = await statusOf(this.running[0]!);
    await waitFor(`etcd names the cluster ${clusterId}`, async () => {
      const identity = await this.#etcd.client.get('/tocsin/tocsin/identity').string();
      return identity?.includes(clusterId) === true || identity;
    });
  }

  #start(place: Omit<Machine, 'daemon'>, more: readonly string[] = []): Promise<Daemon> {
    return start(this.#optionsOf(place, more));
  }

  #optionsOf(place: Omit<Machine, 'daemon'>, more: readonly string[] = []): StartOptions {
    const { carbonPort, name, peerPort } = place;
    const flags = [
      ['--etcd', this.#etcd.url],
      ['--carbon', `127.0.0.1:${carbonPort}`],
      // The other members reach this port through a proxy, which can cut the machine off.
      ['--peer', `${HIDDEN_HOST}:${peerPort}`, '--advertise', '127.0.0.1'],
      more,
    ].flat();
    return { config: this.#config, dataDir: path.join(this.#folder, name), name, flags };
  }
}

export async function statusOf({ daemon }: Machine): Promise<NodeStatusAnswer> {
  return (await daemon.get('/tocsin/v1/status')) as NodeStatusAnswer;
}

export async function untilRefusesReadings({ carbonPort, name }: Machine): Promise<void> {
  await waitFor(`${name} refuses readings`, async () => !(await send(carbonPort, {})));
}

/** Returns how many {@link TRACERS} have arrived at this machine. */
async function tracersAt({ daemon }: Machine): Promise<number> {
  const metrics = await (await fetch(daemon.url('/metrics'))).text();
  return Number(
    /^tocsin_observations_dropped_total.*"not-a-number"\} (\d+)$/m.exec(metrics)?.[1] ?? 0,
  );
}

/** The times are the same as in the file of `tocsin init`. Each series has its own group, so that it has its own page. */
function configFor(receiver: Receiver): string {
  return `
route: {receiver: team, group_by: [series], group_wait: 5s, group_interval: 1m, repeat_interval: 4h}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90}]
`;
}

/** Returns the rules that the manual gives for carbon-c-relay, with the addresses of the story. */
async function relayFileFor(relayPort: number, carbonPorts: readonly number[]): Promise<string> {
  const [rules = ''] = /^cluster tocsin any_of [^`]+/m.exec(await readFile(GUIDE, 'utf8')) ?? [];
  const addresses = carbonPorts.map((port) => ` 127.0.0.1:${port}`).join('');
  expect(rules).toContain('.example.com');
  const listen = `listen type linemode 127.0.0.1:${relayPort} proto tcp;`;
  return `${listen}\n${rules.replace(/(?: \w+\.example\.com:\d+)+/, addresses)}`;
}
