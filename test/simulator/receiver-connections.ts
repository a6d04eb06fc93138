/**
 * The connections of one process to its receivers: the production code keeps them between two
 * notifications, and receivers close them at any time.
 *
 * A process detects such a close with a delay. A request that it sends meanwhile is neither read
 * nor answered.
 */

import { KeptConnections, type KeptConnection } from '../../src/io/http-client/kept-connections.ts';
import type { Clock } from '../../src/io/ports/system.ts';
import type { VirtualTime } from './virtual-time.ts';

/**
 * The delay until a close is detected: long, so that runs of some minutes also have requests within
 * it.
 */
const NEWS_MS = 250;

export class ReceiverConnection implements KeptConnection {
  readonly #time: VirtualTime;
  /** When the receiver closes it if there is no other request. */
  #endsAtMs = Infinity;
  #isClosed = false;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  get isQuiet(): boolean {
    return !this.#isClosed && this.#time.nowMs < this.#endsAtMs + NEWS_MS;
  }

  /** Whether the receiver still reads it. */
  get isRead(): boolean {
    return this.#time.nowMs < this.#endsAtMs;
  }

  /** How long the receiver waits for the next request. */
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

  /** `idleMs`: how long a receiver keeps an idle connection. */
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

  /** Its answer was read. */
  keep(receiver: string, connection: ReceiverConnection): void {
    connection.idle(this.#idleMs());
    this.#kept.keep(receiver, connection);
  }

  /** No answer came. */
  lose(receiver: string): void {
    this.#kept.distrust(receiver);
  }
}
