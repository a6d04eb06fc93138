/** A series with an alert moves to another shard while it is silent. */

import { expect, test } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { StateLimits } from '../../../src/commands/config.ts';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { rowsOf } from '../../../src/projections/store/pages.ts';
import { BASE, configOf } from '../../config/reading.ts';
import { Desk } from '../../support/scenario.ts';

// Of a, b and c: b owns h2.x, c owns h1.x and job2.
const CHECKS = `checks:
  - {name: High, series: '*.x', above: 5, for: 5m}
  - {name: Low, series: '*.x', below: 1}
  - {name: Silent, series: '*.x', missing: 10m}
`;

function shardC(limits?: Partial<StateLimits>): Desk {
  const config = configOf(`${BASE}shard: {name: c, of: [a, b, c]}\n${CHECKS}`);
  return new Desk({ config: null }).config(config, limits);
}

function moved(name: string, values: Readonly<Record<string, number>>): Command {
  const alerts = Object.entries(values).map(([alertname, value]) => ({
    fingerprint: fingerprint(labelsFrom(Object.entries({ alertname, series: name }))),
    value,
  }));
  return { kind: 'takeOver', series: [{ name, alerts }] };
}

const seriesIn = ({ state }: Desk): string[] => [...rowsOf(state.series)].map(([, name]) => name);

test('its alerts fire at once, and the next reading decides on them', () => {
  const desk = shardC();
  desk.append(moved('h1.x', { High: 9, Silent: 0 }));
  expect(desk.timeline('breach')).toEqual([
    '0:00 breach High h1.x=9',
    '0:00 breach Silent h1.x=null',
  ]);
  expect(desk.firing()).toHaveLength(2);
  desk.at('1:00').reading('h1.x', 7).at('2:00').reading('h1.x', 3).at('30:00');
  expect(desk.timeline('resolved')).toEqual([
    '1:00 resolved Silent(h1.x): recovered',
    '2:00 resolved High(h1.x): recovered',
  ]);
  expect(desk.timeline('firing').slice(2)).toEqual(['13:00 firing Silent(h1.x)']);
});

test('the other checks of the series begin', () => {
  const desk = shardC();
  desk.append(moved('h1.x', { High: 9 }));
  expect(desk.at('30:00').timeline('firing')).toEqual([
    '0:00 firing High(h1.x)',
    '11:00 firing Silent(h1.x)',
  ]);
});

test('a reading wins, and so does an earlier copy', () => {
  const desk = shardC().reading('h1.x', 3);
  desk.append(moved('h1.x', { High: 9, Silent: 0 }));
  expect(desk.firing()).toEqual([]);

  const twice = shardC();
  twice.append(moved('h1.x', { High: 9 }), moved('h1.x', { High: 9, Low: 0 }));
  expect(twice.firing()).toHaveLength(1);
});

test('a series of another shard, or without a check, is not created', () => {
  const desk = shardC();
  desk.append(moved('h2.x', { High: 9 }), moved('job2', { High: 9 }));
  expect(seriesIn(desk)).toEqual([]);
});

test('the limits of series and of alerts hold', () => {
  const full = shardC({ maxSeries: 1 }).reading('job2', 3);
  full.append(moved('h1.x', { High: 9 }));
  expect([seriesIn(full), full.timeline('ignored').length]).toEqual([['job2'], 1]);

  const desk = shardC({ maxAlerts: 1 });
  desk.append(moved('h1.x', { High: 9, Silent: 0 }));
  expect([desk.firing().length, desk.timeline('deferred').length]).toEqual([1, 1]);
});

function withExpression(check: string, labels: Readonly<Record<string, string>>): Desk {
  const text = `${BASE}shard: {name: c, of: [a, b, c]}\nchecks: [{name: E, ${check}}]`;
  const desk = new Desk({ config: configOf(text) });
  const own = fingerprint(labelsFrom(Object.entries({ alertname: 'E', ...labels })));
  const series = [{ name: 'h1.x', alerts: [{ fingerprint: own, value: 9 }] }];
  return desk.append({ kind: 'takeOver', series });
}

const OWN = { series: 'h1.x' };

test.each([
  ["series: '*.x', above: {warning: 5, critical: 50}, for: 5m", { ...OWN, severity: 'warning' }],
  ["series: '*.x', value: 'avg(series, 5m)', above: 5", OWN],
  ["series: '*.x', above: 5, for: 2 of 3", OWN],
  ["series: '*.x', above: 5, no_data: fire", OWN],
  ["series: '*.x', when: 'missing(series, 5m)'", OWN],
  ["series: {p: '<host>.x'}, value: p, above: 5", { host: 'h1' }],
  ["series: {p: '<host>.x'}, when: 'missing(p, 5m)'", { host: 'h1' }],
])('the alert of an expression check fires while its series is silent: %s', (check, labels) => {
  const desk = withExpression(check, labels);
  expect(desk.firing()).toHaveLength(1);
  expect(desk.at('30:00').timeline('resolved')).toEqual([]);
  desk.reading('h1.x', 0).at('30:10').reading('h1.x', 0).at('30:20');
  expect([desk.timeline('firing').length, desk.firing()]).toEqual([1, []]);
});

test.each([
  [2, []],
  [0, ['5:02 resolved E(h1.x): recovered']],
])('a window that is not full yet ends no alert: readings of %d', (value, ends) => {
  const desk = withExpression("series: '*.x', value: 'sum(series, 5m)', above: 7", OWN);
  for (let minute = 0; minute < 10; minute++) desk.at(`${minute}:30`).reading('h1.x', value);
  expect(desk.timeline('resolved')).toEqual(ends);
});

test('a series that its check has created takes its alert over, unless it has had a reading', () => {
  const check = "checks: [{name: High, series: {p: h1.x}, when: 'p > 5 || missing(p, 1m)'}]";
  const config = configOf(`${BASE}shard: {name: c, of: [a, b, c]}\n${check}`);
  const alerts = [{ fingerprint: fingerprint(['alertname', 'High']), value: 1 }];
  const command: Command = { kind: 'takeOver', series: [{ name: 'h1.x', alerts }] };
  const desk = (): Desk => new Desk({ config, reducers: 9 });
  expect(desk().append(command, command).firing()).toHaveLength(1);
  expect(desk().reading('h1.x', 1).append(command).firing()).toEqual([]);
});

test('an alert that an edit has replaced is released with its successor, so no end is forwarded', () => {
  const file = (of: string, severity: string): ReturnType<typeof configOf> =>
    configOf(`${BASE}shard: {name: b, of: [${of}]}
checks: [{name: High, series: '*.x', above: 5, severity: ${severity}}]`);
  const desk = new Desk({ config: file('b', 'warning') }).reading('h1.x', 9).at('1:00');
  expect(desk.config(file('b', 'critical')).at('2:00').state.alerts.size).toBe(2);
  expect(desk.config(file('a, b, c', 'critical')).state.alerts.size).toBe(0);
});
