/** Finds the build that a benchmark measures: this checkout, or the last release, which `--release=COMMIT` names. */

import path from 'node:path';
import { parseArgs } from 'node:util';
import { buildFromGit, LAST_RELEASE } from '../../test/released/from-git.ts';
import { inScratch } from './process.ts';

/** The program as users install it. */
export const BUNDLED_MAIN = path.resolve('dist/io/bundle/main.js');
/** Everything must keep 0.9 of the last release's speed, so it may cost this many times as much. */
export const REGRESSION_MAX = 1.1;

/** Returns the main file of the build. Exits if the flag names another commit. */
export async function programToMeasure(): Promise<string> {
  const { values } = parseArgs({ options: { release: { type: 'string' } }, strict: false });
  const release = values.release?.toString();
  if (release === undefined) return BUNDLED_MAIN;
  const main =
    release === LAST_RELEASE
      ? await inScratch((folder) => buildFromGit(process.cwd(), release, () => folder))
      : null;
  if (main !== null) return main;
  process.stderr.write(`--release needs the last release, ${LAST_RELEASE}, and its git history\n`);
  return process.exit(2);
}
