/**
 * The jobs of the heartbeats in a simulated cluster, and their laws. Every second job stops in the middle of the faults.
 *
 * Promise: reports a heartbeat that is overdue although nobody listened for its whole time, a stopped job that notifies
 * nobody, and a running job that stays down.
 */

import type { Heartbeat, Ping } from '../../src/commands/heartbeats.ts';
import { get } from '../../src/projections/store/table.ts';
import type { AppliedEntry } from '../../src/io/ports/node.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Listening } from './listening.ts';
import { SeededRandom } from '../../src/io/lib/seeded-random.ts';

/** After the cluster is whole: a minute of cron, the grace, and the waits of groups and receivers. */
export const JOBS_SETTLE_MS = 120_000;
const PAUSE_MS_MAX = 3_000;
const SIGNALS = ['success', 'success', 'success', 'start', 'log', 'fail'] as const;
/** During the faults, the runs of a job overlap. */
const RUN_IDS = ['a', 'b', undefined] as const;

interface JobsModules {
  readonly cluster: SimulatedCluster;
  readonly listening: Listening;
  readonly count: (condition: string) => void;
}

export class Jobs {
  readonly #heartbeats: readonly Heartbeat[];
  readonly #modules: JobsModules;
  readonly #random: SeededRandom;

  constructor(heartbeats: readonly Heartbeat[], seed: number, modules: JobsModules) {
    this.#heartbeats = heartbeats;
    this.#modules = modules;
    this.#random = new SeededRandom(seed ^ 0x10b5);
  }

  start(faultyMs: number): void {
    for (const [i, { name }] of this.#heartbeats.entries()) {
      this.#run(name, stops(i) ? faultyMs / 2 : Infinity, faultyMs);
    }
  }

  /** A job that stops never fails, so that only a deadline can raise its alert. */
  #run(heartbeat: string, stopsAtMs: number, faultyMs: number): void {
    const { cluster } = this.#modules;
    const { nowMs } = cluster.time;
    if (nowMs > stopsAtMs) return;
    const isTroubled = stopsAtMs === Infinity && nowMs < faultyMs;
    const signal = (isTroubled ? this.#pick(SIGNALS) : undefined) ?? 'success';
    // Taken from the time, so that run ids use up no random number of the seed.
    const runId = isTroubled ? RUN_IDS[Math.floor(nowMs) % RUN_IDS.length] : undefined;
    const run = runId === undefined ? {} : { runId };
    const ping: Ping = { kind: 'ping', heartbeat, signal, exitStatus: null, output: '', ...run };
    void this.#pick(cluster.living())?.process?.node.propose([ping]);
    const pauseMs = 1 + this.#random.next() * PAUSE_MS_MAX;
    cluster.time.after(pauseMs, () => this.#run(heartbeat, stopsAtMs, faultyMs));
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }

  /** Called when the first node folds an entry. */
  applied({ transitions }: AppliedEntry): void {
    for (const transition of transitions) {
      if (transition.kind !== 'overdue') continue;
      const heartbeat = this.#heartbeats.find(({ name }) => name === transition.heartbeat);
      const intervalMs = transition.reason === 'late' ? (heartbeat?.intervalMs ?? 0) : 0;
      const since =
        intervalMs > 0 && transition.lastPingAt > 0
          ? transition.lastPingAt
          : transition.dueAt - intervalMs;
      this.#modules.count(`heartbeat ${transition.reason}`);
      this.#modules.listening.expectListened(
        transition.heartbeat,
        since,
        intervalMs + transition.graceMs,
      );
    }
  }

  /** The first law that does not hold yet, or null. At the very end an alert may still lack capacity, which the heaps keep tight. */
  unsettled(isEnd = false): LawBroken | null {
    const { cluster } = this.#modules;
    const state = cluster.living()[0]?.process?.node.view().state;
    for (const [i, { name }] of this.#heartbeats.entries()) {
      const down = state === undefined ? null : (get(state.heartbeats, name)?.down ?? null);
      const isDown = down !== null;
      if (!stops(i)) {
        if (isDown) return new LawBroken('a job that pings is up', name);
        continue;
      }
      if (isEnd && down?.isDeferred === true) continue;
      const last = cluster.receivers.notifications.findLast(
        ({ accepted, firing, resolved }) =>
          accepted && [...firing, ...resolved].some((alert) => isOf(alert, name)),
      );
      if (isDown && last?.firing.some((alert) => isOf(alert, name)) === true) continue;
      return new LawBroken('a job that stops is notified', name);
    }
    return null;
  }
}

function stops(position: number): boolean {
  return position % 2 === 1;
}

/** Receivers record an alert as its name, with any other labels in parentheses. */
function isOf(alert: string, name: string): boolean {
  return alert === name || alert.startsWith(`${name}(`);
}
