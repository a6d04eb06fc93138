/** Reads and writes the files of an import. Each file is written whole or not at all, and only its owner can read it. */

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import type { z } from 'zod';
import { ImportFailure } from '../vendor.ts';

export function makePrivateFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
}

export function writePrivateFile(file: string, text: string): void {
  const unfinished = `${file}.${process.pid}.new`;
  // A killed process with the same id may have left this file behind.
  rmSync(unfinished, { force: true });
  try {
    writeFileSync(unfinished, text, { mode: 0o600, flag: 'wx', flush: true });
    renameSync(unfinished, file);
  } finally {
    rmSync(unfinished, { force: true });
  }
}

/** Writes JSON that a person can read. */
export function writeJsonFile(file: string, value: unknown): void {
  writePrivateFile(file, `${JSON.stringify(value, null, 2)}\n`);
}

/** Returns null if the file does not exist. */
export function readIfThere(file: string): Buffer | null {
  try {
    return readFileSync(file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    throw error;
  }
}

export class DamagedFile extends ImportFailure {}

/** Returns null if the file does not exist. Throws {@link DamagedFile} if the file does not have what `schema` says. */
export function readJsonFile<T>(schema: z.ZodType<T>, file: string): T | null {
  const bytes = readIfThere(file);
  if (bytes === null) return null;
  try {
    return schema.parse(JSON.parse(legacyHookDecode(bytes)));
  } catch (error) {
    const cause = error instanceof SyntaxError ? 'it is not JSON' : 'a field is missing or wrong';
    throw new DamagedFile(`${file} is damaged: ${cause}. Restore the file, or fetch again.`);
  }
}

/** Like {@link readJsonFile}, but also returns null if the file is damaged. */
export function readJsonIfIntact<T>(schema: z.ZodType<T>, file: string): T | null {
  try {
    return readJsonFile(schema, file);
  } catch (error) {
    if (error instanceof DamagedFile) return null;
    throw error;
  }
}

export function sha256(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}
