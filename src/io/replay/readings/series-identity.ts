/**
 * The ids of a series with their times, because ids of forgotten series are reused.
 *
 * Promise: readings are never assigned to another series. If only snapshots show which series had
 * an id, readings before the first of these snapshots are left out.
 */

import { rowAt, rowsOf } from '../../../projections/store/pages.ts';
import type { State } from '../../../projections/state.ts';
import { PageHashes } from '../../snapshots/root.ts';
import { recordedState, type ManifestHead, type Recording } from '../recording/recording.ts';

export interface SeriesIdentity {
  readonly name: string;
  /** -1 where it is not known: then only readings that came with the name are found. */
  readonly id: number;
  /** Whether the id was its own at a log time. */
  readonly owns: (at: number) => boolean;
}

/** What a state says of a series. */
export interface SeriesNow {
  readonly id: number;
  /** Whether the id belonged to another series before. */
  readonly isReused: boolean;
}

const always = (): boolean => true;

export function seriesIn(state: State, name: string): SeriesNow | null {
  // oxlint-disable-next-line walks/in-steps -- no other work waits for this thread or tool
  for (const [id, each] of rowsOf(state.series)) {
    if (each === name) return { id, isReused: isReused(state, id) };
  }
  return null;
}

export function isReused(state: State, id: number): boolean {
  return rowAt(state.generations, id) !== undefined;
}

/** `now` is what the newest state says of it; null where it has no such series. */
export async function identityOf(
  recording: Recording,
  name: string,
  now: SeriesNow | null,
  to: number,
): Promise<SeriesIdentity> {
  if (now === null) return forgotten(recording, name, to);
  const { id, isReused: isSecond } = now;
  if (!isSecond) return { name, id, owns: always };
  const since = await ownedSince(recording, name, id);
  return { name, id, owns: (at) => at >= since };
}

/** The newest snapshot of the range knows a series that was forgotten later. */
async function forgotten(recording: Recording, name: string, to: number): Promise<SeriesIdentity> {
  const manifest = recording.manifests.findLast(({ at }) => at <= to);
  const state = manifest === undefined ? null : await stateOf(recording, manifest);
  const found = state === null ? null : seriesIn(state, name);
  if (found === null || manifest === undefined) return { name, id: -1, owns: always };
  const since = found.isReused ? await ownedSince(recording, name, found.id, manifest) : 0;
  return { name, id: found.id, owns: (at) => at >= since && at <= manifest.at };
}

/** The time of the first of the snapshots up to `last` in which the id is that of the series. */
async function ownedSince(
  recording: Recording,
  name: string,
  id: number,
  last: ManifestHead | undefined = recording.manifests.at(-1),
): Promise<number> {
  const manifests = recording.manifests.filter(({ index }) => index <= (last?.index ?? 0));
  let [low, high] = [0, manifests.length];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const manifest = manifests[middle];
    const state = manifest === undefined ? null : await stateOf(recording, manifest);
    if (state !== null && rowAt(state.series, id) === name) high = middle;
    else low = middle + 1;
  }
  return manifests[low]?.at ?? Infinity;
}

/** What tells whose an id is: a hundredth of a state in which much fires. */
const TABLES = ['series', 'generations'] as const;

async function stateOf(recording: Recording, manifest: ManifestHead): Promise<State | null> {
  const state = await recordedState(recording, manifest, new PageHashes(), TABLES);
  return typeof state === 'string' ? null : state;
}
