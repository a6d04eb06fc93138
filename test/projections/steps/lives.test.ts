/** A seeded sample of the lives of ordinary checks, and the stories that do not fit into 90 minutes. */

import { describe, expect, it } from 'vitest';
import { SEED } from '../../support/seed.ts';
import { allLives, faultsOf, type Life } from './lives.ts';

/** A prime, so that the sample is spread over the checks, the situations and both intervals. */
const NTH = 17;

it.each(allLives().filter((_, i) => i % NTH === SEED % NTH))('%s', (_, build) => {
  expect(faultsOf(build(SEED))).toEqual([]);
});

describe('a story', () => {
  const HOUR = 3_600;
  const DAY = 86_400;
  const each = (seconds: number, series: string, values: readonly number[]) =>
    values.map((value, i) => ({ series, value, stamp: 7 + i * seconds, at: 7 + i * seconds }));
  const twenty = (value: number) => Array<number>(20).fill(value);

  it.each<[string, Life]>([
    [
      'a hot host is terminated',
      {
        check: { series: 'cpu', value: 'avg(series, 5m)', above: 80, noData: 'resolve' },
        arrivals: each(60, 'cpu', twenty(99)),
        end: 3 * HOUR,
        wanted: [
          ['firing', 0, 600],
          ['resolved', 1_500, HOUR],
        ],
      },
    ],
    [
      'a host is busy for its last minute',
      {
        check: { series: { idle: 'idle' }, value: '100 - idle', above: 80, for: '5m' },
        arrivals: each(60, 'idle', [...twenty(70), 2]),
        end: HOUR,
        wanted: [],
      },
    ],
    [
      'the last point of a host is all that its window still holds',
      {
        check: { series: 'cpu', value: 'avg(series, 5m)', above: 80, noData: 'resolve' },
        arrivals: each(60, 'cpu', [...twenty(30), 99]),
        end: HOUR,
        wanted: [],
      },
    ],
    [
      'one burst comes in the second flush',
      {
        check: { series: 'thrown', value: 'sum(series, 1m)', above: 10 },
        arrivals: each(10, 'thrown', [1, 50]),
        end: 1_200,
        wanted: [
          ['firing', 10, 90],
          ['resolved', 60, 500],
        ],
      },
    ],
    [
      'a daily series is in breach for two days',
      {
        check: { series: { used: 'used', size: 'size' }, value: 'used / size', above: 0.9 },
        arrivals: [
          ...each(DAY, 'used', [50, 95, 96, 50]),
          ...each(DAY, 'size', [100, 100, 100, 100]),
        ].sort((a, b) => a.at - b.at),
        end: 3 * DAY + HOUR,
        wanted: [
          ['firing', DAY, DAY + 600],
          ['resolved', 3 * DAY, 3 * DAY + 600],
        ],
      },
    ],
  ])('%s', (_, life) => expect(faultsOf(life)).toEqual([]));
});
