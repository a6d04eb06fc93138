/**
 * Which monitor reported a series first, so that the log can warn of two monitors with series of
 * one name: a check would alternate between them.
 *
 * Promise: memory is bounded; names above the limit are forgotten, without another effect.
 */

import type { Reading } from './polling.ts';

/** More series than a node is designed to poll. */
const NAMES_MAX = 200_000;

export class SeriesOwners {
  readonly #owners = new Map<string, string>();

  /**
   * Records the monitor of these readings; returns the first series that another monitor has
   * reported before.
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

  /** The monitors have stopped: releases their series. */
  forget(monitors: ReadonlySet<string>): void {
    if (monitors.size === 0) return;
    for (const [series, owner] of this.#owners) {
      if (monitors.has(owner)) this.#owners.delete(series);
    }
  }
}
