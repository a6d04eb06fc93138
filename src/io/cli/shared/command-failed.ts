/** The error with which a step deep inside a command ends the command. */

import type { ExitCode } from '#base/exit.ts';

/** The command catches this error, prints its message, and exits with `exit`. */
export class CommandFailed extends Error {
  readonly exit: ExitCode;

  constructor(exit: ExitCode, message: string) {
    super(message);
    this.exit = exit;
  }
}
