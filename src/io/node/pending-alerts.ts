/**
 * The alerts that this node has accepted and not yet folded, so that requests that arrive together
 * share the room that `max_alerts` leaves.
 *
 * Promise: far from the limit it only counts; near the limit it looks up each alert once.
 */

import type { PushedAlert } from '../../commands/alerts.ts';
import { fingerprint } from '../../commands/labels.ts';
import type { State } from '../../projections/state.ts';
import { get } from '../../projections/table.ts';

type Alerts = readonly PushedAlert[];

export class PendingAlerts {
  /** Of all pending alerts, new or not. */
  #count = 0;
  readonly #unexamined = new Set<Alerts>();
  /** The fingerprints of the new alerts: all of them, and by the list that brought them first. */
  readonly #fresh = new Set<string>();
  readonly #freshOf = new Map<Alerts, readonly string[]>();

  /** The known alerts and as many new ones as fit; pending until the result is released. */
  take(state: State, alerts: Alerts, room: number): Alerts {
    if (this.#count + alerts.length <= room) {
      this.#unexamined.add(alerts);
      this.#count += alerts.length;
      return alerts;
    }
    for (const each of this.#unexamined) {
      this.#freshOf.set(each, this.#reserve(state, each, Infinity).keys);
    }
    this.#unexamined.clear();
    const { keys, taken } = this.#reserve(state, alerts, room);
    this.#freshOf.set(taken, keys);
    this.#count += taken.length;
    return taken;
  }

  release(taken: Alerts): void {
    this.#count -= taken.length;
    this.#unexamined.delete(taken);
    for (const key of this.#freshOf.get(taken) ?? []) this.#fresh.delete(key);
    this.#freshOf.delete(taken);
  }

  #reserve(state: State, alerts: Alerts, room: number) {
    const keys: string[] = [];
    const taken = alerts.filter(({ labels }) => {
      const key = fingerprint(labels);
      if (get(state.alerts, key) !== undefined || this.#fresh.has(key)) return true;
      if (this.#fresh.size >= room) return false;
      this.#fresh.add(key);
      keys.push(key);
      return true;
    });
    return { keys, taken };
  }
}
