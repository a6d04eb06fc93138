/**
 * Describes how the second fold (B) differs from the record (A): commands that replace recorded commands, and commands
 * that only B has.
 */

import type { Command } from '#commands/command.ts';
import type { State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';

/** The index and time of an entry in the recorded log. */
export interface LogPosition {
  readonly index: number;
  readonly at: number;
}

/** An entry that only the second fold has. */
export interface Addition {
  /** The entry's time in epoch milliseconds. It is folded before any recorded entry of this time or later. */
  readonly at: number;
  readonly commands: readonly Command[];
  /** Whether groups keep the ticks of the recorded state, although this entry applies a configuration. */
  readonly keepsTicks: boolean;
  /** Whether the entry only adapts the starting state to the change. Such an entry is not reported as a difference. */
  readonly isSetup?: boolean;
}

/** The recorded states before and after an entry, and the state of the second fold (`b`) before it. */
export interface Sides {
  readonly before: State;
  readonly after: State;
  readonly b: State;
}

/** Recorded input that the second fold gets at another time than the record. */
export interface DelayedInput {
  /** When the next input is due, in epoch milliseconds; Infinity if none is. Any entry of either fold may change it. */
  readonly nextAt: number;
  /** Removes the input that is due at `nextAt`, and returns its commands. `a` and `b` are the states of both folds. */
  takeNext(a: State, b: State): readonly Command[];
}

export interface Change {
  /** The entries that only the second fold has, in time order. */
  readonly additions: readonly Addition[];
  /**
   * Returns what the second fold gets for a recorded command: the same command, another command, or null for nothing.
   */
  readonly instead: (command: Command, position: LogPosition, sides: Sides) => Command | null;
  /** The input that `instead` has held back, for a later time. */
  readonly delayed?: DelayedInput | undefined;
  /** Called with the transitions of an entry in both folds. Throws if the second fold could not apply the change. */
  readonly verify?: (b: readonly Transition[], a: readonly Transition[], at: number) => void;
}

export const NO_CHANGE: Change = { additions: [], instead: (command) => command };
