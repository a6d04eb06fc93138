/**
 * Restores files of a member from an older copy at the worst possible time: when its vote could
 * elect a leader that lacks committed entries.
 *
 * The copy is made without other faults. Then as many members are partitioned as the cluster can
 * lose, and the rest continues; finally the files of one of the rest, possibly the leader, are
 * restored, and it is connected to both sides. Some members are restarted in between, so that the
 * copy has an incarnation that others have seen. Promise: the members that know the position of
 * this one run and are connected until it has had time to detect the rollback, and there are no
 * other faults meanwhile; so no acknowledged entry may be lost.
 */

import { FOLDER_PARTS, type FolderCopy, type FolderPart } from './host.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Host } from './host.ts';
import { buildAt } from './builds.ts';
import { numberIn } from '../../src/io/node/consensus/wire.ts';
import { FAIR_WEATHER } from './network.ts';
import type { Coverage } from './coverage.ts';

export interface PutBackModules {
  readonly cluster: SimulatedCluster;
  readonly note: (line: string) => void;
  readonly coverage: Coverage;
  /** The time after which the process of a host is restarted. */
  readonly stayDown: (host: Host, ms: number) => void;
}

/**
 * The parts that are restored; the whole folder is chosen often, because then no file on the disk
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
/** The first build that records the positions of other members. */
const REMEMBERS = 2;
/** The time between the copy and its use, in which entries are acknowledged. */
const WORK_MS_MIN = 1_500;
/**
 * After this time, longer than an election timeout, a leader without this member has lost its
 * quorum.
 */
const DOWN_MS_MAX = 5_000;
/** Time for the process to start, to ask the others, and to become a candidate. */
const FIND_OUT_MS = 4_000;

/** The share of followers that are restarted between the copy and its use. */
const RESTARTED_SHARE = 0.4;
/** The kind of the frame in which a member reports its position. */
const HELD_FRAME = 13;

interface Return {
  readonly cutOff: readonly Host[];
  readonly how: number;
  /** For a leader: whether others know a later position of it than that of the copy. */
  readonly reported: (() => boolean) | null;
}

export class PutBack {
  readonly #modules: PutBackModules;
  #isUnderWay = false;

  constructor(modules: PutBackModules) {
    this.#modules = modules;
  }

  /** Whether other faults are suspended. */
  get isUnderWay(): boolean {
    return this.#isUnderWay;
  }

  /** Begins the scenario for `host`, in a cluster without other faults. */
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
    time.after(WORK_MS_MIN + lastsMs, () => this.#return(host, copy, { cutOff, how, reported }));
    return true;
  }

  #return(host: Host, copy: FolderCopy, { cutOff, how, reported }: Return): void {
    const { cluster, note, coverage } = this.#modules;
    this.#makeFair();
    const isKnown = reported === null ? this.#isLedByAnother(host) : reported();
    if (!isKnown || !this.#mayReturn(host, copy)) {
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

  /** A follower has reported its position to its leader. */
  #isLedByAnother(host: Host): boolean {
    const hosts = [...this.#modules.cluster.hosts.values()];
    return hosts.some((each) => each !== host && each.process?.node.isServing() === true);
  }

  /**
   * A leader reports its position once a second. No member knows its last second, so its files may
   * be restored only after it has reported a later position than that of the copy; the result says
   * whether it has.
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

  /** All members run and record positions, and this node is the one of the copy. */
  #mayReturn(host: Host, { nodeId }: FolderCopy): boolean {
    const hosts = [...this.#modules.cluster.hosts.values()];
    const isSound = hosts.every(({ clock, process }) => {
      const isRunning = process?.failures.length === 0 && !clock.isFrozen;
      return isRunning && !process.node.raftStatus().damaged;
    });
    return isSound && hosts.includes(host) && host.nodeId === nodeId;
  }

  #partsOf(how: number): readonly FolderPart[] {
    const hosts = [...this.#modules.cluster.hosts.values()];
    const remember = hosts.every(({ build }) => buildAt(build).framesLevel >= REMEMBERS);
    const choices = remember ? CHOICES : CHOICES.filter((parts) => parts !== FOLDER_PARTS);
    return choices[Math.floor(how * choices.length)] ?? FOLDER_PARTS;
  }

  /** Ends the present faults. */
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
