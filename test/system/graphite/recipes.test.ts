/** Each recipe of docs/guides/check-recipes.md pages once for an incident, and never for a deploy or a lost point. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { BASE, configOf, warningsOf } from '../../io/config/reading.ts';
import { pagesUnder, type Arrival } from '../../projections/steps/run.ts';
import { thorough } from '../../support/thorough.ts';
import { RECIPES } from './recipes.ts';

/** All times are in seconds. */
const INTERVAL = 10;
const BAD = 1_800;
const GOOD = 4_200;
const END = 6_000;
/** A disturbance strikes before the incident, while the alert fires, and after the alert has resolved. */
const STRIKES = [900, 3_900, 5_400];
const GB = 1e9;

/** One sender at the moment at which it measures. */
interface Moment {
  readonly host: string;
  /** The sender's place in the fleet, from 0. */
  readonly place: number;
  readonly time: number;
  readonly isBad: boolean;
  /** How long the sender has been running, and how much of that time belongs to the incident. */
  readonly uptime: number;
  readonly badUptime: number;
  /** Varies a value by up to 5%, in the same way in each run. */
  readonly roughly: (value: number) => number;
}

interface Traffic {
  /** A deploy replaces the hosts of a fleet. Without `hosts` there is one sender, which a deploy restarts. */
  readonly hosts?: number;
  /** The value of each series. The sender leaves out a series whose value is null. */
  readonly measure: (moment: Moment) => Readonly<Record<string, number | null>>;
  /** The alert must fire this long after the incident begins, and resolve this long after it ends, within a minute. */
  readonly after: readonly [firing: number, resolved: number];
  /** How long the sender runs before the time 0, to fill a long window. */
  readonly warmUp?: number;
  readonly isPolled?: true;
}

function disk(mount: string, free: number): Record<string, number> {
  return {
    [`collectd.db1.df-${mount}.df_complex-free`]: free,
    [`collectd.db1.df-${mount}.df_complex-reserved`]: 5 * GB,
    [`collectd.db1.df-${mount}.df_complex-used`]: 100 * GB - free,
  };
}

const TRAFFIC: Readonly<Record<string, Traffic>> = {
  DiskFull: {
    // During the incident, the disk hovers around the threshold.
    measure: ({ isBad, roughly }) => ({
      ...disk('root', 60 * GB),
      ...disk('var-lib', roughly(isBad ? 9.8 * GB : 30 * GB)),
    }),
    after: [0, 0],
  },
  DiskFullSoon: {
    // A log grows by 60 GB an hour, until somebody deletes it. Before that, a backup takes 20 GB for five minutes.
    measure: ({ isBad, time }) => {
      const log = isBad ? ((time - BAD) / 60) * GB : 0;
      const backup = time >= 600 && time < 900 ? 20 * GB : 0;
      return { ...disk('root', 60 * GB), ...disk('var-lib', 50 * GB - 1e4 * time - log - backup) };
    },
    after: [1_190, 0],
    warmUp: 3_600,
  },
  ErrorRatio: {
    hosts: 4,
    measure: ({ host, isBad, place, roughly, time }) => ({
      [`stats_counts.web.${host}.requests`]: Math.round(roughly(1_000)),
      [`stats_counts.web.${host}.errors`]: isBad ? 100 : time % 70 === 10 * place ? 60 : null,
    }),
    after: [130, 150],
  },
  ApiErrorRatio: {
    hosts: 4,
    measure: ({ badUptime, host, uptime }) => ({
      [`api.${host}.requests_total`]: 100 * uptime,
      [`api.${host}.errors_total`]: uptime + 9 * badUptime,
    }),
    after: [130, 150],
  },
  TrafficLow: {
    hosts: 4,
    measure: ({ host, isBad, roughly }) => ({
      [`stats.web.${host}.requests`]: roughly(isBad ? 30 : 80),
    }),
    after: [120, 0],
  },
  TooFewHosts: {
    hosts: 4,
    measure: ({ host, isBad, place, roughly }) => ({
      [`collectd.${host}.load.load.shortterm`]: isBad && place > 1 ? null : roughly(2),
    }),
    after: [300, 0],
  },
  QueueLag: {
    measure: ({ isBad, roughly, time }) => ({
      'queues.mail.produced': 1e6 + 500 * time,
      'queues.mail.consumed': 1e6 + 500 * time - roughly(isBad ? 12_000 : 200),
    }),
    after: [300, 0],
  },
  NoOrders: {
    measure: ({ isBad, time }) => ({
      'stats_counts.shop.orders': isBad || time % 70 >= 30 ? null : 2,
    }),
    after: [580, 0],
  },
  SlowHosts: {
    hosts: 40,
    // The first host is always slow.
    measure: ({ host, isBad, place, roughly }) => ({
      [`stats.timers.web.${host}.latency.mean`]: roughly(place < (isBad ? 5 : 1) ? 900 : 150),
    }),
    after: [300, 0],
  },
  SlowQueries: {
    // One point in ten minutes is slow in any case.
    measure: ({ isBad, roughly, time }) => ({
      'stats.timers.db.query.mean': roughly(isBad || time % 600 === 500 ? 400 : 20),
    }),
    after: [0, 570],
  },
  HalfOfLastWeek: {
    isPolled: true,
    // For five minutes, last week had a peak.
    measure: ({ isBad, roughly, time }) => ({
      'web.share_of_last_week': roughly(isBad || (time >= 300 && time < 600) ? 0.3 : 1),
    }),
    after: [600, 0],
  },
};

const WORST = 'through deploys and lost points';
const SITUATIONS = thorough(
  ['on a calm day', 'through deploys', 'through lost points', WORST],
  [WORST],
);

/** Each sender keeps its own second of the interval until a deploy, and some of its timestamps are a second late. */
function* arrivalsOf(
  { hosts, isPolled, measure, warmUp = 0 }: Traffic,
  situation: string,
): Generator<Arrival> {
  for (let time = -warmUp; time < END; time += INTERVAL) {
    for (let place = 0; place < (hosts ?? 1); place++) {
      // A deploy goes through the fleet in two minutes. Each sender is down for 20 seconds.
      const turn = INTERVAL * Math.floor((12 * place) / (hosts ?? 1));
      const deploys = situation.includes('deploys')
        ? STRIKES.map((strike) => strike + turn).filter((each) => each <= time)
        : [];
      const startedAt = deploys.length === 0 ? -warmUp : Math.max(...deploys) + 20;
      if (time < startedAt) continue;
      const noise = ((time / INTERVAL + 3) ** 2 * 31 + place * 17) % 101;
      const values = measure({
        host: `web${place}-${deploys.length}`,
        place,
        time,
        isBad: time >= BAD && time < GOOD,
        uptime: time - startedAt,
        badUptime: Math.max(0, Math.min(time, GOOD) - Math.max(startedAt, BAD)),
        roughly: (value) => value * (0.95 + noise / 1_000),
      });
      const stamp = time + ((3 * place + 7 * deploys.length) % INTERVAL) + Number(noise < 10);
      for (const [i, [series, value]] of Object.entries(values).entries()) {
        // Before each strike, the series of the first sender lose one point each, a minute apart.
        const isLost =
          situation.includes('lost points') && place === 0 && STRIKES.includes(time + 60 * (i + 1));
        if (value === null || isLost) continue;
        // A monitor polls every 30 seconds, and skips the open step.
        yield isPolled
          ? { series, value, stamp: time, at: 30 * Math.ceil((time + INTERVAL) / 30), isPolled }
          : { series, value, stamp, at: stamp + 0.2 };
      }
    }
  }
}

/** A story of one sender, for a recipe whose durations do not fit the incident of `TRAFFIC`. */
interface Story {
  readonly recipe: string;
  readonly title: string;
  readonly interval: number;
  /** Each item is a number of points, and the values of the series at each of these points. */
  readonly phases: readonly (readonly [count: number, (i: number) => Record<string, number>])[];
  /** The minutes in which the alert fires and resolves, in turn. */
  readonly minutes: readonly number[];
}

const cpu = (value: number) => () => ({ 'collectd.web1.cpu.percent-active': value });
const sensor = (swing: number) => (i: number) => ({
  'sensors.hall.temperature': 20 + swing * (1 + (i % 3)),
});
const volume = (used: number) => () => ({ 'backup.tape.used': used, 'backup.tape.size': 100 });

const STORIES: readonly Story[] = [
  {
    recipe: 'CpuStaysHigh',
    title: 'ignores one high reading',
    interval: 60,
    phases: [
      [5, cpu(75)],
      [1, cpu(91)],
      [30, cpu(75)],
    ],
    minutes: [],
  },
  {
    recipe: 'CpuStaysHigh',
    title: 'ignores a new host that is busy at first',
    interval: 10,
    phases: [
      [60, cpu(99)],
      [120, cpu(75)],
    ],
    minutes: [],
  },
  {
    recipe: 'CpuStaysHigh',
    title: 'fires after 15 minutes, and lasts until the value is below 70',
    interval: 10,
    phases: [
      [120, cpu(75)],
      [120, cpu(95)],
      [120, cpu(75)],
      [6, cpu(60)],
      [120, cpu(75)],
    ],
    minutes: [35, 60],
  },
  {
    recipe: 'SensorStuck',
    title: 'ignores a new healthy sensor',
    interval: 600,
    phases: [[30, sensor(1)]],
    minutes: [],
  },
  {
    recipe: 'SensorStuck',
    title: 'fires after two hours with one value',
    interval: 60,
    phases: [
      [90, sensor(1)],
      [150, sensor(0)],
      [10, sensor(1)],
    ],
    minutes: [209, 240],
  },
  {
    recipe: 'BackupVolumeFull',
    title: 'fires before the next report',
    interval: 3_600,
    phases: [
      [2, volume(50)],
      [2, volume(95)],
      [1, volume(50)],
    ],
    minutes: [127, 240],
  },
];

beforeAll(() => freezeStates(thorough(true, false)));
afterAll(() => freezeStates(true));

it('every recipe of the page has traffic or a story to test it', () => {
  const tested = new Set([...Object.keys(TRAFFIC), ...STORIES.map(({ recipe }) => recipe)]);
  // relay-recipe.test.ts has the story of the relay, which needs routes.
  expect(RECIPES.map(({ name }) => name)).toEqual([...tested, 'RelaySilent']);
});

it.each(RECIPES)('the recipe $name loads without a warning', ({ yaml }) => {
  expect(warningsOf(BASE + yaml)).toEqual([]);
});

it.each(STORIES)('the recipe $recipe $title', ({ interval, minutes, phases, recipe }) => {
  const { yaml = '' } = RECIPES.find(({ name }) => name === recipe) ?? {};
  const rounds = phases.flatMap(([count, measure]) =>
    Array.from({ length: count }, (_, i) => measure(i)),
  );
  const arrivals = rounds.flatMap((values, i) =>
    Object.entries(values).map(([series, value]) => ({
      series,
      value,
      stamp: i * interval,
      at: i * interval,
    })),
  );

  const pages = pagesUnder(configOf(BASE + yaml), { arrivals, end: rounds.length * interval });

  expect(pages.map(({ at }) => Math.round(at / 60))).toEqual(minutes);
});

describe.each(RECIPES.filter(({ name }) => name in TRAFFIC))(
  'the recipe $name',
  ({ name, yaml }) => {
    it.each(SITUATIONS)('fires once and resolves once %s', (situation) => {
      const traffic = TRAFFIC[name] as Traffic;
      const arrivals = [...arrivalsOf(traffic, situation)].sort((a, b) => a.at - b.at);

      const pages = pagesUnder(configOf(BASE + yaml), { arrivals, end: END });

      const [firing, resolved] = traffic.after;
      const inTheMinuteFrom = (time: number): unknown =>
        expect.toSatisfy((at: number) => at >= time && at <= time + 60, `from ${time}`);
      expect(pages).toEqual([
        { kind: 'firing', at: inTheMinuteFrom(BAD + firing) },
        { kind: 'resolved', at: inTheMinuteFrom(GOOD + resolved) },
      ]);
    });
  },
);

it('TrafficLow fires after five minutes if all hosts fall silent', () => {
  const { yaml = '' } = RECIPES.find(({ name }) => name === 'TrafficLow') ?? {};
  const arrivals = [...arrivalsOf(TRAFFIC['TrafficLow'] as Traffic, 'on a calm day')];

  const pages = pagesUnder(configOf(BASE + yaml), {
    arrivals: arrivals.filter(({ at }) => at < 600).sort((a, b) => a.at - b.at),
    end: BAD,
  });

  expect(pages.map(({ at, kind }) => [kind, Math.round((at - 600) / 60)])).toEqual([['firing', 5]]);
});
