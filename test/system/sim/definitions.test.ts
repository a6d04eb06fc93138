/** Definitions that change through any member under random faults: none is overwritten or lost, and all ends are told. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../../io/replay/null-what-if.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { thorough } from '../../support/thorough.ts';
import { CONFIG } from './runs.ts';

const SEEDS = thorough(
  Array.from({ length: 20 }, (_, i) => i + 1),
  [3],
);
const CONDITIONS = ['created', 'changed', 'deleted', 'refused'].map((each) => `definition ${each}`);

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test.for(SEEDS)(
  'seed %i, and a what-if without a change over its log',
  { timeout: 600_000 },
  async (seed) => {
    const log: LogEntry[] = [];
    const { coverage, problem } = await simulate(
      {
        seed,
        config: CONFIG,
        hasEditors: true,
        founder: NEWEST_BUILD,
        members: 3,
        faultyMs: thorough(60_000, 30_000),
        actionsPerTenSeconds: 1 + (seed % 7),
        clientPauseMsMax: 3_000,
      },
      { digest: nodeDigest, localTimeIn, onCommitted: (entry) => log.push(entry) },
    );

    expect(problem).toBeNull();
    const counts = new Map(coverage.entries());
    expect(CONDITIONS.filter((each) => !counts.has(each))).toEqual([]);
    expect([...counts.keys()].join()).toMatch(/Own\d fired/);
    expect(nullWhatIf(log, new Set(['webhook', 'slack'])).differences).toEqual([]);
  },
);
