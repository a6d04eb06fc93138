/** A series is not gone while its silence is no longer than its own usual gaps. All times are in seconds. */

import { describe, expect, it } from 'vitest';
import type { ExpressionSketch } from '../../support/scenario-config.ts';
import { pagesOf, type Arrival, type Run } from './run.ts';
import { Watch } from './watch.ts';

const series = { x: 'h.*.x' };
const COUNT = { series, value: 'count(x)', below: 2 };
const TOTAL = { series, value: 'sum(x)', above: 150, for: '10m' };

/** Returns the points of a host that repeats its `gaps` from the time `from` until the time `to`. */
function host(name: string, from: number, to: number, gaps: readonly number[], value = 100) {
  const points: Arrival[] = [];
  for (let at = from; at <= to; at += gaps[(points.length - 1) % gaps.length] as number)
    points.push({ series: name.includes('.') ? name : `h.${name}.x`, value, stamp: at, at });
  return points;
}

/** Returns the times of the pages, up to the last point. A resolution has a negative time. */
function pages(check: ExpressionSketch, hosts: readonly Arrival[][], run: Partial<Run> = {}) {
  const arrivals = hosts.flat().sort((a, b) => a.at - b.at);
  return pagesOf({ check, arrivals, end: arrivals.at(-1)?.at ?? 0, ...run }).map(({ at, kind }) =>
    kind === 'firing' ? at : -at,
  );
}

const between = (from: number, to: number): unknown =>
  expect.toSatisfy((time: number) => time >= from && time <= to, `from ${from} to ${to}`);

/** Two cron jobs that each report once in every minute, but not at a fixed second. */
const cronJobs = (end = 1_800) => [host('1', 30, end, [30, 90]), host('2', 0, 1_800, [90, 30])];

describe('a new total of rates', () => {
  const check = { series, value: 'sum(rate(x, 1m))', below: 250 };
  const counter = (...args: Parameters<typeof host>) =>
    host(...args).map((each) => ({ ...each, value: 1e6 + 100 * each.at }));
  const punctual = [counter('1', 0, 1_800, [10]), counter('2', 0, 1_800, [10])];

  it.each([28, 45, 120])('waits for the second point of a host after %i seconds', (gap) => {
    expect(pages(check, [...punctual, counter('3', 17, 1_800, [gap])])).toEqual([]);
  });

  it('does not wait for the whole of `stale_after`', () => {
    const stalled = punctual.map((points) =>
      points.map((each) => ({ ...each, value: Math.min(each.value, 1e6 + 120_000) })),
    );
    const patient = { ...check, below: 150, staleAfter: '1h' };
    expect(pages(patient, [...stalled, counter('3', 7, 7, [10])])).toEqual([between(1_200, 1_300)]);
  });

  it('fires if that point never comes', () => {
    expect(pages(check, [...punctual, counter('3', 17, 17, [10])])).toEqual([between(30, 700)]);
  });
});

it.each(['count(x) < 2', '2 > count(x)', '!(count(x) > 1)', 'count(x) != 2', '2 != count(x)'])(
  '%s stays quiet for hosts that skip various numbers of steps',
  (when) => {
    const first = host('1', 0, 3_600, [10, 10, 20, 10, 70, 10, 30, 10]);
    const second = host('2', 0, 3_600, [20, 10, 10, 80, 10, 30, 10, 20]);
    expect(pages({ series, when }, [first, second])).toEqual([]);
  },
);

it('`!=` fires for a host that has died, and at once for a total that is already too high', () => {
  expect(pages({ series, when: 'count(x) != 2' }, cronJobs(900))).toEqual([between(960, 1_300)]);
  const errors = { series: 'h.1.x', when: 'sum(series, 1h) != 0' };
  expect(pages(errors, [host('1', 0, 600, [10])])).toEqual([between(0, 60)]);
});

describe('an input whose series differ in a tag that its pattern does not name', () => {
  const disk = (kind: string, mount: string, from: number, to: number, value: number) =>
    host(`disk.${kind};host=a;mount=${mount}`, from, to, [10], value);
  const inputs = { used: 'disk.used;host=<host>', size: 'disk.size;host=<host>' };
  const share = { series: inputs, value: 'used / size', above: 0.9, for: '1m' };
  const sizes = [disk('size', 'root', 0, 900, 100), disk('size', 'var', 0, 900, 1_000)];

  it.each([false, true])('fires for any of them, and survives a lost point (%s)', (isReversed) => {
    const full = disk('used', 'root', 300, 590, 95).filter(({ at }) => at !== 450);
    const used = [
      [...disk('used', 'root', 0, 290, 50), ...full, ...disk('used', 'root', 600, 900, 50)],
      disk('used', 'var', 0, 900, 500),
    ];
    const all = [...(isReversed ? used.toReversed() : used), ...sizes];
    expect(pages(share, all)).toEqual([between(360, 380), between(-620, -600)]);
  });

  it('fires for the first of very many', () => {
    const used = Array.from({ length: 300 }, (_, i) => disk('used', `m${i}`, 0, 30, i ? 0 : 95));
    expect(pages({ series: { used: inputs.used }, value: 'used', above: 90 }, used)).toHaveLength(
      1,
    );
  });

  it('keeps firing while the window of a silent series is in breach', () => {
    const check = { series: { used: inputs.used }, value: 'sum(used, 10m)', above: 10 };
    const used = [disk('used', 'root', 700, 720, 20), disk('used', 'var', 0, 1_800, 0)];
    expect(pages(check, used)).toEqual([between(700, 720), between(-1_400, -1_300)]);
  });

  it('pairs no series with a series of another value of that tag', () => {
    const sizes = [disk('size', 'root', 0, 900, 1_000), disk('size', 'var', 0, 900, 10)];
    expect(pages(share, [disk('used', 'root', 0, 900, 500), ...sizes])).toEqual([]);
  });

  it.each([
    { value: 'default(used, 0) + default(size, 0)', above: 90 },
    { value: 'sum(used, 10s) + sum(size, 10s)', above: 90 },
    { when: 'used > 90 || size > 90' },
  ])('fires and resolves for a value of that tag that only one input has: %j', (condition) => {
    const all = [
      disk('used', 'root', 0, 290, 5),
      disk('used', 'root', 300, 590, 95),
      disk('used', 'root', 600, 900, 5),
      disk('used', 'var', 0, 900, 5),
      disk('size', 'var', 0, 900, 5),
    ];
    const check = { series: inputs, for: '1m', ...condition };
    expect(pages(check, all)).toEqual([between(360, 380), between(-620, -600)]);
  });

  it('survives two lost points of a series whose tag the other input lacks', () => {
    const full = disk('used', 'root', 0, 900, 95).filter(({ at }) => at !== 450 && at !== 460);
    const others = [disk('used', 'var', 0, 900, 5), disk('size', 'var', 0, 900, 5)];
    const check = { series: inputs, when: 'used > 90 || size > 90' };
    expect(pages(check, [full, ...others])).toEqual([between(0, 60)]);
  });

  it('does not page for the old series after the tag has changed', () => {
    const check = { series: { used: inputs.used }, value: 'default(used, 0)', below: 1 };
    expect(
      pages(check, [disk('used', 'old', 0, 290, 5), disk('used', 'new', 300, 900, 5)]),
    ).toEqual([]);
  });
});

describe('`held` in a check without steps', () => {
  const check = { series: 'h.1.x', when: 'held(series > 90, 2m)' };
  const breach = (to: number) => [
    ...host('1', 0, 290, [10], 0),
    ...host('1', 300, to - 10, [10], 100),
    ...host('1', to, 900, [10], 0),
  ];
  const inBatches = (points: Arrival[], seconds: number) =>
    points.map((each) => ({ ...each, at: Math.ceil(each.at / seconds) * seconds }));

  it('fires for a breach within one batch', () => {
    const points = breach(480).map((each) =>
      each.at > 250 ? { ...each, at: Math.max(each.at, 500) } : each,
    );
    expect(pages(check, [points])).toEqual([500, between(-570, -550)]);
  });

  const minuteOf = ({ stamp }: Arrival) => Math.floor(stamp / 60) * 60;
  const copied = (seconds: number) => (each: Arrival) => [each, { ...each, at: each.at + seconds }];

  it.each<[string, (point: Arrival) => Arrival[]]>([
    ['a second relay repeats each point', copied(5)],
    ['a second relay repeats each point after the next point', copied(15)],
    ['the sender rounds its timestamps', (each) => [{ ...each, stamp: minuteOf(each) }]],
    [
      'polls revise the newest point',
      (each) => [
        { ...each, stamp: minuteOf(each), value: each.value + (each.at % 60), isPolled: true },
      ],
    ],
  ])('keeps its duration if %s', (_, arrivalsOf) => {
    const longer = { ...check, when: 'held(series > 90, 5m)' };
    expect(pages(longer, [breach(540).flatMap(arrivalsOf)])).toEqual([]);
    expect(pages(longer, [breach(780).flatMap(arrivalsOf)])[0]).toEqual(between(600, 660));
  });

  it.each([10, 30, 50])('is not cut short by batches of %i seconds', (seconds) => {
    expect(pages(check, [inBatches(breach(390), seconds)])).toEqual([]);
    expect(pages(check, [inBatches(breach(600), seconds)])[0]).toEqual(between(420, 420 + seconds));
  });
});

describe('two uneven hosts', () => {
  it('fire a total, and keep a count quiet', () => {
    expect(pages(TOTAL, cronJobs())).toEqual([between(600, 900)]);
    expect(pages(COUNT, cronJobs())).toEqual([]);
  });

  it('do neither until the upgrade is finalized', () => {
    expect(pages(TOTAL, cronJobs(), { reducers: 13 })).toEqual([]);
    expect(pages(COUNT, cronJobs(), { reducers: 13 })).not.toEqual([]);
  });

  it('fire the total once the upgrade is finalized', () => {
    const run = { reducers: 13, upgradeAt: 600 };
    expect(pages(TOTAL, cronJobs(), run)).toEqual([between(600, 1_500)]);
  });

  it('fire a count within six minutes if one of them dies', () => {
    expect(pages(COUNT, cronJobs(900))).toEqual([between(1_020, 1_260)]);
  });

  it('keep a count quiet through an outage of Tocsin', () => {
    const heard = cronJobs().map((each) => each.filter(({ at }) => at < 700 || at > 1_120));
    expect(pages(COUNT, heard, { outages: [[700, 1_120]] })).toEqual([]);
  });

  it('keep a count quiet if they are polled', () => {
    const polled = cronJobs().map((points) =>
      points.map((each) => ({ ...each, at: 60 * Math.ceil(each.at / 60) + 7, isPolled: true })),
    );
    expect([pages(COUNT, polled), pages(TOTAL, polled)]).toEqual([[], [between(600, 960)]]);
  });

  it('do not double a total when a deploy replaces them', () => {
    const before = [host('1', 30, 899, [30, 90]), host('2', 0, 899, [90, 30])];
    const after = [host('3', 910, 1_800, [100, 20]), host('4', 950, 1_800, [25, 95])];
    expect(pages({ series, value: 'sum(x)', above: 250 }, [...before, ...after])).toEqual([]);
  });

  it('keep their usual gaps through an edit', () => {
    const check = (value: string) => [`series: {x: 'h.*.x'}, value: '${value}', below: 2`];
    const watch = new Watch(check('count(x)'));
    const round = (i: number) => ({
      ...(i % 4 < 2 && { 'h.1.x': 1 }),
      ...((i + 2) % 4 < 2 && { 'h.2.x': 1 }),
    });
    watch.live(30, 30, round).reload(check('sum(avg(x, 1m))')).live(20, 30, round);
    expect([watch.instance.value, watch.events]).toEqual([2, []]);
  });
});

describe.each([
  ['punctual', [60]],
  ['slow', [300]],
  ['uneven', [37, 94, 21, 88]],
])('after 25 minutes in which Tocsin was down, %s hosts', (_, gaps) => {
  const outages = [[3_000, 4_500] as const];
  /** The hosts report at different times, and the points that they send during the outage are lost. */
  const heard = (...ends: number[]) =>
    ends.map((end, i) =>
      host(`${i}`, 5 + 41 * i, end, gaps).filter(({ at }) => at < 3_000 || at > 4_500),
    );
  const count = { ...COUNT, below: 3 };

  it('keep a count quiet, and a total firing, while they report one by one', () => {
    const hosts = heard(7_200, 7_200, 7_200);
    expect(pages(count, hosts, { outages })).toEqual([]);
    expect(pages({ ...TOTAL, above: 250 }, hosts, { outages })).toEqual([between(600, 1_800)]);
  });

  it('fire a count if one of them has died meanwhile', () => {
    expect(pages(count, heard(7_200, 7_200, 3_600), { outages })).toEqual([between(4_500, 5_900)]);
  });

  it('fire a count if all of them have died meanwhile', () => {
    const run = { outages, end: 7_200 };
    expect(pages(count, heard(3_600, 3_600, 3_600), run)).toEqual([between(4_500, 5_900)]);
  });
});

describe('a new check', () => {
  it.each([300, 900, 3_600])('keeps a count of hosts that report every %d s quiet', (gap) => {
    const hosts = [host('1', 0, 8 * gap, [gap]), host('2', gap / 3, 8 * gap, [gap])];
    expect(pages(COUNT, hosts)).toEqual([]);
  });

  it('keeps a count of hosts with different intervals quiet', () => {
    const hosts = [10, 60, 300].map((gap) => host(`${gap}`, 0, 1_800, [gap]));
    expect(pages({ ...COUNT, below: 3 }, hosts)).toEqual([]);
  });

  it('waits ten minutes for the second point of a host, if other hosts report', () => {
    const hosts = [host('1', 0, 900, [60]), host('2', 0, 0, [60])];
    expect(pages(COUNT, hosts)).toEqual([between(600, 720)]);
  });

  it('waits three hours for the second point of any host', () => {
    const hosts = [host('1', 0, 0, [60]), host('2', 0, 0, [60])];
    expect(pages(COUNT, hosts, { end: 14_400 })).toEqual([between(10_800, 11_100)]);
  });
});

describe('a count', () => {
  it('fires if all hourly hosts die', () => {
    const hosts = [host('1', 0, 21_600, [3_600]), host('2', 900, 21_600, [3_600])];
    expect(pages(COUNT, hosts, { end: 43_200 })).toEqual([between(25_200, 32_400)]);
  });

  it('fires for a quick host without waiting for a slow host', () => {
    const hosts = [host('1', 0, 1_200, [10]), host('2', 0, 2_400, [300])];
    expect(pages(COUNT, hosts)).toEqual([between(1_220, 1_560)]);
  });

  it.each([
    [10, 60],
    [60, 300],
  ])('pages once for a host that slows down from %d s to %d s', (quick, slow) => {
    const changing = [...host('2', 0, 600, [quick]), ...host('2', 600 + slow, 3_600, [slow])];
    expect(pages(COUNT, [host('1', 0, 3_600, [quick]), changing])).toEqual([
      between(600, 600 + slow),
      between(-600 - 2 * slow, -600 - slow),
    ]);
  });

  it('soon notices the death of a host that has become quicker', () => {
    const changing = [...host('2', 0, 1_500, [300]), ...host('2', 1_510, 1_700, [10])];
    expect(pages(COUNT, [host('1', 0, 2_000, [10]), changing])).toEqual([between(1_720, 1_760)]);
  });

  it('does not take one outage of a host for a usual gap', () => {
    const returning = [...host('2', 0, 600, [30, 90]), ...host('2', 4_200, 4_380, [30, 90])];
    const [, , second] = pages(COUNT, [host('1', 0, 5_400, [60]), returning]);
    expect(second).toEqual(between(4_440, 4_740));
  });
});

describe('one point in breach', () => {
  it('does not count for several steps of `N of M`', () => {
    const spike = host('1', 0, 28_800, [3_600]).map((each, i) => ({ ...each, value: +(i === 5) }));
    expect(pages({ series, value: 'sum(x)', above: 0, for: [3, 5] }, [spike])).toEqual([]);
  });

  it.each(['sum(errors) / sum(all)', 'default(sum(errors), 0) / 100'])(
    'does not last in `%s` if statsd leaves out the zeros',
    (value) => {
      const inputs = { errors: 'errors.*', ...(value.includes('all') && { all: 'all.*' }) };
      const errors = host('errors.1', 0, 1_800, [20, 50, 30, 70], 50);
      const quiet = host('errors.2', 0, 1_800, [10], 0);
      const check = { series: inputs, value, above: 0.1, for: '2m' };
      expect(pages(check, [errors, quiet, host('all.1', 0, 1_800, [10])])).toEqual([]);
    },
  );
});

describe('a total of counters whose zeros statsd leaves out', () => {
  const errors = { series, value: 'sum(x)', above: 2.5 };
  /** Each host counts one error now and then, and never in the same flush as another host. */
  const hosts = (from: number) => [
    host('1', 0, 7_200, [40, 840, 80, 120], 1),
    host('2', 10, 7_200, [80, 40, 1_000, 160], 1),
    host('3', from + 20, 7_200, [120, 40, 920, 80], 1),
    host('4', from + 30, 7_200, [2_400], 1),
  ];
  /** The first host counts a hundred errors in one flush. */
  const withBurst = (at: number) => [...hosts(1_200), host('1', at, at, [1], 100)];

  it('does not add up the errors of different flushes', () => {
    expect(pages(errors, hosts(1_200))).toEqual([]);
  });

  it('fires for one burst, and resolves with the next small count', () => {
    expect(pages(errors, withBurst(4_310))).toEqual([
      between(4_310, 4_330),
      between(-4_380, -4_320),
    ]);
  });

  it('does not let one burst complete `for`', () => {
    expect(pages({ ...errors, above: 50, for: '2m' }, withBurst(4_400))).toEqual([]);
  });

  it('is not confused with cron jobs that sleep for whole minutes', () => {
    const jobs = [host('1', 0, 7_200, [120, 420, 240, 420]), host('2', 60, 7_200, [480, 180, 240])];
    expect(pages(TOTAL, jobs)).toEqual([between(660, 2_100)]);
  });

  it('is not confused with hourly hosts that have lost points', () => {
    const gaps = [1, 1, 1, 1, 2, 1, 4, 1].map((hours) => hours * 3_600);
    const hourly = [host('1', 0, 72_000, gaps), host('2', 900, 72_000, gaps)];
    const late = hourly.map((points) =>
      points.map((each) => ({ ...each, value: each.at < 46_000 ? 1 : 100 })),
    );
    expect(pages(TOTAL, late)).toEqual([between(47_700, 51_400)]);
  });
});

describe.each([
  [0, 20, 80, 120, 180, 190, 250, 280],
  [59, 60, 179, 180, 299, 300],
  [19, 39, 59, 79, 140, 200, 260, 301],
])('after points at %d, %d, %d, %d and so on', (...times) => {
  const first = Math.min(...times);
  const last = Math.max(...times);
  const points = [
    ...times.flatMap((at) => host('1', at, at, [1])),
    ...host('1', last + 60, 600, [60]),
  ];

  it.each<ExpressionSketch>([
    { series: 'h.*.x', value: 'avg(series, 5m)', above: 90, for: '5m' },
    { series: { x: 'h.<host>.x' }, value: 'x', above: 90, for: '5m' },
    { series, when: 'held(max(x) > 90, 5m)' },
  ])('%j waits its full five minutes', (check) => {
    expect(pages(check, [points])).toEqual([between(first + 300, first + 480)]);
  });
});
