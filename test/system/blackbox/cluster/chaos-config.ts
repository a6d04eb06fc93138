/** Runs `tocsin chaos --config` in the background, on free ports. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { onTestFailed } from 'vitest';
import type { Run } from '../../../../src/io/cli/chaos/print.ts';
import type { ShadowReport } from '../../../../src/io/cli/chaos/report.ts';
import { freePorts } from '../../../support/ports.ts';
import { scratch, until } from '../program.ts';
import { begun } from './chaos.ts';

export const PLAIN = 'route: {receiver: nobody}\nreceivers: [{name: nobody}]\n';

/** Returns the first of `count` free ports in a row. */
export async function portsInARow(count: number): Promise<number> {
  for (;;) {
    const [first = 0, ...others] = await freePorts(count);
    if (others.every((port, i) => port === first + 1 + i)) return first;
  }
}

/** Writes the files into a new folder, and returns the path of its `tocsin.yml`. */
export async function written(files: Readonly<Record<string, string>>): Promise<string> {
  const folder = await scratch();
  for (const [name, text] of Object.entries(files)) await writeFile(path.join(folder, name), text);
  return path.join(folder, 'tocsin.yml');
}

/** Starts a run that lasts until `end` is called, and returns when the shadow is ready. */
export async function shadowRun(config: string, nodes: number, ...flags: readonly string[]) {
  const directory = await scratch();
  const http = await portsInARow(nodes);
  const carbon = await portsInARow(nodes);
  const ports = ['--http', `127.0.0.1:${http}`, '--carbon', `127.0.0.1:${carbon}`];
  const run = ['--nodes', `${nodes}`, '--for', '1h', '--dir', directory, '-o', 'json'];
  const command = begun('--config', config, ...run, ...ports, ...flags);
  const printed = { stdout: '', stderr: '' };
  command.stdout?.on('data', (chunk: Buffer) => (printed.stdout += chunk.toString()));
  command.stderr?.on('data', (chunk: Buffer) => (printed.stderr += chunk.toString()));
  onTestFailed(() => console.error(printed.stderr, printed.stdout));
  const closed = once(command, 'close') as Promise<[number]>;
  const says = (text: string): Promise<void> =>
    until(() => {
      if (command.exitCode !== null) throw new Error(`ended with ${command.exitCode}`);
      return printed.stderr.includes(text);
    });
  await says('the shadow is ready');
  return {
    carbon,
    directory,
    http,
    pid: command.pid,
    printed,
    says,
    /** Returns the body of an answer of the member at `position`, or an empty string unless the answer is 2xx. */
    async ask(route: string, body?: unknown, position = 0): Promise<string> {
      const init = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
      try {
        const answer = await fetch(`http://127.0.0.1:${http + position}${route}`, init);
        return answer.ok ? (await answer.text()) || 'ok' : '';
      } catch {
        return '';
      }
    },
    async end(): Promise<{ readonly code: number; readonly report: ShadowReport & Run }> {
      command.kill('SIGINT');
      const [code] = await closed;
      return { code, report: JSON.parse(printed.stdout) as ShadowReport & Run };
    },
  };
}
