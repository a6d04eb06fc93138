/** Reads what a simulated member would keep of the log that it had before a snapshot from the leader. */

import { fromLogEntry } from '../../../src/io/daemon/node/consensus/entries.ts';
import { bytesOfHex } from '../../../src/io/daemon/node/storage/restore.ts';
import { entriesOf } from '../../../src/log/closed-segment.ts';
import type { Digest } from '../../../src/log/disk.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { committedUpTo, FORMER_PREFIX } from '../../../src/log/former-segments.ts';
import type { KnownHistory } from '../../../src/log/former-segments.ts';
import { loadImage } from '../../../src/log/segment-file.ts';
import { decodeHeader } from '../../../src/log/segment-header.ts';
import { scanSegment } from '../../../src/log/segment.ts';
import type { Entry } from '../../../src/raft/types.ts';
import type { Host } from './host.ts';
import { storing } from './process.ts';
import { createSimulatedDisk } from './simulated-disk.ts';
import { manifestOf, snapshotIndexes } from './stored-snapshots.ts';

/** Judges the former segments as the daemon does. It reads a copy of the disk, so it does not affect the run. */
export async function keptOfFormerLog(host: Host, digest: Digest): Promise<readonly Entry[]> {
  const points = snapshotIndexes(host.snapshots).flatMap((index) => {
    const manifest = manifestOf(host.snapshots, index);
    return manifest === null ? [] : { index, chain: bytesOfHex(manifest.chain) };
  });
  const clusterId = host.process?.log.identity.clusterId ?? '';
  return (await committedEntriesIn(host.disk.files(), { clusterId, points }, digest)).map(
    fromLogEntry,
  );
}

/** Returns the entries of the former segments among `files` that are certainly committed. */
export async function committedEntriesIn(
  files: ReadonlyMap<string, Uint8Array>,
  known: KnownHistory,
  digest: Digest,
): Promise<readonly LogEntry[]> {
  const entries: LogEntry[] = [];
  for (const [file, bytes] of [...files].sort(([a], [b]) => (a < b ? -1 : 1))) {
    if (!file.startsWith(FORMER_PREFIX)) continue;
    const name = file.slice(FORMER_PREFIX.length);
    const disk = createSimulatedDisk({}, new Map([[name, bytes]]));
    const { image = new Uint8Array(0) } =
      (await loadImage(name, { disk, digest, compressor: storing })) ?? {};
    const decoded = decodeHeader(image, digest);
    if (!decoded.ok) continue;
    const { header } = decoded;
    const segment = { header, image, scan: await scanSegment(image, header, { digest }) };
    entries.push(...entriesOf(segment, header.previous.index + 1, committedUpTo(segment, known)));
  }
  return entries;
}
