/** The build of the last release, for tests. */

import path from 'node:path';
import type { TestContext } from 'vitest';
import { scratch } from '../system/blackbox/program.ts';
import { buildFromGit, LAST_RELEASE } from './from-git.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

/** Returns the main file of the last release. Skips the test if the history does not have its commit. */
export async function lastReleaseBuild(skip: TestContext['skip']): Promise<string> {
  const main = await buildFromGit(ROOT, LAST_RELEASE, scratch);
  return (
    main ?? skip(`release ${LAST_RELEASE} is built from the git history, which this checkout lacks`)
  );
}
