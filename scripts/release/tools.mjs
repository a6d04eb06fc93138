/**
 * Finds the programs that `npm run package` and `npm run test:packages` need. Those from conda-forge
 * are installed into `node_modules/.cache` if micromamba is on the PATH. Nothing is installed on the system.
 */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../prepare.mjs';

const cache = path.join(root, 'node_modules/.cache/conda-tools');

/** A failure that the user can fix; it is printed without a stack. */
export class ReleaseError extends Error {}

/**
 * Runs a command's work, and ends the process with the message of a {@link ReleaseError}.
 * @param {() => unknown} work
 */
export async function reportingErrors(work) {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof ReleaseError)) throw error;
    console.error(`error: ${error.message}`);
    process.exit(1);
  }
}

/**
 * Names all missing programs at once.
 * @param {Record<string, string>} packages the Debian package of each program
 */
export function requirePrograms(packages) {
  const missing = Object.keys(packages).filter((program) => findProgram(program) === undefined);
  if (missing.length === 0) return;
  const names = missing.map((program) => packages[program]).join(' ');
  throw new ReleaseError(`missing: ${missing.join(', ')}. Run: sudo apt-get install ${names}`);
}

/**
 * The path of `program` on the PATH, if any.
 * @param {string} program
 * @returns {string | undefined}
 */
export function findProgram(program) {
  const { status, stdout } = spawnSync('sh', ['-c', 'command -v "$0"', program], {
    encoding: 'utf8',
  });
  return status === 0 ? stdout.trim() : undefined;
}

/**
 * The folder of an environment with these packages of conda-forge; programs are in its `bin`.
 * @param {string[]} specs such as `kubernetes-helm=4.2.0`
 * @param {string} [alternative] what a user without micromamba can do
 * @returns {string}
 */
export function condaEnvironment(specs, alternative) {
  const prefix = path.join(cache, specs[0].replaceAll(/[^\w.]+/g, '-'));
  const stamp = path.join(prefix, '.tocsin-installed');
  // An environment works only in the folder in which it was installed.
  const wanted = [prefix, ...specs].join(' ');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return prefix;
  if (findProgram('micromamba') === undefined) {
    throw new ReleaseError(
      `${specs[0]} is missing. Put micromamba on the PATH, and this command installs it from conda-forge` +
        (alternative === undefined ? '.' : `; or ${alternative}.`),
    );
  }
  process.stderr.write(`installing from conda-forge: ${specs[0]}\n`);
  rmSync(prefix, { recursive: true, force: true });
  mkdirSync(cache, { recursive: true });
  const channel = ['--override-channels', '-c', 'conda-forge'];
  execute('micromamba', ['create', '-y', '-p', prefix, ...channel, ...specs]);
  writeFileSync(stamp, wanted);
  return prefix;
}

/**
 * The path of `program` from a pinned package of conda-forge. Without micromamba, the one on the PATH.
 * @param {string} program such as `helm`
 * @param {string} spec such as `kubernetes-helm=4.2.0`
 * @returns {string}
 */
export function condaTool(program, spec) {
  const onPath = findProgram('micromamba') === undefined ? findProgram(program) : undefined;
  return (
    onPath ?? path.join(condaEnvironment([spec], `put ${program} on the PATH`), 'bin', program)
  );
}

/**
 * Runs a program to its end and returns its standard output; a failure throws what it printed.
 * @param {string} program
 * @param {string[]} args
 * @param {import('node:child_process').SpawnSyncOptions} [options]
 * @returns {string}
 */
export function execute(program, args, options = {}) {
  const { error, status, stdout, stderr } = spawnSync(program, args, {
    maxBuffer: 2 ** 28,
    ...options,
    encoding: 'utf8',
  });
  if (error === undefined && status === 0) return stdout;
  const output = error?.message ?? `${stdout ?? ''}${stderr ?? ''}`.trim();
  throw new ReleaseError(`${[program, ...args].join(' ')} failed:\n${output}`);
}
