/** Which points a Graphite monitor reports, and how far back it asks, against a mock that answers as graphite-web does. */

import { createServer } from 'node:http';
import { asyncScheduler, firstValueFrom, take, tap, toArray } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fromMsOf } from '../../../src/io/base/lib/time/graphite-spans.ts';
import { graphiteMonitor } from '../../../src/io/connectors/monitors/graphite/graphite-monitor.ts';
import type { MonitorContext } from '../../../src/io/connectors/monitors/monitor-type.ts';
import { readingConditionsOf } from '../../../src/projections/views/conditions/reading-conditions.ts';
import { realClock } from '../../io/connectors/monitors/world.ts';
import { Watch } from '../../projections/steps/watch.ts';
import { listenOnNewPort } from '../../support/listen.ts';

const HOUR = 3_600;
/** A full hour, in epoch seconds. */
const T = 472_222 * HOUR;

type Datapoints = readonly (readonly [value: number | null, seconds: number])[];
/** Returns the series of one target, for a range in epoch seconds. */
type Answer = (from: number, now: number) => readonly (readonly [name: string, Datapoints])[];

/** Like Whisper, begins with the step after `from`, and ends with the step that has not ended. */
function stored(name: string, step: number, valueAt: (age: number) => number | null): Answer {
  return (from, now) => {
    const first = from - (from % step) + step;
    const count = Math.max(1, Math.floor((now - first) / step) + 1);
    const times = Array.from({ length: count }, (_, i) => first + i * step);
    return [[name, times.map((time) => [time > now ? null : valueAt(now - time), time])]];
  };
}

/** Like `summarize` of an hour. The range cuts the first bucket, and the present cuts the last bucket. */
function hourly(perMinute: (bucket: number) => number, alignsToFrom = false): Answer {
  return (from, now) => {
    const points: [number, number][] = [];
    for (let time = alignsToFrom ? from : from - (from % HOUR); time < now; time += HOUR) {
      const minutes = (Math.min(now, time + HOUR) - Math.max(from, time)) / 60;
      points.push([minutes * perMinute(time), time]);
    }
    return [['sum', points]];
  };
}

/** A sum of 500, which is 40 while its step has not ended. */
const unfinished = (name: string, step = 60): Answer =>
  stored(name, step, (age) => (age < step ? 40 : 500));

/** Polls once at each of the `times`, in seconds after `T`. Returns the values of each poll, and the requests. */
async function poll(
  answers: Readonly<Record<string, Answer>>,
  times: readonly number[],
  checks: readonly string[] = [],
  settings: object = {},
) {
  const asked: string[] = [];
  let count = 0;
  const now = (): number => T + (times[count] ?? 0);
  const server = createServer((request, response) => {
    const query = new URLSearchParams(request.url?.split('?')[1]);
    const from = query.get('from') ?? '';
    const targets = query.getAll('target');
    asked.push(`${from} ${targets.join(' ')}`);
    const series = targets.flatMap(
      (each) => answers[each]?.(now() - fromMsOf(from) / 1_000, now()) ?? [],
    );
    response.end(JSON.stringify(series.map(([target, datapoints]) => ({ target, datapoints }))));
  });
  const url = `http://127.0.0.1:${await listenOnNewPort(server)}`;
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const { state } = new Watch(checks).scenario;
  const all = { url, from: '-5min', targets: Object.keys(answers), ...settings };
  const results = graphiteMonitor.run(
    {
      name: 'g',
      type: 'graphite',
      intervalMs: 5,
      timeoutMs: 60_000,
      settings: JSON.stringify(all),
    },
    {
      clock: { ...realClock, now: () => 1_000 * now() },
      node: { view: () => ({ state }) } as MonitorContext['node'],
      userAgent: 'test',
      lateAfterMs: 0,
      conditionsOf: (series) => readingConditionsOf(state, series),
      random: { next: () => 0.5, uuid: () => '' },
      scheduler: asyncScheduler,
    },
  );
  const polls = await firstValueFrom(
    results.pipe(
      tap(() => count++),
      take(times.length),
      toArray(),
    ),
  );
  const values = polls.map(({ readings }) =>
    readings.flatMap(([name, value]) => (name === 'g.up' ? [] : `${name}=${value}`)).join(' '),
  );
  return { asked, values, polls };
}

describe('the open step', () => {
  it.each(['sumSeries(a.*)', 'alias(transformNull(a), "x")', 'a.*|sumSeries()'])(
    'of %s is skipped',
    async (target) => {
      const { values } = await poll({ [target]: unfinished('x') }, [10, 40, 70]);
      expect(values).toEqual(['x=500', '', 'x=500']);
    },
  );

  it.each(['x', 'alias(a, "sum(x)")', "seriesByTag('name=x')"])(
    'of %s is evaluated',
    async (target) => {
      expect((await poll({ [target]: unfinished('x') }, [10])).values).toEqual(['x=40']);
    },
  );

  it('is decided for each target of a monitor', async () => {
    const answers = {
      'web.*': unfinished('web.a'),
      'alias(sumSeries(web.*), "web.all")': unfinished('web.all'),
    };
    expect((await poll(answers, [10])).values).toEqual(['web.a=40 web.all=500']);
  });

  it('follows skip_open_step if that is written', async () => {
    const answers = { a: unfinished('a'), 'sumSeries(b)': unfinished('b') };
    const valuesWith = async (skips: boolean) =>
      (await poll(answers, [10], [], { skip_open_step: skips })).values;
    expect([await valuesWith(true), await valuesWith(false)]).toEqual([
      ['a=500 b=500'],
      ['a=40 b=40'],
    ]);
  });
});

describe('an hourly sum', () => {
  const TARGET = "summarize(a, '1h')";

  it('is read over two hours, and never shows `below` an unfinished or a cut bucket', async () => {
    const { asked, values } = await poll(
      { [TARGET]: hourly(() => 10), b: stored('b', 60, () => null) },
      [60, 1_800, 3_660],
      ['series: sum, below: 100'],
    );
    expect(values).toEqual(['sum=600', 'sum=600', 'sum=600']);
    expect(new Set(asked)).toEqual(new Set([`-120min ${TARGET}`, '-5min b']));
  });

  it('begins a breach of `above` before its hour ends, and does not end it with the next hour', async () => {
    const answer = hourly((bucket) => (bucket === T ? 50 : 10));
    const { values } = await poll(
      { [TARGET]: answer },
      [600, 1_500, 3_660, 7_260],
      ['series: sum, above: 1000', 'series: sum, below: 100'],
    );
    expect(values).toEqual(['sum=600', 'sum=1250', 'sum=3000', 'sum=600']);
  });

  it('does not end a higher breach with an unfinished bucket', async () => {
    const { values } = await poll(
      { [TARGET]: hourly(() => 50) },
      [1_500],
      ['series: sum, above: {warning: 1000, critical: 2000}'],
    );
    expect(values).toEqual(['sum=3000']);
  });

  it.each([
    ['above: 1000, no_data: fire', 'sum=100 sum=200'],
    ['above: 1000, no_data: resolve, for: 15m', 'sum=100 sum=200'],
    ["when: 'missing(series, 30m)'", 'sum=100 sum=200'],
    ["when: 'held(series > 1000, 30m)'", 'sum=100 sum=200'],
    ["value: 'default(series, 0)', above: 1000", 'sum=100 sum=200'],
    ['above: 1000, no_data: fire, stale_after: 2h', 'sum=600 sum=600'],
    ["when: 'missing(series, 2h)'", 'sum=600 sum=600'],
    ["when: 'series > 1000'", 'sum=600 sum=600'],
  ])('gives the check {%s} the points that keep its series alive', async (keys, expected) => {
    const checks = [`series: sum, ${keys}`];
    const { values } = await poll({ [TARGET]: hourly(() => 10) }, [600, 1_200], checks);
    expect(values.map((each) => each.split(' ').at(-1)).join(' ')).toBe(expected);
  });

  it('is evaluated at once if its buckets begin at the start of the range', async () => {
    const answer = hourly((bucket) => (bucket > T - HOUR ? 1 : 10), true);
    expect((await poll({ "summarize(a, '1h', 'sum', true)": answer }, [600])).values).toEqual([
      'sum=60',
    ]);
  });
});

describe('the range', () => {
  it.each([
    ['x', HOUR, 'x=40', '-180min'],
    ['sumSeries(a)', 600, 'x=500', '-30min'],
    ['sumSeries(a)', 24 * HOUR, 'x=500', '-4320min'],
  ])('of %s grows to three steps of %d s', async (target, step, first, from) => {
    const { asked, values } = await poll({ [target]: unfinished('x', step) }, [1_750, 1_760]);
    expect([values[0], asked.at(-1)]).toEqual([first, `${from} ${target}`]);
  });

  const WINDOW = ["series: x, value: 'avg(series, 1h)', above: 5"];

  it('covers the windows of checks at the first poll, and after an outage', async () => {
    const { asked, polls } = await poll({ x: stored('x', 60, () => 1) }, [10, 70, 1_270], WINDOW);
    expect(asked).toEqual(['-5min x', '-63min x', '-5min x', '-5min x', '-20min x']);
    expect(polls.map(({ readings }) => readings.length - 1)).toEqual([61, 1, 20]);
  });

  it('stays short if a longer range comes from a coarser archive', async () => {
    const answer: Answer = (from, now) =>
      (now - from > 1_800 ? stored('x', 600, () => 7) : stored('x', 60, () => 1))(from, now);
    expect((await poll({ x: answer }, [10], WINDOW)).values).toEqual(['x=1 x=1 x=1 x=1 x=1']);
  });

  it('stays as it is written if the result depends on it', async () => {
    const { asked } = await poll({ 'integral(a)': stored('x', 60, () => 1) }, [10], WINDOW);
    expect(asked).toEqual(['-5min integral(a)']);
  });
});

describe('series with one name', () => {
  /** Each series has one value for each minute from `T` on, and its first value before that. */
  const named =
    (...all: readonly (readonly (number | null)[])[]): Answer =>
    (from, now) =>
      all.flatMap((values) =>
        stored('x', 60, (age) => values[Math.max(0, (now - age - T) / 60)] ?? null)(from, now),
      );
  const lastValues = (values: readonly string[]) => values.map((each) => each.split('=').at(-1));

  it.each([
    ['above: 90', '99'],
    ['below: 20', '10'],
    ["value: 'avg(series, 2m)', above: 90", '99'],
    ["when: 'series > 90'", '99'],
  ])('are evaluated by the series that is in breach of %s', async (keys, expected) => {
    for (const answer of [named([10], [99]), named([99], [10])]) {
      const { polls, values } = await poll({ a: answer }, [10], [`series: x, ${keys}`]);
      expect(lastValues(values)).toEqual([expected]);
      expect(polls[0]?.faults).toMatchObject([{ reason: 'duplicate-name' }]);
    }
  });

  it('stay in breach until every series has recovered', async () => {
    const answer = named([99, 10, 10, 10, 10], [10, 95, 70, 20, null]);
    const checks = ['series: x, above: 90, recover: 50'];
    const { values } = await poll({ a: answer }, [10, 70, 130, 190], checks);
    expect(lastValues(values)).toEqual(['99', '95', '70', '20']);
  });

  it('show a breach between two polls', async () => {
    const { values } = await poll(
      { a: named([1, 1, 1], [2, 99, 2]) },
      [10, 130],
      ['series: x, above: 90'],
    );
    expect(lastValues(values)).toEqual(['1', '99']);
  });

  it('are no fault if one only repeats the closed steps of the other', async () => {
    const answers = { x: unfinished('x'), 'highestCurrent(x, 1)': unfinished('x') };
    expect((await poll(answers, [10])).polls[0]?.faults).toEqual([]);
  });
});
