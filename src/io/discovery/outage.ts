/**
 * Logs once when etcd becomes unreachable, and once when it is reachable again, however many activities and attempts
 * are affected.
 */

import type { Clock, Logger } from '../ports/system.ts';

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

/**
 * Returns a function that creates an activity for each caller. etcd counts as unreachable while any activity is
 * failing.
 */
export function outageLog(
  hosts: readonly string[],
  { clock, logger }: OutageModules,
): () => Activity {
  const failing = new Set<Activity>();
  let sinceMs = 0;
  return () => {
    let isEnded = false;
    const activity: Activity = {
      failed: (error) => {
        if (isEnded) return;
        if (failing.size === 0) {
          sinceMs = clock.monotonicMs();
          const effect =
            'the cluster keeps running; new nodes cannot discover it until etcd is reachable';
          logger.warn('etcd unreachable', { urls: hosts, error: problemOf(error), effect });
        }
        failing.add(activity);
      },
      worked: () => {
        if (!failing.delete(activity) || failing.size > 0) return;
        const awayMs = Math.round(clock.monotonicMs() - sinceMs);
        logger.info('etcd reachable again', { urls: hosts, awayMs });
      },
      ended: () => {
        isEnded = true;
        failing.delete(activity);
      },
    };
    return activity;
  };
}

/** Returns an error's message without the codes and timestamps that gRPC adds. */
export function problemOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message
    .replace(/^\d+ [A-Z_]+: /, '')
    .replace(/^No connection established\. Last error: (?:Error: )?/, '')
    .replace(/\.?(?: \(\d{4}-[^)]*\))?\.?(?: Resolution note: ?)?$/, '');
}
