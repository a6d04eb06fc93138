/**
 * A link is the outgoing connection to a member for one channel. It only writes frames.
 *
 * A lost connection is dialled again, quickly at first and then every two seconds. The queue is bounded. A frame is
 * dropped and counted if the queue is full or there is no connection.
 *
 * This node sends a heartbeat, which is an empty block, every few seconds, and the member echoes it. If the member
 * stops reading or echoing, the connection is closed. A repaired network is then used within seconds, instead of after
 * TCP's next retransmission.
 */

import type { Socket } from 'node:net';
import type { Clock, Random } from '#base/ports/system.ts';
import type { Channel } from '#base/ports/transport.ts';
import { BlockReader, HEADER_BYTES, type Seals } from './blocks.ts';
import type { Dialled } from './dial.ts';
import type { Traffic } from './traffic.ts';

/** An address, and the function that connects to it. */
export interface Endpoint {
  readonly address: string;
  dial(signal: AbortSignal): Promise<Dialled>;
}

export interface LinkOptions {
  readonly channel: Channel;
  readonly traffic: Traffic;
  /** Returns the next address to try. */
  nextEndpoint(): Endpoint;
  onOpen(endpoint: Endpoint, name: string): void;
  /** Called when the connection was lost or could not be opened. */
  onBroken(endpoint: Endpoint, failure: Failure): void;
}

export type Failure = Pick<Extract<Dialled, { ok: false }>, 'code' | 'problem'>;

export interface LinkModules {
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * The size limit of each channel's queue. Control frames are small and urgent. The bulk queue must hold a batch of
 * entries or a part of a snapshot.
 */
const QUEUE_BYTES_MAX: Readonly<Record<Channel, number>> = {
  control: 1024 * 1024,
  bulk: 32 * 1024 * 1024,
};

/**
 * The seconds between two heartbeats. Each heartbeat costs both members two wakeups, so the interval is as long as the
 * limit below allows.
 */
const HEARTBEAT_PULSES: Readonly<Record<Channel, number>> = { control: 2, bulk: 5 };

/** The connection is closed after this many seconds without an answer. */
const SILENT_PULSES_MAX: Readonly<Record<Channel, number>> = { control: 4, bulk: 10 };

const PAUSE_MS = { min: 50, max: 2_000 };

const CLOSE_LIMIT_MS = 1_000;

/** A frame up to this size is copied into one buffer with its header, because one write is faster than two. */
const SMALL_BYTES = 4 * 1024;

/** A large frame is written in parts of this size. Each accepted part shows that the other side is still reading. */
const PART_BYTES = 256 * 1024;

interface Part {
  readonly bytes: Uint8Array;
  /**
   * The whole frame if this is its first part, otherwise null. The header is created only when the part is sent,
   * because headers depend on the order of sending.
   */
  readonly frame: Uint8Array | null;
  readonly endsFrame: boolean;
}

/** An open connection. */
interface Connection {
  readonly socket: Socket;
  readonly seals: Seals;
  readonly keyId: string | null;
}

const NO_BYTES = new Uint8Array(0);

export class Link {
  readonly #options: LinkOptions;
  readonly #modules: LinkModules;
  #endpoint: Endpoint;
  #phase: 'dialling' | 'open' | 'resting' | 'closed' = 'resting';
  #abort = new AbortController();
  #connection: Connection | null = null;
  #blocked = false;
  #silentPulses = 0;
  /** The number of pulses since the connection was opened. */
  #pulses = 0;
  #pauseMs = PAUSE_MS.min;
  #cancelPause: () => void = () => undefined;
  readonly #queue: Part[] = [];
  #queuedBytes = 0;

  constructor(options: LinkOptions, modules: LinkModules) {
    this.#options = options;
    this.#modules = modules;
    this.#endpoint = options.nextEndpoint();
    void this.#dial();
  }

  get open(): boolean {
    return this.#phase === 'open';
  }

  /** The address of the connection, or of the last attempt. */
  get address(): string {
    return this.#endpoint.address;
  }

  /**
   * Queues a frame if the connection is open or being opened. Otherwise drops it, because it would be stale by the time
   * of the next connection.
   */
  send(frame: Uint8Array): void {
    const fits = this.#queuedBytes + frame.length <= QUEUE_BYTES_MAX[this.#options.channel];
    const waits = this.#phase === 'open' || this.#phase === 'dialling';
    // Also drop an empty frame, because the receiver would take it for a heartbeat.
    if (!waits || !fits || frame.length === 0) {
      this.#options.traffic.framesDropped++;
      return;
    }
    for (let at = 0; at < frame.length; at += PART_BYTES) {
      const bytes = frame.subarray(at, at + PART_BYTES);
      const endsFrame = at + PART_BYTES >= frame.length;
      this.#enqueue({ bytes, frame: at === 0 ? frame : null, endsFrame });
    }
    this.#pump();
  }

  /**
   * Called once a second. Counting calls instead of time means that a process that was suspended for a minute has
   * missed one second, not sixty.
   */
  pulse(): void {
    if (this.#connection === null) return;
    if (this.#silentPulses >= SILENT_PULSES_MAX[this.#options.channel]) {
      const what = this.#blocked ? 'has not read' : 'has sent no heartbeat';
      this.#lost(`peer ${what} for ${this.#silentPulses} s`);
      return;
    }
    this.#silentPulses++;
    const isDue = this.#pulses++ % HEARTBEAT_PULSES[this.#options.channel] === 0;
    if (this.#blocked || !isDue) return;
    this.#enqueue({ bytes: NO_BYTES, frame: NO_BYTES, endsFrame: false });
    this.#pump();
  }

  /** Dials immediately if the link is waiting to retry. Called when the member has just shown that it is running. */
  nudge(): void {
    if (this.#phase !== 'resting') return;
    this.#cancelPause();
    this.#redial();
  }

  /** The id of the secret that protects the connection. Null without a secret, and undefined without a connection. */
  get keyId(): string | null | undefined {
    return this.#connection?.keyId;
  }

  /** Closes the connection and tries the next address. */
  move(): void {
    if (this.#phase === 'closed') return;
    this.#letGo();
    this.#redial();
  }

  /**
   * Closes the link permanently. Frames that were written are still sent if the member accepts
   * them.
   */
  async close(): Promise<void> {
    const socket = this.#blocked ? null : (this.#connection?.socket ?? null);
    if (socket !== null) this.#connection = null;
    this.#letGo();
    this.#phase = 'closed';
    if (socket === null || socket.destroyed) return;
    const cancelLimit = this.#modules.clock.after(CLOSE_LIMIT_MS, () => socket.destroy());
    await new Promise((resolve) => {
      socket.once('close', resolve);
      socket.destroySoon();
    });
    cancelLimit();
  }

  async #dial(): Promise<void> {
    this.#phase = 'dialling';
    const { signal } = this.#abort;
    const dialled = await this.#endpoint.dial(signal);
    if (signal.aborted) {
      if (dialled.ok) dialled.socket.destroy();
    } else if (dialled.ok) {
      this.#opened(dialled, dialled.answer.name);
    } else {
      this.#broken(dialled);
    }
  }

  #opened({ socket, seals, keyId }: Connection, name: string): void {
    this.#phase = 'open';
    this.#connection = { socket, seals, keyId };
    this.#blocked = false;
    this.#silentPulses = 0;
    this.#pulses = 0;
    this.#listen(socket, seals);
    this.#options.onOpen(this.#endpoint, name);
    this.#pump();
  }

  #listen(socket: Socket, { opener }: Seals): void {
    const alive = (): void => {
      this.#silentPulses = 0;
    };
    const reader = new BlockReader({
      accepts: (tag) => opener.accepts(tag),
      isWhole: (header, payload) => opener.isWhole(header, payload),
      sizeBytesMax: 0,
      take: () => {
        alive();
        // Reset the backoff only after an echo. Otherwise a connection that always fails right after opening would
        // cause a busy loop.
        this.#pauseMs = PAUSE_MS.min;
      },
    });
    const broken = (problem: string): void => {
      if (this.#connection?.socket === socket) this.#lost(problem);
    };
    socket.on('data', (chunk: Uint8Array) => {
      if (reader.read(chunk) !== null) broken('peer sent unexpected data');
    });
    socket.on('drain', () => {
      if (this.#connection?.socket !== socket) return;
      this.#blocked = false;
      alive();
      this.#pump();
    });
    socket.on('error', ({ message }) => broken(message));
    socket.on('close', () => broken('peer closed the connection'));
  }

  #lost(problem: string): void {
    this.#broken({ code: 'unreachable', problem });
  }

  #broken(failure: Failure): void {
    const endpoint = this.#endpoint;
    this.#letGo();
    this.#phase = 'resting';
    // Add jitter, so that members that lost the same peer at the same time do not all reconnect at once.
    const pauseMs = this.#pauseMs * (0.5 + this.#modules.random.next() / 2);
    this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS.max);
    this.#cancelPause = this.#modules.clock.after(pauseMs, () => this.#redial());
    this.#options.onBroken(endpoint, failure);
  }

  #redial(): void {
    this.#endpoint = this.#options.nextEndpoint();
    void this.#dial();
  }

  /** Ends the connection or the attempt to connect, and drops the queued frames. */
  #letGo(): void {
    this.#cancelPause();
    this.#abort.abort();
    this.#abort = new AbortController();
    this.#connection?.socket.destroy();
    this.#connection = null;
    for (const { endsFrame } of this.#queue.splice(0)) {
      if (endsFrame) this.#options.traffic.framesDropped++;
    }
    this.#queuedBytes = 0;
  }

  #enqueue(part: Part): void {
    this.#queue.push(part);
    this.#queuedBytes += part.bytes.length;
  }

  #pump(): void {
    if (this.#connection === null || this.#blocked) return;
    const { socket, seals } = this.#connection;
    // Send all frames of one turn of the event loop together, because each separate write wakes the other side again.
    socket.cork();
    process.nextTick(() => socket.uncork());
    while (!this.#blocked) {
      const part = this.#queue.shift();
      if (part === undefined) break;
      this.#blocked = !write(socket, part, seals);
      this.#count(part);
    }
  }

  #count({ bytes, frame, endsFrame }: Part): void {
    const { traffic } = this.#options;
    traffic.bytesSent += bytes.length + (frame === null ? 0 : HEADER_BYTES);
    if (endsFrame) traffic.framesSent++;
    this.#queuedBytes -= bytes.length;
  }
}

/** Writes a part of a frame. Returns false if the socket's buffer is full. */
function write(socket: Socket, { bytes, frame }: Part, { sealer }: Seals): boolean {
  if (frame === null) return socket.write(bytes);
  const header = sealer.headerOf(frame);
  if (bytes.length <= SMALL_BYTES) return socket.write(Buffer.concat([header, bytes]));
  socket.write(header);
  return socket.write(bytes);
}
