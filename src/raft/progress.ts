/**
 * Tracks the leader's replication progress for one peer, and limits the messages in flight to it.
 *
 * Within one leadership, `match` decreases only if the peer reports that it lost entries. Appends in flight are limited
 * by count and by bytes. A peer that does not answer is probed with one message at a time.
 */

import type { Limits, NodeId, SnapshotPosition } from './types.ts';

export interface SnapshotTransfer {
  readonly meta: SnapshotPosition;
  done: number;
  total: number;
  /** Whether the peer has all parts, so that only the message to install the snapshot is missing. */
  delivered: boolean;
  /** Whether the host is sending parts. False between a failure and the next attempt. */
  moving: boolean;
  idleTicks: number;
}

export class Progress {
  readonly id: NodeId;
  match = 0;
  next: number;
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /** While probing: a probe is in flight, so wait for its reply or for the reply to the next heartbeat. */
  paused = false;
  /** The highest commit index sent to the peer, so that a higher commit index can be sent without delay. */
  sentCommit = 0;
  /** The latest round of reads that this peer has confirmed. */
  ackedRound = 0;
  lastContactTick: number;
  snapshot: SnapshotTransfer | null = null;
  /** The id of the host's pending read of old entries for this peer, or null. */
  fetchId: number | null = null;
  /**
   * Set once the peer is removed from the configuration. It keeps getting entries until it knows that its removal is
   * committed, or until this tick.
   */
  departsAtTick: number | null = null;
  readonly inflights: Inflights;

  constructor(id: NodeId, next: number, tick: number, limits: Limits) {
    this.id = id;
    this.next = next;
    this.lastContactTick = tick;
    this.inflights = new Inflights(limits.inflightMessagesMax, limits.inflightBytesMax);
  }

  /** Records that the peer's log matches ours up to `index`. Returns false if that was already known. */
  matched(index: number): boolean {
    this.next = Math.max(this.next, index + 1);
    if (index <= this.match) return false;
    this.match = index;
    this.paused = false;
    return true;
  }

  toProbe(): void {
    this.#enter('probe', this.match + 1);
  }

  toReplicate(): void {
    this.#enter('replicate', this.match + 1);
  }

  toSnapshot(meta: SnapshotPosition, done: number): void {
    this.#enter('snapshot', meta.index + 1);
    this.snapshot = { meta, done, total: 0, delivered: false, moving: true, idleTicks: 0 };
  }

  /** Records that an append with the entries up to `last` is in flight. */
  sent(last: number, bytes: number): void {
    if (this.state === 'replicate') {
      this.next = last + 1;
      this.inflights.add(last, bytes);
    } else {
      this.paused = true;
    }
  }

  /** Whether entries may be sent now. */
  hasCapacity(): boolean {
    if (this.state === 'snapshot') return false;
    return this.state === 'probe' ? !this.paused : !this.inflights.full();
  }

  #enter(state: Progress['state'], next: number): void {
    this.state = state;
    this.next = next;
    this.paused = false;
    this.snapshot = null;
    this.fetchId = null;
    this.inflights.clear();
  }
}

/** The appends in flight to one peer, oldest first. */
export class Inflights {
  readonly #messagesMax: number;
  readonly #bytesMax: number;
  #queue: { readonly last: number; readonly bytes: number }[] = [];
  #bytes = 0;

  constructor(messagesMax: number, bytesMax: number) {
    this.#messagesMax = messagesMax;
    this.#bytesMax = bytesMax;
  }

  get messages(): number {
    return this.#queue.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Whether no more appends may be sent. One message may exceed the byte limit, because otherwise a large entry could
   * never be sent.
   */
  full(): boolean {
    return this.#queue.length >= this.#messagesMax || this.#bytes >= this.#bytesMax;
  }

  add(last: number, bytes: number): void {
    this.#queue.push({ last, bytes });
    this.#bytes += bytes;
  }

  /** Frees every append whose entries are all at or below `index`. */
  freeUpTo(index: number): void {
    let freed = 0;
    for (const append of this.#queue) {
      if (append.last > index) break;
      this.#bytes -= append.bytes;
      freed++;
    }
    if (freed > 0) this.#queue.splice(0, freed);
  }

  clear(): void {
    this.#queue = [];
    this.#bytes = 0;
  }
}
