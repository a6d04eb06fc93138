/** Shards that live, pause, die and retire while the notifying cluster has random faults. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { thorough } from '../../support/thorough.ts';
import { runCluster } from './runs.ts';

const SEEDS = thorough(
  Array.from({ length: 20 }, (_, i) => i + 1),
  [3],
);

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test(
  'only the dead are down, and no alert ends early or is stuck',
  { timeout: 900_000 },
  async () => {
    const met = new Set<string>();
    for (const seed of SEEDS) {
      const { coverage, problem } = await runCluster({
        seed,
        hasSenders: true,
        clientPauseMsMax: thorough(3_000, 20_000),
        founder: NEWEST_BUILD,
      });
      expect({ seed, problem }).toEqual({ seed, problem: null });
      for (const [condition] of coverage.entries()) met.add(condition);
    }
    const wanted = [
      'sender down',
      'sender expired',
      'alert held',
      'alert released',
      'forwarded alert expired',
    ];
    expect(wanted.filter((each) => !met.has(each))).toEqual([]);
  },
);
