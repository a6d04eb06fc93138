/** The zone files of the machine decide what a zone means, in schedules, heartbeats, time intervals and templates. */

import { afterEach, expect, test, vi } from 'vitest';
import { nextCronTime } from '../../../../src/io/base/lib/time/cron.ts';
import { machineZone, machineZoneName } from '../../../../src/io/base/lib/time/machine-zone.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { forgetZones } from '../../../../src/io/base/lib/time/zone-database.ts';
import { localTimeIn, offsetAt, zoneNamed } from '../../../../src/io/base/lib/time/zone.ts';
import { firstInstantAtLocalTime } from '../../../../src/projections/fold/alerting/on-call/schedules/local-times.ts';
import { installZone } from '../../../support/install-zone.ts';
import { BASE, configOf, problemsOf, warningsOf } from '../../config/reading.ts';

const HOUR_MS = 3_600_000;
const JANUARY = Date.parse('2027-01-04T00:00Z');

afterEach(() => {
  vi.unstubAllEnvs();
  forgetZones();
});

const schedule = (zone: string): string =>
  `${BASE}people: [{name: a, webhook_configs: [{url: 'http://127.0.0.1:1'}]}]\nschedules: [{name: s, location: '${zone}', rotations: [{people: [a], start: 2027-01-04T09:00, shift: 1d}]}]`;
const heartbeat = (zone: string): string =>
  `${BASE}heartbeats: [{name: h, cron: '0 9 * * *', grace: 1m, location: '${zone}'}]`;
const interval = (zone: string): string =>
  `${BASE}time_intervals: [{name: t, time_intervals: [{location: '${zone}'}]}]`;

test('the file of a zone wins over Node.js, also after an update of the file', async () => {
  const zone = 'America/Vancouver';
  for (const hours of [-7, -5]) {
    await installZone(zone, 'XST', hours);
    const nine = JANUARY + (9 - hours) * HOUR_MS;
    expect(firstInstantAtLocalTime(JANUARY + 9 * HOUR_MS, zone, localTimeIn)).toBe(nine);
    expect(nextCronTime({ expression: '0 9 * * *', zone }, JANUARY)).toBe(nine);
    expect(localTimeIn(nine, zone).minuteOfDay).toBe(540);
    expect(localTimeIn(nine, 'america/vancouver').minuteOfDay).toBe(540);
    expect(timeZones.at(zone, nine / 1_000)).toEqual({
      offsetSeconds: hours * 3_600,
      abbreviation: 'XST',
    });
  }
});

test('a zone that only the files have is accepted, and counts as UTC on a member without the file', async () => {
  await installZone('America/Newtown', 'NST', -3);
  expect(configOf(schedule('America/Newtown')).schedules?.[0]?.zone).toBe('America/Newtown');
  expect(offsetAt(JANUARY, 'America/Newtown')).toBe(-3 * HOUR_MS);
  vi.unstubAllEnvs();
  forgetZones();
  expect(offsetAt(JANUARY, 'America/Newtown')).toBe(0);
});

test('Local gets the name of a zone whose file has the same clocks', async () => {
  const file = await installZone('Africa/Abidjan', 'XST', 1.25);
  expect(machineZoneName(JANUARY, machineZone(file))).toBe('Africa/Abidjan');
});

test.each([
  ['BST', 'Europe/London'],
  ['ist', 'Asia/Kolkata'],
  ['PST', 'America/Los_Angeles'],
  ['CEST', 'Europe/Berlin'],
  ['UTC+2', 'Etc/GMT-2'],
  ['Berlin', 'Europe/Berlin'],
  ['America/New York', 'America/New_York'],
  ['SystemV/EST5', 'Europe/Berlin'],
  ['../zoneinfo/UTC', 'Europe/Berlin'],
])('location: %s is refused, with %s in the hint', (zone, meant) => {
  for (const sourceOf of [schedule, heartbeat, interval]) {
    expect(problemsOf(sourceOf(zone))).toEqual([
      expect.stringMatching(`is not a time zone .*${meant}`),
    ]);
    expect(warningsOf(sourceOf(meant))).toEqual([]);
  }
  expect(timeZones.at(zone, 0)).toBeUndefined();
  expect(zoneNamed(zone)).toBeNull();
});

test('BST in the log of an earlier release keeps the meaning that it had', () => {
  expect(offsetAt(JANUARY, 'BST')).toBe(6 * HOUR_MS);
});

test.each([
  ['europe/berlin', 'write Europe/Berlin'],
  ['EST', 'America/New_York'],
])('location: %s still loads, with a warning', (zone, hint) => {
  for (const sourceOf of [schedule, heartbeat, interval]) {
    expect(warningsOf(sourceOf(zone))).toEqual([expect.stringContaining(hint)]);
  }
});

test.each(['CET', 'US/Pacific', 'Asia/Calcutta', 'Etc/UTC', 'posix/Europe/Berlin'])(
  'location: %s is a zone',
  (zone) => {
    expect(warningsOf(interval(zone))).toEqual([]);
  },
);
