/** The compressor of a running node saves more space on a trickle of readings, and stays fast in a flood. */

import { expect, it } from 'vitest';
import { SeededRandom } from '../../src/io/base/lib/seeded-random.ts';
import { brotliCompressor, createNodeCompressor } from '../../src/io/storage/disk/compressor.ts';

it('compresses one segment a minute thoroughly, in a form that every build reads', async () => {
  // given a block of readings with two decimals
  const random = new SeededRandom(1);
  const values = Float64Array.from(
    { length: 65_536 },
    () => Math.round(8_000 * random.next()) / 100,
  );
  const block = Buffer.from(values.buffer);
  const fastBytes = (await brotliCompressor.compress(block)).length;
  let nowMs = 0;
  const compressor = createNodeCompressor({ monotonicMs: () => nowMs });

  // when the block comes first, then after a whole segment, and then a minute later
  const first = await compressor.compress(block);
  await compressor.compress(new Uint8Array(16 * 1024 * 1024));
  const inFlood = await compressor.compress(block);
  nowMs += 60_000;
  const later = await compressor.compress(block);

  // then
  expect(first.length).toBeLessThan(0.92 * fastBytes);
  expect(inFlood.length).toBe(fastBytes);
  expect(later.length).toBe(first.length);
  expect(block.equals(await brotliCompressor.decompress(first, block.length))).toBe(true);
});
