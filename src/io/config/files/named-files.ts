/**
 * Finds the files of secrets and certificates that receivers and monitors name, and warns if they are unreadable. Their
 * contents are only read later, for each notification or poll.
 */

import { access, constants } from 'node:fs/promises';
import { isFields, Scalar, type Path, type Value } from '../../schema/tree.ts';
import { resolvePath } from './file-glob.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';
import type { TextPosition } from './yaml.ts';

/** The name of a file, and the position in the configuration that names it. */
export interface NamedFile extends TextPosition {
  readonly name: string;
  readonly path: string;
}

/** Returns the files that are named by a key that ends in `_file`, or by a list `files` in `http_headers`. */
export function readNamedFiles(reader: Reader): readonly NamedFile[] {
  const files: NamedFile[] = [];
  const walk = (value: Value, path: Path, isFile: boolean): void => {
    if (value instanceof Scalar) {
      const { text: name } = value;
      if (isFile && name !== '')
        files.push({ name, path: pathText(path), ...reader.positionOf(path) });
    } else if (isFields(value)) {
      for (const [key, inner] of Object.entries(value)) {
        const namesFiles =
          key.endsWith('_file') || (key === 'files' && path.includes('http_headers'));
        walk(inner, [...path, key], namesFiles);
      }
    } else if (value !== null) {
      for (const [i, inner] of value.entries()) walk(inner, [...path, i], isFile);
    }
  };
  for (const section of ['global', 'receivers', 'people', 'monitors'] as const) {
    walk(reader.sections[section] ?? null, [section], false);
  }
  return files;
}

/**
 * Returns a warning for each file that this process cannot read. It is not an error, because another member may be able
 * to read the file, or the file may be created later.
 */
export async function warnOfUnreadable(
  files: readonly NamedFile[],
  { file, folder }: { readonly file: string; readonly folder: string },
): Promise<readonly Problem[]> {
  const warnings: Problem[] = [];
  for (const { name, ...place } of files) {
    try {
      await access(resolvePath(name, folder), constants.R_OK);
    } catch (error) {
      const { code = 'unreadable' } = error as NodeJS.ErrnoException;
      const message = `${resolvePath(name, folder)} cannot be read here (${code})`;
      const hint = `each member reads it when it ${place.path.startsWith('monitors') ? 'polls' : 'notifies'}`;
      warnings.push({ file, ...place, message, hint });
    }
  }
  return warnings;
}
