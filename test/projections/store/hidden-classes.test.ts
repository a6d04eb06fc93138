/** Rows of one table must share their hidden classes, because a class of its own is larger than a row. */

import { setFlagsFromString } from 'node:v8';
import { runInThisContext } from 'node:vm';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { entries, type Table } from '../../../src/projections/fold/state/store/table.ts';
import { namesOf } from '../../../src/projections/fold/state/tables.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { check, config, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const GROUPS = 120;

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

// It stays on, because V8 parses the function again whenever it compiles it.
setFlagsFromString('--allow-natives-syntax');
const haveSameClass = runInThisContext('(a, b) => %HaveSameMap(a, b)') as (
  a: object,
  b: object,
) => boolean;

/** Adds one object of each hidden class in a value to `found`, under its path. */
function addClasses(value: unknown, path: string, found: Map<string, object[]>): void {
  if (typeof value !== 'object' || value === null) return;
  const known = found.get(path) ?? [];
  if (!known.some((each) => haveSameClass(each, value))) found.set(path, [...known, value]);
  for (const [key, each] of Object.entries(value)) {
    addClasses(each, Array.isArray(value) ? `${path}[]` : `${path}.${key}`, found);
  }
}

test.each([
  ['accepts them', [200]],
  ['is down', [503]],
  ['refuses them', [404]],
])('the rows of a storm share their hidden classes when the receiver %s', (_, statuses) => {
  // given
  const scenario = new Scenario({
    config: config({
      route: route({ by: ['series'] }),
      checks: [check({ series: '*', above: 90 })],
    }),
  }).answers('team/webhook[0]', ...statuses.flatMap((each) => Array<number>(GROUPS).fill(each)));
  // when
  scenario.readings(Object.fromEntries(Array.from({ length: GROUPS }, (__, i) => [`s${i}`, 99])));
  scenario.at('0:30');
  // then
  const found = new Map<string, object[]>();
  for (const name of namesOf('keyed')) {
    for (const [, row] of entries(scenario.state[name] as Table<unknown>))
      addClasses(row, name, found);
  }
  expect(scenario.state.notifications.size).toBe(GROUPS);
  const many = [...found].filter(([, classes]) => classes.length > GROUPS / 5);
  expect(many.map(([path]) => path)).toEqual([]);
});
