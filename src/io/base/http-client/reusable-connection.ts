/**
 * A connection that can carry several HTTP exchanges, one after the other.
 *
 * Bytes that arrive between two exchanges are never treated as a response: the connection is closed, and `isQuiet`
 * becomes false.
 */

import type { Socket } from 'node:net';
import type { Connection } from './connection.ts';
import { problemOf } from './errors.ts';
import type { KeptConnection } from './kept-connections.ts';

/** The exchange that currently uses the connection. */
export interface ConnectionUser {
  received(bytes: Buffer): void;
  /** Called when the connection has ended. `problem` can be shown to users. */
  ended(problem: string): void;
}

const CLOSED = 'closed without an answer';

export class ReusableConnection implements KeptConnection {
  readonly connection: Connection;
  readonly #socket: Socket;
  #user: ConnectionUser | null = null;
  #isListening = false;
  #isQuiet = true;
  #usedAtMs = Infinity;

  constructor(connection: Connection) {
    this.connection = connection;
    this.#socket = connection.socket;
  }

  /**
   * The monotonic time in milliseconds at which the last exchange ended. Infinity until the first exchange has ended.
   */
  get usedAtMs(): number {
    return this.#usedAtMs;
  }

  /** Whether the connection has carried an exchange before. */
  get isReused(): boolean {
    return this.#isListening;
  }

  get isQuiet(): boolean {
    return this.#isQuiet && !this.#socket.destroyed;
  }

  /**
   * Writes to the socket. `onWritten` is called when the operating system has accepted the bytes, or the write has
   * failed.
   */
  write(bytes: Uint8Array, onWritten?: () => void): void {
    this.#socket.write(bytes, onWritten);
  }

  /** Passes received bytes to `user` from now on. On a new connection this includes bytes that arrived earlier. */
  listen(user: ConnectionUser): void {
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

  /** Ends the current exchange. `nowMs` is the monotonic time. */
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
