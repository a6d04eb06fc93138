/**
 * Builds a release from the history of this repository, once: the result is kept below node_modules/.cache.
 *
 * A release is built with today's packages. So package.json keeps `uplot`, with which the releases up to 0.6.0 draw plots.
 */

import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rename, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';

export const RELEASES = {
  '5502540': { main: 'dist/io/cli/main.js', reducers: 1 },
  '5dea275c': { main: 'dist/io/bundle/main.js', reducers: 7 },
  '58267eae': { main: 'dist/io/bundle/main.js', reducers: 8 },
  bbe85f4c: { main: 'dist/io/bundle/main.js', reducers: 9 },
  '575f8a6d': { main: 'dist/io/bundle/main.js', reducers: 10 },
  '044f716f': { main: 'dist/io/bundle/main.js', reducers: 11 },
  '9b162487b': { main: 'dist/io/bundle/main.js', reducers: 12 },
  '2a1a32a14': { main: 'dist/io/bundle/main.js', reducers: 13 },
} as const;

export type Release = keyof typeof RELEASES;

/** The newest release, 0.7.0. */
export const LAST_RELEASE = '2a1a32a14' satisfies Release;

const BUNDLED_MAIN = 'dist/io/bundle/main.js';

const run = promisify(execFile);

/** The main file of a release, or of a later commit by its hash; null where the history of the checkout `root` lacks it. The caller removes its scratch folder. */
export async function buildFromGit(
  root: string,
  release: string,
  scratch: () => string | Promise<string>,
): Promise<string | null> {
  const cache = path.join(root, 'node_modules/.cache/releases');
  const kept = path.join(cache, release);
  const isRelease = Object.hasOwn(RELEASES, release);
  const main = path.join(kept, isRelease ? RELEASES[release as Release].main : BUNDLED_MAIN);
  if (existsSync(main)) return main;
  if (spawnSync('git', ['cat-file', '-e', `${release}^{commit}`], { cwd: root }).status !== 0) {
    return null;
  }
  // The bundler treats sources below node_modules as packages, so it works elsewhere.
  const source = await scratch();
  await run('git', ['archive', '--output', path.join(source, 'source.tar'), release], {
    cwd: root,
  });
  await run('tar', ['-xf', 'source.tar'], { cwd: source });
  await symlink(path.join(root, 'node_modules'), path.join(source, 'node_modules'));
  await run(process.execPath, ['scripts/build.mjs'], { cwd: source });

  await mkdir(cache, { recursive: true });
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
