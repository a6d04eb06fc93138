/** The worker thread that packs a segment by series, with the built program. */

import { expect, it } from 'vitest';
import { PackingThread } from '../../../../src/io/storage/disk/packing-thread.ts';
import { differenceOf } from '../../../../src/log/by-series/repack.ts';
import { BROTLI, compressed, fleet, segmentOf } from '../../../log/by-series/segments.ts';

const PROGRAM = new URL('../../../../dist/io/bundle/packing-thread.js', import.meta.url);
const segment = await segmentOf(fleet(300, 9));
const scripted = (text: string): URL => new URL(`data:text/javascript,${encodeURIComponent(text)}`);

it('packs a segment once the process has enough free memory', async () => {
  let freeBytes = 10_000_000;
  const thread = new PackingThread(PROGRAM, () => freeBytes);

  expect(await thread.repack(await compressed(segment))).toEqual({
    outcome: 'postponed',
    lackingBytes: 32 * 1024 * 1024 + 12 * segment.image.length - freeBytes,
  });
  freeBytes = 100_000_000;
  const result = await thread.repack(await compressed(segment));

  if (result.outcome !== 'repacked') throw new Error(JSON.stringify(result));
  expect(await differenceOf(result.bytes, segment, BROTLI)).toBeNull();
});

it('an exception in the thread fails only that segment', async () => {
  const thread = new PackingThread(scripted('throw new Error("a bug")'), () => Infinity);

  for (let attempt = 0; attempt < 2; attempt++) {
    const result = await thread.repack(await compressed(segment));
    expect(result).toEqual({ outcome: 'failed', problem: 'the worker thread failed: a bug' });
  }
});

it('closing ends a thread that is still working, and starts no other', async () => {
  const thread = new PackingThread(scripted('for (;;);'), () => Infinity);
  const running = thread.repack(await compressed(segment));

  await thread.close();

  expect(await running).toEqual({ outcome: 'postponed' });
  expect(await thread.repack(await compressed(segment))).toEqual({ outcome: 'postponed' });
});
