/**
 * Drains the carbon ports at shutdown.
 *
 * Carbon has no acknowledgements: a sender considers a line delivered once the kernel has it. Closing a socket would
 * discard the lines that the process has not read yet. Each function here stops waiting when its `timeout` signal is
 * aborted.
 */

import type { Socket } from 'node:net';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';

/** A connection that has been silent this long is assumed to have no more lines in transit. */
const QUIET_MS = 100;
const LOOK_MS = 5;

/** The listen backlog: how many connections the kernel queues for a port until the process accepts them. */
export const BACKLOG = 511;

/**
 * Waits for a turn of the event loop in which the count `arrivals` does not rise. The kernel then has no queued
 * connection or datagram.
 *
 * It waits at most {@link BACKLOG} turns. Even if Node.js accepts only one connection per turn, it has then accepted
 * every connection that was queued at the start.
 */
export async function untilNothingArrives(
  arrivals: () => number,
  timeout: AbortSignal,
): Promise<void> {
  // Skip the current turn, which may already have polled the sockets.
  await setImmediate();
  for (let turn = 0; turn <= BACKLOG; turn++) {
    const before = arrivals();
    await setImmediate();
    if (arrivals() === before || timeout.aborted) return;
  }
}

/** Polls until `holds` returns true, or until the timeout. */
export async function until(holds: () => boolean, timeout: AbortSignal): Promise<void> {
  while (!holds() && !timeout.aborted) await sleep(LOOK_MS);
}

/**
 * Half-closes each connection, and keeps reading until the sender closes it or stops sending.
 *
 * A sender that never reads, such as carbon-c-relay, does not notice the half-close. Its connection is reset, so that
 * its next write fails and it keeps the line for a retry. After a normal close that write would succeed, and the line
 * would be lost.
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
    // Timers run before the sockets are polled, so wait for the poll too.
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
  // After `end()`, Node.js cannot reset a connection until the FIN has been sent.
  if (socket.writableFinished) socket.resetAndDestroy();
  else socket.destroy();
}
