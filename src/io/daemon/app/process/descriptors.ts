/**
 * Tracks how many more file descriptors this process may open.
 *
 * The number is read every few seconds. It is 0 if no descriptor is left even to read it, and unknown without /proc.
 * The read is synchronous: these files are in memory, and handing the work to another thread would take longer and wake
 * that thread a dozen times.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import type { Clock } from '#base/ports/system.ts';

const CHECK_EVERY_MS = 2_000;

export class Descriptors {
  readonly #clock: Clock;
  #free: number | null = null;
  #cancel: () => void = () => undefined;

  /** Starts reading the number at intervals, until `stop` is called. */
  constructor(clock: Clock) {
    this.#clock = clock;
    this.#poll();
  }

  /** Returns the number of free descriptors, or null if it is unknown. */
  free(): number | null {
    return this.#free;
  }

  stop(): void {
    this.#cancel();
  }

  #poll(): void {
    try {
      // Read the limit each time, because it can be changed for a running process.
      const limit = currentLimit();
      // Since Linux 6.2, the size of the folder is the number of its files. Listing thousands of them takes milliseconds.
      const open = statSync('/proc/self/fd').size || readdirSync('/proc/self/fd').length;
      this.#free = limit === null ? null : Math.max(0, limit - open);
    } catch (error) {
      this.#free = isExhausted(error) ? 0 : null;
    }
    this.#cancel = this.#clock.after(CHECK_EVERY_MS, () => this.#poll());
  }
}

/** Returns how many descriptors this process may have open, or null if that is unknown. */
export function descriptorLimit(): number | null {
  try {
    return currentLimit();
  } catch {
    return null;
  }
}

/** Returns the soft limit, which is the limit that the system enforces. Null if there is none. */
function currentLimit(): number | null {
  const limits = readFileSync('/proc/self/limits', 'utf8');
  const soft = /^Max open files\s+(\d+)/m.exec(limits)?.[1];
  return soft === undefined ? null : Number(soft);
}

function isExhausted(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EMFILE' || code === 'ENFILE';
}
