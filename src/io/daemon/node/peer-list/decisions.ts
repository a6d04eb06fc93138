/**
 * Draws conclusions from a survey of the peer list: which cluster to join, whether to merge into another cluster, and
 * what to report about the list. All functions are pure.
 *
 * A node never gives up its data because an address does not answer. When ranking clusters for a merge, a silent
 * address counts as a member of the local cluster, so two clusters cannot both merge into each other. Answers from
 * foreign nodes have already been removed from the survey.
 */

import type { MergeVerdict, PeerListView, SurveyAnswer } from '#base/ports/peer-list.ts';
import { isShadowCluster } from '#log/cluster-id.ts';
import { epochOf, isLaterEpoch } from '#log/epoch.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { ListedNode, Survey } from './survey.ts';

/** The node that evaluates the survey. */
export interface LocalNode {
  readonly self: SurveyAnswer;
  /** The ids of the other members of the node's cluster. */
  readonly members: readonly string[];
  /** How long the node has been without a known leader. */
  readonly leaderlessMs: number;
}

type Answered = ListedNode & { readonly answer: SurveyAnswer };

/** The listed nodes that belong to one cluster, summarized for ranking. */
interface ListedCluster {
  readonly clusterId: string;
  readonly count: number;
  readonly hasLeader: boolean;
  /** Breaks ties in the ranking, even if two nodes were separately recovered to the same cluster id. */
  readonly key: string;
}

/** A cluster that has had no leader for this long is not merely holding an election. */
const LEADERLESS_MS = 30_000;

export function withData(nodes: readonly ListedNode[]): readonly Answered[] {
  return nodes.filter((node): node is Answered => node.answer?.hasData === true);
}

/** Returns the nodes that a node without data should ask to join: the listed members of the highest-ranking cluster. */
export function nodesToJoin({ others }: Survey): readonly ListedNode[] {
  const nodes = withData(others);
  const [best] = rankedClusters(nodes.map(({ answer }) => answer));
  return nodes.filter(({ answer }) => answer.clusterId === best?.clusterId);
}

export function viewOf(
  survey: Survey,
  local: LocalNode,
): Omit<PeerListView, 'contenders' | 'isRecoveredByHand'> {
  const { isElastic, others } = survey;
  const ids = others.map(({ answer }) => answer?.nodeId ?? '');
  const { own, rivals } = localAndRivals(survey, local);
  const isOutranked =
    mergeVerdict(survey, local) !== null ||
    rivals.some((rival) => rival.hasLeader && compareClusters(rival, own) < 0);
  return {
    isWanted: isWanted(survey),
    size: others.length + 1,
    nodeIds: [local.self.nodeId, ...ids.filter((id) => id !== '')],
    allAnswered: !ids.includes(''),
    inCluster: own.count,
    isElastic,
    isOutranked: isWanted(survey) && isOutranked,
  };
}

/** Returns the listed addresses whose nodes have data of another cluster or epoch, regardless of rank. */
export function inOtherClusters(survey: Survey, { self }: LocalNode): readonly string[] {
  if (!isWanted(survey)) return [];
  return withData(survey.others)
    .filter(({ answer }) => isOtherCluster(answer, self))
    .map(({ listed }) => listed);
}

export function mergeVerdict(survey: Survey, local: LocalNode): MergeVerdict | null {
  if (!isWanted(survey)) return null;
  return laterEpoch(survey, local) ?? removal(survey, local) ?? higherRank(survey, local);
}

function isWanted({ namesSelf, others }: Survey): boolean {
  return namesSelf && others.length > 0;
}

function laterEpoch({ others }: Survey, { self }: LocalNode): MergeVerdict | null {
  const later = withData(others)
    .map(({ answer }) => answer)
    .filter(({ clusterId }) => isLaterEpoch(clusterId, self.clusterId));
  const [newest] = rankedClusters(later);
  if (newest === undefined) return null;
  const { clusterId } = newest;
  const because = `cluster ${self.clusterId} was recovered without this node, and continues as ${clusterId}`;
  return { kind: 'merge', clusterId, reason: 'later-epoch', because };
}

function removal({ others }: Survey, { members, self }: LocalNode): MergeVerdict | null {
  const { clusterId } = self;
  // If two nodes were separately recovered from one cluster, each has removed the other. That is not treated as a
  // removal here, so rank decides between them.
  const isCutOff = members.length > 0 && !self.hasLeader;
  const remover = withData(others).find(
    ({ answer }) =>
      answer.clusterId === clusterId &&
      answer.hasRemovedAsker &&
      (isCutOff || members.includes(answer.nodeId)),
  );
  if (remover === undefined) return null;
  const because = `the member at ${remover.listed} reports that this node was removed from cluster ${clusterId}`;
  return { kind: 'merge', clusterId, reason: 'removed', because };
}

function higherRank(survey: Survey, local: LocalNode): MergeVerdict | null {
  const { own, rivals } = localAndRivals(survey, local);
  const [rival] = rivals;
  if (rival?.hasLeader !== true) return null;
  const unknown = survey.others.filter(
    ({ answer }) => answer === null || (answer.hasData && answer.clusterId === ''),
  );
  const absent = Math.max(0, local.members.length + 1 - own.count);
  const hasLeader = own.hasLeader || local.leaderlessMs < LEADERLESS_MS;
  const atBest = { ...own, hasLeader, count: own.count + Math.min(unknown.length, absent) };
  if (compareClusters(rival, atBest) >= 0) return null;
  const { clusterId, count } = rival;
  const ours = hasLeader ? String(own.count) : 'no leader';
  const because = `cluster ${clusterId} has a leader and ${count} of the ${survey.others.length + 1} listed nodes, and cluster ${own.clusterId} has ${ours}`;
  return { kind: 'merge', clusterId, reason: 'outranked', because };
}

/** Returns the local cluster, and the rival clusters into which it could merge, the highest-ranking first. */
function localAndRivals(
  { others }: Survey,
  { self }: LocalNode,
): { readonly own: ListedCluster; readonly rivals: readonly ListedCluster[] } {
  const answers = withData(others).map(({ answer }) => answer);
  const isRival = (answer: SurveyAnswer): boolean =>
    isOtherCluster(answer, self) && !isLaterEpoch(self.clusterId, answer.clusterId);
  return {
    own: listedClusterOf(self.clusterId, [
      self,
      ...answers.filter((answer) => isOwn(answer, self)),
    ]),
    rivals: rankedClusters(answers.filter(isRival)),
  };
}

function isOwn({ clusterId, hasRemovedAsker }: SurveyAnswer, self: SurveyAnswer): boolean {
  return clusterId === self.clusterId && !hasRemovedAsker;
}

/** Whether the answering node is in another cluster of the same installation. */
function isOtherCluster(answer: SurveyAnswer, self: SurveyAnswer): boolean {
  return (
    answer.clusterId !== '' &&
    !isOwn(answer, self) &&
    isShadowCluster(answer.clusterId) === isShadowCluster(self.clusterId)
  );
}

/**
 * Groups `answers` by cluster, the highest-ranking cluster first. Only the latest epoch of each cluster is included.
 */
function rankedClusters(answers: readonly SurveyAnswer[]): readonly ListedCluster[] {
  const ids = [...new Set(answers.map(({ clusterId }) => clusterId))];
  return ids
    .filter((id) => !ids.some((other) => isLaterEpoch(other, id)))
    .map((id) =>
      listedClusterOf(
        id,
        answers.filter(({ clusterId }) => clusterId === id),
      ),
    )
    .sort(compareClusters);
}

function listedClusterOf(clusterId: string, answers: readonly SurveyAnswer[]): ListedCluster {
  const [first = ''] = answers.map(({ nodeId }) => nodeId).sort();
  return {
    clusterId,
    count: answers.length,
    hasLeader: answers.some(({ hasLeader }) => hasLeader),
    key: `${epochOf(clusterId).origin} ${first}`,
  };
}

/** Orders clusters by rank. Returns a negative number if `a` outranks `b`. */
function compareClusters(a: ListedCluster, b: ListedCluster): number {
  return (
    Number(b.hasLeader) - Number(a.hasLeader) || b.count - a.count || compareStrings(a.key, b.key)
  );
}
