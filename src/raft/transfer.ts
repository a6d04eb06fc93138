/**
 * Transfers leadership (thesis 3.10): on request, on shutdown, when the leader is removed, or when it stalls.
 *
 * Proposals are refused during a transfer, so that the target can catch up. If no other leader is elected within one
 * election timeout, the leader resumes its work.
 */

import { reject, send } from './emit.ts';
import type { Progress } from './progress.ts';
import { heardLately, sendAppend, sortedPeers } from './replication.ts';
import { becomeFollower, settleTransfer } from './roles.ts';
import { config, type RaftState } from './state.ts';
import type { NodeId, Ref } from './types.ts';

export function startTransfer(state: RaftState, ref: Ref, to: NodeId | undefined): void {
  if (state.role !== 'leader') return reject(state, ref, 'not-leader');
  if (state.transfer !== null) return reject(state, ref, 'transferring');
  const wanted = candidates(state).filter((peer) => to === undefined || peer.id === to);
  const target = furthest(wanted);
  if (target === undefined) return reject(state, ref, 'no-target');
  state.transfer = { ref, to: target.id, startTick: state.tick, timeoutNowSent: false };
  sendAppend(state, target, true);
  continueTransfer(state, target);
}

/** Sends `timeoutNow` to the target as soon as the target has all entries. */
export function continueTransfer(state: RaftState, peer: Progress): void {
  const { transfer } = state;
  if (transfer === null || transfer.to !== peer.id || transfer.timeoutNowSent) return;
  if (peer.match < state.log.lastIndex) return;
  transfer.timeoutNowSent = true;
  sendTimeoutNow(state, peer);
}

/** Ends a transfer that has taken too long, or whose target is no longer a voter. */
export function checkTransfer(state: RaftState): void {
  const { transfer } = state;
  if (transfer === null) return;
  const waited = state.tick - transfer.startTick;
  const gone = state.role === 'leader' && !config(state).voters.includes(transfer.to);
  // A leader that has stepped down waits longer, to learn who the new leader is.
  const patience = state.role === 'leader' ? state.electionTicks : 2 * state.electionTicks;
  if (gone || waited >= patience) settleTransfer(state, null);
}

/** Steps down at once, and asks the most up-to-date peer, if there is one, to start an election. */
export function giveUpLeadership(state: RaftState): void {
  const successor = furthest(candidates(state));
  if (successor !== undefined) sendTimeoutNow(state, successor);
  becomeFollower(state, state.term, null);
}

function sendTimeoutNow(state: RaftState, peer: Progress): void {
  send(state, { type: 'timeoutNow', from: state.id, to: peer.id, term: state.term });
}

/** Returns the peers that are voters in the new configuration and have answered within an election timeout. */
function candidates(state: RaftState): readonly Progress[] {
  const { voters } = config(state);
  return sortedPeers(state).filter((peer) => {
    return voters.includes(peer.id) && heardLately(state, peer);
  });
}

function furthest(peers: readonly Progress[]): Progress | undefined {
  return peers.reduce<Progress | undefined>((best, peer) => {
    return best === undefined || peer.match > best.match ? peer : best;
  }, undefined);
}
