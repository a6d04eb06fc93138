/**
 * The decoders of a segment by series accept any bytes, and bound their memory and their work by the size of a segment.
 * Checksums would stop nearly all changed bytes, so these tests use a checksum that accepts everything.
 */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { packBySeries } from '../../../src/log/by-series/encode.ts';
import { SEED } from '../../support/seed.ts';
import { thorough } from '../../support/thorough.ts';
import { fleet, segmentOf, STORING } from './segments.ts';

/** The thread fails if its heap exceeds this size. */
const HEAP_MB = 64;
/** The most bytes of buffers that one file may keep: the largest segment, and one byte for each of its readings. */
const BUFFER_BYTES_MAX = 160 * 1024 * 1024;

const built = (file: string): string => new URL(`../../../dist/${file}`, import.meta.url).href;

/** It runs in a thread of its own, so that the heap has a limit, and so that the test can end an endless loop. */
const PROGRAM = `
import { parentPort, workerData } from 'node:worker_threads';
import { SeriesFile, sourceOf } from '${built('log/by-series/file.js')}';
import { selectEntries } from '${built('log/by-series/select.js')}';
import { unpackSegment } from '${built('log/by-series/unpack.js')}';

const codec = { digest: { crc32: () => 0 }, compressor: { decompress: async (bytes) => bytes } };
const selection = { ids: ({ ids }) => ids, hasName: () => true, tags: new Set(Array(99).keys()) };
const counts = { faults: 0, refusals: 0, selections: 0, bufferBytes: 0 };
for (const bytes of workerData) {
  const before = process.memoryUsage().arrayBuffers;
  const { entries = [], fault } = await unpackSegment(bytes, codec);
  for (const { remains } of entries) remains?.();
  if (fault !== undefined) counts.faults++;
  const file = await SeriesFile.open(sourceOf(bytes), codec);
  const { firstIndex: from, entries: all } = file?.outline ?? {};
  const found = file && (await selectEntries(file, selection, { from, to: from + all.length - 1 }, codec));
  if (found === null) counts.refusals++;
  else if ([...found].length > 0) counts.selections++;
  counts.bufferBytes = Math.max(counts.bufferBytes, process.memoryUsage().arrayBuffers - before);
}
parentPort.postMessage(counts);
`;

function mutated(file: Uint8Array, random: SeededRandom): Uint8Array {
  const below = (limit: number): number => Math.floor(random.next() * limit);
  const bytes = Uint8Array.from(file);
  // Most numbers that a decoder must distrust are in the outline near the start, and in the blocks near the end.
  const somewhere = (): number =>
    [256 + below(200), bytes.length - below(900), below(bytes.length)][below(3)] as number;
  for (let changes = 1 + below(3); changes > 0; changes--) {
    const at = somewhere();
    const kind = below(4);
    if (kind === 0) bytes[at] = below(256);
    else if (kind === 1) bytes[at] = (bytes[at] ?? 0) ^ (1 << below(8));
    // Bytes with the high bit make a number large.
    else if (kind === 2) bytes.fill(0xff, at, at + 1 + below(8));
    else bytes.copyWithin(at, somewhere(), somewhere());
  }
  return below(20) === 0 ? bytes.slice(0, below(bytes.length)) : bytes;
}

it(
  'changed files cause no exception, no endless loop, and no more memory than a segment takes',
  async () => {
    const codec = { ...STORING, digest: { ...nodeDigest, crc32: (): number => 0 } };
    const file = await packBySeries(await segmentOf(fleet(30, 5)), codec);
    const random = new SeededRandom(SEED);
    const files = Array.from({ length: thorough(40_000, 1_500) }, () => mutated(file, random));

    const thread = new Worker(new URL(`data:text/javascript,${encodeURIComponent(PROGRAM)}`), {
      workerData: files,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
      execArgv: [],
    });
    onTestFinished(() => thread.terminate().then(() => undefined));
    const [counts] = (await once(thread, 'message')) as [Record<string, number>];

    expect(counts['bufferBytes']).toBeLessThan(BUFFER_BYTES_MAX);
    const rare = ['faults', 'refusals', 'selections'].filter(
      (it) => !(Number(counts[it]) > files.length / 20),
    );
    expect(rare).toEqual([]);
  },
  thorough(600_000, 60_000),
);
