/**
 * Runs each order for the backup directory in a child process, so that the node itself never touches that disk.
 *
 * A call to a hanging disk, such as a lost NFS server, never returns. In the node it would hold one of the four threads
 * that also write the log, and the node could not exit. A worker thread would share both problems.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { jsonValue } from '#base/lib/text/json-values.ts';
import type { Clock } from '#base/ports/system.ts';
import type { BackupOrder, BackupReport } from './protocol.ts';

/** A process that has made no progress for this long is killed, and its order fails. */
const STALL_MS = 60_000;

export class BackupProcess {
  readonly #program: string;
  readonly #clock: Pick<Clock, 'after'>;
  /** The process of the latest order, until it exits. The kernel may delay the exit of a killed process. */
  #child: ChildProcess | null = null;
  #kill: (problem: string) => void = () => undefined;

  constructor(program: URL, clock: Pick<Clock, 'after'>) {
    this.#program = fileURLToPath(program);
    this.#clock = clock;
  }

  /** Carries out `order`. `bytes` is the backup to write, and is read only as fast as the disk takes it. */
  run(order: BackupOrder, bytes: AsyncIterable<Uint8Array> | null): Promise<BackupReport> {
    if (this.#child !== null)
      return Promise.resolve({ problem: 'the disk still has not answered an earlier attempt' });
    return new Promise((resolve) => {
      const child = spawn(process.execPath, [this.#program, JSON.stringify(order)], {
        stdio: ['pipe', 'pipe', 'ignore'],
      });
      this.#child = child;
      let report: BackupReport | undefined;
      let cancelTimer = (): void => undefined;
      const kill = (problem: string): void => {
        cancelTimer();
        child.kill('SIGKILL');
        // Let the node exit even if the process cannot. A process that failed to start may have no pipes.
        for (const pipe of [child.stdin, child.stdout]) pipe?.destroy();
        child.unref();
        resolve(report ?? { problem });
      };
      const onProgress = (): void => {
        cancelTimer();
        cancelTimer = this.#clock.after(STALL_MS, () =>
          kill(`the disk has made no progress for ${STALL_MS / 1_000} seconds`),
        );
      };
      this.#kill = kill;
      child.on('error', (error) => resolve({ problem: error.message }));
      child.on('close', (code, signal) => {
        this.#child = null;
        kill(`the backup process ended with ${signal ?? `exit code ${code}`}`);
      });
      if (child.pid === undefined) return;
      onProgress();
      createInterface({ input: child.stdout }).on('line', (line) => {
        onProgress();
        if (line !== '') report = jsonValue(line) as BackupReport | undefined;
      });
      // After an error, the process reports the cause, or finds that the backup is truncated.
      pipeline(bytes ?? [], child.stdin).catch(() => undefined);
    });
  }

  /** Ends the running order at once. The next backup deletes the unfinished file. */
  stop(): void {
    this.#kill('the node is stopping');
  }
}
