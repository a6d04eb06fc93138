/**
 * Folds a recorded log, giving the state and the transitions after each entry.
 *
 * It runs the same fold as a node, over the same bytes. After missing entries the state is unknown and is never
 * guessed: the recorded commands are still returned, without transitions, until a snapshot is loaded. This file reads
 * no files and prints nothing.
 */

import { readingsIn, type Batch } from '#commands/command.ts';
import { Projection } from '#fold/projection.ts';
import type { SelectedEntry } from '#log/by-series/select.ts';
import { decodeBatch } from '#log/codec.ts';
import type { LogItem, LogRange } from '#log/read-log.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { KeptState, State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';

/** An entry that holds commands, together with the effects of those commands. */
export interface Folded {
  readonly index: number;
  readonly term: number;
  /**
   * The commands. If the state is known, each refresh is expanded to the full push, so that a state without that alert
   * can fold it too.
   */
  readonly batch: Batch;
  /** The states before and after the entry; null if unknown. Their calm windows move on with the fold. */
  readonly before: State | null;
  readonly after: State | null;
  readonly transitions: readonly Transition[];
}

/** Counts what has been folded so far. */
export interface Tally {
  entries: number;
  readings: number;
  firstIndex: number;
  lastIndex: number;
  /** The time of the first entry with commands; 0 until such an entry is folded. */
  firstAt: number;
  /** The time of the latest entry with commands; 0 until such an entry is folded. */
  lastAt: number;
}

/** A log from which a what-if has left out readings and entries that cannot affect its alerts. */
export interface PartialLog {
  /** Entries may be missing before each partial entry. They would have had no effect. */
  read(range: LogRange): AsyncGenerator<LogItem | PartialItem, void, undefined>;
  /** Whether readings of this series may have been left out. */
  readonly isPartialSeries: (name: string) => boolean;
}

export interface PartialItem {
  readonly kind: 'partial';
  readonly entry: SelectedEntry;
}

export interface FoldOptions {
  /** The log that is folded in place of the recorded log. No state is then compared with a snapshot. */
  readonly partialLog?: PartialLog | undefined;
  /** Called before an entry with commands is folded. `keep` returns the state before that entry, as {@link Fold.keep} does. */
  readonly beforeEntry?: (index: number, at: number, keep: () => KeptState | null) => void;
}

export class Fold {
  readonly tally: Tally = {
    entries: 0,
    readings: 0,
    firstIndex: 0,
    lastIndex: 0,
    firstAt: 0,
    lastAt: 0,
  };
  /** The index of the last entry that was folded. */
  #index = 0;
  #projection: Projection | null = null;
  readonly #options: FoldOptions;

  constructor(options: FoldOptions = {}) {
    this.#options = options;
    this.resumeFrom(0, INITIAL_STATE);
  }

  /** The state after the last entry, or null if it is unknown. */
  get state(): State | null {
    return this.#projection?.state ?? null;
  }

  /** Returns the id of a series, or -1 if the series or the state is unknown. */
  seriesId(name: string): number {
    return this.#projection?.seriesId(name) ?? -1;
  }

  /** The index of the entry that must come next. */
  get nextIndex(): number {
    return this.#index + 1;
  }

  /** Continues from the state of a snapshot. */
  resumeFrom(index: number, state: KeptState): void {
    this.#index = index;
    this.#projection = new Projection(state).withPartialSeries(
      this.#options.partialLog?.isPartialSeries,
    );
  }

  /** Like {@link state}, but no later entry changes the result. */
  keep(): KeptState | null {
    return this.#projection?.keep() ?? null;
  }

  /** Marks the state as unknown, because the entries up to `index` are missing. */
  invalidate(index: number): void {
    this.#index = index;
    this.#projection = null;
  }

  /**
   * Folds the next entry. Returns null if the entry holds no commands. Throws MalformedCommand if it cannot be decoded,
   * and passes on errors of the reducers. After an error the state is unknown.
   */
  entry(entry: SelectedEntry): Folded | null {
    const { index } = entry;
    const { term, type } = 'data' in entry ? entry : { term: 0, type: COMMANDS };
    this.#index = index;
    this.#count(index);
    if (type !== COMMANDS) {
      if (CONSENSUS.has(type)) return null;
      this.#projection = null;
      throw new Error(`it has type ${type}, which this build does not know: use a newer tocsin`);
    }
    const before = this.state;
    const projection = this.#projection;
    this.#projection = null;
    const batch = 'data' in entry ? decodeBatch(entry.data) : entry;
    this.#options.beforeEntry?.(index, batch.at, () => projection?.keep() ?? null);
    if (this.tally.firstAt === 0) this.tally.firstAt = batch.at;
    this.tally.lastAt = batch.at;
    this.tally.readings += readingsIn(batch.commands);
    const applied = projection?.applyExpanding(index, batch) ?? { batch, transitions: NONE };
    this.#projection = projection;
    return { index, term, ...applied, before, after: this.state };
  }

  #count(index: number): void {
    if (this.tally.entries === 0) this.tally.firstIndex = index;
    this.tally.entries++;
    this.tally.lastIndex = index;
  }
}

/**
 * The type of a log entry that holds commands. src/io/daemon/node/consensus/entries.ts assigns these numbers, which never
 * change.
 */
export const COMMANDS = 1;
/** The types of Raft's own entries: a leader's first entry, and a change of membership. */
const CONSENSUS: ReadonlySet<number> = new Set([2, 3]);

const NONE: readonly Transition[] = [];
