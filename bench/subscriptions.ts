/**
 * Measures how many pushed alerts one node takes in a second with 1,000 subscriptions of the API, against the same node
 * without subscriptions. Each subscription belongs to one team, and one in ten has a regular expression. One
 * subscription takes a seventh of the alerts. The run fails if the ratio is below 0.9.
 */

import { Cluster } from './cluster/members.ts';
import { inScratch, percentile } from './cluster/process.ts';
import { measurePushes, type PushFigures } from './cluster/pushes.ts';
import { CONFIG } from './push/servers.ts';

const SUBSCRIPTIONS = 1_000;
const RATIO_MIN = 0.9;
/** The two cases take turns, and the median of each counts. */
const ROUNDS = 5;
const REFRESH_MS = 3_000;

function matchersOf(i: number): readonly string[] {
  if (i === 0) return ['team="shop-platform"', 'cluster="prod-0"'];
  const owner = i % 10 === 0 ? `namespace=~"team-${i}-.*"` : `team="team-${i}"`;
  return [owner, 'severity="page"'];
}

function measure(subscriptions: number): Promise<PushFigures> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, CONFIG, [], 1);
    try {
      const { url } = await cluster.leader();
      for (let i = 0; i < subscriptions; i++) {
        const body = JSON.stringify({ matchers: matchersOf(i), receiver: 'nobody' });
        const path = `${url}/tocsin/v1/definitions/subscriptions/team-${i}`;
        const answer = await fetch(path, { method: 'PUT', body });
        const text = await answer.text();
        if (!answer.ok) throw new Error(`a subscription was refused: ${text}`);
      }
      return await measurePushes([url], REFRESH_MS);
    } finally {
      await cluster.stop();
    }
  });
}

const plain: PushFigures[] = [];
const subscribed: PushFigures[] = [];
for (let round = 0; round < ROUNDS; round++) {
  plain.push(await measure(0));
  subscribed.push(await measure(SUBSCRIPTIONS));
}
console.log('ALERTS A SECOND  WITHOUT  WITH     RATIO');
for (const phase of ['fresh', 'refreshed'] as const) {
  const [without = 0, withAll = 0] = [plain, subscribed].map((runs) =>
    percentile(
      runs.map((run) => run[phase]),
      0.5,
    ),
  );
  const ratio = withAll / without;
  const cells = [without, withAll].map((each) => each.toFixed(0).padEnd(9)).join('');
  console.log(`${phase.padEnd(17)}${cells}${ratio.toFixed(2)}`);
  console.log(JSON.stringify({ bench: 'subscriptions', phase, without, with: withAll, ratio }));
  if (ratio < RATIO_MIN) process.exitCode = 1;
}
