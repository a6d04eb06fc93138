/** Opens the LevelDB snapshot store of a data directory. */

import { realPace, type Pace } from '#base/lib/event-loop-yield.ts';
import { LevelKeyValues } from './leveldb/key-values.ts';
import { openLevel, type LevelRefusalCode } from './leveldb/open.ts';
import { openStoreIn, type OpenedSnapshotStore, type StoreOptions } from './store.ts';

export interface SnapshotFolderOptions extends StoreOptions {
  /** The LevelDB folder, `<data-dir>/snapshots`. */
  readonly folder: string;
}

/** Opens the store, and creates it if its folder is missing or empty. */
export async function openSnapshotStore(
  { folder, ...options }: SnapshotFolderOptions,
  pace: Pace = realPace,
): Promise<OpenedSnapshotStore<LevelRefusalCode>> {
  const opened = await openLevel(folder);
  if (!opened.ok) return opened;
  return openStoreIn(new LevelKeyValues(opened.db, folder), options, pace);
}
