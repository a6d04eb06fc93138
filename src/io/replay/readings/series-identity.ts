/**
 * Determines which id a series had, and during which time. The id of a forgotten series is reused for another series.
 *
 * A reading is never attributed to the wrong series. For a reused id, only snapshots show which series had it, so
 * readings before the first snapshot that shows this series are left out.
 */

import type { State } from '#state/state.ts';
import { rowAt, rowsOf } from '#state/store/paged-table.ts';
import { snapshotTables, stateAt } from '../reader/state-at.ts';
import type { ManifestHead, Recording } from '../recording/recording.ts';

export interface SeriesIdentity {
  readonly name: string;
  /** The id of the series, or -1 if it is unknown. With -1, only the readings that came with the name are found. */
  readonly id: number;
  /** Returns whether the id belonged to this series at a log time. */
  readonly owns: (at: number) => boolean;
}

/** The id of a series in one state. */
export interface SeriesNow {
  readonly id: number;
  /** Whether the id belonged to another series before. */
  readonly isReused: boolean;
}

const always = (): boolean => true;

export function seriesIn(state: State, name: string): SeriesNow | null {
  // oxlint-disable-next-line walks/interruptible -- no other work waits for this thread or tool
  for (const [id, each] of rowsOf(state.series)) {
    if (each === name) return { id, isReused: isReused(state, id) };
  }
  return null;
}

/**
 * Returns a function that finds the id of a series soon after the log time `at`, for a tool that has no running node to
 * ask. It reads the next snapshot, or else folds the end of the log.
 */
export async function seriesAt(
  recording: Recording,
  at: number,
): Promise<(name: string) => SeriesNow | null> {
  const manifest = recording.manifests.find((each) => each.at >= at);
  const state = manifest
    ? await snapshotTables(recording, manifest, TABLES)
    : (await stateAt(recording, { kind: 'time', at }))?.state;
  return (name) => (state ? seriesIn(state, name) : null);
}

export function isReused(state: State, id: number): boolean {
  return rowAt(state.generations, id) !== undefined;
}

/**
 * Returns the identity of a series for a range that ends at `to`. `now` is its id in the newest state, or null if that
 * state has no such series.
 */
export async function identityOf(
  recording: Recording,
  name: string,
  now: SeriesNow | null,
  to: number,
): Promise<SeriesIdentity> {
  if (now === null) return forgottenIdentity(recording, name, to);
  const { id, isReused: isSecond } = now;
  if (!isSecond) return { name, id, owns: always };
  const since = await ownedSince(recording, name, id);
  return { name, id, owns: (at) => at >= since };
}

/** Looks up a series that has since been forgotten, in the last snapshot at or before `to`. */
async function forgottenIdentity(
  recording: Recording,
  name: string,
  to: number,
): Promise<SeriesIdentity> {
  const manifest = recording.manifests.findLast(({ at }) => at <= to);
  const state = manifest === undefined ? null : await snapshotTables(recording, manifest, TABLES);
  const found = state === null ? null : seriesIn(state, name);
  if (found === null || manifest === undefined) return { name, id: -1, owns: always };
  const since = found.isReused ? await ownedSince(recording, name, found.id, manifest) : 0;
  return { name, id: found.id, owns: (at) => at >= since && at <= manifest.at };
}

/**
 * Returns the time of the first snapshot, up to `last`, in which `id` belongs to the series. Returns Infinity if there
 * is none.
 */
async function ownedSince(
  recording: Recording,
  name: string,
  id: number,
  last: ManifestHead | undefined = recording.manifests.at(-1),
): Promise<number> {
  const manifests = recording.manifests.filter(({ index }) => index <= (last?.index ?? 0));
  let low = 0;
  let high = manifests.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const manifest = manifests[middle];
    const state = manifest === undefined ? null : await snapshotTables(recording, manifest, TABLES);
    if (state !== null && rowAt(state.series, id) === name) high = middle;
    else low = middle + 1;
  }
  return manifests[low]?.at ?? Infinity;
}

/** The tables that show which series has an id. They are about a hundredth of a state with many firing alerts. */
const TABLES = ['series', 'generations'] as const;
