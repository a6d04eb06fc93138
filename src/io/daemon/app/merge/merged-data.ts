/**
 * Manages `merged/` in the data directory, which holds the data that this node had before it merged into another
 * cluster. Each subfolder is a data directory that the history tools can read, plus the record of its merge.
 *
 * A recorded merge is always completed, however often the process ends in between, and a completed merge is not
 * repeated. The caller must hold the lock of the data directory.
 */

import { mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import { replaceJsonFile, syncDirectory } from '#base/lib/durable-files.ts';
import { unlessMissing } from '#base/lib/missing-files.ts';
import { OLDER_LOG_FOLDER } from '#replay/recording/older-log.ts';

const FOLDER = 'merged';
const RECORD = 'merge.json';

/** How many folders of completed merges are kept, newest first. They do not count against `--retention`. */
export const MERGES_KEPT = 3;

/** The files that belong to one node of one cluster. A merge moves them aside. */
const MOVED = ['log', 'snapshots', 'journal', OLDER_LOG_FOLDER, 'acknowledged', 'node.json'];
/** A merge deletes these files, because they are derived from the log and named by its indexes. */
const REMOVED = ['readings'];

const schema = z.object({
  /** The id of the cluster that the old data belongs to. */
  from: z.string(),
  /** The id of the cluster that the node merges into. */
  into: z.string(),
  reason: z.string(),
  /** When the merge began, in epoch milliseconds. */
  at: z.number(),
  step: z.enum(['moving', 'carrying', 'done']),
});

type MergeRecord = z.infer<typeof schema>;

export type MergeOrder = Omit<MergeRecord, 'step'>;

export interface Merge extends MergeRecord {
  readonly folder: string;
}

/** Records a merge durably. The data is moved by the next {@link setAside}. */
export async function beginMerge(directory: string, record: MergeOrder): Promise<Merge> {
  const name = new Date(record.at).toISOString().replaceAll(':', '-');
  const folder = path.resolve(directory, FOLDER, name);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await syncDirectory(directory);
  await syncDirectory(path.dirname(folder));
  return write({ ...record, folder, step: 'moving' });
}

/** Moves the data of a recorded merge aside. Call it before the data is opened. Returns all merges, oldest first. */
export async function setAside(directory: string): Promise<readonly Merge[]> {
  const merges: Merge[] = [];
  for (const merge of await readMerges(directory)) {
    merges.push(merge.step === 'moving' ? await move(directory, merge) : merge);
  }
  return merges;
}

/** Records that the carry-over is committed, and removes the oldest data beyond {@link MERGES_KEPT}. */
export async function completeMerge(directory: string, merge: Merge): Promise<void> {
  await write({ ...merge, step: 'done' });
  const others = (await readMerges(directory)).filter(
    ({ folder, step }) => step === 'done' && folder !== merge.folder,
  );
  for (const { folder } of others.toReversed().slice(MERGES_KEPT - 1)) {
    // Delete the record last, so that the next merge finds and removes whatever an interruption leaves behind.
    for (const name of [...MOVED, '.']) {
      await rm(path.join(folder, name), { recursive: true, force: true });
    }
  }
}

async function move(directory: string, merge: Merge): Promise<Merge> {
  for (const name of MOVED) {
    await rename(path.join(directory, name), path.join(merge.folder, name)).catch(unlessMissing);
  }
  for (const name of REMOVED) {
    await rm(path.join(directory, name), { recursive: true, force: true });
  }
  await syncDirectory(merge.folder);
  await syncDirectory(directory);
  return write({ ...merge, step: 'carrying' });
}

/**
 * Reads the recorded merges. A folder without a valid record is skipped: it is not from a merge, or the process ended
 * before the merge began.
 */
async function readMerges(directory: string): Promise<readonly Merge[]> {
  const parent = path.resolve(directory, FOLDER);
  const merges: Merge[] = [];
  for (const name of ((await readdir(parent).catch(unlessNoFolder)) ?? []).toSorted()) {
    const folder = path.join(parent, name);
    const text = await readFile(path.join(folder, RECORD), 'utf8').catch(unlessNoFolder);
    const record = recordOf(text ?? '');
    if (record !== null) merges.push({ ...record, folder });
  }
  return merges;
}

function recordOf(text: string): MergeRecord | null {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    return null;
  }
}

async function write(merge: Merge): Promise<Merge> {
  const { folder, ...record } = merge;
  await replaceJsonFile(path.join(folder, RECORD), record);
  return merge;
}

/** Like `unlessMissing`, but also returns null if a file stands in the place of a folder. */
function unlessNoFolder(error: NodeJS.ErrnoException): null {
  return error.code === 'ENOTDIR' ? null : unlessMissing(error);
}
