/**
 * Schedules the parsing of carbon input, so that each turn of the event loop does a bounded amount of work.
 *
 * Without this, the loop could stall: Node.js delivers up to 2 MiB per connection before it handles other events,
 * thousands of senders may write at once, and an unknown name costs as much as a hundred readings of known series.
 *
 * Guarantees:
 * - The bytes of a stream are parsed in order, and before the end of the stream is reported.
 * - Other events run after a few milliseconds, however many streams there are.
 * - A stream that sends little does not wait for streams that send much.
 * - The exception is a new connection. It waits for everything queued from its host, because it may carry later
 *   readings of the same series.
 * - Until the node can evaluate readings, all bytes are held, within the same limits.
 */

import type { Clock } from '#base/ports/system.ts';

/** Parses bytes, and returns the number of slow lines among them. See `CarbonLines.read`. */
export type ReadLines = (bytes: Buffer) => number;

/** The scheduling state of one TCP connection or of the UDP socket. Only {@link ReadingTurns} changes its fields. */
export class CarbonStream {
  readonly host: string;
  readonly socket: { pause(): unknown; resume(): unknown };
  /**
   * While `isUnfinished` is true, the parser is given the same piece again. The last bytes of a pickle frame can start
   * more work than fits into one call.
   */
  readonly reader: { readonly isUnfinished: boolean };
  /** The backlog in which this stream's pieces wait. `bytes` is their total size. */
  backlog: Backlog | null = null;
  bytes = 0;
  isNew = true;
  onEnd: (() => void) | null = null;

  constructor(host: string, socket: CarbonStream['socket'], reader = { isUnfinished: false }) {
    this.host = host;
    this.reader = reader;
    this.socket = socket;
  }
}

/** Input is queued and parsed in pieces of this size, a few hundred lines. */
const PIECE_BYTES = 8_192;
/** A shorter piece counts as this size, because even an empty datagram takes memory and time. */
const PIECE_BYTES_MIN = 256;
/** The budget of each of the two queues for one turn. The unit is the cost of one byte of a known series' line. */
const TURN_COST = 1024 * 1024;
const SLOW_LINE_COST = TURN_COST / 256;
/**
 * A stream is paused once this many bytes wait, for that stream or for all streams. Pausing sooner would leave bytes in
 * the kernel, where their order across connections is lost.
 */
const WAITING_BYTES = { each: 2 * 1024 * 1024, all: 16 * 1024 * 1024 } as const;
/** While connections are drained, the limit for all streams is this many times as high, and no other limit applies. */
const DRAINING_FACTOR = 2;
/**
 * The maximum number of ended streams with queued pieces. Beyond it, when another stream ends, {@link PIECES_OF_PAUSED}
 * pieces are parsed at once, which is as much as a paused stream can add.
 */
const ENDED_MAX = 4_096;
const PIECES_OF_PAUSED = 16;
/** While input is held, how often to check whether the node can evaluate readings. */
const HELD_LOOK_MS = 10;

interface Piece {
  readonly stream: CarbonStream;
  readonly bytes: Buffer;
  readonly size: number;
  readonly read: ReadLines;
  /**
   * When the piece arrived, in monotonic milliseconds, if it was held because the node was starting. Otherwise null.
   */
  readonly heldSinceMs: number | null;
}

/** The unparsed pieces of one stream, or of several streams from one host. An empty backlog is removed. */
interface Backlog {
  readonly host: string;
  readonly pieces: Piece[];
}

interface Queue {
  /** Served round robin: a backlog that is not finished when the turn ends moves to the back. */
  readonly backlogs: Set<Backlog>;
  /**
   * The budget used since the last forced yield. It is reset only when the budget runs out, so an idle process needs no
   * timer.
   */
  cost: number;
}

export class ReadingTurns {
  readonly #clock: Pick<Clock, 'after' | 'monotonicMs'>;
  /** Set to null once it has returned true. */
  #canEvaluate: (() => boolean) | null;
  #heldMs = 0;
  /**
   * Two queues with separate budgets. `#short` has the backlogs that never held more than one piece, and `#long` has
   * all others.
   */
  readonly #short: Queue = { backlogs: new Set(), cost: 0 };
  readonly #long: Queue = { backlogs: new Set(), cost: 0 };
  readonly #byHost = new Map<string, Set<Backlog>>();
  readonly #paused = new Set<CarbonStream>();
  readonly #bytesMax: number;
  #isDraining = false;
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

  /** How long the piece that is being parsed was held while the node started. */
  get heldMs(): number {
    return this.#heldMs;
  }

  /** Queues the pieces, and parses as many as the current turn allows. Pauses the stream if too many bytes wait. */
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
    if (!this.#isFull(stream) || stream.bytes === 0 || this.#paused.has(stream)) return;
    this.#paused.add(stream);
    stream.socket.pause();
  }

  /**
   * Runs `closeConnections` with higher limits. The kernel holds further bytes for a paused stream, and would discard
   * them when its connection closes.
   */
  async whileDraining(closeConnections: () => Promise<void>): Promise<void> {
    this.#isDraining = true;
    for (const stream of this.#paused) if (!this.#isFull(stream)) this.#resume(stream);
    await closeConnections();
    this.#isDraining = false;
  }

  /** Marks the stream as ended. `onEnd` is called once its last piece has been parsed. */
  end(stream: CarbonStream, onEnd: () => void): void {
    const { backlog } = stream;
    this.#paused.delete(stream);
    if (backlog === null) return onEnd();
    stream.onEnd = onEnd;
    if (++this.#endedCount <= ENDED_MAX) return;
    for (let i = Math.min(PIECES_OF_PAUSED, backlog.pieces.length); i > 0; i--) this.#read(backlog);
  }

  /** Parses everything that is queued, without yielding. */
  finish(): void {
    for (const backlog of [...this.#short.backlogs, ...this.#long.backlogs]) {
      while (backlog.pieces.length > 0) this.#read(backlog);
    }
  }

  #isFull(stream: CarbonStream): boolean {
    if (this.#isDraining) return this.#bytes >= DRAINING_FACTOR * this.#bytesMax;
    return stream.bytes >= WAITING_BYTES.each || this.#bytes >= this.#bytesMax;
  }

  #resume(stream: CarbonStream): void {
    if (this.#paused.delete(stream)) stream.socket.resume();
  }

  #newBacklog(host: string): Backlog {
    const backlog: Backlog = { host, pieces: [] };
    this.#byHost.set(host, (this.#byHost.get(host) ?? new Set<Backlog>()).add(backlog));
    this.#short.backlogs.add(backlog);
    return backlog;
  }

  /** Merges all backlogs of a host into one and returns it. Returns null if the host has none. */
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

  /** Parses the first piece of a backlog, and returns the cost. */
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
    } else {
      this.#resume(stream);
    }
  }
}

/** Splits a chunk into pieces that are each quick to parse. */
export function piecesOf(chunk: Buffer): readonly Buffer[] {
  const pieces: Buffer[] = [];
  for (let at = 0; at < chunk.length; at += PIECE_BYTES) {
    pieces.push(chunk.subarray(at, at + PIECE_BYTES));
  }
  return pieces;
}
