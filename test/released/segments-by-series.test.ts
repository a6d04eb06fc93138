/** A node packs the closed segments of a directory of 0.6.0 by series, and the answers stay the same. */

import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { hasTool } from '../support/tools.ts';
import { inProcess } from '../system/blackbox/in-process.ts';
import { until } from '../system/blackbox/program.ts';
import { rowsOf, StoredData } from './stored-data.ts';

const STEP_MS = 100;

/** Returns the format version of each compressed segment. Version 2 is packed by series. */
async function versionsIn(dataDir: string): Promise<readonly (number | undefined)[]> {
  const names = (await readdir(`${dataDir}/log`)).filter((name) => name.endsWith('.logz'));
  return Promise.all(names.map(async (name) => (await readFile(`${dataDir}/log/${name}`))[8]));
}

it.skipIf(!hasTool('faketime'))(
  'the log of 0.6.0 gives the same answers before and after packing by series',
  async () => {
    // Given a directory of the release with compressed segments, and with the release's cache for plots.
    const stored = await StoredData.unpack('9b162487b');
    const { dataDir, recorded } = stored;
    await mkdir(`${dataDir}/readings`, { recursive: true });
    const events = rowsOf(recorded.timeline);
    const from = events[0].at;
    const to = events.at(-1).lastAt;
    const logged = async (...flags: readonly string[]): Promise<string> =>
      (await inProcess('log', dataDir, '--to', to, '-o', 'jsonl', ...flags)).stdout;
    const answers = async () => ({
      readings: await logged('--series', 'load.h{7,12,499}'),
      commands: await logged('--kind', 'observe,flush'),
    });
    const before = await answers();
    expect(rowsOf(before.readings)).toHaveLength(3 * recorded.readings.length);
    expect(await versionsIn(dataDir)).toEqual([1, 1]);

    // When a node has run on it.
    const node = await stored.start();
    await until(async () => !(await versionsIn(dataDir)).includes(1));

    // Then the tools give the same answers, a plot has the same readings, and the cache is gone.
    expect(await answers()).toEqual(before);
    const maxByStep = new Map<number, number>();
    for (const { at, value } of rowsOf(before.readings).filter(
      ({ series }) => series === 'load.h7',
    )) {
      const step = Math.floor(Date.parse(at) / STEP_MS) * STEP_MS;
      maxByStep.set(step, Math.max(value, maxByStep.get(step) ?? 0));
    }
    const plot = `/tocsin/v1/readings?series=load.h7&from=${from}&to=${to}&step=${STEP_MS}ms`;
    expect(await stored.ask(node, plot)).toMatchObject({
      at: [...maxByStep.keys()],
      max: [...maxByStep.values()],
    });
    expect(existsSync(`${dataDir}/readings`)).toBe(false);
    expect(await node.kill('SIGTERM')).toBe(0);
    expect(await inProcess('verify', dataDir)).toMatchObject({ code: 0 });
  },
);
