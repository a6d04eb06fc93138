/**
 * Queues the requests that other members have forwarded to this node, the leader.
 *
 * The queue is limited in bytes. A request that is repeated while it is in progress is accepted only once. Every
 * request is answered, with `not-leader` if this node loses leadership before appending it.
 */

import { encodeCommands, type EncodedCommands } from '#log/codec.ts';
import type { EntryPushes } from './copies.ts';
import { FEW_NAMES, namesInAll, NAMES_PER_ENTRY_MAX, NAMES_PER_PART } from './reading-parts.ts';

export interface ForwardedRequest {
  readonly from: string;
  readonly incarnation: number;
  readonly sequence: number;
  readonly settledBelow: number;
  readonly encoded: EncodedCommands;
  readonly bytes: number;
}

/** The overhead counted for each request on top of its commands. It limits the number of small requests. */
export const REQUEST_BYTES = 4_096;
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/** The most forwarded requests in one entry. Each adds a `request` command that identifies it. */
const FORWARDED_PER_ENTRY = 64;

export class ForwardedRequests {
  #waiting: ForwardedRequest[] = [];
  #bytes = 0;
  /** The keys of the requests that are waiting or being appended. */
  readonly #underWay = new Set<string>();

  readonly #bytesMax: number;

  constructor(bytesMax = Infinity) {
    this.#bytesMax = Math.min(WAITING_BYTES_MAX, bytesMax);
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Adds a request, unless it is already in progress. Returns false if the queue is full. */
  add(request: ForwardedRequest): boolean {
    if (this.#underWay.has(keyOf(request))) return true;
    if (this.#bytes + request.bytes > this.#bytesMax && !this.isEmpty) return false;
    this.#underWay.add(keyOf(request));
    this.#waiting.push(request);
    this.#bytes += request.bytes;
    return true;
  }

  /**
   * Removes and returns the oldest requests that fit into `bytesMax`. If `isWholeEntry`, the first request is taken
   * whatever its size.
   */
  take(bytesMax: number, isWholeEntry: boolean): readonly ForwardedRequest[] {
    let bytes = 0;
    let names = 0;
    let count = 0;
    for (const request of this.#waiting) {
      bytes += request.bytes;
      const brought = namesInAll(request.encoded.commands);
      // A request with few new series names gets extra allowance: those series may be in breach, and should not wait
      // for the next entry.
      const namesMax = NAMES_PER_ENTRY_MAX + (brought <= FEW_NAMES ? NAMES_PER_PART : 0);
      const isFew = names === 0 || names + brought <= namesMax;
      names += brought;
      const fits = (bytes <= bytesMax && isFew) || (isWholeEntry && count === 0);
      if (!fits || count === FORWARDED_PER_ENTRY) break;
      count++;
    }
    const taken = this.#waiting.splice(0, count);
    for (const request of taken) this.#bytes -= request.bytes;
    return taken;
  }

  /** Forgets an answered request. A later request with the same number is treated as new. */
  done(request: ForwardedRequest): void {
    this.#underWay.delete(keyOf(request));
  }

  /** Removes and returns all waiting requests. Called when this node no longer leads. */
  takeAll(): readonly ForwardedRequest[] {
    const all = this.#waiting;
    this.#waiting = [];
    this.#bytes = 0;
    return all;
  }
}

/**
 * Returns a forwarded request as two parts of an entry: the `request` command that identifies it, and its commands. The
 * member's encoded bytes are reused unless `pushes` changes the commands.
 */
export function partsOf(
  { encoded, from, ...number }: ForwardedRequest,
  pushes: EntryPushes,
): readonly EncodedCommands[] {
  const { incarnation, sequence, settledBelow } = number;
  const name = pushes.accepted([
    { kind: 'request', node: from, incarnation, sequence, settledBelow },
  ]);
  const commands = pushes.accepted(encoded.commands);
  return [encodeCommands(name), commands === encoded.commands ? encoded : encodeCommands(commands)];
}

function keyOf({ from, incarnation, sequence }: ForwardedRequest): string {
  return `${from}/${incarnation}/${sequence}`;
}
