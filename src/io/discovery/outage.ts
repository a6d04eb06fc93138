/**
 * Logs once when etcd becomes unreachable, and once when it is reachable again, however many activities and attempts
 * are affected.
 */

import type { Clock, Logger } from '../ports/system.ts';
import type { Trouble } from '../ports/troubles.ts';

/** An activity that sends requests to etcd from time to time. */
export interface Activity {
  readonly failed: (error: unknown) => void;
  readonly worked: () => void;
  /** Ends the activity. The results of its running requests are then ignored. */
  readonly ended: () => void;
}

export interface OutageModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** An outage becomes a trouble after this time. A restart of etcd, or an election in etcd, takes less. */
const TROUBLE_AFTER_MS = 10_000;

/** etcd counts as unreachable while any activity is failing. */
export class Outage {
  readonly #hosts: readonly string[];
  readonly #modules: OutageModules;
  /** The latest error of each failing activity. */
  readonly #failing = new Map<Activity, string>();
  /** When the present outage began, on both clocks. */
  #since = { at: 0, atMs: 0 };

  constructor(hosts: readonly string[], modules: OutageModules) {
    this.#hosts = hosts;
    this.#modules = modules;
  }

  activity(): Activity {
    const [{ clock, logger }, failing, urls] = [this.#modules, this.#failing, this.#hosts];
    let isEnded = false;
    const activity: Activity = {
      failed: (error) => {
        if (isEnded) return;
        if (failing.size === 0) {
          this.#since = { at: clock.now(), atMs: clock.monotonicMs() };
          const effect =
            'the cluster keeps running; new nodes cannot discover it until etcd is reachable';
          logger.warn('etcd unreachable', { urls, error: problemOf(error), effect });
        }
        failing.set(activity, problemOf(error));
      },
      worked: () => {
        if (!failing.delete(activity) || failing.size > 0) return;
        const awayMs = Math.round(clock.monotonicMs() - this.#since.atMs);
        logger.info('etcd reachable again', { urls, awayMs });
      },
      ended: () => {
        isEnded = true;
        failing.delete(activity);
      },
    };
    return activity;
  }

  troubles(): readonly Trouble[] {
    const [error] = this.#failing.values();
    const { at: since, atMs } = this.#since;
    if (error === undefined || this.#modules.clock.monotonicMs() - atMs < TROUBLE_AFTER_MS)
      return [];
    return [
      {
        kind: 'etcd-unreachable',
        since,
        problem: `etcd at ${this.#hosts.join(', ')} cannot be reached: ${error}.`,
        consequence: 'Alerting goes on, but new nodes cannot find this member through etcd.',
        remedy: 'Start etcd, repair the network, or correct --etcd.',
      },
    ];
  }
}

/** Returns an error's message without the codes and timestamps that gRPC adds. */
export function problemOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message
    .replace(/^\d+ [A-Z_]+: /, '')
    .replace(/^No connection established\. Last error: (?:Error: )?/, '')
    .replace(/\.?(?: \(\d{4}-[^)]*\))?\.?(?: Resolution note: ?)?$/, '');
}
