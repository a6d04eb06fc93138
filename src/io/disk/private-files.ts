/**
 * File modes of the data directory: only its owner may read it.
 *
 * New files are private by {@link PRIVATE_UMASK}, which also holds for the files that LevelDB makes.
 * This module handles an existing data directory: of an earlier build, restored from a copy, or
 * created by an installer. A set-group-ID directory is shared with its group on purpose, as Kubernetes does
 * for `fsGroup` at every mount: that group keeps its permissions.
 *
 * Promise: only files of a node are touched, only permissions of the group and of others are
 * removed, and no link is followed, because in a directory that others could write to a link may
 * lead anywhere.
 */

import { constants, type Stats } from 'node:fs';
import { lstat, open, opendir, stat } from 'node:fs/promises';
import path from 'node:path';

/** For the whole process: files 0600, directories 0700, for every umask of the shell. */
export const PRIVATE_UMASK = 0o077;

/** Paths that one report names. */
const NAMED_MAX = 10;
const OTHERS = 0o077;
const OUTSIDE_GROUP = 0o007;
const SET_GROUP_ID = 0o2000;

/** What a node, or a tool for it, puts into a data directory. */
const OWN =
  /^(?:(?:node\.json|backup\.key)(?:\.new)?|lock|log|merged|acknowledged|snapshots(?:\.damaged-\d+)?)$/;
/** What a file system puts into its root. */
const OF_SYSTEM = /^lost\+found$/;

export interface Narrowed {
  /** How many files and directories others could read or change until now. */
  readonly count: number;
  /**
   * Some that others still can, because they are links, or because this user may not change them.
   */
  readonly left: readonly string[];
}

/**
 * Removes the permissions of all users except the owner from a data directory. The directory itself
 * keeps its mode when it has other files than those of a node, such as a home directory. Rejects
 * when the directory cannot be listed.
 */
export async function makePrivate(dataDirectory: string): Promise<Narrowed> {
  const group = await sharedGroupOf(dataDirectory);
  const report: Report = { count: 0, left: [], group };
  const names = await namesIn(dataDirectory);
  const own = names.filter((name) => OWN.test(name));
  // From the top down, so that other users can no longer insert links below.
  if (names.every((name) => OWN.test(name) || OF_SYSTEM.test(name))) {
    // The root of a volume is open to all and belongs to root, which reveals no content.
    const ofRoot = group === null ? report : { count: 0, left: [], group };
    await narrow(dataDirectory, ofRoot, constants.O_DIRECTORY);
  }
  for (const name of own) await narrowAll(path.join(dataDirectory, name), report);
  return { count: report.count, left: report.left };
}

/** The group of a set-group-ID directory; null for any other. */
export async function sharedGroupOf(directory: string): Promise<number | null> {
  const found = await stat(directory).catch(() => null);
  return found !== null && (found.mode & SET_GROUP_ID) !== 0 ? found.gid : null;
}

/** The permissions of a file that must be removed. */
function excessOf({ gid, mode }: Stats, { group }: Report): number {
  return mode & (gid === group ? OUTSIDE_GROUP : OTHERS);
}

interface Report {
  count: number;
  readonly left: string[];
  readonly group: number | null;
}

/** A path and what is below it. Files that are removed meanwhile are ignored. */
async function narrowAll(place: string, report: Report): Promise<void> {
  const found = await lstat(place).catch(() => null);
  if (found === null) return;
  if (found.isSymbolicLink()) {
    await noteLink(place, report);
    return;
  }
  if (!found.isFile() && !found.isDirectory()) return;
  if (excessOf(found, report) !== 0) await narrow(place, report, constants.O_NOFOLLOW);
  if (!found.isDirectory()) return;
  for (const name of await namesIn(place).catch(() => [])) {
    await narrowAll(path.join(place, name), report);
  }
}

/**
 * The target of a link is not changed: its modes are the responsibility of the user who made the
 * link.
 */
async function noteLink(place: string, { left }: Report): Promise<void> {
  const target = await stat(place).catch(() => null);
  if (target !== null && (target.mode & OTHERS) !== 0 && left.length < NAMED_MAX) left.push(place);
}

/** Through the file handle, so that it is the file that was checked. */
async function narrow(place: string, report: Report, flag: number): Promise<void> {
  try {
    const handle = await open(place, constants.O_RDONLY | constants.O_NONBLOCK | flag);
    try {
      const found = await handle.stat();
      const excess = excessOf(found, report);
      if (excess === 0) return;
      await handle.chmod(
        found.mode & ~excess & (report.group === null ? 0o700 : SET_GROUP_ID | 0o770),
      );
      // Some file systems have no modes, and report no error.
      if (excessOf(await handle.stat(), report) !== 0)
        throw new Error('the file mode did not change');
      report.count++;
    } finally {
      await handle.close();
    }
  } catch (error) {
    const isGone = (error as NodeJS.ErrnoException).code === 'ENOENT';
    if (!isGone && report.left.length < NAMED_MAX) report.left.push(place);
  }
}

async function namesIn(directory: string): Promise<readonly string[]> {
  const names: string[] = [];
  for await (const { name } of await opendir(directory)) names.push(name);
  return names;
}
