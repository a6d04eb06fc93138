/** Computes the state after a given entry, by loading the nearest earlier snapshot and folding from there. */

import { timeText } from '#base/lib/time/time-text.ts';
import type { KeptView } from '#base/ports/node.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { KeptState } from '#state/state.ts';
import type { TableName } from '#state/tables.ts';
import { PageHashes } from '#storage/snapshots/root.ts';
import { COMMANDS } from '../recording/fold.ts';
import { isBefore, type Point } from '../recording/point.ts';
import { earliestKnown, entryUpTo } from '../recording/range.ts';
import { recordedState, type ManifestHead, type Recording } from '../recording/recording.ts';
import { Replay } from '../timeline/run.ts';

export interface StateAt extends KeptView {
  /** The SHA-256 root hash of the state, in hex. */
  readonly root: string;
  /** The replay that computed the state. It says where it began and what was damaged. */
  readonly replay: Replay;
}

/**
 * Returns the state at a point. Returns null if entries are missing or damaged and no snapshot replaces them. In that
 * case the damage is added to `damages`; otherwise the result's `replay` lists it.
 */
export async function stateAt(
  recording: Recording,
  point: Point,
  {
    damages = [],
    onProgress = () => undefined,
  }: { readonly damages?: string[]; readonly onProgress?: (index: number) => void } = {},
): Promise<StateAt | null> {
  const entry = await entryUpTo(recording, point);
  if (entry === null) return snapshotAt(recording, point, recording.segments[0]);
  if (entry.resumesAt !== undefined) return snapshotAt(recording, point, entry.resumesAt);
  const exact = { kind: 'index', index: entry.index } as const;
  const range = { from: exact, to: exact };
  const replay = new Replay(recording, {
    range,
    alertFilter: null,
    hasEvents: false,
    onProgress,
  });
  for await (const _ of replay.events()) continue;
  const { root, tally } = replay;
  const state = replay.keep();
  if (state === null || root === null) {
    damages.push(...replay.damages);
    return null;
  }
  return { state, root, index: tally.lastIndex, term: entry.term, at: tally.lastAt, replay };
}

/**
 * Returns the state at a point from the snapshot directly before the entry `first`, at which the log begins or resumes
 * after a gap. An export begins with such a snapshot, and a backup has nothing else.
 */
async function snapshotAt(
  recording: Recording,
  point: Point,
  first: number | undefined,
): Promise<StateAt | null> {
  const manifest = manifestBefore(recording, first);
  if (manifest === undefined || isBefore(point, manifest.index, manifest.at)) return null;
  const { at, index, term } = manifest;
  // If the start of the log is missing or damaged, a lost entry may lie before the point.
  if (!(await beginsIntact(recording, index + 1))) return null;
  const range = {
    from: { kind: 'index', index: index + 1 },
    to: { kind: 'index', index },
  } as const;
  const replay = new Replay(recording, { range, alertFilter: null, onProgress: () => undefined });
  for await (const _ of replay.events()) continue;
  const { root } = replay;
  const state = replay.keep();
  return state === null || root === null ? null : { state, root, index, term, at, replay };
}

function manifestBefore(
  { manifests }: Recording,
  first: number | undefined,
): ManifestHead | undefined {
  return manifests.find(({ index }) => index + 1 === first);
}

/** Returns whether the log is intact from the index `first` to the first entry with commands, or to its end. */
async function beginsIntact(recording: Recording, first: number): Promise<boolean> {
  let next = first;
  for await (const item of recording.read({ from: first })) {
    if (item.kind !== 'entry' || item.entry.index !== next++) return false;
    if (item.entry.type === COMMANDS) return true;
  }
  return true;
}

/**
 * Returns the snapshot directly before the log's first entry, as an export has it. Returns null unless the time `from`
 * lies between that snapshot and that entry.
 */
export async function stateBeforeLog(
  recording: Recording,
  from: number,
): Promise<Pick<StateAt, 'state' | 'index' | 'at'> | null> {
  const manifest = manifestBefore(recording, recording.segments[0]);
  if (manifest === undefined || manifest.at > from) return null;
  if ((await entryUpTo(recording, { kind: 'time', at: from - 1 })) !== null) return null;
  const state = await recordedState(recording, manifest, new PageHashes());
  return typeof state === 'string' ? null : { state, index: manifest.index, at: manifest.at };
}

/** Explains why {@link stateAt} returned null, as a clause that can end a sentence. */
export async function whyUnknown(recording: Recording, point: Point): Promise<string> {
  const first = await earliestKnown(recording);
  if (first === null) return 'entries are missing, and no later snapshot restores the state';
  const { at, index } = first;
  return isBefore(point, index, at)
    ? `the first known state is at entry ${index} (${timeText(at)})`
    : 'earlier entries are missing or damaged, and no later snapshot restores the state';
}

/**
 * Loads `tables` from a snapshot, or all tables if `tables` is null. Returns null if the snapshot is damaged. A null
 * `manifest` stands for the state before the first entry.
 */
export async function snapshotTables(
  recording: Recording,
  manifest: ManifestHead | null,
  tables: readonly TableName[] | null,
): Promise<KeptState | null> {
  if (manifest === null) return INITIAL_STATE;
  const state = await recordedState(recording, manifest, new PageHashes(), tables);
  return typeof state === 'string' ? null : state;
}
