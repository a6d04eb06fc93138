/** The schedule of faults comes from the seed: known seeds keep their schedules. */

import { expect, test } from 'vitest';
import { FIRST_ACTIONS, scheduleOf, type ActionKind } from '../../support/simulator/schedule.ts';

const OPTIONS = { seed: 7, lengthMs: 20_000, perTenSeconds: 4 };

function isFirst(kind: ActionKind): boolean {
  return (FIRST_ACTIONS as readonly ActionKind[]).includes(kind);
}

test('the first actions of a seed are those that it had when they were all there were', () => {
  const first = scheduleOf(OPTIONS).filter(({ kind }) => isFirst(kind));
  expect(first.map(({ atMs, kind }) => `${atMs} ${kind}`)).toMatchInlineSnapshot(`
    [
      "198 power cut",
      "1117 slow disk",
      "1374 bad weather",
      "3346 freeze",
      "15038 transfer",
      "15318 power cut",
      "16912 partition",
      "19805 crash at a write",
    ]
  `);
});

test('later actions come behind them, so that the places of the first ones stay', () => {
  const kinds = scheduleOf(OPTIONS).map(({ kind }) => isFirst(kind));
  expect(kinds).toEqual([...Array(8).fill(true), ...Array(10).fill(false)]);
});
