/**
 * Simulates users who forget a series by hand through any member, even a member that lags, while the series still
 * reports. The laws of alerts and the invariants of the state must hold all the same.
 */

import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { SimulatedCluster } from './cluster.ts';

const PAUSE_MS_MAX = 10_000;

export function forgetSeriesNowAndThen(
  cluster: SimulatedCluster,
  seed: number,
  untilMs: number,
): void {
  const random = new SeededRandom(seed ^ 0xf09);
  const actLater = (): void => void cluster.time.after(1 + random.next() * PAUSE_MS_MAX, act);
  const act = (): void => {
    if (cluster.time.nowMs > untilMs) return;
    actLater();
    const hosts = cluster.living();
    const node = hosts[Math.floor(random.next() * hosts.length)]?.process?.node;
    if (node === undefined) return;
    const subject = `servers.${Math.floor(random.next() * 4)}.cpu`;
    const id = node.seriesId(subject);
    if (id < 0) return;
    const byHand = { subject, generation: node.seriesGeneration(), author: 'cy', actor: null };
    void node.propose([{ kind: 'forgetSeries', ids: Int32Array.of(id), knownUntil: 0, byHand }]);
  };
  actLater();
}
