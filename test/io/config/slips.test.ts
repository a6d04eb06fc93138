/** What a person in a hurry writes: legal slips get a warning, and each hint names what was meant. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { problemText } from '../../../src/io/config/problems.ts';
import { scratch } from '../../system/blackbox/program.ts';
import { BASE, problemsOf, warningsOf } from './reading.ts';

const check = (lines: string): string => `${BASE}checks:\n- name: A\n  series: x.y\n  ${lines}\n`;
const when = (condition: string): string => check(`when: '${condition.replaceAll('x', 'series')}'`);
const cron = (line: string): string => `${BASE}heartbeats: [{name: h, grace: 5m, cron: '${line}'}]`;
const LOGIN = `account_sid: AC${'0'.repeat(32)}, auth_token: t`;
const twilio = (keys: string): string => `${BASE}    twilio_configs: [{${LOGIN}, ${keys}}]`;

test.each([
  [check('above: 0,015'), '(hint: write 0.015)'],
  [check("above: '0,5'"), 'write 0.5, without quotes'],
  [check('above: 1,500'), 'write 1500 or 1.5, whichever'],
  [check('above: 1,000,000'), 'write 1000000)'],
  [check('above: 1.000.000'), 'write 1000000)'],
  [check('above: 1.234,5'), 'write 1234.5)'],
  [check('above: 10 000'), 'write 10000)'],
  [check('above: 10_000'), 'write 10000)'],
  [check('above: 1.5k'), 'write 1500)'],
  [check('above: 2Gi'), 'write 2147483648)'],
  [check('above: 5GB'), 'write 5000000000 if'],
  [check('above: 90%'), 'write 90 if the series is in percent, or 0.9 if'],
  [check('above: 500ms'), 'or 0.5 if it is in seconds'],
  [check('above: 0x10'), 'write 16)'],
  [check('below: \u22125'), 'write -5)'],
  [check('above: 5-10'), 'write one number'],
  [`${BASE}max_series: 100,000`, 'write 100000'],
  [`${BASE}max_series: 10k`, 'write 10000)'],
  [check('missing: 2.5h'), 'write 2h30m for'],
  [check('missing: 0,5d'), 'write 12h for'],
  [check('missing: 2 weeks'), 'write 2w)'],
  [check('missing: 1h 30min'), 'write 1h30m)'],
  [check('missing: daily'), 'write 1d)'],
  [check('missing: 1M'), 'for months'],
  [when('x => 5'), 'write >='],
  [when('x =< 5'), 'write <='],
  [when('x <> 5'), 'write !='],
  [when('x > = 5'), 'remove the space'],
  [when('x > 0,5'), 'decimal point'],
  [when('x > 10k'), '10000'],
  [when('not x'), 'write ! in place of not'],
  [when('x > 1 AND x < 5'), 'write &&'],
  [cron('0 3 * * * root /bin/backup'), "write '0 3 * * *'"],
  [cron('0 9, 17 * * *'), "write '0 9,17 * * *'"],
  [cron('0 24 * * *'), 'midnight is the hour 0'],
  [cron('3 30 * * *'), "write '30 3 * * *'"],
  [cron('@daily root /bin/backup'), "write '@daily'"],
  [cron('@reboot'), 'use interval'],
  [cron('@nightly'), '@midnight'],
  [cron('0 22-6 * * *'), 'split'],
  [cron('0 3 * * monday'), 'three letters'],
  [cron('0 0 3 * * ?'), 'field of seconds'],
  [cron('CRON_TZ=Asia/Tokyo 0 3 * * *'), 'location: Asia/Tokyo'],
  [twilio("from: A, to: '0044 7700 900124'"), 'write + in place of 00'],
  [twilio("from: A, to: '+447700900124, +447700900125'"), 'write one number'],
])('the hint for %j has %j', (source, hint) => {
  expect(problemsOf(source).join('\n')).toContain(hint);
});

test.each([
  [when('10 < x < 20'), 'chain of comparisons'],
  [when('x == 500 || 503'), 'bare number'],
  [when('!x > 5'), 'write !(A > 5)'],
  [when('x < 10 && x > 90'), 'never true together'],
  [when('x == 1 && avg(x, 5m) > 1 && x == 2'), 'never true together'],
  [when('x != 200 || x != 204'), 'always true'],
  [when('x > 10 || 90 > x'), 'always true'],
  [when('x > x'), 'with itself'],
  [when('missing(x, 5m) > 300'), 'always false'],
  [when('1 > 0'), 'uses no input'],
  [check('value: series > 10\n  above: 10'), 'never crosses'],
  [check('above: {warning: 90, critical: 80}'), 'critical is reached before warning'],
  [check('below: {warning: 10, critical: 20}'), 'critical is reached before warning'],
  [cron('* 3 * * *'), "write '0 3 * * *'"],
  [cron('* */2 * * *'), "write '0 */2 * * *'"],
  [cron('* * * * 0'), "write '0 0 * * 0'"],
  [cron('*/45 * * * *'), 'interval: 45m'],
  [cron('*/90 * * * *'), 'interval: 90m'],
  [cron('0 12,22-6 * * *'), 'split the range'],
  [cron('0 3 * * sat-sun'), 'write sat-7'],
  [cron('0 3 1-7 * 1'), '1#1'],
  [cron('0 3 31 * *'), 'write L'],
  [twilio("from: '07700900123', to: '+447700900124'"), 'no country code'],
  [twilio("from: '+447700900124', to: '+44 7700 900124'"), 'same number'],
  [
    twilio("from: A, to: '+447700900124', api_url: 'http://127.0.0.1:1/2010-04-01/'"),
    'appends again',
  ],
  [
    `${BASE}    forward_configs: [{urls: ['http://127.0.0.1:1', 'http://127.0.0.1:1/']}]`,
    'same URL twice',
  ],
  [`${BASE}    deliver_within: 1m\n    fallback: none\n  - name: none`, 'notifies nobody'],
])('warns of %j', (source, part) => {
  expect(warningsOf(source)).toEqual([expect.stringContaining(part)]);
});

test.each([
  when('x > 10 && x < 20'),
  when('x < 10 || x > 90'),
  when('x >= 5 && x <= 5'),
  when('(x > 1) == (x < 9)'),
  when('(x > 1) + (x > 2) > 1'),
  when('x > 5 && avg(x, 5m) < 5'),
  check('value: series > 10\n  above: 0'),
  check('above: {warning: 80, critical: 90}'),
  check('below: {warning: 20, critical: 10}'),
  ...['* * * * *', '* 9-17 * * 1-5', '*/7 * * * *', '0 */12 * * *', '0 3 * * 1#1', '0 3 L * *'].map(
    cron,
  ),
  twilio("from: '894546', to: '+447700900124'"),
])('says nothing of %j', (source) => {
  expect(warningsOf(source)).toEqual([]);
});

describe('rotations', () => {
  const PEOPLE = 'abcdefg'.split('');
  const REST = `${BASE}people: [${PEOPLE.map((name) => `{name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:1'}]}`).join()}]
time_intervals:
  - {name: weekdays, time_intervals: [{weekdays: ['monday:friday'], location: Europe/Berlin}]}
  - {name: christmas, time_intervals: [{months: [december], days_of_month: ['24:26'], location: Europe/Berlin}]}
  - {name: office, time_intervals: [{times: [{start_time: '09:00', end_time: '17:00'}]}]}
`;
  const ALWAYS = 'people: [a], shift: 1w';
  const ALL = `people: [${PEOPLE.join()}]`;

  async function warningsFor(rotations: readonly string[]): Promise<readonly string[]> {
    const file = path.join(await scratch(), 'tocsin.yml');
    const items = rotations
      .map((each) => (each.includes('start:') ? `{${each}}` : `{start: 2026-12-07T00:00, ${each}}`))
      .join();
    await writeFile(
      file,
      `${REST}schedules: [{name: s, location: Europe/Berlin, rotations: [${items}]}]`,
    );
    const read = await readConfigFile({ file, now: Date.parse('2026-12-27T12:00Z') });
    return (read.ok ? read.warnings : read.problems).map(problemText);
  }

  test.each([
    [
      [`${ALL}, shift: 1d, active_time_intervals: [weekdays]`, ALWAYS],
      'rotations[0]: "f" and "g" have no shift in 365 days',
    ],
    [
      [ALWAYS, 'people: [b], shift: 1d, active_time_intervals: [christmas]'],
      'move this rotation up',
    ],
    [[ALWAYS, 'people: [b, c], shift: 1w'], 'rotation of "b" and "c" has no shift'],
    [[ALWAYS, 'people: [b], shift: 1w'], 'or add together: true'],
    [['people: [a, []], shift: 1w', 'people: [b, c], shift: 1w'], '"b" has no shift in 365 days'],
    [
      [
        'people: [b], shift: 1d, active_time_intervals: [weekdays], mute_time_intervals: [weekdays]',
        ALWAYS,
      ],
      'leave it no time',
    ],
    [
      [`${ALL}, shift: 1w, end: 2027-01-18T00:00`, ALWAYS],
      '"g" has no shift before the rotation ends',
    ],
    [['people: [b], shift: 1d, active_time_intervals: [office]', ALWAYS], '"office" is in UTC'],
    [['people: [a, b], shift: 1m'], 'm means minutes'],
    [['people: [b], shift: 1w, start: 2062-12-07T00:00', ALWAYS], 'no shift before the year 2062'],
  ])('%j gets a warning', async (rotations, part) => {
    expect(await warningsFor(rotations)).toEqual([expect.stringContaining(part)]);
  });

  test.each([
    [[`${ALL}, shift: 1w, active_time_intervals: [weekdays]`, ALWAYS]],
    [[`${ALL}, shift: 1d, active_time_intervals: [christmas]`, ALWAYS]],
    [[`${ALL}, shift: 90d`]],
    [[ALWAYS, 'people: [b, c], shift: 1w, together: true']],
    [['people: [b, []], shift: 1d', ALWAYS]],
    [['people: [[]], shift: 1d', ALWAYS]],
    [[`${ALL}, shift: 1d, end: 2026-12-08T00:00`, ALWAYS]],
    [[`${ALL}, shift: 1d, end: 2026-12-28T00:00`, ALWAYS]],
    [
      [
        `${ALWAYS}, active_time_intervals: [weekdays]`,
        `${ALWAYS}, mute_time_intervals: [weekdays]`,
        ALWAYS,
      ],
    ],
  ])('%j gets none', async (rotations) => {
    expect(await warningsFor(rotations)).toEqual([]);
  });
});
