/**
 * Which notifications are attempted next: the queue next to the state, compared with the plain
 * definition.
 */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sendLimits } from '../../../src/projections/decisions/next-commands.ts';
import {
  AttemptQueue,
  type DueAttemptsOptions,
} from '../../../src/projections/fold/alerting/notifications/attempt-queue.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import type { Failure, Notification, State } from '../../../src/projections/fold/state/state.ts';
import { changedTable, entries } from '../../../src/projections/fold/state/store/table.ts';
import {
  changedTimers,
  type TimerChange,
} from '../../../src/projections/fold/state/store/timers.ts';
import { notification } from '../../io/connectors/notify/notifications.ts';
import { thorough } from '../../support/thorough.ts';

/** Notifications of which some are owed, others in progress or final. */
interface Change {
  readonly id: string;
  readonly integration: string;
  /** Null for one that is not owed, or no longer owed. */
  readonly at: number | null;
}

/** The state after some changes of one entry, with timers as the reducers set them. */
function changed(state: State, changes: readonly Change[]): State {
  let { notifications } = state;
  const timers: TimerChange[] = [];
  for (const { id, integration, at } of changes) {
    const before = [...entries(notifications)].find(([key]) => key === id)?.[1];
    if (before?.status === 'owed') timers.push({ key: id, at: before.wakeAt, set: false });
    if (at !== null) timers.push({ key: id, at, set: true });
    const row: Notification = {
      ...notification(),
      // The integration of a notification never changes.
      integration: before?.integration ?? integration,
      status: at === null ? 'trying' : 'owed',
      wakeAt: at ?? 0,
      tries: before?.tries ?? 0,
    };
    notifications = changedTable(notifications, [[id, row]]);
  }
  return { ...state, notifications, attemptTimers: changedTimers(state.attemptTimers, timers) };
}

/**
 * The definition: all due notifications in order, each if the limits of its integration and of the
 * node allow it.
 */
function plainly(state: State, now: number, options: DueAttemptsOptions): readonly string[] {
  const { limits, underWay } = options;
  const due = [...entries(state.notifications)]
    .filter(([, row]) => row.status === 'owed' && row.wakeAt <= now)
    .sort(([a, left], [b, right]) => left.wakeAt - right.wakeAt || (a < b ? -1 : 1));
  const busy = (name: string): number => underWay.filter((each) => each === name).length;
  const isIdle = new Set(due.map(([, row]) => row.integration).filter((name) => busy(name) === 0));
  const first = due.filter(([, row]) => isIdle.delete(row.integration));
  const counts = new Map(first.map(([, row]) => [row.integration, 1]));
  let room = limits.total - underWay.length - first.length;
  const taken = new Set(first);
  for (const each of due) {
    const name = each[1].integration;
    const count = busy(name) + (counts.get(name) ?? 0);
    if (taken.has(each) || count >= Math.min(room, limits.perIntegration)) continue;
    taken.add(each);
    counts.set(name, (counts.get(name) ?? 0) + 1);
    room--;
  }
  return due.filter((each) => taken.has(each)).map(([id]) => id);
}

const INTEGRATIONS = ['a/webhook[0]', 'b/webhook[0]', 'constructor/webhook[0]'];
const integration = fc.constantFrom(...INTEGRATIONS);
const at = fc.oneof(fc.nat(9), fc.constantFrom(59_999, 60_000, 120_000));
const change = fc.record({
  id: fc.constantFrom(...Array.from({ length: 12 }, (_, i) => `7.${i}`)),
  integration,
  at: fc.option(at),
});
const limits = fc.record({
  perIntegration: fc.integer({ min: 1, max: 4 }),
  total: fc.integer({ min: 1, max: 6 }),
});

describe('the queue of attempts', () => {
  it('agrees with the state after each entry', async () => {
    const entry = fc.array(change, { maxLength: 8 });
    const underWay = fc.array(integration, { maxLength: 4 });
    await fc.assert(
      fc.property(
        fc.array(entry, { maxLength: 8 }),
        at,
        underWay,
        limits,
        (all, now, busy, max) => {
          const options = { node: 'n1', underWay: busy, limits: max };
          const kept = new AttemptQueue();
          let state = INITIAL_STATE;
          for (const changes of all) {
            state = changed(state, changes);
            const due = kept.update(state).due(state, now, options);
            expect(due.map((attempt) => attempt.notification)).toEqual(
              plainly(state, now, options),
            );
            expect(kept.next(now)).toBe(new AttemptQueue().update(state).next(now));
          }
          // After a change of leaders or an installed snapshot any state may follow any other.
          expect(kept.update(INITIAL_STATE).due(INITIAL_STATE, Infinity, options)).toEqual([]);
        },
      ),
      { numRuns: thorough(400, 120) },
    );
  });

  it('never lets slow receivers block another one, although they use up the common limit', () => {
    const slow = Array.from({ length: 9 }, (_, i) => ({
      id: `1.${i}`,
      integration: 'slow',
      at: 0,
    }));
    const state = changed(INITIAL_STATE, [...slow, { id: '2.0', integration: 'fast', at: 5 }]);
    const options = {
      node: 'n1',
      underWay: ['slow', 'slow'],
      limits: { perIntegration: 4, total: 2 },
    };
    const due = new AttemptQueue().update(state).due(state, 5, options);
    expect(due).toMatchObject([{ notification: '2.0' }]);
  });

  it('leaves places to a receiver that answers, however many others are slow', () => {
    const names = ['slow-1', 'slow-2', 'slow-3', 'slow-4', 'slow-5', 'fast'];
    const all = names.flatMap((name, place) =>
      Array.from({ length: 300 }, (_, i) => ({
        id: `${place}.${i}`,
        integration: name,
        at: name === 'fast' ? 1 : 0,
      })),
    );
    const state = changed(INITIAL_STATE, all);
    const queue = new AttemptQueue().update(state);
    const begun = (underWay: readonly string[], now: number): readonly string[] =>
      queue
        .due(state, now, { node: 'n1', underWay, limits: sendLimits() })
        .map(({ notification }) => names[Number(notification.split('.')[0])] ?? '');
    const slow = begun([], 0);
    const together = begun(slow, 1).filter((name) => name === 'fast');
    expect(slow.length).toBeGreaterThan(800);
    expect(together.length).toBeGreaterThan(16);
  });

  const owed = (count: number): readonly Change[] =>
    Array.from({ length: count }, (_, i) => ({ id: `3.${i}`, integration: 'ill', at: 1_000 }));
  const FAILURE: Failure = {
    since: 1_000,
    count: 20,
    lastResult: 'retry 503',
    lastAt: 9_000,
    isDown: true,
    quietUntil: 0,
  };
  const options = { node: 'n1', underWay: [], limits: { perIntegration: 64, total: 128 } };

  function withFailure(count: number, failure: Partial<Failure>): State {
    const failures = changedTable(INITIAL_STATE.failures, [['ill', { ...FAILURE, ...failure }]]);
    return { ...changed(INITIAL_STATE, owed(count)), failures };
  }

  it('makes no attempt to a receiver during its Retry-After', () => {
    const state = withFailure(2, { count: 1, quietUntil: 60_000 });
    const queue = new AttemptQueue().update(state);
    expect(queue.due(state, 59_999, options)).toEqual([]);
    expect(queue.next(9_000)).toBe(60_000);
    expect(queue.due(state, 60_000, options)).toHaveLength(2);
  });

  it('attempts one of many notifications to a receiver that is down, after a pause as long as it has been down', () => {
    const state = withFailure(1_000, {});
    const queue = new AttemptQueue().update(state);
    expect(queue.due(state, 16_999, options)).toEqual([]);
    expect(queue.next(9_000)).toBe(17_000);
    expect(queue.due(state, 17_000, options)).toHaveLength(1);
    expect(queue.due(state, 17_000, { ...options, underWay: ['ill'] })).toEqual([]);
    const later = queue.update(withFailure(1_000, { lastAt: 900_000 }));
    expect(later.next(900_000)).toBe(930_000);
  });

  it('does not pause for a receiver whose answers cannot be read: it probably takes each notification', () => {
    const lastResult =
      'unknown: example.com may have taken it: it answered what is no HTTP: thanks';
    const state = withFailure(1_000, { lastResult });
    expect(new AttemptQueue().update(state).due(state, 9_000, options)).toHaveLength(64);
  });

  it('attempts a new group before a hundred that have failed, also after ticks have replaced those', () => {
    const rows = (state: State, changeOf: (id: string) => Partial<Notification>): State => {
      const all = [...entries(state.notifications)].map(([id, row]) => {
        return [id, { ...row, group: id.slice('3.'.length), ...changeOf(id) }] as const;
      });
      return { ...state, notifications: changedTable(state.notifications, all) };
    };
    const failed = rows(withFailure(100, {}), () => ({ tries: 1 }));
    const tick = owed(100).flatMap((each, i) => [
      { ...each, at: null },
      { ...each, id: `4.${i}`, at: 10_000 },
    ]);
    const state = rows(
      changed(failed, [...tick, { id: '5.new', integration: 'ill', at: 11_000 }]),
      (id) =>
        id.startsWith('3.')
          ? { status: 'replaced' }
          : { decidedAt: id === '5.new' ? 11_000 : 10_000 },
    );
    const queue = new AttemptQueue().update(failed).update(state);
    expect(queue.due(state, 17_000, options)).toMatchObject([{ notification: '5.new' }]);
  });

  it('attempts each notification on its own if there are few, or if the receiver rejects them', () => {
    const few = withFailure(64, {});
    expect(new AttemptQueue().update(few).due(few, 9_000, options)).toHaveLength(64);
    const refused = withFailure(99, { isDown: false });
    expect(new AttemptQueue().update(refused).due(refused, 9_000, options)).toHaveLength(64);
  });
});
