/** Removes the partly written files of a command, even if a signal ends the program while they are being written. */

import { rmSync } from 'node:fs';

/**
 * Calls `run`, and then removes the files and directories in `paths`. To keep a file, `run` must rename it or delete it
 * from `paths`.
 */
export async function withCleanup<Result>(
  paths: Iterable<string>,
  run: () => Promise<Result>,
): Promise<Result> {
  const remove = (): void => {
    for (const path of paths) rmSync(path, { recursive: true, force: true });
  };
  process.once('exit', remove);
  try {
    return await run();
  } finally {
    remove();
    process.off('exit', remove);
  }
}
