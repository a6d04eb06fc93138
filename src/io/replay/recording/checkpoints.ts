/** Makes every scan of a recording pause for other work, and stop when its query is cancelled. */

import type { ReadOnlySnapshots } from '#storage/snapshots/read-only.ts';
import type { Recording } from './recording.ts';

/** Await this often during a long computation. It lets other queries run, and throws to cancel the query. */
export type Checkpoint = () => Promise<void> | undefined;

/** Returns a recording that awaits `checkpoint` before each entry, loaded segment and page of a snapshot. */
export function withCheckpoints(recording: Recording, checkpoint?: Checkpoint): Recording {
  if (checkpoint === undefined) return recording;
  return {
    ...recording,
    checkpoint,
    read: (range) => paced(recording.read(range), checkpoint),
    load: async (range) => {
      await checkpoint();
      return recording.load(range);
    },
    selectSeries: (selection) => {
      const read = recording.selectSeries(selection);
      return async (range) => {
        await checkpoint();
        return read(range);
      };
    },
    snapshots: recording.snapshots && snapshotsWithCheckpoints(recording.snapshots, checkpoint),
  };
}

/** Returns a store that awaits `checkpoint` before each page. */
export function snapshotsWithCheckpoints(
  snapshots: ReadOnlySnapshots,
  checkpoint?: Checkpoint,
): ReadOnlySnapshots {
  if (checkpoint === undefined) return snapshots;
  return { ...snapshots, pages: (manifest) => paced(snapshots.pages(manifest), checkpoint) };
}

async function* paced<T>(
  items: AsyncIterable<T>,
  checkpoint: Checkpoint,
): AsyncGenerator<T, void, undefined> {
  for await (const item of items) {
    await checkpoint();
    yield item;
  }
}

/** The number of items in a slice of {@link inSlices}. That many events take a few milliseconds. */
const SLICE_ITEMS = 500;

/**
 * Yields `items` in slices, and awaits `checkpoint` between them. A day of the journal can take a minute, in which a
 * query would otherwise look stuck. Read each slice to its end before the next slice.
 */
export async function* inSlices<T>(
  items: Iterable<T>,
  checkpoint?: Checkpoint,
): AsyncGenerator<Iterable<T>, void, undefined> {
  if (checkpoint === undefined) return yield items;
  const iterator = items[Symbol.iterator]();
  let hasMore = true as boolean;
  // A slice is lazy, because the reader's state must be the state at the event that is being read.
  function* slice(): Generator<T> {
    for (let count = 0; count < SLICE_ITEMS; count++) {
      const next = iterator.next();
      if (next.done === true) return;
      yield next.value;
    }
    hasMore = true;
  }
  while (hasMore) {
    hasMore = false;
    yield slice();
    await checkpoint();
  }
}
