/** Finds libfaketime, with which a test gives another program a clock of its own. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

/** Returns the folder `usr` into which a program on the PATH is unpacked. */
export function usrOf(program: string): string {
  const file = execFileSync('sh', ['-c', `command -v ${program}`], { encoding: 'utf8' });
  return path.resolve(file, '../..');
}

/** Returns the path of the library, which is unpacked beside the program `faketime`. */
export function libfaketime(): string {
  const lib = path.join(usrOf('faketime'), 'lib');
  const library = fs
    .readdirSync(lib)
    .map((folder) => path.join(lib, folder, 'faketime/libfaketime.so.1'))
    .find((file) => fs.existsSync(file));
  if (library === undefined) throw new Error(`no libfaketime under ${lib}`);
  return library;
}
