/** Measures a start, and the first plot of a series, on a real node that runs on a copy of a directory. */

import { cp, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { cpuSeconds, inScratch } from '../cluster/process.ts';
import { configFor } from '../footprint/load.ts';
import { withNode, type RunningNode } from '../history/running-node.ts';
import type { Run } from '../replay/timed-run.ts';
import { Receiver } from '../storm/receiver.ts';

/** Returns the processor time of the whole node while it answers. An earlier query has started its history thread. */
export function firstPlot(main: string, directory: string, query: string): Promise<Run> {
  return onCopy(main, directory, async ({ child, url }) => {
    const plot = async (text: string): Promise<string> => {
      const answer = await fetch(`${url}/tocsin/v1/readings?${text}`);
      if (!answer.ok) throw new Error(`the plot has failed: ${await answer.text()}`);
      return answer.text();
    };
    await plot('series=none&from=-1s');
    const before = cpuSeconds(child);
    const beganMs = performance.now();
    const answer = await plot(query);
    const elapsedSeconds = (performance.now() - beganMs) / 1_000;
    return { seconds: cpuSeconds(child) - before, elapsedSeconds, answer };
  });
}

/** Returns the processor time until the node is ready. `prepare` may change the copy first. */
export function restart(main: string, directory: string, prepare: Prepare): Promise<Run> {
  return onCopy(main, directory, (node) => ({ seconds: node.readySeconds, answer: '' }), {
    awaitsIdle: false,
    prepare,
  });
}

type Prepare = (dataDir: string) => Promise<void>;

function onCopy(
  main: string,
  directory: string,
  use: (node: RunningNode) => Run | Promise<Run>,
  {
    awaitsIdle = true,
    prepare,
  }: { readonly awaitsIdle?: boolean; readonly prepare?: Prepare } = {},
): Promise<Run> {
  return inScratch(async (folder) => {
    const dataDir = path.join(folder, 'data');
    const configFile = path.join(folder, 'tocsin.yml');
    await cp(directory, dataDir, { recursive: true });
    await prepare?.(dataDir);
    const receiver = await Receiver.start();
    await writeFile(configFile, configFor(receiver));
    return withNode({ folder, dataDir, configFile }, use, { awaitsIdle, main }).finally(() =>
      receiver.stop(),
    );
  });
}
