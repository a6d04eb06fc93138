/** Collects cleanup functions, and runs them in reverse order when the daemon ends. */

import type { Logger } from '#base/ports/system.ts';

interface Cleanup {
  readonly name: string;
  readonly run: () => Promise<void> | void;
}

export class Cleanups {
  readonly #logger: Logger;
  readonly #cleanups: Cleanup[] = [];

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  add(name: string, run: () => Promise<void> | void): void {
    this.#cleanups.push({ name, run });
  }

  /** Runs all cleanups, newest first. A failure is logged and does not stop the remaining cleanups. */
  async run(): Promise<void> {
    for (const { name, run } of this.#cleanups.splice(0).toReversed()) {
      try {
        await run();
      } catch (error) {
        this.#logger.error('stop failed', { part: name, error: String(error) });
      }
    }
  }
}
