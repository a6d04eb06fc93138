/**
 * Decides whether a restored data directory may found its cluster, at its first start.
 *
 * A restored cluster has a later epoch, so members with newer data would give way to it. Therefore it is not founded
 * beside a node with data that the flags or etcd name. Until the restored node has decided, it answers surveys with data
 * but without a cluster id: no member merges into it, and no empty node creates a cluster beside it.
 *
 * If one backup was restored on several machines, the node with the lowest id goes on, once the other nodes have exited.
 * Each node can be found before it looks for the others, so of two nodes at least one sees the other.
 */

import { EXIT } from '#base/exit.ts';
import { LogLimiter } from '#base/lib/log-limiter.ts';
import { pause } from '#base/lib/time/within.ts';
import type { JoinRequest } from '#base/ports/membership.ts';
import type { PeerListNetwork, SurveyResult } from '#base/ports/peer-list.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { epochOf } from '#log/epoch.ts';
import type { EtcdDiscovery } from '../../discovery/etcd-discovery.ts';
import { StartupError } from '../process/startup-error.ts';

export interface RestoredStart {
  readonly dataDirectory: string;
  /** The addresses in `--peers` or `--join`. */
  readonly join: readonly string[];
  readonly self: JoinRequest;
  /** Whether the node has run alone since the restore, so that it may have data that is in no backup. */
  readonly hasWorked: boolean;
}

export interface RestoredStartModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly network: Pick<PeerListNetwork, 'resolve' | 'survey'>;
  /** Null without `--etcd`. The caller has begun to announce this node. */
  readonly discovery: Pick<EtcdDiscovery, 'addresses'> | null;
}

type Surveyed = SurveyResult & { readonly address: string };

const ROUND_MS = 500;
/**
 * How long silent addresses are asked again, because their nodes may be restarting. Within this time, running members
 * also announce themselves again in an etcd that has lost its data.
 */
const GRACE_MS = 5_000;
const REMIND_MS = 30_000;

/**
 * Resolves once this node may found the restored cluster. Rejects with a {@link StartupError} if it must not, or with
 * the reason of `signal`.
 */
export async function confirmRestore(
  start: RestoredStart,
  modules: RestoredStartModules,
  signal: AbortSignal,
): Promise<void> {
  const { clock, discovery } = modules;
  const limitedLog = new LogLimiter(modules, REMIND_MS);
  const wait = (problem: string): void => {
    limitedLog.warn('waiting to found the restored cluster', { problem }, problem);
  };
  let graceFromMs = clock.monotonicMs();
  for (let round = 0; ; round++) {
    if (round > 0) await pause(ROUND_MS, signal, clock);
    const announced = (await discovery?.addresses().catch(() => [])) ?? [];
    const inEtcd = announced.filter(({ nodeId }) => nodeId !== start.self.nodeId);
    const named = [...start.join, ...inEtcd.map(({ peerAddress }) => peerAddress)];
    const others = await surveyOthers(named, start.self, modules);
    // A node that is shutting down reaches nobody, and must not conclude that nobody is there.
    signal.throwIfAborted();
    const refusal = others
      .map((other) => refusalBeside(other, start))
      .find((text) => text !== null);
    if (refusal !== undefined) throw new StartupError(refusal, EXIT.usage);
    const undecided = others.find((other) => other.ok && other.answer.hasData);
    if (undecided !== undefined) {
      wait(`the node at ${undecided.address} is starting on a backup too, and should exit`);
    } else if (discovery !== null && announced.length === inEtcd.length) {
      graceFromMs = clock.monotonicMs();
      if (round > 0)
        wait('etcd does not list this node yet, so running members may be unknown: check --etcd');
    } else {
      const isCertain = discovery === null && others.every(({ ok }) => ok);
      if (isCertain || clock.monotonicMs() - graceFromMs >= GRACE_MS) return;
    }
  }
}

/** Surveys every address of each entry of `named`, and leaves out the answers of this node. */
async function surveyOthers(
  named: readonly string[],
  self: JoinRequest,
  { network }: RestoredStartModules,
): Promise<readonly Surveyed[]> {
  const asked = [...new Set(named)].map(async (address): Promise<readonly Surveyed[]> => {
    const resolved = (await network.resolve(address)) ?? [address];
    if (resolved.length === 0)
      return [{ ok: false, address, problem: 'the name does not resolve' }];
    return Promise.all(
      resolved.map(async (at) => ({ ...(await network.survey(at, self)), address })),
    );
  });
  const all = (await Promise.all(asked)).flat();
  return all.filter((each) => !each.ok || each.answer.nodeId !== self.nodeId);
}

/** Returns why this node must exit because of the node `other`, or null if that node is no reason to exit. */
function refusalBeside(
  other: Surveyed,
  { dataDirectory, hasWorked, self }: RestoredStart,
): string | null {
  const since = hasWorked ? ' and has been in use since then' : '';
  const start = `${dataDirectory} was restored from a backup${since}, but the node at ${other.address}`;
  const toJoin = hasWorked
    ? `move ${dataDirectory} aside, because it has the only copy of everything since the restore. Then start this node again: it joins as a new member, without that data.`
    : `empty ${dataDirectory}, and start this node again: it then joins as a new member.`;
  if (!other.ok) {
    if (other.isRefused !== true) return null;
    return `${start} may have newer data, and refuses to answer: ${other.problem}. Correct that, or stop that node.`;
  }
  const { clusterId, hasData, hasLeader, list, nodeId } = other.answer;
  if (!hasData) return null;
  if (clusterId === '') {
    // An answer without a list comes from a node that has only just opened its port. The next round asks it again.
    if (list === null || self.nodeId < nodeId) return null;
    return `${start} was restored too. Only one node may start on a backup, so ${toJoin}`;
  }
  const toUseOwn = 'stop all other nodes, empty their data directories, and start this node first.';
  if (epochOf(clusterId).origin !== epochOf(self.clusterId).origin) {
    return (
      `${start} belongs to the unrelated cluster ${clusterId}, which has none of this data. Do not empty ${dataDirectory}. ` +
      `If that cluster is in use, remove its nodes from this node's flags. If its data is not needed, ${toUseOwn}`
    );
  }
  const toKeep = hasLeader
    ? `That cluster has a leader${hasWorked ? '' : ', and needs no backup'}. To keep it, ${toJoin}`
    : 'That node knows no leader, but its data may be newer than the backup. To keep that data, see "The majority is lost" in docs/guides/runbooks.md.';
  return (
    `${start} has data of the cluster ${clusterId}, which the backup would replace. ${toKeep} ` +
    `To ${hasWorked ? 'keep the data of this node' : 'go back to the backup'} instead, ${toUseOwn}`
  );
}
