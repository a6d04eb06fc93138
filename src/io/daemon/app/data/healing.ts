/**
 * Heals damaged data by restarting the daemon within the same process. This covers damage that is found while the node
 * runs, the loss of the node's vote record, and a snapshot store that a full disk has interrupted.
 *
 * Damaged data is moved aside and never deleted. A node without other members never gives up its data.
 */

import { mkdir, rename } from 'node:fs/promises';
import path from 'node:path';
import { unlessMissing } from '#base/lib/missing-files.ts';
import type { Logger } from '#base/ports/system.ts';
import { LogDamaged } from '#log/damage.ts';
import { DISK_FULL } from '#storage/snapshots/leveldb/lock.ts';
import { SnapshotWriteFailed } from '#storage/snapshots/store.ts';
import type { DaemonOptions, Remedy } from '../options.ts';
import { MustRejoin } from '../process/startup-error.ts';
import { NodeFile, type NodeFilePaths } from './node-file.ts';

/** The most restarts for healing in one process. A disk that keeps damaging data needs an operator. */
const HEALING_STARTS_MAX = 3;

/**
 * Matches LevelDB's errors for a file that is overwritten, truncated or missing. A full or failing disk gives other
 * messages.
 */
const LEVEL_DAMAGE = /Corruption: |\.ldb: (?:No such file|Invalid argument)/;

/** Returns the options for a restart that heals `error`, or null if the process has to exit. */
export function optionsToHeal(
  error: unknown,
  options: DaemonOptions,
  logger: Logger,
): DaemonOptions | null {
  const remedy = error instanceof Error ? remedyFor(error, options) : null;
  const starts = (options.healing?.starts ?? 0) + 1;
  if (remedy === null || starts > HEALING_STARTS_MAX) return null;
  const what = remedy === 'reopen-snapshots' ? 'snapshot store interrupted' : 'data damaged';
  logger.error(`${what}: this node starts again to heal it`, {
    problem: (error as Error).message,
    remedy,
  });
  return { ...options, healing: { remedy, starts } };
}

function remedyFor(error: Error, options: DaemonOptions): Remedy | null {
  if (error instanceof MustRejoin) return isMeantToBeAlone(options) ? null : 'rejoin';
  if (error instanceof LogDamaged) return 'check-log';
  const isOfWrite = error instanceof SnapshotWriteFailed;
  if (isOfWrite && DISK_FULL.test(error.message)) return 'reopen-snapshots';
  const isFolderGone = isOfWrite && /no such file/i.test(error.message);
  return isFolderGone || LEVEL_DAMAGE.test(error.message) ? 'rebuild-snapshots' : null;
}

/**
 * Whether the flags say that this node runs alone. If such a node gave up its data, it would create an empty cluster or
 * wait for members that are gone.
 */
function isMeantToBeAlone({
  bootstrapExpect,
  join,
  listsOnlySelf,
  standalone,
}: DaemonOptions): boolean {
  return standalone || listsOnlySelf === true || (bootstrapExpect === 'listed' && join.length < 2);
}

/**
 * Moves the data of a member into the folder `aside`, and prepares the data directory for a new node that joins the other
 * members. `node.json` changes last, so the next start repeats an interrupted move.
 */
export async function setAsideToRejoin(
  paths: NodeFilePaths,
  aside: string,
  nodeId: string,
): Promise<void> {
  const { copies, directory } = paths;
  await mkdir(aside, { mode: 0o700 });
  for (const name of ['log', 'snapshots', 'readings', path.basename(copies)]) {
    await rename(path.join(directory, name), path.join(aside, name)).catch(unlessMissing);
  }
  await NodeFile.replace(paths, nodeId);
}
