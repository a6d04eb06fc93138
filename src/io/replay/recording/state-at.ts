/** The state as it was after an entry: the nearest snapshot before it, and the fold from there. */

import type { State } from '../../../projections/state.ts';
import { PageHashes } from '../../snapshots/root.ts';
import { isBefore, type Point } from './point.ts';
import { earliestKnown, entryUpTo } from './range.ts';
import { recordedState, type Recording } from './recording.ts';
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
  if (entry === null) return null;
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

/** The snapshot directly before a log that begins late, as an export has it, where `from` lies between both. */
export async function stateBeforeLog(
  recording: Recording,
  from: number,
): Promise<Pick<StateAt, 'state' | 'index' | 'at'> | null> {
  const manifest = recording.manifests.find(({ index }) => index + 1 === recording.segments[0]);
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
