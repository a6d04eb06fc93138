/** Gives a real process another wall clock; libfaketime changes the time that the kernel returns. */

import { existsSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { command } from '../system/blackbox/program.ts';

/** The clock of one process: the real one plus an offset in seconds. */
export class Leaping {
  readonly #file: string;

  constructor(folder: string, name: string) {
    this.#file = path.join(folder, `${name}.offset`);
    this.leap(0);
  }

  leap(seconds: number): void {
    // The process reads the file whenever it asks for the time, and must not find it empty.
    writeFileSync(`${this.#file}.new`, `${seconds < 0 ? '' : '+'}${seconds}`);
    renameSync(`${this.#file}.new`, this.#file);
  }

  async env(): Promise<Record<string, string>> {
    return {
      LD_PRELOAD: await library(),
      FAKETIME_TIMESTAMP_FILE: this.#file,
      FAKETIME_NO_CACHE: '1',
      DONT_FAKE_MONOTONIC: '1',
    };
  }
}

/** In the library folder of this machine's architecture. */
async function library(): Promise<string> {
  const { stdout } = await command('sh', '-c', 'command -v faketime');
  const lib = path.join(path.dirname(stdout.trim()), '../lib');
  const found = ['', ...readdirSync(lib)]
    .map((folder) => path.join(lib, folder, 'faketime/libfaketimeMT.so.1'))
    .find((file) => existsSync(file));
  if (found === undefined) throw new Error(`no libfaketime under ${lib}`);
  return found;
}
