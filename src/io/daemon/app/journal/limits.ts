/** Computes how much of the disk the journal may take. */

import { statfs } from 'node:fs/promises';

const JOURNAL_PART = 1 / 16;
const DAY_PART = 1 / 16;
const DAY_BYTES_MIN = 256_000;
/** The journal leaves this much of the disk to the log: a size or a part of the disk, whichever is less. */
const RESERVE = { bytes: 256e6, part: 1 / 20 } as const;

/** Returns the journal's share of the size in `--retention`. */
export function journalBytesOf(retentionBytes: number): number {
  return Math.floor(retentionBytes * JOURNAL_PART);
}

/** Returns the allowance of one day of the journal. */
export function dayBytesOf(retentionBytes: number): number {
  return dayBytesOfJournal(journalBytesOf(retentionBytes));
}

/** Returns the allowance of one day in a journal of this size. */
export function dayBytesOfJournal(journalBytes: number): number {
  return Math.max(DAY_BYTES_MIN, Math.floor(journalBytes * DAY_PART));
}

/** Returns the free space of a disk, and how much of it the journal leaves to the log. */
export async function diskSpaceOf(
  directory: string,
): Promise<{ readonly freeBytes: number; readonly reserveBytes: number }> {
  // Some file systems do not report their size.
  const disk = await statfs(directory).catch(() => null);
  if (disk === null) return { freeBytes: Infinity, reserveBytes: 0 };
  const reserveBytes = Math.min(RESERVE.bytes, disk.blocks * disk.bsize * RESERVE.part);
  return { freeBytes: disk.bavail * disk.bsize, reserveBytes };
}

/** Rejects if the disk is nearly full. A node stops when its log cannot be written, so the journal must stop earlier. */
export async function checkFreeSpace(directory: string): Promise<void> {
  const { freeBytes, reserveBytes } = await diskSpaceOf(directory);
  if (freeBytes >= reserveBytes) return;
  throw new Error(
    `the disk of ${directory} has only ${Math.floor(freeBytes / 1e6)} MB free: enlarge it, or lower the size in --retention`,
  );
}
