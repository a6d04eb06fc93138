/**
 * Chooses which of several nodes without data creates their cluster. The nodes of one peer list run single-decree Paxos
 * (Lamport, "Paxos Made Simple"), and the chosen value is the id of the creating node.
 *
 * At most one node is chosen, even if messages are lost, delayed or repeated, or nodes restart. This requires that all
 * nodes use the same list and that no disk is lost during the election. A majority of the listed nodes must take part.
 */

import type { BootstrapRequest, BootstrapRound, BootstrapVote } from '#base/ports/membership.ts';
import { compareStrings } from '#state/store/compare-strings.ts';

/** The Paxos promise and accepted value of a node. The record must be on disk before the node sends its vote. */
export type BootstrapRecord = Pick<BootstrapVote, 'promised' | 'accepted'>;

export const NO_VOTE: BootstrapRecord = { promised: { number: 0, by: '' }, accepted: null };

/** Returns the record after voting on `request`, or `record` itself if the request is refused. */
export function voteOn(record: BootstrapRecord, request: BootstrapRequest): BootstrapRecord {
  const { round, creator } = request;
  if (compareRounds(round, record.promised) < 0) return record;
  return { promised: round, accepted: creator === null ? record.accepted : { round, creator } };
}

export interface BootstrapModules {
  /** Sends `request` to all voters. Returns one vote for each node that answered, including this node. */
  readonly ask: (request: BootstrapRequest) => Promise<readonly BootstrapVote[]>;
  readonly self: string;
  /** Returns the number of nodes in the list, including this node. */
  readonly size: () => number;
  /**
   * The nodes that must vote in addition to forming a majority. With this, two nodes with different lists agree if they
   * both reach one common node. A node that got data after it was surveyed no longer votes, which makes the round fail.
   */
  readonly needs?: readonly string[];
}

/**
 * Runs one Paxos round. `creator` is the chosen node, or null if too few nodes answered or another round interfered.
 * `seen` is the highest round number in the answers. `number` must be higher than in all earlier rounds of this node.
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

/**
 * Returns the value accepted in the latest round, or null if there is none. That round may have chosen the value, so
 * this round must propose it too.
 */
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
