/**
 * Reads the memory limit that the kernel enforces on this process, and the memory that counts against it.
 *
 * `process.constrainedMemory()` is not enough. It reads only the process's own cgroup, so it misses the limit of a pod
 * or a systemd slice, and it reports "no limit" as 2^64.
 */

import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import path from 'node:path';
import type { Clock } from '#base/ports/system.ts';

/** Reads a file. Returns an empty string if it cannot be read. */
type ReadText = (file: string) => string;

/** `memory.high` counts as a limit, because above it the kernel stalls the process, which is as bad as killing it. */
const LIMIT_FILES = ['memory.max', 'memory.high', 'memory.limit_in_bytes'];
/** A container sees its own cgroup in these folders. */
const USUAL_FOLDERS = ['/sys/fs/cgroup', '/sys/fs/cgroup/memory'];

/** Returns the lowest memory limit of this process's cgroup and its ancestors, in bytes. Null if there is none. */
export function cgroupMemoryLimit(
  read: ReadText = readText,
  machineBytes = totalmem(),
): number | null {
  const limits = [...USUAL_FOLDERS, ...groupFolders(read)].flatMap((folder) => [
    ...LIMIT_FILES.map((name) => Number(read(path.posix.join(folder, name)))),
    // cgroup v1 also reports the limits of groups above the mount point.
    Number(/^hierarchical_memory_limit (\d+)$/m.exec(read(`${folder}/memory.stat`))?.[1]),
  ]);
  const lowest = Math.min(...limits.filter((bytes) => bytes > 0));
  return lowest < machineBytes ? lowest : null;
}

/**
 * How often the limit is read. A pod can be resized in place, and `systemctl set-property` changes the limit of a
 * running service.
 */
const CHECK_EVERY_MS = 10_000;

/** Polls `limitNow`, and calls `onChange` whenever the limit changes. Returns a function that stops the polling. */
export function followMemoryLimit(
  limitBytes: number | null,
  {
    clock,
    limitNow,
  }: { readonly clock: Clock; readonly limitNow: (known: number | null) => number | null },
  onChange: (limitBytes: number | null) => void,
): () => void {
  let known = limitBytes;
  const check = (): void => {
    const present = limitNow(known);
    if (present !== known) onChange(present);
    known = present;
    cancel = clock.after(CHECK_EVERY_MS, check);
  };
  let cancel = clock.after(CHECK_EVERY_MS, check);
  return () => cancel();
}

/** Returns the folders of the process's cgroup and its ancestors, in each mounted hierarchy that has memory limits. */
function groupFolders(read: ReadText): readonly string[] {
  const groups = read('/proc/self/cgroup');
  const groupOf: Readonly<Record<string, string | undefined>> = {
    cgroup: /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m.exec(groups)?.[1],
    cgroup2: /^0::(.*)$/m.exec(groups)?.[1],
  };
  const mounts = read('/proc/self/mountinfo').matchAll(
    /^\S+ \S+ \S+ (\S+) (\S+) .* - (cgroup2|cgroup(?= .*\bmemory\b)) /gm,
  );
  return [...mounts].flatMap(([, root = '', mount = '', type = '']) => {
    const group = groupOf[type];
    if (group === undefined) return [];
    const below = path.posix.relative(unescaped(root), group).split('/');
    const names = below[0] === '..' ? [] : below;
    return ['', ...names].map((_, depth) =>
      path.posix.join(unescaped(mount), ...names.slice(0, depth)),
    );
  });
}

/** The kernel writes spaces and backslashes in mountinfo as octal escapes. */
function unescaped(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, code: string) =>
    String.fromCharCode(Number.parseInt(code, 8)),
  );
}

/**
 * Returns the resident bytes that the kernel cannot reclaim. File-backed memory, such as the program itself, is not
 * included.
 */
export function anonymousBytes(): number {
  const kibibytes = /^RssAnon:\s*(\d+)/m.exec(readText('/proc/self/status'))?.[1];
  return kibibytes === undefined ? process.memoryUsage.rss() : Number(kibibytes) * 1024;
}

/**
 * Like {@link cgroupMemoryLimit}, but returns `known` if /proc cannot be read, for example because the process has run
 * out of file descriptors.
 */
export function cgroupMemoryLimitOr(known: number | null): number | null {
  return readText('/proc/self/cgroup') === '' ? known : cgroupMemoryLimit();
}

function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
