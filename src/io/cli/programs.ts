/**
 * The files of this program that start a process or a thread of their own, and its examples.
 *
 * Only this module names them: the build puts it into the folder of `main.js` in each form, and other
 * modules may end up elsewhere.
 */

import { fileURLToPath } from 'node:url';

export const MAIN = fileURLToPath(new URL('./main.js', import.meta.url));
export const CHAOS_GUARD = fileURLToPath(new URL('./chaos/guard.js', import.meta.url));
export const CONFIG_THREAD = new URL('./config-thread.js', import.meta.url);
export const HISTORY_THREAD = new URL('./history-thread.js', import.meta.url);

/** A file of `examples/`, which the package includes. */
export function example(name: string): URL {
  return new URL(`../../../examples/${name}`, import.meta.url);
}

/** The JSON Schema of the configuration, which the package includes. */
export const CONFIG_SCHEMA = new URL('../../../docs/schema/configuration.json', import.meta.url);
