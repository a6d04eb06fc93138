/** Runs the night of scenario.ts on a real node, for the tests of a file, the pictures, and whoever looks. */

import { spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { envOfNode } from '../../support/code-cache.ts';
import { configuration, play, sendReadings, startSink } from './scenario.ts';

export interface Night {
  /** `http://127.0.0.1:port`, and the prefix if the flags have one. */
  readonly url: string;
  readonly close: () => Promise<void>;
}

/**
 * Resolves once the alerts fire. `root` is the folder with the built program; before the alerts, a reading is
 * sent in each of `readingSeconds`.
 */
export async function startNight(
  root: string,
  flags: readonly string[] = [],
  readingSeconds = 0,
): Promise<Night> {
  const sink = await startSink();
  const { url, close } = await startNode(root, { 'tocsin.yml': configuration(sink.url) }, flags);
  await sendReadings(url, readingSeconds);
  await play(url);
  return { url, close: () => close().then(sink.close) };
}

/** Resolves once the node is ready. `files` are texts by name, among them `tocsin.yml`. A flag names one as `FOLDER/NAME`. */
export async function startNode(
  root: string,
  files: Readonly<Record<string, string>>,
  flags: readonly string[] = [],
): Promise<Night & { readonly config: string }> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-night-'));
  for (const [name, text] of Object.entries(files)) await writeFile(path.join(folder, name), text);
  const config = path.join(folder, 'tocsin.yml');
  const main = path.join(root, 'dist/io/bundle/main.js');
  const free = ['--http', '--peer', '--carbon'].flatMap((flag) => [flag, '127.0.0.1:0']);
  const node = spawn(
    process.execPath,
    [
      main,
      'start',
      '--config',
      config,
      '--data-dir',
      path.join(folder, 'data'),
      ...free,
      ...flags.map((flag) => flag.replace(/^FOLDER(?=\/)/, folder)),
    ],
    { env: envOfNode(), stdio: ['ignore', 'ignore', 'pipe'] },
  );
  const ended = new Promise<void>((resolve) => node.once('exit', () => resolve()));
  const log: string[] = [];
  const http = await new Promise<string>((resolve, reject) => {
    createInterface({ input: node.stderr }).on('line', (line) => {
      log.push(line);
      if (line.includes('"msg":"listening"')) resolve((JSON.parse(line) as { http: string }).http);
    });
    node.once('exit', (code) => reject(new Error(`ended with ${code}:\n${log.join('\n')}`)));
  });
  const prefix = flags[flags.indexOf('--http-prefix') + 1];
  const url = `http://${http}${flags.includes('--http-prefix') ? prefix : ''}`;
  while (!(await fetch(`${url}/-/ready`)).ok) {
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  return {
    config,
    url,
    close: async () => {
      node.kill('SIGKILL');
      await ended;
      await rm(folder, { recursive: true, force: true });
    },
  };
}
