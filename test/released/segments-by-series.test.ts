/** A directory of 0.6.0 is packed by series only after the upgrade is finalized, and gives the same answers throughout. */

import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { blockingCompressor } from '../../src/io/storage/disk/compressor.ts';
import { joined } from '../../src/log/by-series/file.ts';
import { repack } from '../../src/log/by-series/repack.ts';
import { pack, unpack } from '../../src/log/packed.ts';
import { BROTLI } from '../log/by-series/segments.ts';
import {
  command,
  configFile,
  isReady,
  PROGRAM,
  refused,
  scratch,
  start,
  tocsin,
  until,
  type Daemon,
} from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';

const TODAY = PROGRAM[1] as string;
const CONFIG = `
route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: HighCpu, series: 'cpu.h1?', above: 90}]
`;
/** With this retention, a segment has 1 MB, which are about 80,000 readings. */
const FLAGS = ['--retention', '1d,34MB'];

/** Sends rounds of 5,000 series. */
async function send(node: Daemon, rounds: number, metric = 'cpu'): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    const lineOf = (host: number): string =>
      `${metric}.h${host} ${(((host + 3) * (round + 5) * 7_919) % 9_973) / 100}`;
    const body = Array.from({ length: 5_000 }, (_, host) => lineOf(host)).join('\n');
    await node.getWhenReady('/tocsin/v1/observations', { method: 'POST', body });
  }
}

async function closedFilesIn(dataDir: string): Promise<readonly string[]> {
  const names = (await readdir(`${dataDir}/log`)).filter((name) => /^\d.*\.logz?$/.test(name));
  return names
    .toSorted()
    .slice(0, -1)
    .map((name) => `${dataDir}/log/${name}`);
}

async function isCompressed(dataDir: string): Promise<boolean> {
  return (await closedFilesIn(dataDir)).every((file) => file.endsWith('.logz'));
}

/** Returns the format versions of the closed segments, each once. */
async function versionsIn(dataDir: string): Promise<readonly (number | undefined)[]> {
  const files = await closedFilesIn(dataDir);
  return [...new Set(await Promise.all(files.map(async (file) => (await readFile(file))[8])))];
}

async function answersOf(
  main: string,
  node: Daemon,
  dataDir: string,
  range: Readonly<Record<'from' | 'to', string>>,
) {
  const { from, to } = range;
  const plot = (step: string) =>
    node.getWhenReady(`/tocsin/v1/readings?series=cpu.h12&from=${from}&to=${to}&step=${step}`);
  const body = JSON.stringify({ check: { name: 'Tried', series: 'cpu.h2?', above: 80 }, from, to });
  const printed = async (...args: readonly string[]): Promise<string> => {
    const { code, stderr, stdout } = await command(
      process.execPath,
      main,
      'log',
      dataDir,
      '--from',
      from,
      '--to',
      to,
      ...args,
      '-o',
      'csv',
    );
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
  return {
    plots: [await plot('100ms'), await plot('1m')],
    preview: await node.getWhenReady('/tocsin/v1/preview', { method: 'POST', body }),
    readings: await printed('--series', 'cpu.h{7,12,4999}'),
    commands: await printed('--kind', 'observe,flush'),
  };
}

/** Leaves the first closed segment in the release's thorough packing, and packs the second quickly, and the rest by series. */
async function mixPackings(dataDir: string): Promise<void> {
  const [, second = '', ...others] = await closedFilesIn(dataDir);
  const parts: Uint8Array[] = [];
  for await (const part of pack((await unpack(await readFile(second), BROTLI)).image, BROTLI))
    parts.push(part);
  await writeFile(second, joined(parts));
  for (const file of others) {
    const result = await repack(await readFile(file), {
      ...BROTLI,
      compressor: blockingCompressor,
    });
    if (result.outcome === 'repacked') await writeFile(file, result.bytes);
  }
}

it(
  '0.6.0 and this build give the same answers, before and after packing by series',
  { timeout: 600_000 },
  async ({ skip }) => {
    // Given a directory of the release with compressed segments, and the release's answers.
    const old = await releasedBuild('9b162487b', skip);
    const folder = await scratch();
    const [config, dataDir, mixed] = [
      await configFile(folder, CONFIG),
      `${folder}/n1`,
      `${folder}/mixed`,
    ];
    const options = { config, dataDir, flags: FLAGS };
    let node = await start({ ...options, main: old });
    // A node compresses soon after its start, and then only once a minute.
    const restart = async (main: string): Promise<void> => {
      expect(await node.kill('SIGTERM')).toBe(0);
      node = await start({ ...options, main });
      await until(() => isReady(node));
    };
    await until(() => isReady(node));
    await send(node, 1);
    const from = new Date().toISOString();
    await send(node, 56);
    const range = { from, to: new Date().toISOString() };
    await restart(old);
    await until(() => isCompressed(dataDir));
    const expected = await answersOf(old, node, dataDir, range);
    expect(expected.readings.split('\n').length).toBeGreaterThan(3 * 55);
    expect((expected.preview as { alerts: unknown[] }).alerts.length).toBeGreaterThan(10);
    expect(await node.kill('SIGTERM')).toBe(0);

    // A copy with all three packings gives these answers.
    await cp(dataDir, mixed, { recursive: true });
    await mixPackings(mixed);
    expect(await versionsIn(mixed)).toEqual([1, 2]);
    const onMixed = await start({ ...options, dataDir: mixed, main: TODAY });
    expect(await answersOf(TODAY, onMixed, mixed, range)).toEqual(expected);
    await onMixed.kill('SIGKILL');

    // Before the finalization, this build compresses as the release does, and deletes the release's cache for plots.
    await mkdir(`${dataDir}/readings`, { recursive: true });
    await restart(TODAY);
    // These are other series, because a plot by minute shows the whole of its last minute.
    await send(node, 18, 'load');
    await restart(TODAY);
    await until(() => isCompressed(dataDir));
    expect(await answersOf(TODAY, node, dataDir, range)).toEqual(expected);
    expect(existsSync(`${dataDir}/readings`)).toBe(false);
    await restart(old);
    expect(await versionsIn(dataDir)).toEqual([1]);

    // After the finalization, it packs the older segments too.
    await restart(TODAY);
    await expect
      .poll(() => tocsin('members', 'finalize', '--url', node.url('')))
      .toMatchObject({ code: 0 });
    await restart(TODAY);
    await until(async () => !(await versionsIn(dataDir)).includes(1));
    expect(await answersOf(TODAY, node, dataDir, range)).toEqual(expected);
    expect(await node.kill('SIGTERM')).toBe(0);
    expect(await tocsin('verify', dataDir)).toMatchObject({ code: 0 });

    // And the release refuses the directory, without taking it for damaged.
    const tooOld = await refused({ ...options, main: old });
    expect(tooOld.code).toBe(5);
    expect(tooOld.stderr).toMatch(/newer/);
  },
);
