/**
 * The numbered invariants of a state. Each scenario and each random history checks all of them after each
 * entry; here each is broken once, and the error names its number.
 */

import { describe, expect, test } from 'vitest';
import type { Group, Notification, State } from '../../src/projections/fold/state/state.ts';
import { changedTable, entries, type Table } from '../../src/projections/fold/state/store/table.ts';
import { checkState } from '../support/invariants/state.ts';
import { check, config, route } from '../support/scenario-config.ts';
import { Scenario } from '../support/scenario.ts';

/** An alert of a check, delivered; one that was pushed, and its receiver is down; a breach that waits. */
function incident(): State {
  const scenario = new Scenario({
    config: config({
      checks: [
        check({ series: 'a.cpu' }),
        check({ name: 'Slow', series: 'b.cpu', for: '1h' }),
        check({ name: 'Gone', series: 'c.cpu', missing: '5m' }),
      ],
      route: route({ wait: '10s' }),
    }),
  });
  scenario.reading('a.cpu', 99).reading('b.cpu', 99).reading('c.cpu', 1).at('0:30');
  scenario.answers('team', 503, 503, 503, 503, 503, 503).push({ alertname: 'Pushed' }).at('0:41');
  return scenario.state;
}

const STATE = incident();

/** The state with one row of a table changed. */
function changed<Row extends object>(
  name: 'alerts' | 'groups' | 'notifications',
  isIt: (row: Row) => boolean,
  change: Partial<Row>,
): State {
  const table = STATE[name] as unknown as Table<Row>;
  const [key, row] = [...entries(table)].find(([, each]) => isIt(each)) ?? [];
  if (key === undefined || row === undefined) throw new Error(`no such row in ${name}`);
  return { ...STATE, [name]: changedTable(table, [[key, { ...row, ...change }]]) };
}

const isDelivered = ({ status }: Notification): boolean => status === 'delivered';
const isOwed = ({ status }: Notification): boolean => status === 'owed';
const any = (): boolean => true;

const BROKEN: readonly (readonly [number, string, State])[] = [
  [1, 'a table has a wrong count', { ...STATE, alerts: { ...STATE.alerts, size: 9 } }],
  [1, 'a directory is empty', { ...STATE, seen: { 7: {} } }],
  [2, 'a series is not counted', { ...STATE, facts: { ...STATE.facts, seriesCount: 2 } }],
  [3, 'a deadline has no timer', { ...STATE, flushTimers: {} }],
  [3, 'a timer belongs to no row', { ...STATE, attemptTimers: STATE.foldTimers }],
  [4, 'an alert names another group', changed('alerts', any, { groups: ['another'] })],
  [
    4,
    'an alert that ended is never removed',
    changed('alerts', any, { resolved: true, wakeAt: 0 }),
  ],
  [5, 'an alert that does not exist is leaving', changed<Group>('groups', any, { leaving: ['f'] })],
  [
    6,
    'an owed notification names another group',
    changed('notifications', isOwed, { group: 'another' }),
  ],
  [6, 'only the row is uncertain', changed('notifications', isOwed, { uncertain: true })],
  [
    7,
    'a rejected notification has a receipt',
    changed('notifications', isDelivered, { status: 'rejected' }),
  ],
  [
    8,
    'a delivered notification was never attempted',
    changed('notifications', isDelivered, { tries: 0 }),
  ],
];

describe('an invariant that does not hold is named by its number', () => {
  test('and all of them hold after the incident', () => {
    expect(() => checkState(STATE)).not.toThrow();
  });

  test.each(BROKEN)('%i: %s', (number, _what, state) => {
    expect(() => checkState(state)).toThrow(`invariant ${number} of the state: `);
  });
});
