/**
 * Makes a fresh clone runnable: it installs missing dependencies, and rebuilds what is out of date.
 *
 * If everything is up to date, it takes milliseconds and prints nothing. Otherwise it reports its work on stderr, and
 * shows the output of any tool that fails. It uses only Node's own modules, because it runs before anything is
 * installed.
 */

import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = path.resolve(fileURLToPath(import.meta.url), '../..');

const installStamp = path.join(root, 'node_modules/.tocsin-installed');
const buildStamp = path.join(root, 'dist/.tocsin-built');

/** Runs `npm ci` unless node_modules came from the package-lock.json that is here now. */
export async function ensureInstalled() {
  const wanted = hashOf(readFileSync(path.join(root, 'package-lock.json')));
  if (stampOf(installStamp) === wanted) return;
  // A git worktree may link to the node_modules of another checkout, and `npm ci` would empty that folder.
  if (lstatSync(path.dirname(installStamp), { throwIfNoEntry: false })?.isSymbolicLink()) {
    process.stderr.write(
      'node_modules is a link, and was installed from another package-lock.json; if a package is missing, run npm ci where the link leads\n',
    );
    return;
  }
  // `--include=dev`: the build needs the compiler, also where NODE_ENV says production.
  const npm = process.env.npm_execpath ?? '';
  const command = npm.endsWith('.js') ? [process.execPath, npm] : ['npm'];
  await announce('installing dependencies (npm ci)', [
    ...command,
    'ci',
    '--include=dev',
    // The npm that runs this script passes its flags on, such as those of `npm install --global`.
    '--global=false',
    '--dry-run=false',
    `--prefix=${root}`,
    '--loglevel=error',
  ]);
  writeFileSync(installStamp, wanted);
}

/** Builds dist unless it was built from the sources that are here now, by this version of Node.js. */
export async function ensureBuilt() {
  const wanted = hashOf(`${process.version}\n${sourceListing()}`);
  if (stampOf(buildStamp) === wanted) return writeRevision();
  await announce('building', [process.execPath, path.join(root, 'scripts/build.mjs')]);
  writeFileSync(buildStamp, wanted);
}

/** Records the commit for `--version`. It is a file of its own, so that a commit needs no new build. */
export function writeRevision() {
  const file = path.join(root, 'dist/revision');
  const revision = process.env.TOCSIN_REVISION || revisionOfCheckout();
  if (stampOf(file) !== revision) writeFileSync(file, revision);
}

/** What git prints about this checkout; undefined without git, and in a copy inside another repository. */
export function git(...args) {
  if (!existsSync(path.join(root, '.git'))) return undefined;
  const options = { cwd: root, encoding: 'utf8' };
  const { status, stdout } = spawnSync('git', ['--no-optional-locks', ...args], options);
  return status === 0 ? stdout.trim() : undefined;
}

function revisionOfCheckout() {
  const commit = git('rev-parse', 'HEAD')?.slice(0, 12);
  if (commit === undefined) return '';
  return git('status', '--porcelain', '--untracked-files=no') ? `${commit}.dirty` : commit;
}

/**
 * Runs a command to its end. Resolves to `{code, output}`; `output` is what it printed on either
 * stream, in order.
 */
export function run([command, ...args], options = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd: root,
      stdio: ['ignore', 'pipe', 'pipe'],
      ...options,
    });
    let output = '';
    child.stdout?.on('data', (chunk) => (output += chunk));
    child.stderr?.on('data', (chunk) => (output += chunk));
    child.on('error', reject);
    child.on('close', (code) => resolve({ code: code ?? 1, output }));
  });
}

/** Says what runs and how long it took; on failure shows the output and ends this process. */
async function announce(what, command) {
  const started = Date.now();
  const seconds = () => Math.round((Date.now() - started) / 1000);
  const ticking = process.stderr.isTTY
    ? setInterval(() => process.stderr.write(`\r${what} … ${seconds()} s`), 1000)
    : undefined;
  process.stderr.write(`${what} …`);
  const { code, output } = await run(command);
  clearInterval(ticking);
  const verdict = code === 0 ? 'done in' : 'failed after';
  process.stderr.write(`${ticking ? `\r${what} …` : ''} ${verdict} ${seconds()} s\n`);
  if (code === 0) return;
  process.stderr.write(output);
  process.exit(code);
}

/**
 * The files that the served manual may show, as sorted paths from the root. `.dockerignore` must let them through. A link
 * to any other file is shown as text, so that no other file of a checkout is ever served.
 */
export function manualSources() {
  const pages = ['AGENTS', 'CHANGELOG', 'CONTRIBUTING', 'README', 'RELEASING', 'SECURITY'];
  return [
    ...[...pages, 'snapshots/README'].map((name) => `${name}.md`),
    'packaging/chart/values.yaml',
    ...filesBelow('src').filter((name) => name.endsWith('README.md')),
    ...filesBelow('docs'),
    ...filesBelow('examples'),
  ]
    .filter((name) => existsSync(path.join(root, name)))
    .toSorted();
}

/** Every build input with its size and time, so that an added or removed file counts too. */
function sourceListing() {
  const settings = [
    'package-lock.json',
    'tsconfig.json',
    'scripts/build.mjs',
    'scripts/build-program.mjs',
    'scripts/build-web.mjs',
    'scripts/bundle-chunks.mjs',
    'scripts/bundle-text.mjs',
    ...filesBelow('scripts/manual'),
  ];
  return [...filesBelow('src'), ...manualSources(), ...settings]
    .map((name) => path.join(root, name))
    .map((name) => [name, statSync(name).size, statSync(name).mtimeMs].join(' '))
    .join('\n');
}

/** The files in a folder and below it, as paths from the root with forward slashes. */
function filesBelow(folder) {
  return readdirSync(path.join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.relative(root, path.join(entry.parentPath, entry.name)))
    .map((name) => name.replaceAll(path.sep, '/'));
}

function stampOf(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
}

function hashOf(content) {
  return createHash('sha256').update(content).digest('hex');
}
