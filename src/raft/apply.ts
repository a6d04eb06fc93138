/**
 * Hands committed entries to the state machine, one batch at a time.
 *
 * Entries are emitted in order, once, and only when they are committed and on this node's disk. At most
 * `applyInflightBytesMax` bytes are emitted but not yet applied, so a slow state machine does not make memory grow.
 */

import { emit } from './emit.ts';
import { entryBytes } from './limits.ts';
import type { RaftState } from './state.ts';
import type { Entry } from './types.ts';

/** A `fetchId` that no read has. It means that the last read failed, and is repeated on the next tick. */
const FETCH_AGAIN = 0;

export function emitCommitted(state: RaftState): void {
  emitSnapshot(state);
  if (state.install !== null) return;
  const upTo = Math.min(state.commit, state.log.durableIndex);
  while (state.applying < upTo && state.fetchId === null && hasCapacity(state)) {
    const from = state.applying + 1;
    const entries = state.log.slice(from, upTo, state.limits.applyBytesMax);
    if (entries === undefined) return fetch(state, from, upTo);
    emitBatch(state, entries);
  }
}

/** Emits old entries that the host has read from disk. */
export function emitFetched(state: RaftState, entries: readonly Entry[]): void {
  const last = entries.at(-1);
  const usable = last !== undefined && last.index <= state.commit;
  if (usable && state.log.agreesWith(state.applying + 1, entries)) {
    state.fetchId = null;
    emitBatch(state, entries);
  } else {
    state.fetchId = FETCH_AGAIN;
  }
}

/** Allows a failed read to be requested again. Called on every tick, so that retries do not form a tight loop. */
export function retryFetch(state: RaftState): void {
  if (state.fetchId === FETCH_AGAIN) state.fetchId = null;
}

export function onApplied(state: RaftState, index: number): void {
  if (index > state.applying) {
    throw new Error(`raft: ${index} was applied, but only ${state.applying} was emitted`);
  }
  state.applied = Math.max(state.applied, index);
  state.applyInflight = state.applyInflight.filter((handed) => handed.last > index);
  evictDone(state);
}

/**
 * Evicts entries that are applied and replicated. Entries that stay in memory for seconds reach V8's old generation,
 * and every 64 MB of them triggers a full collection. A peer that still needs such an entry gets it from disk.
 */
function evictDone({ applied, limits, log, peers }: RaftState): void {
  let upTo = applied;
  for (const peer of peers.values()) {
    if (peer.state === 'replicate') upTo = Math.min(upTo, peer.match);
  }
  log.shrinkWindow(limits.doneBytesMax, upTo);
}

function emitSnapshot(state: RaftState): void {
  const { install } = state;
  if (install === null || state.log.durableIndex < install.index) return;
  state.install = null;
  state.applying = install.index;
  emit(state, { type: 'installSnapshot', snapshot: install });
}

function emitBatch(state: RaftState, entries: readonly Entry[]): void {
  const last = entries.at(-1)?.index ?? state.applying;
  const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
  state.applying = last;
  state.applyInflight.push({ last, bytes });
  emit(state, { type: 'apply', entries });
}

function hasCapacity(state: RaftState): boolean {
  const handed = state.applyInflight.reduce((sum, batch) => sum + batch.bytes, 0);
  return handed < state.limits.applyInflightBytesMax;
}

function fetch(state: RaftState, from: number, upTo: number): void {
  state.fetchId = ++state.lastFetchId;
  emit(state, {
    type: 'readEntries',
    id: state.fetchId,
    from,
    to: Math.min(upTo, state.log.windowFirst - 1),
    bytesMax: state.limits.applyBytesMax,
  });
}
