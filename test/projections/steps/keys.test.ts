/** The keys `step` and `delay`, and the function `percentile`, in the configuration file. */

import { expect, it } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import { BASE } from '../../io/config/reading.ts';

const read = (keys: string) =>
  readConfig(`${BASE}checks:\n  - {name: A, above: 1, ${keys}}\n`, { file: 'tocsin.yml' });
const WINDOW = "series: a, value: 'avg(series, 1m)'";

it.each([
  [`${WINDOW}, step: 0s`, 'step', /must be from 1s to 1d.*remove the key/],
  [`${WINDOW}, delay: 0`, 'delay', /must be from 1s to 1d.*remove the key/],
  ['series: a, step: 10s', 'step', /evaluated at each reading.*remove step/],
  ['series: a, value: series * 8, delay: 1m', 'delay', /evaluated at each reading.*remove delay/],
  [
    "series: a, value: 'percentile(series, 5m, 95)'",
    'value',
    /second argument.*percentile\(…, 95, 5m\)/,
  ],
  ["series: a, value: 'percentile(series, 101, 5m)'", 'value', /at most 100/],
  ["series: {a: 'a.*'}, value: 'percentile(a)'", 'value', /percentile\(…, 95\) over series/],
])('refuses {%s} with the place and the fix', (keys, key, text) => {
  const result = read(keys);
  expect(result.ok).toBe(false);
  expect(JSON.stringify(result)).toContain(key);
  expect(JSON.stringify(result)).toMatch(text);
});

it('warns of a step that is longer than a window', () => {
  expect(JSON.stringify(read(`${WINDOW}, step: 5m`).warnings)).toMatch(
    /longer than the window of 1m.*at least 5m/,
  );
  expect(read(`${WINDOW}, step: 1m, delay: 2m`)).toMatchObject({ ok: true, warnings: [] });
});

it('marks a `stale_after` that is written with its default value', () => {
  const written = read(`${WINDOW}, stale_after: 10m`);
  const absent = read(WINDOW);
  if (!written.ok || !absent.ok) throw new Error('the checks are valid');
  expect(written.command.config.expressionChecks).toMatchObject([{ keepsLastValue: true }]);
  expect(absent.command.config.expressionChecks?.[0]).not.toHaveProperty('keepsLastValue');
});
