/** A what-if without a change reproduces what happened, over logs that simulated clusters under faults leave. */

import { afterAll, beforeAll, expect } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { toLogEntry } from '../../../src/io/daemon/node/consensus/entries.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates, notificationId } from '../../../src/projections/fold/state/transaction.ts';
import { longIt } from '../../support/long.ts';
import { check, config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { thorough } from '../../support/thorough.ts';
import { CONFIG } from '../../system/sim/runs.ts';
import { testSeeds } from '../../system/sim/seeds.ts';
import { nullWhatIf } from './null-what-if.ts';

const SEEDS = [10, ...thorough([11, 17, 20, 30, 39, 44, 47, 60, 68], [])];
const MANY_DECISIONS = 'log with over ten decisions';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds('the log of a run', { seeds: SEEDS, conditions: [MANY_DECISIONS] }, async (seed) => {
  const log: LogEntry[] = [];
  const options = {
    seed,
    config: CONFIG,
    members: 3,
    faultyMs: 15_000,
    actionsPerTenSeconds: 1 + (seed % 7),
    clientPauseMsMax: 1_000,
  };
  const { coverage } = await simulate(options, {
    digest: nodeDigest,
    localTimeIn,
    onCommitted: (entry) => log.push(entry),
  });

  const { decisions, differences } = nullWhatIf(log, new Set(['webhook', 'slack']));

  expect(differences).toEqual([]);
  coverage.count(MANY_DECISIONS, Number(decisions > 10));
  return coverage;
});

longIt('an entry that ends with an attempt, and has more deadlines than it may fold', () => {
  const checks = [check({ series: '*', for: '40s' })];
  const scenario = new Scenario({ config: config({ checks }) }).dies();
  scenario.push({ alertname: 'Down' });
  scenario.readings(Object.fromEntries(Array.from({ length: 36_000 }, (_, i) => [`s${i}`, 99])));
  const flushes = scenario.at('0:30').decisions();
  const notification = notificationId(scenario.log.length + 1, 0);
  scenario.at('0:40').commit(...flushes, { kind: 'attempt', notification, try: 1, node: 'n1' });
  const log = scenario.log.map((data, i) =>
    toLogEntry({ index: i + 1, term: 1, type: 'command', data }),
  );

  expect(scenario.state.alerts.size).toBeLessThan(36_000);
  expect(nullWhatIf(log, new Set(['webhook'])).differences).toEqual([]);
});
