/** Runs a command of a build, and measures the processor time of the whole process. */

import { execFile, spawnSync } from 'node:child_process';

/** A module that makes a process print the microseconds of processor time that it has used. */
const PRINT_TIME =
  'data:text/javascript,process.on("exit",()=>{const t=process.cpuUsage();console.error(t.user+t.system)})';

const OPTIONS = { encoding: 'utf8', maxBuffer: Infinity } as const;

interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Run {
  readonly seconds: number;
  /** The time that a user waits, if it was measured. */
  readonly elapsedSeconds?: number;
  readonly answer: string;
}

/** `codes` are the accepted exit codes. The code 3 says that a notification still waits at the end of the log. */
export function run(
  main: string,
  args: readonly string[],
  codes: readonly number[] = [0, 3],
): Required<Run> {
  const beganMs = performance.now();
  const ended = spawnSync(process.execPath, ['--import', PRINT_TIME, main, ...args], OPTIONS);
  return runOf(ended, args, codes, beganMs);
}

/** Like {@link run}, but other commands can run at the same time. */
export function runBeside(
  main: string,
  args: readonly string[],
  codes: readonly number[],
): Promise<Run> {
  const beganMs = performance.now();
  return new Promise<Ended>((resolve) => {
    const child = execFile(
      process.execPath,
      ['--import', PRINT_TIME, main, ...args],
      OPTIONS,
      (_, stdout, stderr) => resolve({ status: child.exitCode, stdout, stderr }),
    );
  }).then((ended) => runOf(ended, args, codes, beganMs));
}

function runOf(
  { status, stderr, stdout }: Ended,
  args: readonly string[],
  codes: readonly number[],
  beganMs: number,
): Required<Run> {
  if (!codes.includes(status ?? -1)) throw new Error(`${args.join(' ')} has failed: ${stderr}`);
  const seconds = Number(stderr.trimEnd().split('\n').at(-1)) / 1e6;
  return { seconds, elapsedSeconds: (performance.now() - beganMs) / 1_000, answer: stdout };
}
