/** A state from a snapshot must fit into the heap in which it was folded. */

import { expect, it } from 'vitest';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { collectGarbage } from '../../../support/garbage.ts';
import { check, config, receiver } from '../../../support/scenario-config.ts';
import { World } from '../../daemon/node/world.ts';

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

it.each(['stop', 'kill'] as const)('after a %s, equal labels are in memory once', async (end) => {
  const labels = Object.fromEntries(
    Array.from({ length: 200 }, (_, i) => [`name${i}`, `value${i}`]),
  );
  const world = await new World().start();
  await world.push(...Array.from({ length: 500 }, (_, i) => ({ ...labels, alertname: `A${i}` })));
  await world[end]();
  const before = await collectGarbage();
  await world.start();
  // Measured for each text: 17 bytes if they are shared and 41 if not, give or take 3.
  // V8 holds some garbage while it compiles in the background.
  await expect.poll(async () => ((await collectGarbage()) - before) / (500 * 400)).toBeLessThan(29);
  expect(world.state.alerts.size).toBe(500);
});

it('after a start, the notifications of one large decision share their alerts', async () => {
  const receivers = [receiver('team', true, true)];
  const world = await new World({ config: config({ receivers }) }).start();
  world.receivers.trouble = { status: 503 };
  const text = `\ufeff${'x'.repeat(4_000)}`;
  await world.push(...Array.from({ length: 300 }, (_, i) => ({ alertname: 'A', n: `${i}`, text })));
  await world.wait('31s');
  const owed = () => [...entries(world.state.notifications)].flatMap(([, each]) => each.alerts);
  const before = owed();
  await world.stop();
  await world.start();

  expect(owed()).toEqual(before);
  expect([owed().length, new Set(owed()).size]).toEqual([600, 300]);
});
