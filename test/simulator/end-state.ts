/**
 * The required state of a simulated cluster some time after the faults have ended.
 *
 * Promise: each function only reads the cluster. `expect…` throws a LawBroken that names the host.
 */

import { encodeCanonical } from '../../src/log/codec.ts';
import type { Digest } from '../../src/log/disk.ts';
import { checkState } from '../invariants/state.ts';
import { pagesOf, storedPage } from '../../src/projections/tables/snapshot-pages.ts';
import type { State } from '../../src/projections/state.ts';
import { hasRule } from '../../src/projections/rules.ts';
import { buildAt } from './builds.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';

/** How late reports of clocks may be. */
const LOG_TIME_MS_MAX = 2_000;

/** Every host runs, every member is one of them, and all have applied nearly everything. */
export function isWhole(cluster: SimulatedCluster): boolean {
  const hosts = cluster.living();
  if (hosts.length < cluster.hosts.size) return false;
  const statuses = hosts.map(({ process }) => process?.node.status());
  const leader = statuses.find((status) => status?.role === 'leader');
  if (leader === undefined || !cluster.isUpgraded()) return false;
  // Compared by id, because only the numbers could agree by chance: a dead member and a host that
  // is not a member yet.
  const ids = new Set(hosts.map(({ nodeId }) => nodeId));
  const members = leader.members.filter(({ role }) => role !== 'learner');
  if (members.length !== ids.size || !members.every(({ nodeId }) => ids.has(nodeId))) return false;
  return statuses.every((status) => {
    return status !== undefined && leader.commitIndex - status.appliedIndex < 20;
  });
}

/** Every alert that was acknowledged between these times has a notification. */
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

/** All members have had their builds for longer than they wait before they finalize. */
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

/** A member whose log time is far from the real simulated time, and by how much; null for none. */
export function wrongLogTime(cluster: SimulatedCluster): string | null {
  for (const { name, process } of cluster.hosts.values()) {
    if (process === null || !hasRule(process.node.view().state, 'clockOffsets')) continue;
    const aheadMs = process.node.time().at - cluster.wallMs();
    if (Math.abs(aheadMs) <= LOG_TIME_MS_MAX) continue;
    return `${name}: ${aheadMs} ms ahead`;
  }
  return null;
}

/** The numbered sentences of `test/invariants/state.ts` hold. */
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

/** A checksum over all pages of a state. */
export function rootOf(state: State, digest: Digest): string {
  let crc = 0;
  for (const { path, page } of pagesOf(state)) {
    crc = digest.crc32(encodeCanonical([path, storedPage({ path, page })]), crc);
  }
  return String(crc);
}

/** One line for each host, for the report of a cluster that does not recover within `afterMs`. */
export function pictureOf(cluster: SimulatedCluster, afterMs: number): string {
  const lines = [...cluster.hosts.values()].map(({ name, nodeId, process, starts }) => {
    if (process === null) return `${name} (${nodeId}) is down after ${starts} starts`;
    const { role, term, leader, commitIndex, appliedIndex, lastIndex, members } =
      process.node.status();
    const who = members.map((member) => `${member.nodeId}:${member.role}`).join(' ');
    return `${name} (${nodeId}) ${role} term ${term} leader ${leader} last ${lastIndex} commit ${commitIndex} applied ${appliedIndex} [${who}]`;
  });
  return `after ${afterMs} ms without faults:\n  ${lines.join('\n  ')}`;
}
