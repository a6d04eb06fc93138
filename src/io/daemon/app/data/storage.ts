/**
 * Opens a data directory, in this order: takes the lock, sets data aside for a pending merge, and opens the snapshots,
 * the node's identity and the log.
 *
 * A directory with data never creates a new cluster. Inconsistent data is refused with a message that names the
 * location and the fix. A damaged snapshot store is replaced with its intact part. If the node still cannot start, the
 * damaged store is put back unchanged.
 */

import { existsSync } from 'node:fs';
import { readdir, rm, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { UNFINISHED_MARKER } from '#base/lib/durable-files.ts';
import type { SnapshotStore } from '#base/ports/snapshots.ts';
import type { Clock, Logger, Random } from '#base/ports/system.ts';
import type { Disk, LogModules } from '#log/disk.ts';
import type { LogIdentity } from '#log/entry.ts';
import { isLaterEpoch, nextEpoch } from '#log/epoch.ts';
import { readLogIdentity } from '#log/recovery.ts';
import { exportNoteIn } from '#replay/recording/export-note.ts';
import { Ballast } from '#storage/disk/ballast.ts';
import { createNodeCompressor } from '#storage/disk/compressor.ts';
import { nodeDigest } from '#storage/disk/digest.ts';
import type { PackingThread } from '#storage/disk/packing-thread.ts';
import { makePrivate } from '#storage/disk/private-files.ts';
import { createRealDisk } from '#storage/disk/real-disk.ts';
import { lockDataDirectory } from '#storage/snapshots/leveldb/lock.ts';
import type { LevelRefusalCode } from '#storage/snapshots/leveldb/open.ts';
import { damageIn, rebuild, undoRebuild } from '#storage/snapshots/leveldb/rebuild.ts';
import { openSnapshotStore } from '#storage/snapshots/open.ts';
import type { OpenedSnapshotStore } from '#storage/snapshots/store.ts';
import { SyncTimes, timedDisk } from '../../node/cluster/sync-times.ts';
import { forkAsSingleNode, type ForkedCluster } from '../../node/storage/epoch.ts';
import { openData, type OpenedData } from '../../node/storage/open.ts';
import { START_ANEW } from '../../node/storage/restore.ts';
import {
  beginMerge,
  completeMerge,
  setAside,
  type Merge,
  type MergeOrder,
} from '../merge/merged-data.ts';
import type { Remedy } from '../options.ts';
import { setAsideToRejoin } from './healing.ts';
import { NodeFile } from './node-file.ts';

/** The folder for second copies of data that must not be lost. It is outside the folders that operators restore. */
export const WITNESS_FOLDER = 'acknowledged';

/** Releases up to 0.6.0 kept a cache for plots in this folder. No limit covers it now, so a start deletes it. */
const PLOT_CACHE_FOLDER = 'readings';

export interface StorageModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  /** Without this thread, no segment is packed by series. Closing the storage also ends the thread. */
  readonly packing?: Pick<PackingThread, 'close' | 'repack'>;
}

export interface StorageRefusal {
  readonly ok: false;
  readonly exit: ExitCode;
  readonly message: string;
  /** Whether the node could recover by setting its data aside and rejoining its cluster as a new node. */
  readonly mustRejoin?: boolean;
}

export type StorageResult = { readonly ok: true; readonly storage: Storage } | StorageRefusal;

/** Opens a data directory, and creates it if it is missing. */
export async function openStorage(
  directory: string,
  modules: StorageModules,
  remedy?: Remedy,
): Promise<StorageResult> {
  if ((await exportNoteIn(directory)) !== null) {
    const message =
      `${directory} is an export, and a node cannot start on it. Read it with tocsin replay, or start with another ` +
      '--data-dir. To copy the state of a node, use tocsin backup and tocsin restore.';
    return { ok: false, exit: EXIT.refused, message };
  }
  await new Ballast(directory).releaseForStart();
  const locked = await lockDataDirectory(directory);
  if (!locked.ok) {
    const exit = locked.code === 'in-use' ? EXIT.inUse : EXIT.refused;
    return { ok: false, exit, message: locked.message };
  }
  const closers = [() => locked.lock.release()];
  const result = await openParts(directory, modules, closers, remedy);
  if (!result.ok) await closeAll(closers);
  return result;
}

async function openParts(
  directory: string,
  { clock, logger, packing, random }: StorageModules,
  closers: (() => Promise<void>)[],
  remedy: Remedy | undefined,
): Promise<StorageResult> {
  if (existsSync(path.join(directory, UNFINISHED_MARKER))) {
    return corrupt(
      `${directory} is incomplete, because a tocsin restore or tocsin export into it was interrupted. ` +
        'Run that command again, or empty the directory.',
    );
  }
  await removePlotCache(path.join(directory, PLOT_CACHE_FOLDER));
  await closeToOthers(directory, logger);
  const merges = await setAside(directory);
  const witness = path.join(directory, WITNESS_FOLDER);
  const paths = { directory, copies: witness };
  if (remedy === 'rejoin') {
    const aside = path.join(directory, `damaged-${clock.now()}`);
    await setAsideToRejoin(paths, aside, random.uuid());
    logger.warn('damaged data moved aside; this node joins its cluster as a new node', { aside });
  }
  const syncTimes = new SyncTimes(clock);
  const ballast = new Ballast(directory);
  closers.push(ballast.keep(clock));
  const diskAt = async (folder: string): Promise<Disk> =>
    timedDisk(await createRealDisk({ directory: folder, ballast }), syncTimes);
  const log: LogModules = {
    disk: await diskAt(path.join(directory, 'log')),
    witness: await diskAt(witness),
    digest: nodeDigest,
    compressor: createNodeCompressor(clock),
    // Verifying a long log must not block the other work of the process.
    yieldToEventLoop: () => new Promise((resolve) => setImmediate(resolve)),
    ...(packing && { repack: (file) => packing.repack(file) }),
  };
  if (packing !== undefined) closers.push(() => packing.close());
  const folder = path.join(directory, 'snapshots');
  const { aside, opened } = await openSnapshots(folder, remedy === 'rebuild-snapshots', logger);
  let isDataOpen = false;
  closers.push(async () => {
    if (aside === null || isDataOpen) return;
    await undoRebuild(folder, aside);
    logger.warn('damaged snapshot store put back, because the node did not start', { folder });
  });
  if (!opened.ok) return corrupt(opened.message);
  const snapshots = opened.store;
  closers.push(() => snapshots.close());
  const identity = (await readLogIdentity(log)) ?? null;
  // If `node.json` is missing, the earlier start count is unknown. The current time in milliseconds is higher than any
  // earlier count.
  const fresh = { nodeId: identity?.nodeId ?? random.uuid(), starts: clock.now() };
  const file = await NodeFile.open(paths, fresh, identity).catch((error: Error) => error);
  if (file instanceof Error) return corrupt(`${file.message} ${START_ANEW}`);
  if (file.problem !== null) logger.warn('node.json recreated', { problem: file.problem });
  const problem = ownerProblem(directory, file, identity);
  if (problem !== null) return corrupt(problem, identity === null && file.facts.others.length > 0);
  // If the log is one epoch ahead of `node.json`, the process ended during a recovery with --standalone.
  const known = file.facts.clusterId;
  const isRecovering =
    identity !== null && known !== null && identity.clusterId === nextEpoch(known);
  if (identity !== null && !isRecovering) await file.change({ clusterId: identity.clusterId });
  return {
    ok: true,
    storage: new Storage(directory, {
      file,
      log,
      syncTimes,
      snapshots,
      logger,
      closers,
      isRecovering,
      merges,
      onDataOpen: () => (isDataOpen = true),
    }),
  };
}

interface Parts {
  readonly file: NodeFile;
  readonly log: LogModules;
  /** Sync durations of the disk that has the log. */
  readonly syncTimes: SyncTimes;
  readonly snapshots: SnapshotStore;
  readonly logger: Logger;
  readonly closers: (() => Promise<void>)[];
  readonly isRecovering: boolean;
  readonly merges: readonly Merge[];
  readonly onDataOpen: () => void;
}

export class Storage {
  readonly #directory: string;
  readonly #parts: Parts;

  constructor(directory: string, parts: Parts) {
    this.#directory = directory;
    this.#parts = parts;
  }

  get file(): NodeFile {
    return this.#parts.file;
  }

  /** The id of the cluster that the log belongs to, or null if there is no log. */
  get clusterId(): string | null {
    return this.#parts.file.facts.clusterId;
  }

  /** Whether an earlier process began {@link forkAsSingleNode} and ended before completing it. */
  get isRecovering(): boolean {
    return this.#parts.isRecovering;
  }

  /** The merges of this directory at the time it was opened, oldest first. */
  get merges(): readonly Merge[] {
    return this.#parts.merges;
  }

  get syncTimes(): SyncTimes {
    return this.#parts.syncTimes;
  }

  get snapshots(): SnapshotStore {
    return this.#parts.snapshots;
  }

  /** Opens the log, or creates one for a cluster that this node creates or joins. */
  async openData(
    clusterId: string,
    segmentBytesMax?: number,
  ): Promise<{ readonly ok: true; readonly data: OpenedData } | StorageRefusal> {
    const { closers, file } = this.#parts;
    const opened = await this.#open(clusterId, segmentBytesMax);
    if (!opened.ok) return opened;
    // The closer must capture only `log`. Capturing `opened` would keep the initial state in memory.
    const { log } = opened.data;
    closers.push(() => log.close());
    await file.change({ clusterId });
    return opened;
  }

  /** Turns the existing log into the log of a single-node cluster. Also completes an interrupted conversion. */
  async forkAsSingleNode(
    clusterId: string,
  ): Promise<{ readonly ok: true; readonly recovered: ForkedCluster } | StorageRefusal> {
    const opened = await this.#open(clusterId);
    if (!opened.ok) return { ...opened, mustRejoin: false };
    const { log } = opened.data;
    const recovered = await forkAsSingleNode(log, clusterId);
    await log.close();
    await this.file.change({ clusterId: recovered.clusterId, others: [], isStandalone: true });
    return { ok: true, recovered };
  }

  /**
   * Records that this node merges into another cluster. The next time the directory is opened, its data is set aside
   * and the node starts empty.
   */
  beginMerge(order: MergeOrder): Promise<Merge> {
    // Wait for pending writes of `node.json` on close. A late write would recreate the file after it was moved.
    this.#parts.closers.push(() => this.file.change({}));
    return beginMerge(this.#directory, order);
  }

  /** Called when the carry-over of a merge is committed. */
  completeMerge(merge: Merge): Promise<void> {
    return completeMerge(this.#directory, merge);
  }

  async #open(
    clusterId: string,
    segmentBytesMax?: number,
  ): Promise<{ readonly ok: true; readonly data: OpenedData } | StorageRefusal> {
    const { file, log, logger, snapshots } = this.#parts;
    const { founds, nodeId, others } = file.facts;
    const opened = await openData(
      {
        fresh: { clusterId, nodeId },
        founds,
        hasOthers: others.length > 0,
        ...(segmentBytesMax === undefined ? {} : { segmentBytesMax }),
      },
      { log, logger, snapshots },
    );
    if (!opened.ok) return corrupt(`${this.#directory}: ${opened.message}`, opened.mustRejoin);
    this.#parts.onDataOpen();
    return opened;
  }

  close(): Promise<void> {
    return closeAll(this.#parts.closers);
  }
}

async function closeAll(closers: (() => Promise<void>)[]): Promise<void> {
  for (const closer of closers.splice(0).toReversed()) await closer();
}

function corrupt(message: string, mustRejoin = false): StorageRefusal {
  return { ok: false, exit: EXIT.corrupt, message, mustRejoin };
}

/** Returns an error message if `node.json` and the log do not belong together, otherwise null. */
function ownerProblem(
  directory: string,
  { facts }: NodeFile,
  identity: LogIdentity | null,
): string | null {
  if (identity === null) {
    if (facts.clusterId === null) return null;
    return (
      `${directory}: this node is a member of cluster ${facts.clusterId}, but its log is missing. ` +
      START_ANEW
    );
  }
  if (identity.nodeId === facts.nodeId) return otherCluster(directory, facts.clusterId, identity);
  return (
    `${directory}: node.json belongs to node ${facts.nodeId}, but the log belongs to node ${identity.nodeId}. ` +
    'Do not mix two data directories; if the log is the right one, remove node.json.'
  );
}

/**
 * Returns an error message if `node.json` and the log name different clusters. A later epoch in the log is allowed,
 * because it means an interrupted `--standalone`.
 */
function otherCluster(
  directory: string,
  clusterId: string | null,
  log: LogIdentity,
): string | null {
  if (clusterId === null || clusterId === log.clusterId) return null;
  if (isLaterEpoch(log.clusterId, clusterId)) return null;
  return (
    `${directory}: node.json belongs to cluster ${clusterId}, but the log belongs to cluster ${log.clusterId}: one of ` +
    'them was restored from a copy. Do not mix two data directories, or two copies of one: start with an ' +
    'empty data directory, and with --join for a member.'
  );
}

/**
 * Makes the data directory private, because the log contains all notifications and the configuration with its secrets.
 */
async function closeToOthers(directory: string, logger: Logger): Promise<void> {
  const { count, left } = await makePrivate(directory);
  if (count > 0) {
    logger.warn('data directory permissions changed to 0700', {
      directory,
      files: count,
      hint: 'other users may have read the secrets of the configuration: consider rotating them',
    });
  }
  if (left.length === 0) return;
  logger.warn('data directory is accessible to other users', {
    directory,
    files: left,
    hint: 'remove the permissions of group and others, or run as the owner of the files',
  });
}

/**
 * Opens the snapshot store. A damaged store is rebuilt first, and `aside` is then the folder to which its files were
 * moved.
 */
async function openSnapshots(
  folder: string,
  hasFailed: boolean,
  logger: Logger,
): Promise<{
  readonly opened: OpenedSnapshotStore<LevelRefusalCode>;
  readonly aside: string | null;
}> {
  let problem = await damageIn(folder);
  if (hasFailed && existsSync(folder)) problem ??= 'LevelDB met damage while the node ran';
  if (problem === null) {
    const opened = await openSnapshotStore({ folder });
    if (opened.ok || opened.code !== 'damaged') return { opened, aside: null };
    problem = opened.message;
  }
  const aside = `${folder}.damaged-${Date.now()}`;
  await rebuild(folder, aside);
  logger.warn('snapshot store damaged; moved aside and rebuilt from its intact part', {
    aside,
    problem,
  });
  return { opened: await openSnapshotStore({ folder }), aside };
}

/** Deletes only the files that a release has written, and the folder if it is then empty. A cache is no reason to fail a start. */
async function removePlotCache(folder: string): Promise<void> {
  for (const name of await readdir(folder).catch(() => [])) {
    if (/^\d+-\d+\.rollup(?:\.tmp)?$/.test(name))
      await rm(path.join(folder, name)).catch(() => undefined);
  }
  await rmdir(folder).catch(() => undefined);
}
