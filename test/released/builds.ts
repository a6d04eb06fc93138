/** The builds of releases, for tests. */

import path from 'node:path';
import type { TestContext } from 'vitest';
import { scratch } from '../system/blackbox/program.ts';
import { buildFromGit, type Release } from './from-git.ts';

export { RELEASES, type Release } from './from-git.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

/** The main file of a release. Skips the test where the history does not have its commit. */
export async function releasedBuild(release: Release, skip: TestContext['skip']): Promise<string> {
  const main = await buildFromGit(ROOT, release, scratch);
  return (
    main ?? skip(`release ${release} is built from the git history, which this checkout lacks`)
  );
}
