/** Gauges for the scheduled backups of this node. */

import type { MetricSet } from './metric-set.ts';

export interface WatchedBackups {
  /** Returns null if no backup is known. `at` is in epoch milliseconds. */
  lastSuccess(): { readonly at: number } | null;
}

/** Registers the gauges. Returns a function that sets their source, which a node without `--backup-dir` never calls. */
export function backupGauges(metrics: MetricSet): (backups: WatchedBackups) => void {
  let watched: WatchedBackups | null = null;
  metrics.readGauges({
    tocsin_backup_enabled: [
      '1 if this node runs with --backup-dir.',
      () => Number(watched !== null),
    ],
    tocsin_backup_last_success_timestamp_seconds: [
      'Time of the newest verified backup that this node wrote to --backup-dir; 0 if none is known.',
      () => (watched?.lastSuccess()?.at ?? 0) / 1000,
    ],
  });
  return (backups) => void (watched = backups);
}
