/**
 * Which of several nodes without data creates their cluster: single-decree Paxos (Lamport, "Paxos Made
 * Simple") over the nodes of one list. The value is the id of the node that creates the cluster.
 *
 * Promise: messages may be lost, delayed or repeated, and nodes may restart: at most one node is
 * chosen, if all nodes use the same list and no disk is lost during the election. A majority of the
 * list is needed.
 */

import { compareStrings } from '../../../projections/store/compare-strings.ts';
import type { BootstrapRequest, BootstrapRound, BootstrapVote } from '../../ports/membership.ts';

/** What a node has promised; it must be on its disk before the vote is sent. */
export type BootstrapRecord = Pick<BootstrapVote, 'promised' | 'accepted'>;

export const NO_VOTE: BootstrapRecord = { promised: { number: 0, by: '' }, accepted: null };

/** The record after a request; the same object when the request is refused. */
export function voteOn(record: BootstrapRecord, request: BootstrapRequest): BootstrapRecord {
  const { round, creator } = request;
  if (compareRounds(round, record.promised) < 0) return record;
  return { promised: round, accepted: creator === null ? record.accepted : { round, creator } };
}

export interface BootstrapModules {
  /** Votes of the nodes that answered, including this one, without duplicates. */
  readonly ask: (request: BootstrapRequest) => Promise<readonly BootstrapVote[]>;
  readonly self: string;
  /** How many nodes the list names, this one included. */
  readonly size: () => number;
  /**
   * Nodes whose votes are needed besides the majority. Two nodes with different lists then agree
   * if both reach one node, and a node that has got data since it was surveyed ends the round.
   */
  readonly needs?: readonly string[];
}

/**
 * One round: the node that was chosen, or null when too few answered or another round interfered.
 * `number` must be higher than that of every earlier round of this node.
 */
export async function bootstrapRound(
  number: number,
  { ask, needs = [], self, size }: BootstrapModules,
): Promise<{ readonly creator: string | null; readonly seen: number }> {
  const round = { number, by: self };
  const isQuorum = (votes: readonly BootstrapVote[]): boolean =>
    isMajority(votes.length, size()) &&
    needs.every((needed) => votes.some(({ nodeId }) => nodeId === needed));
  const promises = await ask({ round, creator: null });
  const seen = Math.max(number, ...promises.map(({ promised }) => promised.number));
  const granted = promises.filter(({ promised }) => compareRounds(promised, round) === 0);
  if (!isQuorum(granted)) return { creator: null, seen };
  const creator = newestAccepted(granted) ?? self;
  const votes = await ask({ round, creator });
  const accepted = votes.filter(
    (vote) => vote.accepted !== null && compareRounds(vote.accepted.round, round) === 0,
  );
  return { creator: isQuorum(accepted) ? creator : null, seen };
}

export function isMajority(count: number, size: number): boolean {
  return count > size / 2;
}

/** The value that an earlier round may have chosen: this round must choose it, too. */
function newestAccepted(votes: readonly BootstrapVote[]): string | null {
  const [newest] = votes
    .flatMap(({ accepted }) => (accepted === null ? [] : [accepted]))
    .sort((a, b) => compareRounds(b.round, a.round));
  return newest?.creator ?? null;
}

function compareRounds(a: BootstrapRound, b: BootstrapRound): number {
  if (a.number !== b.number) return a.number - b.number;
  return compareStrings(a.by, b.by);
}
