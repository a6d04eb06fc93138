/**
 * Applies the actions of a schedule to a simulated cluster, and restarts hosts afterwards.
 *
 * The cluster can survive every fault. Entries and snapshots are destroyed on one member at a time, and only while all
 * other members have their data, because no replication survives the loss of a majority of disks. Builds change only as
 * the manual allows. All other faults may coincide.
 */

import { members } from '../../../src/raft/confchange.ts';
import { NEWEST_BUILD } from './builds.ts';
import { type SimulatedCluster } from './cluster.ts';
import type { Coverage } from './coverage.ts';
import { DESCRIPTORS, type Host } from './host.ts';
import { badWeather, bridge, cutOneWay, partition, type Repair } from './network-faults.ts';
import { FAIR_WEATHER } from './network.ts';
import { PutBack } from './put-back.ts';
import type { Answer, Way } from './receivers.ts';
import { GRAY_ACTIONS, type Action, type ActionKind } from './schedule.ts';
import { chunksOfSnapshot, rotChunk, rotManifest, snapshotIndexes } from './stored-snapshots.ts';

export interface FaultsModules {
  readonly cluster: SimulatedCluster;
  readonly note: (line: string) => void;
  readonly coverage: Coverage;
}

/** The actor of simulated administrative requests. */
const OPERATOR = { kind: 'user', name: 'operator' } as const;

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const HOSTS_MIN = 3;
/** If a clock jump is scheduled for longer than this, the clock stays wrong ten times as long as scheduled. */
const LASTING_MS = 3_000;
/**
 * Gray faults last this many times as long as other faults. A gray fault of a few seconds would end before it is
 * detected.
 */
const GRAY_FACTOR = 5;
/** The time after which a process that was asked to stop is killed. */
const STOP_WITHIN_MS = 10_000;

export class Faults {
  readonly #modules: FaultsModules;
  /** For each host that is kept down, the time at which it may restart. */
  readonly #downUntil = new Map<string, number>();
  readonly #joining = new Set<string>();
  /** The names of new hosts that must start together. */
  readonly #together = new Set<string>();
  /**
   * For each host whose removal was requested, its node id. `switchOff` checks later whether the removal took place.
   */
  readonly #leaving = new Map<Host, string>();
  readonly #putBack: PutBack;
  #isOver = false;
  /** The time at which the clock that has jumped is corrected. */
  #clocksRightAtMs = 0;

  constructor(modules: FaultsModules) {
    this.#modules = modules;
    this.#putBack = new PutBack({
      ...modules,
      stayDown: (host, ms) => this.#stayDown(host, ms),
    });
  }

  strike(action: Action): void {
    if (this.#isOver || this.#putBack.isUnderWay) return;
    const host = this.#choose(action);
    if (host === undefined) return;
    const done = this.#carryOut(action, host);
    if (!done) return;
    this.#modules.coverage.count(`fault: ${action.kind}`);
    this.#modules.note(`fault: ${action.kind} ${host.name} for ${action.lastsMs} ms`);
  }

  /** Ends all faults. */
  end(): void {
    this.#isOver = true;
    const { cluster } = this.#modules;
    cluster.network.heal();
    cluster.network.weather = FAIR_WEATHER;
    cluster.receivers.trouble = null;
    this.#downUntil.clear();
    this.#together.clear();
    for (const host of cluster.hosts.values()) {
      host.trouble = {};
      host.way = 'open';
      host.descriptorsFree = DESCRIPTORS;
      host.clock.setWall(cluster.wallMs());
    }
  }

  /** Starts a process on a host that has none. A node that is not a member yet first asks to be admitted. */
  revive(host: Host): void {
    const { cluster, coverage, note } = this.#modules;
    const { process } = host;
    if (process !== null && process.failures.length > 0) cluster.kill(host);
    if (host.process !== null && cluster.network.isOutdated(host.nodeId)) {
      // Restart the node, as its log message tells the operator to do.
      coverage.count('earlier start refused');
      note(`${host.name} is started again: others have seen a later start`);
      cluster.kill(host);
    }
    if (host.process !== null || host.isStarting) return;
    if ((this.#downUntil.get(host.name) ?? 0) > cluster.time.nowMs) return;
    if (host.isAdmitted) void cluster.boot(host);
    else void this.#join(host);
  }

  async #join(host: Host): Promise<void> {
    if (this.#joining.has(host.name)) return;
    const { cluster } = this.#modules;
    const through = cluster.living().find(({ name }) => name !== host.name);
    if (through === undefined) return;
    this.#joining.add(host.name);
    // The member that got the request may crash and never answer.
    const timeout = new Promise<void>((resolve) => void cluster.time.after(12_000, resolve));
    await Promise.race([cluster.admit(host, through), timeout]);
    this.#joining.delete(host.name);
    this.#startTogether();
  }

  /** Switches off the hosts whose nodes have been removed. A removal may take effect even if its request failed. */
  switchOff(): void {
    const { cluster, note } = this.#modules;
    const all = cluster.living().map(({ process }) => process?.node.raftStatus());
    const leader = all.find((raft) => raft?.role === 'leader' && raft.configCommitted);
    for (const [host, nodeId] of this.#leaving) {
      if (leader === undefined || members(leader.config.confState).includes(nodeId)) continue;
      this.#leaving.delete(host);
      // If the disk was wiped meanwhile, the host now runs a different node.
      if (host.nodeId !== nodeId) continue;
      note(`${host.name} is out`);
      cluster.removeHost(host);
    }
  }

  /** After the faults have ended, continues an unfinished upgrade with the next host. */
  upgradeRest(): void {
    const { cluster, note } = this.#modules;
    const hosts = [...cluster.hosts.values()];
    if (!this.#isOver || cluster.isUpgraded()) return;
    // An upgraded member is not ready while it waits for the upgrade of old members.
    const mayGoOn = ({ process }: Host): boolean =>
      process !== null && (process.node.ready() || process.node.troubles().length > 0);
    if (!hosts.every(mayGoOn)) return;
    const host = hosts.find(({ build }) => build < NEWEST_BUILD);
    if (host === undefined) return;
    note(`${host.name} is upgraded`);
    cluster.kill(host);
    cluster.install(host, NEWEST_BUILD);
  }

  /** Starts the hosts that one `grow` action has added, once all of them are admitted. */
  #startTogether(): void {
    const { cluster } = this.#modules;
    const group = [...this.#together].map((name) => cluster.hosts.get(name));
    if (!this.#isOver && group.some((host) => host?.isAdmitted === false)) {
      for (const host of group) if (host?.isAdmitted === true) this.#stayDown(host, 60_000);
      return;
    }
    for (const name of this.#together) this.#downUntil.delete(name);
    this.#together.clear();
  }

  #carryOut(action: Action, host: Host): boolean {
    const { cluster } = this.#modules;
    const { how, lastsMs } = action;
    switch (action.kind) {
      case 'kill':
        cluster.kill(host);
        return this.#stayDown(host, lastsMs);
      case 'power cut':
        cluster.powerCut(host, { kind: 'random', seed: Math.floor(how * 1e9) });
        return this.#stayDown(host, lastsMs);
      case 'all lose power':
        for (const each of cluster.hosts.values()) {
          cluster.powerCut(each, { kind: 'random', seed: Math.floor(how * 1e9) });
          this.#stayDown(each, lastsMs);
        }
        return true;
      case 'crash at a write':
        return this.#crashAtWrite(host, how, lastsMs);
      case 'freeze':
        host.clock.freeze(lastsMs);
        return true;
      case 'clock step':
        return this.#stepClock(host, how, lastsMs);
      case 'partition':
        return this.#lasting(partition(cluster, host), lastsMs);
      case 'one way cut':
        return this.#lasting(cutOneWay(cluster, host, how), lastsMs);
      case 'bridge partition':
        return this.#lasting(bridge(cluster, host), lastsMs);
      case 'bad weather':
        return this.#lasting(badWeather(cluster, how), lastsMs);
      case 'slow disk':
        return this.#slowDisk(host, 20 + how * 1_500, lastsMs);
      case 'disk error':
        return this.#diskError(host, how);
      case 'bit rot':
        return this.#rot(host, how, lastsMs);
      case 'wipe':
        return this.#wipe(host, lastsMs);
      case 'grow':
        return this.#grow(how);
      case 'shrink':
        return this.#shrink(host);
      case 'transfer':
        return this.#transfer();
      case 'upgrade':
        return this.#replaceBuild(host, NEWEST_BUILD, action);
      case 'downgrade':
        return this.#replaceBuild(host, this.#modules.cluster.founder, action);
      case 'snapshot rot':
        return this.#rotSnapshot(host, how, lastsMs);
      case 'put back':
      case 'put back leader':
        return this.#mayDestroy(host) && this.#putBack.begin(host, how, lastsMs);
      case 'lost egress':
        return this.#loseEgress(host, how < 0.5 ? 'lost' : 'refused', lastsMs);
      case 'slow syncs':
        return this.#slowDisk(host, 300 + how * 1_500, GRAY_FACTOR * lastsMs);
      case 'descriptors gone':
        // Connections to members already exist and keep working. A new connection to a receiver fails at once.
        host.descriptorsFree = 0;
        this.#later(GRAY_FACTOR * lastsMs, () => (host.descriptorsFree = DESCRIPTORS));
        return this.#loseEgress(host, 'refused', lastsMs);
      case 'receivers down':
        // The outage must last longer than most pauses between two attempts.
        return this.#trouble({ status: 503 }, 5 * lastsMs);
      case 'receivers throttle':
        return this.#trouble({ status: 429, retryAfterMs: 1_000 + how * 4_000 }, lastsMs);
      case 'receivers answer garbage':
        return this.#trouble('garbage', lastsMs);
      case 'receivers slow':
        return this.#trouble({ status: 200, afterMs: 2_000 + how * 8_000 }, 2 * lastsMs);
    }
  }

  /** Makes all receivers give the same answer for `lastsMs`. */
  #trouble(answer: Answer, lastsMs: number): boolean {
    const { receivers } = this.#modules.cluster;
    if (receivers.trouble !== null) return false;
    receivers.trouble = answer;
    this.#later(lastsMs, () => (receivers.trouble = null));
    return true;
  }

  #loseEgress(host: Host, way: Way, lastsMs: number): boolean {
    host.way = way;
    this.#later(GRAY_FACTOR * lastsMs, () => (host.way = 'open'));
    return true;
  }

  #choose({ kind, who }: Action): Host | undefined {
    const hosts = this.#candidates(kind);
    return hosts[Math.floor(who * hosts.length)];
  }

  /** Returns the hosts to which an action can apply, or on which it has the most effect. */
  #candidates(kind: Action['kind']): readonly Host[] {
    const { cluster } = this.#modules;
    const hosts = [...cluster.hosts.values()];
    if (kind === 'upgrade') return hosts.filter((host) => cluster.mayInstall(host, NEWEST_BUILD));
    if (kind === 'downgrade') {
      return hosts.filter((host) => cluster.mayInstall(host, cluster.founder));
    }
    if (kind === 'put back') {
      return hosts.filter(({ process }) => process?.node.isServing() === false);
    }
    if (kind === 'put back leader') {
      return hosts.filter(({ process }) => process?.node.isServing() === true);
    }
    if ((GRAY_ACTIONS as readonly ActionKind[]).includes(kind)) {
      // Prefer the leader, where these faults matter. On another member they only make it an unsuitable successor.
      const leaders = hosts.filter(({ process }) => process?.node.isServing() === true);
      return [...leaders, ...leaders, ...hosts];
    }
    if (kind !== 'snapshot rot') return hosts;
    const based = hosts.filter(({ process }) => process !== null && process.log.firstIndex > 1);
    return based.length > 0 ? based : hosts;
  }

  #stayDown(host: Host, ms: number): boolean {
    this.#downUntil.set(host.name, this.#modules.cluster.time.nowMs + ms);
    return true;
  }

  #later(ms: number, run: () => void): void {
    this.#modules.cluster.time.after(ms, () => {
      if (!this.#isOver) run();
    });
  }

  /** Cuts the power in the middle of one of the host's next writes. */
  #crashAtWrite(host: Host, how: number, lastsMs: number): boolean {
    if (host.process === null) return false;
    let left = 1 + Math.floor(how * 40);
    const { clock, disk, snapshots, witnessDisk } = host;
    host.trouble = {
      fault: ({ kind }) => {
        if (kind !== 'list' && kind !== 'read' && kind !== 'size') left--;
        return left === 0 ? { kind: 'power-off' } : undefined;
      },
    };
    void Promise.race([disk, witnessDisk, snapshots].map(({ whenOff }) => whenOff)).then(() => {
      if (host.clock !== clock) return;
      this.#modules.cluster.powerCut(host, { kind: 'random', seed: Math.floor(how * 1e9) });
      this.#stayDown(host, lastsMs);
    });
    return true;
  }

  /**
   * Makes one wall clock jump, by between a tenth of a second and a year. The clock stays wrong either briefly, or for
   * longer than the cluster ignores a jump.
   *
   * Only one clock is wrong at a time, and only among at least three. With two clocks, the cluster cannot know which is
   * right.
   */
  #stepClock(host: Host, how: number, lastsMs: number): boolean {
    const { cluster } = this.#modules;
    const { time } = cluster;
    if (time.nowMs < this.#clocksRightAtMs || !cluster.hasMajorityOfClocks()) return false;
    const size = 100 * 10 ** (Math.abs(how - 0.5) * 17);
    const ms = Math.round(how < 0.5 ? -size : size);
    const isLasting = lastsMs > LASTING_MS;
    this.#modules.coverage.count(
      isLasting ? 'clock wrong for a long time' : 'clock wrong for a short time',
    );
    const rightAtMs = time.nowMs + (isLasting ? 10 * lastsMs : lastsMs);
    this.#clocksRightAtMs = rightAtMs;
    host.clock.stepWall(ms);
    this.#later(rightAtMs - time.nowMs, () => host.clock.setWall(cluster.wallMs()));
    return true;
  }

  #lasting(repair: Repair, lastsMs: number): boolean {
    this.#later(lastsMs, repair);
    return true;
  }

  #slowDisk(host: Host, takesMs: number, lastsMs: number): boolean {
    if (host.process === null) return false;
    host.trouble = { takesMs: ({ kind }) => (kind === 'sync' ? takesMs : 0) };
    const { clock } = host;
    this.#later(lastsMs, () => {
      if (host.clock === clock) host.trouble = {};
    });
    return true;
  }

  #diskError(host: Host, how: number): boolean {
    if (host.process === null) return false;
    let left = 1 + Math.floor(how * 20);
    host.trouble = {
      fault: ({ kind }) => {
        if (kind !== 'write' && kind !== 'sync') return undefined;
        left--;
        if (left !== 0) return undefined;
        return { kind: 'error', code: how < 0.5 ? 'ENOSPC' : 'EIO', bytesWritten: 7 };
      },
    };
    return true;
  }

  /** Kills the process and flips a bit in a log segment. The vote record is a separate file, and stays intact. */
  #rot(host: Host, how: number, lastsMs: number): boolean {
    if (!this.#mayDestroy(host)) return false;
    const { cluster } = this.#modules;
    cluster.kill(host);
    const files = [...host.disk.files()].filter(([name, bytes]) => {
      return /^\d.*\.log$/.test(name) && bytes.length > 0;
    });
    const [name, bytes] = files[Math.floor(how * files.length)] ?? [];
    if (name === undefined || bytes === undefined) return false;
    host.disk.flipBit(name, Math.floor(((how * 7_919) % 1) * bytes.length), Math.floor(how * 8));
    return this.#stayDown(host, lastsMs / 4);
  }

  /**
   * Kills the process and flips a bit in a snapshot, usually the newest. If the log begins after that snapshot, no
   * other data on this disk can replace it.
   */
  #rotSnapshot(host: Host, how: number, lastsMs: number): boolean {
    const indexes = snapshotIndexes(host.snapshots);
    const index = indexes[Math.floor(how ** 2 * indexes.length)];
    if (index === undefined || !this.#mayDestroy(host)) return false;
    this.#modules.cluster.kill(host);
    const chunks = chunksOfSnapshot(host.snapshots, index);
    // One flip in four hits the manifest, and the others hit a chunk.
    const position = ((how * 7_919) % 1) * 4 - 1;
    const chunk = position < 0 ? undefined : chunks[Math.floor((position / 3) * chunks.length)];
    const at = (how * 104_729) % 1;
    if (chunk === undefined) rotManifest(host.snapshots, index, at);
    else rotChunk(host.snapshots, chunk, at);
    return this.#stayDown(host, lastsMs / 4);
  }

  /** Stops the process gracefully or kills it, and installs another build for the next process. */
  #replaceBuild(host: Host, build: number, { how, lastsMs }: Action): boolean {
    const { cluster } = this.#modules;
    const { clock, process } = host;
    const replace = (): void => {
      // Another fault may have ended the process meanwhile.
      if (clock.isKilled) return;
      if (this.#putBack.isUnderWay) {
        cluster.time.after(STOP_WITHIN_MS, replace);
        return;
      }
      cluster.kill(host);
      if (cluster.mayInstall(host, build)) cluster.install(host, build);
      this.#stayDown(host, lastsMs / 8);
    };
    if (process === null || how < 0.5) {
      replace();
    } else {
      void process.node.stop().then(replace, replace);
      cluster.time.after(STOP_WITHIN_MS, replace);
    }
    return true;
  }

  #wipe(host: Host, lastsMs: number): boolean {
    if (!this.#mayDestroy(host)) return false;
    this.#modules.cluster.wipe(host);
    return this.#stayDown(host, lastsMs / 4);
  }

  /**
   * Whether the data of a host may be destroyed. Every host must be running as an undamaged voter, with all committed
   * entries on its disk.
   */
  #mayDestroy(host: Host): boolean {
    const { cluster } = this.#modules;
    const hosts = [...cluster.hosts.values()];
    if (hosts.length < HOSTS_MIN || !host.hasOthers) return false;
    const raft = hosts.map(({ process }) => process?.node.raftStatus());
    const leader = raft.find((status) => status?.role === 'leader');
    if (leader === undefined || leader.config.confState.votersOutgoing.length > 0) return false;
    const { voters } = leader.config.confState;
    const areAllCaughtUp = hosts.every(({ nodeId }, i) => {
      const status = raft[i];
      if (status === undefined || status.damaged || !voters.includes(nodeId)) return false;
      return status.durableIndex >= leader.commitIndex && status.term === leader.term;
    });
    return areAllCaughtUp && voters.length === hosts.length && leader.configCommitted;
  }

  /** Adds one or two hosts. Two hosts become voters together, through a joint configuration. */
  #grow(how: number): boolean {
    const { cluster } = this.#modules;
    const free = NAMES.filter((name) => !cluster.hosts.has(name));
    const names = free.slice(0, how < 0.5 ? 1 : 2);
    for (const name of names) {
      cluster.addHost(name);
      if (names.length > 1) this.#together.add(name);
    }
    return names.length > 0;
  }

  /** Asks another member to remove the host's node. `switchOff` later switches the host off. */
  #shrink(host: Host): boolean {
    const { cluster } = this.#modules;
    if (cluster.hosts.size <= HOSTS_MIN || host.founds || !this.#mayDestroy(host)) return false;
    const [through] = cluster.living().filter((each) => each !== host);
    const node = through?.process?.node;
    if (node === undefined) return false;
    void node.changeMembership({ op: 'remove', node: host.nodeId, actor: OPERATOR });
    this.#leaving.set(host, host.nodeId);
    return true;
  }

  #transfer(): boolean {
    const [host] = this.#modules.cluster
      .living()
      .filter(({ process }) => process?.node.isServing());
    const node = host?.process?.node;
    if (node === undefined) return false;
    void node.changeMembership({ op: 'transfer', node: null, actor: OPERATOR });
    return true;
  }
}
