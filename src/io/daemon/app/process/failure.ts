/** Turns a fatal error into the daemon's exit code, and into a message that names the location and the fix. */

import path from 'node:path';
import { EXIT, type ExitCode } from '#base/exit.ts';
import type { Logger } from '#base/ports/system.ts';
import { LogFailed } from '#log/damage.ts';
import { CommittedConflict } from '#raft/follower.ts';
import { UnsupportedReducerVersion } from '#state/reducers.ts';
import { SnapshotWriteFailed } from '#storage/snapshots/store.ts';
import { StateDiffers } from '../../node/storage/roots.ts';
import type { HostPort } from '../options.ts';
import { MustRejoin, StartupError } from './startup-error.ts';

const CONFLICT_HINT =
  'the cluster has lost acknowledged entries: keep the data directories of all members, and follow ' +
  '"Committed entries that conflict" in docs/guides/runbooks.md';

/** Logs why the daemon exits: the message of an expected error, or the stack trace of any other error. */
export function logFailure(error: Error, logger: Logger): void {
  const isConflict = error instanceof CommittedConflict;
  const isSentence = isConflict || error instanceof StartupError;
  logger.error('failed', {
    error: isSentence ? error.message : (error.stack ?? error.message),
    ...(isConflict ? { hint: CONFLICT_HINT } : {}),
  });
}

export function exitOf(error: Error): ExitCode {
  if (error instanceof StartupError) return error.exit;
  if (error instanceof UnsupportedReducerVersion || error instanceof StateDiffers)
    return EXIT.corrupt;
  if (error instanceof CommittedConflict) return EXIT.conflict;
  return isDiskFault(error) ? EXIT.disk : EXIT.fault;
}

const DISK_CODES: readonly unknown[] = ['ENOSPC', 'EDQUOT', 'EIO', 'EROFS'];
/**
 * Matches disk errors as Node.js, LevelDB and the log word them. Matching a bare code is not enough, because a path may
 * contain it.
 */
const DISK_TEXT =
  /no space left on device|quota exceeded|read-only file system|input\/output error|EIO: i\/o error|\(EIO\)/i;

/**
 * Turns the refusal of a data directory into an error. A disk fault is recognized by the message, because the refusal
 * has no error code.
 */
export function storageError(refusal: {
  readonly message: string;
  readonly exit: ExitCode;
  readonly mustRejoin?: boolean;
}): StartupError {
  const { exit, message, mustRejoin = false } = refusal;
  if (DISK_TEXT.test(message)) return new StartupError(message, EXIT.disk);
  return mustRejoin ? new MustRejoin(message, exit) : new StartupError(message, exit);
}

/** Turns an error during startup into a StartupError. Returns null if the error is unexpected and no file caused it. */
export function diskStartupError(error: unknown, directory: string): StartupError | null {
  if (!(error instanceof Error)) return null;
  if (error instanceof StartupError) return error;
  if (!isDiskFault(error)) return strangeFileError(error, directory);
  const reason = `${directory} cannot be written: ${error.message}.`;
  return new StartupError(`${reason} Free disk space or repair the disk, then restart.`, EXIT.disk);
}

/**
 * Returns a StartupError if `error` names a path in the data directory, for example a file where a folder belongs, or
 * an unreadable file. Otherwise null.
 */
function strangeFileError(error: NodeJS.ErrnoException, directory: string): StartupError | null {
  const { code, message, path: place, syscall } = error;
  if (syscall === undefined || place === undefined) return null;
  if (!path.resolve(place).startsWith(path.resolve(directory))) return null;
  const hint =
    code === 'EACCES'
      ? `The node's user must own all files there. If root has written them, run as root: chown -R USER ${directory}`
      : 'Restore the files that Tocsin wrote there, or choose another directory with --data-dir.';
  return new StartupError(`${place} cannot be used: ${message}. ${hint}`, EXIT.corrupt);
}

function isDiskFault(error: NodeJS.ErrnoException): boolean {
  if (error instanceof LogFailed || error instanceof SnapshotWriteFailed) return true;
  const { cause, code, message } = error;
  if (DISK_CODES.includes(code) || DISK_TEXT.test(message)) return true;
  return cause instanceof Error && isDiskFault(cause);
}

export function listenError(flag: string, address: HostPort): (error: unknown) => never {
  return (error) => {
    // System errors have a code. All other errors already have a complete message.
    if ((error as NodeJS.ErrnoException).code === undefined) {
      throw new StartupError(`${flag}: ${(error as Error).message}.`);
    }
    throw new StartupError(addressTaken(flag, address, (error as Error).message));
  };
}

export function addressTaken(flag: string, { host, port }: HostPort, reason: string): string {
  return `${flag} ${host}:${port} cannot be bound: ${reason}. Choose another address with ${flag}.`;
}
