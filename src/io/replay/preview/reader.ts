/**
 * Reads the log for a preview, starting at a snapshot.
 *
 * A reader can stop at any entry and continue later, so a repeated preview reads only the new entries.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { SelectedEntry, SeriesSelection } from '#log/by-series/select.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { State } from '#state/state.ts';
import { snapshotTables } from '../reader/state-at.ts';
import { earliestKnown } from '../recording/range.ts';
import type { ManifestHead, Recording } from '../recording/recording.ts';
import type { Inputs } from './inputs.ts';

/** The point at which reading begins. */
export interface Start {
  /** The snapshot to start from. Null if reading starts at the cluster's first entry. */
  readonly manifest: ManifestHead | null;
  /** The earliest time from which the history is complete. */
  readonly knownFrom: number;
  /** Whether this is the earliest state that the node has. */
  readonly isEarliest: boolean;
  /** The state at the start. Only the tables `facts`, `silences` and `overrides` are loaded. */
  readonly state: State;
}

/**
 * Returns the newest readable snapshot before `from`, or else the earliest state that the node has. Returns null if
 * there is no state to start from.
 */
export async function startFor(recording: Recording, from: number): Promise<Start | null> {
  const first = recording.segments[0] ?? 1;
  const usable = recording.manifests.filter(({ index }) => index >= first - 1);
  const before = usable.filter(({ at }) => at < from).toReversed();
  const later = first === 1 ? [] : usable.filter(({ at }) => at >= from);
  for (const manifest of [...before, ...later]) {
    const state = await snapshotTables(recording, manifest, ['facts', 'silences', 'overrides']);
    if (state === null) continue;
    return { manifest, knownFrom: manifest.at + 1, isEarliest: manifest.at >= from, state };
  }
  const earliest = first === 1 ? await earliestKnown(recording) : null;
  return (
    earliest && { manifest: null, knownFrom: earliest.at, isEarliest: true, state: INITIAL_STATE }
  );
}

export interface Bounds {
  readonly lastIndex: number;
  /**
   * The end of the range. Reading stops after the first entry beyond this time, because that entry shows whether a gap
   * had begun.
   */
  readonly to: number;
  /**
   * Returns whether the preview has run out of time. It is called at intervals, and may throw to cancel the preview.
   */
  readonly isLate: () => boolean;
}

const PROGRESS_ENTRIES = 64;
/**
 * The waits before reading again. A leader may apply an entry that the other members have written before its own disk
 * has it.
 */
const WRITE_WAITS_MS = [10, 50, 250];

export abstract class Reader {
  readonly start: Start;
  readonly inputs: Inputs;
  /** The index of the last entry that was read. `at` is the latest time that was read. */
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

  /** Adds the inputs found in an entry. Returns the entry's time, or null for a Raft entry without commands. */
  protected abstract take(entry: SelectedEntry): number | null;

  /** Returns the part of the log that `take` needs, or null if it needs whole entries. */
  protected abstract selection(): SeriesSelection | null;

  protected isDone(): boolean {
    return this.inputs.full !== null || this.isAtHole;
  }

  async read(recording: Recording, { isLate, lastIndex, to }: Bounds): Promise<void> {
    let hasTime = true;
    const shouldContinue = (): boolean =>
      hasTime && this.index < lastIndex && this.at <= to && !this.isDone();
    const take = (entry: SelectedEntry): void => {
      if (entry.index <= this.index || !shouldContinue()) return;
      // Set the flag first, so that an entry for which `take` throws also counts as a hole.
      this.isAtHole = true;
      if (entry.index > this.index + 1) return;
      this.at = this.take(entry) ?? this.at;
      this.isAtHole = false;
      this.index = entry.index;
      if (entry.index % PROGRESS_ENTRIES === 0) hasTime = !isLate();
    };
    const pass = async (): Promise<void> => {
      const selection = this.selection();
      const readSeries = selection && recording.selectSeries(selection);
      for (const [i, from] of recording.segments.entries()) {
        const last = Math.min((recording.segments[i + 1] ?? Infinity) - 1, lastIndex);
        if (last <= this.index || !shouldContinue()) continue;
        const selected = await readSeries?.({ from, to: last });
        if (selected) for (const entry of selected) take(entry);
        else (await recording.load({ from, to: last }))?.(take);
        if (last <= this.index || !shouldContinue()) continue;
        for await (const item of recording.read({ from: this.index + 1, to: last })) {
          if (item.kind === 'entry') take(item.entry);
          if (item.kind === 'damage' && item.damage.index > this.index) this.isAtHole = true;
          if (!shouldContinue()) break;
        }
      }
    };
    await pass();
    for (const waitMs of WRITE_WAITS_MS) if (shouldContinue()) await sleep(waitMs).then(pass);
  }
}
