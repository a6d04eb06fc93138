/**
 * The law of monitors with `poll_from` in a simulated cluster.
 *
 * Promise: reports a monitor that has no running poller although a leader has served for some seconds and still commits,
 * and a member of a whole cluster that gets no share.
 */

import { membersOf, monitorsOf, needsPollers } from '../../src/projections/monitors/placement.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';

/** The five seconds of the manual, less one for the first poll. */
const UNPOLLED_MS_MAX = 4_000;
/** Entries that a slow disk may commit before the one that the leader proposed in time. */
const LATER_ENTRIES = 3;

interface Unpolled {
  readonly sinceMs: number;
  /** The end of the leader's log when the time was over. */
  lastIndex: number | null;
}

export class PollerLaw {
  readonly #cluster: SimulatedCluster;
  readonly #count: (condition: string) => void;
  /** By term, monitor and its members. */
  #unpolled = new Map<string, Unpolled>();

  constructor(cluster: SimulatedCluster, count: (condition: string) => void) {
    this.#cluster = cluster;
    this.#count = count;
  }

  look(): void {
    const { nowMs } = this.#cluster.time;
    const living = this.#cluster.living();
    const unpolled = new Map<string, Unpolled>();
    for (const { clock, name: leader, process } of living) {
      if (process === null || clock.isFrozen || !process.node.isServing()) continue;
      const { index, state } = process.node.view();
      const { lastIndex, term } = process.node.raftStatus();
      for (const monitor of monitorsOf(state).values()) {
        const members = membersOf(monitor, { leader, pollers: state.facts.pollers });
        if (living.some(({ clock: its, name }) => members.includes(name) && !its.isFrozen))
          continue;
        const key = `${monitor.name} is on [${members.join(' ')}] in term ${term}`;
        if (!this.#unpolled.has(key)) this.#count('monitor without its poller');
        const row = this.#unpolled.get(key) ?? { sinceMs: nowMs, lastIndex: null };
        unpolled.set(key, row);
        if (nowMs - row.sinceMs > UNPOLLED_MS_MAX) row.lastIndex ??= lastIndex;
        if (index <= (row.lastIndex ?? Infinity) + LATER_ENTRIES) continue;
        throw new LawBroken('every monitor has a poller', `${key} since ${row.sinceMs} ms`);
      }
    }
    this.#unpolled = unpolled;
  }

  /** Call when the cluster has been whole for a while. */
  expectAllListed(): void {
    for (const { name, process } of this.#cluster.living()) {
      const state = process?.node.view().state;
      if (state === undefined || !needsPollers(state)) continue;
      if (state.facts.pollers?.voters.includes(name) === true) continue;
      throw new LawBroken('every voter of a whole cluster polls', `${name} is not listed`);
    }
  }
}
