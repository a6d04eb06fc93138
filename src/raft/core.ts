/**
 * The Raft core: one synchronous `step(input) → effects`, in the manner of etcd/raft.
 *
 * The same inputs in the same order give exactly the same effects. The core has no promises, timers, clocks, entropy or
 * I/O. The host, which is the node or the simulator, owns all of these. This module only dispatches inputs to the other
 * modules of this folder, which hold the protocol's rules.
 */

import { emitCommitted, emitFetched, onApplied, retryFetch } from './apply.ts';
import {
  countOwnVote,
  hasRecentLeader,
  onLeaderUnreachable,
  onPreVote,
  onPreVoteReply,
  onTimeoutNow,
  onVote,
  onVoteReply,
  startPreVote,
} from './election.ts';
import { announce, emit, flush, reject, send, type LastAnnounced } from './emit.ts';
import { checkHealed, onAppend, onHeartbeat, onSnapshot } from './follower.ts';
import { faultOf } from './guard.ts';
import {
  onAppendReply,
  onHeartbeatReply,
  onReadIndex,
  onSnapshotProgress,
  onSnapshotSent,
  onUnreachable,
  tickLeader,
} from './leader.ts';
import { ENTRY_OVERHEAD_BYTES } from './limits.ts';
import { commitReached, proposeChange } from './membership.ts';
import { addRead, askForHealGoal, askLeader, expireReadIndex, onReadIndexReply } from './reads.ts';
import { appendOwn, broadcastAppend, sendFetched } from './replication.ts';
import { becomeFollower, isSoleVoter, mayCampaign } from './roles.ts';
import { restore, snapshotIndex, type RaftState } from './state.ts';
import { statusOf } from './status.ts';
import { checkTransfer, giveUpLeadership, startTransfer } from './transfer.ts';
import type {
  Append,
  Effect,
  Entry,
  Heartbeat,
  Input,
  Message,
  Raft,
  RaftOptions,
  Ref,
  Restored,
  SnapshotReady,
} from './types.ts';

/** Creates a core. Throws if the options are unsafe or the restored state is inconsistent. */
export function createRaft(options: RaftOptions, restored: Restored): Raft {
  return raftOn(restore(options, restored));
}

/** Creates a core on a state that the caller can inspect. The exhaustive search in the tests needs that. */
export function raftOn(state: RaftState): Raft {
  const last: LastAnnounced = {
    role: state.role,
    term: state.term,
    leader: state.leader,
    config: state.configs.current.confState,
  };
  return {
    step: (input) => step(state, last, input),
    status: () => statusOf(state),
    configAt: (index) => state.configs.at(index),
  };
}

function step(state: RaftState, last: LastAnnounced, input: Input): readonly Effect[] {
  state.effects = [];
  receive(state, input);
  flush(state, input.type === 'tick');
  emitCommitted(state);
  checkHealed(state);
  return announce(state, last);
}

function receive(state: RaftState, input: Input): void {
  switch (input.type) {
    case 'tick':
      return onTick(state);
    case 'message':
      return onMessage(state, input.message);
    case 'propose':
      return onPropose(state, input.ref, input.data);
    case 'readIndex':
      if (state.role === 'leader') return addRead(state, { from: 'self', ref: input.ref });
      return askLeader(state, input.ref, input.timeoutTicks);
    case 'transfer':
      return startTransfer(state, input.ref, input.to);
    case 'confChange': {
      const { ref, changes, expectedIndex, leave } = input;
      return proposeChange(state, ref, changes, expectedIndex, leave ?? 'auto');
    }
    case 'persisted':
      return onPersisted(state, input.id);
    case 'applied':
      return onApplied(state, input.index);
    case 'entriesRead':
      return onEntriesRead(state, input.id, input.entries);
    case 'snapshotTaken':
      return onSnapshotTaken(state, input.index);
    case 'compacted':
      return onCompacted(state, input.index);
    case 'snapshotProgress':
      return onSnapshotProgress(state, input);
    case 'snapshotSent':
      return onSnapshotSent(state, input.to, input.index, input.ok);
    case 'unreachable':
      onLeaderUnreachable(state, input.to);
      return onUnreachable(state, input.to);
    case 'rolledBack':
      return onRolledBack(state, input.term);
    case 'stalled':
      state.stalledByHost = true;
      if (state.role === 'leader' && !isSoleVoter(state)) giveUpLeadership(state);
      return;
    case 'recovered':
      state.stalledByHost = false;
      return;
  }
}

function onTick(state: RaftState): void {
  state.tick++;
  retryFetch(state);
  if (state.role === 'leader') return tickLeader(state);
  state.electionElapsed++;
  expireReadIndex(state);
  checkTransfer(state);
  askForHealGoal(state);
  // A sole voter need not wait for the election timeout, because its election only takes a write to disk.
  const alone = isSoleVoter(state) && state.role === 'follower';
  const due = alone || state.electionElapsed >= state.electionTimeout;
  if (!due) return;
  if (mayCampaign(state)) startPreVote(state);
  // A node that cannot campaign, such as a learner or a removed member, still forgets its leader after the timeout.
  else if (state.leader !== null) becomeFollower(state, state.term, null);
}

/**
 * Handles a message. Terms are compared first (paper 5.1), with exceptions for pre-votes and for voters that have a
 * recent leader.
 */
function onMessage(state: RaftState, message: Message): void {
  if (message.to !== state.id) {
    throw new Error(`raft: ${state.id} was given a message to ${message.to}`);
  }
  const fault = faultOf(state, message);
  if (fault !== null) return emit(state, { type: 'refused', message, ...fault });
  if (message.term < state.term) return onOldTerm(state, message);
  if (message.term > state.term) {
    if (isElection(message) && hasRecentLeader(state)) return;
    if (!isAboutFuture(message)) {
      becomeFollower(state, message.term, isFromLeader(message) ? message.from : null);
    }
  }
  dispatch(state, message);
}

function dispatch(state: RaftState, message: Message): void {
  switch (message.type) {
    case 'preVote':
      return onPreVote(state, message);
    case 'vote':
      return onVote(state, message);
    case 'preVoteReply':
      return onPreVoteReply(state, message);
    case 'voteReply':
      return onVoteReply(state, message);
    case 'append':
      followLeader(state, message);
      return onAppend(state, message);
    case 'heartbeat':
      followLeader(state, message);
      return onHeartbeat(state, message);
    case 'snapshot':
      followLeader(state, message);
      return onSnapshot(state, message);
    case 'appendReply':
      if (state.role === 'leader') onAppendReply(state, message);
      return;
    case 'heartbeatReply':
      if (state.role === 'leader') onHeartbeatReply(state, message);
      return;
    case 'readIndex':
      if (state.role === 'leader') onReadIndex(state, message);
      return;
    case 'readIndexReply':
      return onReadIndexReply(state, message);
    case 'timeoutNow':
      // Ignore `timeoutNow` from any node but the leader, because it is late or forged.
      if (message.from === state.leader) onTimeoutNow(state);
      return;
  }
}

function onPropose(state: RaftState, ref: Ref, data: Uint8Array): void {
  const { limits } = state;
  const bytes = data.length + ENTRY_OVERHEAD_BYTES;
  if (state.role !== 'leader') return reject(state, ref, 'not-leader');
  if (state.transfer !== null) return reject(state, ref, 'transferring');
  if (bytes > limits.entryBytesMax) return reject(state, ref, 'too-large');
  // If nothing is uncommitted, accept an entry even over the limit. Otherwise it could never be accepted.
  if (state.uncommittedBytes > 0 && state.uncommittedBytes + bytes > limits.uncommittedBytesMax) {
    return reject(state, ref, 'overloaded');
  }
  appendOwn(state, 'command', data, ref);
  broadcastAppend(state);
}

function onPersisted(state: RaftState, id: number): void {
  const released = state.writes.acknowledge(id, state.log);
  // Drop messages of an older term. What they promised may have been withdrawn since, and no node waits for them.
  state.outbox.push(...released.filter((message) => message.term === state.term));
  countOwnVote(state);
  commitReached(state);
}

function onEntriesRead(state: RaftState, id: number, entries: readonly Entry[]): void {
  if (state.fetchId === id) return emitFetched(state, entries);
  for (const peer of state.peers.values()) {
    if (peer.fetchId === id) sendFetched(state, peer, entries);
  }
}

function onSnapshotTaken(state: RaftState, index: number): void {
  // A newer snapshot may have arrived from the leader while the host was taking this snapshot.
  if (index <= snapshotIndex(state)) return;
  const term = state.log.term(index);
  if (term === undefined || index > state.applied) {
    throw new Error(`raft: no snapshot can be at ${index}; applied is ${state.applied}`);
  }
  state.snapshot = { index, term, config: state.configs.at(index) };
  state.configs.trimTo(index);
}

function onCompacted(state: RaftState, index: number): void {
  if (index > snapshotIndex(state)) {
    throw new Error(`raft: the log was dropped up to ${index}, which no snapshot covers`);
  }
  if (index > state.log.compactedIndex) state.log.compact(index);
}

/**
 * Answers a message of an older term with the current term. Otherwise the node that sent it could wait forever for a
 * leader that cannot reach it.
 */
function onOldTerm(state: RaftState, message: Message): void {
  const { id: from, term } = state;
  const { from: to } = message;
  if (isFromLeader(message)) {
    send(state, { type: 'heartbeatReply', from, to, term, round: 0 });
  } else if (message.type === 'preVote') {
    send(state, { type: 'preVoteReply', from, to, term, granted: false });
  }
}

/**
 * Marks this node as damaged, whatever its disk holds. It may have voted for any candidate in `term`, so it never votes
 * in that term again, even after it has healed.
 */
function onRolledBack(state: RaftState, term: number): void {
  state.damaged = true;
  state.healGoal = null;
  if (state.role !== 'follower' || term > state.term) {
    becomeFollower(state, Math.max(term, state.term), null);
  }
  if (state.term === term) state.vote ??= state.id;
}

function followLeader(state: RaftState, { from }: Message): void {
  if (state.role !== 'follower' || state.leader !== from) becomeFollower(state, state.term, from);
  state.electionElapsed = 0;
}

function isFromLeader(message: Message): message is Append | Heartbeat | SnapshotReady {
  return message.type === 'append' || message.type === 'heartbeat' || message.type === 'snapshot';
}

/**
 * Whether a message asks for an election that a healthy leader is protected from. That excludes a transfer, which the
 * leader itself requested.
 */
function isElection(message: Message): boolean {
  return message.type === 'preVote' || (message.type === 'vote' && !message.transfer);
}

/** Whether a message names a term that does not exist yet, as a pre-vote and its grant do. */
function isAboutFuture(message: Message): boolean {
  return message.type === 'preVote' || (message.type === 'preVoteReply' && message.granted);
}
