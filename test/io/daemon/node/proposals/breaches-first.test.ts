/** New series in breach among many other new names, on three members. Time is virtual, and each message takes 5 ms. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Observe } from '../../../../../src/commands/input/observe.ts';
import { ProposalQueue } from '../../../../../src/io/daemon/node/proposals/proposals.ts';
import { freezeStates } from '../../../../../src/projections/fold/state/transaction.ts';
import { namesInBreach } from '../../../../../src/projections/views/conditions/first-readings.ts';
import { check, config, expressionCheck } from '../../../../support/scenario-config.ts';
import { alert, threeMembers } from '../../../../system/sim/cluster-by-hand.ts';
import { observed, World } from '../world.ts';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

const BULK = 10_000;

function many(prefix: string, count: number, value: number): Record<string, number> {
  return Object.fromEntries(Array.from({ length: count }, (_, i) => [`${prefix}.n${i}`, value]));
}

function readingsOf(values: Readonly<Record<string, number>>): Observe {
  const names = Object.keys(values);
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  return {
    kind: 'observe',
    source: 'carbon',
    names,
    ids,
    values: Float64Array.from(Object.values(values)),
  };
}

test.each([
  ['the leader', 0],
  ['a follower', 1],
] as const)(
  'on %s, breaches are folded long before the names that came first',
  async (_, member) => {
    const { cluster, hosts } = await threeMembers({
      seed: 1,
      config: config({ checks: [check({ series: 'probe.*', above: 100, for: '1h' })] }),
    });
    cluster.network.weather = { delayMsMin: 5, delayMsMax: 5, lossShare: 0, doubledShare: 0 };
    const node = hosts[member].process!.node;
    const { time } = cluster;
    const offer = (values: Readonly<Record<string, number>>): void =>
      void node.offer(observed(node, values), ({ sample }) => expect.fail(sample));
    const isKnown = (name: string): boolean => node.seriesId(name) >= 0;
    offer(many('a', BULK / 2, 1));
    offer({ ...many('b', BULK / 2, 1), 'probe.second': 1, 'probe.quiet': 1 });
    await time.run(1);

    const beganMs = time.nowMs;
    offer({ ...many('c', 600, 1), 'probe.first': 200, 'probe.last': 1 });
    const posted = node.propose([observed(node, { 'probe.posted': 200 })]);
    const pushedMs = node.propose([alert('Down')]).then(() => time.nowMs - beganMs);
    offer({ 'probe.second': 200 });
    while (!isKnown('probe.first') || !isKnown('probe.posted')) await time.run(1);
    const tookMs = time.nowMs - beganMs;
    while (!isKnown('probe.second')) await time.run(1);
    const wasBulkKnown = isKnown('b.n0');
    const wasQuietKnown = isKnown('probe.last');
    await time.run(2_000);

    expect(tookMs).toBeLessThanOrEqual((await pushedMs) + 2);
    expect([wasBulkKnown, wasQuietKnown]).toEqual([false, false]);
    expect(await posted).toMatchObject({ ok: true });
    expect(['b.n0', 'c.n599', 'probe.last'].filter(isKnown)).toHaveLength(3);
  },
  120_000,
);

test('a breach does not overtake a posted reading of its series', async () => {
  const world = await new World({
    config: config({ checks: [check({ series: 'probe', above: 100, for: '1h' })] }),
  }).start();
  world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? 5 : 0) });
  const { node } = world;
  node.offer(observed(node, many('a', 3_000, 1)), () => undefined);

  for (const probe of [1, 200]) void node.propose([observed(node, { probe })]);
  await world.time.run(2_000);

  expect(world.state.breaches).not.toEqual({});
});

describe('the queue', () => {
  const add = (queue: ProposalQueue, prefix: string, count: number, since: number): boolean => {
    const readings = readingsOf(many(prefix, count, 1));
    if (prefix.startsWith('breach')) queue.prioritize(readings);
    return queue.addOffered({ readings, lost: () => undefined }, since);
  };
  const take = (queue: ProposalQueue): readonly string[] =>
    queue
      .takeInputs(Infinity, { max: 512, mayDefer: false })
      .map(({ offered }) => String(offered?.readings.names[0]?.split('.')[0]));

  test('takes a breach while it is full of other names, and is bounded for breaches too', () => {
    const queue = new ProposalQueue(1024 * 1024);
    while (add(queue, 'quiet', 10, 0));

    let count = 0;
    while (add(queue, 'breach', 10, 1)) count++;

    expect(count).toBeGreaterThan(10);
    expect(count).toBeLessThan(200);
    expect(take(queue).slice(0, 7)).toEqual([...Array<string>(6).fill('breach'), 'quiet']);
  });

  test('lets many breaches take turns with the oldest names', () => {
    const queue = new ProposalQueue();
    const prefixes = ['quiet1', 'quiet2', 'breach1', 'breach2', 'breach3'];
    for (const [since, prefix] of prefixes.entries()) add(queue, prefix, 512, since);

    const order = prefixes.flatMap(() => take(queue));

    expect(order).toEqual(['breach1', 'quiet1', 'breach2', 'quiet2', 'breach3']);
  });
});

test('one reading is tested against plain checks, levels, windows, named inputs and totals', async () => {
  const world = await new World({
    config: config({
      checks: [check({ series: 'plain.*', below: 10 })],
      expressionChecks: [
        expressionCheck({ name: 'A', series: 'level.*', above: { warning: 80, critical: 90 } }),
        expressionCheck({ name: 'B', series: 'window.*', value: 'avg(series, 5m)', above: 80 }),
        expressionCheck({
          name: 'C',
          series: { a: 'a.<host>', b: 'b.<host>' },
          when: 'a > 5 || b > 50',
        }),
        expressionCheck({ name: 'D', series: { all: 'high.*' }, value: 'sum(all)', above: 80 }),
        expressionCheck({ name: 'E', series: { all: 'low.*' }, value: 'sum(all)', below: 80 }),
        expressionCheck({ name: 'F', series: 'rate.*', value: 'rate(series, 5m)', above: 1 }),
      ],
    }),
  }).start();
  const bad = { 'plain.x': 9, 'level.x': 85, 'window.x': 85, 'a.x': 6, 'b.x': 51, 'high.x': 81 };
  const good = { 'plain.y': 10, 'level.y': 80, 'window.y': 1, 'b.y': 6, 'high.y': 1, other: 999 };
  const readings = readingsOf({ ...good, 'low.x': 1, 'rate.x': 999, ...bad });

  const found = [...namesInBreach(world.state, readings)].map((i) => readings.names[i]);

  expect(found).toEqual(Object.keys(bad));
});
