/** Waits for the conditions of the story. If the story hangs, its failure says for what it waited. */

import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

/** To wait this long means that the story hangs. A membership rule alone waits a minute. */
const WAIT_MS_MAX = 600_000;
/** The story mostly waits, so it looks rarely, and leaves the processor to the members. */
const LOOK_MS = 250;

/** Waits until `look` returns true. Any other result describes what `look` has seen instead. */
export async function waitFor(what: string, look: () => unknown): Promise<void> {
  const timeout = AbortSignal.timeout(WAIT_MS_MAX);
  for (let seen = await look(); seen !== true; seen = await look()) {
    if (timeout.aborted) throw new Error(`waited in vain until ${what}; saw ${inspect(seen)}`);
    await sleep(LOOK_MS);
  }
}
