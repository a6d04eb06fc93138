/**
 * Clusters under random faults. Each seed is a whole run; the trace of one is printed by
 * `CHAOS_SEED=n`, more of them are run by `CHAOS_SEEDS=n`.
 */

import { expect, test } from 'vitest';
import { thorough } from '../support/thorough.ts';
import { runChaos } from './chaos.ts';

const COVERED = [
  'elections won',
  'truncations',
  'joint configurations',
  'learners promoted',
  'transfers done',
  'transfers given up',
  'snapshots installed',
  'snapshots resumed',
  'snapshots cancelled',
  'old entries read',
  'disks damaged',
  'damaged members healed',
  'reads by leader',
  'reads by follower',
  'requests accepted',
  'requests rejected',
  'requests indeterminate',
  'crashes',
];

test('no guarantee is broken under faults, and without faults every cluster recovers', () => {
  const only = process.env['CHAOS_SEED'];
  const seeds = Number(process.env['CHAOS_SEEDS'] ?? thorough(60, 25));
  const first = Number(process.env['CHAOS_FROM'] ?? 1);
  const totals = new Map<string, number>();
  if (only !== undefined) {
    // eslint-disable-next-line no-console -- requested to investigate a failure
    runChaos({ seed: Number(only), steps: 4000, onLine: (line) => console.log(line) });
    return;
  }
  for (let seed = first; seed < first + seeds; seed++) {
    for (const [name, count] of runChaos({ seed, steps: 4000 })) {
      totals.set(name, (totals.get(name) ?? 0) + count);
    }
  }
  // eslint-disable-next-line no-console -- requested to run more seeds
  if (process.env['CHAOS_SEEDS'] !== undefined) console.log(Object.fromEntries(totals));
  const never = COVERED.filter((name) => !totals.has(name));
  expect(
    never,
    `rows of the coverage that no seed reached; all were ${JSON.stringify([...totals])}`,
  ).toEqual([]);
});
