/** Every table of the registry is stored in snapshots; and rows change by recipes. */

import { describe, expect, it, test } from 'vitest';
import { NEW_RULES } from '../../src/projections/fold/state/fold-rules.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import { RELEASED_RULES } from '../../src/projections/fold/state/released-rules.ts';
import { IdSet } from '../../src/projections/fold/state/store/id-set.ts';
import { runToCompletion } from '../../src/projections/fold/state/store/interruptible.ts';
import { NameIndex } from '../../src/projections/fold/state/store/name-index.ts';
import { rowsOfPage } from '../../src/projections/fold/state/store/page-rows.ts';
import { changedPages } from '../../src/projections/fold/state/store/paged-table.ts';
import { changedTable, emptyTable } from '../../src/projections/fold/state/store/table.ts';
import { changedTimers } from '../../src/projections/fold/state/store/timers.ts';
import { TABLES, type State, type TableName } from '../../src/projections/fold/state/tables.ts';
import { pagesOf } from '../../src/projections/fold/state/tables/snapshot-pages.ts';
import { Transaction } from '../../src/projections/fold/state/transaction.ts';
import { reloaded } from '../support/scenario-fold.ts';

test('no fold rule takes the name of a released rule', () => {
  expect(Object.keys(NEW_RULES).filter((name) => name in RELEASED_RULES)).toEqual([]);
});

const ROW = { text: 'a', number: 1, list: [null, true], alerts: ['f1', 'f2'] };
const BREACHES = [
  { checkId: 2, since: 1, value: 0.5, firesAt: 0 },
  { checkId: 10, since: 1, value: 9, firesAt: 7, gapsMs: 3 },
];
/** The rows of the tables that convert their rows when they are restored. */
const OWN_ROWS: Partial<Record<TableName, object>> = {
  breaches: BREACHES,
  tracks: [{ checkId: 2, input: 0, samples: [1, 0.5], instance: 'a key' }],
};

/** A table with one row; the row need not be valid for its reducers. */
function withOneRow(name: TableName): object {
  switch (TABLES[name].layout) {
    case 'whole':
      return { ...ROW, version: 2 };
    case 'keyed':
      return changedTable(emptyTable<object>(), [['a key', ROW]]);
    case 'numbered':
      return changedPages<object>({}, [[70_000, OWN_ROWS[name] ?? ROW]]);
    case 'timers':
      return changedTimers({}, [{ key: 'a key', at: 1_900_000_000_000, set: true }]);
  }
}

describe.each(Object.keys(TABLES) as TableName[])('the table %s', (name) => {
  const state = { ...INITIAL_STATE, [name]: withOneRow(name) } as State;

  it('is restored from a snapshot with its row', () => {
    expect(reloaded(state)).toEqual(state);
  });

  it('shows its row to tools', () => {
    const rows = [...pagesOf(state)].flatMap(({ path, page }) => [...rowsOfPage(path, page)]);
    expect(rows.filter(({ table }) => table === name)).not.toEqual([]);
  });
});

describe('a recipe', () => {
  const member = {
    name: 'n1',
    peer: '127.0.0.1:1',
    http: '127.0.0.1:2',
    version: '1',
    reducersMax: 4,
    configHash: '',
    since: 1,
    removed: false,
    removedAt: 0,
  };
  const base = {
    ...INITIAL_STATE,
    members: changedTable(emptyTable<typeof member>(), [['node-1', member]]),
  };
  const begin = (): Transaction =>
    new Transaction(
      base,
      { ids: new NameIndex(), watchers: new WeakMap(), withoutBreach: new IdSet() },
      { index: 2, at: 2 },
    );

  test('changes one row, and the same entry reads the change', () => {
    const tx = begin();
    const after = tx.update('members', 'node-1', (row) => {
      row.removed = true;
    });
    expect(after).toEqual({ ...member, removed: true });
    expect(tx.get('members', 'node-1')).toBe(after);
    expect(member.removed).toBe(false);
  });

  test('that changes nothing returns the same object', () => {
    const tx = begin();
    tx.update('members', 'node-1', (row) => {
      row.removed = false;
    });
    expect(runToCompletion(tx.finish())).toBe(base);
  });

  test('that deletes a missing key writes nothing', () => {
    const tx = begin();
    tx.update('members', 'node-1', (row) => void Reflect.deleteProperty(row, 'extra'));
    expect(runToCompletion(tx.finish())).toBe(base);
  });

  test('that sets a missing key to undefined adds the key', () => {
    const after = begin().update('members', 'node-1', (row) => {
      Object.assign(row, { extra: undefined });
    });
    expect(after).toStrictEqual({ ...member, extra: undefined });
  });

  test('for a row that is not there is an error that names the row', () => {
    expect(() => begin().update('members', 'node-2', () => {})).toThrow(
      'members has no row node-2',
    );
  });
});
