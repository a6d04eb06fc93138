/**
 * Lets a connection *rest* between two reads if its sender makes many small writes, as a relay does. The lines then collect
 * in the kernel. Waking the process and reading a chunk costs more than parsing a hundred lines.
 *
 * A connection that writes now and then is read at once, and so is a flood.
 */

import type { Socket } from 'node:net';
import type { Clock } from '#base/ports/system.ts';

/**
 * Rests end just before the multiples of this length on the wall clock. It divides the periods of `ReadingBatch`, so a
 * rested line is still in time for the command of its period.
 */
const REST_MS = 45;
const EARLY_MS = 3;
/** A connection rests after this many small chunks that have each come within two rests of the chunk before. */
const CHUNKS_IN_A_ROW = 20;
/** A larger chunk is worth its read, and may belong to a flood that would fill the kernel's buffer. */
const SMALL_BYTES_MAX = 32 * 1024;

/**
 * The part of Node.js's own handle that stops the reads. `socket.pause()` goes on reading until its buffer is full. If a
 * version of Node.js lacks these methods, connections do not rest.
 */
interface Handle {
  /** False if Node.js itself has stopped reading. */
  readonly reading?: boolean;
  readStop?(): number;
  readStart?(): number;
}

export class RestingConnections {
  readonly #clock: Clock;
  /** The connections in the order in which they began to rest. The connection limit bounds this set. */
  readonly #resting = new Set<Socket>();
  /** The addresses of the senders of these connections. */
  readonly #hosts = new Set<string | undefined>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Watches a connection that has just been accepted. */
  add(socket: Socket): void {
    let inARow = 0;
    let readAtMs = -Infinity;
    // A new connection must not overtake a resting connection of its host, because it may carry later readings of the same
    // series.
    if (this.#hosts.has(socket.remoteAddress)) this.#rest(socket);
    socket.on('data', ({ length }: Buffer) => {
      const nowMs = this.#clock.monotonicMs();
      inARow = length <= SMALL_BYTES_MAX && nowMs - readAtMs <= 2 * REST_MS ? inARow + 1 : 0;
      readAtMs = nowMs;
      // A connection that this node has begun to close must be read to its end.
      if (inARow >= CHUNKS_IN_A_ROW && !socket.writableEnded) this.#rest(socket);
    });
  }

  #rest(socket: Socket): void {
    if (this.#resting.size === 0) {
      const restMs = REST_MS - ((this.#clock.now() + EARLY_MS) % REST_MS);
      this.#clock.after(restMs, () => this.#wakeAll());
    }
    this.#resting.add(socket);
    this.#hosts.add(socket.remoteAddress);
    handleOf(socket)?.readStop?.();
  }

  #wakeAll(): void {
    for (const socket of this.#resting) {
      const handle = handleOf(socket);
      if (handle?.reading === true) handle.readStart?.();
    }
    this.#resting.clear();
    this.#hosts.clear();
  }
}

/** Returns null once the connection is closed. */
function handleOf(socket: Socket): Handle | null {
  return Reflect.get(socket, '_handle') as Handle | null;
}
