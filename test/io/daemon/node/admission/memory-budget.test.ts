/** A node accepts new series only while the heap has room for the breaches of all series. */

import { expect, it } from 'vitest';
import type { Observe } from '../../../../../src/commands/input/observe.ts';
import type { LostReadings } from '../../../../../src/io/base/ports/ingest.ts';
import { neededBytes } from '../../../../../src/io/daemon/node/admission/memory-budget.ts';
import { SHORT_PERCENT } from '../../../../../src/io/daemon/node/admission/memory-pressure.ts';
import { NAMES_PER_ENTRY_MAX } from '../../../../../src/io/daemon/node/proposals/reading-parts.ts';
import { seriesTotal } from '../../../../../src/projections/fold/sources/series/series-ids.ts';
import { breachBytes } from '../../../../../src/projections/fold/state/match/checks.ts';
import { check, config, expressionCheck } from '../../../../support/scenario-config.ts';
import { World } from '../world.ts';

const CHECKS = 20;
const HEAP_BYTES = 10_000_000;
/** In a heap that is 10 % full, breaches may take 45 %, because their entry takes as much again. */
const FITTING = Math.floor((0.45 * HEAP_BYTES) / CHECKS / breachBytes(true) / 100) * 100;

async function smallWorld(): Promise<World> {
  const checks = Array.from({ length: CHECKS }, (_, i) =>
    check({ name: `High${i}`, series: 'web-*', above: 9, for: '1h' }),
  );
  const world = new World({ config: config({ checks }), heapBytes: HEAP_BYTES });
  world.heapPercent = 10;
  await world.start();
  return world.wait('1s');
}

function hundred(world: World, prefix: string, value = 1): Observe {
  const names = Array.from({ length: 100 }, (_, i) => `${prefix}-${i}`);
  return world.observe(Object.fromEntries(names.map((name) => [name, value])));
}

/** The refusal of the first names that do not fit. */
async function fill(world: World, prefix = 'web'): Promise<string> {
  for (let part = 0; part < 30; part++) {
    const result = await world.propose(hundred(world, `${prefix}-${part}`));
    if (!result.ok) return result.message;
  }
  return 'all were accepted';
}

it('watched series are refused with the reason and the remedy, also after a restart, and others are not', async () => {
  const world = await smallWorld();
  expect(await fill(world)).toMatch(/no room for the breaches .*raise --max-old-space-size/);
  expect(seriesTotal(world.state.facts)).toBe(FITTING);
  await world.kill().start();
  expect(await fill(world, 'web-other')).toContain('no room for the breaches');
  expect(seriesTotal(world.state.facts)).toBe(FITTING);
  expect(await fill(world, 'unwatched')).toBe('all were accepted');
  expect((await world.propose(hundred(world, 'web-0', 10))).ok).toBe(true);
});

it.each([
  ['one pattern', 'web-*', 'avg(series, 5m)'],
  ['captures', { load: '<host>' }, 'avg(load, 5m)'],
])(
  'series are refused for the windows of checks with %s, whose alerts have a capacity',
  async (_, series, value) => {
    const expressionChecks = ['A', 'B', 'C', 'D'].map((name) =>
      expressionCheck({ name, series, value, above: 9 }),
    );
    const world = new World({ config: config({ expressionChecks }), heapBytes: HEAP_BYTES });
    world.heapPercent = 10;
    await world.start();
    await world.wait('1s');
    expect(await fill(world)).toContain('no room for the breaches');
    expect(seriesTotal(world.state.facts)).toBeGreaterThan(100);
    expect(seriesTotal(world.state.facts)).toBeLessThan(1_000);
    expect(world.state.facts.room).toBeGreaterThan(0);
  },
);

it('names that wait for their entry have taken their room', async () => {
  const world = await smallWorld();
  const lost: LostReadings[] = [];
  for (let part = 0; part < 30; part++) {
    world.node.offer(hundred(world, `web-${part}`), (each) => lost.push(each));
  }
  await world.wait('5s');
  expect(seriesTotal(world.state.facts)).toBe(FITTING);
  expect(lost.map(({ code }) => code)).toEqual(Array(30 - FITTING / 100).fill('memory'));
});

it('names that wait are refused when the sample has missed the watched ones', async () => {
  const world = await smallWorld();
  for (let part = 0; part < 50; part++) {
    const readings = hundred(world, `web-${part}`);
    const names = readings.names.map((name, i) => (i % 13 === 0 ? `other-${name}` : name));
    world.node.offer({ ...readings, names }, () => undefined);
  }
  await world.wait('5s');
  expect(seriesTotal(world.state.facts)).toBeLessThan(FITTING + 2 * NAMES_PER_ENTRY_MAX);
});

it('breaches count once, while they last and until they are collected', async () => {
  const world = await smallWorld();
  const readAll = async (value: number): Promise<void> => {
    for (let part = 0; part < 6; part++) await world.propose(hundred(world, `web-${part}`, value));
    await world.wait('1s');
  };
  await readAll(10);
  world.heapPercent = 10 + Math.floor((100 * 600 * CHECKS * breachBytes(true)) / HEAP_BYTES);
  await world.wait('1s');
  await readAll(1);
  await fill(world);
  expect(seriesTotal(world.state.facts)).toBe(FITTING);
});

it('series that are forgotten give their room back', async () => {
  const world = await smallWorld();
  await fill(world);
  const ids = Int32Array.from({ length: FITTING }, (_, id) => id);
  await world.propose({ kind: 'forgetSeries', ids, knownUntil: world.clock.now() });
  // The budget counts the series again in the background.
  await world.wait('1s');
  await fill(world, 'web-other');
  expect(seriesTotal(world.state.facts)).toBe(FITTING);
});

it('alerts of checks do not get the room of breaches, and always get some', async () => {
  const world = await smallWorld();
  const room = (): number => world.state.facts.room ?? 0;
  const before = room();
  await fill(world);
  world.heapPercent = 60;
  await world.wait('1s');
  expect(room()).toBeLessThan(before / 6);
  expect(room()).toBeGreaterThan(before / 30);
});

it.each([
  [4, 6],
  [2, 2],
])('a heap of %i GiB has room for 2,000,000 series with %i checks each', (gib, checks) => {
  const heapBytes = gib * 2 ** 30;
  const largest = checks * breachBytes(true);
  const needed = neededBytes({ worst: 2_000_000 * largest, largest }, heapBytes);
  expect(needed + 2_000_000 * 150).toBeLessThan((heapBytes * SHORT_PERCENT) / 100);
});
