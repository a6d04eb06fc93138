/**
 * Reads what carbon senders have sent, a bounded amount in each turn of the event loop.
 *
 * Node.js delivers up to 2 MiB of each connection before other events of the process, thousands of senders may write at
 * the same moment, and an unknown name costs as much as a hundred readings of known series.
 *
 * Promise: the bytes of a sender are read in order, and all of them before its end. Other events run after some
 * milliseconds, however many senders there are. One that sends little does not wait for those that send much.
 */

import type { Clock } from '../ports.ts';

/** A connection, or the UDP socket. */
export interface CarbonSender {
  /** Asks for no further bytes until `resume`. */
  pause(): unknown;
  resume(): unknown;
}

/** Reads bytes; returns how many of their lines took long. */
export type ReadLines = (bytes: Buffer) => number;

/** A few hundred lines. */
const PIECE_BYTES = 8_192;
/** What each of the two queues may cost in one turn, in bytes of known series. */
const TURN_COST = 1024 * 1024;
const SLOW_LINE_COST = TURN_COST / 256;
/** A piece takes memory and time, however short it is: a datagram may be empty. */
const PIECE_BYTES_MIN = 256;
/** Ended senders that wait, with up to 128 KiB each. A further one is read at once. */
const ENDED_MAX = 4_096;

/** What is not read yet of one sender. */
interface Backlog {
  readonly sender: CarbonSender;
  readonly pieces: { readonly bytes: Buffer; readonly size: number; readonly read: ReadLines }[];
  bytes: number;
  isPaused: boolean;
  onEnd: (() => void) | null;
}

interface Queue {
  /** In the order in which they are read. */
  readonly backlogs: Set<Backlog>;
  /** Since the last pause, which may be many turns ago: so a quiet process needs no timer. */
  cost: number;
}

export class ReadingTurns {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #backlogs = new Map<CarbonSender, Backlog>();
  /** Short backlogs, and those of ended senders, which may connect again and send later readings. Each is read whole. */
  readonly #short: Queue = { backlogs: new Set(), cost: 0 };
  /** The others. Each is read until the turn is over, and then waits for all others. */
  readonly #long: Queue = { backlogs: new Set(), cost: 0 };
  #endedCount = 0;
  #isTurnScheduled = false;

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  waitingBytesOf(sender: CarbonSender): number {
    return this.#backlogs.get(sender)?.bytes ?? 0;
  }

  /** Reads the pieces, each in one step. The sender is paused while they wait. */
  add(sender: CarbonSender, pieces: readonly Buffer[], read: ReadLines): void {
    let backlog = this.#backlogs.get(sender);
    if (backlog === undefined) {
      backlog = { sender, pieces: [], bytes: 0, isPaused: false, onEnd: null };
      this.#backlogs.set(sender, backlog);
      this.#short.backlogs.add(backlog);
    }
    for (const bytes of pieces) {
      const size = Math.max(PIECE_BYTES_MIN, bytes.length);
      backlog.pieces.push({ bytes, size, read });
      backlog.bytes += size;
    }
    if (backlog.bytes > PIECE_BYTES && this.#short.backlogs.delete(backlog)) {
      this.#long.backlogs.add(backlog);
    }
    this.#work();
    if (backlog.pieces.length === 0 || backlog.isPaused) return;
    backlog.isPaused = true;
    sender.pause();
  }

  /** The sender adds nothing more; `onEnd` is called after its last piece. */
  end(sender: CarbonSender, onEnd: () => void): void {
    const backlog = this.#backlogs.get(sender);
    if (backlog === undefined) return onEnd();
    backlog.onEnd = onEnd;
    this.#long.backlogs.delete(backlog);
    this.#short.backlogs.add(backlog);
    if (++this.#endedCount > ENDED_MAX) this.#read(backlog, this.#short, Infinity);
    this.#work();
  }

  /** Reads all that waits, without pauses. */
  finish(): void {
    for (const queue of [this.#short, this.#long]) {
      for (const backlog of queue.backlogs) this.#read(backlog, queue, Infinity);
    }
  }

  #work(): void {
    this.#serve(this.#short, Infinity);
    this.#serve(this.#long, TURN_COST);
    if (this.#isTurnScheduled || this.#backlogs.size === 0) return;
    this.#isTurnScheduled = true;
    this.#clock.after(0, () => {
      this.#isTurnScheduled = false;
      this.#short.cost = this.#long.cost = 0;
      this.#work();
    });
  }

  #serve(queue: Queue, costMax: number): void {
    for (const backlog of queue.backlogs) {
      if (queue.cost >= TURN_COST) return;
      this.#read(backlog, queue, costMax);
    }
  }

  /** Reads pieces until the queue has cost `costMax`; what is left goes to its end. */
  #read(backlog: Backlog, queue: Queue, costMax: number): void {
    queue.backlogs.delete(backlog);
    for (let piece = backlog.pieces.shift(); piece !== undefined; piece = backlog.pieces.shift()) {
      backlog.bytes -= piece.size;
      queue.cost += piece.size + SLOW_LINE_COST * piece.read(piece.bytes);
      if (queue.cost >= costMax && backlog.pieces.length > 0)
        return void queue.backlogs.add(backlog);
    }
    this.#backlogs.delete(backlog.sender);
    if (backlog.onEnd !== null) {
      this.#endedCount--;
      backlog.onEnd();
    } else if (backlog.isPaused) {
      backlog.sender.resume();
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
