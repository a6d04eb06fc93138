/**
 * Checks the state that a simulated cluster must reach some time after the faults have ended.
 *
 * The functions only read the cluster. Each `expect…` function throws {@link LawBroken} if its law does not hold.
 */

import { encodeCanonical } from '../../../src/log/codec.ts';
import type { Digest } from '../../../src/log/disk.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { pagesOf, storedPage } from '../../../src/projections/fold/state/tables/snapshot-pages.ts';
import { checkState } from '../invariants/state.ts';
import { buildAt } from './builds.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';

/** How far log time may be from the true time. It allows for the delay with which members report their clocks. */
const LOG_TIME_MS_MAX = 2_000;

/**
 * Whether the cluster has recovered: every host runs, the voters are exactly these hosts, and all have applied nearly
 * every committed entry.
 */
export function isRecovered(cluster: SimulatedCluster): boolean {
  const hosts = cluster.living();
  if (hosts.length < cluster.hosts.size) return false;
  const statuses = hosts.map(({ process }) => process?.node.status());
  const leader = statuses.find((status) => status?.role === 'leader');
  if (leader === undefined || !cluster.isUpgraded()) return false;
  // Compare ids, not only counts. With one dead member and one host that has not joined yet, the counts would agree.
  const ids = new Set(hosts.map(({ nodeId }) => nodeId));
  const members = leader.members.filter(({ role }) => role !== 'learner');
  if (members.length !== ids.size || !members.every(({ nodeId }) => ids.has(nodeId))) return false;
  return statuses.every((status) => {
    return status !== undefined && leader.commitIndex - status.appliedIndex < 20;
  });
}

/** Checks that every alert that was acknowledged to its client between `from` and `until` was notified. */
export function expectNotified(
  cluster: SimulatedCluster,
  answeredAtMs: ReadonlyMap<string, number>,
  { from, until }: { readonly from: number; readonly until: number },
): void {
  const notified = new Set<string>();
  for (const { accepted, firing } of cluster.receivers.notifications) {
    if (accepted) for (const alert of firing) notified.add(alert.slice(0, alert.indexOf('(')));
  }
  for (const [name, atMs] of answeredAtMs) {
    if (atMs < from || atMs > until || notified.has(name)) continue;
    throw new LawBroken('every alert is notified', `${name}, acknowledged at ${atMs} ms`);
  }
}

/**
 * Checks that the upgrade was finalized. Call it once all members have had their builds for longer than
 * `--finalize-after`.
 */
export function expectSwitched(cluster: SimulatedCluster): void {
  for (const { build, name, process } of cluster.hosts.values()) {
    const { reducersMax } = buildAt(build);
    const version = process?.node.view().state.reducers.version ?? reducersMax;
    if (version >= reducersMax) continue;
    throw new LawBroken(
      'an upgrade is finalized once all members have run it for long enough',
      `${name} folds by version ${version}, and its build has ${reducersMax}`,
    );
  }
}

/** Describes the first member whose log time is too far from the true time. Returns null if there is none. */
export function wrongLogTime(cluster: SimulatedCluster): string | null {
  for (const { name, process } of cluster.hosts.values()) {
    if (process === null) continue;
    const aheadMs = process.node.time().at - cluster.wallMs();
    if (Math.abs(aheadMs) <= LOG_TIME_MS_MAX) continue;
    return `${name}: ${aheadMs} ms ahead`;
  }
  return null;
}

/** Checks the numbered invariants of `test/support/invariants/state.ts`. */
export function expectInvariants(state: State): void {
  try {
    checkState(state);
  } catch (error) {
    throw new LawBroken(
      'a state keeps its invariants',
      error instanceof Error ? error.message : String(error),
    );
  }
}

/** Returns a checksum over all pages of a state. */
export function stateChecksum(state: State, digest: Digest): string {
  let crc = 0;
  for (const { path, page } of pagesOf(state)) {
    crc = digest.crc32(encodeCanonical([path, storedPage({ path, page })]), crc);
  }
  return String(crc);
}

/** Describes each host in one line, for the report about a cluster that has not recovered within `afterMs`. */
export function describeHosts(cluster: SimulatedCluster, afterMs: number): string {
  const lines = [...cluster.hosts.values()].map(({ name, nodeId, process, starts }) => {
    if (process === null) return `${name} (${nodeId}) is down after ${starts} starts`;
    const { role, term, leader, commitIndex, appliedIndex, lastIndex, members } =
      process.node.status();
    const who = members.map((member) => `${member.nodeId}:${member.role}`).join(' ');
    return `${name} (${nodeId}) ${role} term ${term} leader ${leader} last ${lastIndex} commit ${commitIndex} applied ${appliedIndex} [${who}]`;
  });
  return `after ${afterMs} ms without faults:\n  ${lines.join('\n  ')}`;
}
