/** The maps of a large entry and of all names are spread over several: they behave as one. */

import { expect, test } from 'vitest';
import { LargeMap } from '../../src/projections/fold/state/store/large-map.ts';
import { NameIndex } from '../../src/projections/fold/state/store/name-index.ts';

const COUNT = 100_000;

test.each<[string, (i: number) => string | number]>([
  ['ids', (i) => (i * 7_919) % 1_000_003],
  ['texts', (i) => `web-${i}`],
])(
  'an entry that writes 100,000 %s reads them back, in the order of their first writes',
  (_, keyOf) => {
    // given
    const written = new LargeMap<string | number, number>();
    const model = new Map<string | number, number | null>();
    // when
    for (const step of [1, 3]) {
      for (let i = COUNT - 1; i >= 0; i -= step) {
        const row = i % 2 === 0 && step > 1 ? null : i * step;
        written.set(keyOf(i), row);
        model.set(keyOf(i), row);
      }
    }
    // then
    expect(JSON.stringify([...written]) === JSON.stringify([...model])).toBe(true);
    expect([...model].filter(([key, row]) => written.get(key) !== row)).toEqual([]);
    expect(written.get(keyOf(COUNT))).toBeUndefined();
  },
);

test('a walk gives the rows as they were when it began, whatever is written meanwhile', () => {
  // given
  const written = new LargeMap<string, number>();
  written.set('b', null);
  written.set('d', 4);
  const walk = written.over(Object.entries({ a: 1, b: 2, c: 3 }));
  // when
  const first = walk.next().value as unknown;
  for (const key of ['c', 'd', 'e']) written.set(key, 0);
  // then
  expect([first, ...walk]).toEqual([['a', 1], undefined, ['c', 3], undefined, ['d', 4]]);
});

test('each of 100,000 names has its id, until it is forgotten', () => {
  // given
  const index = new NameIndex();
  const names = Array.from({ length: COUNT }, (_, i) => `dc.höst${i}.cpu`);
  for (const [id, name] of names.entries()) index.set(name, id);
  // when
  for (const name of names.slice(0, 1_000)) index.delete(name);
  // then
  expect(names.filter((name, id) => index.get(name) !== (id < 1_000 ? undefined : id))).toEqual([]);
});
