/** A reason for which the daemon does not start, as a sentence for the operator. */

import { EXIT, type ExitCode } from './exit.ts';

export class StartupError extends Error {
  readonly exit: ExitCode;

  constructor(message: string, exit: ExitCode = EXIT.refused) {
    super(message);
    this.exit = exit;
  }
}

/** The data cannot be used, but other members have it: this node can join them as a new node. */
export class MustRejoin extends StartupError {}
