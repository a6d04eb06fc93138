/** A refresh folds as the push that it stands for, and the copies that a leader leaves out would have changed nothing. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { PushAlerts, PushedAlert, RefreshAlerts } from '../../../src/commands/input/alerts.ts';
import { fingerprint } from '../../../src/commands/labels.ts';
import {
  COPY_MS,
  EntryPushes,
  type EntryInFlight,
} from '../../../src/io/daemon/node/proposals/copies.ts';
import { encodeBatch } from '../../../src/log/codec.ts';
import {
  isRefreshOf,
  refreshEndOf,
} from '../../../src/projections/fold/alerting/alerts/refreshes.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { expandRefresh } from './expand-refresh.ts';

const START = 1_700_000_000_000;
const LABELS = ['alertname', 'A'];
const KEY = fingerprint(LABELS);
const SEED = 1;

const times = (...ms: readonly number[]): fc.Arbitrary<number> =>
  fc.constantFrom(0, ...ms.map((each) => START + each));
const alerts: fc.Arbitrary<PushedAlert> = fc
  .record({
    labels: fc.constant(LABELS),
    annotations: fc.constantFrom([], [], [], ['summary', 'other']),
    generatorUrl: fc.constantFrom('', '', '', '', 'http://other'),
    startsAt: times(-5_000, -5_000, -1_000, 2_000),
    endsAt: times(-500, 20, 600, 1_500, 60_000, 60_000, 900_000),
  })
  .filter(({ endsAt, startsAt }) => endsAt === 0 || startsAt <= endsAt);
const pauses = fc.constantFrom(0, 1, 1, 700, 2_500, 100_000);
const offsets = fc.constantFrom(0, 0, 0, 0, 3_000);

function push(alert: PushedAlert, offsetMs = 0): PushAlerts {
  return { kind: 'alerts', source: 'p', alerts: [alert], ...(offsetMs === 0 ? {} : { offsetMs }) };
}

function refresh(endsAt: number, offsetMs = 0): RefreshAlerts {
  return { kind: 'refresh', source: 'p', fingerprints: [KEY], ends: [endsAt], offsetMs };
}

function folded(state: State, at: number, commands: readonly Command[]) {
  const projection = new Projection(state);
  const transitions = projection.apply(2, { at, commands });
  return { state: projection.state, transitions };
}

const EMPTY = folded(INITIAL_STATE, START, [{ kind: 'reducers', version: REDUCERS_MAX }]).state;

it('a refresh gives the state and the transitions of the full push, and of its expansion', async () => {
  let refreshes = 0;
  await fc.assert(
    fc.property(fc.array(fc.tuple(pauses, alerts, offsets), { minLength: 4 }), (steps) => {
      let state = EMPTY;
      let at = START;
      for (const [pauseMs, alert, offsetMs] of steps) {
        state = folded(state, (at += pauseMs), []).state;
        const full = folded(state, at, [push(alert, offsetMs)]);
        const row = get(state.alerts, KEY);
        const short = refresh(refreshEndOf(alert), offsetMs);
        expect(folded(state, at, [short])).toEqual(
          folded(state, at, [expandRefresh(state, short)]),
        );
        if (row !== undefined && isRefreshOf(row, alert)) {
          expect(folded(state, at, [short])).toEqual(full);
          refreshes++;
        }
        state = full.state;
      }
    }),
    { seed: SEED, numRuns: 150 },
  );
  expect(refreshes).toBeGreaterThan(30);
});

it('a refresh neither creates nor revives an alert', () => {
  expect(folded(EMPTY, START, [refresh(START + 60_000)]).state).toBe(EMPTY);
  const ended = { labels: LABELS, annotations: [], generatorUrl: '', startsAt: 1, endsAt: 2 };
  const { state } = folded(EMPTY, START, [push(ended)]);
  expect(folded(state, START, [refresh(START + 60_000), refresh(0)]).state).toBe(state);
});

it('a refresh takes nine bytes for each alert of one evaluation', () => {
  const bytesFor = (count: number): number => {
    const fingerprints = Array(count).fill(KEY);
    const ends = Array(count).fill(START);
    return encodeBatch({ at: START, commands: [{ ...refresh(0), fingerprints, ends }] }).length;
  };
  expect(bytesFor(200) - bytesFor(100)).toBe(900);
});

it('an entry without its copies gives the alert that the whole entry gives', async () => {
  const entry = fc.record({
    pauseMs: pauses,
    offsetMs: offsets,
    /** For each request: which alert it pushes, and a low sequence number if the request is repeated or late. */
    requests: fc.array(fc.tuple(fc.nat(1), fc.option(fc.nat(3), { freq: 2 })), { maxLength: 3 }),
    isFolded: fc.boolean(),
    hasGap: fc.constantFrom(false, false, false, true),
  });
  let dropped = 0;
  await fc.assert(
    fc.property(fc.tuple(alerts, alerts), fc.array(entry, { minLength: 3 }), (two, entries) => {
      let state = EMPTY;
      let known = EMPTY;
      let at = START;
      let next = 0;
      let inFlight: EntryInFlight[] = [];
      for (const { hasGap, isFolded, offsetMs, pauseMs, requests } of entries) {
        const gap: Command[] = hasGap ? [{ kind: 'lead', node: 'a', previousAt: at }] : [];
        at += pauseMs + (hasGap ? 1_100 : 0);
        const commands = (stamp: number, first: number): readonly Command[] => [
          ...gap,
          ...requests.flatMap(([which, again], i): Command[] => {
            const sequence = again ?? 2 * (first + i);
            return [
              { kind: 'request', node: 'b', incarnation: 1, sequence, settledBelow: sequence },
              push(two[which] as PushedAlert, stamp),
            ];
          }),
        ];
        const pushes = new EntryPushes(known, { at, offsetMs }, inFlight);
        const kept = pushes.accepted(commands(0, next));
        const all = commands(offsetMs, next);
        next += requests.length;
        dropped += all.length - kept.length;

        const whole = folded(state, at, all);
        const short = folded(state, at, kept);
        expect(short.transitions).toEqual(whole.transitions);
        const [wanted, row] = [whole, short].map((each) => get(each.state.alerts, KEY));
        expect({ ...row, updatedAt: 0 }).toEqual({ ...wanted, updatedAt: 0 });
        expect((wanted?.updatedAt ?? 0) - (row?.updatedAt ?? 0)).toBeLessThanOrEqual(COPY_MS);
        state = short.state;
        if (isFolded) [known, inFlight] = [state, []];
        else inFlight = [...inFlight, { pushes, isAccepted: true }];
      }
    }),
    { seed: SEED, numRuns: 300 },
  );
  expect(dropped).toBeGreaterThan(100);
});
