/**
 * The memory for bodies that list all alerts of a group. They are outside of the heap, and can be many
 * times as large as the state, which has the annotations of a check only once.
 *
 * Promise: all such bodies together keep one limit, apart from the start of each.
 */

import { getHeapStatistics } from 'node:v8';

/** Bytes of each body that are not counted, so that large bodies for a slow receiver cannot truncate ordinary ones. */
const UNCOUNTED_BYTES = 512 * 1024;
/** Well under the largest buffer. */
const BYTES_MAX = 2 * 1024 ** 3;

/** The part of one attempt. */
export interface BodyReservation {
  /** Notes that the body has this size now; returns whether it may grow. */
  readonly mayGrow: (bytes: number) => boolean;
  /** Notes the number of alerts that did not fit. */
  readonly omit?: (count: number) => void;
}

/** A preview shows only the start of a body. */
export const PREVIEW_ROOM: BodyReservation = { mayGrow: (bytes) => bytes <= UNCOUNTED_BYTES };

export class BodyMemory {
  #free: number;

  /** By default half as much as the heap; `bytesMax` lowers that. */
  constructor(bytesMax = Infinity) {
    this.#free = Math.min(bytesMax, BYTES_MAX, getHeapStatistics().heap_size_limit / 2);
  }

  /** What `attempt` takes is free again when it ends. */
  async during<Result>(attempt: (room: BodyReservation) => Promise<Result>): Promise<Result> {
    let taken = 0;
    const mayGrow = (bytes: number): boolean => {
      const counted = Math.max(0, bytes - UNCOUNTED_BYTES);
      this.#free -= counted - taken;
      taken = counted;
      return counted === 0 || this.#free > 0;
    };
    try {
      return await attempt({ mayGrow });
    } finally {
      this.#free += taken;
    }
  }
}
