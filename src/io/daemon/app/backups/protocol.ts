/**
 * Declares what a node and its backup process say to each other. The process gets one order as its argument, and the
 * bytes of a backup on stdin. It prints an empty line for each step of its progress, and its report as the last line.
 */

/** One node's share of the directory in `--backup-dir`. Other nodes and clusters may use the same directory. */
export interface BackupOwner {
  readonly directory: string;
  readonly clusterId: string;
  readonly nodeId: string;
}

export interface WriteOrder extends BackupOwner {
  readonly kind: 'write';
  /** The time for the name of the file, in epoch milliseconds. */
  readonly at: number;
  readonly dataDirectory: string;
  /** The size in `--retention`. */
  readonly retentionBytes: number;
}

export type BackupOrder = WriteOrder | (BackupOwner & { readonly kind: 'list' });

export interface BackupReport {
  /** The backup that was written, or the newest backup that was listed. Absent if there is none. */
  readonly newest?: { readonly file: string; readonly at: number } | undefined;
  /** What the written backup lacks of the journal. */
  readonly warnings?: readonly string[];
  /** Why the order failed. Beside `newest`, it says why an old backup could not be deleted. */
  readonly problem?: string;
}
