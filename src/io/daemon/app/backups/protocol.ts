/**
 * Declares what a node and its backup process say to each other. The process gets one order as its argument, and the
 * bytes of a backup on stdin. It prints an empty line for each step of its progress, and its report as the last line.
 */

/** One node's share of the directory in `--backup-dir`. Other nodes and clusters may use the same directory. */
export interface BackupOwner {
  readonly directory: string;
  readonly clusterId: string;
  readonly nodeId: string;
  readonly dataDirectory: string;
}

export interface WriteOrder extends BackupOwner {
  readonly kind: 'write';
  /** The time for the name of the file, in epoch milliseconds. */
  readonly at: number;
}

export type BackupOrder = WriteOrder | (BackupOwner & { readonly kind: 'list' });

export interface StoredBackup {
  readonly file: string;
  readonly bytes: number;
}

export interface BackupReport {
  /** The backup that was written, or the newest backup that was listed. Absent if there is none. */
  readonly newest?: { readonly file: string; readonly at: number } | undefined;
  /** The node's backups, newest first, if they are on the file system of the data directory. */
  readonly onDataDisk?: readonly StoredBackup[];
  /** Whether the directory that had the node's backups is gone, or another directory has taken its place. */
  readonly isDirectoryLost?: boolean;
  /** What the written backup lacks of the journal. */
  readonly warnings?: readonly string[];
  /** Why the order failed. Beside `newest`, it says why an old backup could not be deleted. */
  readonly problem?: string;
}
