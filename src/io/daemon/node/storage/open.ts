/**
 * Opens the snapshot and the log on a node's disk, and restores the state from them. The daemon and the simulator share
 * this code.
 *
 * A directory with data never creates a new cluster. Inconsistent data is refused with an explanation. If other members
 * can restore the data, it is quarantined and healed instead.
 */

import type { LoadedSnapshot, Manifest, SnapshotStore } from '#base/ports/snapshots.ts';
import type { Logger } from '#base/ports/system.ts';
import type { LogModules } from '#log/disk.ts';
import { GENESIS, type LogIdentity, type LogPoint } from '#log/entry.ts';
import type { Log } from '#log/log.ts';
import { openLog, type OpenLogResult } from '#log/open-log.ts';
import { readLogIdentity } from '#log/recovery.ts';
import { salvage } from '#log/salvage.ts';
import type { Build } from '#state/reducers.ts';
import { beginCluster, bytesOfHex, restore, START_ANEW, type StartPoint } from './restore.ts';

export interface OpenOptions {
  /** The identity for a new log, if none exists. If null, no log is created. */
  readonly fresh: LogIdentity | null;
  /** Whether this node creates a new cluster if its log is empty. Otherwise it waits to be admitted to a cluster. */
  readonly founds: boolean;
  /** Whether the cluster had other members at the last start. They can restore lost entries. */
  readonly hasOthers: boolean;
  readonly segmentBytesMax?: number;
  /** The build that folds this data. Defaults to the current build. */
  readonly build?: Build;
}

export interface OpenModules {
  readonly log: LogModules;
  readonly snapshots: SnapshotStore;
  readonly logger: Logger;
}

export interface OpenedData {
  readonly log: Log;
  readonly start: StartPoint;
  /** The snapshot that the state was restored from. The index is 0 if there is none. */
  readonly snapshot: { readonly index: number; readonly root: string };
  /** Whether the log was just created. */
  readonly isNew: boolean;
}

export type OpenDataResult =
  | { readonly ok: true; readonly data: OpenedData }
  | {
      readonly ok: false;
      readonly code: 'empty' | 'corrupt';
      readonly message: string;
      /**
       * Set if other members have the data but this node has lost the record of its vote. It can then only rejoin as a
       * new node.
       */
      readonly mustRejoin?: boolean;
    };

export async function openData(options: OpenOptions, given: OpenModules): Promise<OpenDataResult> {
  const modules: OpenModules = { ...given, log: { ...given.log, keepsFormer: true } };
  const { logger, snapshots } = modules;
  const loaded = await snapshots.load();
  for (const problem of loaded.problems) logger.warn('snapshot damaged', { problem });
  const identity = await readLogIdentity(modules.log);
  const isNew = identity === undefined && loaded.manifest === null;
  const owner = identity ?? options.fresh;
  if (owner === null) return { ok: false, code: 'empty', message: 'there is no log' };
  if (identity === undefined && !isNew) return logIsMissing(loaded.manifest);
  const opened = await openLog(
    { ...logOptions(owner, options), create: isNew, verifyFrom: (loaded.manifest?.index ?? 0) + 1 },
    modules.log,
  );
  if (!opened.ok) return salvageData(owner, loaded, opened.refusal.message, options, modules);
  if (opened.cut !== undefined) logger.warn('torn tail cut, as after a crash', { ...opened.cut });
  const { log } = opened;
  // An existing log can be empty if the process crashed between creating it and writing its first entry. A healing log
  // is also empty, but must not create a cluster.
  const isBlank = log.lastIndex === 0 && loaded.manifest === null && !log.isHealing;
  if (isBlank && options.founds) await beginCluster(log);
  const restored = await restore(loaded, log, options.build);
  if (restored.ok) return { ok: true, data: dataOf(log, restored.start, loaded, isNew) };
  await log.close();
  return salvageData(owner, loaded, restored.message, options, modules);
}

/**
 * Quarantines a damaged log and continues as a member that has lost entries. Fails if there are no other members to
 * restore them.
 */
async function salvageData(
  owner: LogIdentity,
  loaded: LoadedSnapshot,
  problem: string,
  options: OpenOptions,
  { log: logModules, logger }: OpenModules,
): Promise<OpenDataResult> {
  if (!options.hasOthers) return { ok: false, code: 'corrupt', message: problem };
  const restartAfter = pointOf(loaded.manifest);
  const opened: OpenLogResult = await salvage(
    { ...logOptions(owner, options), restartAfter },
    logModules,
  );
  if (!opened.ok) {
    const { code, message } = opened.refusal;
    const mustRejoin = code === 'vote-unknown';
    return { ok: false, code: 'corrupt', message: `${problem} ${message}`, mustRejoin };
  }
  const { log } = opened;
  const restored = await restore(loaded, log, options.build);
  if (!restored.ok) return { ok: false, code: 'corrupt', message: restored.message };
  logger.error(
    'log damaged: quarantined; this node will not vote before the leader has healed it',
    {
      problem,
      setAside: log.quarantined.map(({ file }) => file),
      restartAfter: restartAfter.index,
    },
  );
  return { ok: true, data: dataOf(log, restored.start, loaded, false) };
}

function logOptions(
  { clusterId, nodeId }: LogIdentity,
  { segmentBytesMax }: OpenOptions,
): LogIdentity & { readonly segmentBytesMax?: number } {
  const identity = { clusterId, nodeId };
  return segmentBytesMax === undefined ? identity : { ...identity, segmentBytesMax };
}

function pointOf(manifest: Manifest | null): LogPoint {
  if (manifest === null) return GENESIS;
  const { index, term, chain } = manifest;
  return { index, term, chain: bytesOfHex(chain) };
}

function dataOf(
  log: Log,
  start: StartPoint,
  { manifest }: LoadedSnapshot,
  isNew: boolean,
): OpenedData {
  const { index, root } = manifest ?? { index: 0, root: '' };
  return { log, start, snapshot: { index, root }, isNew };
}

function logIsMissing(manifest: Manifest | null): OpenDataResult {
  return {
    ok: false,
    code: 'corrupt',
    message: `there is a snapshot at index ${manifest?.index} but no log. ${START_ANEW}`,
  };
}
