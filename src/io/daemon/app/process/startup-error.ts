/** The error for a daemon that cannot start. Its message is written for the operator. */

import { EXIT, type ExitCode } from '#base/exit.ts';

export class StartupError extends Error {
  readonly exit: ExitCode;

  constructor(message: string, exit: ExitCode = EXIT.refused) {
    super(message);
    this.exit = exit;
  }
}

/** The local data is unusable, but other members have the data, so this node can join them as a new node. */
export class MustRejoin extends StartupError {}
