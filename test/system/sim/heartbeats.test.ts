/** Heartbeats in clusters under random faults: no alert comes from a gap, and a job that stops is notified. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../../io/replay/null-what-if.ts';
import { heartbeat } from '../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { thorough } from '../../support/thorough.ts';
import { CONFIG } from './runs.ts';

const heartbeats = [
  heartbeat({ name: 'runs', interval: '3s', grace: '4s' }),
  heartbeat({ name: 'stops', interval: '6s', grace: '4s' }),
  heartbeat({ name: 'cron-runs', cron: '* * * * *', grace: '4s' }),
  heartbeat({ name: 'cron-stops', cron: '* * * * *', grace: '8s' }),
];

const SEEDS = thorough(
  Array.from({ length: 40 }, (_, i) => i + 1),
  [5],
);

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
        config: { ...CONFIG, heartbeats },
        founder: NEWEST_BUILD,
        members: 3,
        faultyMs: thorough(60_000, 30_000),
        actionsPerTenSeconds: 1 + (seed % 7),
        clientPauseMsMax: 10_000,
      },
      { digest: nodeDigest, localTimeIn, onCommitted: (entry) => log.push(entry) },
    );

    expect(problem).toBeNull();
    expect(new Map(coverage.entries()).get('heartbeat late')).toBeGreaterThanOrEqual(2);
    expect(nullWhatIf(log, new Set(['webhook', 'slack'])).differences).toEqual([]);
  },
);
