/**
 * The cluster under test: the member processes, the proxies between them, and the elections that were observed.
 *
 * No member is left running when the command ends, however it ends.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agent } from 'undici';
import type { Random } from '../../ports/system.ts';
import { CHAOS_GUARD } from '../programs.ts';
import { Member, type MemberLocation, type UnexpectedExit } from './member.ts';
import { alertsOf, hasPendingNotifications, statusOf, type MemberStatus } from './member-status.ts';
import { canListen, freePorts } from './ports.ts';
import { PROXY_HOST, PeerProxies } from './peer-proxies.ts';

export interface ClusterOptions {
  readonly nodes: number;
  readonly directory: string;
  /** The text of the configuration file of all members. */
  readonly config: string;
  readonly random: Random;
}

/** How often the members are polled for the leader and its term. */
const WATCH_MS = 500;
/** The polling interval while waiting for a condition, such as a member becoming ready. */
const POLL_MS = 200;
/** A member that exited by itself is restarted after this pause, to avoid a fast crash loop. */
const REVIVE_MS = 1_000;

export class Cluster {
  readonly members: readonly Member[];
  /**
   * The proxies that create partitions. Null if the machine has no second loopback address, or if there is only one
   * member.
   */
  readonly proxies: PeerProxies | null;
  /** The member processes that exited although no fault was injected into them. */
  readonly ownEnds: UnexpectedExit[] = [];
  /** The name of the leader for each term in which a leader was seen. */
  readonly leaders = new Map<number, string>();
  readonly #agent = new Agent({ connections: 4 });
  readonly #guard: ChildProcess;
  readonly #killAll = (): void => {
    for (const member of this.members) member.killNow();
  };
  #isOver = false;

  private constructor(
    locations: readonly MemberLocation[],
    proxies: PeerProxies | null,
    directory: string,
    configFile: string,
  ) {
    this.proxies = proxies;
    this.#guard = spawn(process.execPath, [CHAOS_GUARD], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    this.#guard.stdin?.on('error', () => undefined);
    const modules = {
      directory,
      config: configFile,
      watch: (name: string, pid?: number) =>
        void this.#guard.stdin?.write(pid === undefined ? `${name}\n` : `${name} ${pid}\n`),
      onUnexpectedExit: (end: UnexpectedExit) => {
        this.ownEnds.push(end);
        setTimeout(() => this.#revive(end.name), REVIVE_MS).unref();
      },
    };
    this.members = locations.map((location) => new Member(location, modules));
    process.on('exit', this.#killAll);
  }

  /** Starts all members. The first member creates the cluster, and the others join it. */
  static async start(options: ClusterOptions): Promise<Cluster> {
    const { nodes, directory, config, random } = options;
    const hasProxies = nodes > 1 && (await canListen(PROXY_HOST, 0));
    const proxyHosts = hasProxies ? [PROXY_HOST] : [];
    const ports = await freePorts(3 * nodes, ['127.0.0.1', ...proxyHosts], random);
    const locations = locationsOf(ports, hasProxies);
    const configFile = path.join(directory, 'tocsin.yml');
    await mkdir(directory, { recursive: true });
    await writeFile(configFile, config);
    const proxies = hasProxies ? new PeerProxies(locations.map(({ name }) => name)) : null;
    for (const { name, peer } of locations) await proxies?.open(name, Number(peer.split(':')[1]));
    const cluster = new Cluster(locations, proxies, directory, configFile);
    for (const member of cluster.members) member.start();
    void cluster.#watchElections();
    return cluster;
  }

  /**
   * Returns the status of a member, or null if it does not answer. Every status request goes through here and records
   * the leader, so an election is always recorded before a caller acts on its result.
   */
  async statusOf({ location }: Member): Promise<MemberStatus | null> {
    const status = await statusOf(location.http, this.#agent);
    if (status !== null && status.leader !== null) this.leaders.set(status.term, status.leader);
    return status;
  }

  alertsOf({ location }: Member, label: string): Promise<ReadonlySet<string> | null> {
    return alertsOf(location.http, label, this.#agent);
  }

  /** Returns the leader of the newest term that any member reports, or null if that term has no reachable leader. */
  async leader(): Promise<Member | null> {
    const statuses = await Promise.all(this.members.map((member) => this.statusOf(member)));
    const newest = statuses
      .filter((status) => status !== null)
      .reduce((max, { term }) => Math.max(max, term), 0);
    const at = statuses.findIndex((status) => status?.role === 'leader' && status.term === newest);
    return this.members[at] ?? null;
  }

  /**
   * Waits until the member knows a leader and has caught up. Returns false after `limitMs`, or if `signal` is aborted.
   */
  async untilReady(member: Member, limitMs: number, signal?: AbortSignal): Promise<boolean> {
    return until(async () => (await this.statusOf(member))?.ready === true, limitMs, signal);
  }

  /**
   * Waits until all members are ready and have applied the same index, and no notification is pending. Returns that
   * index, or null after a timeout.
   */
  async untilSettled(limitMs: number): Promise<number | null> {
    let before = -1;
    let settledAt: number | null = null;
    await until(async () => {
      const index = await this.#commonIndex();
      if (index !== null && index === before && !(await this.#hasPendingNotifications()))
        settledAt = index;
      before = index ?? -1;
      return settledAt !== null;
    }, limitMs);
    return settledAt;
  }

  /** Ends all faults: reconnects members, continues stopped ones, and restarts dead ones. */
  heal(): void {
    this.proxies?.heal();
    for (const member of this.members) {
      member.thaw();
      member.start();
    }
  }

  /** Stops all members with SIGTERM. Returns the names of the members that did not stop in time and were killed. */
  async stop(): Promise<readonly string[]> {
    this.#isOver = true;
    const stopped = await Promise.all(this.members.map((member) => member.stop()));
    return this.members.filter((_, i) => stopped[i] === false).map(({ name }) => name);
  }

  /** Kills the members that still run, and closes the proxies, the guard process and the HTTP connections. */
  async close(): Promise<void> {
    this.#isOver = true;
    this.#killAll();
    process.off('exit', this.#killAll);
    this.proxies?.close();
    this.#guard.stdin?.end();
    await this.#agent.destroy();
  }

  #revive(name: string): void {
    if (this.#isOver) return;
    this.members.find((member) => member.name === name)?.start();
  }

  async #watchElections(): Promise<void> {
    while (!this.#isOver) {
      await Promise.all(this.members.map((member) => this.statusOf(member)));
      await sleep(WATCH_MS, undefined, { ref: false });
    }
  }

  async #commonIndex(): Promise<number | null> {
    const statuses = await Promise.all(this.members.map((member) => this.statusOf(member)));
    const index = statuses[0]?.appliedIndex ?? 0;
    const isSettled = statuses.every(
      (status) =>
        status?.ready === true && status.appliedIndex === index && status.commitIndex === index,
    );
    return isSettled ? index : null;
  }

  async #hasPendingNotifications(): Promise<boolean> {
    const [first] = this.members;
    return first !== undefined && hasPendingNotifications(first.location.http, this.#agent);
  }
}

/** Returns the addresses of each member. A member uses three consecutive entries of `ports`: HTTP, peer and carbon. */
function locationsOf(ports: readonly number[], hasProxies: boolean): readonly MemberLocation[] {
  const [, founderPeer] = ports;
  // The advertised host also applies to HTTP. HTTP has no proxy, so members listen on that host directly.
  const host = hasProxies ? PROXY_HOST : '127.0.0.1';
  return Array.from({ length: ports.length / 3 }, (_, i) => {
    const [http, peer, carbon] = ports.slice(3 * i);
    return {
      name: `node${i + 1}`,
      http: `${host}:${http}`,
      peer: `127.0.0.1:${peer}`,
      carbon: `127.0.0.1:${carbon}`,
      advertise: hasProxies ? PROXY_HOST : null,
      join: i === 0 ? null : `${host}:${founderPeer}`,
    };
  });
}

async function until(
  holds: () => Promise<boolean>,
  limitMs: number,
  signal?: AbortSignal,
): Promise<boolean> {
  const deadline = performance.now() + limitMs;
  while (!(await holds())) {
    if (performance.now() > deadline || signal?.aborted === true) return false;
    await sleep(POLL_MS);
  }
  return true;
}
