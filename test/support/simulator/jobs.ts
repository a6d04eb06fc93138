/**
 * Simulates the jobs that ping heartbeats, and checks their laws. Every second job stops halfway through the faults.
 *
 * A law is broken if:
 * - a heartbeat becomes overdue although the cluster has not listened for its whole interval and grace;
 * - nobody is notified of a stopped job;
 * - the heartbeat of a running job stays down.
 */

import type { Heartbeat, Ping } from '../../../src/commands/input/heartbeats.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Listening } from './listening.ts';

/**
 * How long heartbeats may take to settle after the cluster has recovered: a minute of cron, the grace, and the waits of
 * groups and receivers.
 */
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

  /**
   * Sends one ping and schedules the next. A job that will stop never reports a failure, so that only a deadline can
   * raise its alert.
   */
  #run(heartbeat: string, stopsAtMs: number, faultyMs: number): void {
    const { cluster } = this.#modules;
    const { nowMs } = cluster.time;
    if (nowMs > stopsAtMs) return;
    const isTroubled = stopsAtMs === Infinity && nowMs < faultyMs;
    const signal = (isTroubled ? this.#pick(SIGNALS) : undefined) ?? 'success';
    // Derive the run id from the time, so that it consumes no random number.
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

  /** Called once for each entry, when the first node folds it. */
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

  /**
   * Returns the first law that does not hold yet, or null if all hold. With `isEnd`, an alert may still be deferred,
   * because the simulated heaps keep capacity scarce.
   */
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

/**
 * Whether a recorded alert has this name. Receivers record an alert as its name, followed by any other labels in
 * parentheses.
 */
function isOf(alert: string, name: string): boolean {
  return alert === name || alert.startsWith(`${name}(`);
}
