/**
 * Replicates the log on the leader: appends, sends and commits entries (paper 5.3, 5.4).
 *
 * Entries are sent while they are still being written (thesis 10.2.1), in windows limited by count and bytes. An index
 * is committed only by counting the durable copies of an entry of the leader's own term.
 */

import { encodeConfState, isJoint, members } from './confchange.ts';
import { emit, send } from './emit.ts';
import { entryBytes } from './limits.ts';
import { Progress } from './progress.ts';
import { quorumIndex } from './quorum.ts';
import { config, configCommitted, type RaftState } from './state.ts';
import type { ConfState, Entry, EntryType, Ref } from './types.ts';

const NO_DATA = new Uint8Array(0);

/** Appends an entry to the leader's own log. The write is emitted at the end of the step. */
export function appendOwn(
  state: RaftState,
  type: EntryType,
  data: Uint8Array,
  ref: Ref | null,
): Entry {
  const entry: Entry = { term: state.term, index: state.log.lastIndex + 1, type, data };
  const bytes = entryBytes(entry);
  state.log.append([entry]);
  state.writes.appendEntries([entry]);
  state.proposals.push({ ref, index: entry.index, term: entry.term, bytes });
  state.uncommittedBytes += bytes;
  if (ref !== null) emit(state, { type: 'accepted', ref, term: entry.term, index: entry.index });
  return entry;
}

export function appendNoop(state: RaftState): void {
  appendOwn(state, 'noop', NO_DATA, null);
}

/** Appends a configuration, which is in force as soon as it is in the log (thesis 4.1). */
export function appendConfig(state: RaftState, confState: ConfState, ref: Ref | null): void {
  const { index } = appendOwn(state, 'config', encodeConfState(confState), ref);
  state.configs.push({ index, confState });
  syncPeers(state);
}

/**
 * Updates `peers` to match the current configuration. New members are probed. Removed members are kept for a while, so
 * that they learn of their removal.
 */
export function syncPeers(state: RaftState): void {
  const present = new Set(members(config(state)));
  for (const id of present) {
    const peer = state.peers.get(id);
    if (peer !== undefined) peer.departsAtTick = null;
    else if (id !== state.id) {
      state.peers.set(id, new Progress(id, state.log.lastIndex + 1, state.tick, state.limits));
    }
  }
  for (const peer of state.peers.values()) {
    if (!present.has(peer.id)) peer.departsAtTick ??= state.tick + 2 * state.electionTicks;
  }
}

/** Drops the removed members that know their removal is committed, or that had enough time to learn it. */
export function dropDeparted(state: RaftState): void {
  const { index } = state.configs.current;
  for (const peer of sortedPeers(state)) {
    if (peer.departsAtTick === null) continue;
    const hasCommit = configCommitted(state) && peer.match >= index && peer.sentCommit >= index;
    if (!hasCommit && state.tick < peer.departsAtTick) continue;
    if (peer.snapshot !== null) emit(state, { type: 'cancelSnapshot', to: peer.id });
    state.peers.delete(peer.id);
  }
}

/**
 * Sends each peer as many entries as its window allows. A new commit index is sent with them, or in an empty append.
 */
export function broadcastAppend(state: RaftState): void {
  for (const peer of sortedPeers(state)) sendAllowed(state, peer);
}

/** Sends everything that may be sent to `peer` now. */
export function sendAllowed(state: RaftState, peer: Progress): void {
  // A peer cannot commit beyond the entries that it was sent, so a higher commit index is no reason for another
  // message.
  const couldCommit = Math.min(state.commit, peer.next - 1);
  const commitIsNews = peer.state === 'replicate' && peer.sentCommit < couldCommit;
  let sent = sendAppend(state, peer, commitIsNews);
  while (sent && peer.state === 'replicate' && peer.next <= state.log.lastIndex) {
    sent = sendAppend(state, peer, false);
  }
}

/**
 * Sends one append, and returns whether it did. With `evenIfEmpty` it is sent even without entries, which makes a
 * lagging peer reveal its position.
 */
export function sendAppend(state: RaftState, peer: Progress, evenIfEmpty: boolean): boolean {
  if (peer.state === 'snapshot' || (peer.state === 'probe' && peer.paused)) return false;
  if (state.log.term(peer.next - 1) === undefined) {
    startSnapshot(state, peer);
    return false;
  }
  const entries = entriesFor(state, peer);
  if (entries.length === 0 && !evenIfEmpty && peer.state !== 'probe') return false;
  sendEntries(state, peer, entries);
  return true;
}

/** Probes a peer again with an empty append, because the entries of the first probe may already be on its disk. */
export function sendProbe(state: RaftState, peer: Progress): void {
  if (state.log.term(peer.next - 1) === undefined) startSnapshot(state, peer);
  else sendEntries(state, peer, []);
}

/** Sends old entries that the host has read, if they are still what this peer needs. */
export function sendFetched(state: RaftState, peer: Progress, entries: readonly Entry[]): void {
  peer.fetchId = null;
  // Check the entries from disk against the known terms, so that a bad read cannot spread to other members.
  if (entries.length === 0 || !state.log.agreesWith(peer.next, entries)) return;
  if (peer.state !== 'replicate' || peer.inflights.full()) return;
  // The log may have been compacted up to the first of these entries while the host was reading.
  if (state.log.term(peer.next - 1) === undefined) return startSnapshot(state, peer);
  sendEntries(state, peer, entries);
  sendAllowed(state, peer);
}

export function broadcastHeartbeat(state: RaftState): void {
  state.heartbeatElapsed = 0;
  for (const peer of sortedPeers(state)) {
    send(state, {
      type: 'heartbeat',
      from: state.id,
      to: peer.id,
      term: state.term,
      // Cap the commit index at `match`, because the peer's log may differ beyond that.
      commit: Math.min(peer.match, state.commit),
      round: state.round,
    });
  }
}

/**
 * Advances the commit index to what a quorum holds durably. Returns whether it advanced.
 *
 * Entries of earlier terms are never committed by counting copies, only by committing a later entry of this term (paper
 * 5.4.2, figure 8). The leader counts only what is on its own disk, and need not be part of the quorum.
 */
export function advanceCommit(state: RaftState): boolean {
  const reached = quorumIndex(config(state), (voter) => {
    // A removed voter may be gone from the list of peers while its removal is not committed yet.
    return voter === state.id ? state.log.durableIndex : (state.peers.get(voter)?.match ?? 0);
  });
  if (reached <= state.commit || state.log.term(reached) !== state.term) return false;
  state.commit = reached;
  let settled = 0;
  for (const { index, bytes } of state.proposals) {
    if (index > reached) break;
    state.uncommittedBytes -= bytes;
    settled++;
  }
  state.proposals.splice(0, settled);
  return true;
}

/** Whether another configuration change may start (thesis 4.1, and Ongaro's later correction). */
export function configSettled(state: RaftState): boolean {
  return configCommitted(state) && state.log.term(state.commit) === state.term;
}

/**
 * Whether the leader must leave a joint configuration now. With `autoLeave`, it is left as soon as it is committed
 * (thesis 4.3).
 */
export function mustLeaveJoint(state: RaftState): boolean {
  return isJoint(config(state)) && config(state).autoLeave && configSettled(state);
}

/** Whether `peer` has answered within the last election timeout. */
export function heardLately(state: RaftState, peer: Progress): boolean {
  return state.tick - peer.lastContactTick < state.electionTicks;
}

/** Returns the peers sorted by id, so that nothing depends on the order in which they were added. */
export function sortedPeers(state: RaftState): readonly Progress[] {
  return [...state.peers.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

function entriesFor(state: RaftState, peer: Progress): readonly Entry[] {
  if (!peer.hasCapacity() || peer.fetchId !== null) return [];
  const { lastIndex } = state.log;
  const held = state.log.slice(peer.next, lastIndex, state.limits.appendBytesMax);
  if (held !== undefined) return held;
  // A probe only asks where the logs agree, so it needs no entries from disk.
  if (peer.state === 'replicate') fetch(state, peer);
  return [];
}

function sendEntries(state: RaftState, peer: Progress, entries: readonly Entry[]): void {
  const prevIndex = peer.next - 1;
  const prevTerm = state.log.term(prevIndex);
  if (prevTerm === undefined) throw new Error(`raft: entry ${prevIndex} has no term in this log`);
  const lastSent = prevIndex + entries.length;
  send(state, {
    type: 'append',
    from: state.id,
    to: peer.id,
    term: state.term,
    prevIndex,
    prevTerm,
    entries,
    commit: state.commit,
  });
  peer.sentCommit = Math.max(peer.sentCommit, Math.min(state.commit, lastSent));
  const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
  if (entries.length > 0 || peer.state === 'probe') peer.sent(lastSent, bytes);
}

function fetch(state: RaftState, peer: Progress): void {
  peer.fetchId = ++state.lastFetchId;
  emit(state, {
    type: 'readEntries',
    id: peer.fetchId,
    from: peer.next,
    to: state.log.windowFirst - 1,
    bytesMax: state.limits.appendBytesMax,
  });
}

/** Sends the newest snapshot to a peer that needs entries which were compacted away (paper, section 7). */
function startSnapshot(state: RaftState, peer: Progress): void {
  const { snapshot, log } = state;
  if (snapshot === null || snapshot.index < log.compactedIndex) {
    throw new Error(`raft: the log was compacted to ${log.compactedIndex} without a snapshot`);
  }
  // Do not send to a peer that is down or removed, where the parts would only pile up.
  if (!heardLately(state, peer) || peer.departsAtTick !== null) return;
  peer.toSnapshot(snapshot, 0);
  emit(state, { type: 'sendSnapshot', to: peer.id, snapshot, resumeAt: 0 });
}
