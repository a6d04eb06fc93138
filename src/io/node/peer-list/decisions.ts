/**
 * What follows from a survey: which cluster to join, whether to merge into another, and the view of
 * the list.
 *
 * Promise: pure. An address that does not answer is never a reason to give up data: for a merge it
 * counts as a member of the own cluster, so two clusters do not merge into each other. A survey has no
 * answer of a foreign node.
 */

import { epochOf, isLaterEpoch } from '../../../log/epoch.ts';
import { compareStrings } from '../../../projections/store/compare-strings.ts';
import type { MergeVerdict, PeerListView, SurveyAnswer } from '../../ports/peer-list.ts';
import { isShadowCluster } from '../cluster/cluster-id.ts';
import type { ListedNode, Survey } from './survey.ts';

/** The node that decides. */
export interface Standing {
  readonly self: SurveyAnswer;
  /** The ids of the other members of its cluster. */
  readonly members: readonly string[];
  /** For how long it has known no leader. */
  readonly leaderlessMs: number;
}

type Answered = ListedNode & { readonly answer: SurveyAnswer };

/** The listed nodes of one cluster. */
interface Side {
  readonly clusterId: string;
  readonly count: number;
  readonly hasLeader: boolean;
  /** Decides between equals, also if two nodes were recovered to the same cluster id. */
  readonly key: string;
}

/** A cluster without a leader for this time is not just in an election. */
const LEADERLESS_MS = 30_000;

export function withData(nodes: readonly ListedNode[]): readonly Answered[] {
  return nodes.filter((node): node is Answered => node.answer?.hasData === true);
}

/** The nodes that a node without data asks to admit it: those of the highest-ranking cluster. */
export function nodesToJoin({ others }: Survey): readonly ListedNode[] {
  const nodes = withData(others);
  const [best] = sidesOf(nodes.map(({ answer }) => answer));
  return nodes.filter(({ answer }) => answer.clusterId === best?.clusterId);
}

export function viewOf(survey: Survey, standing: Standing): Omit<PeerListView, 'contenders'> {
  const { isElastic, others } = survey;
  const ids = others.map(({ answer }) => answer?.nodeId ?? '');
  const { own, rivals } = sidesAround(survey, standing);
  const isOutranked =
    mergeVerdict(survey, standing) !== null ||
    rivals.some((rival) => rival.hasLeader && compareSides(rival, own) < 0);
  return {
    isWanted: isWanted(survey),
    size: others.length + 1,
    nodeIds: [standing.self.nodeId, ...ids.filter((id) => id !== '')],
    allAnswered: !ids.includes(''),
    inCluster: own.count,
    isElastic,
    isOutranked: isWanted(survey) && isOutranked,
  };
}

/** The listed addresses with data of another cluster or epoch, whatever its rank. */
export function inOtherClusters(survey: Survey, { self }: Standing): readonly string[] {
  if (!isWanted(survey)) return [];
  return withData(survey.others)
    .filter(({ answer }) => isOtherCluster(answer, self))
    .map(({ listed }) => listed);
}

export function mergeVerdict(survey: Survey, standing: Standing): MergeVerdict | null {
  if (!isWanted(survey)) return null;
  return laterEpoch(survey, standing) ?? removal(survey, standing) ?? higherRank(survey, standing);
}

function isWanted({ namesSelf, others }: Survey): boolean {
  return namesSelf && others.length > 0;
}

function laterEpoch({ others }: Survey, { self }: Standing): MergeVerdict | null {
  const later = withData(others)
    .map(({ answer }) => answer)
    .filter(({ clusterId }) => isLaterEpoch(clusterId, self.clusterId));
  const [newest] = sidesOf(later);
  if (newest === undefined) return null;
  const { clusterId } = newest;
  const because = `cluster ${self.clusterId} was recovered without this node, and continues as ${clusterId}`;
  return { kind: 'merge', clusterId, reason: 'later-epoch', because };
}

function removal({ others }: Survey, { members, self }: Standing): MergeVerdict | null {
  const { clusterId } = self;
  // Two nodes that were each recovered from one cluster have removed each other: their rank decides.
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

function higherRank(survey: Survey, standing: Standing): MergeVerdict | null {
  const { own, rivals } = sidesAround(survey, standing);
  const [rival] = rivals;
  if (rival?.hasLeader !== true) return null;
  const unknown = survey.others.filter(
    ({ answer }) => answer === null || (answer.hasData && answer.clusterId === ''),
  );
  const absent = Math.max(0, standing.members.length + 1 - own.count);
  const hasLeader = own.hasLeader || standing.leaderlessMs < LEADERLESS_MS;
  const atBest = { ...own, hasLeader, count: own.count + Math.min(unknown.length, absent) };
  if (compareSides(rival, atBest) >= 0) return null;
  const { clusterId, count } = rival;
  const ours = hasLeader ? String(own.count) : 'no leader';
  const because = `cluster ${clusterId} has a leader and ${count} of the ${survey.others.length + 1} listed nodes, and cluster ${own.clusterId} has ${ours}`;
  return { kind: 'merge', clusterId, reason: 'outranked', because };
}

/** The own cluster, and those into which it could merge by rank, the highest first. */
function sidesAround(
  { others }: Survey,
  { self }: Standing,
): { readonly own: Side; readonly rivals: readonly Side[] } {
  const answers = withData(others).map(({ answer }) => answer);
  const isRival = (answer: SurveyAnswer): boolean =>
    isOtherCluster(answer, self) && !isLaterEpoch(self.clusterId, answer.clusterId);
  return {
    own: sideOf(self.clusterId, [self, ...answers.filter((answer) => isOwn(answer, self))]),
    rivals: sidesOf(answers.filter(isRival)),
  };
}

function isOwn({ clusterId, hasRemovedAsker }: SurveyAnswer, self: SurveyAnswer): boolean {
  return clusterId === self.clusterId && !hasRemovedAsker;
}

/** Whether the node is in another cluster of the same installation. */
function isOtherCluster(answer: SurveyAnswer, self: SurveyAnswer): boolean {
  return (
    answer.clusterId !== '' &&
    !isOwn(answer, self) &&
    isShadowCluster(answer.clusterId) === isShadowCluster(self.clusterId)
  );
}

/** The latest epoch of each cluster, the highest-ranking first. */
function sidesOf(answers: readonly SurveyAnswer[]): readonly Side[] {
  const ids = [...new Set(answers.map(({ clusterId }) => clusterId))];
  return ids
    .filter((id) => !ids.some((other) => isLaterEpoch(other, id)))
    .map((id) =>
      sideOf(
        id,
        answers.filter(({ clusterId }) => clusterId === id),
      ),
    )
    .sort(compareSides);
}

function sideOf(clusterId: string, answers: readonly SurveyAnswer[]): Side {
  const [first = ''] = answers.map(({ nodeId }) => nodeId).sort();
  return {
    clusterId,
    count: answers.length,
    hasLeader: answers.some(({ hasLeader }) => hasLeader),
    key: `${epochOf(clusterId).origin} ${first}`,
  };
}

/** Negative if `a` outranks `b`. */
function compareSides(a: Side, b: Side): number {
  return (
    Number(b.hasLeader) - Number(a.hasLeader) || b.count - a.count || compareStrings(a.key, b.key)
  );
}
