/** Which inputs share an entry on the leader of three members. */

import { expect, it } from 'vitest';
import { offerReading } from '../../../../support/simulator/clients.ts';
import { alert, threeMembers } from '../../../../system/sim/cluster-by-hand.ts';
import { CONFIG } from '../../../../system/sim/runs.ts';
import { observed } from '../world.ts';

/** Three members that know the series `a`. `entries` gets the entries that the leader applies from then on. */
async function members() {
  const applied = [];
  const { cluster, hosts } = await threeMembers(
    { seed: 1, config: CONFIG },
    { applied: (host, { batch }) => applied.push({ host, batch }) },
  );
  const offer = (host) => offerReading(host, 'a', 1, (code) => expect.fail(code));
  offer(hosts[0]);
  await cluster.time.run(1_000);
  applied.length = 0;
  const entriesWith = (wanted) =>
    applied
      .filter(({ host }) => host === hosts[0])
      .map(({ batch }) => ({
        ...batch,
        count: batch.commands.filter(({ kind }) => kind === wanted).length,
      }))
      .filter(({ count }) => count > 0);
  return { time: cluster.time, hosts, offer, entriesWith };
}

it('carbon readings that three members pass on at the same moment share one entry', async () => {
  const { time, hosts, offer, entriesWith } = await members();
  for (let period = 0; period < 20; period++) {
    hosts.forEach(offer);
    await time.run(225);
  }
  const counts = entriesWith('observe').map(({ count }) => count);
  expect(counts).toEqual(Array(20).fill(3));
});

const failIfLost = ({ code }) => expect.fail(code);

it.each([
  ['a push', (node) => void node.propose([alert('Down')])],
  ['a poll', (node) => node.offer({ ...observed(node, { a: 1 }), source: 'g' }, failIfLost)],
  ['a new series', (node) => node.offer(observed(node, { b: 1 }), failIfLost)],
])('%s does not wait for the readings of other members', async (_what, send) => {
  const { time, hosts, offer, entriesWith } = await members();
  const { node } = hosts[0].process;
  const sentAt = node.time().at;
  offer(hosts[0]);
  send(node);
  await time.run(100);
  const entries = [...entriesWith('observe'), ...entriesWith('alerts')];
  expect(entries.map(({ at }) => at - sentAt < 5)).not.toContain(false);
  expect(entries.reduce((sum, { count }) => sum + count, 0)).toBe(2);
});
