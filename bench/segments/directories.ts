/** Writes six hours of the ordinary load twice: only compressed, and packed by series. */

import { existsSync } from 'node:fs';
import { cp, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { HOUR_MS, MINUTE_MS } from '../../src/io/base/lib/time/durations.ts';
import { blockingCompressor } from '../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import { repack } from '../../src/log/by-series/repack.ts';
import { pack, unpack } from '../../src/log/packed.ts';
import { progress } from '../cluster/process.ts';
import type { ValueOptions } from '../footprint/values.ts';
import { writeOrdinaryLoad } from '../past/ordinary-hour.ts';

/** The size at which a node closes a segment. */
export const SEGMENT_BYTES = 16 * 1024 * 1024;
/** The codec of a node's packing thread. */
export const THOROUGH = { digest: nodeDigest, compressor: blockingCompressor };

export interface Directories {
  readonly original: string;
  readonly bySeries: string;
}

/** Returns the two directories in `folder`, and writes those that are missing. */
export async function directoriesIn(
  folder: string,
  { hours, ...values }: ValueOptions & { readonly hours: number },
): Promise<Directories> {
  const quick = await made(path.join(folder, 'quick'), async (directory) => {
    const endsAt = Math.floor(Date.now() / MINUTE_MS) * MINUTE_MS;
    const times = { beginsAt: endsAt - hours * HOUR_MS, endsAt, busyFrom: endsAt };
    await writeOrdinaryLoad({ directory, ...times, ...values, segmentBytesMax: SEGMENT_BYTES });
  });
  const original = await made(path.join(folder, 'original'), (directory) =>
    copyConverted(quick, directory, packedThoroughly),
  );
  const bySeries = await made(path.join(folder, 'by-series'), (directory) =>
    copyConverted(original, directory, packedBySeries),
  );
  return { original, bySeries };
}

/** Returns `directory`. If it is missing, `write` fills it under another name first, so that it is never half written. */
export async function made(
  directory: string,
  write: (directory: string) => Promise<void>,
): Promise<string> {
  if (existsSync(directory)) return directory;
  progress(`writing ${directory}`);
  const unfinished = `${directory}.unfinished`;
  await rm(unfinished, { recursive: true, force: true });
  await write(unfinished);
  await rename(unfinished, directory);
  return directory;
}

export async function copyConverted(
  from: string,
  to: string,
  convert: (file: Uint8Array) => Promise<Uint8Array>,
): Promise<void> {
  await cp(from, to, { recursive: true });
  for (const file of await closedSegmentsIn(to))
    await writeFile(file, await convert(new Uint8Array(await readFile(file))));
}

async function packedThoroughly(file: Uint8Array): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const part of pack((await unpack(file, THOROUGH)).image, THOROUGH)) parts.push(part);
  return Buffer.concat(parts);
}

export async function packedBySeries(file: Uint8Array): Promise<Uint8Array> {
  const result = await repack(file, THOROUGH);
  if (result.outcome !== 'repacked') throw new Error(`not packed: ${JSON.stringify(result)}`);
  return result.bytes;
}

async function closedSegmentsIn(directory: string): Promise<readonly string[]> {
  const log = path.join(directory, 'log');
  const names = (await readdir(log)).filter((name) => name.endsWith('.logz'));
  return names.map((name) => path.join(log, name));
}

export async function closedBytesIn(directory: string): Promise<number> {
  let bytes = 0;
  for (const file of await closedSegmentsIn(directory)) bytes += (await stat(file)).size;
  return bytes;
}
