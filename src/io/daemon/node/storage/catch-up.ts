/**
 * Transfers snapshots between members. The leader offers a snapshot, and the follower requests the chunks that it lacks
 * and reports when it has them all.
 *
 * Only missing chunks are sent, even after an interruption or a change of leader. A snapshot is installed only after
 * every chunk is verified and durable.
 */

import type { IncomingSnapshot, Manifest, SnapshotStore } from '#base/ports/snapshots.ts';
import type { Logger } from '#base/ports/system.ts';
import { ENTRY_BYTES_MAX } from '#log/entry.ts';
import { isLaterEpoch } from '#log/epoch.ts';
import type { Input } from '#raft/types.ts';
import type { KeptState } from '#state/state.ts';
import { UnusableSnapshot } from '#state/tables/snapshot-pages.ts';
import type { Frame } from '../consensus/wire.ts';

export interface CatchUpModules {
  readonly clusterId: string;
  readonly logger: Logger;
  readonly snapshots: SnapshotStore;
  readonly send: (to: string, frame: Frame) => void;
  /** Passes an input to the Raft core. */
  readonly step: (input: Input) => void;
  readonly appliedIndex: () => number;
  readonly heapPercent: () => number | null;
  /** Called when this node cannot read its snapshot at `index`, which another member needs. */
  readonly onUnreadable: (index: number) => void;
  readonly onFailure: (error: Error) => void;
}

/** A snapshot that has been received completely, and is verified and durable. */
export interface ReceivedSnapshot {
  readonly manifest: Manifest;
  /**
   * The snapshot's state, or a function that reads it if it might not fit into memory beside the old state. Null once
   * it is installed.
   */
  readonly state: KeptState | (() => Promise<KeptState>) | null;
}

interface Arriving {
  from: string;
  readonly incoming: IncomingSnapshot;
  /** The tick at which chunks were last requested. */
  askedAtTick: number;
  isBusy: boolean;
}

/** A chunk that is too large for one frame, for example because it holds a notification about a large group. */
interface LargeChunk {
  readonly hash: string;
  readonly bytes: Uint8Array;
}

/** The largest chunk that is accepted. No member can encode a larger chunk. */
const CHUNK_BYTES_MAX = 2 ** 32 - 1;
/** How long a leader keeps a large chunk in memory after the last request for it. */
const KEEP_TICKS = 50;

/** The most chunks in one request, and the size at which an answer takes no more chunks. */
const CHUNKS_PER_ASK = 512;
const ANSWER_BYTES = 1024 * 1024;
/**
 * How many chunks are read in parallel: `first` while their size is unknown, and at most `max` after that. Each round
 * of reads takes one turn of the event loop, which is tens of milliseconds on a busy machine.
 */
const READS_AT_ONCE = { first: 4, max: 32 } as const;
/** A request for chunks is repeated after this many ticks without an answer. */
const ASK_AGAIN_TICKS = 5;
/**
 * If less than this percentage of the heap is used, the received state is loaded beside the old state. Any state that
 * members with the same heap size accept then fits.
 */
const BOTH_STATES_PERCENT = 10;

export class CatchUp {
  readonly #modules: CatchUpModules;
  #arriving: Arriving | null = null;
  #received: ReceivedSnapshot | null = null;
  #tick = 0;
  /** The large chunk that is being sent to each member. */
  readonly #sending = new Map<string, LargeChunk & { readonly askedAtTick: number }>();
  /** The members for which chunks are being read. */
  readonly #readingFor = new Set<string>();
  /** The large chunk that is being received, filled up to `offset`. It is kept if the snapshot is offered again. */
  #partial: (LargeChunk & { offset: number }) | null = null;

  constructor(modules: CatchUpModules) {
    this.#modules = modules;
  }

  /** Returns the snapshot at `index` if it is the latest that this process has received, otherwise null. */
  received(index: number): ReceivedSnapshot | null {
    return this.#received?.manifest.index === index ? this.#received : null;
  }

  /** Releases the state of the snapshot at `index` once it is installed. Otherwise that state would stay in memory. */
  installed(index: number): void {
    const received = this.received(index);
    if (received !== null) this.#received = { ...received, state: null };
  }

  /** The progress of the transfer to this node, or null if there is none. */
  get progress(): { readonly index: number; readonly missing: number } | null {
    if (this.#arriving === null) return null;
    const { incoming } = this.#arriving;
    return { index: incoming.manifest.index, missing: incoming.missing().length };
  }

  /** Advances the timeouts by `count` ticks. */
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

  /** On the leader: offers the snapshot at `index` to the member `to`. */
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

  /** Handles a frame of a snapshot transfer. Returns false for any other frame. */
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
    // Ignore a request that the member repeats because the answer is slow. Reading the same chunks again would delay
    // the answer further.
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
        // Keep reading the other chunks. The store remembers which chunks are unreadable, and rewrites them with the
        // next snapshot.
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

  /** Yields the chunks in order. Reads in parallel as many as are likely to fit into the answer. */
  async *#readAhead(
    to: string,
    hashes: readonly string[],
  ): AsyncGenerator<{ readonly hash: string; readonly bytes: Uint8Array | null }> {
    let from = 0;
    let size = 0;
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

  /** Aborts sending a snapshot that was deleted or is damaged on this node, and asks for a newer snapshot. */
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
    // Ask for more only if this answer brought new chunks. A repeated request is answered twice, and asking after both
    // answers would double all further requests.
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
   * Returns the received state, or null if the chunks do not form a valid state. They are then requested again after
   * the next offer.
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

/** Whether a snapshot belongs to this cluster. That includes a snapshot from an earlier epoch of the cluster. */
function isOurs({ clusterId: its }: Manifest, clusterId: string): boolean {
  return its === clusterId || isLaterEpoch(clusterId, its);
}
