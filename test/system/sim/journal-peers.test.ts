/** A new member copies the journal without waiting for other new members. */

import { expect, test } from 'vitest';
import { nodeOf, Turnover } from '../../support/simulator/turnover.ts';

test('a node that was admitted, but has not caught up, is not asked for the journal', async () => {
  const run = new Turnover(1);
  const [first, second] = await run.form(2);
  const slow = run.cluster.addHost('slow');
  await run.cluster.time.until(run.cluster.admit(slow, first));

  const [asking] = await run.arrive(1);

  expect(run.members()).toContain(slow.nodeId);
  const asked = nodeOf(asking).journalPeers().members();
  expect(asked.toSorted()).toEqual([first.nodeId, second.nodeId].toSorted());
});
