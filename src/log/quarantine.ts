/**
 * Names and lists the files of a damaged log that a salvage has quarantined.
 *
 * Their names are never used by a log, and Tocsin never reads, changes or removes them. They are kept for inspection
 * and take disk space, so opening the log lists them.
 */

import type { ReadableDisk } from './disk.ts';
import { withFile } from './segment-file.ts';

/** One file that is kept for inspection only. */
export interface QuarantinedFile {
  readonly file: string;
  readonly bytes: number;
}

const NAME = /^damaged-\d+-/;

/**
 * Returns a name such as `damaged-8-0000000003-0000000000000101.log`: the sequence number of the segment that restarted
 * the log, followed by the old name.
 */
export function quarantineName(file: string, sequence: number): string {
  return `damaged-${sequence}-${file}`;
}

/** Lists the quarantined files that are still in the directory. */
export async function listQuarantined(disk: ReadableDisk): Promise<readonly QuarantinedFile[]> {
  const found: QuarantinedFile[] = [];
  for (const file of (await disk.list()).toSorted()) {
    if (!NAME.test(file)) continue;
    const bytes = await withFile(disk, file, (open) => open.size());
    if (bytes !== undefined) found.push({ file, bytes });
  }
  return found;
}
