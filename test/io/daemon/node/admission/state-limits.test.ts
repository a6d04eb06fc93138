/** A whole node at the limits of its state, with requests that cross a limit or arrive together. */

import { describe, expect, it } from 'vitest';
import type { StateLimits } from '../../../../../src/commands/config/config.ts';
import { proposeInTurn } from '../../../../../src/io/base/lib/proposals.ts';
import type { LostReadings } from '../../../../../src/io/base/ports/ingest.ts';
import { DEFAULT_STATE_LIMITS } from '../../../../../src/projections/fold/state/state-limits.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { check, config, route } from '../../../../support/scenario-config.ts';
import { configCommand, pushed, silence, START, World } from '../world.ts';

const HOUR = 3_600_000;

async function worldWith(limits: Partial<StateLimits>): Promise<World> {
  const checks = [check({ name: 'High', series: '*', above: 9 })];
  const world = await new World({ config: config({ checks }) }).start();
  await world.propose({
    ...configCommand(world.config),
    limits: { ...DEFAULT_STATE_LIMITS, ...limits },
  });
  return world;
}

const alerts = (...names: readonly string[]) =>
  pushed(START, ...names.map((alertname) => ({ alertname })));

describe('max_alerts', () => {
  it('holds for requests that arrive together, and counts each new alert once', async () => {
    const world = await worldWith({ maxAlerts: 4 });
    await world.propose(alerts('A'));
    const requests = [alerts('A', 'B'), alerts('B', 'C'), alerts('D', 'E'), alerts('F')];
    const answers = await world.time.until(
      Promise.all(requests.map((each) => world.node.propose([each]))),
    );
    expect(answers.map(({ ok }) => ok)).toEqual([true, true, false, false]);
    expect(world.state.alerts.size).toBe(4);
  });

  it('holds for the groups of alerts with several routes, and counts a shared group once', async () => {
    const world = await worldWith({});
    const own = route({ by: ['alertname'], continue: true });
    await world.propose({
      ...configCommand(config({ route: route({ routes: [own, own, own, route({ by: [] })] }) })),
      limits: { ...DEFAULT_STATE_LIMITS, maxAlerts: 10 },
    });
    const requests = [alerts('A', 'B'), alerts('B', 'C'), alerts('D', 'E')];
    const answers = await world.time.until(
      Promise.all(requests.map((each) => world.node.propose([each]))),
    );
    expect(answers.map(({ ok }) => ok)).toEqual([true, true, false]);
    expect([world.state.alerts.size, world.state.groups.size]).toEqual([3, 10]);
  });

  it('refreshes an alert in a later part of a request that begins with new ones', async () => {
    const world = await worldWith({ maxAlerts: 1 });
    await world.propose(alerts('Old'));
    await world.wait('1m');
    const parts = [alerts('A', 'B'), alerts('C'), alerts('Old')];
    const answer = await world.time.until(proposeInTurn(world.node, parts));
    expect([...entries(world.state.alerts)][0]?.[1].updatedAt).toBe(world.node.time().at);
    expect(answer).toMatchObject({ code: 'over-limit', leftOut: 3 });
  });
});

describe('max_silences', () => {
  it('holds for requests that arrive together', async () => {
    const world = await worldWith({ maxSilences: 2 });
    const requests = ['a', 'b', 'c'].map((id) => silence(id, START, START + HOUR, 'a="b"'));
    await world.time.until(Promise.all(requests.map((each) => world.node.propose([each]))));
    expect(world.state.silences.size).toBe(2);
  });

  it('allows an edit in place, but none that adds a silence', async () => {
    const world = await worldWith({ maxSilences: 1 });
    const { at } = world.node.time();
    await world.propose(silence('a', at, at + HOUR, 'a="b"'));
    const edit = (matcher: string) =>
      world.propose({ ...silence('b', at, at + 2 * HOUR, matcher), id: 'a' });
    expect(await edit('a="b"')).toMatchObject({ ok: true });
    expect(await edit('a="c"')).toMatchObject({ code: 'over-limit' });
    expect(world.state.silences.size).toBe(1);
  });
});

describe('max_series', () => {
  it('judges the known series of a request that also has a new one', async () => {
    const world = await worldWith({ maxSeries: 1 });
    await world.reading('a', 1);
    const answer = await world.propose(world.observe({ a: 10, b: 10 }));
    expect(world.state.alerts.size).toBe(1);
    expect(answer).toMatchObject({ code: 'over-limit', leftOut: 1 });
  });

  it('reports the readings that were already waiting when it was reached', async () => {
    const world = await worldWith({ maxSeries: 1 });
    const lost: LostReadings[] = [];
    world.node.offer(world.observe({ a: 1, b: 1, c: 1 }), (each) => lost.push(each));
    const answer = await world.propose(world.observe({ a: 1, d: 1 }));
    expect(lost).toMatchObject([{ code: 'over-limit', count: 2 }]);
    expect(answer).toMatchObject({ code: 'over-limit', leftOut: 1 });
  });
});

it('new names that wait are dropped when memory gets short', async () => {
  const world = await worldWith({});
  world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? 500 : 0) });
  const values = Object.fromEntries(Array.from({ length: 5_000 }, (_, i) => [`n${i}`, 1]));
  let lost = 0;
  world.node.offer(
    world.observe(values),
    ({ code, count }) => (lost += code === 'memory' ? count : 0),
  );
  world.heapPercent = 80;
  await world.wait('10s');
  expect(lost).toBeGreaterThan(2_500);
  expect(world.state.facts.seriesCount).toBe(5_000 - lost);
});
