/**
 * Checks the law of gray faults, in which a node runs but cannot do its work. Such a leader must transfer leadership to
 * a healthy member within seconds, but leadership is transferred at most once a minute.
 *
 * The law is checked only while there are no other faults: there is one leader, the network has no partitions or loss,
 * and some member has been healthy since before the problem began. The checker reads the health of hosts from the
 * simulation, never from the nodes that must detect the problem.
 */

import { DESCRIPTORS_MIN, TRANSFER_PAUSE_MS } from '../../../src/io/daemon/node/cluster/fitness.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Host } from './host.ts';
import { FAIR_WEATHER } from './network.ts';

/** The longest time for which a leader may stay in office after its problem has become visible. */
const WITHIN_MS = 12_000;
/** The number of slow syncs or failed notifications that counts as a problem. Fewer are ignored. */
const TROUBLES_MIN = 3;
/** A tolerance for network delays, and for ages that are rounded to whole milliseconds. */
const TOLERANCE_MS = 500;

interface QuietPeriod {
  readonly leader: Host;
  readonly process: Host['process'];
  readonly successor: Host;
  readonly successorProcess: Host['process'];
  /** The leader's `troubles` counter at the last time when it had no fault. */
  troubles: number;
  /** When the current problem first became visible, or null if there is no problem. */
  troubledAtMs: number | null;
}

interface LastTransfer {
  readonly atMs: number;
  readonly term: number;
  /**
   * Whether the same processes have run, and no frame was lost, since the transfer. Only then must all members know of
   * it.
   */
  isHeardOf: boolean;
}

export class Gray {
  readonly #cluster: SimulatedCluster;
  #quiet: QuietPeriod | null = null;
  #lastTransfer: LastTransfer | null = null;
  /** The node id and the number of starts of each host at the last check, as JSON. */
  #processes = '';

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
  }

  /** Called when a leader transfers leadership. */
  transferring({ name, process }: Host): void {
    const { nowMs } = this.#cluster.time;
    const term = process?.node.raftStatus().term ?? 0;
    const before = this.#lastTransfer;
    this.#lastTransfer = { atMs: nowMs, term, isHeardOf: true };
    this.#quiet = null;
    // The pause does not apply if the same leader tries again after a failed transfer, or if a member may not know of
    // the last transfer.
    if (before === null || before.term === term || !before.isHeardOf) return;
    const agoMs = nowMs - before.atMs;
    if (agoMs >= TRANSFER_PAUSE_MS - TOLERANCE_MS) return;
    throw new LawBroken(
      'leadership is transferred once a minute at most',
      `${name} transfers it ${Math.round(agoMs)} ms after the last time`,
    );
  }

  look(): void {
    const { nowMs } = this.#cluster.time;
    if (this.#lastTransfer !== null && !this.#isUndisturbed()) this.#lastTransfer.isHeardOf = false;
    const quiet = this.#mayTransfer() ? this.#quietNow() : null;
    this.#quiet = quiet;
    if (quiet === null) return;
    const { successor, leader } = quiet;
    if (isFaultFree(leader)) quiet.troubles = leader.troubles;
    if (leader.troubles - quiet.troubles < TROUBLES_MIN) {
      quiet.troubledAtMs = null;
      return;
    }
    quiet.troubledAtMs ??= nowMs;
    if (nowMs - quiet.troubledAtMs <= WITHIN_MS) return;
    throw new LawBroken(
      'a leader that cannot work does not stay leader',
      `${leader.name} leads, and ${successor.name} could`,
    );
  }

  /** Whether no frame was lost, and no process has started, ended or been frozen, since the last check. */
  #isUndisturbed(): boolean {
    const hosts = [...this.#cluster.hosts.values()];
    const before = this.#processes;
    this.#processes = JSON.stringify(hosts.map(({ nodeId, starts }) => [nodeId, starts]));
    const isAnyHalted = hosts.some(({ clock, process }) => process === null || clock.isFrozen);
    return this.#processes === before && !isAnyHalted && this.#isFair();
  }

  #isFair(): boolean {
    const { network } = this.#cluster;
    return network.weather === FAIR_WEATHER && !network.isCut;
  }

  #mayTransfer(): boolean {
    const sinceMs = this.#cluster.time.nowMs - (this.#lastTransfer?.atMs ?? -Infinity);
    return this.#isFair() && sinceMs > TRANSFER_PAUSE_MS;
  }

  /**
   * Returns the current period without other faults, or begins a new period. Returns null while there are other faults.
   */
  #quietNow(): QuietPeriod | null {
    const before = this.#quiet;
    const leaders = this.#cluster.living().filter(({ process }) => process?.node.isServing());
    const [leader] = leaders;
    if (leader === undefined || leaders.length > 1 || !isAwake(leader)) return null;
    if (
      before?.leader === leader &&
      before.process === leader.process &&
      isSameSuccessor(before, leader)
    ) {
      return before;
    }
    const successor = this.#cluster
      .living()
      .find((host) => host !== leader && isHealthyVoter(host, leader));
    if (successor === undefined || !isFaultFree(leader)) return null;
    const { process, troubles } = leader;
    return {
      leader,
      process,
      successor,
      successorProcess: successor.process,
      troubles,
      troubledAtMs: null,
    };
  }
}

function isSameSuccessor({ successor, successorProcess }: QuietPeriod, leader: Host): boolean {
  return successor.process === successorProcess && isHealthyVoter(successor, leader);
}

function isAwake({ clock }: Host): boolean {
  return !clock.isFrozen;
}

function isFaultFree({ descriptorsFree, trouble, way }: Host): boolean {
  return way === 'open' && descriptorsFree >= DESCRIPTORS_MIN && trouble.takesMs === undefined;
}

/** Whether a host is a voter without any fault that has applied nearly all committed entries. */
function isHealthyVoter(host: Host, leader: Host): boolean {
  const raft = host.process?.node.raftStatus();
  const { commitIndex = Infinity, config } = leader.process?.node.raftStatus() ?? {};
  if (raft === undefined || raft.damaged || raft.stalled || !isAwake(host)) return false;
  const votes = config?.confState.voters.includes(host.nodeId) === true;
  return votes && isFaultFree(host) && commitIndex - raft.appliedIndex < 20;
}
