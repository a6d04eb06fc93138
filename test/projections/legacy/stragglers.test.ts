/** Under reducer version 9, two equal counters of each host never differ, however hosts come and go and however late one input arrives. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { withPoint } from '../../../src/projections/fold/sources/legacy/points.ts';
import { Stragglers } from '../../../src/projections/fold/sources/legacy/stragglers.ts';
import { emptyPoints } from '../../../src/projections/fold/sources/windows/layout.ts';
import { pointWithoutTime } from '../../../src/projections/fold/sources/windows/point.ts';
import type { Samples } from '../../../src/projections/fold/sources/windows/samples.ts';
import { config, expressionCheck, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const STEPS = 50;
const FLEET = { a: 'hosts.*.a', b: 'hosts.*.b' };

interface Traffic {
  readonly stepMs: number;
  /** Input `b` arrives this many steps late, in batches of `batch` steps, and `gapMs` after the line of `a`. */
  readonly lag: number;
  readonly batch: number;
  readonly gapMs: number;
  /** The first and the last step of each host. */
  readonly hosts: readonly (readonly [number, number])[];
  /** From this step on, `a` of the first host is 500 too high. */
  readonly faultFrom: number;
  readonly lost?: string;
}

const clock = (ms: number): string =>
  `${Math.floor(ms / 60_000)}:${((ms % 60_000) / 1_000).toFixed(3).padStart(6, '0')}`;

function linesOf({ batch, faultFrom, gapMs, hosts, lag, lost, stepMs }: Traffic) {
  const lines = hosts.flatMap(([first, last], host) =>
    Array.from({ length: last - first + 1 }, (_, i) => first + i).flatMap((step) => {
      const line = { step, time: step * stepMs, value: 10_000 + 100 * step };
      const excess = host === 0 && step >= faultFrom ? 500 : 0;
      const bAt = (Math.ceil(step / batch) * batch + lag) * stepMs + gapMs;
      return [
        { ...line, name: `hosts.h${host}.a`, at: line.time + host, value: line.value + excess },
        { ...line, name: `hosts.h${host}.b`, at: bAt + host },
      ];
    }),
  );
  return lines.filter(({ name, step }) => `${name} ${step}` !== lost).sort((x, y) => x.at - y.at);
}

/** `down` is a period in which no node listens, so its lines are lost. */
function eventsOf(sketch: object, traffic: Traffic, down?: readonly [number, number]): string[] {
  const check = expressionCheck({ outside: [-50, 50], staleAfter: '40s', ...sketch });
  const scenario = new Scenario({
    reducers: 9,
    config: config({ route: route({ wait: '0s' }), expressionChecks: [check] }),
  });
  let isRestarted = false;
  for (const { at, name, time, value } of linesOf(traffic)) {
    if (down !== undefined && at > down[0] && !isRestarted) {
      scenario.at(clock(down[0])).dies();
      scenario.at(clock(down[1])).leads('b');
      isRestarted = true;
    }
    if (!isRestarted || at > (down?.[1] ?? 0))
      scenario.at(clock(at)).points([[name, value, clock(time)]]);
  }
  return scenario.timeline('firing', 'resolved').map((line) => line.split(' ')[1] ?? '');
}

const arrival = fc.record({
  stepMs: fc.constantFrom(4_000, 10_000),
  lag: fc.integer({ min: 0, max: 2 }),
  batch: fc.integer({ min: 1, max: 3 }),
  gapMs: fc.constantFrom(1, 100, 1_500),
  faultFrom: fc.constantFrom(Infinity, 14),
});
const expected = ({ faultFrom }: { faultFrom: number }) => (faultFrom < STEPS ? ['firing'] : []);
const runs = { numRuns: thorough(250, 4) };

it('a fleet pages only for a true fault, and only once, while hosts join and leave', async () => {
  const visitor = fc.tuple(fc.integer({ min: 8, max: 20 }), fc.integer({ min: 22, max: 30 }));
  const value = fc.constantFrom('sum(a) - sum(b)', 'sum(max(a, 20s)) - sum(max(b, 20s))');
  await fc.assert(
    fc.property(arrival, fc.array(visitor, { maxLength: 2 }), value, (how, visitors, each) => {
      const traffic = { ...how, hosts: [[1, STEPS], [1, STEPS], ...visitors] as const };
      expect(eventsOf({ series: FLEET, value: each }, traffic)).toEqual(expected(how));
    }),
    runs,
  );
});

it('a pair of series pages only for a true fault when a line is lost', async () => {
  const lost = fc.tuple(fc.constantFrom('a', 'b'), fc.integer({ min: 8, max: 40 }));
  const pair = { series: { a: 'hosts.h0.a', b: 'hosts.h0.b' }, value: 'a - b' };
  await fc.assert(
    fc.property(arrival, lost, (how, [input, step]) => {
      const traffic = { ...how, hosts: [[1, STEPS]] as const, lost: `hosts.h0.${input} ${step}` };
      expect(eventsOf(pair, traffic)).toEqual(expected(how));
    }),
    runs,
  );
});

it('a fleet pages only for a true fault when lines are lost in a restart', async () => {
  await fc.assert(
    fc.property(arrival, fc.integer({ min: 5, max: 200 }), (how, downSeconds) => {
      const traffic = {
        ...how,
        hosts: [
          [1, 2 * STEPS],
          [1, 2 * STEPS],
        ] as const,
      };
      const from = 20 * how.stepMs + 2_000;
      const sketch = { series: FLEET, value: 'sum(a) - sum(b)' };
      expect(eventsOf(sketch, traffic, [from, from + 1_000 * downSeconds + 300])).toEqual(
        expected(how),
      );
    }),
    runs,
  );
});

it('a new check does not page for an input that already lags', async () => {
  await fc.assert(
    fc.property(arrival, (how) => {
      const traffic = { ...how, hosts: [[1, 30]] as const };
      const pair = { series: { a: 'hosts.h0.a', b: 'hosts.h0.b' }, value: 'a - b' };
      expect(eventsOf(pair, traffic, [0, 7.5 * how.stepMs])).toEqual(expected(how));
    }),
    runs,
  );
});

it('does not search the positions of a fleet whose timestamps are all different', () => {
  const heldAtWith = (hosts: number) => {
    const retention = { windows: [], keepMs: 0, isStepped: true };
    const seriesOf = (times: readonly number[]) =>
      times.reduce<Samples>(
        (samples, time) =>
          withPoint(samples, retention, { ...pointWithoutTime(time, time, 1), hasOwnTime: true }),
        emptyPoints([]),
      );
    const stragglers = new Stragglers(31_000, []);
    const ahead = seriesOf([10_000, 20_000, 30_000]);
    stragglers.add(ahead, 0);
    for (let host = 0; host < hosts; host++)
      stragglers.add(seriesOf([10_000 + host, 20_000 + host]), 0);
    return stragglers.heldAt(ahead, { changesAt: Infinity });
  };

  expect([heldAtWith(500), heldAtWith(600)]).toEqual([20_000, Infinity]);
});
