/**
 * A connection that carries one exchange after the other.
 *
 * Promise: bytes that arrive between two exchanges are not treated as a response: the connection is
 * closed, and no longer quiet.
 */

import type { Socket } from 'node:net';
import type { Connection } from './connection.ts';
import { problemOf } from './errors.ts';
import type { KeptConnection } from './kept-connections.ts';

/** The exchange that uses the connection now. */
export interface LineUser {
  received(bytes: Buffer): void;
  /** The connection has ended; `problem` is a text for users. */
  ended(problem: string): void;
}

const CLOSED = 'closed without an answer';

export class Line implements KeptConnection {
  readonly connection: Connection;
  readonly #socket: Socket;
  #user: LineUser | null = null;
  #isListening = false;
  #isQuiet = true;
  #usedAtMs = Infinity;

  constructor(connection: Connection) {
    this.connection = connection;
    this.#socket = connection.socket;
  }

  /** When the last exchange ended, in monotonic milliseconds; Infinity before that. */
  get usedAtMs(): number {
    return this.#usedAtMs;
  }

  /** Whether it has carried an exchange before. */
  get isReused(): boolean {
    return this.#isListening;
  }

  get isQuiet(): boolean {
    return this.#isQuiet && !this.#socket.destroyed;
  }

  /** `onWritten` is called when the system has accepted the data, or will not. */
  write(bytes: Uint8Array, onWritten?: () => void): void {
    this.#socket.write(bytes, onWritten);
  }

  /** From now on `user` gets received bytes; on a new connection also earlier ones. */
  listen(user: LineUser): void {
    this.#user = user;
    if (this.#isListening) return;
    this.#isListening = true;
    this.#socket
      .on('data', (bytes: Buffer) => {
        if (this.#user === null) this.#disturbed();
        else this.#user.received(bytes);
      })
      .on('end', () => this.#ended(CLOSED))
      .on('error', (error) => this.#ended(problemOf(error)))
      .on('close', () => this.#ended(CLOSED));
  }

  /** The exchange is over, at `nowMs` of the monotonic clock. */
  release(nowMs: number): void {
    this.#usedAtMs = nowMs;
    this.#user = null;
  }

  close(): void {
    this.#socket.destroy();
  }

  #ended(problem: string): void {
    const user = this.#user;
    this.#disturbed();
    user?.ended(problem);
  }

  #disturbed(): void {
    this.#isQuiet = false;
    if (this.#user === null) this.#socket.destroy();
  }
}
