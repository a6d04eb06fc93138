/**
 * Expands file name patterns as Go does. `*`, `?`, `[a-z]` and `\` work in any part of a path, and `*` also matches
 * names that start with a dot.
 *
 * The number of folders visited is limited. A folder that cannot be read is treated as empty.
 */

import { readdir, stat } from 'node:fs/promises';
import { join, normalize } from 'node:path';

/** The maximum number of folders that are searched for each part of a pattern. Further folders are ignored. */
const FOLDERS_MAX = 1_024;

/** The error for a pattern that Go would reject. */
export class BadPattern extends Error {}

/**
 * Returns the sorted paths that match a pattern. A relative pattern starts at `folder`, and gives relative paths.
 * Throws {@link BadPattern}.
 */
export async function matchingPaths(pattern: string, folder: string): Promise<readonly string[]> {
  const parts = pattern.split('/').filter((part, i) => part !== '' || i === 0);
  const expressions = parts.map(expressionOf);
  let found: readonly string[] = [''];
  for (const [i, part] of parts.entries()) {
    const expression = expressions[i] ?? null;
    const next: string[] = [];
    for (const before of found.slice(0, FOLDERS_MAX)) {
      const names =
        expression === null ? [unescaped(part)] : await namesIn(resolvePath(before, folder));
      for (const name of names) {
        if (expression === null || expression.test(name)) next.push(`${before}${name}/`);
      }
    }
    found = next;
  }
  const paths = found.map((path) => path.slice(0, -1)).sort();
  const exist = await Promise.all(paths.map((path) => exists(resolvePath(path, folder))));
  return paths.filter((_, i) => exist[i]);
}

/** Whether `pattern` would find a file at the normalized `path`. It does not read the disk. Throws {@link BadPattern}. */
export function matchesPath(pattern: string, path: string): boolean {
  const parts = normalize(pattern).split('/');
  const names = path.split('/');
  return (
    parts.length === names.length &&
    parts.every((part, i) => expressionOf(part)?.test(names[i] ?? '') ?? part === names[i])
  );
}

/** Resolves a path that a configuration file names. A relative path starts at `folder`, the folder of that file. */
export function resolvePath(path: string, folder: string): string {
  return path.startsWith('/') ? path : join(folder, path);
}

async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    return (await readdir(folder)).sort();
  } catch {
    return [];
  }
}

async function exists(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch {
    return false;
  }
}

function unescaped(part: string): string {
  return part.replace(/\\(.)/gs, '$1');
}

/**
 * `MEMBER` matches one character in a class. `TOKEN` matches `*`, `?`, a class such as `[^a-z]`, an escaped character
 * or a literal character.
 */
const MEMBER = String.raw`(?:\\.|[^\\\]-])`;
const TOKEN = new RegExp(
  String.raw`(\*+)|(\?)|\[(\^?)((?:${MEMBER}(?:-${MEMBER})?)+)\]|\\(.)|([^*?[\\])`,
  'gsu',
);

/**
 * Converts one part of a path to a regular expression. Returns null if the part has no wildcard or escape. Throws
 * {@link BadPattern}.
 */
function expressionOf(part: string): RegExp | null {
  if (!/[*?[\\]/.test(part)) return null;
  let read = 0;
  const source = part.replace(
    TOKEN,
    (token, stars?: string, one?: string, not?: string, members?: string) => {
      read += token.length;
      if (stars !== undefined) return '.*';
      if (one !== undefined) return '.';
      return members === undefined ? literal(token) : `[${not}${literal(members)}]`;
    },
  );
  if (read !== part.length) throw new BadPattern(`"${part}" is not a pattern of file names`);
  return new RegExp(`^${source}$`, 'su');
}

/**
 * Escapes each character as a code point, so that none is special in a regular expression. An unescaped `-` is left
 * alone, so that it still forms a range.
 */
function literal(text: string): string {
  return text.replace(/\\(.)|([^-])/gsu, (_, escaped?: string, plain?: string) => {
    return `\\u{${((escaped ?? plain) as string).codePointAt(0)?.toString(16)}}`;
  });
}
