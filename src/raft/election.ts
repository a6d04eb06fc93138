/**
 * Runs elections: the pre-vote, the vote, and the first actions of a new leader (paper 5.2, 5.4.1; thesis 9.6).
 *
 * There is at most one leader per term. A node votes once per term, and sends its vote only when it is durable. A
 * candidate asks for votes only when its own term, vote and log are durable.
 *
 * A healthy leader is not disturbed, because no node raises its term before a majority would vote for it.
 */

import { isVoter } from './confchange.ts';
import { send, sendWhenDurable } from './emit.ts';
import { commitReached } from './membership.ts';
import { tally } from './quorum.ts';
import { appendNoop, broadcastAppend, syncPeers } from './replication.ts';
import {
  becomeCandidate,
  becomeFollower,
  becomePreCandidate,
  isSoleVoter,
  mayCampaign,
  settleTransfer,
} from './roles.ts';
import { config, type RaftState } from './state.ts';
import type { NodeId, PreVote, PreVoteReply, Vote, VoteReply } from './types.ts';

/** Asks whether this node could win an election, before it disturbs a leader with a higher term. */
export function startPreVote(state: RaftState): void {
  if (isSoleVoter(state)) return startVote(state, false);
  becomePreCandidate(state);
  const { id, term } = state;
  const { lastIndex, lastTerm } = state.log;
  for (const to of otherVoters(state)) {
    send(state, { type: 'preVote', from: id, to, term: term + 1, lastIndex, lastTerm });
  }
}

/** Asks for votes. The requests wait for the disk, since they promise a term, a vote and a log. */
export function startVote(state: RaftState, transfer: boolean): void {
  becomeCandidate(state);
  const { id, term } = state;
  const { lastIndex, lastTerm } = state.log;
  for (const to of otherVoters(state)) {
    sendWhenDurable(state, { type: 'vote', from: id, to, term, lastIndex, lastTerm, transfer });
  }
}

/**
 * Starts an election because the leader is transferring leadership to this node. It needs no pre-vote, since the leader
 * itself asked for it.
 */
export function onTimeoutNow(state: RaftState): void {
  if (mayCampaign(state)) startVote(state, true);
}

/** Answers a pre-vote. That promises nothing and changes nothing, not even the election timer. */
export function onPreVote(state: RaftState, request: PreVote): void {
  const mightVote = request.term > state.term || freeToVoteFor(state, request.from);
  const granted = mightVote && !state.damaged && isCompleteEnough(state, request);
  send(state, {
    type: 'preVoteReply',
    from: state.id,
    to: request.from,
    term: granted ? request.term : state.term,
    granted,
  });
}

export function onVote(state: RaftState, request: Vote): void {
  const { from: to, term } = request;
  const granted = freeToVoteFor(state, to) && !state.damaged && isCompleteEnough(state, request);
  if (!granted) {
    return send(state, { type: 'voteReply', from: state.id, to, term, granted });
  }
  state.vote = to;
  state.electionElapsed = 0;
  sendWhenDurable(state, { type: 'voteReply', from: state.id, to, term, granted });
}

/** Counts a pre-vote. A grant names the term that was asked for, so a grant for an earlier term is ignored. */
export function onPreVoteReply(state: RaftState, reply: PreVoteReply): void {
  if (state.role !== 'preCandidate') return;
  if (reply.granted && reply.term !== state.term + 1) return;
  count(state, reply.from, reply.granted);
}

export function onVoteReply(state: RaftState, reply: VoteReply): void {
  if (state.role === 'candidate') count(state, reply.from, reply.granted);
}

/** Counts a candidate's own vote once it is durable. Call after each write has become durable. */
export function countOwnVote(state: RaftState): void {
  const { durableTerm, durableVote } = state.writes;
  if (state.role !== 'candidate' || durableTerm !== state.term || durableVote !== state.id) return;
  count(state, state.id, true);
}

/** Whether votes are refused because a leader sent a message recently (thesis 4.2.3). */
export function hasRecentLeader(state: RaftState): boolean {
  return (
    state.role === 'leader' ||
    (state.leader !== null && state.electionElapsed < state.electionTicks)
  );
}

/**
 * After the connection to the leader breaks, the pre-vote starts after this many ticks, plus a random number below the
 * second constant.
 */
const LEADER_RECENT_TICKS = 2;
const LEADER_RECENT_TICKS_RANDOM = 4;

/**
 * Shortens the election timeout when the connection to the leader breaks, because the leader may have stopped. If only
 * the connection broke, no harm is done: members with a recent leader refuse the pre-vote, and the leader's next
 * message resets the timeout. This is not in the thesis, which has no connections.
 */
export function onLeaderUnreachable(state: RaftState, node: NodeId): void {
  if (state.role !== 'follower' || state.leader !== node) return;
  // Do nothing if the leader has already been silent for a timeout, or if this input is a repeat.
  if (state.electionElapsed >= state.electionTicks) return;
  state.electionElapsed = state.electionTicks;
  state.electionTimeout =
    state.electionTicks + LEADER_RECENT_TICKS + state.random.below(LEADER_RECENT_TICKS_RANDOM);
}

function count(state: RaftState, voter: NodeId, granted: boolean): void {
  if (!isVoter(config(state), voter) || state.votes.has(voter)) return;
  state.votes.set(voter, granted);
  const result = tally(config(state), state.votes);
  if (result === 'lost') becomeFollower(state, state.term, null);
  if (result !== 'won') return;
  if (state.role === 'preCandidate') startVote(state, false);
  else becomeLeader(state);
}

/**
 * Makes this node leader. It first appends an empty entry, because only an entry of its own term can commit earlier
 * entries (paper, section 8).
 */
function becomeLeader(state: RaftState): void {
  state.role = 'leader';
  state.leader = state.id;
  state.electionElapsed = 0;
  state.heartbeatElapsed = 0;
  // If this node had transferred leadership away and is elected again, that transfer has failed.
  settleTransfer(state, state.id);
  state.peers = new Map();
  syncPeers(state);
  appendNoop(state);
  broadcastAppend(state);
  commitReached(state);
}

/**
 * Whether this node may vote for `candidate` in this term. It may repeat its vote for the same candidate, since the
 * first reply may have been lost.
 */
function freeToVoteFor(state: RaftState, candidate: NodeId): boolean {
  return state.vote === candidate || (state.vote === null && state.leader === null);
}

function isCompleteEnough(state: RaftState, request: PreVote | Vote): boolean {
  return state.log.isUpToDate(request.lastIndex, request.lastTerm);
}

function otherVoters(state: RaftState): readonly NodeId[] {
  const { voters, votersOutgoing } = config(state);
  return [...new Set([...voters, ...votersOutgoing])].filter((node) => node !== state.id).sort();
}
