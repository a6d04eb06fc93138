/** Assembles the files that the tarball, the Debian package and the image have in common, and builds the tarball. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../prepare.mjs';
import { below, file, gzip, readTree, tar } from './archive.mjs';
import { notices } from './components.mjs';
import { manualPage } from './manual-page.mjs';
import { collectProgram } from './program.mjs';
import { collectRuntime } from './runtime.mjs';

/**
 * `epoch` is the time of every file, in seconds; `arch` is `amd64` or `arm64`.
 * @typedef {{ version: string, revision: string, epoch: number, arch: string }} Release
 */

/**
 * The program with its Node.js, as one folder.
 * @param {string | undefined} nodeFolder
 * @returns {import('./runtime.mjs').Runtime}
 */
export function collectPayload(nodeFolder) {
  const runtime = collectRuntime(nodeFolder);
  const program = collectProgram();
  return {
    tree: new Map([...program.tree, ...below('node', runtime.tree)]),
    components: [...program.components, ...runtime.components],
    system: runtime.system,
    tz: runtime.tz,
  };
}

/**
 * A file of the repository.
 * @param {string} name
 * @returns {import('./archive.mjs').Entry}
 */
export function source(name, mode = 0o644) {
  return file(readFileSync(path.join(root, name)), mode);
}

/** @returns {import('./archive.mjs').Tree} */
export function manual() {
  return below('docs', readTree(path.join(root, 'docs')));
}

/**
 * The manual page and the completions, by their paths below `share`.
 * @param {Release} release
 * @returns {Promise<import('./archive.mjs').Tree>}
 */
export async function shellSupport(release) {
  const load = (name) => import(pathToFileURL(path.join(root, 'dist/io/cli', name)).href);
  const { commandList } = await load('command-list.js');
  const { COMPLETION_SCRIPTS: scripts, describeCommands } = await load('completion.js');
  const io = { stdout: process.stdout, stderr: process.stderr, finish: () => undefined };
  const commands = await describeCommands(commandList(io, io.finish));
  return new Map([
    ['man/man1/tocsin.1.gz', file(gzip(manualPage(commands, release), 9))],
    ['bash-completion/completions/tocsin', file(scripts.bash(commands))],
    ['zsh/vendor-completions/_tocsin', file(scripts.zsh(commands))],
    ['fish/vendor_completions.d/tocsin.fish', file(scripts.fish(commands))],
  ]);
}

/**
 * @param {import('./runtime.mjs').Runtime} payload
 * @param {Release} release
 * @returns {Promise<Uint8Array>}
 */
export async function packTarball({ components, tree }, release) {
  const all = [
    ...tree,
    ...manual(),
    ...below('share', await shellSupport(release)),
    ['bin/tocsin', source('packaging/tocsin.sh', 0o755)],
    ['LICENSE', source('LICENSE')],
    ['README.md', source('README.md')],
    ['THIRD-PARTY-NOTICES', file(notices(components))],
  ];
  return gzip(tar(below(`tocsin-${release.version}-linux-${release.arch}`, all), release.epoch));
}
