/**
 * Tables and pages compared with a plain map, and the guarantee that equal rows give equal pages.
 */

import { setFlagsFromString } from 'node:v8';
import { runInThisContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  changedPages,
  rowAt,
  rowsOf,
  type PagedTable,
} from '../../../src/projections/fold/state/store/paged-table.ts';
import {
  changedTable,
  emptyTable,
  entries,
  get,
  type Table,
} from '../../../src/projections/fold/state/store/table.ts';

/** `null` removes. */
const change = fc.option(fc.nat(9));
/**
 * Any text except the one name that a plain object cannot have; generated ids and keys are never
 * that name.
 */
const key = fc.oneof(
  fc.constantFrom('a', 'b', 'constructor', 'toString', '7'),
  fc.string().filter((text) => text !== '__proto__'),
);
/** In one page, in the next one, and in another directory. */
const id = fc.oneof(fc.nat(3), fc.constantFrom(1_023, 1_024, 65_535, 65_536, 2_147_483_647));

/** Changes come one for each entry, or all in one entry, with the same result. */
const together = fc.boolean();

function tableOf(
  changes: readonly (readonly [string, number | null])[],
  inOne = true,
): Table<number> {
  if (inOne) return changedTable(emptyTable<number>(), changes);
  return changes.reduce((table, each) => changedTable(table, [each]), emptyTable<number>());
}

function pagesFrom(
  changes: readonly (readonly [number, number | null])[],
  inOne = true,
): PagedTable<number> {
  if (inOne) return changedPages({}, changes);
  return changes.reduce<PagedTable<number>>((pages, each) => changedPages(pages, [each]), {});
}

/** What is left after all changes, by key. */
function leftOf<Key>(changes: readonly (readonly [Key, number | null])[]): Map<Key, number> {
  const left = new Map<Key, number>();
  for (const [name, row] of changes) {
    if (row === null) left.delete(name);
    else left.set(name, row);
  }
  return left;
}

describe('a table', () => {
  it('has the rows of a map, whatever the keys are', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(key, change)), key, together, (changes, other, inOne) => {
        const table = tableOf(changes, inOne);
        const left = leftOf(changes);
        expect(table.size).toBe(left.size);
        expect(new Map(entries(table))).toEqual(left);
        for (const name of [...left.keys(), other]) expect(get(table, name)).toBe(left.get(name));
      }),
    );
  });

  it('is the same table when the same rows were written in another order', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(key, change)), (changes) => {
        const direct = tableOf([...leftOf(changes)].toReversed());
        expect(tableOf(changes)).toEqual(direct);
        expect([...entries(tableOf(changes))]).toEqual([...entries(direct)]);
      }),
    );
  });

  it('is the same object when nothing changes', () => {
    const table = tableOf([['a', 1]]);
    expect(
      changedTable(table, [
        ['a', 1],
        ['b', null],
      ]),
    ).toBe(table);
  });

  it('copies one page and one directory for a write', () => {
    const keys = Array.from({ length: 5_000 }, (_, i) => `alert-${i}`);
    const before = tableOf(keys.map((name) => [name, 1]));
    const after = changedTable(before, [['alert-77', 2]]);
    const copied = Object.entries(after.directories).flatMap(([high, directory]) =>
      Object.entries(directory).filter(
        ([low, page]) => page !== before.directories[Number(high)]?.[Number(low)],
      ),
    );
    expect(copied).toHaveLength(1);
  });
});

describe('pages', () => {
  it('have the rows of a map when a full page gets gaps, and the earlier pages stay as they were', async () => {
    const filling = Array.from({ length: 1_030 }, (_, at) => [at, at] as const);
    const full = pagesFrom(filling);
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(1_040), change)), (changes) => {
        const pages = changedPages(full, changes);
        const left = leftOf([...filling, ...changes]);
        const ids = Array.from({ length: 1_050 }, (_, at) => at);
        expect(ids.filter((at) => rowAt(pages, at) !== left.get(at))).toEqual([]);
      }),
    );
    expect([...rowsOf(full)]).toEqual(filling);
  });

  it('have the rows of a map, in the order of ids', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(id, change)), id, together, (changes, other, inOne) => {
        const pages = pagesFrom(changes, inOne);
        const left = leftOf(changes);
        expect([...rowsOf(pages)]).toEqual([...left].sort(([a], [b]) => a - b));
        for (const at of [...left.keys(), other]) expect(rowAt(pages, at)).toBe(left.get(at));
      }),
    );
  });

  it('are the same object when nothing changes', () => {
    const pages = pagesFrom([[7, 1]]);
    expect(
      changedPages(pages, [
        [7, 1],
        [8, null],
        [70_000, null],
      ]),
    ).toBe(pages);
  });

  it('are the same pages when the same rows were written in another order', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(id, change)), (changes) => {
        expect(pagesFrom(changes)).toEqual(pagesFrom([...leftOf(changes)].toReversed()));
      }),
    );
  });
});

it('has no directory that V8 keeps as a dictionary after most rows have gone', () => {
  // One such object makes every later copy of a directory take a hundred times as long.
  // The flag stays on, because V8 parses the function again whenever it compiles it.
  setFlagsFromString('--allow-natives-syntax');
  const isDictionary = runInThisContext('(object) => %HasDictionaryElements(object)') as (
    object: object,
  ) => boolean;
  expect(isDictionary({ 1_000_000: 1 })).toBe(true);
  const keys = Array.from({ length: 20_000 }, (_, i) => `key ${i}`);
  let table = tableOf(keys.map((name) => [name, 1]));
  for (let i = 0; i < keys.length - 20; i += 20) {
    const gone = keys.slice(i, i + 20).map((name) => [name, null] as const);
    table = changedTable(table, gone);
    const { directories } = table;
    expect([directories, ...Object.values(directories)].filter(isDictionary)).toEqual([]);
  }
});
