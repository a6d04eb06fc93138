/** For tests in which one socket of this process must have noticed what another one did. */

import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises';

/**
 * Pauses, and then lets the event loop read its sockets. The pause alone is not enough: in a process that did not get the
 * processor meanwhile, the timer is due before the sockets are read.
 */
export async function socketEvents(pauseMs: number): Promise<void> {
  await sleep(pauseMs);
  await turn();
  await turn();
}
