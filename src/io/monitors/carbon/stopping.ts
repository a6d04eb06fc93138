/**
 * The waits with which the carbon ports stop. Carbon has no acknowledgements: a sender takes a line for delivered once the
 * kernel has it, and closing a socket discards what the process has not read yet.
 *
 * Promise: each wait ends with its signal at the latest.
 */

import type { Socket } from 'node:net';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';

/** A connection that has brought nothing for this time has no more lines under way. */
const QUIET_MS = 100;
const LOOK_MS = 5;

/** The connections that the kernel keeps for a port until the process accepts them. */
export const BACKLOG = 511;

/**
 * Waits for a turn of the event loop in which `arrivals` does not rise: then the kernel has no connection or datagram left.
 * Node.js may accept only one connection in a turn, so after {@link BACKLOG} turns it has every connection that waited at the beginning.
 */
export async function untilNothingArrives(
  arrivals: () => number,
  timeout: AbortSignal,
): Promise<void> {
  // The present turn may have polled its sockets already.
  await setImmediate();
  for (let turn = 0; turn <= BACKLOG; turn++) {
    const before = arrivals();
    await setImmediate();
    if (arrivals() === before || timeout.aborted) return;
  }
}

/** Waits until `holds` is true. */
export async function until(holds: () => boolean, timeout: AbortSignal): Promise<void> {
  while (!holds() && !timeout.aborted) await sleep(LOOK_MS);
}

/**
 * Asks each sender to close its connection, and reads on until the sender closes it or falls quiet.
 *
 * A sender that never reads, such as carbon-c-relay, does not see that request. It gets a reset, so that its next write
 * fails and it keeps the line. After an orderly close that write would succeed, and the line would be lost.
 */
export async function closeWhenRead(
  sockets: Iterable<Socket>,
  timeout: AbortSignal,
): Promise<void> {
  const open = new Map(
    Array.from(sockets, (socket) => [socket.end(), { bytesRead: 0, quietMs: 0 }]),
  );
  const closed = Array.from(
    open.keys(),
    (socket) => new Promise((done) => socket.once('close', done)),
  );
  while (open.size > 0) {
    await sleep(LOOK_MS);
    // Timers run before the sockets are polled.
    await setImmediate();
    for (const [socket, seen] of open) {
      const isQuiet = socket.bytesRead === seen.bytesRead && !socket.isPaused();
      seen.quietMs = isQuiet ? seen.quietMs + LOOK_MS : 0;
      seen.bytesRead = socket.bytesRead;
      if (!socket.destroyed && seen.quietMs < QUIET_MS && !timeout.aborted) continue;
      open.delete(socket);
      if (!socket.destroyed) reset(socket);
    }
  }
  await Promise.all(closed);
}

function reset(socket: Socket): void {
  // Node.js buffers some bytes of a paused connection. Reading them emits them as `data`.
  socket.read();
  // Node.js cannot reset a connection before it has sent the end of its own side.
  if (socket.writableFinished) socket.resetAndDestroy();
  else socket.destroy();
}
