/**
 * Checks the laws of monitors with `poll_from` in a simulated cluster.
 *
 * A law is broken if a monitor has no running poller although a leader has served for some seconds and still commits,
 * or if a voter of a recovered cluster is not listed as a poller.
 */

import {
  membersOf,
  monitorsOf,
  needsPollers,
} from '../../../src/projections/fold/state/config/placement.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';

/**
 * How long a monitor may lack a poller: the five seconds that the manual promises, minus one second for the first poll.
 */
const UNPOLLED_MS_MAX = 4_000;
/**
 * The number of further entries that a slow disk may commit before the reassignment that the leader proposed in time.
 */
const LATER_ENTRIES = 3;

interface Unpolled {
  readonly sinceMs: number;
  /** The leader's last log index when `UNPOLLED_MS_MAX` ran out, or null until then. */
  lastIndex: number | null;
}

export class PollerLaw {
  readonly #cluster: SimulatedCluster;
  readonly #count: (condition: string) => void;
  /** The monitors without a running poller. The key consists of the monitor, its assigned members and the term. */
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

  /** Checks that every running member is listed as a poller. Call it a while after the cluster has recovered. */
  expectAllListed(): void {
    for (const { name, process } of this.#cluster.living()) {
      const state = process?.node.view().state;
      if (state === undefined || !needsPollers(state)) continue;
      if (state.facts.pollers?.voters.includes(name) === true) continue;
      throw new LawBroken('every voter of a whole cluster polls', `${name} is not listed`);
    }
  }
}
