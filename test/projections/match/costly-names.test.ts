/** Names for which thousands of globs have to be followed at once. */

import { expect, it } from 'vitest';
import type { Observe } from '../../../src/commands/input/observe.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { GlobIndex } from '../../../src/projections/fold/state/match/glob-index.ts';
import { parseGlob } from '../../../src/projections/fold/state/match/glob.ts';
import { NODES_PER_ROW, rowsVisited } from '../../../src/projections/fold/state/store/visited.ts';
import { check, config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const NUMBERS = Array.from({ length: 500 }, (_, i) => 100 + i);

it('a name that contains the texts of many globs costs only its length', () => {
  const parsed = NUMBERS.map((i) => parseGlob(`*svc${i}*`));
  const index = new GlobIndex(parsed.flatMap((each) => (each.ok ? [each.glob] : [])));
  const name = NUMBERS.map((i) => `svc${i}`).join('');
  const before = rowsVisited();
  expect(index.matching(name)).toHaveLength(NUMBERS.length);
  expect((rowsVisited() - before) * NODES_PER_ROW).toBeLessThan(5 * name.length);
});

it('the fold pauses between costly names, when it learns them and after a start', () => {
  const checks = NUMBERS.map((i) => check({ name: `C${i}`, series: `*[x${i}]*end` }));
  const scenario = new Scenario({
    config: config({ checks: [...checks, check({ series: '*' })] }),
  });
  const names = Array.from({ length: 10 }, (_, i) => `${'x'.repeat(100)}${i}`);
  let { state } = scenario;
  const pausesOf = (readings: Pick<Observe, 'ids' | 'names'>, value: number): number => {
    const projection = new Projection(state);
    const values = new Float64Array(names.length).fill(value);
    const commands = [{ kind: 'observe', source: 'carbon', ...readings, values } as const];
    const before = rowsVisited();
    const works = Array.from(
      projection.foldInterruptibly(9, { at: scenario.now, commands }),
      rowsVisited,
    );
    ({ state } = projection);
    return works.filter((work, i) => work - (works[i - 1] ?? before) > 1_000).length;
  };
  expect(pausesOf({ names, ids: Int32Array.from(names, (_, i) => -1 - i) }, 0)).toBe(10);
  expect(pausesOf({ names: [], ids: Int32Array.from(names, (_, i) => i) }, 99)).toBe(10);
  expect(state.alerts.size).toBe(10);
});
