/** Looks at all files that an import has written. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';

/** Returns the path of each file and folder below `folder`, sorted. */
export function pathsBelow(folder: string): readonly string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.toSorted().map((name) => path.join(folder, name));
}

/** Returns the names and the contents of all files below `folder`, as one text. */
export function textBelow(folder: string): string {
  return pathsBelow(folder)
    .filter((file) => statSync(file).isFile())
    .map((file) => `${path.relative(folder, file)}\n${readFileSync(file, 'utf8')}`)
    .join('');
}
