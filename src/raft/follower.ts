/**
 * Receives the log from a leader: entries, the commit index and snapshots (paper 5.3, section 7).
 *
 * A follower never drops anything that the leader may rely on. It truncates only conflicting entries and never
 * committed entries, and it acknowledges entries only once they are durable.
 */

import { decodeConfState } from './confchange.ts';
import { emit, send, sendWhenDurable } from './emit.ts';
import type { RaftState } from './state.ts';
import type { Append, AppendReply, Entry, Heartbeat, NodeId, SnapshotReady } from './types.ts';

/**
 * Thrown when the leader has a different entry at an index that this node has committed. Raft rules that out as long as
 * every member keeps what it acknowledged. So some member did not: its disk lost synced writes, or its files were
 * restored from an older copy. Whichever log is right, continuing would hide the loss.
 */
export class CommittedConflict extends Error {
  readonly code = 'committed-conflict';
}

export function onAppend(state: RaftState, append: Append): void {
  const { from: to, prevIndex, prevTerm, entries } = append;
  refuseToUncommit(state, append);
  // Entries covered by a snapshot are committed and their terms are gone, so there is nothing to compare.
  const isCovered = prevIndex < state.log.compactedIndex;
  if (!isCovered && !state.log.matches(prevIndex, prevTerm)) return refuse(state, append);
  const firstNew = entries.findIndex((entry) => {
    return entry.index > state.commit && !state.log.matches(entry.index, entry.term);
  });
  if (firstNew !== -1) take(state, entries.slice(firstNew));
  // Acknowledge only as far as this message proves the logs equal, even if more is committed here. A leader that lacks
  // committed entries must never be told that this node's log matches its own.
  const lastNew = prevIndex + entries.length;
  // Commit no further than this message's last entry, because beyond it our log may differ from the leader's.
  commitTo(state, Math.min(append.commit, lastNew));
  accept(state, to, lastNew);
}

export function onHeartbeat(state: RaftState, heartbeat: Heartbeat): void {
  commitTo(state, Math.min(heartbeat.commit, state.log.lastIndex));
  const { from: to, round } = heartbeat;
  send(state, { type: 'heartbeatReply', from: state.id, to, term: state.term, round });
}

/**
 * Installs a snapshot whose content the host has already received. The log restarts after it, unless the log already
 * holds the snapshot's last entry.
 */
export function onSnapshot(state: RaftState, { from, snapshot }: SnapshotReady): void {
  refuseAnother(state, snapshot, 'a snapshot');
  if (snapshot.index <= state.commit) return accept(state, from, snapshot.index);
  if (state.log.matches(snapshot.index, snapshot.term)) {
    commitTo(state, snapshot.index);
    return accept(state, from, snapshot.index);
  }
  state.log.resetTo(snapshot);
  state.writes.restartAfter(snapshot);
  state.configs.resetTo(snapshot.config);
  state.commit = snapshot.index;
  state.snapshot = snapshot;
  state.install = snapshot;
  state.fetchId = null;
  accept(state, from, snapshot.index);
}

/** Marks a damaged node as healed once it holds everything that the leader held after the damage was found. */
export function checkHealed(state: RaftState): void {
  const { damaged, healGoal, term, commit, log } = state;
  if (!damaged || healGoal === null || healGoal.term !== term) return;
  if (commit < healGoal.index || log.durableIndex < healGoal.index) return;
  state.damaged = false;
  emit(state, { type: 'healed' });
}

/** Throws if an append contradicts this node's log at or below the commit index. */
function refuseToUncommit(state: RaftState, { prevIndex, prevTerm, entries }: Append): void {
  refuseAnother(state, { index: prevIndex, term: prevTerm }, 'an entry');
  for (const entry of entries) {
    if (entry.index > state.commit) return;
    refuseAnother(state, entry, 'an entry');
  }
}

/**
 * Throws if the leader has a different term at a committed index. Leader completeness rules that out, and continuing
 * would lose data.
 */
function refuseAnother(
  { commit, leader, log, term }: RaftState,
  position: { readonly index: number; readonly term: number },
  what: string,
): void {
  const own = log.term(position.index);
  if (position.index > commit || own === undefined || own === position.term) return;
  throw new CommittedConflict(
    `the leader ${leader} of term ${term} has ${what} of term ${position.term} at index ${position.index}, ` +
      `where this node has a committed entry of term ${own} (committed up to ${commit}): ` +
      'a member has lost entries that it acknowledged',
  );
}

function take(state: RaftState, entries: readonly Entry[]): void {
  const [first] = entries;
  if (first === undefined) return;
  if (first.index <= state.log.lastIndex) {
    state.log.truncateFrom(first.index);
    state.writes.truncateFrom(first.index);
    state.configs.truncateFrom(first.index);
  }
  state.log.append(entries);
  state.writes.appendEntries(entries);
  for (const entry of entries) {
    if (entry.type !== 'config') continue;
    state.configs.push({ index: entry.index, confState: decodeConfState(entry.data) });
  }
}

function commitTo(state: RaftState, index: number): void {
  state.commit = Math.max(state.commit, index);
}

function accept(state: RaftState, to: NodeId, index: number): void {
  const reply = answer(state, to, { ok: true, index, hintIndex: 0, hintTerm: 0, lost: false });
  if (index <= state.log.durableIndex) send(state, reply);
  else sendWhenDurable(state, reply);
}

/** Rejects an append, with a hint that lets the leader skip the whole run of conflicting entries (paper 5.3). */
function refuse(state: RaftState, { from, prevIndex, prevTerm }: Append): void {
  const hintIndex = state.log.lastIndexWithin(prevIndex, prevTerm);
  // Terms before the start of the log are unknown, so send 0. That is below every term of the leader, which then
  // continues from the hinted index.
  const hintTerm = state.log.term(hintIndex) ?? 0;
  const lost = state.damaged;
  send(state, answer(state, from, { ok: false, index: prevIndex, hintIndex, hintTerm, lost }));
}

type AnswerBody = Omit<AppendReply, 'type' | 'from' | 'to' | 'term'>;

function answer(state: RaftState, to: NodeId, fields: AnswerBody): AppendReply {
  return { type: 'appendReply', from: state.id, to, term: state.term, ...fields };
}
