/** Clean-up functions, which run at the end in reverse order. */

import type { Logger } from '../../ports/system.ts';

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

  /** Runs all, newest first; a failure is logged and does not prevent the others. */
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
