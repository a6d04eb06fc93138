/** Starts the real servers of other projects on loopback, until the end of the test. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { onTestFinished } from 'vitest';
import { scratch, until } from '../system/blackbox/program.ts';
import { freePort } from './ports.ts';

/** Starts Prometheus with an empty disk, and gives the function that kills it. */
export async function startPrometheus(
  address: string,
  config: string,
  resendDelay = '1s',
): Promise<() => Promise<unknown>> {
  const folder = await scratch();
  await writeFile(`${folder}/prometheus.yml`, `global: {scrape_interval: 1s}\n${config}`);
  const flags = [
    `--config.file=${folder}/prometheus.yml`,
    `--storage.tsdb.path=${folder}/tsdb`,
    `--web.listen-address=${address}`,
    `--rules.alert.resend-delay=${resendDelay}`,
  ];
  const child = spawn('prometheus', flags, { stdio: 'ignore' });
  const exited = once(child, 'exit');
  const kill = (): Promise<unknown> => {
    child.kill('SIGKILL');
    return exited;
  };
  onTestFinished(async () => {
    await kill();
  });
  return kill;
}

/** Starts ntfy, and returns its URL. */
export async function startNtfy(): Promise<string> {
  const address = `127.0.0.1:${await freePort()}`;
  const ntfy = spawn('ntfy', ['serve', '--listen-http', address], { stdio: 'ignore' });
  onTestFinished(() => void ntfy.kill());
  const url = `http://${address}`;
  await until(async () => (await fetch(`${url}/v1/health`).catch(() => null))?.ok === true);
  return url;
}
