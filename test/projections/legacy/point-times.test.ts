/** The engine of reducer version 9, and the upgrade to that version. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Evaluator } from '../../../src/io/service/queries/checks/evaluations.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { instancesOf } from '../../../src/projections/views/conditions/views.ts';
import {
  config,
  expressionCheck,
  route,
  type ExpressionSketch,
} from '../../support/scenario-config.ts';
import { Scenario, type Point } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const CPU = 'servers.a.cpu';
const LAG = {
  series: { produced: 'produced', consumed: 'consumed' },
  value: 'produced - consumed',
};

const configWith = (sketch: ExpressionSketch) =>
  config({ route: route({ wait: '0s' }), expressionChecks: [expressionCheck(sketch)] });

const clock = (ms: number): string =>
  `${Math.floor(ms / 60_000)}:${((ms % 60_000) / 1_000).toFixed(3).padStart(6, '0')}`;

/** A scenario with one check, and times in seconds. */
class Checked {
  readonly scenario: Scenario;

  constructor(sketch: ExpressionSketch, reducers = 9) {
    this.scenario = new Scenario({ config: configWith(sketch), reducers });
  }

  at(seconds: number): this {
    this.scenario.at(clock(Math.round(seconds * 1_000)));
    return this;
  }

  /** Points that arrive together, each with its time. */
  get(points: readonly (readonly [string, number, number])[], replaces = false): this {
    const timed = points.map(([name, value, time]): Point => [name, value, clock(time * 1_000)]);
    this.scenario.points(timed, { replaces });
    return this;
  }

  /** A point that arrives on time at each of these seconds. */
  live(times: readonly number[], value: (time: number) => number, name = CPU): this {
    for (const time of times) this.at(time).get([[name, value(time), time]]);
    return this;
  }

  /** Both counters of a queue, in lines that are 150 ms apart. `lacks` leaves lines out. */
  queue(times: readonly number[], lag: (time: number) => number, lacks: string[] = []): this {
    for (const time of times) {
      if (!lacks.includes(`produced ${time}`))
        this.at(time).get([['produced', 100 * time + lag(time), time]]);
      if (!lacks.includes(`consumed ${time}`))
        this.at(time + 0.15).get([['consumed', 100 * time, time]]);
    }
    return this;
  }

  get answer() {
    const { now, state } = this.scenario;
    const view = [...instancesOf(state)].find((each) => each !== undefined);
    return runToCompletion(new Evaluator(state, now).of(view!));
  }

  /** `1:00 firing`. */
  get events(): readonly string[] {
    return this.scenario.timeline('firing', 'resolved').map((line) => line.split(' ', 2).join(' '));
  }
}

const every = (step: number, from: number, to: number): number[] =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, i) => from + i * step);

describe('a window', () => {
  it('gives the true rate when two points are swapped', () => {
    const counter = (time: number): number => 1_000_000 + 10 * time;
    const checked = new Checked({ value: 'rate(series, 1m)', above: 11 });
    checked.live(every(2, 0, 20), counter).live([24], counter);
    checked.get([[CPU, counter(22), 22]]).live([26], counter);
    expect([checked.answer.value, checked.events]).toEqual([10, []]);
  });

  it('is not fooled by a stalled relay, nor by its spool', () => {
    const checked = new Checked({ value: 'sum(series, 10s)', outside: [99, 101] });
    checked.live(every(1, 0, 20), () => 10).at(41);
    checked.get(every(1, 21, 41).map((time) => [CPU, 10, time]));
    expect([checked.answer.value, checked.events]).toEqual([100, []]);
  });

  it('is open on the left', () => {
    const checked = new Checked({ value: 'sum(series, 5m)', below: 550, for: '10m' });
    checked.live(every(60, 0, 900), () => 100);
    expect([checked.answer.value, checked.events]).toEqual([500, ['14:00 firing']]);
  });

  it('counts pushed points with equal times, and lets a poll replace a point', () => {
    const points = [
      [CPU, 1, 0],
      [CPU, 2, 10],
      [CPU, 4, 10],
    ] as const;
    const sum = (replaces: boolean) =>
      new Checked({ value: 'sum(series, 1m)', above: 99 }).at(10).get(points, replaces).answer
        .value;
    expect([sum(false), sum(true)]).toEqual([7, 5]);
  });

  it('ignores a past that a new poller repeats, also beyond 64 points', () => {
    const past = every(1, 1, 300).map((time) => [CPU, 1, time] as const);
    const checked = new Checked({ value: 'sum(series, 200s)', above: 200 }).at(300);
    expect(checked.get(past, true).get(past, true).answer.value).toBe(200);
    expect(checked.events).toEqual([]);
  });

  it('keeps its value through a silence, and is then empty', () => {
    const checked = new Checked({ value: 'count(series, 1m)', below: 6 });
    checked.live(every(10, 0, 100), () => 1).at(174);
    expect(checked.answer.value).toBe(6);
    expect(checked.at(300).events).toEqual(['2:55 firing']);
  });

  it('reaches back over the points that were lost while no node listened', () => {
    const checked = new Checked({ value: 'sum(series, 1m)', outside: [60, 60.5] });
    checked.live(every(10, 0, 100), () => 10).scenario.dies();
    checked.at(135).scenario.leads('b');
    checked.live(every(10, 140, 300), () => 10);
    expect(checked.events).toEqual([]);
  });

  it('counts of a difference across an outage only its own share', () => {
    const checked = new Checked({ value: 'delta(series, 20s)', outside: [19, 21] });
    checked.live(every(2, 0, 100), (time) => time).scenario.dies();
    checked.at(143).scenario.leads('b');
    expect(checked.live(every(2, 144, 200), (time) => time).events).toEqual([]);
  });

  it('waits a moment for a point that was overtaken', () => {
    const checked = new Checked({ value: 'sum(series, 10s)', below: 45 });
    checked
      .live([...every(2, 0, 20), 24], () => 10)
      .at(24.7)
      .get([[CPU, 10, 22]]);
    expect(checked.live([26, 30], () => 10).at(33).events).toEqual(['0:32 firing']);
  });

  it('does not take the time between rare events for a step', () => {
    const checked = new Checked({ value: 'sum(series, 5m)', above: 2, noData: 'resolve' });
    checked.live([0], () => 1).live([7_200], () => 5);
    expect(checked.at(9_000).events).toEqual(['2:00:00 firing', '2:15:00 resolved']);
  });

  it('is not frozen by one point from the future', () => {
    const checked = new Checked({ value: 'avg(series, 4s)', above: 50 });
    checked.live(every(2, 0, 20), () => 0).get([[CPU, 0, 75]]);
    expect(checked.live([22, 24], () => 100).events).toEqual(['0:24 firing']);
  });

  it.each([
    ['sum(series, 10s)', () => 10, 50],
    ['rate(series, 10s)', (time: number) => 5 * time, 5],
  ])('keeps %s when the clock of the sender is set forward', (value, reading, expected) => {
    const checked = new Checked({ value, outside: [expected - 1, expected + 1] });
    for (const time of every(2, 600, 630)) checked.at(time).get([[CPU, reading(time), time - 600]]);
    expect(checked.live(every(2, 632, 660), reading).events).toEqual([]);
  });

  it('judges the past of a poll only with its newest point', () => {
    const checked = new Checked({ value: 'avg(series, 10s)', above: 5 })
      .at(10)
      .get([[CPU, 9, 10]], true);
    checked.at(40).get(
      [
        [CPU, 0, 20],
        [CPU, 9, 30],
        [CPU, 9, 40],
      ],
      true,
    );
    expect(checked.events).toEqual(['0:10 firing']);
    expect(
      checked
        .get(
          [
            [CPU, 0, 35],
            [CPU, 9, 40],
          ],
          true,
        )
        .events.at(-1),
    ).toBe('0:40 resolved');
  });

  it('starts anew when the clock of the sender is set back, and alerts stay', () => {
    const checked = new Checked({ value: 'sum(series, 30s)', above: 20 });
    checked.live(every(10, 3_600, 3_700), () => 10);
    for (const time of every(10, 3_710, 3_900)) checked.at(time).get([[CPU, 10, time - 3_000]]);
    expect(checked.events).toEqual(['1:00:20 firing']);
    checked.at(3_910).get([[CPU, 0, 910]]);
    expect(checked.events.at(-1)).toBe('1:05:10 resolved');
  });

  it.each([
    ['sum(series, 10m)', 180_300 + 600 * 1_400, 0.001],
    ['count(series, 10m)', 600, 0],
    ['avg(series, 10m)', 1_700.5, 0.001],
    ['min(series, 10m)', 1_401, 0.05],
    ['max(series, 10m)', 2_000, 0],
    ['median(series, 10m)', 1_700.5, 0.01],
    ['delta(series, 10m)', 600, 0],
    ['rate(series, 10m)', 1, 0],
  ])('keeps %s of 600 points in a bounded size', (value, expected, tolerance) => {
    const checked = new Checked({ value, above: 1e9 }).at(2_000);
    checked.get(every(1, 1, 2_000).map((time) => [CPU, time, time]));
    expect(Math.abs((checked.answer.value ?? 0) / expected - 1)).toBeLessThanOrEqual(tolerance);
    const [[, [track] = []] = []] = rowsOf(checked.scenario.state.tracks);
    expect(track?.samples.length).toBeLessThan(value.startsWith('median') ? 350 : 200);
  });

  it('counts the resets of a counter among its summarized points', () => {
    const checked = new Checked({ value: 'rate(series, 10m)', above: 1e9 }).at(2_000);
    checked.get(every(1, 1, 2_000).map((time) => [CPU, 1 + (time % 25), time]));
    expect(checked.answer.value).toBeCloseTo(1, 5);
  });
});

describe('an incomplete total', () => {
  it('begins no alert by being low, and says so', () => {
    const checked = new Checked({ value: 'sum(series, 1h)', below: 100 });
    checked.live(every(60, 0, 600), () => 2);
    expect(checked.answer.state).toBe('no-data');
    expect(checked.answer.text).toContain('a window is not full yet');
    expect(checked.live(every(60, 660, 7_200), () => 2).events).toEqual([]);
  });

  it('begins an alert by being high', () => {
    const checked = new Checked({ value: 'sum(series, 1h)', above: 5 });
    expect(checked.live(every(60, 0, 600), () => 2).events).toEqual(['2:00 firing']);
  });

  it.each([
    'sum(series, 10m) > 1000 || sum(series, 10m) < 10',
    '!(sum(series, 10m) >= 10)',
    'held(10 > sum(series, 10m), 1m)',
    'default(count(series, 10m), 0) < 10',
  ])('leaves `%s` open', (when) => {
    expect(new Checked({ when }).live(every(60, 0, 1_200), () => 1).events).toEqual([]);
  });

  it('over series waits for `stale_after`', () => {
    const fleet = (hosts: number) => {
      const checked = new Checked({ series: { x: '*.x' }, value: 'count(x)', below: 3 });
      for (const time of every(60, 0, 900)) {
        for (let host = 0; host < hosts; host++) checked.live([time + host], () => 1, `h${host}.x`);
      }
      return checked.events;
    };
    expect([fleet(4), fleet(2)]).toEqual([[], ['10:00 firing']]);
  });

  it.each(['avg(sum(x), 10s)', 'median(sum(x, 10s))'])('stays incomplete in %s', (value) => {
    const checked = new Checked({ series: { x: '*.x' }, value, below: 25 });
    for (const time of every(2, 2, 30)) {
      const hosts = every(1, 1, Math.min(3, time / 2));
      checked.at(time).get(hosts.map((host) => [`h${host}.x`, 10, time]));
    }
    expect(checked.events).toEqual([]);
  });

  it('of one new host does not hide the breach of another', () => {
    const checked = new Checked({ series: { x: '*.x' }, when: 'max(sum(x, 1h) > 5)' }).at(5);
    expect(
      checked.get([
        ['a.x', 1, 0],
        ['b.x', 9, 0],
      ]).events,
    ).toEqual(['0:05 firing']);
  });
});

describe('named inputs', () => {
  const times = every(10, 10, 200);

  it('fire for a true lag, although their lines arrive apart', () => {
    const checked = new Checked({ ...LAG, outside: [0, 400], for: '1m' }).queue(times, () => 500);
    expect(checked.events).toEqual(['1:10.150 firing']);
  });

  it.each([
    [[]],
    [['consumed 50']],
    [['produced 50']],
    [['produced 50', 'consumed 50']],
    [['consumed 200']],
  ])('stay quiet without a lag when the lines %j are lost', (lacks) => {
    const checked = new Checked({ ...LAG, outside: [0, 100] }).queue(times, () => 5, lacks);
    expect(checked.at(500).events).toEqual([]);
  });

  it('go on with the last value of a series that has stopped', () => {
    const checked = new Checked({ ...LAG, above: 100 }).queue([10, 20, 30], () => 5);
    checked.live([40], (time) => 100 * time, 'produced');
    expect(checked.answer.text).toContain('the newest point of produced waits');
    checked.live([50, 60], (time) => 100 * time, 'produced');
    expect(checked.events).toEqual(['0:55.150 firing']);
  });

  it('stay in step when the second turns over between two lines', () => {
    const checked = new Checked({ ...LAG, outside: [0, 100] });
    for (const time of times) {
      checked.at(time + 1).get([['produced', 100 * time, time]]);
      checked.at(time + 1.1).get([['consumed', 100 * time, time + Number(time % 40 < 20)]]);
    }
    expect(checked.events).toEqual([]);
  });

  it('stay in step after one point from the future', () => {
    const checked = new Checked({ ...LAG, above: 100 }).queue([10, 20, 30, 40, 50], () => 5);
    checked.get([['produced', 5_005, 105]]).queue(every(10, 60, 150), () => 5);
    expect(checked.events).toEqual([]);
  });

  it('wait while the spool of one series comes before the spool of the other', () => {
    const checked = new Checked({ ...LAG, above: 100 }).queue([10, 20, 30], () => 5);
    const spool = every(10, 40, 200);
    checked.at(200).get(spool.map((time) => ['produced', 100 * time + 5, time]));
    for (const time of spool) checked.at(200 + time / 100).get([['consumed', 100 * time, time]]);
    expect([checked.answer.value, checked.events]).toEqual([5, []]);
  });

  it.each([
    ['two steps late', 10, (time: number) => time + 20.3],
    ['five steps late', 10, (time: number) => time + 50.3],
    ['two steps of a minute late', 60, (time: number) => time + 120.3],
    ['in batches of three steps', 10, (time: number) => Math.ceil(time / 30) * 30 + 0.3],
    ['in batches of twenty steps', 2, (time: number) => Math.ceil(time / 40) * 40 + 0.3],
  ])('stay in step, and find a true lag, if one input always arrives %s', (_, step, arrival) => {
    const lines = every(step, step, 80 * step).flatMap((time) => [
      [time, 'produced', 100 * time + (time >= 50 * step ? 500 : 5), time] as const,
      [arrival(time), 'consumed', 100 * time, time] as const,
    ]);
    for (const value of ['produced - consumed', 'avg(produced, 1m) - avg(consumed, 1m)']) {
      const checked = new Checked({ ...LAG, value, outside: [0, 100], for: '1s' });
      for (const [at, ...point] of lines.toSorted((a, b) => a[0] - b[0])) {
        if (at < 50 * step) expect(checked.events).toEqual([]);
        checked.at(at).get([point]);
      }
      expect(checked.events).toEqual([expect.stringContaining('firing')]);
    }
  });

  it('do not wait for ever for a series that repeats an old timestamp', () => {
    const checked = new Checked({ ...LAG, value: 'max(produced, 1h) - consumed', above: 100 });
    checked.queue([10, 20, 30], () => 5);
    for (const time of every(10, 40, 200)) {
      checked.at(time).get([
        ['produced', 100 * time, time],
        ['consumed', 3_000, 30],
      ]);
    }
    expect(checked.events).toEqual(['1:40 firing']);
  });

  it('count the series of a new host together, although their first lines arrive apart', () => {
    const series = { produced: 'produced.*', consumed: 'consumed.*' };
    const checked = new Checked({ series, value: 'sum(produced) - sum(consumed)', above: 100 });
    for (const time of times) {
      const hosts = time < 100 ? ['a'] : ['a', 'b'];
      const lag = time < 150 ? 0 : 500;
      checked.at(time).get(hosts.map((host) => [`produced.${host}`, 100 * time, time]));
      checked.at(time + 0.1).get([['consumed.a', 100 * time, time]]);
      if (time >= 100) checked.at(time + 1.5).get([['consumed.b', 100 * time - lag, time]]);
    }
    expect(checked.events).toEqual(['2:32 firing']);
  });

  it('do not wait for an input with a longer step', () => {
    const checked = new Checked({ ...LAG, above: 100 });
    checked.at(60).get([
      ['consumed', 0, 0],
      ['consumed', 0, 60],
      ['produced', 0, 50],
      ['produced', 0, 60],
    ]);
    expect(checked.live([70], () => 500, 'produced').events).toEqual(['1:10 firing']);
  });

  it('wait for an input that all instances share, and it waits for them', () => {
    const series = { own: 'own.<k>', all: 'all.*' };
    const checked = new Checked({ series, value: 'own - max(all)', outside: [-1, 1] });
    for (const time of times) {
      const order = time % 20 === 0 ? ['own.a', 'all.x', 'own.b'] : ['all.x', 'own.b', 'own.a'];
      for (const [i, name] of order.entries()) checked.at(time + 1.5 * i).get([[name, time, time]]);
    }
    expect(checked.events).toEqual([]);
  });

  it('are evaluated although some host of a fleet lacks its point at every step', () => {
    const checked = new Checked({ series: { x: '*.x' }, value: 'max(x)', above: 5 });
    for (const [i, time] of times.entries()) {
      const hosts = every(1, 0, 4).filter((host) => host !== i % 5);
      checked.at(time).get(hosts.map((host) => [`h${host}.x`, time >= 100 ? 9 : 1, time]));
    }
    expect(checked.events).toEqual([expect.stringMatching(/^1:5\d firing/)]);
  });

  it('count steps for `N of M`, also when they arrive together', () => {
    const lag = (time: number): number => ([30, 50, 70].includes(time) ? 500 : 5);
    const sketch = { ...LAG, above: 100, for: [3, 5] } as const;
    expect(new Checked(sketch).queue(times, lag).events).toEqual([
      '1:10.150 firing',
      '1:20.150 resolved',
    ]);
    const early = every(10, 10, 70);
    const together = new Checked(sketch)
      .at(70)
      .get([
        ...early.map((time) => ['produced', 100 * time + lag(time), time] as const),
        ...early.map((time) => ['consumed', 100 * time, time] as const),
      ]);
    expect(together.events).toEqual(['1:10 firing']);
  });

  it('count one step for each interval where hosts send at different seconds', () => {
    const checked = new Checked({ series: { x: '*.x' }, value: 'max(x)', above: 5, for: [3, 3] });
    for (const time of every(2, 2, 60)) checked.live([time], () => 9, `h${time % 10}.x`);
    expect(checked.events).toEqual(['0:22 firing']);
  });

  it('leave a step with a lost line out of a window over an expression', () => {
    const checked = new Checked({ ...LAG, value: 'max(abs(produced - consumed), 5m)', above: 100 });
    checked.queue(times, () => 5, ['consumed 50', 'produced 120']);
    expect([checked.answer.value, checked.events]).toEqual([5, []]);
  });

  it('let an input with some of the captures serve each instance with those values', () => {
    const series = { used: '<host>.<disk>.used', limit: '<host>.limit' };
    const { scenario } = new Checked({ series, value: 'used / limit', above: 1 });
    scenario.readings({ 'a.limit': 9, 'a.x.used': 5, 'a.y.used': 8, 'b.x.used': 8, 'c.limit': 1 });
    scenario.at('0:10').readings({ 'a.limit': 6, 'b.limit': 10 }).at('0:20');
    expect(scenario.timeline('firing')).toEqual(['0:10 firing HighCpu(y,a)']);
    scenario.config(configWith({ series, value: 'used / limit', above: 1.1 })).at('0:30');
    expect(scenario.timeline('resolved')).toEqual([]);
    for (const name of ['a.limit', 'a.x.used', 'a.y.used', 'b.x.used', 'b.limit', 'c.limit'])
      scenario.forgets(name);
    expect(scenario.state.instances.size).toBe(1);
  });
});

describe('an old point', () => {
  it('that is low does not end a breach', () => {
    const checked = new Checked({ above: { warning: 5 }, for: '30s' }).live([10, 30], () => 9);
    checked.get([[CPU, 0, 20]]).live([40, 50], () => 9);
    expect(checked.events).toEqual(['0:40 firing']);
  });
});

describe('law 3: arrival does not matter', () => {
  const VALUES = [
    ...['avg', 'min', 'max', 'sum', 'count', 'median', 'rate', 'delta'].map((f) => `${f}(a, 100s)`),
    'a - b',
    'median(a / b, 100s)',
    'max(abs(a - b), 100s) + sum(b, 30s)',
  ];

  it('for any batches and any order within the window', async () => {
    const value = fc.integer({ min: 1, max: 50 });
    const steps = fc.array(fc.tuple(value, value), { minLength: 2, maxLength: 40 });
    const shuffles = fc.iterator(fc.nat(1_000), { minLength: Infinity });
    const property = fc.property(
      fc.constantFrom(...VALUES),
      steps,
      shuffles,
      (text, all, random) => {
        const sketch = { series: { a: 'a', b: 'b' }, value: text, above: 1e9 };
        const points = all.flatMap(
          ([a, b], i) =>
            [
              ['a', a, 2 + 2 * i],
              ['b', b, 2 + 2 * i],
            ] as const,
        );
        const ordered = new Checked(sketch);
        const shuffled = new Checked(sketch).at(100);
        for (const point of points) ordered.at(point[2]).get([point]);
        const draw = (): number => random.next().value as number;
        const left = points.map((point) => ({ point, key: draw() })).sort((x, y) => x.key - y.key);
        for (let now = 100; left.length > 0; now += 0.25)
          shuffled.at(now).get(left.splice(0, 1 + (draw() % 9)).map(({ point }) => point));
        expect(shuffled.answer.value).toBe(ordered.answer.value);
      },
    );
    await fc.assert(property, { numRuns: thorough(1_000, 40) });
  }, 600_000);
});

describe('an edit', () => {
  it('of blanks, or to another function, keeps the points', () => {
    const checked = new Checked({ value: 'sum(series, 1m)', below: 50 });
    checked
      .live(every(10, 0, 100), () => 10)
      .scenario.config(configWith({ value: 'sum(series,1m)', below: 50 }));
    expect(checked.live([110], () => 10).answer.value).toBe(60);
    checked.scenario.config(configWith({ value: 'count(series, 1m)', below: 5 }));
    expect([checked.live([120], () => 10).answer.value, checked.events]).toEqual([6, []]);
  });

  it('keeps a window over an expression that stays', () => {
    const checked = new Checked({ value: 'max(series * 2, 1h)', above: 99 });
    checked.live(every(10, 0, 1_000), (time) => (time === 10 ? 40 : 1));
    checked.scenario.config(configWith({ value: '1 + max(series*2, 1h)', above: 99 }));
    expect(checked.live([1_010], () => 1).answer.value).toBe(81);
  });
});

describe('the upgrade from version 8', () => {
  it.each([
    ['avg(series, 5m)', 10],
    ['sum(series, 5m)', 300],
    ['rate(series, 5m)', 1],
    ['delta(series, 5m)', 300],
  ])('keeps %s, also if the clock of the sender is behind', (value, expected) => {
    const reading = (time: number): number => (/^(avg|sum)/.test(value) ? 10 : time);
    const checked = new Checked(
      { value, outside: [0.85 * expected, 1.15 * expected], for: '6m' },
      8,
    );
    checked.live(every(10, 600, 1_500), reading).scenario.append({ kind: 'reducers', version: 9 });
    for (const time of every(10, 1_510, 1_900)) {
      checked.at(time).get([[CPU, reading(time), time - 500]]);
      expect(Math.abs((checked.answer.value ?? 0) / expected - 1)).toBeLessThan(0.11);
    }
    expect(checked.answer.value).toBe(expected);
  });
});
