/** Captures in the single pattern of a check. */

import { expect, it } from 'vitest';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { BASE, problemsOf, warningsOf } from '../../io/config/reading.ts';
import { Watch } from './watch.ts';

const fileWith = (keys: string): string => `${BASE}checks: [{name: C0, ${keys}}]`;

/** Returns the labels of each firing alert, without its name. */
function firingIn({ scenario }: Watch): readonly string[] {
  const texts = scenario.firing().map(({ labels: { alertname: _name, ...labels } }) =>
    Object.entries(labels)
      .map((pair) => pair.join('='))
      .join(' '),
  );
  return texts.toSorted();
}

const POINTS = { 'c.a.df-root': 9, 'c.a.df-var': 9, 'c.b.df-root': 1, 'c.b.df-var': 1 };

it.each([
  ["series: 'c.<host>.df-root', above: 5", ['host=a']],
  ["series: 'c.<host>.df-root', below: 5, for: 20s", ['host=b']],
  ["series: 'c.<host>.df-root', above: {warning: 5, critical: 20}", ['host=a severity=warning']],
  ["series: 'c.<host>.df-root', value: 'avg(series, 30s)', above: 5", ['host=a']],
  ["series: 'c.<host>.df-root', when: series > 5", ['host=a']],
  ["series: 'c.<host>.df-<mount>', above: 5, exclude: ['c.<host>.df-var']", ['host=a mount=root']],
  ["series: 'c.<host>.df-*', above: 5", ['host=a node2=root', 'host=a node2=var']],
  ["series: 'c.<host>.*', value: sum(series), above: 10", ['host=a']],
])('{%s} gives its alerts the labels %j', (keys, expected) => {
  expect(warningsOf(fileWith(keys))).toEqual([]);
  expect(firingIn(new Watch([keys]).live(9, 10, () => POINTS))).toEqual(expected);
});

it.each([
  ["series: 'c.<host>.df-{root,usr}', above: 5", /other wildcards/],
  ["series: 'c.<host>*.df-root', above: 5", /both a capture and a wildcard/],
  ["series: 'c.<host>.df-root', above: 5, labels: {host: x}", /sets the label host/],
])('{%s} loads with a warning, and watches its series', (keys, warning) => {
  expect(warningsOf(fileWith(keys))).toEqual([expect.stringMatching(warning)]);
  expect(firingIn(new Watch([keys]).live(9, 10, () => POINTS))).toEqual([
    expect.stringContaining('series=c.a.df-root'),
  ]);
});

it.each([
  ['c.<host>.df-root', ['host=a']],
  ['c.<host>.*', ['host=a node2=df-root', 'host=a node2=df-var']],
])('%s with `missing` fires for a host that stops, and creates no series', (series, expected) => {
  const watch = new Watch([`series: '${series}', missing: 1m`]);
  expect(firingIn(watch.live(12, 10, () => ({})))).toEqual([]);
  expect([...rowsOf(watch.scenario.state.series)]).toEqual([]);
  watch.live(3, 10, () => POINTS).live(9, 10, () => ({ 'c.b.df-root': 1, 'c.b.df-var': 1 }));
  expect(firingIn(watch)).toEqual(expected);
  expect(firingIn(watch.live(1, 10, () => POINTS))).toEqual([]);
});

it.each(['above: 5', 'missing: 1m'])(
  'watches each tagged series with %s, although several have the same captures',
  (keys) => {
    const check = `series: 'cpu;host=<host>', ${keys}`;
    expect(warningsOf(fileWith(check))).toEqual([expect.stringMatching(/further tags/)]);
    const healthy = 'cpu;core=1;host=a';
    const bad = 'cpu;core=2;host=a';
    const watch = new Watch([check]).live(3, 10, () => ({ [healthy]: 1, [bad]: 9 }));
    expect(firingIn(watch.live(9, 10, () => ({ [healthy]: 1 })))).toEqual([`series=${bad}`]);
  },
);

it('keeps the captures of a pattern with tags if a function combines its series', () => {
  const watch = new Watch(["series: 'cpu;host=<host>', value: max(series), above: 5"]);
  watch.live(9, 10, () => ({ 'cpu;core=1;host=a': 1, 'cpu;core=2;host=a': 9 }));
  expect(firingIn(watch)).toEqual(['host=a']);
});

it('takes escaped angle brackets as text', () => {
  const watch = new Watch(["series: 'c.[<]host[>]', above: 5"]);
  expect(firingIn(watch.live(1, 10, () => ({ 'c.<host>': 9, 'c.a': 9 })))).toEqual([
    'series=c.<host>',
  ]);
});

it('reports a mistake in an expression as it does without captures', () => {
  expect(problemsOf(fileWith("series: 'c.<host>', value: 'avg(load, 1m)', above: 5"))).toEqual([
    expect.stringMatching(/value.*load/),
  ]);
});
