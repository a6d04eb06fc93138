/**
 * Limits the total memory of notification bodies that list all alerts of a group.
 *
 * Such bodies live outside the heap. They can be many times as large as the state, because the state holds a check's
 * annotations once and a body repeats them for each alert. The first {@link UNCOUNTED_BYTES} of each body do not count
 * towards the limit.
 */

import { getHeapStatistics } from 'node:v8';

/**
 * Each body may always have this size. Otherwise large bodies for a slow receiver could cause ordinary bodies to be
 * truncated.
 */
const UNCOUNTED_BYTES = 512 * 1024;
/** The upper bound of the limit, well under the largest possible buffer. */
const BYTES_MAX = 2 * 1024 ** 3;

/** One attempt's share of the memory for bodies. */
export interface BodyReservation {
  /** Records the current size of the body, and returns whether it may grow further. */
  readonly mayGrow: (bytes: number) => boolean;
  /** Records the number of alerts that did not fit into the body. */
  readonly omit?: (count: number) => void;
}

/** The reservation for a preview, which shows only the start of a body. */
export const PREVIEW_RESERVATION: BodyReservation = {
  mayGrow: (bytes) => bytes <= UNCOUNTED_BYTES,
};

export class BodyMemory {
  #free: number;

  /** The limit is half of the heap limit, or `bytesMax` if that is lower. */
  constructor(bytesMax = Infinity) {
    this.#free = Math.min(bytesMax, BYTES_MAX, getHeapStatistics().heap_size_limit / 2);
  }

  /** Runs `attempt` with a reservation, and releases the reserved memory when the attempt ends. */
  async during<Result>(
    attempt: (reservation: BodyReservation) => Promise<Result>,
  ): Promise<Result> {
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
