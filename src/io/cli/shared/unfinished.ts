/**
 * Files that a command has begun and must not leave behind.
 *
 * Promise: they are gone when the command is over, also where a signal ends the program in the middle of it.
 */

import { rmSync } from 'node:fs';

/** Removes `paths`, files or folders, after `run`; what is to stay has got another name by then, or is off the list. */
export async function withoutRemains<Result>(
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
