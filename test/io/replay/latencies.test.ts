/** Each part of the delay of a first notification has its true name, in `explain` and in `report`. */

import { expect, test } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { roundedParts } from '../../../src/io/replay/story/latency-parts.ts';
import { storiesSchema } from '../../../src/io/service/api/stories.ts';
import type { Scenario } from '../../support/scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, scenarioWith } from './incident.ts';

const FILE = `
global: {resolve_timeout: 1d}
route:
  receiver: team
  group_by: [alertname]
  routes: [{matchers: [host=night], mute_time_intervals: [night]}]
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
inhibit_rules: [{source_matchers: [alertname=Power], target_matchers: [alertname=Fan]}]
time_intervals: [{name: night, time_intervals: [{times: [{start_time: '00:00', end_time: '00:07'}]}]}]
`;
const fan = (host: string) => ({ alertname: 'Fan', host });
const POWER = { alertname: 'Power' };
const silenced = (until: string): Scenario =>
  scenarioWith(FILE).silence('5e1f', ['host=a'], { until });
/** The group has its ticks at 0:30, 5:30, 10:30 and so on. */
const joined = (scenario: Scenario): Scenario =>
  scenario.push(fan('other')).at('1:00').push(fan('a'));

const CHECK = 'checks: [{name: Fan, series: fan, above: 1, for: 1m, labels: {host: a}}]';
const electedDuringBreach = (after: string): Scenario =>
  scenarioWith(FILE + CHECK)
    .readings({ fan: 2 })
    .at('0:20')
    .dies()
    .wait(after)
    .leads('n2');

async function recorded(scenario: Scenario): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.at('20:00').log });
  return folder;
}

test.each<readonly [string, () => Scenario, string]>([
  ['a new group', () => scenarioWith(FILE).push(fan('a')), '30s group wait'],
  ['a group that has notified', () => joined(scenarioWith(FILE)), '4m30s group interval'],
  ['a silence', () => silenced('13:00').push(fan('a')), '13m muted + 2m30s group interval'],
  [
    'a silence that ends before the next tick',
    () => joined(silenced('1:20')),
    '20s muted + 4m10s group interval',
  ],
  [
    'a silence that begins later',
    () => joined(scenarioWith(FILE)).at('2:00').silence('5e1f', ['host=a'], { until: '7:00' }),
    '5m muted + 4m30s group interval',
  ],
  [
    'an inhibition',
    () => scenarioWith(FILE).push(POWER).push(fan('a')).at('2:00').push(POWER, { until: '2:00' }),
    '2m muted + 3m30s group interval',
  ],
  [
    'a time interval',
    () => scenarioWith(FILE).push(fan('night')),
    '7m muted + 3m30s group interval',
  ],
  [
    'a new group without a leader',
    () => scenarioWith(FILE).push(fan('a')).at('0:10').push(fan('b')).dies().at('0:50').leads('n2'),
    '10s group wait + 40s no leader',
  ],
  [
    'a new group that has a leader again before its tick',
    () => scenarioWith(FILE).push(fan('a')).at('0:10').dies().at('0:20').leads('n2'),
    '30s group wait',
  ],
  [
    'a muted group that has a leader again before its tick',
    () => joined(silenced('2:00')).at('1:50').dies().at('2:10').leads('n2'),
    '1m muted + 3m30s group interval',
  ],
  ['a breach with a quick election', () => electedDuringBreach('900ms'), '1m for + 30s group wait'],
  [
    'a breach that an outage has extended',
    () => electedDuringBreach('5s'),
    '1m for + 30s group wait + 5s no leader',
  ],
])('explain names the delay of %s', async (_, scenario, parts) => {
  const { text } = await ask(explainCommand, await recorded(scenario()), 'host=~"a|night"');
  expect(/after it began = (.*)/.exec(text)?.[1]).toBe(parts);
});

test('the report has the same parts, and `groupMs` in JSON includes the group interval', async () => {
  const folder = await recorded(silenced('13:00').push(fan('a')));
  expect((await ask(reportCommand, folder, '-o', 'md')).text).toMatch(
    /muted 13 ?m\w*, group interval 2/,
  );
  const { text } = await ask(explainCommand, folder, 'host=a', '-o', 'json');
  expect(storiesSchema.parse(JSON.parse(text)).stories[0]?.lines.at(-1)).toMatchObject({
    latency: { mutedMs: 780_000, groupMs: 150_000 },
    groupIntervalMs: 150_000,
  });
});

test('`leaderMs` in JSON also counts an election that has delayed nothing', async () => {
  const folder = await recorded(electedDuringBreach('900ms'));
  const { text } = await ask(explainCommand, folder, 'host=a', '-o', 'json');
  expect(storiesSchema.parse(JSON.parse(text)).stories[0]?.lines.at(-1)).toMatchObject({
    latency: { forMs: 59_100, leaderMs: 900 },
    withoutLeader: { forMs: 900 },
  });
});

test('`--full` keeps the milliseconds', async () => {
  const folder = await recorded(scenarioWith(FILE).push(fan('a')));
  const { text } = await ask(explainCommand, folder, 'host=a', '--full');
  expect(text).toContain('30.000 s after it began = 30.000 group wait');
});

test.each([
  { exactMs: [300_000, 6_305, 15], shownMs: [300_000, 6_000] },
  { exactMs: [1_400, 2_450, 3_400], shownMs: [1_000, 3_000, 3_000] },
  { exactMs: [1_600, 2_500], shownMs: [2_000, 2_000] },
  { exactMs: [400, 300], shownMs: [] },
])('the parts $exactMs are rounded such that they add up', ({ exactMs, shownMs }) => {
  const parts = roundedParts(exactMs.map((ms) => ({ name: 'part', ms })));
  expect(parts.map(({ ms }) => ms)).toEqual(shownMs);
});
