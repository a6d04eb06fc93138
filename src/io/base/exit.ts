/** Defines the daemon's exit codes, for supervisors and scripts. docs/guides/runbooks.md has the table. */

export const EXIT = {
  /** The daemon was asked to stop. */
  ok: 0,
  /** The configuration is wrong, an address is taken, or the data directory cannot be used. */
  refused: 1,
  /** The command line is wrong. */
  usage: 2,
  /** A tool's answer does not cover the whole request, because part of the history is unknown. */
  unknown: 3,
  /** The cluster has no leader, or did not answer. */
  unavailable: 4,
  /** Stored data is damaged, of a newer format, or of another cluster. */
  corrupt: 5,
  /** A write or sync failed, and nothing was acknowledged after that. Fix the disk, then start again. */
  disk: 6,
  /** Another process uses the data directory. */
  inUse: 7,
  /** The leader's entries conflict with entries that this node has committed. See docs/guides/runbooks.md. */
  conflict: 8,
  /** An internal error of Tocsin. The process log has the stack trace. */
  fault: 70,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];
