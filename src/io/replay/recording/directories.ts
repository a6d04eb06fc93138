/** Which data directories a text names: the tools take those of several members instead of one. */

import { existsSync } from 'node:fs';
import path from 'node:path';

/** Absolute paths. They are separated by commas; one whose name has a comma is taken as it is. */
export function directoriesIn(given: string): readonly string[] {
  const isOne = !given.includes(',') || existsSync(given);
  const named = isOne ? [given] : given.split(',').filter((each) => each !== '');
  return [...new Set(named.map((each) => path.resolve(each)))];
}
