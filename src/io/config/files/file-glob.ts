/**
 * Patterns of file names as Go reads them: `*`, `?`, `[a-z]` and `\` in any part of a path, where `*`
 * also matches names that start with a dot.
 *
 * Promise: visits a bounded number of folders; a folder that cannot be read has no files.
 */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** The most folders that one pattern may match: `*` in a part of the path can match several. */
const FOLDERS_MAX = 1_024;

/** A pattern that Go refuses. */
export class BadPattern extends Error {}

/**
 * The paths that match, each as the pattern has it, in the order of their names. Throws
 * {@link BadPattern}.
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
        expression === null ? [unescaped(part)] : await namesIn(resolved(before, folder));
      for (const name of names) {
        if (expression === null || expression.test(name)) next.push(`${before}${name}/`);
      }
    }
    found = next;
  }
  const paths = found.map((path) => path.slice(0, -1)).sort();
  const exist = await Promise.all(paths.map((path) => exists(resolved(path, folder))));
  return paths.filter((_, i) => exist[i]);
}

/** A path of a configuration file: relative to its folder, unless it is absolute. */
export function resolved(path: string, folder: string): string {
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

/** `*`, `?`, `[^a-z]`, an escaped character, or a literal one. */
const MEMBER = String.raw`(?:\\.|[^\\\]-])`;
const TOKEN = new RegExp(
  String.raw`(\*+)|(\?)|\[(\^?)((?:${MEMBER}(?:-${MEMBER})?)+)\]|\\(.)|([^*?[\\])`,
  'gsu',
);

/** Null for a part that names one file. Throws {@link BadPattern}. */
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
 * Each character is written as a code point, so that none is special; a `-` between two characters
 * remains a range.
 */
function literal(text: string): string {
  return text.replace(/\\(.)|([^-])/gsu, (_, escaped?: string, plain?: string) => {
    return `\\u{${((escaped ?? plain) as string).codePointAt(0)?.toString(16)}}`;
  });
}
