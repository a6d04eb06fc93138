/** The journal's rows of pending alerts take a bounded amount of memory. */

import { expect, it } from 'vitest';
import { WAITING_ROWS_MAX, WaitingRows } from '../../../../src/io/replay/journal/waiting.ts';
import { evaluationOf, ruleMonitors } from '../../../support/rule-groups.ts';
import { check, config } from '../../../support/scenario-config.ts';
import { Scenario } from '../../../support/scenario.ts';

it('follows a limited number of pending alerts, and further ones once there is room', () => {
  const checks = [check({ name: 'High', series: '*', above: 90, for: '1h' })];
  const scenario = new Scenario({ config: config({ checks }), skipsInvariants: true });
  const all = (prefix: string, count: number, value: number) =>
    Array.from({ length: count }, (_, i) => [`${prefix}${i}`, value] as const);
  const waiting = new WaitingRows();
  const scanned = () => [...waiting.scan(scenario.state)].filter((row) => row !== undefined);

  scenario.points(all('a', WAITING_ROWS_MAX, 99)).points(all('b', 5, 99));
  expect(scanned()).toHaveLength(WAITING_ROWS_MAX);
  expect(scanned()).toEqual([]);

  scenario.points(all('a', WAITING_ROWS_MAX, 1));
  scanned();
  expect(waiting.rows.size).toBe(5);
});

it('writes no row when only the value of a pending rule changes', () => {
  const scenario = new Scenario({
    config: config({ monitors: ruleMonitors('15s', { for: '1h' }) }),
  });
  const waiting = new WaitingRows();
  const rowsAfter = (values: Record<string, number>) => {
    scenario.wait('15s').append(...evaluationOf(scenario.state, scenario.now, values));
    return [...waiting.scan(scenario.state)].filter((row) => row !== undefined);
  };

  expect(rowsAfter({ a: 91 })).toMatchObject([[expect.any(String), { value: 91 }]]);
  expect(rowsAfter({ a: 92 })).toEqual([]);
  expect(rowsAfter({})).toEqual([[expect.any(String), null]]);
});
