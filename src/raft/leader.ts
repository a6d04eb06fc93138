/**
 * Handles a leader's ticks, and the replies of its peers.
 *
 * A leader steps down if no quorum has answered it for one election timeout. That stops its heartbeats, so a majority
 * behind a partial partition is free to elect a new leader (thesis 6.2).
 */

import { emit, send } from './emit.ts';
import { commitReached, promoteLearners } from './membership.ts';
import type { Progress } from './progress.ts';
import { quorumHolds } from './quorum.ts';
import { addRead, confirmReads, startRound } from './reads.ts';
import {
  broadcastHeartbeat,
  dropDeparted,
  heardLately,
  sendAllowed,
  sendAppend,
  sendProbe,
  sortedPeers,
} from './replication.ts';
import { becomeFollower, isSoleVoter } from './roles.ts';
import { config, isStalled, type RaftState } from './state.ts';
import { checkTransfer, continueTransfer, giveUpLeadership } from './transfer.ts';
import type {
  AppendReply,
  HeartbeatReply,
  NodeId,
  ReadIndexAsk,
  SnapshotPosition,
} from './types.ts';

export function tickLeader(state: RaftState): void {
  if (!hasQuorum(state)) return becomeFollower(state, state.term, null);
  if (isStalled(state) && !isSoleVoter(state)) return giveUpLeadership(state);
  checkTransfer(state);
  dropDeparted(state);
  for (const peer of sortedPeers(state)) tickSnapshot(state, peer);
  // Check on every tick and not with the heartbeats, because under load each commit postpones the next heartbeat.
  promoteLearners(state);
  state.heartbeatElapsed++;
  if (state.heartbeatElapsed < state.heartbeatTicks) return;
  if (!startRound(state)) broadcastHeartbeat(state);
}

export function onAppendReply(state: RaftState, reply: AppendReply): void {
  const peer = contacted(state, reply.from);
  if (peer === undefined) return;
  if (!reply.ok) return onRefused(state, peer, reply);
  const news = peer.matched(reply.index);
  peer.inflights.freeUpTo(reply.index);
  if (peer.state === 'snapshot') leaveSnapshot(state, peer);
  else if (peer.state === 'probe') peer.toReplicate();
  if (news) commitReached(state);
  if (state.role !== 'leader') return;
  sendAllowed(state, peer);
  continueTransfer(state, peer);
}

export function onHeartbeatReply(state: RaftState, reply: HeartbeatReply): void {
  const peer = contacted(state, reply.from);
  if (peer === undefined) return;
  peer.ackedRound = Math.max(peer.ackedRound, reply.round);
  // A reply shows that the link works, so resend: unacknowledged entries may have been lost.
  peer.paused = false;
  const { snapshot } = peer;
  if (snapshot?.delivered === true) sendInstall(state, peer.id, snapshot.meta);
  else if (peer.state === 'probe') sendProbe(state, peer);
  else if (peer.match < state.log.lastIndex) sendAppend(state, peer, true);
  confirmReads(state);
}

export function onReadIndex(state: RaftState, ask: ReadIndexAsk): void {
  addRead(state, { from: 'peer', node: ask.from, readId: ask.readId });
}

export function onUnreachable(state: RaftState, to: NodeId): void {
  const peer = state.peers.get(to);
  // The optimistically sent entries are probably lost. Probe for the peer's position before sending more.
  if (peer?.state === 'replicate') peer.toProbe();
}

export function onSnapshotProgress(
  state: RaftState,
  report: {
    readonly to: NodeId;
    readonly index: number;
    readonly done: number;
    readonly total: number;
  },
): void {
  const transfer = state.peers.get(report.to)?.snapshot;
  if (transfer?.meta.index !== report.index) return;
  if (report.done > transfer.done) transfer.idleTicks = 0;
  transfer.done = Math.max(transfer.done, report.done);
  transfer.total = report.total;
}

export function onSnapshotSent(state: RaftState, to: NodeId, index: number, ok: boolean): void {
  const peer = state.peers.get(to);
  const transfer = peer?.snapshot;
  if (transfer?.meta.index !== index) return;
  transfer.idleTicks = 0;
  transfer.moving = false;
  transfer.delivered = ok;
  if (ok) sendInstall(state, to, transfer.meta);
}

/** Whether a quorum has answered within the last election timeout (check-quorum). */
function hasQuorum(state: RaftState): boolean {
  return quorumHolds(config(state), (voter) => {
    const peer = state.peers.get(voter);
    if (voter === state.id) return true;
    return peer !== undefined && heardLately(state, peer);
  });
}

function contacted(state: RaftState, from: NodeId): Progress | undefined {
  const peer = state.peers.get(from);
  if (peer !== undefined) peer.lastContactTick = state.tick;
  return peer;
}

function onRefused(state: RaftState, peer: Progress, reply: AppendReply): void {
  // The peer rejects an index that it has acknowledged, so its disk was restored from an older copy. If this is just a
  // late reply, `match` becomes lower than necessary. That is always safe, and the next probe corrects it.
  const isAgainstItsWord =
    peer.state === 'probe' && reply.index === peer.match && peer.next - 1 === reply.index;
  if ((reply.lost || isAgainstItsWord) && reply.hintIndex < peer.match) {
    peer.match = reply.hintIndex;
    peer.toProbe();
  } else if (reply.index <= peer.match || peer.state === 'snapshot') {
    // Ignore a late rejection. Answering it would start an endless exchange.
    return;
  } else if (peer.state === 'replicate') {
    peer.toProbe();
  } else if (peer.next - 1 !== reply.index) {
    return;
  }
  const agreesAt = state.log.lastIndexWithin(reply.hintIndex, reply.hintTerm);
  peer.next = Math.max(Math.min(reply.index, agreesAt + 1), peer.match + 1);
  peer.paused = false;
  sendAppend(state, peer, true);
}

/** Ends a peer's snapshot state once it has caught up to the start of the log, through the snapshot or otherwise. */
function leaveSnapshot(state: RaftState, peer: Progress): void {
  const { snapshot } = peer;
  if (peer.match >= state.log.compactedIndex) {
    if (snapshot?.delivered === false) emit(state, { type: 'cancelSnapshot', to: peer.id });
    peer.toReplicate();
  } else if (snapshot !== null && peer.match >= snapshot.meta.index) {
    // The snapshot is installed, but the log was compacted past it meanwhile. Probing leads to the next snapshot.
    peer.toProbe();
  }
}

/** Resumes a snapshot transfer that was interrupted or makes no progress. */
function tickSnapshot(state: RaftState, peer: Progress): void {
  const transfer = peer.snapshot;
  if (transfer === null) return;
  transfer.idleTicks++;
  const patience =
    transfer.moving || transfer.delivered ? state.limits.snapshotStallTicks : state.electionTicks;
  if (transfer.idleTicks < patience || !heardLately(state, peer)) return;
  const stillUseful = transfer.meta.index >= state.log.compactedIndex;
  const meta = stillUseful ? transfer.meta : state.snapshot;
  if (meta === null) return;
  // If the snapshot was delivered but never installed, its parts must have been lost, so start from the beginning.
  const resumeAt = stillUseful && !transfer.delivered ? transfer.done : 0;
  peer.toSnapshot(meta, resumeAt);
  emit(state, { type: 'sendSnapshot', to: peer.id, snapshot: meta, resumeAt });
}

function sendInstall(state: RaftState, to: NodeId, snapshot: SnapshotPosition): void {
  send(state, { type: 'snapshot', from: state.id, to, term: state.term, snapshot });
}
