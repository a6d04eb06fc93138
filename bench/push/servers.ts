/** Starts the servers that Tocsin's members are compared with: Alertmanagers without gossip, and bare loops. */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp } from 'node:fs/promises';
import path from 'node:path';
import { startAlertmanager } from '../cluster/peers.ts';
import { kill, launch } from '../cluster/process.ts';

export const CONFIG = `
route: {receiver: nobody, group_by: [alertname, cluster], group_wait: 300s}
receivers: [{name: nobody}]
`;

export interface Server {
  readonly url: string;
  readonly child: ChildProcess;
}

/** Returns no servers if Alertmanager is not installed or does not start. */
export async function startAlertmanagersApart(folder: string, size: number): Promise<Server[]> {
  const servers: Server[] = [];
  while (servers.length < size) {
    const own = await mkdtemp(path.join(folder, 'alertmanager-'));
    const server = await startAlertmanager(own, CONFIG, 'alertmanager-later');
    if (server === null) return stopAll(servers).then(() => []);
    servers.push(server);
  }
  return servers;
}

/** Starts a leader and two followers of `bare-member.ts`. */
export async function startBareLoops(folder: string): Promise<Server[]> {
  const program = path.resolve('dist-bench/bench/push/bare-member.js');
  const servers: Server[] = [];
  const leaderPort: string[] = [];
  while (servers.length < 3) {
    const args = [program, path.join(folder, `bare-${servers.length}.log`), ...leaderPort];
    const child = launch(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    const [line] = (await once(child.stdout as NodeJS.ReadableStream, 'data')) as [Buffer];
    const [httpPort, peerPort = ''] = line.toString().trim().split(' ');
    if (servers.length === 0) leaderPort.push(peerPort);
    servers.push({ url: `http://127.0.0.1:${httpPort}`, child });
  }
  return servers;
}

export async function stopAll(servers: readonly Server[]): Promise<void> {
  await Promise.all(servers.map(({ child }) => kill(child)));
}
