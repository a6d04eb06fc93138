/**
 * Runs membership changes on the leader, and handles what follows from each advance of the commit index.
 *
 * Guarantees:
 * - Only one change is in progress at a time, and it applies only to the configuration that the requester saw
 *   (compare-and-set).
 * - Joint configurations are left, and learners promoted, without further requests.
 * - A leader that is not a voter in the committed configuration steps down (paper, section 6).
 */

import { changeConfig, isJoint, isVoter, leaveJoint } from './confchange.ts';
import { reject } from './emit.ts';
import { startRound } from './reads.ts';
import {
  advanceCommit,
  appendConfig,
  broadcastAppend,
  configSettled,
  heardLately,
  mustLeaveJoint,
} from './replication.ts';
import { config, configCommitted, type RaftState } from './state.ts';
import { giveUpLeadership } from './transfer.ts';
import type { ConfChange, Ref } from './types.ts';

export function proposeChange(
  state: RaftState,
  ref: Ref,
  changes: readonly ConfChange[],
  expectedIndex: number,
  leave: 'auto' | 'explicit',
): void {
  if (state.role !== 'leader') return reject(state, ref, 'not-leader');
  if (state.transfer !== null) return reject(state, ref, 'transferring');
  const { index } = state.configs.current;
  if (expectedIndex !== index) {
    const detail = `made for the configuration of index ${expectedIndex}, but ${index} is in force`;
    return reject(state, ref, 'config-mismatch', detail);
  }
  if (!configSettled(state)) return reject(state, ref, 'config-pending');
  const result = changeConfig(config(state), changes, leave);
  if (!result.ok) return reject(state, ref, 'config-invalid', result.detail);
  appendConfig(state, result.confState, ref);
  broadcastAppend(state);
  commitReached(state);
}

/** Promotes the learners that have caught up (thesis 4.2.1, measured by lag instead of rounds). */
export function promoteLearners(state: RaftState): void {
  const current = config(state);
  if (current.promote.length === 0 || isJoint(current) || !configSettled(state)) return;
  if (state.transfer !== null) return;
  const ready = current.promote.filter((learner) => {
    const peer = state.peers.get(learner);
    return (
      peer?.state === 'replicate' &&
      heardLately(state, peer) &&
      state.log.lastIndex - peer.match <= state.limits.promoteLagMax
    );
  });
  const changes = ready.map((node) => ({ op: 'voter', node }) as const);
  const result = changeConfig(current, changes, 'auto');
  if (!result.ok) return;
  appendConfig(state, result.confState, null);
  broadcastAppend(state);
  commitReached(state);
}

/**
 * Commits what a quorum holds, and does the work that waited for the commit. Call whenever entries have become durable
 * on any member. Returns whether the commit index advanced.
 */
export function commitReached(state: RaftState): boolean {
  let moved = false;
  while (state.role === 'leader' && advanceCommit(state)) {
    moved = true;
    if (mustLeaveJoint(state)) appendConfig(state, leaveJoint(config(state)), null);
    broadcastAppend(state);
    if (state.rounds.length === 0) startRound(state);
    if (configCommitted(state) && !isVoter(config(state), state.id)) giveUpLeadership(state);
  }
  return moved;
}
