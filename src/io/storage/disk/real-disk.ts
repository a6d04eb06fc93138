/**
 * Implements the port `Disk` on a real directory.
 *
 * A write either completes or rejects, and `sync` is fdatasync. Directories get mode 0700 and files 0600, because a log
 * contains all notifications. System errors pass through unchanged. The directory is locked elsewhere, in
 * src/io/storage/snapshots/leveldb/lock.ts.
 */

import { constants } from 'node:fs';
import { mkdir, open, readdir, rename, rm, type FileHandle } from 'node:fs/promises';
import path from 'node:path';
import { syncDirectory } from '#base/lib/durable-files.ts';
import type { Disk, DiskFile, ReadableDisk, ReadableFile } from '#log/disk.ts';
import type { Ballast } from './ballast.ts';

/** Opens a directory as a disk, and creates it durably if it is missing. If the disk is full, `ballast` makes room. */
export async function createRealDisk(options: {
  readonly directory: string;
  readonly ballast?: Ballast;
}): Promise<Disk> {
  const directory = path.resolve(options.directory);
  const { ballast } = options;
  await makeDirectory(directory);
  const at = (name: string): string => path.join(directory, name);
  return {
    ...createReadOnlyDisk({ directory }),
    open: async (name) => new RealFile(await open(at(name), constants.O_RDWR), ballast),
    create: async (name) => {
      const create = () => open(at(name), 'wx+', FILE_MODE);
      return new RealFile(await withRoom(ballast, NAME_BYTES, create), ballast);
    },
    rename: (from, to) => withRoom(ballast, NAME_BYTES, () => rename(at(from), at(to))),
    remove: (name) => rm(at(name)),
    syncDirectory: () => syncDirectory(directory),
  };
}

/** Opens a directory read-only. It may belong to a running daemon. */
export function createReadOnlyDisk(options: { readonly directory: string }): ReadableDisk {
  const directory = path.resolve(options.directory);
  return {
    directory,
    list: async () => {
      const entries = await readdir(directory, { withFileTypes: true });
      return entries.filter((entry) => entry.isFile()).map((entry) => entry.name);
    },
    openToRead: async (name): Promise<ReadableFile | undefined> => {
      try {
        return new RealFile(await open(path.join(directory, name), constants.O_RDONLY));
      } catch (error) {
        if (isMissing(error)) return undefined;
        throw error;
      }
    },
  };
}

const DIRECTORY_MODE = 0o700;
const FILE_MODE = 0o600;
/** The space that is freed for each attempt to create or rename a file. A full XFS refuses even an empty file. */
const NAME_BYTES = 64 * 1024;

/** Runs `change`. While it fails because the disk is full, frees `bytes` of the ballast and runs it again. */
async function withRoom<Result>(
  ballast: Ballast | undefined,
  bytes: number,
  change: () => Promise<Result>,
): Promise<Result> {
  for (;;) {
    try {
      return await change();
    } catch (error) {
      const isFull = (error as NodeJS.ErrnoException).code === 'ENOSPC';
      if (!isFull || (await ballast?.release(bytes)) !== true) throw error;
    }
  }
}

class RealFile implements DiskFile {
  readonly #handle: FileHandle;
  readonly #ballast: Ballast | undefined;

  constructor(handle: FileHandle, ballast?: Ballast) {
    this.#handle = handle;
    this.#ballast = ballast;
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  async read(offset: number, length: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await this.#handle.read(
        bytes,
        filled,
        length - filled,
        offset + filled,
      );
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return bytes.subarray(0, filled);
  }

  async write(offset: number, bytes: Uint8Array): Promise<void> {
    let written = 0;
    // Loop, because a full disk may accept part of the bytes and report the error only on the next write.
    while (written < bytes.length) {
      const from = written;
      const rest = bytes.length - written;
      const write = () => this.#handle.write(bytes, from, rest, offset + from);
      written += (await withRoom(this.#ballast, rest, write)).bytesWritten;
    }
  }

  async sync(): Promise<void> {
    await this.#handle.datasync();
  }

  async truncate(size: number): Promise<void> {
    await this.#handle.truncate(size);
  }

  async close(): Promise<void> {
    await this.#handle.close();
  }
}

async function makeDirectory(directory: string): Promise<void> {
  const first = await mkdir(directory, { recursive: true, mode: DIRECTORY_MODE });
  if (first === undefined) return;
  // A new directory is durable only once its parent has been synced.
  for (let made = directory; made.length >= first.length; made = path.dirname(made)) {
    await syncDirectory(path.dirname(made));
  }
}

function isMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}
