/** The rules of steps, one by one, with what `explain` says about them. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { evaluationLines } from '../../../src/io/base/lib/text/evaluation-text.ts';
import { Evaluator } from '../../../src/io/service/queries/checks/evaluations.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { rowsVisited } from '../../../src/projections/fold/state/store/visited.ts';
import { instancesOf } from '../../../src/projections/views/conditions/views.ts';
import {
  config,
  expressionCheck,
  route,
  type ExpressionSketch,
} from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

type Values = Readonly<Record<string, number>>;

const PAIR = { series: { p: 'p', c: 'c' }, value: 'p - c', above: 50 };
const FLEET = { x: '*.x' };

const configWith = (sketch: ExpressionSketch) =>
  config({
    route: route({ wait: '0s' }),
    expressionChecks: [expressionCheck({ series: 'a', ...sketch })],
  });

/** A scenario with one check, and times in seconds. */
class Checked {
  readonly scenario: Scenario;
  readonly #start: number;

  constructor(sketch: ExpressionSketch, reducers?: number) {
    this.scenario = new Scenario({ config: configWith(sketch), ...(reducers && { reducers }) });
    this.#start = this.scenario.now;
  }

  at(seconds: number): this {
    this.scenario.until(this.#start + Math.round(1_000 * seconds));
    return this;
  }

  /** Points that arrive now, in one batch. */
  gets(
    points: readonly (readonly [series: string, value: number, stamp: number])[],
    replaces = false,
  ): this {
    this.scenario.points(
      points.map(([name, value, stamp]) => [name, value, this.#start + 1_000 * stamp]),
      { replaces },
    );
    return this;
  }

  /** Points that arrive on time, every `interval` seconds from `first` to `last`. */
  live(
    first: number,
    last: number,
    values: Values | ((time: number) => Values),
    interval = 10,
  ): this {
    for (let time = first; time <= last; time += interval) {
      const now = Object.entries(typeof values === 'function' ? values(time) : values);
      this.at(time).gets(now.map(([name, value]) => [name, value, time]));
    }
    return this;
  }

  get answer() {
    const { now, state } = this.scenario;
    return runToCompletion(new Evaluator(state, now).of([...instancesOf(state)].find(Boolean)!));
  }

  /** Such as `1:00 firing`. */
  get events(): readonly string[] {
    return this.scenario.timeline('firing', 'resolved').map((line) => line.split(' ', 2).join(' '));
  }
}

const counters = (time: number): Values => ({ p: 100 * time + 5, c: 100 * time });

describe('the step', () => {
  it.each([
    ['the interval', PAIR, 30, 30_000],
    ['at most a minute with a window', { value: 'avg(series, 1h)', above: 9 }, 300, 60_000],
    ['never longer than a window', { value: 'avg(series, 20s)', above: 9 }, 30, 20_000],
    ['a minute for gaps over ten minutes', PAIR, 900, 60_000],
    ['the key `step`', { ...PAIR, step: '2m' }, 10, 120_000],
  ])('is %s', (_, sketch, interval, durationMs) => {
    const checked = new Checked(sketch).live(1, 6 * interval, { a: 1, p: 1, c: 1 }, interval);
    expect(checked.answer.step?.durationMs).toBe(durationMs);
  });

  it('that is written closes with its last point, and not with its first', () => {
    const checked = new Checked({ value: 'sum(series, 1m)', below: 6, step: '1m' });
    expect(checked.live(1, 600, { a: 1 }).events).toEqual([]);
    expect(checked.live(601, 700, { a: 0 }).events).toEqual(['10:51 firing']);
  });

  it('survives hosts that sleep for ten seconds between two runs of two seconds', () => {
    const checked = new Checked({ series: FLEET, value: 'count(x)', below: 2 });
    for (let time = 1; time < 1_200; time += 12)
      checked.live(time, time, { 'a.x': 1 }).live(time + 5, time + 5, { 'b.x': 1 });
    expect(checked.events).toEqual([]);
  });

  it('lets each series of an input keep its own interval', () => {
    const checked = new Checked({ series: FLEET, value: 'count(x)', below: 2, for: '5m' });
    checked.live(1, 1_200, (time) => ({ 'a.x': 1, ...(time % 60 === 1 && { 'b.x': 1 }) }));
    expect([checked.answer.value, checked.events]).toEqual([2, []]);
  });
});

describe('a point', () => {
  it('with the stamp of another point counts too, unless a poll brings it', () => {
    const points = [
      ['a', 1, 0],
      ['a', 2, 10],
      ['a', 4, 10],
      ['a', 0, 20],
    ] as const;
    const sum = (replaces: boolean) =>
      new Checked({ value: 'sum(series, 1m)', above: 99 }).at(20).gets(points, replaces).answer
        .value;
    expect([sum(false), sum(true)]).toEqual([7, 5]);
  });

  it('lands in the same step as the other points of its sender, whichever stamp each series began with', () => {
    const checked = new Checked({ ...PAIR, for: '2m' }).live(59, 59, { c: 0 });
    for (let i = 2; i < 20; i++) checked.live(60 * i - (i % 2), 60 * i, counters(60 * i));
    expect([checked.answer.value, checked.events]).toEqual([5, []]);
  });

  it('with a later stamp comes after a point that was moved to the time at which it was due', () => {
    const checked = new Checked({ above: { warning: 5 } })
      .live(0, 0, { a: 1 })
      .live(13, 13, { a: 9 });
    expect(checked.live(14, 14, { a: 1 }).events).toEqual(['0:13 firing', '0:14 resolved']);
  });

  it('that is late changes the newest closed step', () => {
    const checked = new Checked({ value: 'sum(series, 1m)', above: 10 }).live(1, 101, { a: 1 });
    expect(checked.at(103).gets([['a', 9, 85]]).events).toEqual(['1:43 firing']);
  });

  it('counts by the new clock once its sender was set back', () => {
    const checked = new Checked({ value: 'avg(series, 30s)', above: 5 }).live(4_000, 4_100, {
      a: 1,
    });
    for (let time = 4_110; time <= 4_200; time += 10)
      checked.at(time).gets([['a', 9, time - 3_600]]);
    expect(checked.events).toEqual(['1:09:30 firing']);
  });

  it('gives the same value in any batches and any order within the window', async () => {
    const windows = ['avg', 'min', 'max', 'sum', 'count', 'median', 'rate', 'delta'].map(
      (name) => `${name}(a, 10m)`,
    );
    const value = fc.constantFrom(...windows, 'a - b', 'percentile(a, 90, 10m) + sum(b, 30s)');
    const point = fc.record({
      value: fc.integer({ min: 1, max: 50 }),
      order: fc.nat(1_000),
      isLast: fc.boolean(),
    });
    await fc.assert(
      fc.property(
        value,
        fc.array(point, { minLength: 4, maxLength: 80, size: 'max' }),
        (text, all) => {
          const sketch = { series: { a: 'a', b: 'b' }, value: text, above: 1e9, step: '10s' };
          const points = all.slice(all.length % 2).map((each, i) => ({
            ...each,
            sent: [i % 2 === 0 ? 'a' : 'b', each.value, 2 + 10 * (i >> 1)] as const,
          }));
          const ordered = new Checked(sketch);
          const shuffled = new Checked(sketch).at(500);
          for (const { sent } of points) ordered.at(sent[2]).gets([sent]);
          let batch = [];
          for (const [i, { isLast, sent }] of points
            .toSorted((x, y) => x.order - y.order)
            .entries()) {
            batch.push(sent);
            if (isLast || i === points.length - 1)
              [batch] = [[], shuffled.at(500 + i / 10).gets(batch)];
          }
          expect(shuffled.answer.value).toBe(ordered.answer.value);
        },
      ),
      { numRuns: thorough(1_000, 15) },
    );
  });
});

describe('a step closes', () => {
  it('when the last series has reached it, and `explain` names the input for which it waits', () => {
    const checked = new Checked(PAIR).live(10, 60, counters).live(70, 70, { p: 7_500 });
    expect(checked.answer).toMatchObject({ value: 5, step: { waitsFor: ['c'] } });
    expect(checked.answer.text).toContain('the next step waits for points of c');
    expect(checked.at(78).gets([['c', 7_000, 70]]).events).toEqual(['1:18 firing']);
  });

  it('without a silent series after `delay`, and with log time if all series are silent', () => {
    const eventsOf = (rest: Values, keys = {}) => {
      const checked = new Checked({ series: FLEET, value: 'count(x)', below: 2, ...keys });
      return checked.live(0, 100, { 'a.x': 1, 'b.x': 1 }).live(110, 500, rest).events;
    };
    expect(eventsOf({ 'a.x': 1 })).toEqual(['2:15 firing']);
    expect(eventsOf({ 'a.x': 1 }, { delay: '1m' })).toEqual(['3:00 firing']);
    expect(eventsOf({})).toEqual(['6:40 firing']);
    expect(eventsOf({}, { delay: '20s' })).toEqual(['2:30 firing']);
  });

  it('late if all series are silent, and `explain` says until when, and which series have no point', () => {
    const checked = new Checked({ series: FLEET, value: 'sum(x)', below: 1 });
    checked.live(0, 100, { 'a.x': 1, 'b.x': 1 }).live(110, 200, { 'a.x': 1 }).at(260);
    expect(evaluationLines(checked.answer)).toEqual([
      expect.stringMatching(/^step: the 10s before .*00:03:30/),
      expect.stringMatching(/^x: a.x = 1 at \S+$/),
      expect.stringMatching(/^x: b.x = 1 at .*, no point in the step$/),
      'sum(x) = 1',
      expect.stringMatching(/The next step waits until .*00:08:20.*write delay/),
    ]);
  });

  it('only after the next batch of a sender that delivers a minute at a time', () => {
    const checked = new Checked({ series: FLEET, value: 'sum(x)', below: 2 });
    for (let time = 60; time < 1_200; time += 30) {
      const host = time % 60 === 0 ? 'a.x' : 'b.x';
      checked.at(time).gets([50, 40, 30, 20, 10, 0].map((ago) => [host, 1, time - ago]));
    }
    expect([checked.answer.value, checked.events]).toEqual([2, []]);
  });

  it('with both first points of a new host, although they arrive apart', () => {
    const checked = new Checked({
      series: { p: '*.p', c: '*.c' },
      value: 'sum(p) - sum(c)',
      above: 50,
    });
    checked
      .live(0, 100, { 'a.p': 900, 'a.c': 900 })
      .at(101)
      .gets([['b.p', 900, 101]]);
    checked
      .at(103)
      .gets([['b.c', 900, 101]])
      .at(115);
    expect(checked.events).toEqual([]);
  });
});

describe('no point, no value', () => {
  it('unless `stale_after` is written', () => {
    const eventsOf = (keys: object) =>
      new Checked({
        series: { used: 'used', limit: 'limit' },
        value: 'used / limit',
        above: 1,
        ...keys,
      })
        .live(0, 0, { used: 1, limit: 5 })
        .live(10, 1_790, { used: 1 })
        .live(1_800, 1_830, { used: 9 }).events;
    expect([eventsOf({}), eventsOf({ staleAfter: '2h' })]).toEqual([[], ['30:00 firing']]);
  });

  it('and `explain` names the input that lacks its point', () => {
    const checked = new Checked(PAIR).live(10, 60, counters).live(70, 120, { p: 9 });
    expect(checked.answer.state).toBe('no-data');
    expect(checked.answer.text).toMatch(/c has no point in the step that ends at .*00:0[12]:\d0/);
  });

  it.each([
    ['avg(series, 1m)', 'a'],
    ['sum(series, 1m)', 'a'],
    ['sum(x)', { x: 'a*' }],
  ])('so `no_data: fire` fires for %s ten minutes after the last point', (value, series) => {
    const checked = new Checked({ series, value, above: 99, noData: 'fire' }).live(0, 100, {
      a: 1,
    });
    expect(checked.at(1_000).live(1_000, 1_030, { a: 1 }).events).toEqual([
      '11:40 firing',
      expect.stringMatching(/^16:[45]\d resolved/),
    ]);
  });

  it('and a count of series that never came fires after ten minutes', () => {
    expect(new Checked({ series: FLEET, value: 'count(x)', below: 1 }).at(900).events).toEqual([
      '10:00 firing',
    ]);
  });

  it.each([
    ['max(x)', { above: 1 }, ['0:01 firing', '1:00:00 resolved']],
    ['count(x)', { below: 2 }, ['0:30 firing']],
  ])(
    'so the alert of %s ends with its last series, unless it reports their lack',
    (value, threshold, events) => {
      const checked = new Checked({ series: FLEET, value, ...threshold }).live(0, 100, {
        'a.x': 9,
      });
      checked.at(3_600).scenario.forgets('a.x');
      expect(checked.at(7_200).events).toEqual(events);
    },
  );
});

describe('a lost point', () => {
  it('changes nothing, and `explain` says so', () => {
    const checked = new Checked({ value: 'sum(series, 1m)', below: 6 })
      .live(0, 100, { a: 1 })
      .live(120, 140, { a: 1 });
    expect(checked.answer.value).toBe(5);
    expect(checked.answer.text).toContain('lacks a point that was due');
    expect(checked.live(150, 300, { a: 1 }).events).toEqual([]);
  });

  it('changes nothing in a total of rates whose window is one step', () => {
    const checked = new Checked({ series: FLEET, value: 'sum(rate(x, 10s))', below: 1.5 });
    checked.live(0, 300, (time) => ({ 'a.x': time, ...(time !== 200 && { 'b.x': time }) }));
    expect([checked.answer.value, checked.events]).toEqual([2, []]);
  });

  it('changes nothing in a window of 360 points, or in a window over an expression', () => {
    const eventsOf = (sketch: ExpressionSketch) =>
      new Checked(sketch).live(0, 3_700, { 'a.x': 1 }).live(3_900, 7_500, { 'a.x': 1 }).events;
    expect(eventsOf({ series: 'a.x', value: 'sum(series, 1h)', below: 350 })).toEqual([]);
    expect(eventsOf({ series: FLEET, value: 'min(sum(x), 5m)', below: 1 })).toEqual([]);
  });
});

describe('a young instance', () => {
  it.each([
    'sum(series, 10m) < 10',
    '10 > count(series, 10m)',
    '!(default(sum(series, 10m), 0) * 2 >= 20)',
  ])('does not fire for `%s` before its window is full', (when) => {
    expect(new Checked({ when }).live(0, 1_200, { a: 1 }, 60).events).toEqual([]);
  });

  it('whose first points have different stamps waits for a second point, and for at most 90 seconds', () => {
    const first = () => new Checked(PAIR).live(8, 8, { c: 0 }).live(10, 10, { p: 100 });
    expect(
      first().live(18, 18, { c: 100 }).live(20, 20, { p: 200 }).live(28, 28, { c: 200 }).events,
    ).toEqual([]);
    expect(first().at(200).events).toEqual(['1:40 firing']);
  });

  it('does not join two short breaches into a long breach that completes `for`', () => {
    const checked = new Checked({ value: 'series + 4 * delta(series, 1h)', below: 0, for: '5m' });
    const values = (time: number) => ({ a: time % 600 === 300 ? 30 : 50 - time / 1e5 });
    expect(checked.live(0, 300, values).answer.state).toBe('pending');
    expect(checked.live(310, 1_200, values).events).toEqual([]);
  });

  it('fires at once for a total that has passed its threshold, and otherwise says that it is young', () => {
    const checked = new Checked({ value: 'sum(series, 1h)', outside: [2, 3] }).live(0, 0, { a: 1 });
    expect(checked.answer).toMatchObject({
      state: 'no-data',
      text: expect.stringContaining('young'),
    });
    expect(checked.live(10, 30, { a: 1 }).events).toEqual(['0:30 firing']);
  });
});

describe('steps count', () => {
  const stalled = (sketch: ExpressionSketch, values: readonly number[]) =>
    new Checked({ series: { a: 'a' }, ...sketch })
      .live(0, 50, { a: 0 })
      .at(50 + 10 * values.length)
      .gets(values.map((value, i) => ['a', value, 60 + 10 * i])).events;

  it.each([
    [{ above: 5, for: '30s' }, [9, 9, 9, 9], [9, 0, 9, 9]],
    [{ above: 5, for: [3, 4] as const }, [9, 0, 9, 9], [9, 0, 0, 9]],
    [{ when: 'held(a > 5, 30s)' }, [9, 9, 9, 9], [9, 0, 9, 9]],
    [{ value: 'min(a + 1, 40s)', above: 5 }, [9, 9, 9, 9], [9, 0, 9, 9]],
    [{ above: 5, for: '30s' }, [9, 9, 9, 9, 0], [9, 9, 9, 0, 0]],
  ])('for %j in the time of the senders, also in one batch', (sketch, fires, stays) => {
    const firing = fires.length === 4 ? '1:30 firing' : '1:40 firing';
    expect([stalled(sketch, fires), stalled(sketch, stays)]).toEqual([[firing], []]);
  });

  it('and a pending alert of a silent series does not claim a time at which it fires', () => {
    const checked = new Checked({ value: 'avg(series, 1m)', above: 5, for: '5m' })
      .live(0, 60, { a: 9 })
      .at(900);
    expect([checked.events, checked.answer.levels[0]?.firesAt]).toEqual([[], null]);
    expect(checked.answer.text).toContain('pending until a further step in breach');
  });
});

describe('percentile', () => {
  const hosts = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`h${i}.x`, i + 1]));

  it.each([
    [50, 11],
    [90, 19],
    [100, 20],
    [1, 1],
  ])('%d of the numbers 1 to 20 is %d, over series and over time', (percent, expected) => {
    const overSeries = new Checked({
      series: FLEET,
      value: `percentile(x, ${percent})`,
      above: 99,
    }).live(0, 0, hosts);
    const overTime = new Checked({ value: `percentile(series, ${percent}, 200s)`, above: 99 }).live(
      0,
      400,
      (time) => ({ a: 1 + ((time / 10) % 20) }),
    );
    expect([overSeries.answer.value, overTime.answer.value]).toEqual([expected, expected]);
    expect(overTime.answer.terms[0]?.text).toBe(`percentile(series, ${percent}, 3m20s)`);
  });
});

it('one outlier does not decide the percentile of a young series, but a slow series fires at once', () => {
  const eventsOf = (values: (time: number) => Values) =>
    new Checked({ value: 'percentile(series, 95, 10m)', above: 200 }).live(0, 700, values).events;
  expect(eventsOf((time) => ({ a: time === 120 ? 3_000 : 50 }))).toEqual([]);
  expect(eventsOf(() => ({ a: 3_000 }))).toEqual(['0:00 firing']);
});

describe('bounds', () => {
  it.each([
    ['sum(series, 10m)', 600, 200],
    ['rate(series, 10m)', 1, 200],
    ['delta(series, 10m)', 600, 200],
    ['median(series, 10m)', 1_700, 360],
    ['percentile(series, 50, 10m)', 1_700, 960],
  ])('%s of 600 points is nearly exact, in a bounded size', (value, expected, lengthMax) => {
    const points = Array.from(
      { length: 2_000 },
      (_, i) => ['a', value.startsWith('sum') ? 1 : i, i] as const,
    );
    const checked = new Checked({ value, above: 1e9 }).at(2_000).gets(points);
    expect(Math.abs((checked.answer.value ?? 0) / expected - 1)).toBeLessThan(0.02);
    const [[, [track] = []] = []] = rowsOf(checked.scenario.state.tracks);
    expect(track?.samples.length).toBeLessThan(lengthMax);
  });

  it('stamps that are years old, or jump about, cost a bounded number of steps', () => {
    const YEAR = 31_536_000;
    const checked = new Checked({ value: 'sum(series, 1d)', above: 3, step: '1s' }).at(1);
    const before = rowsVisited();
    for (const years of [-9, -8, -3, -7, -1, 0]) checked.gets([['a', 1, years * YEAR]]);
    expect(rowsVisited() - before).toBeLessThan(2_000);
    expect(checked.gets([['a', 9, 1]]).events).toEqual(['0:01 firing']);
  });

  it('a series that has stopped leaves no timer behind', () => {
    const checked = new Checked({ value: 'sum(series, 1m)', below: 1 })
      .live(0, 100, { a: 1 })
      .at(3_600);
    expect(checked.events).toEqual(['6:40 firing']);
    const [[, [track] = []] = []] = rowsOf(checked.scenario.state.tracks);
    expect(track?.instance).toMatchObject({ wakeAt: 0 });
  });
});

describe('the upgrade', () => {
  it.each([8, 9])(
    'from version %d keeps windows, firing alerts, and the time that `for` and `held` have lasted',
    (version) => {
      const eventsOf = (sketch: ExpressionSketch) => {
        const checked = new Checked(sketch, version)
          .live(600, 1_500, { a: 1, 'b.x': 1 })
          .live(1_510, 1_630, { a: 9, 'b.x': 9 });
        checked.at(1_635).scenario.append({ kind: 'reducers', version: 10 });
        return checked.live(1_640, 2_000, { a: 9, 'b.x': 9 }).events;
      };
      expect(eventsOf({ value: 'max(series, 5m)', above: 5 })).toEqual(['25:10 firing']);
      expect(eventsOf({ value: 'sum(series, 5m)', below: 25 })).toEqual(
        version === 8 ? ['10:00 firing', '14:00 resolved'] : [],
      );
      // The time is kept to within a step. Version 8 has no timestamps, so its first step is a minute.
      const lasted = [
        expect.stringMatching(version === 8 ? /^(29:[3-5]|30:[01])0 firing/ : /^30:[01]0 firing/),
      ];
      expect(eventsOf({ series: FLEET, value: 'max(x)', above: 5, for: '5m' })).toEqual(lasted);
      expect(eventsOf({ series: FLEET, when: 'held(max(x) > 5, 5m)' })).toEqual(lasted);
    },
  );
});
