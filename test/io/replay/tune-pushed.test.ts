/** `tocsin tune` with an alert that Prometheus pushes, and with a name that it does not know; the ranking of `noise`. */

import { expect, test } from 'vitest';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { ack } from '../../projections/on-call/scenario.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ask, recorded, scenarioWith } from './incident.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/', send_resolved: false}]";
const FILE = `
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 30s
  routes: [{matchers: ['alertname="HighErrorRate"'], receiver: nobody, escalation: ops}]
receivers: [{name: chat, ${HOOK}}, {name: nobody}]
people: [{name: abe, ${HOOK}}, {name: bea, ${HOOK}}]
escalations: [{name: ops, steps: [{notify: [abe], wait: 10m}, {notify: [bea], wait: 5h}]}]
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90}]
`;
const ERRORS = { alertname: 'HighErrorRate' };
const KEY = fingerprint(labelsFrom(Object.entries(ERRORS)));

/** Fires from the minute `from` to the minute `to`. Like a node, it records a repeated push as a refresh. */
function fires(scenario: Scenario, from: number, to: number, answeredAt?: number): Scenario {
  const start = `${from}:00`;
  scenario.at(start).push(ERRORS, { from: start, until: `${from + 4}:00` });
  for (let minute = from + 2; minute < to; minute += 2) {
    const ends = [Date.parse('2026-01-05T00:00:00Z') + (minute + 4) * 60_000];
    scenario.at(`${minute}:00`);
    scenario.append({ kind: 'refresh', source: 'Prometheus', fingerprints: [KEY], ends });
    if (minute === answeredAt) ack(scenario, ERRORS, 'abe');
  }
  return scenario.at(`${to}:00`).push(ERRORS, { from: start, until: `${to}:00` });
}

/** The alert fires for 3, for 7, and for 40 minutes. Abe answers the last firing after 8 minutes. */
const WEEK = fires(fires(fires(scenarioWith(FILE), 1, 4), 60, 67), 120, 160, 128).at('170:00');

const tune = async (...flags: readonly string[]) =>
  ask(tuneCommand, await recorded(WEEK), '--check', ...flags);

test('without the `for` of the rule, each value is added to that `for`', async () => {
  const { code, lines, talk } = await tune('HighErrorRate', '--for', '5m,15m');

  expect(lines).toEqual([
    'FOR | FIRINGS | NOTIFIED | DELAY | NOT-FIRED | LONGEST | NOW',
    '+0s | 3 | abe 3 | 30s | - | - | now',
    '+5m | 2 | abe 2 | 5m30s | 1 | 3m | -',
    '+15m | 1 | abe 1 | 15m30s | 2 | 7m | -',
  ]);
  expect(talk).toContain('--current-for');
  expect(code).toBe(0);
});

test('with --current-for, each value replaces the `for` of the rule', async () => {
  const { lines } = await tune('HighErrorRate', '--for', '10m', '--current-for', '5m');

  expect(lines.slice(1)).toEqual([
    '5m | 3 | abe 3 | 5m30s | - | - | now',
    '10m | 2 | abe 2 | 10m30s | 1 | 8m | -',
  ]);
});

test('the timers of the route can be tried for a pushed alert', async () => {
  const { lines } = await tune('HighErrorRate', '--repeat-interval', '1h');
  expect(lines[1]).toContain('4h | 3 | abe 3');
});

test.for([
  [['HighErrorRate', '--for', '10m,2m', '--current-for', '5m'], /2m is shorter.*never pushed/],
  [['HighErrorRate', '--for=-2m'], /-2m is shorter.*never pushed/],
  [['HighErrorRate', '--for', 'soon'], /"soon" is not a duration/],
  [['HighErrorRate', '--above', '5'], /is pushed.*--above cannot be tried/],
  [['HighCpu', '--for', '5m', '--current-for', '1m'], /--current-for is only for/],
  [['HighErorRate', '--for', '5m'], /there is no check HighErorRate.*"HighErrorRate"/],
  [['HighCPU', '--for', '5m'], /there is no check HighCPU.*"HighCpu"/],
] as const)('tune refuses %s', async ([flags, message]) => {
  const { code, lines, talk } = await tune(...flags);

  expect(talk).toMatch(message);
  expect([code, lines]).toEqual([2, []]);
});

test('noise ranks by pages, then by notifications, and only then by firings', async () => {
  const scenario = scenarioWith(FILE.replace('group_wait: 30s', '$&\n  repeat_interval: 5m'));
  scenario.push({ alertname: 'DiskFillingUp' }, { until: '99:00' });
  for (const host of ['a', 'b', 'c']) scenario.push({ alertname: 'Blip', host }, { until: '2:00' });
  fires(scenario, 1, 4).at('40:00');

  const { lines } = await ask(noiseCommand, await recorded(scenario));

  const names = lines.slice(1).map((line) => line.split(' | ')[0]);
  expect(names).toEqual(['HighErrorRate', 'DiskFillingUp', 'Blip']);
});
