/**
 * The walk of a preview through the log, from a snapshot on.
 *
 * Promise: it can stop at any entry and go on later, so a repeated preview reads only what is new.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { LogEntry } from '../../../log/entry.ts';
import { INITIAL_STATE } from '../../../projections/initial.ts';
import type { State } from '../../../projections/state.ts';
import type { TableName } from '../../../projections/tables.ts';
import { PageHashes } from '../../snapshots/root.ts';
import { earliestKnown } from '../recording/range.ts';
import { recordedState, type ManifestHead, type Recording } from '../recording/recording.ts';
import type { Inputs } from './inputs.ts';

/** Where reading begins. */
export interface Start {
  /** Null for the first entry of a cluster. */
  readonly manifest: ManifestHead | null;
  /** The first time of which everything is known. */
  readonly knownFrom: number;
  /** Whether the node knows no earlier state. */
  readonly isEarliest: boolean;
  /** It has only the facts, the silences and the overrides. */
  readonly state: State;
}

/** The newest snapshot before a time, or else the earliest state that there is; null without any. */
export async function startFor(recording: Recording, from: number): Promise<Start | null> {
  const first = recording.segments[0] ?? 1;
  const usable = recording.manifests.filter(({ index }) => index >= first - 1);
  const before = usable.filter(({ at }) => at < from).toReversed();
  const later = first === 1 ? [] : usable.filter(({ at }) => at >= from);
  for (const manifest of [...before, ...later]) {
    const state = await stateOf(recording, manifest, ['facts', 'silences', 'overrides']);
    if (state === null) continue;
    return { manifest, knownFrom: manifest.at + 1, isEarliest: manifest.at >= from, state };
  }
  const earliest = first === 1 ? await earliestKnown(recording) : null;
  return (
    earliest && { manifest: null, knownFrom: earliest.at, isEarliest: true, state: INITIAL_STATE }
  );
}

/** Null where the snapshot is damaged. `tables` null means all. */
export async function stateOf(
  recording: Recording,
  manifest: ManifestHead | null,
  tables: readonly TableName[] | null,
): Promise<State | null> {
  if (manifest === null) return INITIAL_STATE;
  const state = await recordedState(recording, manifest, new PageHashes(), tables);
  return typeof state === 'string' ? null : state;
}

export interface Bounds {
  readonly lastIndex: number;
  /** The first entry after this time is the last one that is read: it shows whether a gap had begun. */
  readonly to: number;
  /** Asked at intervals; it may throw. */
  readonly isLate: () => boolean;
}

const PROGRESS_ENTRIES = 64;
/** A leader may have applied an entry that only the other members have written yet. */
const WRITE_WAITS_MS = [10, 50, 250];

export abstract class Reader {
  readonly start: Start;
  readonly inputs: Inputs;
  /** The last entry that was taken, and the newest time. */
  index: number;
  at: number;
  /** Whether the entry after `index` is missing or damaged. */
  isAtHole = false;

  constructor(start: Start, inputs: Inputs) {
    this.start = start;
    this.inputs = inputs;
    this.index = start.manifest?.index ?? 0;
    this.at = start.manifest?.at ?? 0;
  }

  /** Adds the inputs of an entry. Returns its time, or null for an entry of consensus. */
  protected abstract take(entry: LogEntry): number | null;

  protected isDone(): boolean {
    return this.inputs.full !== null || this.isAtHole;
  }

  async read(recording: Recording, { isLate, lastIndex, to }: Bounds): Promise<void> {
    let hasTime = true;
    const goesOn = (): boolean =>
      hasTime && this.index < lastIndex && this.at <= to && !this.isDone();
    const take = (entry: LogEntry): void => {
      if (entry.index <= this.index || !goesOn()) return;
      // An entry that cannot be taken is a hole, too.
      this.isAtHole = true;
      if (entry.index > this.index + 1) return;
      this.at = this.take(entry) ?? this.at;
      this.isAtHole = false;
      this.index = entry.index;
      if (entry.index % PROGRESS_ENTRIES === 0) hasTime = !isLate();
    };
    const pass = async (): Promise<void> => {
      for (const [i, from] of recording.segments.entries()) {
        const last = Math.min((recording.segments[i + 1] ?? Infinity) - 1, lastIndex);
        if (last <= this.index || !goesOn()) continue;
        (await recording.load({ from, to: last }))?.(take);
        if (last <= this.index || !goesOn()) continue;
        for await (const item of recording.read({ from: this.index + 1, to: last })) {
          if (item.kind === 'entry') take(item.entry);
          if (item.kind === 'damage' && item.damage.index > this.index) this.isAtHole = true;
          if (!goesOn()) break;
        }
      }
    };
    await pass();
    for (const waitMs of WRITE_WAITS_MS) if (goesOn()) await sleep(waitMs).then(pass);
  }
}
