/**
 * Wraps one inbound connection. This node reads from it, and writes only the answer to the hello and echoes of
 * heartbeats.
 *
 * Received data never causes an exception, and the first invalid block ends the connection. This module knows nothing
 * about hellos or members.
 */

import type { Socket } from 'node:net';
import { BlockReader, type BlockProblem, type Expected } from './blocks.ts';

export interface InboundOptions {
  readonly socket: Socket;
  readonly remoteHost: string;
  readonly expected: Expected;
  onProblem(problem: BlockProblem): void;
}

/** The owner of an admitted connection. */
export interface InboundOwner {
  readonly expected: Expected;
  onProblem(problem: BlockProblem): void;
  onClose(): void;
}

export class Inbound {
  readonly socket: Socket;
  readonly remoteHost: string;
  readonly #reader: BlockReader;
  #onProblem: (problem: BlockProblem) => void;
  #onClose: () => void = () => undefined;
  #silentPulses = 0;

  constructor(options: InboundOptions) {
    const { socket, remoteHost, expected } = options;
    this.socket = socket;
    this.remoteHost = remoteHost;
    this.#reader = new BlockReader(expected);
    this.#onProblem = (problem) => options.onProblem(problem);
    socket.on('data', (chunk: Uint8Array) => this.#read(chunk));
    // Ignore errors, because `close` always follows.
    socket.on('error', () => undefined);
    socket.on('close', () => this.#onClose());
  }

  /** The seconds without received data, counted by the calls of `pulse`. */
  get silentPulses(): number {
    return this.#silentPulses;
  }

  pulse(): void {
    this.#silentPulses++;
  }

  /** Hands the connection to the module that handles the next blocks. */
  passTo(owner: InboundOwner): void {
    this.#reader.expect(owner.expected);
    this.#onProblem = (problem) => owner.onProblem(problem);
    this.#onClose = () => owner.onClose();
  }

  write(block: Uint8Array): void {
    if (this.socket.writable) this.socket.write(block);
  }

  /** Echoes a heartbeat. */
  echo(header: () => Uint8Array): void {
    // Skip the echo instead of buffering it for a client that never reads.
    if (!this.socket.writableNeedDrain && this.socket.writable) this.write(header());
  }

  /**
   * Sends a last block and ends the connection. Further data is read and discarded, because unread data would reset the
   * connection and lose the block.
   */
  part(block: Uint8Array): void {
    this.#reader.stop();
    if (this.socket.writable) this.socket.end(block);
  }

  destroy(): void {
    this.#reader.stop();
    this.socket.destroy();
  }

  #read(chunk: Uint8Array): void {
    this.#silentPulses = 0;
    const problem = this.#reader.read(chunk);
    if (problem !== null) this.#onProblem(problem);
  }
}
