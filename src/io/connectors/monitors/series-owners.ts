/**
 * Remembers which monitor reported each series first, so that the node can warn when two monitors report the same name.
 * A check would alternate between their values.
 *
 * When too many names are known, all are forgotten. That only delays the warning.
 */

import type { Reading } from './polling.ts';

/** The maximum number of names to remember, which is more than a node is designed to poll. */
const NAMES_MAX = 200_000;

export class SeriesOwners {
  readonly #owners = new Map<string, string>();

  /**
   * Records `monitor` as the owner of the new series in `readings`. Returns the first series that another monitor
   * already owns, or null.
   */
  take(
    monitor: string,
    readings: readonly Reading[],
  ): { readonly monitor: string; readonly series: string } | null {
    let shared: { readonly monitor: string; readonly series: string } | null = null;
    for (const [series] of readings) {
      const owner = this.#owners.get(series);
      if (owner === undefined) {
        if (this.#owners.size >= NAMES_MAX) this.#owners.clear();
        this.#owners.set(series, monitor);
      } else if (owner !== monitor) {
        shared ??= { monitor: owner, series };
      }
    }
    return shared;
  }

  /** Forgets the series of monitors that have stopped. */
  forget(monitors: ReadonlySet<string>): void {
    if (monitors.size === 0) return;
    for (const [series, owner] of this.#owners) {
      if (monitors.has(owner)) this.#owners.delete(series);
    }
  }
}
