/** SIGTERM at many points of the start of a new node. */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { thorough } from '../../support/thorough.ts';
import { configFile, scratch, spawnDaemon } from './program.ts';

const CONFIG = `
route: {receiver: x}
receivers: [{name: x}]
checks: [{name: Hi, series: 'a.*', above: 1}]
`;

/** A line of the log, and how long after it the signal comes. */
const LINES = ['new cluster', 'data opened', '"role":"candidate"', '"role":"leader"', 'listening'];
const DELAYS_MS = [0, 1, 2, 4, 8, 15, 30, 60, 120, 250];
const ALL = LINES.flatMap((line) => DELAYS_MS.map((delayMs) => ({ line, delayMs })));
/** The sample has each line once, with delays from short to long. */
const MOMENTS = thorough(
  ALL,
  ALL.filter((_, i) => i % (DELAYS_MS.length + 2) === 0),
);

it.each(MOMENTS)(
  'a new node that is stopped $delayMs ms after it logs $line exits with 0 and logs no error',
  async ({ line, delayMs }) => {
    const folder = await scratch();
    const config = await configFile(folder, CONFIG);
    const child = spawnDaemon({ config, dataDir: `${folder}/data` });
    const closed = once(child, 'close') as Promise<[number | null]>;
    const log: string[] = [];
    createInterface({ input: child.stderr as NodeJS.ReadableStream }).on('line', (said) => {
      log.push(said);
      if (said.includes(line)) void delay(delayMs).then(() => child.kill('SIGTERM'));
    });

    const [code] = await closed;
    const faults = log.filter((said) => !/^\{"level":"(?:debug|info)"/.test(said));
    expect({ code, faults }).toEqual({ code: 0, faults: [] });
  },
  120_000,
);
