/**
 * Opens the data on a node's disk, with the same steps for the daemon and the simulator: the
 * snapshot, the log, and the state from both.
 *
 * Promise: a directory with data never creates a new cluster; inconsistent data is refused with a
 * sentence, or quarantined and healed if the node is a member of a cluster that can restore it.
 */

import type { LogModules } from '../../../log/disk.ts';
import { GENESIS, type LogIdentity, type LogPoint } from '../../../log/entry.ts';
import type { Log } from '../../../log/log.ts';
import { openLog, type OpenLogResult } from '../../../log/open-log.ts';
import { readLogIdentity } from '../../../log/recovery.ts';
import { salvage } from '../../../log/salvage.ts';
import type { Logger } from '../../ports/system.ts';
import type { LoadedSnapshot, Manifest, SnapshotStore } from '../../ports/snapshots.ts';
import type { Build } from '../../../projections/reducers.ts';
import { beginCluster, bytesOfHex, restore, START_ANEW, type StartPoint } from './restore.ts';

export interface OpenOptions {
  /** The identity for a new log if there is none; null refuses to create one. */
  readonly fresh: LogIdentity | null;
  /** Whether an empty log belongs to a new cluster; otherwise this node waits to be admitted. */
  readonly founds: boolean;
  /** Whether there were other members at the last start: they can restore lost entries. */
  readonly hasOthers: boolean;
  readonly segmentBytesMax?: number;
  /** The build that continues with this data, if it is not this one. */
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
  /** The snapshot that the start is based on; index 0 when there is none. */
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
      /** Other members have the data, but this node has lost its vote: it can only join them as a new node. */
      readonly mustRejoin?: boolean;
    };

export async function openData(
  options: OpenOptions,
  modules: OpenModules,
): Promise<OpenDataResult> {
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
  if (!opened.ok) return salvaged(owner, loaded, opened.refusal.message, options, modules);
  if (opened.cut !== undefined) logger.warn('torn tail cut, as after a crash', { ...opened.cut });
  const { log } = opened;
  // The process may have ended between the creation of the log and its first entry. A healing log
  // is empty for another reason.
  const isBlank = log.lastIndex === 0 && loaded.manifest === null && !log.isHealing;
  if (isBlank && options.founds) await beginCluster(log);
  const restored = await restore(loaded, log, options.build);
  if (restored.ok) return { ok: true, data: dataOf(log, restored.start, loaded, isNew) };
  await log.close();
  return salvaged(owner, loaded, restored.message, options, modules);
}

/** Continues as a member that has lost entries, if others can restore them. */
async function salvaged(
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
