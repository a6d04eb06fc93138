/**
 * Requests that other members have forwarded to this one, which leads.
 *
 * Promise: bounded by bytes; a repeated request is accepted once while it is in progress here;
 * every one is answered, with `not-leader` when this node stops leading before it could append it.
 */

import { encodeCommands, type EncodedCommands } from '../../../log/codec.ts';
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

/** Counted for each request in addition to its commands, which bounds the number of small ones. */
export const REQUEST_BYTES = 4_096;
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/** Forwarded requests in one entry, each with a command that names it. */
const FORWARDED_PER_ENTRY = 64;

export class ForwardedRequests {
  #waiting: ForwardedRequest[] = [];
  #bytes = 0;
  /** Requests that wait or are being appended. */
  readonly #underWay = new Set<string>();

  readonly #bytesMax: number;

  constructor(bytesMax = Infinity) {
    this.#bytesMax = Math.min(WAITING_BYTES_MAX, bytesMax);
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Adds a request; false when the queue is full. A repeated one is not added again. */
  add(request: ForwardedRequest): boolean {
    if (this.#underWay.has(keyOf(request))) return true;
    if (this.#bytes + request.bytes > this.#bytesMax && !this.isEmpty) return false;
    this.#underWay.add(keyOf(request));
    this.#waiting.push(request);
    this.#bytes += request.bytes;
    return true;
  }

  /** As many as fit in `bytesMax`, in order; at least one if `bytesMax` is a whole entry. */
  take(bytesMax: number, isWholeEntry: boolean): readonly ForwardedRequest[] {
    let bytes = 0;
    let names = 0;
    let count = 0;
    for (const request of this.#waiting) {
      bytes += request.bytes;
      const brought = namesInAll(request.encoded.commands);
      // A few names may be in breach: they do not wait for the next entry.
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

  /** The request was answered: the next one with its number is new. */
  done(request: ForwardedRequest): void {
    this.#underWay.delete(keyOf(request));
  }

  /** All waiting requests, for a node that no longer leads. */
  takeAll(): readonly ForwardedRequest[] {
    const all = this.#waiting;
    this.#waiting = [];
    this.#bytes = 0;
    return all;
  }
}

/** A request of another member under its name, with the bytes that this member gave it. */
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
