/**
 * `--config-auto-reload`: reloads the configuration when its file, the sharding file or a rule file changes.
 *
 * Promise: a file is reloaded only after it has stayed the same for one interval, and a change that
 * could not be applied is tried again. The file of the start is applied if the cluster has another
 * configuration: a member that starts without data would otherwise keep that of the cluster.
 */

import { stat } from 'node:fs/promises';
import type { Clock } from '../../ports/system.ts';

/** The file is polled, because a change behind a link or on a network disk is not always reported. */
export const POLL_MS = 2_000;
export const RETRY_MS = 60_000;

/** Differs when the file was written, replaced, removed, or a link leads elsewhere. */
export async function fileStamp(file: string): Promise<string> {
  const stats = await stat(file, { bigint: true }).catch(() => null);
  return stats === null ? 'missing' : `${stats.ino} ${stats.size} ${stats.mtimeNs}`;
}

/** The same for several files; it also differs when one is added or left out. */
export async function filesStamp(files: readonly string[]): Promise<string> {
  const stamps = await Promise.all(files.map(async (file) => `\n${file} ${await fileStamp(file)}`));
  return stamps.join('');
}

export interface AutoReloadOptions {
  readonly file: string;
  /** The sharding file, and the files that `rule_files` match now. */
  readonly otherFiles: () => Promise<readonly string[]>;
  /** The stamp of the file from before it was first read, followed by the stamp of the other files. */
  readonly stamp: string;
  readonly clock: Clock;
  readonly isReady: () => boolean;
  /** Whether the cluster has the configuration that the file had at the start. */
  readonly isApplied: () => boolean;
  readonly reload: () => Promise<{ readonly ok: boolean }>;
}

/** Returns the function that stops it. */
export function startAutoReload(options: AutoReloadOptions): () => void {
  const { clock, file, isApplied, isReady, otherFiles, reload } = options;
  let tried: string | null = null;
  let previous = options.stamp;
  let retryAtMs = Infinity;
  let isStopped = false;
  const poll = async (): Promise<void> => {
    const stamp = (await fileStamp(file)) + (await filesStamp(await otherFiles()));
    const isDue = stamp !== tried || clock.monotonicMs() >= retryAtMs;
    if (isDue && stamp === previous && !isStopped && isReady()) {
      const isInForce = tried === null && stamp === options.stamp && isApplied();
      tried = stamp;
      retryAtMs = isInForce || (await reload()).ok ? Infinity : clock.monotonicMs() + RETRY_MS;
    }
    previous = stamp;
    if (!isStopped) cancel = clock.after(POLL_MS, () => void poll());
  };
  let cancel = clock.after(POLL_MS, () => void poll());
  return () => {
    isStopped = true;
    cancel();
  };
}
