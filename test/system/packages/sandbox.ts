/** Runs the files of `release` under bubblewrap. A node gets a network of its own, and so its default ports. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { debianRoot } from '../../../scripts/release/debian-roots.mjs';
import { condaTool } from '../../../scripts/release/tools.mjs';
import { command, listening, type Finished } from '../blackbox/program.ts';

export const ROOT = path.resolve(import.meta.dirname, '../../..');
export const RELEASE = path.join(ROOT, 'release');
export const ARCH = process.arch === 'x64' ? 'amd64' : process.arch;
export const VERSION: string = JSON.parse(readFileSync(`${ROOT}/package.json`, 'utf8')).version;
export const FULL_VERSION = `${VERSION}+${readFileSync(`${ROOT}/dist/revision`, 'utf8')}`;
export const BARE_DEBIAN: string = debianRoot('bare');

const BWRAP: string = condaTool('bwrap', 'bubblewrap=0.11.1');
const SYSTEM = ['--unshare-net', '--unshare-pid', '--proc', '/proc', '--dev', '/dev'];
const ENVIRONMENT = ['--clearenv', '--setenv', 'PATH', '/usr/sbin:/usr/bin:/sbin:/bin'];

/** Notifies the receiver of probe.mjs. */
export const CONFIG = `route: {receiver: hook, group_by: [alertname], group_wait: 0s}
receivers: [{name: hook, webhook_configs: [{url: 'http://localhost:9095/'}]}]
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90}]
`;

/** The output of a program that must succeed. */
export async function output(program: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { maxBuffer: 2 ** 26 })).stdout;
}

/** Runs `call` to its end; `mounts` are arguments of bubblewrap, and begin with the root. */
export function runIn(mounts: readonly string[], ...call: readonly string[]): Promise<Finished> {
  return command(BWRAP, ...ENVIRONMENT, ...mounts, ...SYSTEM, '--', ...call);
}

/** Runs a script with Debian's tools. It sees `release` as /mnt and `folder` as /srv. */
export function withTools(folder: string, script: string): Promise<Finished> {
  const mounts = ['--ro-bind', debianRoot('tools'), '/', '--ro-bind', RELEASE, '/mnt'];
  const writable = ['/tmp', '/var/tmp', '/run'].flatMap((each) => ['--tmpfs', each]);
  const all = [...mounts, '--bind', folder, '/srv', ...writable, '--cap-add', 'ALL'];
  return runIn(all, 'env', 'HOME=/tmp', 'LC_ALL=C.UTF-8', 'sh', '-ec', script);
}

/** Starts a node as process 1, and waits until it listens. `pid` is its id on this machine. */
export async function startIn(mounts: readonly string[], ...call: readonly string[]) {
  const args = [
    ...ENVIRONMENT,
    ...mounts,
    ...SYSTEM,
    '--as-pid-1',
    '--info-fd',
    '3',
    '--',
    ...call,
  ];
  const child = spawn(BWRAP, args, { stdio: ['ignore', 'ignore', 'pipe', 'pipe'] });
  const ended = once(child, 'exit');
  const started = listening(child, call.join(' '));
  const info = Buffer.concat(await (child.stdio[3] as Readable).toArray());
  const pid: number = JSON.parse(info.toString())['child-pid'];
  const stop = async (signal: NodeJS.Signals): Promise<number> => {
    if (child.exitCode === null) process.kill(pid, signal);
    return (await ended)[0];
  };
  onTestFinished(async () => {
    await stop('SIGKILL');
  });
  return { pid, stop, log: (await started).log };
}

/** Sends an alert, and with `carbon` a reading; expects their notifications, the web interface and the history. */
export async function expectMainJob(pid: number, ...flags: readonly string[]): Promise<void> {
  const probe = path.join(import.meta.dirname, 'probe.mjs');
  const seen = await output(
    'nsenter',
    '--net',
    `--target=${pid}`,
    process.execPath,
    probe,
    ...flags,
  );
  expect(JSON.parse(seen)).toEqual({
    notified: flags.includes('carbon') ? ['Down', 'HighCpu'] : ['Down'],
    script: 200,
    history: expect.stringContaining('Down'),
    build: expect.stringMatching(new RegExp(`version="${VERSION}".*nodeversion="v26\\.`)),
  });
}
