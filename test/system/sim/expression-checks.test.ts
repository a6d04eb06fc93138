/** Expression checks in clusters under random faults: members agree on every row, and no alert comes from a gap. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../../io/replay/null-what-if.ts';
import { expressionCheck, type ExpressionSketch } from '../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { thorough } from '../../support/thorough.ts';
import { CONFIG } from './runs.ts';
import { seedsFrom, testSeeds } from './seeds.ts';

const all = 'servers.*.cpu';

const SKETCHES: readonly ExpressionSketch[] = [
  { name: 'Window', value: 'max(series, 5s)', above: { warning: 50, critical: 90 }, for: '4s' },
  { name: 'Counted', above: 90, for: [1, 2], keepFiringFor: '3s', cooldown: '5s' },
  { name: 'Silent', above: 100, staleAfter: '2s', noData: 'fire', for: '4s' },
  {
    name: 'Share',
    series: { cpu: 'servers.<n>.cpu', all },
    value: 'cpu / avg(all)',
    above: 1,
    for: '4s',
    // The simulated senders have no interval. Without this key, the instances would be young for the whole run.
    staleAfter: '10s',
  },
  { name: 'Any', series: { all }, when: 'max(held(all > 90, 3s))' },
];

/** These checks need reducer version 10. */
const STEP_SKETCHES: readonly ExpressionSketch[] = [
  { name: 'Total', series: { all }, value: 'sum(all)', above: 90, step: '2s', delay: '3s' },
  // The simulated senders are irregular, so steps close with log time too.
  {
    name: 'Few',
    series: { all },
    value: 'count(all)',
    below: 3,
    step: '1s',
    delay: '1s',
    for: '2s',
  },
  { name: 'Spread', series: { all }, value: 'percentile(all, 90)', above: 50, step: '3s' },
  { name: 'Tail', value: 'percentile(series, 95, 10s)', above: 90, delay: '2s' },
  { name: 'Smoothed', series: { all }, value: 'avg(max(all), 6s)', above: 50, step: '2s' },
];

const LAST_BUILD_WITHOUT_STEPS = 9;

const SEEDS = thorough(seedsFrom(1, 40), [2]);

/** Not every run has them all: the simulated heap is tight, so all breaches of a check may end while they are deferred. */
const CONDITIONS = [...SKETCHES, ...STEP_SKETCHES].map(({ name }) => `${name} fired`);

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds(
  'a run keeps the laws, and a what-if without a change repeats its log',
  { seeds: SEEDS, conditions: CONDITIONS },
  async (seed) => {
    const log: LogEntry[] = [];
    const { coverage, problem } = await simulate(
      {
        seed,
        config: {
          ...CONFIG,
          expressionChecks: [...SKETCHES, ...STEP_SKETCHES].map(expressionCheck),
        },
        founder: NEWEST_BUILD,
        members: 3,
        faultyMs: 60_000,
        actionsPerTenSeconds: 1 + (seed % 7),
        clientPauseMsMax: 3_000,
      },
      { digest: nodeDigest, localTimeIn, onCommitted: (entry) => log.push(entry) },
    );

    expect(problem).toBeNull();
    expect(nullWhatIf(log, new Set(['webhook', 'slack'])).differences).toEqual([]);
    return coverage;
  },
);

test.for(SEEDS)('seed %i, through the switch to steps', { timeout: 600_000 }, async (seed) => {
  const { problem } = await simulate(
    {
      seed,
      config: { ...CONFIG, expressionChecks: SKETCHES.map(expressionCheck) },
      founder: LAST_BUILD_WITHOUT_STEPS,
      members: 3,
      faultyMs: thorough(60_000, 20_000),
      actionsPerTenSeconds: 1 + (seed % 7),
      clientPauseMsMax: 3_000,
    },
    { digest: nodeDigest, localTimeIn },
  );

  expect(problem).toBeNull();
});
