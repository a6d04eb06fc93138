/** Intakes in clusters under random faults: no confirmed event is lost, and each open alert is notified and ended. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../../io/replay/null-what-if.ts';
import { thorough } from '../../support/thorough.ts';
import { runIntakes } from './intakes.ts';

const SEEDS = thorough(
  Array.from({ length: 30 }, (_, i) => i + 1),
  [1, 2, 3],
);
const CONDITIONS = [
  ...['opened', 'updated', 'raised', 'closed', 'answered', 'not open', 'outdated'].map(
    (effect) => `event: ${effect}`,
  ),
  ...['pushed', 'closed', 'check changed', 'expired', 'replaced'].map(
    (cause) => `alert of an intake resolved: ${cause}`,
  ),
  'alert of an intake deferred: max_alerts',
  'event before the upgrade is finalized',
  'intake of the API removed',
  'intake of the API renamed',
  'intake of the file removed',
  'intake of the file renamed',
];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test(
  'every run keeps the laws of intakes, and a what-if without a change repeats its log',
  { timeout: 600_000 },
  async () => {
    const reached = new Set<string>();
    for (const seed of SEEDS) {
      const log: LogEntry[] = [];
      const { coverage, problem } = await runIntakes(seed, { log });
      expect(problem, `seed ${seed}`).toBeNull();
      expect(nullWhatIf(log, new Set(['webhook'])).differences, `seed ${seed}`).toEqual([]);
      for (const [condition, count] of coverage.entries()) if (count > 0) reached.add(condition);
    }
    expect(CONDITIONS.filter((each) => !reached.has(each))).toEqual([]);
  },
);
