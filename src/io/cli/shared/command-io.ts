/** What `dispatch.ts` passes to every subcommand: the output streams, and a callback for the exit code. */

import type { Writable } from 'node:stream';
import type { ExitCode } from '#base/exit.ts';
import type { ConfigFiles } from '#config/files/file.ts';
import type { Checkpoint } from '#replay/recording/checkpoints.ts';

/** A stream that may be a terminal. */
export type Terminal = Writable & {
  readonly isTTY?: boolean;
  readonly columns?: number | undefined;
};

/** Prints the error that ends a command, and returns the exit code of the command. */
export type Fail = (exit: ExitCode, message: string) => Promise<ExitCode>;

export interface Terminals {
  readonly stdout: Terminal;
  readonly stderr: Terminal;
  /** Set by a command that reads a recording, if it does more with an error than print it on `stderr`. */
  readonly fail?: Fail;
  /**
   * The index of the last log entry that may be shown. A node that runs a tool for a client sets this to its applied
   * index. If undefined, the whole log may be shown.
   */
  readonly lastIndex?: number;
  /** That node's last applied entry, if the node may lack later entries that the cluster has committed. */
  readonly behind?: { readonly index: number; readonly at: number } | undefined;
  /**
   * The current log time of the node that runs the tool. Nothing has happened between the node's last applied entry and
   * this time. Undefined if the node has no leader, or has not caught up.
   */
  readonly quietUntil?: number | undefined;
  /** Set by a node that runs a tool for a client, to pause and cancel the tool. */
  readonly checkpoint?: Checkpoint | undefined;
  /** The files that the client of that node has sent. The tool reads these files in place of the disk. */
  readonly files?: ConfigFiles | undefined;
  /** Like `files`, for `--base` of `tocsin plan`. */
  readonly baseFiles?: ConfigFiles | undefined;
  /** The address at which the client of that node has reached it. */
  readonly askedUrl?: string | undefined;
  /** The tables of the state that the client of that node may not read. */
  readonly closedTables?: readonly string[] | undefined;
}

export interface CommandIo extends Terminals {
  readonly finish: (code: ExitCode) => void;
}
