/** Declares what a node needs to keep a reserve free on the disk of its data directory. */

export interface DiskSpace {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export interface DataDisk {
  /** Resolves to null if the file system does not report its size. */
  space(): Promise<DiskSpace | null>;
  /** Resolves to the size of the node's journal, of its copies of the older log, and of its backups on this disk. */
  otherOwnBytes(): Promise<number>;
  /**
   * Deletes the node's backups on this disk, oldest first, until `bytes` are freed. Keeps the newest backup. Never
   * rejects.
   */
  deleteOlderBackups(bytes: number): Promise<void>;
}
