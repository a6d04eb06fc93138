/** A reason for which the daemon does not start, as a sentence for the operator. */

import { EXIT, type ExitCode } from './exit.ts';

export class StartupError extends Error {
  readonly exit: ExitCode;

  constructor(message: string, exit: ExitCode = EXIT.refused) {
    super(message);
    this.exit = exit;
  }
}
