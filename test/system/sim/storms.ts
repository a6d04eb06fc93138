/**
 * Storms over a simulated cluster: everything fires at once while nothing is broken. Processes are busy for
 * as long as their work takes, which the simulation charges by the rows of state that they look at.
 *
 * Promise: a storm ends with a problem when there was an election, since nothing but the load can have
 * caused it, or when somebody was notified later than the bound of the receiver.
 */

import type { Command } from '../../../src/commands/command.ts';
import type { Config } from '../../../src/commands/config/config.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { SENDS_PER_INTEGRATION } from '../../../src/projections/decisions/next-commands.ts';
import type { Effect } from '../../../src/raft/types.ts';
import { configCommand, observed, pushed, silence } from '../../io/daemon/node/world.ts';
import { check, config, inhibit, receiver, route } from '../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { SimulatedCluster } from '../../support/simulator/cluster.ts';
import type { Host, Witness } from '../../support/simulator/host.ts';

export interface Storm {
  /** They match none of the alerts. */
  readonly silences: number;
  readonly groups: number;
  readonly alertsPerGroup: number;
  /** How many of the groups have a receiver that takes {@link SLOW_MS} to respond. */
  readonly slowGroups: number;
  readonly inhibitRules: number;
  readonly checks: number;
  /** New names of series that come meanwhile. */
  readonly series: number;
  /** Whether a configuration with another `group_by` comes in the middle. */
  readonly isRegrouped: boolean;
  /** The machines take so many times as long as usual ones, which makes any number of alerts a large one. */
  readonly slowness: number;
}

export interface StormResult {
  readonly seed: number;
  readonly storm: Storm;
  /** What went wrong; null for a clean run. */
  readonly problem: string | null;
  readonly simulatedMs: number;
  /** By how much the latest first notification of an alert came after it was due, by receiver. */
  readonly latestMs: Readonly<Record<Speed, number>>;
}

type Speed = 'fast' | 'slow';

const GROUP_WAIT_MS = 1_000;
const SLOW_MS = 5_000;
/** By how much notifications may be late: for the storm as a whole, and for each group and each alert. */
const BOUND_MS = 1_000;
const BOUND_OF_GROUP_MS = 0.5;
const BOUND_OF_ALERT_MS = 0.05;
const ALERTS_PER_PUSH = 64;
const SERIES_PER_BATCH = 250;
const CLIENTS = 12;
/** The groups of each receiver after the other `group_by`. */
const SERVICES = 50;

export function stormOf(seed: number): Storm {
  const random = new SeededRandom(seed ^ 0x5707);
  const upTo = (most: number): number => Math.floor(random.next() ** 2 * most);
  const groups = 50 + upTo(1_000);
  return {
    silences: upTo(4_000),
    groups,
    alertsPerGroup: 1 + upTo(8),
    slowGroups: Math.floor(groups * random.next() * 0.3),
    inhibitRules: upTo(100),
    checks: upTo(200),
    series: upTo(5_000),
    isRegrouped: random.next() < 0.5,
    slowness: 1 + upTo(10),
  };
}

export function runStorm(seed: number, storm: Storm = stormOf(seed)): Promise<StormResult> {
  return new StormRun(seed, storm).run();
}

interface Accepted {
  readonly speed: Speed;
  readonly atMs: number;
}

class StormRun implements Witness {
  readonly #seed: number;
  readonly #storm: Storm;
  readonly #cluster: SimulatedCluster;
  readonly #random: SeededRandom;
  /** By the value of the label `instance`. */
  readonly #accepted = new Map<string, Accepted>();
  #regroupedAtMs = 0;
  #isFormed = false;
  #problem: string | null = null;

  constructor(seed: number, storm: Storm) {
    this.#seed = seed;
    this.#storm = storm;
    this.#random = new SeededRandom(seed);
    this.#cluster = new SimulatedCluster(
      {
        seed,
        config: configOf(storm, 'alertname'),
        snapshotEntries: 500,
        segmentBytesMax: 1 << 22,
        founder: NEWEST_BUILD,
        receivers: { answer: { status: 200 } },
        slowness: storm.slowness,
      },
      { digest: nodeDigest, localTimeIn, witness: this },
    );
    this.#cluster.receivers.usually('slow/webhook[0]', { status: 200, afterMs: SLOW_MS });
  }

  async run(): Promise<StormResult> {
    const { time } = this.#cluster;
    try {
      await this.#form();
      await this.#strike();
      await time.run(GROUP_WAIT_MS + this.#boundMs('slow'));
    } catch (error) {
      this.#problem ??= (error as Error).message;
    }
    const latestMs = this.#latest();
    for (const speed of ['fast', 'slow'] as const) {
      if (latestMs[speed] <= this.#boundMs(speed)) continue;
      this.#problem ??= `a notification to the ${speed} receiver came ${latestMs[speed]} ms late`;
    }
    const seed = this.#seed;
    const storm = this.#storm;
    const problem = this.#problem;
    return { seed, storm, problem, simulatedMs: time.nowMs, latestMs };
  }

  /** Three members that are level with one another. */
  async #form(): Promise<void> {
    const { time } = this.#cluster;
    const founder = this.#cluster.addHost('n1', true);
    await time.until(this.#cluster.boot(founder));
    await this.#pass(30_000, () => founder.process?.node.ready() === true);
    for (const name of ['n2', 'n3']) {
      const host = this.#cluster.addHost(name);
      await time.until(this.#cluster.admit(host, founder));
      await time.until(this.#cluster.boot(host));
    }
    await this.#pass(60_000, () =>
      this.#cluster.living().every(({ process }) => {
        const raft = process?.node.raftStatus();
        return process?.node.ready() === true && raft?.config.confState.voters.length === 3;
      }),
    );
    this.#isFormed = true;
  }

  async #strike(): Promise<void> {
    const { time } = this.#cluster;
    const { alertsPerGroup, groups, isRegrouped, silences } = this.#storm;
    const now = this.#cluster.wallMs();
    await this.#all(silences, (n) => silenceOf(n, now));
    const pushes = Math.ceil((groups * alertsPerGroup) / ALERTS_PER_PUSH);
    const alerts = this.#all(pushes, (n) => this.#push(n));
    this.#learn();
    await time.until(alerts);
    if (!isRegrouped) return;
    await time.run(this.#random.next() * 2 * GROUP_WAIT_MS);
    const next = configCommand(configOf(this.#storm, 'service'));
    await time.until(this.#propose(next));
    this.#regroupedAtMs = time.nowMs;
  }

  /** Proposes so many commands, some at once, each until it is accepted. */
  async #all(count: number, commandOf: (n: number) => Command): Promise<void> {
    let next = 0;
    const client = async (): Promise<void> => {
      while (next < count) await this.#propose(commandOf(next++));
    };
    await this.#cluster.time.until(Promise.all(Array.from({ length: CLIENTS }, client)));
  }

  async #propose(command: Command): Promise<void> {
    for (;;) {
      const { process } = this.#anyHost();
      const answer = await process?.node.propose([command]);
      if (answer?.ok === true) break;
      await new Promise<void>((resolve) => void this.#cluster.time.after(50, resolve));
    }
    if (command.kind !== 'alerts') return;
    const atMs = this.#cluster.time.nowMs;
    for (const { labels } of command.alerts) {
      const value = (name: string): string => labels[labels.indexOf(name) + 1] ?? '';
      this.#accepted.set(value('instance'), { speed: value('speed') as Speed, atMs });
    }
  }

  #push(n: number): Command {
    const { alertsPerGroup, groups, slowGroups } = this.#storm;
    const first = n * ALERTS_PER_PUSH;
    const count = Math.min(ALERTS_PER_PUSH, groups * alertsPerGroup - first);
    const alerts = Array.from({ length: count }, (_, i) => {
      const group = (first + i) % groups;
      return {
        alertname: `Group${group}`,
        instance: `web-${first + i}`,
        service: `service-${group % SERVICES}`,
        speed: group < slowGroups ? 'slow' : 'fast',
      };
    });
    return pushed(this.#cluster.wallMs(), ...alerts);
  }

  #learn(): void {
    for (let first = 0; first < this.#storm.series; first += SERIES_PER_BATCH) {
      const names = Array.from({ length: SERIES_PER_BATCH }, (_, i) => [
        `servers.host${first + i}.cpu`,
        10,
      ]);
      this.#cluster.time.after(first / 10, () => {
        const { process } = this.#anyHost();
        if (process === null) return;
        process.node.offer(observed(process.node, Object.fromEntries(names)), () => undefined);
      });
    }
  }

  #anyHost(): Host {
    const hosts = this.#cluster.living();
    const host = hosts[Math.floor(this.#random.next() * hosts.length)];
    if (host === undefined) throw new Error('no process is left');
    return host;
  }

  async #pass(ms: number, isOver: () => boolean): Promise<void> {
    const { time } = this.#cluster;
    if (!(await time.runWhile(time.nowMs + ms, isOver)))
      throw new Error('the cluster has no leader');
  }

  #boundMs(speed: Speed): number {
    const { alertsPerGroup, groups, isRegrouped, slowGroups, slowness } = this.#storm;
    const perGroupMs = BOUND_OF_GROUP_MS + alertsPerGroup * BOUND_OF_ALERT_MS;
    const own = BOUND_MS + groups * perGroupMs * slowness;
    if (speed === 'fast') return own;
    // The last round waits for the answers to all others. A new group may find all places taken by old ones.
    const rounds = Math.ceil(slowGroups / SENDS_PER_INTEGRATION);
    const areAllTaken = isRegrouped && slowGroups + SERVICES > SENDS_PER_INTEGRATION;
    return own + Math.max(rounds - 1, areAllTaken ? 1 : 0) * SLOW_MS;
  }

  #latest(): Record<Speed, number> {
    const toldAtMs = new Map<string, number>();
    for (const { atMs, firing } of this.#cluster.receivers.notifications) {
      for (const text of firing) {
        const instance = /\((web-\d+)/.exec(text)?.[1] ?? '';
        if (!toldAtMs.has(instance)) toldAtMs.set(instance, atMs);
      }
    }
    const latest = { fast: 0, slow: 0 };
    for (const [instance, { atMs, speed }] of this.#accepted) {
      const told = toldAtMs.get(instance) ?? Infinity;
      // A group that is made anew of old alerts does not wait.
      const anewAtMs = told > this.#regroupedAtMs ? this.#regroupedAtMs : 0;
      const dueAtMs = Math.max(atMs + GROUP_WAIT_MS, anewAtMs);
      latest[speed] = Math.max(latest[speed], told - dueAtMs);
    }
    return latest;
  }

  // -------------------------------------------------------------------------------------------
  // Witness

  effect(host: Host, effect: Effect): void {
    if (!this.#isFormed || effect.type !== 'roleChanged') return;
    const { role, term } = effect;
    this.#fail(`an election without a fault: ${host.name} is ${role} in term ${term}`);
  }

  failed(host: Host, error: Error): void {
    this.#fail(`${host.name} gave up: ${error.message}`);
  }

  refused(host: Host, error: Error): void {
    this.#fail(`${host.name} does not start: ${error.message}`);
  }

  readonly started = (): void => undefined;
  readonly applied = (): void => undefined;
  readonly transferring = (): void => undefined;
  readonly logged = (): void => undefined;

  #fail(problem: string): void {
    this.#problem ??= `${problem}, at ${Math.round(this.#cluster.time.nowMs)} ms`;
  }
}

function configOf({ checks, inhibitRules }: Storm, groupBy: string): Config {
  return config({
    route: route({
      to: 'fast',
      by: [groupBy],
      wait: `${GROUP_WAIT_MS}ms`,
      routes: [
        route({ to: 'slow', when: ['speed=slow'], by: [groupBy], wait: `${GROUP_WAIT_MS}ms` }),
      ],
    }),
    receivers: [receiver('fast'), receiver('slow')],
    inhibitRules: Array.from({ length: inhibitRules }, (_, n) =>
      inhibit(`alertname=Cause${n}`, `service=service-${n}`, 'instance'),
    ),
    checks: Array.from({ length: checks }, (_, n) =>
      check({ name: `Check${n}`, series: `servers.host${n}*.cpu`, above: 90 }),
    ),
  });
}

/** By a value, by an expression, and by both. */
function silenceOf(n: number, now: number): Command {
  const gone = `instance=~gone-${n}[.:].*`;
  const group = `alertname=Group${n % 100}`;
  const matching = [[gone], [gone, group], [group, `instance=gone-${n}`]][n % 3] ?? [];
  return silence(`silence-${n}`, now, now + 3_600_000, ...matching);
}
