/** A state from a snapshot must fit into the heap in which it was folded. */

import { expect, it } from 'vitest';
import { entries } from '../../src/projections/table.ts';
import { World } from '../node/world.ts';
import { check, config } from '../support/scenario-config.ts';

it('after a start, alerts share their texts with owed notifications and within their check', async () => {
  const checks = [check({ series: '*', annotations: { runbook: 'a long text' } })];
  const world = await new World({ config: config({ checks }) }).start();
  world.receivers.usually('team/webhook[0]', { status: 503 });
  await world.propose(world.observe({ a: 99, b: 99 }));
  await world.push({ alertname: 'Pushed' });
  await world.wait('1m');
  const before = world.state.alerts;
  await world.stop();
  await world.start();

  expect(world.state.alerts).toEqual(before);
  const alerts = [...entries(world.state.alerts)].map(([, alert]) => alert);
  const owed = [...entries(world.state.notifications)].flatMap(([, each]) => each.alerts);
  expect(owed).toHaveLength(3);
  expect(new Set([...alerts, ...owed].map(({ labels }) => labels)).size).toBe(3);
  expect(new Set([...alerts, ...owed].map(({ annotations }) => annotations)).size).toBe(2);
});
