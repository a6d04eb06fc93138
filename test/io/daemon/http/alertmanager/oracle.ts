/** The real Alertmanager from Debian, and plain requests of which the test chooses every byte. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, realpathSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { Agent, request as httpRequest, type IncomingMessage } from 'node:http';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { freePort } from '../../../../support/ports.ts';
import { hasTool } from '../../../../support/tools.ts';
import { scratch, until } from '../../../../system/blackbox/program.ts';

/** The one of the stable Debian, 0.25, and the one of the newest. */
export type AlertmanagerProgram = 'prometheus-alertmanager' | 'alertmanager-later';

/**
 * Starts it on a free port; returns the address, or null if it is not installed or does not start.
 */
export async function startAlertmanager(
  config: string,
  program: AlertmanagerProgram = 'prometheus-alertmanager',
  flags: readonly string[] = [],
): Promise<string | null> {
  const running = await runAlertmanager(config, program, flags);
  return running?.address ?? null;
}

export interface RunningAlertmanager {
  readonly address: string;
  /** Its `--storage.path`. */
  readonly storage: string;
  /** Stops it as a service manager does, so that it writes its files. */
  stop(): Promise<void>;
}

export async function runAlertmanager(
  config: string,
  program: AlertmanagerProgram,
  flags: readonly string[] = [],
): Promise<RunningAlertmanager | null> {
  if (!hasTool(program)) return null;
  const found = spawnSync('sh', ['-c', `command -v ${program}`], { encoding: 'utf8' });
  const file = realpathSync(found.stdout.trim());
  const folder = await scratch();
  await writeFile(`${folder}/alertmanager.yml`, config);
  const address = `127.0.0.1:${await freePort()}`;
  const [command, ...args] = [
    ...shownTemplates(path.resolve(path.dirname(file), '../share')),
    file,
    `--config.file=${folder}/alertmanager.yml`,
    `--storage.path=${folder}/data`,
    `--web.listen-address=${address}`,
    '--cluster.listen-address=',
    '--log.level=error',
    ...flags,
  ] as const;
  const child = spawn(command ?? file, args, { stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  let isGone = false;
  child.once('error', () => (isGone = true));
  child.once('exit', () => (isGone = true));
  const isReady = () =>
    fetch(`http://${address}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  await until(async () => isGone || (await isReady()));
  if (isGone) return null;
  const stop = async (): Promise<void> => {
    child.kill('SIGTERM');
    await until(() => isGone);
  };
  return { address, storage: `${folder}/data`, stop };
}

/**
 * It reads its default templates from /usr/share, which may have none, or those of another version. A
 * private mount shows it its own.
 */
function shownTemplates(share: string): readonly string[] {
  if (share === '/usr/share' || !existsSync(`${share}/prometheus/alertmanager`)) return [];
  const mount = `mount -t overlay overlay -o lowerdir=${share}:/usr/share /usr/share`;
  return ['unshare', '--mount', '--map-root-user', 'sh', '-c', `${mount} && exec "$@"`, 'sh'];
}

export interface Sent {
  readonly method: string;
  /** As it is in the request line. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array | null;
}

export interface Answered {
  /** 0 when the connection was closed without an answer. */
  readonly status: number;
  readonly location: string;
  readonly text: string;
}

const agent = new Agent({ keepAlive: true });

/** Sends the request as given, unlike `fetch`, which normalises the path and adds headers. */
export async function send(
  address: string,
  { method, path: target, headers, body }: Sent,
): Promise<Answered> {
  const [host, port] = address.split(':');
  const length = body === null ? {} : { 'Content-Length': String(Buffer.byteLength(body)) };
  const options = { agent, host, port, method, path: target, headers: { ...length, ...headers } };
  try {
    const request = httpRequest(options);
    request.end(body ?? undefined);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const chunks = (await response.toArray()) as Buffer[];
    const text = Buffer.concat(chunks).toString('utf8');
    const { statusCode = 0, headers: got } = response;
    return { status: statusCode, location: got.location ?? '', text };
  } catch {
    return { status: 0, location: '', text: '' };
  }
}
