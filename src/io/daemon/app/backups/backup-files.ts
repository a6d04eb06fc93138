/**
 * Lists, writes, verifies and deletes the files in `--backup-dir`. Only the backup process runs this code.
 *
 * A backup is named `tocsin-TIME-CLUSTER-NODE-NUMBER.backup`. The number counts the node's backups, and decides which
 * backups are the oldest. The time does not decide that, because the clock may have been wrong.
 */

import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm, stat, statfs } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile, syncDirectory } from '#base/lib/durable-files.ts';
import { unlessMissing } from '#base/lib/missing-files.ts';
import { readBackup } from '#storage/disk/backup-format.ts';
import { diskSpaceOf } from '../journal/limits.ts';
import type { BackupOwner, BackupReport, StoredBackup, WriteOrder } from './protocol.ts';

/** How many backups of one node are kept. */
const BACKUPS_KEPT = 7;
/** How much is written between two syncs and checks of the free space. Each such step counts as progress. */
const STEP_BYTES = 4 * 2 ** 20;
/** The file in the data directory that says which directory has got the latest backup. */
const PLACE_FILE = 'backup-dir.txt';
const NAME =
  /^tocsin-(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ)-(.+)-(\d{1,15})\.backup(\.unfinished-\d+)?$/;

interface OwnFile {
  readonly file: string;
  readonly at: number;
  readonly number: number;
  readonly isFinished: boolean;
}

export async function newestBackup(owner: BackupOwner): Promise<BackupReport> {
  const files = (await filesOf(owner)).filter(({ isFinished }) => isFinished);
  if (files.length === 0) return { isDirectoryLost: await isDirectoryLost(owner) };
  await notePlace(owner);
  return { newest: files[0], onDataDisk: await onDataDisk(owner, files) };
}

/**
 * Stores `bytes` as a backup, reads the file back to verify it, renames it into place, and then deletes the oldest
 * backups. If it rejects, no backup was added or deleted.
 */
export async function storeBackup(
  order: WriteOrder,
  bytes: AsyncIterable<Uint8Array>,
  onProgress: () => void,
): Promise<BackupReport> {
  const { at, directory } = order;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const own = await filesOf(order);
  // An unfinished file is no backup, and its space may be needed for the new file.
  for (const { file } of own.filter(({ isFinished }) => !isFinished))
    await rm(file, { force: true });
  const earlier = own.filter(({ isFinished }) => isFinished);
  const time = new Date(at).toISOString().slice(0, 19).replaceAll(':', '-');
  const number = (earlier[0]?.number ?? 0) + 1;
  const file = path.join(directory, `tocsin-${time}Z-${idsOf(order)}-${number}.backup`);
  const unfinished = `${file}.unfinished-${process.pid}`;
  const warnings: string[] = [];
  try {
    await write(unfinished, order, bytes, onProgress);
    for await (const part of readBackup(inSteps(createReadStream(unfinished), onProgress))) {
      if (part.kind === 'warning') warnings.push(part.text);
    }
    await rename(unfinished, file);
  } catch (error) {
    await rm(unfinished, { force: true }).catch(() => undefined);
    throw error;
  }
  const written = { newest: { file, at }, warnings };
  try {
    await syncDirectory(directory);
    for (const old of earlier.slice(BACKUPS_KEPT - 1)) await rm(old.file, { force: true });
    return { ...(await newestBackup(order)), ...written };
  } catch (error) {
    return { ...written, problem: (error as Error).message };
  }
}

/**
 * Returns the owner's ids, the path of its directory, and the inode of that directory. The inode changes if a mount is lost.
 * It stays if somebody only moves the backups away.
 */
async function placeOf(owner: BackupOwner): Promise<readonly [name: string, inode: string]> {
  const found = await stat(owner.directory, { bigint: true }).catch(unlessMissing);
  return [`${idsOf(owner)} ${encodeURI(owner.directory)}`, String(found?.ino)];
}

function notedPlace({ dataDirectory }: BackupOwner): Promise<string> {
  return readFile(path.join(dataDirectory, PLACE_FILE), 'utf8').catch(() => '');
}

/** Notes the directory in the data directory, because a mount is most often lost at a reboot. */
async function notePlace(owner: BackupOwner): Promise<void> {
  const place = (await placeOf(owner)).join('\n');
  if (place === (await notedPlace(owner))) return;
  // The backups are good even if the disk of the data directory is full.
  await replaceFile(path.join(owner.dataDirectory, PLACE_FILE), place).catch(() => undefined);
}

async function isDirectoryLost(owner: BackupOwner): Promise<boolean> {
  const [notedName, notedInode] = (await notedPlace(owner)).split('\n');
  const [name, inode] = await placeOf(owner);
  return name === notedName && inode !== notedInode;
}

/** Returns `files` with their sizes, or nothing if they are not on the file system of the data directory. */
async function onDataDisk(
  { dataDirectory, directory }: BackupOwner,
  files: readonly OwnFile[],
): Promise<readonly StoredBackup[]> {
  // Retention may delete these files, so the guess of `isOneDisk` is not enough.
  if ((await stat(directory)).dev !== (await stat(dataDirectory)).dev) return [];
  const sizeOf = async (file: string): Promise<number> =>
    (await stat(file).catch(unlessMissing))?.size ?? 0;
  return Promise.all(files.map(async ({ file }) => ({ file, bytes: await sizeOf(file) })));
}

function idsOf({ clusterId, nodeId }: BackupOwner): string {
  return encodeURIComponent(`${clusterId}-${nodeId}`);
}

/** Returns the files that have the ids of `owner` in their names, newest first. */
async function filesOf(owner: BackupOwner): Promise<readonly OwnFile[]> {
  const entries = await readdir(owner.directory, { withFileTypes: true }).catch(unlessMissing);
  const files = (entries ?? []).flatMap((entry): readonly OwnFile[] => {
    const [, time = '', ids, number, suffix] = NAME.exec(entry.name) ?? [];
    const at = Date.parse(time.replace(/-(\d\d)-(\d\d)Z/, ':$1:$2Z'));
    if (ids !== idsOf(owner) || Number.isNaN(at) || !entry.isFile()) return [];
    const file = path.join(owner.directory, entry.name);
    return [{ file, at, number: Number(number), isFinished: suffix === undefined }];
  });
  return files.sort((a, b) => b.number - a.number);
}

async function write(
  file: string,
  order: WriteOrder,
  bytes: AsyncIterable<Uint8Array>,
  onProgress: () => void,
): Promise<void> {
  const handle = await open(file, 'wx', 0o600);
  try {
    for await (const step of inSteps(bytes, onProgress)) {
      await requireSpace(order, step.length);
      await handle.writeFile(step);
      await handle.sync();
    }
  } finally {
    await handle.close();
  }
}

/** Joins `chunks` into steps of {@link STEP_BYTES}, and calls `onProgress` when the reader has handled a step. */
async function* inSteps(
  chunks: AsyncIterable<Uint8Array>,
  onProgress: () => void,
): AsyncGenerator<Uint8Array> {
  const held: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of chunks) {
    held.push(chunk);
    length += chunk.length;
    if (length < STEP_BYTES) continue;
    yield Buffer.concat(held.splice(0));
    length = 0;
    onProgress();
  }
  yield Buffer.concat(held);
  onProgress();
}

/** Rejects if `bytes` more in the backup directory would take the space that the log needs to go on. */
async function requireSpace(order: WriteOrder, bytes: number): Promise<void> {
  if (!(await isOneDisk(order.directory, order.dataDirectory))) return;
  const { freeBytes, reserveBytes } = await diskSpaceOf(order.dataDirectory);
  if (freeBytes - bytes >= reserveBytes) return;
  throw new Error(
    `the directory is on the disk of the data directory, and the backup would leave less than ${Math.ceil(reserveBytes / 1e6)} MB free there`,
  );
}

/**
 * Whether two directories share their free space. The subvolumes of Btrfs and the datasets of ZFS have device numbers of
 * their own, but report the same free space.
 */
async function isOneDisk(one: string, other: string): Promise<boolean> {
  if ((await stat(one)).dev === (await stat(other)).dev) return true;
  const [a, b] = await Promise.all([statfs(one), statfs(other)]);
  return a.type === b.type && a.bavail === b.bavail;
}
