/**
 * Implements `--config-auto-reload`: reloads the configuration when its file, the sharding file or a Prometheus rule
 * file changes.
 *
 * A file is reloaded only after it has stayed the same for one polling interval, and a failed reload is retried. The
 * file read at startup is also applied if the cluster has a different configuration. Otherwise a member that starts
 * without data would keep the cluster's configuration.
 */

import { stat } from 'node:fs/promises';
import type { Clock } from '#base/ports/system.ts';

/** The file is polled, because file watching can miss a change behind a symbolic link or on a network disk. */
export const POLL_MS = 2_000;
export const RETRY_MS = 60_000;

/** Returns a string that changes when `file` is written, replaced or removed, or when its link gets a new target. */
export async function fileStamp(file: string): Promise<string> {
  const stats = await stat(file, { bigint: true }).catch(() => null);
  return stats === null ? 'missing' : `${stats.ino} ${stats.size} ${stats.mtimeNs}`;
}

/**
 * Like {@link fileStamp}, for several files. The stamp also changes when a file is added to or removed from `files`.
 */
export async function filesStamp(files: readonly string[]): Promise<string> {
  const stamps = await Promise.all(files.map(async (file) => `\n${file} ${await fileStamp(file)}`));
  return stamps.join('');
}

export interface AutoReloadOptions {
  readonly file: string;
  /** Returns the paths of the sharding file and of the files that `rule_files` currently matches. */
  readonly otherFiles: () => Promise<readonly string[]>;
  /** The stamp of `file`, taken before it was first read, followed by the stamp of the other files. */
  readonly stamp: string;
  readonly clock: Clock;
  readonly isReady: () => boolean;
  /** Whether the cluster runs the configuration that the file held at startup. */
  readonly isApplied: () => boolean;
  readonly reload: () => Promise<{ readonly ok: boolean }>;
}

/** Starts polling. Returns a function that stops it. */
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
