/**
 * Writes a data directory without running a node, as fast as this machine allows. It uses the real log, the real fold,
 * and the node's housekeeping, which decides when snapshots are taken and which are kept.
 *
 * Nothing is sent or polled, and entries are not synced one by one, so a recording of weeks takes a minute to write.
 */

import path from 'node:path';
import type { Batch, Command } from '../../src/commands/command.ts';
import { MalformedCommand } from '../../src/commands/schema.ts';
import type { KeptView } from '../../src/io/base/ports/node.ts';
import type { SnapshotStore } from '../../src/io/base/ports/snapshots.ts';
import { Housekeeping } from '../../src/io/daemon/node/storage/housekeeping.ts';
import type { VirtualLog } from '../../src/io/replay/what-if/virtual-leader.ts';
import { brotliCompressor } from '../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import { createRealDisk } from '../../src/io/storage/disk/real-disk.ts';
import { openSnapshotStore } from '../../src/io/storage/snapshots/open.ts';
import { encodeBatch } from '../../src/log/codec.ts';
import type { LogEntry } from '../../src/log/entry.ts';
import type { Log } from '../../src/log/log.ts';
import { openLog } from '../../src/log/open-log.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import { EMPTY_CONFIG } from '../../src/raft/confchange.ts';

export interface RecordOptions {
  readonly folder: string;
  /** A snapshot is taken at the first entry of each such span, in milliseconds. */
  readonly snapshotMs: number;
  /** Left out, as a node makes them. */
  readonly segmentBytesMax?: number;
}

interface Waiting {
  readonly entry: LogEntry;
  readonly batch: Batch;
  readonly view: KeptView;
}

/** Entries and bytes that wait for the disk: the states behind them are held meanwhile. */
const ENTRIES_WAITING_MAX = 10_000;
const BYTES_WAITING_MAX = 8_000_000;
const SNAPSHOT_ENTRIES = 20_000;
const NEVER = Number.MAX_SAFE_INTEGER;

export class RecordWriter implements VirtualLog {
  readonly #log: Log;
  readonly #snapshots: SnapshotStore;
  readonly #housekeeping: Housekeeping;
  readonly #projection = new Projection(INITIAL_STATE);
  #waiting: Waiting[] = [];
  #bytes = 0;
  #index = 0;
  /** The view that housekeeping is shown. */
  #view: KeptView = { state: INITIAL_STATE, index: 0, term: 1, at: 0 };
  /** The index of a snapshot that housekeeping wants, and who waits for it. */
  #wanted = 0;
  #onSnapshot: (index: number) => void = () => undefined;

  private constructor(log: Log, snapshots: SnapshotStore, snapshotMs: number) {
    this.#log = log;
    this.#snapshots = snapshots;
    const nothing = (): void => undefined;
    this.#housekeeping = new Housekeeping(
      {
        snapshotEntries: SNAPSHOT_ENTRIES,
        snapshotMs,
        retentionMs: NEVER,
        retentionBytes: NEVER,
      },
      {
        clock: { now: () => this.#view.at, monotonicMs: () => 0, after: () => nothing },
        logger: { debug: nothing, info: nothing, warn: nothing, error: nothing },
        log,
        snapshots,
        observer: { appended: nothing, applied: nothing, snapshotTaken: nothing },
        view: () => this.#view,
        keptView: () => {
          this.#wanted = this.#view.index;
          return this.#view;
        },
        configAt: () => ({ index: 0, confState: EMPTY_CONFIG }),
        onSnapshot: (index) => this.#onSnapshot(index),
        onPrune: nothing,
        onFailure: (error) => {
          throw error;
        },
      },
      { snapshotIndex: 0, at: 0 },
    );
  }

  static async open({ folder, segmentBytesMax, snapshotMs }: RecordOptions): Promise<RecordWriter> {
    const opened = await openLog(
      {
        clusterId: 'bench',
        nodeId: 'bench',
        create: true,
        ...(segmentBytesMax === undefined ? {} : { segmentBytesMax }),
      },
      {
        disk: await createRealDisk({ directory: path.join(folder, 'log') }),
        digest: nodeDigest,
        compressor: brotliCompressor,
      },
    );
    if (!opened.ok) throw new Error(opened.refusal.message);
    const store = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
    if (!store.ok) throw new Error(store.message);
    return new RecordWriter(opened.log, store.store, snapshotMs);
  }

  get state(): State {
    return this.#projection.state;
  }

  get index(): number {
    return this.#index;
  }

  append(at: number, commands: readonly Command[]): void {
    const batch = { at, commands };
    const data = encodedOrNull(batch);
    if (data === null) {
      const half = commands.length >> 1;
      this.append(at, commands.slice(0, half));
      this.append(at, commands.slice(half));
      return;
    }
    const index = ++this.#index;
    this.#projection.apply(index, batch);
    const view = { state: this.#projection.keep(), index, term: 1, at };
    this.#waiting.push({ entry: { term: 1, index, type: 1, data }, batch, view });
    this.#bytes += data.length;
  }

  /** Writes once enough waits; to be called between appends. */
  async breathe(): Promise<void> {
    const isMuch = this.#waiting.length >= ENTRIES_WAITING_MAX || this.#bytes >= BYTES_WAITING_MAX;
    if (isMuch) await this.flush();
  }

  async flush(): Promise<void> {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#bytes = 0;
    for (let first = 0; first < waiting.length;) {
      let next = first;
      let bytes = 0;
      while (next < waiting.length && bytes < BYTES_WAITING_MAX) {
        bytes += (waiting[next++] as Waiting).entry.data.length;
      }
      await this.#write(waiting.slice(first, next));
      first = next;
    }
  }

  async #write(waiting: readonly Waiting[]): Promise<void> {
    const hardState = { term: 1, vote: null, commit: waiting.at(-1)?.entry.index ?? 0 };
    await this.#log.append({ entries: waiting.map(({ entry }) => entry), hardState });
    for (const { batch, entry, view } of waiting) {
      this.#view = view;
      this.#wanted = 0;
      this.#housekeeping.applied({ index: entry.index, bytes: entry.data.length, batch });
      // Housekeeping looks at the state only where it takes a snapshot.
      if (this.#wanted > 0) await this.#taken(this.#wanted);
    }
  }

  #taken(wanted: number): Promise<void> {
    return new Promise((resolve) => {
      this.#onSnapshot = (index) => {
        if (index >= wanted) resolve();
      };
    });
  }

  async close(): Promise<void> {
    await this.flush();
    await this.#housekeeping.stop();
    await this.#log.compressClosed();
    await this.#log.close();
    await this.#snapshots.close();
  }
}

/** Null for several commands that do not fit into one entry: a leader proposes them apart. */
function encodedOrNull(batch: Batch): Uint8Array | null {
  try {
    return encodeBatch(batch);
  } catch (error) {
    if (error instanceof MalformedCommand && batch.commands.length > 1) return null;
    throw error;
  }
}
