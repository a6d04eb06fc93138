/** A request that fills an entry, among small ones that never end. */

import { expect, test } from 'vitest';
import { ENTRY_BYTES } from '../../../src/commands/entry-size.ts';
import { observed } from '../../io/daemon/node/world.ts';
import { config, route } from '../../support/scenario-config.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';

const WEATHER = { delayMsMin: 5, delayMsMax: 5, lossShare: 0, doubledShare: 0 };
const READINGS = 65_536;

async function members() {
  const { cluster, hosts } = await threeMembers({
    seed: 1,
    config: config({ route: route({ by: ['alertname'], wait: '0s' }) }),
  });
  const [leader, follower] = hosts.map(({ process }) => process?.node);
  if (leader === undefined || follower === undefined) throw new Error('a member has ended');
  cluster.network.weather = WEATHER;
  await cluster.time.until(follower.propose([observed(follower, { a: 1 })]));
  const large = Array.from({ length: Math.ceil(ENTRY_BYTES / 12 / READINGS) }, () => ({
    ...observed(leader, {}),
    ids: new Int32Array(READINGS),
    values: new Float64Array(READINGS),
  }));
  return { cluster, follower, large, leader };
}

test('it is sent again after the network has lost it, and later ones follow', async () => {
  const { cluster, follower, large } = await members();
  cluster.network.weather = { ...WEATHER, lossShare: 1 };
  const first = follower.propose(large);
  await cluster.time.run(1);
  cluster.network.weather = WEATHER;
  await cluster.time.run(3_000);

  const answers = await cluster.time.until(Promise.all([first, follower.propose([alert('Down')])]));

  expect(answers).toMatchObject([{ ok: true }, { ok: true }]);
});

test('that of a follower is appended while the leader gets readings during each commit', async () => {
  const { cluster, follower, large, leader } = await members();
  const answers: boolean[] = [];

  for (let i = 0; i < 100; i++) {
    leader.offer(observed(leader, { a: i }), () => undefined);
    if (i === 5) void follower.propose(large).then(({ ok }) => answers.push(ok));
    await cluster.time.run(9);
  }

  expect(answers).toEqual([true]);
});
