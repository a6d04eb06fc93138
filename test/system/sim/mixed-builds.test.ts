/** Members of this build in a cluster that stays at reducer version 1. */

import { expect, test } from 'vitest';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { threeMembers } from './cluster-by-hand.ts';
import { CONFIG } from './runs.ts';

test('the memory guard knows the heaps of the other upgraded members', async () => {
  const lines: string[] = [];
  const { cluster, hosts } = await threeMembers(
    { seed: 1, config: CONFIG, founder: 0 },
    { logged: ({ name }, _level, message) => void lines.push(`${name}: ${message}`) },
  );
  const [, full, other] = hosts;
  for (const host of [full, other]) {
    cluster.kill(host);
    cluster.install(host, NEWEST_BUILD);
    await cluster.time.until(cluster.boot(host));
    await cluster.time.run(5_000);
  }

  full.heapPercent = 82;
  await cluster.time.run(10_000);

  expect(other.process?.node.view().state.reducers.version).toBe(1);
  expect(lines).toContainEqual(expect.stringContaining(`${other.name}: memory is short`));
});
