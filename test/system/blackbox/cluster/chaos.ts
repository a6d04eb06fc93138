/** Runs `tocsin chaos` in the background, and looks at its members. */

import { spawn, type ChildProcess } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { onTestFinished } from 'vitest';
import { PROGRAM } from '../program.ts';

/**
 * Long enough for the faults and the quiet time after them. The command sends its load at a fixed rate, so on a busy
 * machine a run is slower and also has more alerts to deliver.
 */
export const LIMIT_MS = 600_000;

export function begun(...args: readonly string[]): ChildProcess {
  const [node = '', ...main] = PROGRAM;
  const command = spawn(node, [...main, 'chaos', ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void command.kill('SIGTERM'));
  return command;
}

export function logOf(folder: string, name: string): Promise<string> {
  return readFile(`${folder}/${name}.log`, 'utf8').catch(() => '');
}

export async function httpOf(folder: string, name: string): Promise<string> {
  const lines = (await logOf(folder, name)).split('\n');
  const listening = lines.find((line) => line.includes('"msg":"listening"')) ?? '{}';
  return (JSON.parse(listening) as { http: string }).http;
}

/** How many notifications a lone member has decided. */
export async function notificationsOf(folder: string): Promise<number> {
  const answer = await fetch(`http://${await httpOf(folder, 'node1')}/tocsin/v1/notifications`);
  return ((await answer.json()) as unknown[]).length;
}

export async function tablesOf(folder: string): Promise<{ readonly silences: number }> {
  const answer = await fetch(`http://${await httpOf(folder, 'node1')}/tocsin/v1/status`);
  return ((await answer.json()) as { tables: { silences: number } }).tables;
}

export function answers(address: string): Promise<boolean> {
  return fetch(`http://${address}/-/healthy`).then(
    () => true,
    () => false,
  );
}
