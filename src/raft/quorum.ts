/**
 * Computes majorities for plain and joint configurations.
 *
 * In a joint configuration, every decision needs a majority of each side (thesis 4.3). A configuration without voters
 * decides nothing.
 */

import type { ConfState, NodeId } from './types.ts';

export type Tally = 'won' | 'lost' | 'pending';

/** Returns the highest index that a quorum has reached, given that each voter has reached `indexOf(voter)`. */
export function quorumIndex(config: ConfState, indexOf: (voter: NodeId) => number): number {
  const sides = voterSides(config);
  return sides.length === 0 ? 0 : Math.min(...sides.map((side) => majorityIndex(side, indexOf)));
}

/** Returns the result of the votes so far. A voter that has not voted may still vote either way. */
export function tally(config: ConfState, votes: ReadonlyMap<NodeId, boolean>): Tally {
  const results = voterSides(config).map((side) => majorityTally(side, votes));
  if (results.includes('lost')) return 'lost';
  return results.length > 0 && results.every((result) => result === 'won') ? 'won' : 'pending';
}

/** Whether `holds` is true for a quorum of voters. */
export function quorumHolds(config: ConfState, holds: (voter: NodeId) => boolean): boolean {
  return quorumIndex(config, (voter) => (holds(voter) ? 1 : 0)) === 1;
}

function voterSides(config: ConfState): (readonly NodeId[])[] {
  return [config.voters, config.votersOutgoing].filter((side) => side.length > 0);
}

function majorityIndex(side: readonly NodeId[], indexOf: (voter: NodeId) => number): number {
  const descending = side.map(indexOf).sort((a, b) => b - a);
  const reached = descending[Math.floor(side.length / 2)];
  if (reached === undefined) throw new Error('raft: a majority of no voters');
  return reached;
}

function majorityTally(side: readonly NodeId[], votes: ReadonlyMap<NodeId, boolean>): Tally {
  const needed = Math.floor(side.length / 2) + 1;
  const granted = side.filter((voter) => votes.get(voter) === true).length;
  const refused = side.filter((voter) => votes.get(voter) === false).length;
  if (granted >= needed) return 'won';
  return side.length - refused < needed ? 'lost' : 'pending';
}
