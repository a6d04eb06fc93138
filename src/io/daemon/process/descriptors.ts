/**
 * How many file descriptors this process may still open.
 *
 * Promise: the number is read every few seconds; it is 0 when no descriptor is left to read it.
 * Without /proc the number is unknown. The read is synchronous: these files are in memory, and
 * passing the work to another thread would take longer and wake it a dozen times.
 */

import { readdirSync, readFileSync } from 'node:fs';
import type { Clock } from '../../ports/system.ts';

const LOOK_EVERY_MS = 2_000;

export class Descriptors {
  readonly #clock: Clock;
  #free: number | null = null;
  #cancel: () => void = () => undefined;

  /** Reads the number at intervals until it is stopped. */
  constructor(clock: Clock) {
    this.#clock = clock;
    this.#look();
  }

  /** Null if it is unknown. */
  free(): number | null {
    return this.#free;
  }

  stop(): void {
    this.#cancel();
  }

  #look(): void {
    try {
      // Others may change the limit of a running process.
      const limit = currentLimit();
      const open = readdirSync('/proc/self/fd').length;
      this.#free = limit === null ? null : Math.max(0, limit - open);
    } catch (error) {
      this.#free = isExhausted(error) ? 0 : null;
    }
    this.#cancel = this.#clock.after(LOOK_EVERY_MS, () => this.#look());
  }
}

/** How many this process may have; null where the number is unknown. */
export function descriptorLimit(): number | null {
  try {
    return currentLimit();
  } catch {
    return null;
  }
}

/** The soft limit, which the system enforces; null when there is none. */
function currentLimit(): number | null {
  const limits = readFileSync('/proc/self/limits', 'utf8');
  const soft = /^Max open files\s+(\d+)/m.exec(limits)?.[1];
  return soft === undefined ? null : Number(soft);
}

function isExhausted(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EMFILE' || code === 'ENFILE';
}
