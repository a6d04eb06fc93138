/**
 * Writes the data directory of a cluster of one node, on which that node can start. Entries go through the real codec,
 * fold, log and journal.
 *
 * A node takes up to a snapshot a minute, and later drops nearly all of them. This writer knows when the history will
 * end, so it skips the snapshots that thinning or retention would certainly have dropped by then.
 */

import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { SnapshotStore } from '#base/ports/snapshots.ts';
import type { Command } from '#commands/command.ts';
import { NodeFile } from '#daemon/app/data/node-file.ts';
import { WITNESS_FOLDER } from '#daemon/app/data/storage.ts';
import { dayBytesOf } from '#daemon/app/journal/limits.ts';
import { DEFAULT_RETENTION } from '#daemon/app/options.ts';
import { beginCluster, hex } from '#daemon/node/storage/restore.ts';
import { droppedFrom, HOURLY_SLOTS, keptOf } from '#daemon/node/storage/thinning.ts';
import { encodeBatch } from '#log/codec.ts';
import { GENESIS, type LogEntry, type LogIdentity } from '#log/entry.ts';
import { chainAfter } from '#log/group.ts';
import type { Log } from '#log/log.ts';
import { openLog } from '#log/open-log.ts';
import { EMPTY_CONFIG } from '#raft/confchange.ts';
import { pendingEntryOf } from '#replay/journal/recorder.ts';
import { JournalWriter } from '#replay/journal/writer.ts';
import { COMMANDS, Fold, type Folded } from '#replay/recording/fold.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import { REDUCERS_MAX, reducerVersionOf } from '#state/reducers.ts';
import type { KeptState, State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';
import { brotliCompressor } from '#storage/disk/compressor.ts';
import { nodeDigest } from '#storage/disk/digest.ts';
import { makePrivate } from '#storage/disk/private-files.ts';
import { createRealDisk } from '#storage/disk/real-disk.ts';
import { openSnapshotStore } from '#storage/snapshots/open.ts';
import type { StoryLog } from './story/stage.ts';

/** Times are in epoch milliseconds. */
export interface DataOptions {
  readonly directory: string;
  readonly identity: LogIdentity;
  readonly beginsAt: number;
  readonly endsAt: number;
  readonly busyFrom: number;
  /** The age limit of the log and the snapshots. */
  readonly retentionMs: number;
  /** The size at which a segment is closed. A benchmark of segments sets it to the size that a node uses. */
  readonly segmentBytesMax?: number;
}

/** An entry that has been folded. */
interface Point {
  readonly entry: LogEntry;
  readonly folded: Folded & { readonly before: State; readonly after: State };
  /** The state after the entry. Any entry may later turn out to need a snapshot. */
  readonly state: KeptState;
  /** The log's chain hash at this entry. */
  readonly chain: Uint8Array;
  /** The number of readings up to and including this entry. */
  readonly readings: number;
}

const TERM = 1;
/** The log is cut in whole segments. A node's segments are larger, and each would hold two weeks of the oldest days. */
const SEGMENT_BYTES_MAX = 1024 * 1024;
const QUARTER_DAY_MS = 6 * HOUR_MS;
/** The caller should flush when this many entries or bytes wait. Waiting entries keep their states in memory. */
const WAITING_ENTRIES_MAX = 200;
const WAITING_BYTES_MAX = 250_000;

export class DataWriter implements StoryLog {
  readonly #options: DataOptions;
  readonly #log: Log;
  readonly #snapshots: SnapshotStore;
  readonly #journal: JournalWriter;
  readonly #fold = new Fold();
  #chain: Uint8Array;
  #waiting: Point[] = [];
  #waitingBytes = 0;
  #lastWritten: Point | null = null;
  #lastSnapshot = { index: 0, readings: 0 };

  private constructor(options: DataOptions, log: Log, snapshots: SnapshotStore) {
    this.#options = options;
    this.#log = log;
    this.#snapshots = snapshots;
    this.#chain = log.lastChain;
    this.#fold.resumeFrom(log.lastIndex, INITIAL_STATE);
    const start = { index: GENESIS.index, at: 0, state: INITIAL_STATE, leader: null };
    this.#journal = new JournalWriter(start, {
      dataDirectory: options.directory,
      clusterId: options.identity.clusterId,
      dayBytesMax: dayBytesOf(DEFAULT_RETENTION.bytes),
      // The journal asks only for the last entry that it has recorded.
      chainAt: () => this.#lastWritten?.chain ?? GENESIS.chain,
    });
  }

  static async open(options: DataOptions): Promise<DataWriter> {
    const { beginsAt, directory, identity, segmentBytesMax = SEGMENT_BYTES_MAX } = options;
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const copies = path.join(directory, WITNESS_FOLDER);
    const opened = await openLog(
      { ...identity, create: true, segmentBytesMax },
      {
        disk: await createRealDisk({ directory: path.join(directory, 'log') }),
        witness: await createRealDisk({ directory: copies }),
        digest: nodeDigest,
        compressor: brotliCompressor,
      },
    );
    if (!opened.ok) throw new Error(opened.refusal.message);
    await beginCluster(opened.log);
    const { clusterId, nodeId } = identity;
    const file = await NodeFile.open({ directory, copies }, { nodeId, starts: beginsAt });
    const running = { reducersMax: REDUCERS_MAX, since: beginsAt };
    await file.change({ clusterId, founds: true, release: running });
    const store = await openSnapshotStore({ folder: path.join(directory, 'snapshots') });
    if (!store.ok) throw new Error(store.message);
    return new DataWriter(options, opened.log, store.store);
  }

  get state(): State {
    return this.#fold.state as State;
  }

  get isFull(): boolean {
    return this.#waiting.length >= WAITING_ENTRIES_MAX || this.#waitingBytes >= WAITING_BYTES_MAX;
  }

  seriesId(name: string): number {
    return this.#fold.seriesId(name);
  }

  append(at: number, commands: readonly Command[]): readonly Transition[] {
    const data = encodeBatch({ at, commands });
    const entry = { term: TERM, index: this.#fold.nextIndex, type: COMMANDS, data };
    const folded = this.#fold.entry(entry) as Point['folded'];
    this.#chain = chainAfter(this.#chain, entry, nodeDigest);
    const state = this.#fold.keep() as KeptState;
    const { readings } = this.#fold.tally;
    this.#waiting.push({ entry, folded, state, chain: this.#chain, readings });
    this.#waitingBytes += data.length;
    return folded.transitions;
  }

  async flush(): Promise<void> {
    const waiting = this.#waiting;
    [this.#waiting, this.#waitingBytes] = [[], 0];
    const hardState = { term: TERM, vote: null, commit: this.#fold.nextIndex - 1 };
    await this.#log.append({ hardState, entries: waiting.map(({ entry }) => entry) });
    for (const point of waiting) await this.#applied(point);
  }

  /**
   * Appends an entry which shows that there was a leader until the time that `timeOf` returns. Otherwise the time that the
   * writing has taken would count as an outage. The slow work of {@link close} is done first.
   */
  async leadUntil(timeOf: () => number): Promise<void> {
    await this.flush();
    await this.#snapshots.reclaim();
    await this.#log.compressClosed();
    this.append(Math.max(this.#options.endsAt, timeOf()), [{ kind: 'clock' }]);
  }

  /** Ends with a snapshot, as a node does when it stops. */
  async close(): Promise<void> {
    await this.flush();
    if (this.#lastWritten !== null) await this.#snapshot(this.#lastWritten);
    await this.#journal.close();
    await this.#snapshots.reclaim();
    await this.#log.compressClosed();
    await this.#log.close();
    await this.#snapshots.close();
    await makePrivate(this.#options.directory);
  }

  /** Does what a node does after it has applied an entry. Every entry with commands passes here once, in order. */
  async #applied(point: Point): Promise<void> {
    const { beginsAt, endsAt, retentionMs } = this.#options;
    const { at } = point.folded.batch;
    const previousAt = this.#lastWritten?.folded.batch.at ?? beginsAt;
    await this.#journal.append([pendingEntryOf(point.folded, (name) => this.seriesId(name))]);
    this.#lastWritten = point;
    const slotMs = this.#snapshotSlotMs(at);
    const slotAt = at - (at % slotMs);
    if (previousAt >= slotAt) return;
    // Retention keeps the newest snapshot that is older than the age limit, and the log after that snapshot.
    const expiredUntil = endsAt - retentionMs;
    if (slotAt + slotMs > expiredUntil) await this.#snapshot(point);
    if (slotAt <= expiredUntil) await this.#log.prune(point.entry.index + 1);
  }

  /** Returns the distance between the snapshots around `at` that thinning may still keep at the end. */
  #snapshotSlotMs(at: number): number {
    const { busyFrom, endsAt } = this.#options;
    if (at >= Math.min(busyFrom, endsAt - HOUR_MS)) return MINUTE_MS;
    return at >= endsAt - (HOURLY_SLOTS + 1) * HOUR_MS ? HOUR_MS : QUARTER_DAY_MS;
  }

  async #snapshot({ chain, folded, readings, state }: Point): Promise<void> {
    const { clusterId, nodeId } = this.#options.identity;
    const { batch, index, term } = folded;
    const last = this.#lastSnapshot;
    if (index === last.index) return;
    const config = { index: 1, confState: { ...EMPTY_CONFIG, voters: [nodeId] } };
    const reducerVersion = reducerVersionOf(state);
    await this.#snapshots.save(
      state,
      { reducerVersion, clusterId, index, term, at: batch.at, chain: hex(chain), config },
      { since: last.index, count: readings - last.readings },
    );
    this.#lastSnapshot = { index, readings };
    await this.#thin();
  }

  async #thin(): Promise<void> {
    const stock = await this.#snapshots.list();
    await this.#snapshots.drop(droppedFrom(stock, keptOf(stock.good, this.#log.firstIndex)));
  }
}
