/** The checks with windows in the stored data of a release, and the points that they read. */

const ERRORS = { errors: '<host>.errors', requests: '<host>.requests' };

/** Each of these conditions has one instance that is in breach while the host `sick` has its problem. */
const CONDITIONS = {
  Average: { series: '*.cpu', value: 'avg(series, 10m)', above: 90 },
  Fleet: { series: { errors: '*.errors' }, value: 'sum(errors)', above: 10 },
  Held: { series: { cpu: '<host>.cpu' }, when: 'held(cpu > 90, 4s)' },
  Quota: {
    series: { used: '<host>.used', limit: '<host>.limit' },
    value: 'used / limit',
    above: 0.9,
    stale_after: '1h',
  },
  Rate: { series: '*.restarts', value: 'rate(series, 10m)', above: 4.8 },
  Ratio: { series: ERRORS, value: 'sum(errors, 10m) / sum(requests, 10m)', above: 0.45 },
  Smoothed: { series: ERRORS, value: 'avg(errors / requests, 10m)', above: 0.45 },
};

/** Each condition has a check that fires at once, and a check with the suffix `For` that stays pending. */
export const WINDOW_CHECKS = Object.entries(CONDITIONS).flatMap(([name, condition]) => [
  { name, ...condition },
  { name: `${name}For`, ...condition, for: '1h' },
]);

export const FIRING_WINDOWS = Object.keys(CONDITIONS);

export const INTERVAL_MS = 2_000;

/** Returns the carbon lines of two hosts at one time. The host `sick` has its problem until `healedAtSeconds`. */
export function pointsAt(seconds: number, healedAtSeconds = Infinity): string {
  const well = { cpu: 20, errors: 1, requests: 100, restarts: 0, used: 10 };
  const sick = {
    ...well,
    ...(seconds < healedAtSeconds && { cpu: 99, errors: 50, used: 95 }),
    restarts: 5 * Math.min(seconds, healedAtSeconds),
  };
  return Object.entries({ well, sick })
    .flatMap(([host, values]) =>
      Object.entries(values).map(([metric, value]) => `${host}.${metric} ${value} ${seconds}\n`),
    )
    .join('');
}
