/**
 * Simulates the connections of one process to its receivers. The production code keeps a connection open between two
 * notifications, and a receiver may close it at any time.
 *
 * The process detects the close only after a delay. A request that it sends meanwhile is neither read nor answered.
 */

import {
  KeptConnections,
  type KeptConnection,
} from '../../../src/io/base/http-client/kept-connections.ts';
import type { Clock } from '../../../src/io/base/ports/system.ts';
import type { VirtualTime } from './virtual-time.ts';

/**
 * The delay until a close is detected. It is unrealistically long, so that even a run of a few minutes sends some
 * requests during it.
 */
const CLOSE_DETECTED_MS = 250;

export class ReceiverConnection implements KeptConnection {
  readonly #time: VirtualTime;
  /** The time at which the receiver closes the connection, unless another request arrives. */
  #endsAtMs = Infinity;
  #isClosed = false;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  get isQuiet(): boolean {
    return !this.#isClosed && this.#time.nowMs < this.#endsAtMs + CLOSE_DETECTED_MS;
  }

  /** Whether the receiver still reads from the connection. */
  get isRead(): boolean {
    return this.#time.nowMs < this.#endsAtMs;
  }

  /** Marks the connection as idle. The receiver waits `forMs` for the next request. */
  idle(forMs: number): void {
    this.#endsAtMs = this.#time.nowMs + forMs;
  }

  close(): void {
    this.#isClosed = true;
  }
}

export class ReceiverConnections {
  readonly #kept: KeptConnections<ReceiverConnection>;
  readonly #time: VirtualTime;
  readonly #idleMs: () => number;

  /** `idleMs` returns how long a receiver keeps an idle connection. */
  constructor(
    idleMs: () => number,
    modules: { readonly clock: Clock; readonly time: VirtualTime },
  ) {
    this.#idleMs = idleMs;
    this.#time = modules.time;
    this.#kept = new KeptConnections(modules);
  }

  take(receiver: string): ReceiverConnection | undefined {
    return this.#kept.take(receiver);
  }

  create(): ReceiverConnection {
    return new ReceiverConnection(this.#time);
  }

  /** Keeps a connection for reuse, after its answer was read. */
  keep(receiver: string, connection: ReceiverConnection): void {
    connection.idle(this.#idleMs());
    this.#kept.keep(receiver, connection);
  }

  /** Records that a request to `receiver` got no answer. */
  lose(receiver: string): void {
    this.#kept.distrust(receiver);
  }
}
