/**
 * Keeps the segments of the *former log*, which is the log that a member had before a snapshot from the leader
 * restarted it.
 *
 * The log only renames these segments, to names that it never reads. The owner of the log takes the committed entries
 * from them, and deletes the files.
 */

import { pointAt, type LoadedSegment, type SegmentRef } from './closed-segment.ts';
import type { LogModules, ReadableDisk } from './disk.ts';
import type { LogPoint } from './entry.ts';
import { isLaterEpoch } from './epoch.ts';
import { nameOf, parseSegmentFileName, withFile, type SegmentName } from './segment-file.ts';
import { HEADER_BYTES } from './segment-header.ts';

/** A former segment has this prefix before its earlier name. */
export const FORMER_PREFIX = 'former-';

export interface FormerSegment extends SegmentName {
  readonly file: string;
  readonly bytes: number;
}

/** Takes the segments that a snapshot has replaced out of the log. A segment without content is always deleted. */
export async function retireSegments(
  segments: readonly SegmentRef[],
  { disk, keepsFormer }: LogModules,
): Promise<void> {
  for (const { bytes, header, packed } of segments) {
    const file = nameOf(header, packed);
    const isKept = keepsFormer && bytes > HEADER_BYTES;
    await (isKept ? disk.rename(file, FORMER_PREFIX + file) : disk.remove(file));
  }
  await disk.syncDirectory();
}

/** Lists the former segments in the order of writing. */
export async function listFormer(disk: ReadableDisk): Promise<readonly FormerSegment[]> {
  const found: FormerSegment[] = [];
  for (const file of (await disk.list()).filter((it) => it.startsWith(FORMER_PREFIX)).sort()) {
    const name = parseSegmentFileName(file.slice(FORMER_PREFIX.length));
    const bytes = await withFile(disk, file, (open) => open.size());
    if (name !== undefined && bytes !== undefined) found.push({ ...name, file, bytes });
  }
  return found;
}

/** What a member knows about the history of its cluster. */
export interface KnownHistory {
  readonly clusterId: string;
  /** Entries that are known to be committed, such as the last entry of each snapshot. */
  readonly points: readonly Omit<LogPoint, 'term'>[];
}

/**
 * Returns the index up to which a segment certainly holds the committed history of the cluster. The index is below the
 * segment's first entry if that is certain for no entry.
 *
 * The evidence is the commit index that the segment itself has recorded, or a known point with the same hash chain. The
 * commit index of an earlier epoch is no evidence, because a recovery may have continued from an earlier entry.
 */
export function committedUpTo(segment: LoadedSegment, { clusterId, points }: KnownHistory): number {
  const { header, scan } = segment;
  const isThisEpoch = header.clusterId === clusterId;
  if (!isThisEpoch && !isLaterEpoch(clusterId, header.clusterId)) return 0;
  const commit = isThisEpoch ? Math.min(scan.tail.hardState.commit, scan.tail.index) : 0;
  let upTo = commit;
  for (const { chain, index } of points) {
    if (index <= header.previous.index || index > scan.tail.index) continue;
    const isSame = pointAt(segment, index).chain.every((byte, i) => byte === chain[i]);
    if (isSame) upTo = Math.max(upTo, index);
    else if (index <= commit) return 0;
  }
  return upTo;
}
