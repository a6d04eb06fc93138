/** The files of docs/guides/scaling.md on free ports, and the real carbon-c-relay. */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { scratch, start, until, type Daemon } from '../program.ts';

const PAGE = path.resolve(import.meta.dirname, '../../../../docs/guides/scaling.md');

/** The block of the page that begins by naming this file, with each of these texts replaced. */
export async function fileOfPage(
  name: string,
  changes: Readonly<Record<string, string>>,
): Promise<string> {
  const block = (await readFile(PAGE, 'utf8')).split(`\n# ${name}\n`)[1]?.split('```')[0] ?? '';
  return Object.entries(changes).reduce((text, [from, to]) => {
    if (!text.includes(from)) throw new Error(`${name} of docs/guides/scaling.md has no "${from}"`);
    return text.replaceAll(from, to);
  }, block);
}

export async function written(text: string): Promise<string> {
  const file = path.join(await scratch(), 'file');
  await writeFile(file, text);
  return file;
}

export async function startWith(config: string, name: string, ...flags: string[]): Promise<Daemon> {
  return start({ config, dataDir: await scratch(), name, flags });
}

/** Resolves once the relay listens on `port`, which its file names. */
export async function startRelay(file: string, port: number): Promise<ChildProcess> {
  const relay = spawn('carbon-c-relay', ['-s', '-T', '5000', '-f', file], { stdio: 'ignore' });
  onTestFinished(() => void relay.kill('SIGKILL'));
  await until(() => send(port, {}));
  return relay;
}

/** Whether the port took the connection. */
export function send(port: number, readings: Readonly<Record<string, number>>): Promise<boolean> {
  const now = Math.floor(Date.now() / 1000);
  const lines = Object.entries(readings).map(([name, value]) => `${name} ${value} ${now}\n`);
  const socket = connect(port, '127.0.0.1').end(lines.join(''));
  return once(socket, 'close').then(
    () => true,
    () => false,
  );
}
