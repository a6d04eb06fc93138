/**
 * Implements linearizable reads with ReadIndex (thesis 6.4), on the leader or on a follower.
 *
 * A read is answered only with the commit index of a leader that a quorum confirmed after the read was requested. Reads
 * are batched into numbered rounds. Heartbeats carry the number of the latest round, and a reply confirms that round
 * and all earlier rounds. So a lost reply costs only one heartbeat, and an old reply can never confirm a newer read. A
 * follower's read needs no round if that follower and the leader are a quorum.
 */

import { emit, reject, send } from './emit.ts';
import { quorumHolds, quorumIndex } from './quorum.ts';
import { broadcastHeartbeat } from './replication.ts';
import { committedInOwnTerm, config, type RaftState, type Read } from './state.ts';
import type { ReadIndexReply, Ref } from './types.ts';

export function pendingReads(state: RaftState): number {
  const inRounds = state.rounds.reduce((sum, round) => sum + round.reads.length, 0);
  return inRounds + state.waitingReads.length + state.pendingReadIndex.size;
}

/**
 * On the leader: queues a read. Only one round is in flight at a time, so a burst of reads costs two rounds in total.
 */
export function addRead(state: RaftState, read: Read): void {
  if (pendingReads(state) >= state.limits.readsMax) {
    if (read.from === 'self') reject(state, read.ref, 'overloaded');
    return;
  }
  if (isConfirmedByRequest(state, read)) return answerReads(state, state.commit, [read]);
  state.waitingReads.push(read);
  if (state.rounds.length === 0) startRound(state);
}

/**
 * On the leader: starts a round for the waiting reads, once it has committed an entry of its term. Returns whether it
 * started one.
 */
export function startRound(state: RaftState): boolean {
  if (state.waitingReads.length === 0 || !committedInOwnTerm(state)) return false;
  state.round++;
  state.rounds.push({ round: state.round, index: state.commit, reads: state.waitingReads });
  state.waitingReads = [];
  broadcastHeartbeat(state);
  confirmReads(state);
  return true;
}

/** On the leader: answers every round that a quorum has confirmed. */
export function confirmReads(state: RaftState): void {
  if (state.rounds.length === 0) return;
  const confirmed = quorumIndex(config(state), (voter) => {
    // A removed voter may already be gone from `peers`, and then confirms nothing.
    return voter === state.id ? state.round : (state.peers.get(voter)?.ackedRound ?? 0);
  });
  const ready = state.rounds.filter((round) => round.round <= confirmed);
  if (ready.length === 0) return;
  state.rounds = state.rounds.slice(ready.length);
  for (const round of ready) answerReads(state, round.index, round.reads);
  if (state.rounds.length === 0) startRound(state);
}

/** On a damaged follower: asks each new leader once for the index that this node must reach to be healed. */
export function askForHealGoal(state: RaftState): void {
  if (!state.damaged || state.healGoal?.term === state.term) return;
  const underWay = [...state.pendingReadIndex.values()].some(({ ref }) => ref === null);
  if (!underWay) askLeader(state, null);
}

/** On a follower: asks the leader for a read index. With a null `ref`, the answer sets this node's healing goal. */
export function askLeader(
  state: RaftState,
  ref: Ref | null,
  timeoutTicks = state.electionTicks,
): void {
  if (state.leader === null) {
    if (ref !== null) reject(state, ref, 'not-leader');
    return;
  }
  if (pendingReads(state) >= state.limits.readsMax) {
    if (ref !== null) reject(state, ref, 'overloaded');
    return;
  }
  const readId = state.nextReadId++;
  state.pendingReadIndex.set(readId, { ref, untilTick: state.tick + timeoutTicks });
  const { id, leader, term } = state;
  send(state, { type: 'readIndex', from: id, to: leader, term, readId });
}

/** On a follower: handles the leader's answer to a read request. */
export function onReadIndexReply(state: RaftState, reply: ReadIndexReply): void {
  const pending = state.pendingReadIndex.get(reply.readId);
  if (pending === undefined) return;
  state.pendingReadIndex.delete(reply.readId);
  if (pending.ref !== null) {
    emit(state, { type: 'readReady', ref: pending.ref, index: reply.index });
  } else if (state.damaged) {
    state.healGoal = { term: reply.term, index: reply.lastIndex };
  }
}

/** On a follower: fails the read requests that have timed out. */
export function expireReadIndex(state: RaftState): void {
  for (const [readId, { ref, untilTick }] of state.pendingReadIndex) {
    if (state.tick < untilTick) continue;
    state.pendingReadIndex.delete(readId);
    if (ref !== null) reject(state, ref, 'no-answer');
  }
}

/**
 * A follower sends its request after the read began, and in the leader's term, so the request confirms the leader as a
 * heartbeat reply would. If the leader and this follower are a quorum, as with three voters, the read needs no round.
 */
function isConfirmedByRequest(state: RaftState, read: Read): boolean {
  if (read.from === 'self' || !committedInOwnTerm(state)) return false;
  return quorumHolds(config(state), (voter) => voter === state.id || voter === read.node);
}

function answerReads(state: RaftState, index: number, reads: readonly Read[]): void {
  const { id, term, log } = state;
  for (const read of reads) {
    if (read.from === 'self') {
      emit(state, { type: 'readReady', ref: read.ref, index });
    } else {
      const { node: to, readId } = read;
      const { lastIndex } = log;
      send(state, { type: 'readIndexReply', from: id, to, term, readId, index, lastIndex });
    }
  }
}
