/** Intakes in clusters under random faults: no confirmed event is lost, and each open alert is notified and ended. */

import { afterAll, beforeAll, expect } from 'vitest';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../../io/replay/null-what-if.ts';
import { thorough } from '../../support/thorough.ts';
import { runIntakes } from './intakes.ts';
import { seedsFrom, testSeeds } from './seeds.ts';

const SEEDS = thorough(seedsFrom(1, 30), [1, 2, 3]);
const CONDITIONS = [
  ...['opened', 'updated', 'raised', 'closed', 'answered', 'not open', 'outdated'].map(
    (effect) => `event: ${effect}`,
  ),
  ...['pushed', 'closed', 'check changed', 'expired', 'replaced'].map(
    (cause) => `alert of an intake resolved: ${cause}`,
  ),
  'alert of an intake deferred: max_alerts',
  'intake of the API removed',
  'intake of the API renamed',
  'intake of the file removed',
  'intake of the file renamed',
];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds(
  'a run keeps the laws of intakes, and a what-if without a change repeats its log',
  { seeds: SEEDS, conditions: CONDITIONS },
  async (seed) => {
    const log: LogEntry[] = [];
    const { coverage, problem } = await runIntakes(seed, { log });
    expect(problem).toBeNull();
    expect(nullWhatIf(log, new Set(['webhook'])).differences).toEqual([]);
    return coverage;
  },
);
