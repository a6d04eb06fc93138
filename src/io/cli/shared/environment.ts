/**
 * Binds flags to environment variables. For example, TOCSIN_DATA_DIR sets `--data-dir`.
 *
 * The same rules apply to all commands. An empty or blank variable counts as not set, because docker compose and
 * Kubernetes pass an empty string for unset values. A boolean flag is off if its variable is `false`, `no`, `n`, `off`
 * or `0`.
 */

import { Option } from 'commander';

const PREFIX = 'TOCSIN_';

/**
 * Removes empty variables before anything reads them. Call it once, before commands are created.
 */
export function forgetEmptyVariables(environment: NodeJS.ProcessEnv): void {
  for (const [name, value] of Object.entries(environment)) {
    if (name.startsWith(PREFIX) && value?.trim() === '') delete environment[name];
  }
}

/** Returns a flag that its environment variable can also set. */
export function envOption(flags: string, description: string): Option {
  const option = new Option(flags, description);
  return option.env(variableOf(option));
}

/**
 * Like {@link envOption}, for a boolean flag. Commander alone would treat any set variable as true, even
 * `TOCSIN_SHADOW=false`.
 */
export function toggleOption(flags: string, description: string): Option {
  const option = new Option(flags, description).default(false);
  const variable = variableOf(option);
  const isOff = /^\s*(?:0|false|n|no|off)\s*$/i.test(process.env[variable] ?? '');
  return isOff ? option : option.env(variable);
}

function variableOf(option: Option): string {
  const words = option.attributeName().replace(/[A-Z]/g, '_$&').replaceAll('.', '_');
  return PREFIX + words.toUpperCase();
}
