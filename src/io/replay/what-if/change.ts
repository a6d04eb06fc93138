/** What the second fold has differently: commands in place of recorded ones, and commands that only it has. */

import type { Command } from '../../../commands/command.ts';
import type { State } from '../../../projections/state.ts';
import type { Transition } from '../../../projections/transitions.ts';

/** Where a command is recorded. */
export interface LogPosition {
  readonly index: number;
  readonly at: number;
}

/** Commands that only the second fold has, as one entry. */
export interface Addition {
  /** Epoch milliseconds: before the first recorded entry of this time or later. */
  readonly at: number;
  readonly commands: readonly Command[];
  /** Whether groups go on with the ticks of the recorded state, though a configuration is applied. */
  readonly keepsTicks: boolean;
  /** Whether it only brings the first state in line with the change, so that it is no difference by itself. */
  readonly isSetup?: boolean;
}

/** The recorded states around an entry, and that of the second fold before it. */
export interface Sides {
  readonly before: State;
  readonly after: State;
  readonly b: State;
}

export interface Change {
  /** In the order of their times. */
  readonly additions: readonly Addition[];
  /** The replacement of a recorded command: itself, another one, or null for none. */
  readonly instead: (command: Command, position: LogPosition, sides: Sides) => Command | null;
  /** Called with what an entry did in each fold; throws where the second could not apply the change. */
  readonly verify?: (b: readonly Transition[], a: readonly Transition[], at: number) => void;
}

export const NO_CHANGE: Change = { additions: [], instead: (command) => command };
