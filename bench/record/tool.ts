/** Runs the real program, as users do, and measures its process. */

import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { cpuSeconds as cpuSecondsOf, launch } from '../cluster/process.ts';
import { BUNDLED_MAIN } from '../cluster/program.ts';

export interface ToolFigures {
  readonly args: string;
  readonly exit: number;
  readonly seconds: number;
  /** Until the first line of the result was there; Infinity where there is none. */
  readonly firstLineSeconds: number;
  /** What it had used of a core by then: on a busy machine this says how long an idle one would take. */
  readonly firstLineCpuSeconds: number;
  readonly cpuSeconds: number;
  /** The most memory that the process held at once, in MiB. */
  readonly peakMb: number;
  readonly outputBytes: number;
  /** The last lines of its stderr. */
  readonly said: string;
}

const USAGE = new URL('usage.js', import.meta.url).href;

export async function runTool(
  args: readonly string[],
  onOutput?: (bytes: Buffer) => void,
): Promise<ToolFigures> {
  const began = performance.now();
  const child = launch(process.execPath, ['--import', USAGE, BUNDLED_MAIN, ...args], {
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  let firstLineSeconds = Infinity;
  let firstLineCpuSeconds = Infinity;
  let outputBytes = 0;
  let said = '';
  let used = '';
  child.stdout?.on('data', (bytes: Buffer) => {
    if (outputBytes === 0) {
      firstLineSeconds = (performance.now() - began) / 1_000;
      firstLineCpuSeconds = cpuSecondsOf(child);
    }
    outputBytes += bytes.length;
    onOutput?.(bytes);
  });
  child.stderr?.on('data', (bytes: Buffer) => {
    said = (said + bytes.toString()).slice(-SAID_MAX);
  });
  (child.stdio[3] as Readable).on('data', (bytes: Buffer) => {
    used += bytes.toString();
  });
  const [exit] = (await once(child, 'close')) as [number];
  const seconds = (performance.now() - began) / 1_000;
  const { cpuSeconds, peakMb } = JSON.parse(used) as Pick<ToolFigures, 'cpuSeconds' | 'peakMb'>;
  return {
    args: args.join(' '),
    exit,
    seconds,
    firstLineSeconds,
    firstLineCpuSeconds,
    cpuSeconds,
    peakMb,
    outputBytes,
    said,
  };
}

const SAID_MAX = 2_000;
