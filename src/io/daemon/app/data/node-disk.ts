/** Shows a node the real disk of its data directory, and the node's files there that are neither log nor snapshots. */

import type { DataDisk, DiskSpace } from '#base/ports/data-disk.ts';
import { diskOf } from '../../http/disk-space.ts';
import type { ScheduledBackups } from '../backups/scheduled-backups.ts';

export class NodeDisk implements DataDisk {
  /** Null without `--backup-dir`. */
  backups: Pick<ScheduledBackups, 'bytesOnDataDisk' | 'deleteOlder'> | null = null;
  readonly #dataDirectory: string;
  readonly #historyBytes: () => number;

  /** `historyBytes` returns the size of the journal and of the copies of the older log. */
  constructor(dataDirectory: string, historyBytes: () => number) {
    this.#dataDirectory = dataDirectory;
    this.#historyBytes = historyBytes;
  }

  async space(): Promise<DiskSpace | null> {
    const space = await diskOf(this.#dataDirectory);
    // Some network file systems report a size of 0.
    return space?.totalBytes === 0 ? null : space;
  }

  async otherOwnBytes(): Promise<number> {
    return ((await this.backups?.bytesOnDataDisk()) ?? 0) + this.#historyBytes();
  }

  async deleteOlderBackups(bytes: number): Promise<void> {
    await this.backups?.deleteOlder(bytes);
  }
}
