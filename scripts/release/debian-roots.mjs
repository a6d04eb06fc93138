/**
 * Creates two small Debian systems in `node_modules/.cache`. `npm run test:packages` installs and checks the packages
 * in them, without changing this machine.
 */

import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { mirrorOfThisMachine, PATH } from '../debian-tools.mjs';
import { root } from '../prepare.mjs';
import { execute, ReleaseError } from './tools.mjs';

const cache = path.join(root, 'node_modules/.cache/debian-roots');

/** What each has beside Debian's essential packages. */
const ROOTS = {
  bare: ['passwd'],
  tools: ['buildah', 'fish', 'lintian', 'skopeo', 'systemd', 'zsh'],
};

/**
 * @param {keyof typeof ROOTS} name
 * @returns {string}
 */
export function debianRoot(name) {
  return path.join(cache, [name, ...ROOTS[name]].join('-'));
}

export async function ensureDebianRoots() {
  for (const [name, packages] of Object.entries(ROOTS)) {
    const folder = debianRoot(name);
    const unfinished = path.join(cache, `${name}.tar`);
    if (existsSync(folder)) continue;
    const mirror = await mirrorOfThisMachine();
    if (mirror === undefined)
      throw new ReleaseError('apt knows no mirror of Debian. Run this on Debian.');
    process.stderr.write(`creating a Debian system with: ${packages.join(', ')}\n`);
    mkdirSync(`${folder}.new`, { recursive: true });
    // As an archive: a folder of an interrupted run could still have /dev and /proc mounted.
    const flags = ['--quiet', '--variant=essential', `--include=${packages.join(',')}`];
    execute('mmdebstrap', [...flags, 'bookworm', unfinished, mirror], {
      env: { ...process.env, PATH },
    });
    execute('tar', ['-xf', unfinished, '--exclude=./dev/*', '-C', `${folder}.new`]);
    renameSync(`${folder}.new`, folder);
    rmSync(unfinished);
  }
}
