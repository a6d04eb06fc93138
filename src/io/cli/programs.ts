/**
 * The paths of the entry points for child processes and worker threads, and of the data files in the package.
 *
 * All such relative paths belong in this module. The build always puts it into the folder of `main.js`, whereas other
 * modules may end up elsewhere.
 */

import { fileURLToPath } from 'node:url';

export const MAIN = fileURLToPath(new URL('./main.js', import.meta.url));
export const CHAOS_GUARD = fileURLToPath(new URL('./chaos/guard.js', import.meta.url));
export const BACKUP_PROCESS = new URL('./backup-process.js', import.meta.url);
export const CONFIG_THREAD = new URL('./config-thread.js', import.meta.url);
export const HISTORY_THREAD = new URL('./history-thread.js', import.meta.url);
export const PACKING_THREAD = new URL('./packing-thread.js', import.meta.url);

/** Returns the URL of a file in the package's `examples/` folder. */
export function example(name: string): URL {
  return new URL(`../../../examples/${name}`, import.meta.url);
}

/** The JSON Schema of the configuration, which the package includes. */
export const CONFIG_SCHEMA = new URL('../../../docs/schema/configuration.json', import.meta.url);
