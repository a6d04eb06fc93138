/**
 * Changes the node's role, which resets state and answers open requests (paper, figure 4).
 *
 * A node that stops leading answers every open request as either indeterminate or rejected, and cancels its snapshot
 * transfers.
 */

import { isVoter } from './confchange.ts';
import { emit, reject } from './emit.ts';
import { config, configCommitted, isStalled, type RaftState } from './state.ts';
import type { NodeId } from './types.ts';

export function becomeFollower(state: RaftState, term: number, leader: NodeId | null): void {
  if (state.role === 'leader') clearLeaderState(state);
  if (term !== state.term) {
    state.term = term;
    state.vote = null;
  }
  if (leader !== state.leader) dropAskedReads(state);
  state.role = 'follower';
  state.leader = leader;
  state.votes = new Map();
  restartElectionTimer(state);
  if (leader !== null) settleTransfer(state, leader);
}

/** A pre-candidate changes neither its term nor its vote (thesis 9.6). */
export function becomePreCandidate(state: RaftState): void {
  dropAskedReads(state);
  state.role = 'preCandidate';
  state.leader = null;
  state.votes = new Map([[state.id, true]]);
  restartElectionTimer(state);
}

/** Starts a new term as candidate. The node's own vote counts only once it is durable, like any other vote. */
export function becomeCandidate(state: RaftState): void {
  dropAskedReads(state);
  state.role = 'candidate';
  state.term++;
  state.vote = state.id;
  state.leader = null;
  state.votes = new Map();
  restartElectionTimer(state);
}

export function restartElectionTimer(state: RaftState): void {
  state.electionElapsed = 0;
  state.electionTimeout = state.electionTicks + state.random.below(state.electionTicks);
}

/** Whether this node may campaign at all. */
export function mayCampaign(state: RaftState): boolean {
  return (
    isPromotable(state) &&
    !state.damaged &&
    state.install === null &&
    (!isStalled(state) || isSoleVoter(state))
  );
}

/**
 * Whether this node may become leader under its configuration. A node that is being removed still campaigns until the
 * removal is committed (thesis 4.2.2): it may have the only complete log, and then no other node can win.
 */
function isPromotable(state: RaftState): boolean {
  const { current } = state.configs;
  if (isVoter(current.confState, state.id)) return true;
  const before = state.configs.at(current.index - 1);
  return !configCommitted(state) && isVoter(before.confState, state.id);
}

/** Whether this node is the only voter. It then waits for no votes, and cannot transfer leadership. */
export function isSoleVoter(state: RaftState): boolean {
  const { voters, votersOutgoing } = config(state);
  return voters.length > 0 && [...voters, ...votersOutgoing].every((voter) => voter === state.id);
}

/** Ends a leadership transfer, if one is in progress. `leader` is the new leader, or null if there is none. */
export function settleTransfer(state: RaftState, leader: NodeId | null): void {
  const { transfer } = state;
  if (transfer === null) return;
  state.transfer = null;
  emit(state, { type: 'transferEnded', ref: transfer.ref, moved: leader === transfer.to });
}

export function dropAskedReads(state: RaftState): void {
  const pending = [...state.pendingReadIndex.values()];
  state.pendingReadIndex.clear();
  for (const { ref } of pending) if (ref !== null) reject(state, ref, 'no-answer');
}

function clearLeaderState(state: RaftState): void {
  for (const { ref, term, index } of state.proposals) {
    if (ref !== null) emit(state, { type: 'indeterminate', ref, term, index });
  }
  for (const peer of state.peers.values()) {
    if (peer.snapshot !== null) emit(state, { type: 'cancelSnapshot', to: peer.id });
  }
  for (const read of [...state.rounds.flatMap((round) => round.reads), ...state.waitingReads]) {
    if (read.from === 'self') reject(state, read.ref, 'not-leader');
  }
  state.proposals = [];
  state.uncommittedBytes = 0;
  state.peers = new Map();
  state.rounds = [];
  state.waitingReads = [];
}
