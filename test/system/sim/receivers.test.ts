/**
 * Receivers that are down for long, throttle, are slow or answer garbage, while members crash:
 * every notification is sent.
 */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { Coverage } from '../../support/simulator/coverage.ts';
import { RECEIVER_ACTIONS } from '../../support/simulator/schedule.ts';
import { thorough } from '../../support/thorough.ts';
import { runCluster } from './runs.ts';

const coverage = new Coverage();

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test.for(thorough([1, 2, 3], [3]))(
  'every owed notification is sent, and none is dropped: seed %i',
  { timeout: 600_000 },
  async (seed) => {
    const run = await runCluster({
      seed,
      founder: NEWEST_BUILD,
      kinds: [...RECEIVER_ACTIONS, 'kill', 'transfer'],
      actionsPerTenSeconds: 8,
      clientPauseMsMax: thorough(500, 5_000),
    });
    coverage.add(run.coverage);
    expect(run.problem, `${run.problem}\n${run.trace.join('\n')}`).toBeNull();
    expect(run.notifications).toBeGreaterThan(20);
  },
);

test('each trouble came up in those runs', () => {
  const counts = new Map(coverage.entries());
  expect(RECEIVER_ACTIONS.filter((kind) => !counts.has(`fault: ${kind}`))).toEqual([]);
});
