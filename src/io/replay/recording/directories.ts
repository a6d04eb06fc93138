/**
 * Parses the argument that names data directories. The history tools accept the directories of several members at once.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';

/** Splits a comma-separated list into absolute paths. If the whole string is an existing path, it is not split. */
export function directoriesIn(given: string): readonly string[] {
  const isOne = !given.includes(',') || existsSync(given);
  const named = isOne ? [given] : given.split(',').filter((each) => each !== '');
  return [...new Set(named.map((each) => path.resolve(each)))];
}
