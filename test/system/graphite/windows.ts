/** The windows that are compared with Graphite's moving functions, in the fold and in the running program. */

import { pointsAt } from './points.ts';
import { rounded, type Rendered } from './real-graphite.ts';

const FUNCTIONS = {
  avg: 'movingAverage',
  min: 'movingMin',
  max: 'movingMax',
  sum: 'movingSum',
  median: 'movingMedian',
};

/** One series has a point at each step, and the other has holes. */
const SERIES = 'app.{latency,errors}';

/** A window is exact with up to 64 points. */
export const WINDOWS = Object.entries(FUNCTIONS).flatMap(([own, graphite]) =>
  [1, 2, 9, 64].map((minutes) => ({
    name: `${own}${minutes}`,
    value: `${own}(series, ${minutes}m)`,
    target: `${graphite}(${SERIES},'${minutes}min')`,
  })),
);

export const WINDOW_CHECKS = WINDOWS.map(({ name, value }) => ({
  name,
  series: SERIES,
  value,
  above: 1e9,
}));

/** The value of each instance of a check, by the name of its series. */
export type Values = Readonly<Record<string, number | null>>;

/** One line for each value that is not Graphite's. A series is compared at the steps at which it has a point. */
export function differences(
  check: string,
  step: number,
  own: Values,
  graphite: Rendered = {},
): readonly string[] {
  return pointsAt(step)
    .filter(({ series }) => series === 'app.latency' || series === 'app.errors')
    .flatMap(({ series }) => {
      const [, values] = Object.entries(graphite).find(([name]) => name.includes(series)) ?? [];
      const actual = rounded(own[series]);
      const expected = rounded(values?.[step]);
      const isSame = actual !== null && expected !== null && Math.abs(actual - expected) < 1e-4;
      return isSame
        ? []
        : `${check} of ${series} at step ${step}: ${actual}, and Graphite has ${expected}`;
    });
}
