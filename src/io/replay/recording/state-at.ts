/** The state as it was after an entry: the nearest snapshot before it, and the fold from there. */

import { INITIAL_STATE } from '../../../projections/initial.ts';
import type { State } from '../../../projections/state.ts';
import type { TableName } from '../../../projections/tables.ts';
import { PageHashes } from '../../snapshots/root.ts';
import { COMMANDS } from './fold.ts';
import { isBefore, type Point } from './point.ts';
import { earliestKnown, entryUpTo } from './range.ts';
import { recordedState, type ManifestHead, type Recording } from './recording.ts';
import { Replay } from './run.ts';
import { timeText } from '../../lib/time/time-text.ts';

export interface StateAt {
  readonly state: State;
  /** Hex SHA-256 of the state. */
  readonly root: string;
  readonly index: number;
  readonly term: number;
  readonly at: number;
  /** The replay that folded it: where it began, and what was damaged. */
  readonly replay: Replay;
}

/**
 * Null where the state is not known: entries are missing or damaged, and no snapshot stands for them. What is damaged
 * is added to `damages` then; otherwise the replay has it.
 */
export async function stateAt(
  recording: Recording,
  point: Point,
  {
    damages = [],
    onProgress = () => undefined,
  }: { readonly damages?: string[]; readonly onProgress?: () => void } = {},
): Promise<StateAt | null> {
  const entry = await entryUpTo(recording, point);
  if (entry === null) return point.kind === 'time' ? snapshotAt(recording, point.at) : null;
  const exact = { kind: 'index', index: entry.index } as const;
  const range = { from: exact, to: exact };
  const replay = new Replay(recording, { range, alertFilter: null, onProgress });
  for await (const _ of replay.events()) continue;
  const { root, state, tally } = replay;
  if (state === null || root === null) {
    damages.push(...replay.damages);
    return null;
  }
  return { state, root, index: tally.lastIndex, term: entry.term, at: tally.lastAt, replay };
}

/** The state at a time between the snapshot with which a log begins, as an export does, and the first entry of that log. */
async function snapshotAt(recording: Recording, time: number): Promise<StateAt | null> {
  const manifest = manifestBeforeLog(recording);
  if (manifest === undefined || manifest.at > time) return null;
  const { at, index, term } = manifest;
  // A missing or damaged entry may lie before `time`.
  if (!(await beginsIntact(recording, index + 1))) return null;
  const range = {
    from: { kind: 'index', index: index + 1 },
    to: { kind: 'index', index },
  } as const;
  const replay = new Replay(recording, { range, alertFilter: null, onProgress: () => undefined });
  for await (const _ of replay.events()) continue;
  const { root, state } = replay;
  return state === null || root === null ? null : { state, root, index, term, at, replay };
}

function manifestBeforeLog({ manifests, segments }: Recording): ManifestHead | undefined {
  return manifests.find(({ index }) => index + 1 === segments[0]);
}

/** Whether the log is whole from the index `first` to the first entry that has a time. */
async function beginsIntact(recording: Recording, first: number): Promise<boolean> {
  let next = first;
  for await (const item of recording.read({ from: first })) {
    if (item.kind !== 'entry' || item.entry.index !== next++) return false;
    if (item.entry.type === COMMANDS) return true;
  }
  return false;
}

/** The snapshot directly before a log that begins late, as an export has it, where `from` lies between both. */
export async function stateBeforeLog(
  recording: Recording,
  from: number,
): Promise<Pick<StateAt, 'state' | 'index' | 'at'> | null> {
  const manifest = manifestBeforeLog(recording);
  if (manifest === undefined || manifest.at > from) return null;
  if ((await entryUpTo(recording, { kind: 'time', at: from - 1 })) !== null) return null;
  const state = await recordedState(recording, manifest, new PageHashes());
  return typeof state === 'string' ? null : { state, index: manifest.index, at: manifest.at };
}

/** Why {@link stateAt} gives none, as the end of a sentence. */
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
): Promise<State | null> {
  if (manifest === null) return INITIAL_STATE;
  const state = await recordedState(recording, manifest, new PageHashes(), tables);
  return typeof state === 'string' ? null : state;
}
