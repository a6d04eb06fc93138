/** Runs the built program as a node on a copy of an aged installation. */

import type { ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { NODE_NAME, type Installation } from '../../src/io/tools/sample/installation.ts';
import { cpuSeconds, freePort, kill, launch, pause, until } from '../cluster/process.ts';

export interface RunningNode {
  readonly child: ChildProcess;
  readonly url: string;
  readonly carbonPort: number;
  /** The processor seconds until the node was ready. */
  readonly readySeconds: number;
  /** The processor seconds until the node had also finished its background work, and its resident memory then. */
  readonly idleSeconds: number;
  readonly residentMb: number;
}

export interface NodeExtras {
  /** A module that the node's process loads first. The probe can exchange messages with `child`. */
  readonly probe?: URL;
  /** Further flags of `tocsin start`. */
  readonly flags?: readonly string[];
  /** The main file of another build. */
  readonly main?: string;
  /** Whether to wait until the node is idle, and not only until it is ready. The default is true. */
  readonly awaitsIdle?: boolean;
}

const PROGRAM = path.resolve('dist/io/bundle/main.js');
/** A node counts as idle if it uses less than `IDLE_SHARE` of a core for this long. Housekeeping begins within that time. */
const IDLE_MS = 6_000;
const IDLE_SHARE = 0.05;
/** A node that is still busy after this many checks is measured as it is. */
const IDLE_CHECKS_MAX = 20;

/** Starts a node, waits until it is idle, and kills it after `use`. The node changes the installation. */
export async function withNode<Result>(
  { configFile, dataDir, folder }: Pick<Installation, 'configFile' | 'dataDir' | 'folder'>,
  use: (node: RunningNode) => Result | Promise<Result>,
  { awaitsIdle = true, flags = [], main = PROGRAM, probe }: NodeExtras = {},
): Promise<Result> {
  const http = `127.0.0.1:${await freePort()}`;
  const carbonPort = await freePort();
  const args = [
    probe === undefined ? [] : ['--import', probe.href],
    [main, 'start', '--name', NODE_NAME, '--log-level', 'error'],
    ['--config', path.relative(folder, configFile), '--data-dir', dataDir],
    ['--http', http, '--peer', '127.0.0.1:0', '--carbon', `127.0.0.1:${carbonPort}`],
    flags,
  ].flat();
  const child = launch(process.execPath, args, {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit', probe === undefined ? 'ignore' : 'ipc'],
  });
  const url = `http://${http}`;
  const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null;
  try {
    await until(async () => hasEnded() || (await fetch(`${url}/-/ready`)).ok, 100);
    if (hasEnded()) throw new Error(`the node did not start on ${dataDir}; its log is above`);
    const readySeconds = cpuSeconds(child);
    if (awaitsIdle) await untilIdle(child);
    const status = readFileSync(`/proc/${child.pid}/status`, 'utf8');
    const residentMb = Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1_024;
    const idleSeconds = cpuSeconds(child);
    return await use({ child, url, carbonPort, readySeconds, idleSeconds, residentMb });
  } finally {
    await kill(child);
  }
}

export async function untilIdle(child: ChildProcess): Promise<void> {
  for (let check = 0; check < IDLE_CHECKS_MAX; check++) {
    const before = cpuSeconds(child);
    await pause(IDLE_MS);
    if (cpuSeconds(child) - before < (IDLE_SHARE * IDLE_MS) / 1_000) return;
  }
}
