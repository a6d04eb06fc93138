/** What the second fold has differently: commands in place of recorded ones, and commands that only it has. */

import type { Command } from '../../../commands/command.ts';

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

export interface Change {
  /** In the order of their times. */
  readonly additions: readonly Addition[];
  /** The replacement of a recorded command: itself, another one, or null for none. */
  readonly instead: (command: Command, position: LogPosition) => Command | null;
}

export const NO_CHANGE: Change = { additions: [], instead: (command) => command };
