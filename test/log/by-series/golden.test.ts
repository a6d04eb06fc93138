/**
 * Pins the form of a segment by series. Every later build must read the file in `golden/` as this test says. Never
 * write that file again, and never change the hashes: a change of the form needs a new version and a second file.
 */

import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { packBySeries } from '../../../src/log/by-series/encode.ts';
import { differenceOf } from '../../../src/log/by-series/repack.ts';
import { unpackSegment } from '../../../src/log/by-series/unpack.ts';
import type { LoadedSegment } from '../../../src/log/closed-segment.ts';
import { decodeHeader } from '../../../src/log/segment-header.ts';
import { scanSegment } from '../../../src/log/segment.ts';
import { BROTLI, pointsOf, selected, STORING } from './segments.ts';

/**
 * The file has over 300 series in two blocks, with names, an entry of Raft and other commands. Its last entries are polls of
 * a later generation, with every form of a record, late points and points without a time.
 */
const FILE = new Uint8Array(await readFile(new URL('golden/version-2.logz', import.meta.url)));

const hashOf = (bytes: Uint8Array): string => Buffer.from(nodeDigest.sha256(bytes)).toString('hex');

async function unpacked(): Promise<LoadedSegment> {
  const { fault, image } = await unpackSegment(FILE, BROTLI);
  const decoded = decodeHeader(image, nodeDigest);
  if (fault !== undefined || !decoded.ok) throw new Error(`the file is refused: ${fault?.what}`);
  return { header: decoded.header, image, scan: await scanSegment(image, decoded.header, BROTLI) };
}

it('the file has format version 2, and unpacks to the pinned segment of version 1', async () => {
  const { image, scan } = await unpacked();

  expect([FILE[8], image[8]]).toEqual([2, 1]);
  expect(scan.fault).toBeUndefined();
  expect(hashOf(image)).toBe('f9a7af98f39fec290a4de0dbbdca38bb5d950bc64e841cf916b61f1c7f392961');
});

it('the reader of single series gives the pinned points, and agrees with the entries about all others', async () => {
  const found = await selected(FILE, { ids: () => [1_002], hasName: () => false });

  expect(found?.flatMap((each) => ('data' in each ? [] : pointsOf(each)))).toEqual([
    '[1700000060000,"gräphite",3,true,1002,"-0",1700000050000]',
    '[1700000061000,"gräphite",3,true,1002,"3.141592653589793",1700000020001]',
    '[1700000062000,"gräphite",3,true,1002,"3.141592653589793",1700000050002]',
    '[1700000063000,"gräphite",3,true,1002,"3.141592653589793",0]',
    '[1700000064000,"gräphite",3,true,1002,"-1e+300",1700000050004]',
    '[1700000065000,"gräphite",3,true,1002,"5e-324",1700000020005]',
  ]);
  expect(await differenceOf(FILE, await unpacked(), BROTLI)).toBeNull();
});

it('this build writes the same parts, whatever bytes the installed Brotli makes of them', async () => {
  expect(hashOf(await packBySeries(await unpacked(), STORING))).toBe(
    '5fb14ce9387fe8408d5be44b5d2213b03f571339468c304033187aa845e6fa37',
  );
});
