/**
 * Reloads the configuration on SIGHUP.
 *
 * A signal gets no answer, so nobody would retry a reload that is refused because the node is not ready. Therefore a
 * signal that arrives during startup, or while the node has no leader, takes effect as soon as possible. Several
 * waiting signals cause one reload.
 */

import { pause } from '#base/lib/time/within.ts';
import type { Clock, Logger } from '#base/ports/system.ts';

const READY_CHECK_MS = 50;

export interface ReloadTargets {
  /**
   * Reloads the files that only this node uses. This does not wait for a leader, because the node may need these files
   * to reach one.
   */
  readonly reloadOwnFiles: () => unknown;
  readonly isReady: () => boolean;
  readonly reloadConfiguration: () => unknown;
}

export interface SignalReloadsModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborted when the daemon ends. */
  readonly signal: AbortSignal;
}

export class SignalReloads {
  readonly #modules: SignalReloadsModules;
  #targets: ReloadTargets | null = null;
  #cameBeforeStart = false;
  #isWaiting = false;

  /** Create this object before the first file is read, because any later signal may announce newer content. */
  constructor(signals: EventTarget, modules: SignalReloadsModules) {
    this.#modules = modules;
    signals.addEventListener('reload', () => this.#reload(), { signal: modules.signal });
  }

  start(targets: ReloadTargets): void {
    this.#targets = targets;
    if (this.#cameBeforeStart) this.#reload();
  }

  #reload(): void {
    const targets = this.#targets;
    if (targets === null) {
      this.#cameBeforeStart = true;
      return;
    }
    targets.reloadOwnFiles();
    if (this.#isWaiting) return;
    if (targets.isReady()) targets.reloadConfiguration();
    else void this.#reloadWhenReady(targets);
  }

  async #reloadWhenReady({ isReady, reloadConfiguration }: ReloadTargets): Promise<void> {
    const { clock, logger, signal } = this.#modules;
    logger.info('the configuration will be reloaded as soon as this node is ready');
    this.#isWaiting = true;
    while (!isReady() && !signal.aborted) {
      await pause(READY_CHECK_MS, signal, clock).catch(() => undefined);
    }
    this.#isWaiting = false;
    if (!signal.aborted) reloadConfiguration();
  }
}
