/** What a leader forwards and when, on virtual time. */

import { expect, test } from 'vitest';
import type {
  DeliveryResult,
  ForwardedAlert,
  Notifier,
} from '../../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { World } from '../world.ts';

const CPU = "{name: Cpu, series: 'servers.*.cpu', above: 90}";

async function shard({ check = CPU, more = '', route = '' } = {}) {
  const read = readConfig(
    `route: {receiver: up, ${route}}
receivers: [{name: up, forward_configs: [{urls: ['http://127.0.0.1:9']}]}]
checks: [${check}]
${more}`,
    { file: 'c.yml' },
  );
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const target = {
    isUp: true,
    refusal: null as DeliveryResult | null,
    got: [] as (ForwardedAlert & { readonly atMs: number })[],
  };
  const notifier: Notifier = {
    type: 'forward',
    send: () => Promise.reject(new Error('attempts go through the forwarder')),
    probe: () => Promise.resolve(true),
    forward: async (_settings, { alerts, confirm }) => {
      if (!(await confirm()).isFresh() || !target.isUp)
        return { result: 'retry', status: 503, detail: '' };
      if (target.refusal !== null) return target.refusal;
      target.got.push(...alerts.map((alert) => ({ ...alert, atMs: world.time.nowMs })));
      return { result: 'delivered', status: 200, detail: '' };
    },
  };
  const world: World = new World({ config: read.command.config, notifiers: [notifier] });
  await world.start();
  return { world, target, got: target.got };
}

function longestPause(got: readonly { readonly atMs: number }[], untilMs: number): number {
  return Math.max(...got.map(({ atMs }, i) => (got[i + 1]?.atMs ?? untilMs) - atMs));
}

test('an alert and its end go out at once, and refreshes cost no entry of the log', async () => {
  const { got, world } = await shard();
  await world.reading('servers.a.cpu', 95);
  await world.wait('1s');
  expect(got[0]).toMatchObject({ resolved: false, value: 95, livesMs: 240_000 });
  const { lastIndex } = world.node.status();
  await world.wait('4m');
  expect(longestPause(got, world.time.nowMs)).toBeLessThan(61_000);
  expect(world.node.status().lastIndex).toBe(lastIndex);
  await world.reading('servers.a.cpu', 5);
  await world.wait('1s');
  expect(got.at(-1)?.resolved).toBe(true);
  const count = got.length;
  await world.wait('6m');
  expect(got).toHaveLength(count);
  expect(world.state.groups.size).toBe(0);
});

test('an inhibited level is refreshed, also after a restart, at the interval of its route', async () => {
  const { got, world } = await shard({
    route: 'repeat_interval: 2s',
    check: "{name: Cpu, series: 'servers.*.cpu', above: {warning: 80, critical: 90}}",
  });
  await world.reading('servers.a.cpu', 85);
  await world.wait('5s');
  await world.reading('servers.a.cpu', 95);
  await world.wait('5s');
  await world.kill().start();
  await world.wait('20s');
  const warnings = got.filter(({ labels }) => labels.includes('warning'));
  expect(longestPause(warnings, world.time.nowMs)).toBeLessThan(5_000);
  expect(warnings.at(-1)).toMatchObject({ higher: ['critical'], livesMs: 30_000 });
  expect(got.filter(({ resolved }) => resolved)).toEqual([]);
});

test.each([false, true])(
  'a target that was down gets the end and no older push (restart: %s)',
  async (restarts) => {
    const { got, target, world } = await shard();
    target.isUp = false;
    await world.reading('servers.a.cpu', 95);
    await world.wait('20s');
    expect(world.state.failures.size).toBe(1);
    await world.reading('servers.a.cpu', 5);
    if (restarts) await world.kill().start();
    target.isUp = true;
    await world.wait('6s');
    expect(got).toMatchObject([{ resolved: true }]);
    await world.wait('6m');
    expect(got).toHaveLength(1);
  },
);

test.each([
  [{}, 1],
  [{ refusedAlerts: 'all' }, 0],
] as const)('after a 400 with %j an end is repeated %i times', async (cause, count) => {
  const { got, target, world } = await shard();
  await world.reading('servers.a.cpu', 95);
  await world.wait('1s');
  target.refusal = { result: 'rejected', status: 400, detail: '', ...cause };
  await world.reading('servers.a.cpu', 5);
  await world.wait('1s');
  target.refusal = null;
  await world.wait('6s');
  expect(got.filter(({ resolved }) => resolved)).toHaveLength(count);
});

test("a shard's alert lives until another shard could raise it", async () => {
  const { got, world } = await shard({
    check: "{name: Cpu, series: 'servers.*.cpu', above: 90, for: 1m}",
    more: 'shard: {name: a, of: [a]}',
  });
  await world.reading('servers.a.cpu', 95);
  await world.wait('61s');
  expect(got[0]?.livesMs).toBe(300_000);
});

test('all alerts of a large group are sent', async () => {
  const { got, world } = await shard();
  const names = Array.from({ length: 1_200 }, (_, i) => [`servers.h${i}.cpu`, 95] as const);
  await world.propose(world.observe(Object.fromEntries(names)));
  await world.wait('2s');
  expect(new Set(got.map(({ fingerprint }) => fingerprint)).size).toBe(1_200);
});
