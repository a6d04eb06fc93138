/** A leader folds what it has encoded, and followers fold what they decode: the two must be equal for every text. */

import { expect, test } from 'vitest';
import { config } from '../../support/scenario-config.ts';
import { threeMembers } from './cluster-by-hand.ts';

/** What a script pushes that has read a file from Windows. */
const MARKED = `\uFEFF${'a'.repeat(100)}`;

test.each([
  ['value', ['alertname', MARKED]],
  ['name', ['alertname', 'Down', MARKED, 'x']],
])('the %s of a label begins with U+FEFF: all members have the same alert', async (_, labels) => {
  const { cluster, hosts } = await threeMembers({ seed: 1, config: config({}) });
  const alert = { labels, annotations: [], startsAt: 0, endsAt: 0, generatorUrl: '' };

  void hosts[0].process?.node.propose([{ kind: 'alerts', source: 'script', alerts: [alert] }]);
  await cluster.time.run(1_000);

  const [first, ...others] = hosts.map(({ process }) => process?.node.view().state.alerts);
  expect(first?.size).toBe(1);
  expect(others).toEqual([first, first]);
});
