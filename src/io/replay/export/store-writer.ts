/**
 * Writes the data directory of an export. It has a snapshot of the state before the range, the log of the range, and
 * further snapshots against which a replay can verify itself.
 *
 * Every tool can read it like the directory of a node. No node can start on it, because its log has the id of a node
 * that does not exist.
 */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { SnapshotStore } from '#base/ports/snapshots.ts';
import { GENESIS, type LogEntry, type LogPoint } from '#log/entry.ts';
import type { Log } from '#log/log.ts';
import { openLog } from '#log/open-log.ts';
import { createSegment } from '#log/segment-file.ts';
import { EMPTY_CONFIG } from '#raft/confchange.ts';
import { reducerVersionOf } from '#state/reducers.ts';
import type { KeptState } from '#state/state.ts';
import { brotliCompressor } from '#storage/disk/compressor.ts';
import { nodeDigest } from '#storage/disk/digest.ts';
import { createRealDisk } from '#storage/disk/real-disk.ts';
import { openSnapshotStore } from '#storage/snapshots/open.ts';
import { EXPORT_FILE, type ExportNote } from '../recording/export-note.ts';

/** Entries are buffered, and appended to the log once they have this many bytes. */
const APPEND_BYTES = 1_000_000;
const NODE_ID = 'export';

/** The point in the log at which an export starts. */
export interface Beginning {
  /** The entry that precedes the first exported entry. */
  readonly previous: LogPoint;
  /** The state after `previous`; null if the export starts at the beginning of the log. */
  readonly state: KeptState | null;
  /** The time of `previous`. */
  readonly at: number;
}

export class StoreWriter {
  readonly #folder: string;
  readonly #clusterId: string;
  readonly #log: Log;
  readonly #snapshots: SnapshotStore;
  #waiting: LogEntry[] = [];
  #bytes = 0;

  private constructor(
    { clusterId, folder }: { readonly clusterId: string; readonly folder: string },
    log: Log,
    snapshots: SnapshotStore,
  ) {
    this.#folder = folder;
    this.#clusterId = clusterId;
    this.#log = log;
    this.#snapshots = snapshots;
  }

  /** Creates the store in an empty folder. Errors of the file system are passed on. */
  static async open(
    target: { readonly clusterId: string; readonly folder: string },
    { at, previous, state }: Beginning,
  ): Promise<StoreWriter> {
    const { clusterId, folder } = target;
    const modules = {
      disk: await createRealDisk({ directory: path.join(folder, 'log') }),
      digest: nodeDigest,
      compressor: brotliCompressor,
    };
    const isWhole = previous.index === GENESIS.index;
    if (!isWhole) {
      const { index, term } = previous;
      const segment = await createSegment(
        {
          clusterId,
          nodeId: NODE_ID,
          sequence: 1,
          begunBy: 'snapshot',
          previous,
          keptFrom: index + 1,
          hardState: { term, vote: null, commit: index },
          isHealing: false,
        },
        modules,
      );
      await segment.close();
    }
    const opened = await openLog({ clusterId, nodeId: NODE_ID, create: isWhole }, modules);
    if (!opened.ok) throw new Error(opened.refusal.message);
    const store = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
    if (!store.ok) throw new Error(store.message);
    const writer = new StoreWriter(target, opened.log, store.store);
    if (state !== null) {
      await writer.#save(state, previous, { at, version: reducerVersionOf(state) });
    }
    return writer;
  }

  async append(entry: LogEntry): Promise<void> {
    // Copy `data`, because it is a view of a buffer that the reader may reuse.
    this.#waiting.push({ ...entry, data: entry.data.slice() });
    this.#bytes += entry.data.length;
    if (this.#bytes >= APPEND_BYTES) await this.#flush();
  }

  /**
   * Writes a snapshot of `state`, which must be the state after the last appended entry. The manifest names `version`
   * as its reducer version.
   */
  async snapshot(state: KeptState, at: number, version = reducerVersionOf(state)): Promise<void> {
    await this.#flush();
    const { lastChain: chain, lastIndex: index, lastTerm: term } = this.#log;
    await this.#save(state, { index, term, chain }, { at, version });
  }

  /** Finishes the store, and writes the note that marks the export as complete. */
  async close(note: ExportNote): Promise<void> {
    await this.#flush();
    await this.#log.compressClosed();
    await this.#log.close();
    await this.#snapshots.list();
    const snapshots = this.#snapshots.heads() ?? [];
    await this.#snapshots.close();
    const text = `${JSON.stringify({ ...note, snapshots }, null, 2)}\n`;
    await writeFile(path.join(this.#folder, EXPORT_FILE), text, { flag: 'wx' });
  }

  /** Closes the files after a failure, and ignores further errors. */
  async abandon(): Promise<void> {
    await Promise.allSettled([this.#log.close(), this.#snapshots.close()]);
  }

  async #flush(): Promise<void> {
    if (this.#waiting.length === 0) return;
    const entries = this.#waiting;
    this.#waiting = [];
    this.#bytes = 0;
    const last = entries.at(-1);
    const hardState = { term: last?.term ?? 0, vote: null, commit: last?.index ?? 0 };
    await this.#log.append({ hardState, entries });
  }

  async #save(
    state: KeptState,
    { chain, index, term }: LogPoint,
    { at, version }: { readonly at: number; readonly version: number },
  ): Promise<void> {
    await this.#snapshots.save(state, {
      reducerVersion: version,
      clusterId: this.#clusterId,
      index,
      term,
      at,
      chain: Buffer.from(chain).toString('hex'),
      config: { index: 0, confState: EMPTY_CONFIG },
    });
  }
}
