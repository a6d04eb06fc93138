/**
 * Reads what carbon senders have sent, a bounded amount in each turn of the event loop.
 *
 * Node.js delivers up to 2 MiB of each connection before other events of the process, thousands of senders may write at
 * the same moment, and an unknown name costs as much as a hundred readings of known series.
 *
 * Promise: the bytes of a stream are read in order, and all of them before its end. Other events run after some
 * milliseconds, however many streams there are. One that sends little does not wait for those that send much, except that a
 * new connection comes after all that has arrived from its host: it may have later readings of the same series.
 * Until the node can evaluate readings, all bytes are held, under the same limits.
 */

import type { Clock } from '../../ports/system.ts';

/** Reads bytes; returns how many of their lines took long. */
export type ReadLines = (bytes: Buffer) => number;

/** A connection, or the UDP socket. Only {@link ReadingTurns} changes its fields. */
export class CarbonStream {
  readonly host: string;
  readonly socket: { pause(): unknown; resume(): unknown };
  /** While it is unfinished, it gets the same piece again: the last bytes of a frame can start much work. */
  readonly reader: { readonly isUnfinished: boolean };
  /** Where its pieces wait, and their bytes. */
  backlog: Backlog | null = null;
  bytes = 0;
  isNew = true;
  isPaused = false;
  onEnd: (() => void) | null = null;

  constructor(host: string, socket: CarbonStream['socket'], reader = { isUnfinished: false }) {
    this.host = host;
    this.reader = reader;
    this.socket = socket;
  }
}

/** A few hundred lines. */
const PIECE_BYTES = 8_192;
/** A piece takes memory and time, however short it is: a datagram may be empty. */
const PIECE_BYTES_MIN = 256;
/** What each of the two queues may cost in one turn, in bytes of known series. */
const TURN_COST = 1024 * 1024;
const SLOW_LINE_COST = TURN_COST / 256;
/** Streams are paused from so many waiting bytes on. Not sooner, because bytes in the kernel are not ordered. */
const WAITING_BYTES = { each: 2 * 1024 * 1024, all: 16 * 1024 * 1024 } as const;
/** Ended streams that wait. For each further one, as much is read at once as a paused stream may bring. */
const ENDED_MAX = 4_096;
const PIECES_OF_PAUSED = 16;
/** How often the node is asked whether it can evaluate the bytes that are held. */
const HELD_LOOK_MS = 10;

interface Piece {
  readonly stream: CarbonStream;
  readonly bytes: Buffer;
  readonly size: number;
  readonly read: ReadLines;
  /** When it arrived, in monotonic milliseconds; null unless it was held. */
  readonly heldSinceMs: number | null;
}

/** What is not read yet of one stream, or of several of one host. It is never empty. */
interface Backlog {
  readonly host: string;
  readonly pieces: Piece[];
}

interface Queue {
  /** The first one is read until the turn is over, and then waits for all others. */
  readonly backlogs: Set<Backlog>;
  /** Since the last pause, which may be many turns ago: so a quiet process needs no timer. */
  cost: number;
}

export class ReadingTurns {
  readonly #clock: Pick<Clock, 'after' | 'monotonicMs'>;
  /** Null once it has been true. */
  #canEvaluate: (() => boolean) | null;
  #heldMs = 0;
  /** Backlogs that have never had more than one piece, and the others. */
  readonly #short: Queue = { backlogs: new Set(), cost: 0 };
  readonly #long: Queue = { backlogs: new Set(), cost: 0 };
  readonly #byHost = new Map<string, Set<Backlog>>();
  readonly #bytesMax: number;
  #bytes = 0;
  #endedCount = 0;
  #isTurnScheduled = false;

  constructor(
    clock: Pick<Clock, 'after' | 'monotonicMs'>,
    bytesMax = Infinity,
    canEvaluate: (() => boolean) | null = null,
  ) {
    this.#bytesMax = Math.min(WAITING_BYTES.all, bytesMax);
    this.#clock = clock;
    this.#canEvaluate = canEvaluate;
  }

  /** Whether bytes wait because the node cannot evaluate readings yet. */
  get isHolding(): boolean {
    return this.#bytes > 0 && this.#mustHold();
  }

  /** For how long the piece that is being read was held. */
  get heldMs(): number {
    return this.#heldMs;
  }

  /** Reads the pieces, each in one step. */
  add(stream: CarbonStream, pieces: readonly Buffer[], read: ReadLines): void {
    if (pieces.length === 0) return;
    if (stream.isNew) stream.backlog = this.#joined(stream.host);
    stream.isNew = false;
    const backlog = (stream.backlog ??= this.#newBacklog(stream.host));
    const heldSinceMs = this.#mustHold() ? this.#clock.monotonicMs() : null;
    for (const bytes of pieces) {
      const size = Math.max(PIECE_BYTES_MIN, bytes.length);
      backlog.pieces.push({ stream, bytes, size, read, heldSinceMs });
      stream.bytes += size;
      this.#bytes += size;
    }
    if (backlog.pieces.length > 1 && this.#short.backlogs.delete(backlog)) {
      this.#long.backlogs.add(backlog);
    }
    this.#work();
    const isFull = stream.bytes >= WAITING_BYTES.each || this.#bytes >= this.#bytesMax;
    if (!isFull || stream.bytes === 0 || stream.isPaused) return;
    stream.isPaused = true;
    stream.socket.pause();
  }

  /** The stream adds nothing more; `onEnd` is called after its last piece. */
  end(stream: CarbonStream, onEnd: () => void): void {
    const { backlog } = stream;
    if (backlog === null) return onEnd();
    stream.onEnd = onEnd;
    if (++this.#endedCount <= ENDED_MAX) return;
    for (let i = Math.min(PIECES_OF_PAUSED, backlog.pieces.length); i > 0; i--) this.#read(backlog);
  }

  /** Reads all that waits, without pauses. */
  finish(): void {
    for (const backlog of [...this.#short.backlogs, ...this.#long.backlogs]) {
      while (backlog.pieces.length > 0) this.#read(backlog);
    }
  }

  #newBacklog(host: string): Backlog {
    const backlog: Backlog = { host, pieces: [] };
    this.#byHost.set(host, (this.#byHost.get(host) ?? new Set<Backlog>()).add(backlog));
    this.#short.backlogs.add(backlog);
    return backlog;
  }

  /** Makes one backlog of all that a host has; null if it has none. */
  #joined(host: string): Backlog | null {
    const [first = null, ...others] = this.#byHost.get(host) ?? [];
    for (const other of others) {
      for (const piece of other.pieces) {
        piece.stream.backlog = first;
        first?.pieces.push(piece);
      }
      this.#remove(other);
    }
    return first;
  }

  #remove(backlog: Backlog): void {
    this.#short.backlogs.delete(backlog);
    this.#long.backlogs.delete(backlog);
    const ofHost = this.#byHost.get(backlog.host);
    ofHost?.delete(backlog);
    if (ofHost?.size === 0) this.#byHost.delete(backlog.host);
  }

  #mustHold(): boolean {
    if (this.#canEvaluate?.() === true) this.#canEvaluate = null;
    return this.#canEvaluate !== null;
  }

  #work(): void {
    const mustHold = this.#mustHold();
    if (!mustHold) {
      this.#serve(this.#short);
      this.#serve(this.#long);
    }
    if (this.#isTurnScheduled || this.#bytes === 0) return;
    this.#isTurnScheduled = true;
    this.#clock.after(mustHold ? HELD_LOOK_MS : 0, () => {
      this.#isTurnScheduled = false;
      this.#short.cost = this.#long.cost = 0;
      this.#work();
    });
  }

  #serve(queue: Queue): void {
    for (const backlog of queue.backlogs) {
      if (queue.cost >= TURN_COST) return;
      while (backlog.pieces.length > 0 && queue.cost < TURN_COST) queue.cost += this.#read(backlog);
      if (queue.backlogs.delete(backlog)) queue.backlogs.add(backlog);
    }
  }

  /** Reads the first piece, and returns its cost. */
  #read(backlog: Backlog): number {
    const { bytes, heldSinceMs, read, size, stream } = backlog.pieces[0] as Piece;
    this.#heldMs = heldSinceMs === null ? 0 : this.#clock.monotonicMs() - heldSinceMs;
    const slow = read(bytes);
    if (stream.reader.isUnfinished) return PIECE_BYTES_MIN + SLOW_LINE_COST * slow;
    backlog.pieces.shift();
    this.#bytes -= size;
    stream.bytes -= size;
    if (backlog.pieces.length === 0) this.#remove(backlog);
    if (stream.bytes === 0) this.#caughtUp(stream);
    this.#heldMs = 0;
    return size + SLOW_LINE_COST * slow;
  }

  #caughtUp(stream: CarbonStream): void {
    stream.backlog = null;
    if (stream.onEnd !== null) {
      this.#endedCount--;
      stream.onEnd();
    } else if (stream.isPaused) {
      stream.isPaused = false;
      stream.socket.resume();
    }
  }
}

/** A chunk of a stream in pieces that each take a short time. */
export function piecesOf(chunk: Buffer): readonly Buffer[] {
  const pieces: Buffer[] = [];
  for (let at = 0; at < chunk.length; at += PIECE_BYTES) {
    pieces.push(chunk.subarray(at, at + PIECE_BYTES));
  }
  return pieces;
}
