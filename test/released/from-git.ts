/** Lists the releases, and builds the last release from the history of this repository. */

import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rename, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

/** The commit of each release, with its newest reducer version. */
export const RELEASES = {
  '5502540': { reducers: 1 },
  '5dea275c': { reducers: 7 },
  '58267eae': { reducers: 8 },
  bbe85f4c: { reducers: 9 },
  '575f8a6d': { reducers: 10 },
  '044f716f': { reducers: 11 },
  '9b162487b': { reducers: 12 },
  '2a1a32a14': { reducers: 13 },
} as const;

export type Release = keyof typeof RELEASES;

/** Release 0.7.0. Tests and benchmarks build no earlier release. */
export const LAST_RELEASE = '2a1a32a14' satisfies Release;

const BUNDLED_MAIN = 'dist/io/bundle/main.js';

const run = promisify(execFile);

/**
 * Builds the last release or a later commit with today's packages, and keeps the result below node_modules/.cache. Returns
 * the main file, or null if the history of the checkout `root` lacks the commit. The caller removes its scratch folder.
 */
export async function buildFromGit(
  root: string,
  release: string,
  scratch: () => string | Promise<string>,
): Promise<string | null> {
  const cache = path.join(root, 'node_modules/.cache/releases');
  const kept = path.join(cache, release);
  const main = path.join(kept, BUNDLED_MAIN);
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

/** Returns the exports of some modules of a build, in one object. Each name is a path below `dist`, without its extension. */
export async function importFromBuild<Exports>(
  dist: string,
  names: readonly string[],
): Promise<Exports> {
  const modules = names.map((name) => import(pathToFileURL(path.resolve(dist, `${name}.js`)).href));
  return Object.assign({}, ...(await Promise.all(modules))) as Exports;
}
