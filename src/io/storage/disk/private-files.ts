/**
 * Fixes the file modes of an existing data directory, so that only its owner can read it.
 *
 * New files, including LevelDB's, are private because of {@link PRIVATE_UMASK}. This module handles a directory that an
 * earlier build or an installer created, or that was restored from a copy. A set-group-ID directory is shared with its
 * group on purpose, as Kubernetes does for `fsGroup` at every mount, so that group keeps its permissions.
 *
 * Only a node's own files are touched, and only permissions of the group and of other users are removed. Links are
 * never followed, because in a directory that other users could write to, a link may lead anywhere.
 */

import { constants, type Stats } from 'node:fs';
import { lstat, open, opendir, stat } from 'node:fs/promises';
import path from 'node:path';

/** The umask for the whole process. Files get 0600 and directories 0700, whatever the umask of the shell. */
export const PRIVATE_UMASK = 0o077;

/** The most paths that one report names. */
const NAMED_MAX = 10;
const OTHERS = 0o077;
const OUTSIDE_GROUP = 0o007;
const SET_GROUP_ID = 0o2000;

/** Matches the names that a node or its tools create in a data directory. */
const OWN =
  /^(?:(?:node\.json|backup\.key)(?:\.new)?|journal(?:\.aside-\d+)?|lock|log|merged|acknowledged|snapshots(?:\.damaged-\d+)?)$/;
/** Matches the names that a file system creates in its root. */
const OF_SYSTEM = /^lost\+found$/;

export interface PermissionReport {
  /** How many files and directories were accessible to other users and have now been fixed. */
  readonly count: number;
  /** Some paths that other users can still access, because they are links or this user may not change them. */
  readonly left: readonly string[];
}

/**
 * Removes the permissions of all users except the owner from a data directory. The directory itself keeps its mode if
 * it also holds unrelated files, as a home directory does. Rejects if the directory cannot be listed.
 */
export async function makePrivate(dataDirectory: string): Promise<PermissionReport> {
  const group = await sharedGroupOf(dataDirectory);
  const report: Report = { count: 0, left: [], group };
  const names = await namesIn(dataDirectory);
  const own = names.filter((name) => OWN.test(name));
  // Work from the top down, so that other users can no longer insert links further down.
  if (names.every((name) => OWN.test(name) || OF_SYSTEM.test(name))) {
    // Do not report the root of a shared volume. It belongs to root and is open to all, which reveals no content.
    const ofRoot = group === null ? report : { count: 0, left: [], group };
    await narrow(dataDirectory, ofRoot, constants.O_DIRECTORY);
  }
  for (const name of own) await narrowAll(path.join(dataDirectory, name), report);
  return { count: report.count, left: report.left };
}

/** Returns the group id of a set-group-ID directory, or null for any other directory. */
export async function sharedGroupOf(directory: string): Promise<number | null> {
  const found = await stat(directory).catch(() => null);
  return found !== null && (found.mode & SET_GROUP_ID) !== 0 ? found.gid : null;
}

/** Returns the permission bits that must be removed from a file. */
function excessOf({ gid, mode }: Stats, { group }: Report): number {
  return mode & (gid === group ? OUTSIDE_GROUP : OTHERS);
}

interface Report {
  count: number;
  readonly left: string[];
  readonly group: number | null;
}

/** Fixes the modes of a path and everything below it. Files that are removed meanwhile are ignored. */
async function narrowAll(file: string, report: Report): Promise<void> {
  const found = await lstat(file).catch(() => null);
  if (found === null) return;
  if (found.isSymbolicLink()) {
    await noteLink(file, report);
    return;
  }
  if (!found.isFile() && !found.isDirectory()) return;
  if (excessOf(found, report) !== 0) await narrow(file, report, constants.O_NOFOLLOW);
  // A private folder protects its files. The journal has hundreds of files, which would delay every start.
  else if (path.basename(file) === 'journal') return;
  if (!found.isDirectory()) return;
  for (const name of await namesIn(file).catch(() => [])) {
    await narrowAll(path.join(file, name), report);
  }
}

/**
 * Reports a link whose target other users can access. The target is not changed, because its mode is up to the user who
 * made the link.
 */
async function noteLink(file: string, { left }: Report): Promise<void> {
  const target = await stat(file).catch(() => null);
  if (target !== null && (target.mode & OTHERS) !== 0 && left.length < NAMED_MAX) left.push(file);
}

/** Fixes the mode of one file. It works through a file handle, so that the file it changes is the file it checked. */
async function narrow(file: string, report: Report, flag: number): Promise<void> {
  try {
    const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK | flag);
    try {
      const found = await handle.stat();
      const excess = excessOf(found, report);
      if (excess === 0) return;
      await handle.chmod(
        found.mode & ~excess & (report.group === null ? 0o700 : SET_GROUP_ID | 0o770),
      );
      // Check the result, because some file systems have no modes and report no error.
      if (excessOf(await handle.stat(), report) !== 0)
        throw new Error('the file mode did not change');
      report.count++;
    } finally {
      await handle.close();
    }
  } catch (error) {
    const isGone = (error as NodeJS.ErrnoException).code === 'ENOENT';
    if (!isGone && report.left.length < NAMED_MAX) report.left.push(file);
  }
}

async function namesIn(directory: string): Promise<readonly string[]> {
  const names: string[] = [];
  for await (const { name } of await opendir(directory)) names.push(name);
  return names;
}
