/**
 * The transfer of snapshots between members: the leader offers one, the other member requests the
 * chunks that it lacks until it has all, and reports this.
 *
 * Promise: only missing chunks are sent; received chunks are not sent again after an interruption
 * or a change of the leader; nothing is installed before every chunk is verified and durable.
 */

import { ENTRY_BYTES_MAX } from '../../../log/entry.ts';
import { isLaterEpoch } from '../../../log/epoch.ts';
import { UnusableSnapshot } from '../../../projections/tables/snapshot-pages.ts';
import type { State } from '../../../projections/state.ts';
import type { Input } from '../../../raft/types.ts';
import type { Logger } from '../../ports/system.ts';
import type { IncomingSnapshot, Manifest, SnapshotStore } from '../../ports/snapshots.ts';
import type { Frame } from '../consensus/wire.ts';

export interface CatchUpModules {
  readonly clusterId: string;
  readonly logger: Logger;
  readonly snapshots: SnapshotStore;
  readonly send: (to: string, frame: Frame) => void;
  /** Gives the core an input. */
  readonly step: (input: Input) => void;
  readonly appliedIndex: () => number;
  readonly heapPercent: () => number | null;
  /** The snapshot at `index`, which another member needs, cannot be read here. */
  readonly onUnreadable: (index: number) => void;
  readonly onFailure: (error: Error) => void;
}

/** A snapshot that is here, verified and durable. */
export interface ReceivedSnapshot {
  readonly manifest: Manifest;
  /** A function that reads it, if it may not fit beside the old one. Null once it is installed. */
  readonly state: State | (() => Promise<State>) | null;
}

interface Arriving {
  from: string;
  readonly incoming: IncomingSnapshot;
  /** When chunks were last asked for, in ticks. */
  askedAtTick: number;
  isBusy: boolean;
}

/** A chunk that is too large for one frame, such as that of a notification about a large group. */
interface LargeChunk {
  readonly hash: string;
  readonly bytes: Uint8Array;
}

/** More than a member can encode. */
const CHUNK_BYTES_MAX = 2 ** 32 - 1;
/** A leader keeps a large chunk in memory for this time after a request for it. */
const KEEP_TICKS = 50;

/** Chunks asked for at once, and the bytes after which an answer is cut short. */
const CHUNKS_PER_ASK = 512;
const ANSWER_BYTES = 1024 * 1024;
/**
 * Chunks that are read at once: at first, while their size is unknown, and at most. Each round of reads takes a turn of the
 * event loop, and on a busy machine a turn takes tens of milliseconds.
 */
const READS_AT_ONCE = { first: 4, max: 32 } as const;
/** The request is repeated after this time without an answer. */
const ASK_AGAIN_TICKS = 5;
/** A heap that is less full can hold any state that members with the same heap accept. */
const BOTH_STATES_PERCENT = 10;

export class CatchUp {
  readonly #modules: CatchUpModules;
  #arriving: Arriving | null = null;
  #received: ReceivedSnapshot | null = null;
  #tick = 0;
  /** By the member that gets it. */
  readonly #sending = new Map<string, LargeChunk & { readonly askedAtTick: number }>();
  /** The members for which chunks are being read. */
  readonly #readingFor = new Set<string>();
  /** The large chunk that arrives, up to `offset`. It outlasts a repeated offer. */
  #partial: (LargeChunk & { offset: number }) | null = null;

  constructor(modules: CatchUpModules) {
    this.#modules = modules;
  }

  /** The snapshot at `index`, if it has arrived since this process started. */
  received(index: number): ReceivedSnapshot | null {
    return this.#received?.manifest.index === index ? this.#received : null;
  }

  /** Called when the snapshot at `index` is installed: its state would otherwise stay in memory. */
  installed(index: number): void {
    const received = this.received(index);
    if (received !== null) this.#received = { ...received, state: null };
  }

  /** The progress of a transfer to this node; null without one. */
  get progress(): { readonly index: number; readonly missing: number } | null {
    if (this.#arriving === null) return null;
    const { incoming } = this.#arriving;
    return { index: incoming.manifest.index, missing: incoming.missing().length };
  }

  /** So many ticks have passed since the last call. */
  tick(count: number): void {
    this.#tick += count;
    for (const [to, { askedAtTick }] of this.#sending) {
      if (this.#tick - askedAtTick > KEEP_TICKS) this.#sending.delete(to);
    }
    if (this.#arriving === null) this.#partial = null;
    const arriving = this.#arriving;
    if (arriving === null || arriving.isBusy) return;
    if (this.#tick - arriving.askedAtTick >= ASK_AGAIN_TICKS) this.#ask(arriving);
  }

  /** Leader: begins to send the snapshot at `index` to `to`. */
  async offer(to: string, index: number): Promise<void> {
    const { onFailure, send, snapshots } = this.#modules;
    try {
      const manifest = await snapshots.manifestBytes(index);
      if (manifest === null) this.#giveUp(to, index);
      else send(to, { kind: 'offer', manifest });
    } catch (error) {
      onFailure(error as Error);
    }
  }

  /** Handles a frame of a transfer; returns false for any other frame. */
  onFrame(from: string, frame: Frame): boolean {
    const { onFailure, step } = this.#modules;
    switch (frame.kind) {
      case 'offer':
        this.#onOffer(from, frame.manifest).catch(onFailure);
        return true;
      case 'want':
        this.#onWant(from, frame).catch(onFailure);
        return true;
      case 'chunks':
        this.#onChunks(from, frame).catch(onFailure);
        return true;
      case 'wantPart':
        this.#onWantPart(from, frame).catch(onFailure);
        return true;
      case 'part':
        this.#onPart(from, frame).catch(onFailure);
        return true;
      case 'have':
        step({ type: 'snapshotSent', to: from, index: frame.index, ok: true });
        return true;
      case 'gone':
        if (this.#arriving?.incoming.manifest.index === frame.index) this.#arriving = null;
        return true;
      default:
        return false;
    }
  }

  async #onOffer(from: string, manifestBytes: Uint8Array): Promise<void> {
    const { appliedIndex, clusterId, logger, send, snapshots } = this.#modules;
    if (this.#arriving?.isBusy === true) return;
    const taken = await snapshots.receive(manifestBytes);
    if (!taken.ok || !isOurs(taken.incoming.manifest, clusterId)) {
      const problem = taken.ok ? 'it belongs to another cluster' : taken.problem;
      logger.warn('snapshot transfer failed', { from, problem });
      return;
    }
    const { incoming } = taken;
    const { index } = incoming.manifest;
    if (index <= appliedIndex() || this.received(index) !== null) {
      send(from, { kind: 'have', index });
      return;
    }
    const arriving = { from, incoming, askedAtTick: this.#tick, isBusy: false };
    this.#arriving = arriving;
    const { length } = incoming.missing();
    logger.info('snapshot offered', { from, index, missing: length });
    if (length === 0) await this.#finish(arriving);
    else this.#ask(arriving);
  }

  #ask(arriving: Arriving): void {
    const { incoming, from } = arriving;
    arriving.askedAtTick = this.#tick;
    const missing = incoming.missing();
    if (this.#partial !== null && missing.includes(this.#partial.hash)) {
      const { hash, offset } = this.#partial;
      this.#modules.send(from, { kind: 'wantPart', index: incoming.manifest.index, hash, offset });
      return;
    }
    this.#partial = null;
    this.#modules.send(from, {
      kind: 'want',
      index: incoming.manifest.index,
      hashes: missing.slice(0, CHUNKS_PER_ASK),
      missing: missing.length,
      total: incoming.manifest.chunks.length,
    });
  }

  async #onWant(to: string, want: Extract<Frame, { kind: 'want' }>): Promise<void> {
    const { index, missing, total } = want;
    const done = Math.max(0, total - missing);
    this.#modules.step({ type: 'snapshotProgress', to, index, done, total });
    // A member repeats its request while the answer takes long. Reading the same chunks again would delay the answer further.
    if (this.#readingFor.has(to)) return;
    this.#readingFor.add(to);
    try {
      await this.#answer(to, index, want.hashes);
    } finally {
      this.#readingFor.delete(to);
    }
  }

  async #answer(to: string, index: number, hashes: readonly string[]): Promise<void> {
    const { send } = this.#modules;
    const chunks: { readonly hash: string; readonly bytes: Uint8Array }[] = [];
    let size = 0;
    let isGone = false;
    for await (const { hash, bytes } of this.#readAhead(to, hashes)) {
      if (bytes === null) {
        // The other chunks are read as well, because the store writes again the chunks that it has
        // found unreadable.
        isGone = true;
      } else if (!isGone) {
        if (size + bytes.length > ENTRY_BYTES_MAX) {
          if (size > 0) break;
          this.#sendPart(to, index, { hash, bytes }, 0);
          return;
        }
        chunks.push({ hash, bytes });
        size += bytes.length;
        if (size >= ANSWER_BYTES) break;
      }
    }
    if (isGone) {
      send(to, { kind: 'gone', index });
      this.#giveUp(to, index);
      return;
    }
    send(to, { kind: 'chunks', index, chunks });
  }

  /** The chunks in their order. Reads as many at once as are likely to fit into the answer. */
  async *#readAhead(
    to: string,
    hashes: readonly string[],
  ): AsyncGenerator<{ readonly hash: string; readonly bytes: Uint8Array | null }> {
    let [from, size] = [0, 0];
    let count: number = READS_AT_ONCE.first;
    while (from < hashes.length) {
      const some = hashes.slice(from, from + count);
      const read = await Promise.all(
        some.map(async (hash) => ({ hash, bytes: await this.#chunk(to, hash) })),
      );
      yield* read;
      from += some.length;
      for (const { bytes } of read) size += bytes?.length ?? 0;
      const fitting = Math.ceil(((ANSWER_BYTES - size) * from) / Math.max(1, size));
      count = Math.min(READS_AT_ONCE.max, Math.max(1, fitting));
    }
  }

  #chunk(to: string, hash: string): Promise<Uint8Array | null> {
    const kept = this.#sending.get(to);
    return kept?.hash === hash ? Promise.resolve(kept.bytes) : this.#modules.snapshots.chunk(hash);
  }

  async #onWantPart(to: string, want: Extract<Frame, { kind: 'wantPart' }>): Promise<void> {
    const { hash, index, offset } = want;
    const bytes = await this.#chunk(to, hash);
    if (bytes === null) {
      this.#modules.send(to, { kind: 'gone', index });
      this.#giveUp(to, index);
    } else {
      this.#sendPart(to, index, { hash, bytes }, offset);
    }
  }

  #sendPart(to: string, index: number, chunk: LargeChunk, offset: number): void {
    this.#sending.set(to, { ...chunk, askedAtTick: this.#tick });
    const bytes = chunk.bytes.subarray(offset, offset + ANSWER_BYTES);
    const size = chunk.bytes.length;
    this.#modules.send(to, { kind: 'part', index, hash: chunk.hash, size, offset, bytes });
  }

  async #onPart(from: string, part: Extract<Frame, { kind: 'part' }>): Promise<void> {
    const { bytes, hash, index, offset, size } = part;
    const arriving = this.#arriving;
    if (arriving?.incoming.manifest.index !== index || arriving.isBusy) return;
    if (size > CHUNK_BYTES_MAX || !arriving.incoming.missing().includes(hash)) return;
    const partial = (this.#partial ??= { hash, bytes: new Uint8Array(size), offset: 0 });
    const isNext = partial.hash === hash && partial.offset === offset;
    if (!isNext || offset + bytes.length > partial.bytes.length) return;
    partial.bytes.set(bytes, offset);
    partial.offset += bytes.length;
    if (partial.offset < size) {
      this.#ask(arriving);
    } else {
      this.#partial = null;
      await this.#onChunks(from, { kind: 'chunks', index, chunks: [partial] });
    }
  }

  /** The snapshot was pruned, or is damaged here: a newer one has to be taken. */
  #giveUp(to: string, index: number): void {
    const { onUnreadable, step } = this.#modules;
    step({ type: 'snapshotSent', to, index, ok: false });
    onUnreadable(index);
  }

  async #onChunks(from: string, frame: Extract<Frame, { kind: 'chunks' }>): Promise<void> {
    const arriving = this.#arriving;
    if (arriving === null || arriving.isBusy) return;
    const { incoming } = arriving;
    if (incoming.manifest.index !== frame.index) return;
    const missingBefore = incoming.missing().length;
    arriving.isBusy = true;
    await incoming.put(frame.chunks.map(({ hash, bytes }) => [hash, bytes] as const));
    arriving.isBusy = false;
    if (this.#arriving !== arriving) return;
    arriving.from = from;
    const missing = incoming.missing().length;
    if (missing === 0) await this.#finish(arriving);
    // The second answer to a repeated request brings nothing new. Asking after it would double all further requests.
    else if (missing < missingBefore) this.#ask(arriving);
  }

  async #finish(arriving: Arriving): Promise<void> {
    const { incoming, from } = arriving;
    const { manifest } = incoming;
    const { logger, send } = this.#modules;
    arriving.isBusy = true;
    const state = await this.#stateOf(arriving);
    if (state === null) return;
    this.#received = { manifest, state };
    this.#arriving = null;
    logger.info('snapshot received', { from, index: manifest.index });
    send(from, { kind: 'have', index: manifest.index });
  }

  /**
   * Null when the received chunks are not a valid state: they are requested again with the next
   * offer.
   */
  async #stateOf(arriving: Arriving): Promise<ReceivedSnapshot['state']> {
    try {
      const fitsBoth = (this.#modules.heapPercent() ?? 0) < BOTH_STATES_PERCENT;
      return await (fitsBoth ? arriving.incoming.finish() : arriving.incoming.finishUnread());
    } catch (error) {
      if (!(error instanceof UnusableSnapshot)) throw error;
      this.#modules.logger.warn('snapshot transfer failed', {
        from: arriving.from,
        problem: error.message,
      });
      if (this.#arriving === arriving) this.#arriving = null;
      return null;
    }
  }
}

/** A snapshot of an earlier epoch is a part of the history of this cluster. */
function isOurs({ clusterId: its }: Manifest, clusterId: string): boolean {
  return its === clusterId || isLaterEpoch(clusterId, its);
}
