/** Keeps one connection for answers open, and knows whether it is up. */

import { pause } from '#base/lib/time/within.ts';
import type { ConnectionModules, Interactive } from '#base/ports/answers.ts';
import type { Clock } from '#base/ports/system.ts';
import { LIMITS } from '#commands/limits.ts';

/** The pause before a failed connection is opened again. It doubles with each failure. */
const PAUSE_MS = { min: 250, max: 10_000 };
/** A connection that has lasted this long starts again with the shortest pause. */
const STABLE_MS = 60_000;
/** A connection counts as down once it has not worked for this long. A quick reconnection is not worth a report. */
const DOWN_AFTER_MS = 3_000;

export interface KeptConnectionModules extends Omit<ConnectionModules, 'onUp'> {
  readonly clock: Clock;
}

export class KeptConnection {
  readonly #modules: KeptConnectionModules;
  readonly #stop = new AbortController();
  readonly #ended: Promise<void>;
  #wasEverUp = false;
  /** The last failure, and the monotonic time of the first failure since the connection was up. */
  #failure: { readonly problem: string; readonly since: number } | null = null;

  constructor(interactive: Interactive, settings: string, modules: KeptConnectionModules) {
    this.#modules = modules;
    this.#ended = this.#keepOpen(interactive, settings);
  }

  /** Returns why the connection is down, null if it is up, and undefined if it is too early to tell. */
  problem(): string | null | undefined {
    if (this.#failure === null) return this.#wasEverUp ? null : undefined;
    const { problem, since } = this.#failure;
    return this.#modules.clock.monotonicMs() - since >= DOWN_AFTER_MS ? problem : undefined;
  }

  /** Resolves once the connection is closed. */
  close(): Promise<void> {
    this.#stop.abort();
    return this.#ended;
  }

  async #keepOpen(interactive: Interactive, settings: string): Promise<void> {
    const { clock, ...provided } = this.#modules;
    const { signal } = this.#stop;
    const onUp = (): void => {
      [this.#wasEverUp, this.#failure] = [true, null];
    };
    let pauseMs = PAUSE_MS.min;
    while (!signal.aborted) {
      const startedAt = clock.monotonicMs();
      const reason = await interactive
        .listen(settings, { ...provided, onUp }, signal)
        .catch((error: unknown) => (error instanceof Error ? error.message : String(error)));
      const now = clock.monotonicMs();
      const problem = reason.slice(0, LIMITS.detail).toWellFormed();
      this.#failure = { problem, since: this.#failure?.since ?? now };
      if (now - startedAt >= STABLE_MS) pauseMs = PAUSE_MS.min;
      await pause(pauseMs, signal, clock).catch(() => undefined);
      pauseMs = Math.min(PAUSE_MS.max, 2 * pauseMs);
    }
  }
}
