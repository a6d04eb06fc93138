/** Builds a release from the history of this repository, once: the result is kept below node_modules/.cache. */

import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rename, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import type { TestContext } from 'vitest';
import { scratch } from '../blackbox/program.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const CACHE = path.join(ROOT, 'node_modules/.cache/releases');

export const RELEASES = {
  '5502540': { main: 'dist/io/cli/main.js', reducers: 1 },
  '5dea275c': { main: 'dist/io/bundle/main.js', reducers: 7 },
} as const;

export type Release = keyof typeof RELEASES;

const run = promisify(execFile);

/** The main file of a release. Skips the test where the history does not have its commit. */
export async function releasedBuild(release: Release, skip: TestContext['skip']): Promise<string> {
  const kept = path.join(CACHE, release);
  const main = path.join(kept, RELEASES[release].main);
  if (existsSync(main)) return main;
  if (spawnSync('git', ['cat-file', '-e', `${release}^{commit}`], { cwd: ROOT }).status !== 0) {
    skip(`release ${release} is built from the git history, which this checkout lacks`);
  }
  // The bundler treats sources below node_modules as packages, so it works elsewhere.
  const source = await scratch();
  await run('git', ['archive', '--output', path.join(source, 'source.tar'), release], {
    cwd: ROOT,
  });
  await run('tar', ['-xf', 'source.tar'], { cwd: source });
  await symlink(path.join(ROOT, 'node_modules'), path.join(source, 'node_modules'));
  await run(process.execPath, ['scripts/build.mjs'], { cwd: source });

  await mkdir(CACHE, { recursive: true });
  const unfinished = await mkdtemp(`${kept}.`);
  for (const name of ['dist', 'package.json']) {
    await cp(path.join(source, name), path.join(unfinished, name), { recursive: true });
  }
  try {
    await rename(unfinished, kept);
  } catch (error) {
    // Another worker may have been faster.
    if (!existsSync(main)) throw error;
    await rm(unfinished, { recursive: true });
  }
  return main;
}
