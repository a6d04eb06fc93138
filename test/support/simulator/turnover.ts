/**
 * Simulates a cluster without a list of peers, whose machines come and go. A scenario starts and ends the machines, and
 * says which members it expects. Meanwhile a client pushes alerts, and the safety laws are checked.
 */

import { labelsFrom } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import type { Node } from '../../../src/io/daemon/node/node.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { members } from '../../../src/raft/confchange.ts';
import { config, route } from '../scenario-config.ts';
import { NEWEST_BUILD } from './builds.ts';
import { Checker, LawBroken } from './checker.ts';
import { SimulatedCluster } from './cluster.ts';
import { expectNotified } from './end-state.ts';
import type { Host } from './host.ts';

const PUSH_EVERY_MS = 20_000;
const LOOK_EVERY_MS = 500;
/** An election, a join or a removal takes less than this. */
const SETTLE_MS = 15_000;
/** Stands for the seven days after which a member that is away is removed. */
export const FORGET_AFTER_MS = 240_000;

export class Turnover {
  readonly cluster: SimulatedCluster;
  readonly #checker = new Checker({ digest: nodeDigest });
  readonly #random: SeededRandom;
  readonly #answeredAtMs = new Map<string, number>();
  #failure: Error | null = null;
  #pushes = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed ^ 0x7e5);
    const guard = (check: () => void): void => {
      try {
        check();
      } catch (error) {
        this.#failure ??= error as Error;
      }
    };
    const fail = (_: Host, error: Error): void => void (this.#failure ??= error);
    this.cluster = new SimulatedCluster(
      {
        seed,
        config: config({ route: route({ wait: '0s' }) }),
        snapshotEntries: 60,
        forgetAfterMs: FORGET_AFTER_MS,
        segmentBytesMax: 1 << 14,
        receivers: { answer: () => ({ status: 200 }) },
      },
      {
        digest: nodeDigest,
        localTimeIn,
        witness: {
          started: () => undefined,
          effect: (host, effect) => guard(() => this.#checker.effect(host, effect)),
          applied: (host, entry) =>
            guard(() => {
              // A notification must be checked before its outcome is applied.
              this.#checker.notifications(this.cluster.receivers.notifications);
              this.#checker.applied(host, entry);
            }),
          transferring: () => undefined,
          logged: () => undefined,
          failed: fail,
          refused: fail,
        },
      },
    );
  }

  /** Creates a cluster of `size` voters with the `build`, and returns their machines in a random order. */
  async form(size: number, build = NEWEST_BUILD): Promise<Host[]> {
    const founder = this.#addHost(true);
    this.cluster.install(founder, build);
    await this.cluster.time.until(this.cluster.boot(founder));
    const hosts = [founder, ...(await this.arrive(size - 1))];
    this.#push();
    // Every member gets a report from the leader.
    await this.pass(2_000);
    return hosts
      .map((host) => ({ host, rank: this.#random.next() }))
      .toSorted((a, b) => a.rank - b.rank)
      .map(({ host }) => host);
  }

  /** Starts machines with new names, and waits until they vote and the log has their names. */
  async arrive(count: number): Promise<Host[]> {
    const { cluster } = this;
    const hosts = Array.from({ length: count }, () => this.#addHost(false));
    for (const host of hosts) {
      for (let tries = 0; !host.isAdmitted; tries++) {
        if (tries > 10) throw new LawBroken('a new node is admitted', host.name);
        await this.pass(this.#random.next() * 1_000);
        await cluster.time.until(cluster.admit(host, await this.leader()));
      }
      await cluster.time.until(cluster.boot(host));
    }
    const hasArrived = (host: Host): boolean =>
      nodeOf(host).raftStatus().config.confState.voters.includes(host.nodeId) &&
      get(nodeOf(host).view().state.members, host.nodeId) !== undefined;
    await this.until('new members vote', () => hosts.every(hasArrived));
    return hosts;
  }

  /** Ends the processes, as if their machines had died. */
  async kill(...hosts: readonly Host[]): Promise<void> {
    for (const host of hosts) this.cluster.kill(host);
    // Every member learns of the silence from the leader's reports.
    await this.pass(3_000);
  }

  /** Stops a process as SIGTERM does. */
  async stop(host: Host): Promise<void> {
    await this.cluster.time.until(nodeOf(host).stop());
    this.cluster.kill(host);
  }

  async restart(...hosts: readonly Host[]): Promise<void> {
    for (const host of hosts) await this.cluster.time.until(this.cluster.boot(host));
  }

  /** Cuts the network between `hosts` and all other machines, also the machines that arrive later. */
  cutOff(...hosts: readonly Host[]): void {
    const ids = hosts.map(({ nodeId }) => nodeId);
    const others = Array.from({ length: 20 }, (_, i) => `n${i + 1}`);
    this.cluster.network.partition(
      ids,
      others.filter((id) => !ids.includes(id)),
    );
  }

  /** Returns a random time of up to `ms`. */
  upTo(ms: number): number {
    return this.#random.next() * ms;
  }

  /** Waits for a leader that a majority follows, and returns its machine. */
  async leader(): Promise<Host> {
    await this.until('there is a leader', () => this.#leader() !== undefined);
    // A leader that was cut off steps down within this time.
    await this.pass(2_500);
    return this.#leader() ?? this.leader();
  }

  async moveLeadershipTo(host: Host): Promise<void> {
    while ((await this.leader()) !== host) {
      const request = { op: 'transfer', node: host.nodeId } as const;
      await this.cluster.time.until(nodeOf(host).changeMembership(request));
    }
  }

  /** The names of all members in the leader's configuration; null without a leader. */
  members(): readonly string[] | null {
    const confState = this.#leader()?.process?.node.raftStatus().config.confState;
    return confState === undefined ? null : members(confState);
  }

  /** Waits until `hosts` are the voters, and `learners` the only other members. */
  async expectVoters(
    hosts: readonly Host[],
    withinMs = SETTLE_MS,
    learners: readonly Host[] = [],
  ): Promise<void> {
    const areVoters = (): boolean =>
      this.members()?.join() === idsOf([...hosts, ...learners]) &&
      this.#voters()?.join() === idsOf(hosts);
    await this.until(`the voters become ${idsOf(hosts)}`, areVoters, withinMs);
  }

  /** Lets `ms` pass, during which `hosts` must stay the voters. */
  async expectVotersFor(ms: number, hosts: readonly Host[]): Promise<void> {
    await this.pass(ms, () => {
      const found = this.#voters()?.join() ?? idsOf(hosts);
      if (found === idsOf(hosts)) return false;
      throw new LawBroken('a vote is taken only to lower the majority', `${found} vote`);
    });
  }

  /** Waits until each of `hosts` reports exactly `away` as away, and asks none of these members for history. */
  async expectAway(away: readonly Host[], hosts: readonly Host[]): Promise<void> {
    const knowsIt = (host: Host): boolean => {
      const reported = nodeOf(host)
        .status()
        .members.filter((member) => member.away !== undefined);
      const asked = nodeOf(host).journalPeers().members();
      return idsOf(reported) === idsOf(away) && !away.some(({ nodeId }) => asked.includes(nodeId));
    };
    await this.until(`the members that are away are [${idsOf(away)}]`, () => hosts.every(knowsIt));
  }

  /** Lets `ms` pass, during which the number of members must stay `count`. */
  async expectMembersFor(ms: number, count: number): Promise<void> {
    await this.pass(ms, () => {
      const found = this.members();
      if (found === null || found.length === count) return false;
      throw new LawBroken('a silent member stays a member', `${found.join()} are not ${count}`);
    });
  }

  /** Waits until `/-/ready` of `host` would answer 200. */
  async expectReady(host: Host, withinMs = SETTLE_MS): Promise<void> {
    await this.until(
      `${host.name} gets ready`,
      () => nodeOf(host).unreadiness() === null,
      withinMs,
    );
  }

  /** Waits until each of `hosts` has the trouble `kind`, or no trouble if `kind` is null. */
  async expectTrouble(kind: string | null, hosts: readonly Host[], withinMs = SETTLE_MS) {
    const hasIt = (host: Host): boolean => (nodeOf(host).troubles()[0]?.kind ?? null) === kind;
    await this.until(`${idsOf(hosts)} report ${kind}`, () => hosts.every(hasIt), withinMs);
  }

  /** Lets `ms` pass, during which none of `hosts` may have a trouble. */
  async expectCalmFor(ms: number, hosts: readonly Host[]): Promise<void> {
    await this.pass(ms, () => {
      const [trouble] = hosts.flatMap((host) => nodeOf(host).troubles());
      if (trouble === undefined) return false;
      throw new LawBroken('only a node without a way to the log says so', trouble.problem);
    });
  }

  /** Checks that the cluster still takes an alert, and has notified every alert that it has taken. */
  async expectEverythingNotified(): Promise<void> {
    const before = this.#answeredAtMs.size;
    const isTaken = (): boolean => this.#answeredAtMs.size > before;
    await this.until('the cluster takes an alert', isTaken, 3 * PUSH_EVERY_MS);
    const until = this.cluster.time.nowMs;
    await this.pass(SETTLE_MS);
    expectNotified(this.cluster, this.#answeredAtMs, { from: 0, until });
  }

  async until(law: string, isTrue: () => boolean, withinMs = SETTLE_MS): Promise<void> {
    if (await this.pass(withinMs, isTrue)) return;
    throw new LawBroken(
      law,
      `not within ${withinMs} ms; the members are ${this.members()?.join()}`,
    );
  }

  /** Lets up to `ms` pass, and checks the laws. Returns true if `isOver` has ended the wait. */
  async pass(ms: number, isOver = (): boolean => false): Promise<boolean> {
    const { time } = this.cluster;
    for (const endMs = time.nowMs + ms; ;) {
      if (this.#failure !== null) throw this.#failure;
      if (isOver()) return true;
      if (time.nowMs >= endMs) return false;
      await time.runWhile(Math.min(endMs, time.nowMs + LOOK_EVERY_MS), () => false);
    }
  }

  #addHost(founds: boolean): Host {
    return this.cluster.addHost(`n${this.cluster.hosts.size + 1}`, founds);
  }

  #voters(): readonly string[] | undefined {
    return this.#leader()?.process?.node.raftStatus().config.confState.voters;
  }

  #leader(): Host | undefined {
    const serving = this.cluster.living().filter((host) => nodeOf(host).isServing());
    return serving.toSorted((a, b) => nodeOf(b).status().term - nodeOf(a).status().term)[0];
  }

  #push(): void {
    const name = `Alert${++this.#pushes}`;
    const labels = labelsFrom([
      ['alertname', name],
      ['team', 'ops'],
    ]);
    const alerts = [{ labels, annotations: [], startsAt: 0, endsAt: 0, generatorUrl: '' }];
    const hosts = this.cluster.living().filter((host) => nodeOf(host).ready());
    const node = hosts[Math.floor(this.#random.next() * hosts.length)]?.process?.node;
    void node?.propose([{ kind: 'alerts', source: 'client', alerts }]).then(({ ok }) => {
      if (ok) this.#answeredAtMs.set(name, this.cluster.time.nowMs);
    });
    this.cluster.time.after(PUSH_EVERY_MS, () => this.#push());
  }
}

export function nodeOf({ name, process }: Host): Node {
  if (process === null) throw new Error(`${name} does not run`);
  return process.node;
}

function idsOf(hosts: readonly Pick<Host, 'nodeId'>[]): string {
  return hosts
    .map(({ nodeId }) => nodeId)
    .toSorted()
    .join();
}
