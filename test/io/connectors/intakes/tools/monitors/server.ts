/** Runs the servers of Debian's monitoring tools, which `scripts/debian-tools.mjs` has unpacked. */

import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { onTestFailed, onTestFinished } from 'vitest';

/** The folder into which the packages of the tools are unpacked. */
export const UNPACKED = path.resolve(
  import.meta.dirname,
  '../../../../../../node_modules/.cache/debian-tools/monitors',
);

/** How long a server may take to stop before it is killed. On a busy machine, Icinga sometimes never obeys SIGTERM. */
const STOP_MS = 30_000;

export interface Server {
  /** Returns what the server has printed so far. Throws if the server has ended. */
  output(): string;
  /** Ends the server with its child processes, and waits for that. */
  stop(): Promise<void>;
}

/** Starts a server in the foreground. The end of the test stops it. */
export function startServer(
  program: string,
  args: readonly string[],
  options: SpawnOptions = {},
): Server {
  // In a process group of its own, so that one signal also reaches its workers.
  const child = spawn(program, args, { ...options, detached: true });
  const exit = once(child, 'exit');
  let printed = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', (text: string) => (printed += text));
  const hasEnded = (): boolean => (child.exitCode ?? child.signalCode) !== null;
  const send = (signal: NodeJS.Signals): void => {
    if (!hasEnded() && child.pid !== undefined) process.kill(-child.pid, signal);
  };
  const stop = async (): Promise<void> => {
    // After SIGKILL, PostgreSQL and Zabbix would leave their shared memory behind.
    send('SIGTERM');
    const lastResort = setTimeout(() => send('SIGKILL'), STOP_MS);
    await exit;
    clearTimeout(lastResort);
  };
  onTestFinished(stop);
  onTestFailed(() => console.error(`${program}\n${printed.slice(-4_000)}`));
  return {
    stop,
    output(): string {
      if (hasEnded()) throw new Error(`${program} has ended:\n${printed}`);
      return printed;
    },
  };
}
