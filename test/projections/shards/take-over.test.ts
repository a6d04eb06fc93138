/** A series with an alert moves to another shard while it is silent. */

import { expect, test } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { StateLimits } from '../../../src/commands/config.ts';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { REDUCERS_MAX } from '../../../src/projections/reducers.ts';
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
  return new Desk({ config: null, reducers: REDUCERS_MAX }).config(config, limits);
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
