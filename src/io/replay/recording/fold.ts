/**
 * Folds a recorded log, giving the state and the transitions after each entry.
 *
 * It runs the same fold as a node, over the same bytes. After missing entries the state is unknown and is never
 * guessed: the recorded commands are still returned, without transitions, until a snapshot is loaded. This file reads
 * no files and prints nothing.
 */

import { readingsIn, type Batch } from '#commands/command.ts';
import { Projection } from '#fold/projection.ts';
import { decodeBatch } from '#log/codec.ts';
import type { LogEntry } from '#log/entry.ts';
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
  /** The states before and after the entry; null if unknown. The windows of their steady series move on with the fold. */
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

export interface FoldOptions {
  /** Returns what is folded in place of a recorded batch. `state` is the state before the batch. */
  readonly filter?: ((batch: Batch, state: State) => Batch) | undefined;
  /** Called before an entry with commands is folded. `keep` returns the state before that entry, as {@link Fold.keep} does. */
  readonly beforeEntry?: (index: number, at: number, keep: () => KeptState | null) => void;
}

export class Fold {
  /** Whether the filter has changed a batch. The state can then no longer be compared with a snapshot. */
  #isPartial = false;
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
  #projection: Projection | null = new Projection(INITIAL_STATE);
  readonly #options: FoldOptions;

  constructor(options: FoldOptions = {}) {
    this.#options = options;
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
    this.#projection = new Projection(state);
  }

  /** Like {@link state}, but no later entry changes the result. */
  keep(): KeptState | null {
    return this.#projection?.keep() ?? null;
  }

  /** Returns the state to compare with a snapshot, or null if it is unknown or partial. */
  stateToProve(): KeptState | null {
    return this.#isPartial ? null : this.keep();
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
  entry({ index, term, type, data }: LogEntry): Folded | null {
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
    const batch = decodeBatch(data);
    this.#options.beforeEntry?.(index, batch.at, () => projection?.keep() ?? null);
    if (this.tally.firstAt === 0) this.tally.firstAt = batch.at;
    this.tally.lastAt = batch.at;
    this.tally.readings += readingsIn(batch.commands);
    const kept = before === null ? batch : (this.#options.filter?.(batch, before) ?? batch);
    this.#isPartial ||= kept !== batch;
    const applied = projection?.applyExpanding(index, kept) ?? { batch, transitions: NONE };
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
