/** A leader tells the fold how much room the heap has for alerts of checks. */

import { expect, it } from 'vitest';
import { deferredCount } from '../../../../../src/projections/fold/alerting/alerts/deferrals.ts';
import { check, config, expressionCheck, heartbeat } from '../../../../support/scenario-config.ts';
import { World } from '../world.ts';

/** With a heap that is 10 % full, 500 rows are free. */
async function smallWorld(): Promise<World> {
  const checks = [check({ name: 'High', series: '*', above: 9 })];
  const world = new World({ config: config({ checks }), heapBytes: 1_000_000 });
  world.heapPercent = 10;
  await world.start();
  await world.wait('2s');
  return world;
}

async function breach(world: World, count: number): Promise<void> {
  await world.propose({
    kind: 'observe',
    source: 'carbon',
    names: Array.from({ length: count }, (_, i) => `s${i}`),
    ids: Int32Array.from({ length: count }, (_, i) => -1 - i),
    values: new Float64Array(count).fill(10),
  });
}

it('one entry cannot fill the heap, and alerts take no more than stays free', async () => {
  const world = await smallWorld();
  await breach(world, 1_000);
  expect(world.state.alerts.size).toBe(121);
  world.heapPercent = 40;
  await world.wait('10s');
  expect(world.state.alerts.size).toBeGreaterThan(290);
  expect(world.state.alerts.size).toBeLessThan(300);
  expect(deferredCount(world.state)).toBe(1_000 - world.state.alerts.size);
});

it('alerts wait while the heap is nearly full, also after a restart, with one log line a minute', async () => {
  const world = await smallWorld();
  await breach(world, 1);
  await world.wait('1s');
  world.heapPercent = 79;
  await world.wait('1s');
  await breach(world, 100);
  world.heapPercent = 86;
  await world.wait('90s');
  const lines = world.warnings.filter((line) => line === 'alerts of checks are deferred');
  expect([lines.length, world.state.facts.room]).toEqual([2, 0]);
  const count = deferredCount(world.state);
  await world.kill().start();
  await world.wait('5s');
  expect(deferredCount(world.state)).toBe(count);
  world.heapPercent = 10;
  await world.wait('5s');
  expect([world.state.alerts.size, deferredCount(world.state)]).toEqual([100, 0]);
});

it('a heap that changes little causes no entry', async () => {
  const world = await smallWorld();
  const { index } = world.node.view();
  world.heapPercent = 30;
  await world.wait('1m');
  expect(world.node.view().index).toBe(index);
});

it('the capacity returns for a heartbeat after the last check was removed', async () => {
  const world = await smallWorld();
  world.heapPercent = 86;
  await world.wait('5s');
  expect(world.state.facts.room).toBe(0);
  const model = config({ heartbeats: [heartbeat({ interval: '1s', grace: '1s' })] });
  await world.propose({ kind: 'config', origin: '', source: '', externalUrl: null, config: model });
  await world.wait('5s');
  expect(world.state.alerts.size).toBe(0);
  world.heapPercent = 10;
  await world.wait('15s');
  expect(world.state.alerts.size).toBe(1);
});

it('alerts of expression checks wait too, with a log line, and fire when there is capacity', async () => {
  const expressionChecks = [expressionCheck({ series: '*', value: 'avg(series, 5m)', above: 9 })];
  const world = new World({ config: config({ expressionChecks }), heapBytes: 1_000_000 });
  world.heapPercent = 79;
  await world.start();
  await world.wait('1s');
  await breach(world, 30);
  await world.wait('1s');
  expect(world.state.alerts.size).toBeLessThan(30);
  expect(world.warnings).toContainEqual(expect.stringContaining('no capacity'));
  world.heapPercent = 10;
  await world.wait('12s');
  expect(world.state.alerts.size).toBe(30);
});
