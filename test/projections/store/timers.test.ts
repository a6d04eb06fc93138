/** The index of the next due timer, compared with a list that is sorted for each query. */

import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { hashOf, Rewrite } from '../../../src/projections/fold/state/store/table.ts';
import {
  allDue,
  changedTimers,
  changedTimersInterruptibly,
  dueTimers,
  hasDue,
  nextTimer,
  oldestDue,
  type Timer,
  type Timers,
} from '../../../src/projections/fold/state/store/timers.ts';
import { rowsVisited } from '../../../src/projections/fold/state/store/visited.ts';

const key = fc.constantFrom('alert:1', 'alert:2', 'pending:1:7', 'constructor', '12.0', '7');
/** Around the borders of minutes, and far away. */
const at = fc.oneof(fc.nat(200_000), fc.constantFrom(0, 59_999, 60_000, 60_001, 4e14));
const step = fc.record({ set: fc.boolean(), key, at });

it('20,000 alerts end within one minute: an entry does not read those that end later', () => {
  const all = Array.from({ length: 20_000 }, (_, i) => ({ key: `alert:${i}`, at: i, set: true }));
  const timers = changedTimers({}, all);
  const before = rowsVisited();
  expect(runToCompletion(allDue(timers, 9))).toHaveLength(10);
  expect(rowsVisited() - before).toBeLessThan(200);
});

it('answers as a sorted list does, in any order of setting and clearing', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), at, fc.nat(8), (steps, now, countMax) => {
      let timers: Timers = {};
      let list: readonly Timer[] = [];
      for (const { set, key: name, at: time } of steps) {
        timers = changedTimers(timers, [{ set, key: name, at: time }]);
        list = set ? withTimer(list, name, time) : withoutTimer(list, name, time);
        expect(nextTimer(timers)).toBe(Math.min(Infinity, ...list.map((timer) => timer.at)));
      }
      expect(dueTimers(timers, Infinity, Infinity)).toEqual(sorted(list));
      expect(changedTimers({}, steps)).toEqual(timers);
      const due = sorted(list).filter((timer) => timer.at <= now);
      expect(hasDue(changedTimers({}, steps), now)).toBe(due.length > 0);
      expect(runToCompletion(allDue(timers, now))).toEqual(due);
      expect(dueTimers(timers, now, countMax)).toEqual(due.slice(0, countMax));
    }),
  );
});

it('finds the next due timer after many changes at once', async () => {
  const steps = fc.array(step, { maxLength: 12 });
  await fc.assert(
    fc.property(fc.array(steps, { maxLength: 8 }), (entries) => {
      let timers: Timers = {};
      for (const changes of entries) {
        timers = changedTimers(timers, changes);
        const [first] = dueTimers(timers, Infinity, Infinity);
        expect(nextTimer(timers)).toBe(first?.at ?? Infinity);
      }
    }),
  );
});

it('is empty again when everything is cleared', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(key, at)), (pairs) => {
      const all = (set: boolean) => pairs.map(([name, time]) => ({ set, key: name, at: time }));
      const empty = changedTimers(changedTimers({}, all(true)), all(false));
      // Within one minute a key occurs once, so the last of its times counts.
      const left = dueTimers(empty, Infinity, Infinity);
      expect(left).toEqual([]);
      expect(empty).toEqual({});
    }),
  );
});

/** One key occurs once in each minute: setting it again there moves it. */
function withTimer(list: readonly Timer[], name: string, time: number): readonly Timer[] {
  const minute = Math.floor(time / 60_000);
  const others = list.filter(
    (each) => each.key !== name || Math.floor(each.at / 60_000) !== minute,
  );
  return [...others, { key: name, at: time }];
}

function withoutTimer(list: readonly Timer[], name: string, time: number): readonly Timer[] {
  return list.filter((each) => each.key !== name || each.at !== time);
}

function sorted(list: readonly Timer[]): readonly Timer[] {
  return list.toSorted((a, b) => a.at - b.at || (a.key < b.key ? -1 : 1));
}

it('a backlog within one minute is taken from its beginning', () => {
  const changes = Array.from({ length: 5_000 }, (_, i) => ({ key: `k${i}`, at: 1 + i, set: true }));
  const timers = changedTimers({}, changes);
  expect(Math.max(...oldestDue(timers, 6_000, 200).map(({ at }) => at))).toBeLessThan(300);
  expect(oldestDue(timers, 100, 200)).toHaveLength(100);
  expect(oldestDue({}, 100, 200)).toEqual([]);
});

it('many changes in steps have the same result, and only one step copies each page', () => {
  const changes = Array.from({ length: 10_000 }, (_, i) => ({
    key: `track:1:${i % 8_000}`,
    at: 1_000,
    set: i < 9_000,
  }));
  const expected = changedTimers({}, changes);
  const change = vi.spyOn(Rewrite.prototype, 'change');
  const timers = runToCompletion(changedTimersInterruptibly({}, changes));
  const { calls, contexts } = change.mock;
  const stepOfPage = new Map(calls.map(([name], i) => [hashOf(name), contexts[i]]));
  const again = calls.filter(([name], i) => stepOfPage.get(hashOf(name)) !== contexts[i]);
  change.mockRestore();
  expect(again).toHaveLength(0);
  expect(timers).toEqual(expected);
});
