/**
 * What `dispatch.ts` passes to every subcommand: the output streams, and the receiver of the exit code.
 */

import type { Writable } from 'node:stream';
import type { ExitCode } from '../../daemon/process/exit.ts';

/** A stream that may be a terminal. */
export type Terminal = Writable & { readonly isTTY?: boolean; readonly columns?: number };

export interface Terminals {
  readonly stdout: Terminal;
  readonly stderr: Terminal;
  /** The last entry of a log that may be shown: a node that answers shows what it has applied; all when left out. */
  readonly lastIndex?: number;
}

export interface CommandIo extends Terminals {
  readonly finish: (code: ExitCode) => void;
}
