/**
 * The environment variables of flags: `--data-dir` is TOCSIN_DATA_DIR.
 *
 * Promise: one rule for all commands. An empty or blank variable counts as not set, because docker
 * compose and Kubernetes pass an empty text for unset values. A switch is off for `false`, `no`,
 * `off` and `0`.
 */

import type { Option } from 'commander';

const PREFIX = 'TOCSIN_';

/**
 * Removes empty variables before anything reads them. Call it once, before commands are created.
 */
export function forgetEmptyVariables(environment: NodeJS.ProcessEnv): void {
  for (const [name, value] of Object.entries(environment)) {
    if (name.startsWith(PREFIX) && value?.trim() === '') delete environment[name];
  }
}

/** Gives a flag its variable. */
export function env(option: Option): Option {
  return option.env(variableOf(option));
}

/** Commander treats any set variable as true, and `TOCSIN_SHADOW=false` must be false. */
export function toggle(option: Option): Option {
  const off = option.default(false);
  return /^\s*(?:0|false|n|no|off)\s*$/i.test(process.env[variableOf(option)] ?? '')
    ? off
    : env(off);
}

function variableOf(option: Option): string {
  const words = option.attributeName().replace(/[A-Z]/g, '_$&').replaceAll('.', '_');
  return PREFIX + words.toUpperCase();
}
