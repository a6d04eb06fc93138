/** Compression of segments that are larger than the pieces in which it reads, packs and verifies them. */

import { expect, it } from 'vitest';
import { brotliCompressor } from '../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import type { Compressor } from '../../src/log/disk.ts';
import type { Log } from '../../src/log/log.ts';
import { openLog } from '../../src/log/open-log.ts';
import { createSimulatedDisk } from '../support/simulator/simulated-disk.ts';
import { contentOf, entry, on, SMALL } from './world.ts';

const MIB = 1024 * 1024;
/** One for each segment: a larger one follows a smaller one, and the other way round. */
const WRITTEN = [1.1, 2.5, 1.3, 0.1].map((mib, i) => entry(i + 1, 1, Math.floor(mib * MIB)));

async function logWith(compressor: Compressor): Promise<Log> {
  const opened = await openLog(SMALL, on(createSimulatedDisk(), compressor));
  if (!opened.ok) throw new Error(opened.refusal.message);
  for (const each of WRITTEN) await opened.log.append({ entries: [each] });
  return opened.log;
}

it('entries are the same afterwards, and in each pause', async () => {
  const log = await logWith(brotliCompressor);
  const sumsOf = (all: typeof WRITTEN): string =>
    all.map(({ data }) => nodeDigest.crc32(data)).join();
  const seen: string[] = [];
  const read = async (): Promise<void> => void seen.push(sumsOf(await contentOf(log)));

  expect(await log.compressClosed(read)).toMatchObject({ segments: 3 });
  await read();

  expect(seen.length).toBeGreaterThan(3 * 4);
  expect(new Set(seen)).toEqual(new Set([sumsOf(WRITTEN)]));
});

it('a compressor that changes one byte of the last block is found out', async () => {
  const log = await logWith({
    ...brotliCompressor,
    compress: (bytes) => brotliCompressor.compress(bytes.length < MIB ? bytes.with(9, 1) : bytes),
  });

  await expect(log.compressClosed()).rejects.toThrow(/did not read back/);
});
