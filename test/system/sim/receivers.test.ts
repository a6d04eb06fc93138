/**
 * Receivers that are down for long, throttle, are slow or answer garbage, while members crash:
 * every notification is sent.
 */

import { afterAll, beforeAll, expect } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { RECEIVER_ACTIONS } from '../../support/simulator/schedule.ts';
import { thorough } from '../../support/thorough.ts';
import { runCluster } from './runs.ts';
import { testSeeds } from './seeds.ts';

const MANY_SENT = 'run with over 20 notifications';
const CONDITIONS = [...RECEIVER_ACTIONS.map((kind) => `fault: ${kind}`), MANY_SENT];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds(
  'every owed notification is sent, and none is dropped',
  { seeds: thorough([1, 2, 3], [3]), conditions: CONDITIONS },
  async (seed) => {
    const run = await runCluster({
      seed,
      founder: NEWEST_BUILD,
      kinds: [...RECEIVER_ACTIONS, 'kill', 'transfer'],
      actionsPerTenSeconds: 8,
      clientPauseMsMax: thorough(500, 5_000),
    });
    expect(run.problem, `${run.problem}\n${run.trace.join('\n')}`).toBeNull();
    run.coverage.count(MANY_SENT, Number(run.notifications > 20));
    return run.coverage;
  },
);
