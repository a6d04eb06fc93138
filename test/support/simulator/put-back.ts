/**
 * Restores a member's files from an older copy at the worst possible time: when its vote could elect a leader that
 * lacks committed entries.
 *
 * The scenario has these stages:
 * 1. The member's data directory is copied while there are no other faults.
 * 2. As many other members are cut off as the cluster can lose, and the majority continues. Sometimes the member is
 *    restarted meanwhile, so that its peers know a later incarnation than the copy has.
 * 3. The member, which may be the leader, is restored from the copy and connected to both sides of the partition.
 *
 * The peers that know the member's log position stay up and connected until it has had time to detect the rollback, and
 * no other faults happen meanwhile. So no acknowledged entry may be lost.
 */

import { numberIn } from '../../../src/io/daemon/node/consensus/wire.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Coverage } from './coverage.ts';
import { FOLDER_PARTS, type FolderCopy, type FolderPart } from './host.ts';
import type { Host } from './host.ts';
import { FAIR_WEATHER } from './network.ts';

export interface PutBackModules {
  readonly cluster: SimulatedCluster;
  readonly note: (line: string) => void;
  readonly coverage: Coverage;
  /** Keeps the process of a host down for `ms`. */
  readonly stayDown: (host: Host, ms: number) => void;
}

/**
 * The sets of parts that may be restored. The whole directory is chosen most often, because then no file on the disk
 * contradicts another.
 */
const CHOICES: readonly (readonly FolderPart[])[] = [
  FOLDER_PARTS,
  FOLDER_PARTS,
  FOLDER_PARTS,
  ['log', 'ballot'],
  ['log'],
  ['ballot'],
  ['acknowledged'],
  ['identity'],
  ['log', 'ballot', 'identity'],
  ['snapshots'],
];
/** The shortest time between copying and restoring. Entries are acknowledged during this time. */
const WORK_MS_MIN = 1_500;
/**
 * The longest time for which the restored member stays down. It is longer than an election timeout, so that a leader
 * that needs this member may lose its quorum.
 */
const DOWN_MS_MAX = 5_000;
/** The time for the restored process to start, to ask its peers, and to become a candidate. */
const FIND_OUT_MS = 4_000;

/** The share of followers that are restarted between copying and restoring. */
const RESTARTED_SHARE = 0.4;
/** The number of the kind of frame in which a member reports its log position. */
const HELD_FRAME = 13;

interface Restore {
  readonly cutOff: readonly Host[];
  readonly how: number;
  /**
   * If the host is the leader, tells whether its peers know a later log position than the copy has. Null for a
   * follower.
   */
  readonly reported: (() => boolean) | null;
}

export class PutBack {
  readonly #modules: PutBackModules;
  #isUnderWay = false;

  constructor(modules: PutBackModules) {
    this.#modules = modules;
  }

  /** Whether the scenario is running. Other faults are suspended meanwhile. */
  get isUnderWay(): boolean {
    return this.#isUnderWay;
  }

  /** Ends the other faults and begins the scenario for `host`. Returns false if the cluster has no serving leader. */
  begin(host: Host, how: number, lastsMs: number): boolean {
    const { cluster } = this.#modules;
    const { network, time } = cluster;
    const hosts = [...cluster.hosts.values()];
    const leader = hosts.find(({ process }) => process?.node.isServing() === true);
    if (leader === undefined) return false;
    this.#isUnderWay = true;
    this.#makeFair();
    const spare = Math.floor((cluster.hosts.size - 1) / 2);
    const cutOff = hosts.filter((each) => each !== leader && each !== host).slice(0, spare);
    const copy = cluster.copyOf(host);
    const rest = hosts.filter((each) => !cutOff.includes(each));
    network.partition(idsOf(cutOff), idsOf(rest));
    const isLeader = host === leader;
    const reported = isLeader ? this.#watchReports(host) : null;
    if (!isLeader && (how * 104_729) % 1 < RESTARTED_SHARE) {
      time.after(WORK_MS_MIN / 2, () => cluster.kill(host));
    }
    time.after(WORK_MS_MIN + lastsMs, () => this.#restore(host, copy, { cutOff, how, reported }));
    return true;
  }

  #restore(host: Host, copy: FolderCopy, { cutOff, how, reported }: Restore): void {
    const { cluster, note, coverage } = this.#modules;
    this.#makeFair();
    const isKnown = reported === null ? this.#isLedByAnother(host) : reported();
    if (!isKnown || !this.#mayRestore(host, copy)) {
      note(`nothing is put back on ${host.name}`);
      this.#isUnderWay = false;
      return;
    }
    const parts = this.#partsOf(how);
    coverage.count(
      parts === FOLDER_PARTS ? 'put back: the whole directory' : 'put back: a part of a directory',
    );
    if (parts.includes('identity')) coverage.count('put back: node.json');
    note(`put back on ${host.name}: ${parts.join(' ')}`);
    cluster.putBack(host, copy, parts);
    const downMs = ((how * 7_919) % 1) * DOWN_MS_MAX;
    this.#modules.stayDown(host, downMs);
    const rest = [...cluster.hosts.values()].filter(
      (each) => each !== host && !cutOff.includes(each),
    );
    cluster.network.partition(idsOf(cutOff), idsOf(rest));
    cluster.time.after(downMs + FIND_OUT_MS, () => {
      cluster.network.heal();
      this.#isUnderWay = false;
    });
  }

  /**
   * Whether another host is the serving leader. That leader knows the log position of `host`, because followers report
   * it.
   */
  #isLedByAnother(host: Host): boolean {
    const hosts = [...this.#modules.cluster.hosts.values()];
    return hosts.some((each) => each !== host && each.process?.node.isServing() === true);
  }

  /**
   * Returns a function that tells whether the leader has reported a later log position than the copy has. Only then may
   * its files be restored. A leader reports its position once a second, so no peer could detect the loss of its last
   * second.
   */
  #watchReports({ nodeId, process }: Host): () => boolean {
    const { network } = this.#modules.cluster;
    const copied = process?.log.lastIndex ?? Infinity;
    let hasReported = false;
    network.onSent = (_, frame, from) => {
      if (from !== nodeId || hasReported || numberIn(frame) !== HELD_FRAME) return;
      hasReported = (process?.node.raftStatus().durableIndex ?? 0) > copied;
    };
    return () => {
      network.onSent = () => undefined;
      return hasReported;
    };
  }

  /**
   * Whether the copy may be restored: all members are running and undamaged, and the host still has the copied node.
   */
  #mayRestore(host: Host, { nodeId }: FolderCopy): boolean {
    const hosts = [...this.#modules.cluster.hosts.values()];
    const isSound = hosts.every(({ clock, process }) => {
      const isRunning = process?.failures.length === 0 && !clock.isFrozen;
      return isRunning && !process.node.raftStatus().damaged;
    });
    return isSound && hosts.includes(host) && host.nodeId === nodeId;
  }

  #partsOf(how: number): readonly FolderPart[] {
    return CHOICES[Math.floor(how * CHOICES.length)] ?? FOLDER_PARTS;
  }

  /** Ends the current faults of the network and the disks. */
  #makeFair(): void {
    const { cluster } = this.#modules;
    cluster.network.heal();
    cluster.network.weather = FAIR_WEATHER;
    for (const host of cluster.hosts.values()) host.trouble = {};
  }
}

function idsOf(hosts: readonly Host[]): readonly string[] {
  return hosts.map(({ nodeId }) => nodeId);
}
