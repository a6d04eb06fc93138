/** Muted alerts make nobody look slow, and neither begin nor prolong an incident that has paged somebody. */

import { describe, expect, it } from 'vitest';
import { incidentsCommand } from '../../../../src/io/cli/history/incidents.ts';
import { reportCommand } from '../../../../src/io/cli/history/report.ts';
import { reviewCommand } from '../../../../src/io/cli/history/review.ts';
import { end } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { idOf } from '../incident-document/opening.ts';
import { ask, FILE, recorded, scenarioWith } from '../incident.ts';
import { writeJournal } from '../journal/journals.ts';
import { acknowledge, COMPANY, company, down } from './company.ts';

const INHIBITION = `inhibit_rules: [{source_matchers: ['alertname="Work"'], target_matchers: ['host=~"old.*"']}]`;
const WORK = { alertname: 'Work', severity: 'warning' };
const EARLY = `time_intervals: [{name: early, time_intervals: [{times: [{start_time: '00:00', end_time: '00:50'}]}]}]`;
const withRoutes = (...routes: readonly string[]): Scenario =>
  scenarioWith(COMPANY.replace('routes:', ['routes:', ...routes].join('\n    - ')) + EARLY);

async function journalled(scenario: Scenario): Promise<string> {
  const directory = await recorded(scenario);
  await writeJournal(directory, scenario.log);
  return directory;
}

/** Returns the start, the duration, the title and the time to acknowledge of each incident, oldest first. */
async function listOf(directory: string, ...flags: readonly string[]): Promise<string[]> {
  const { lines } = await ask(incidentsCommand, directory, ...flags);
  const rows = lines.slice(1).map((line) => line.split(' | '));
  return rows.map((cells) => [0, 1, 3, 6].map((i) => cells[i]).join(' | ')).reverse();
}

async function summaryOf(directory: string): Promise<unknown> {
  return JSON.parse((await ask(reviewCommand, directory, '-o', 'json')).text).summary.current;
}

describe.for([
  ['a silence', () => company().silence('s', ['host="old"'], { until: '50:00' })],
  ['an inhibition', () => scenarioWith(COMPANY + INHIBITION).push(WORK)],
  ['a time interval', () => withRoutes('{mute_time_intervals: [early]}')],
  [
    'a time interval on the paging route only',
    () => withRoutes('{escalation: later, continue: true}', '{mute_time_intervals: [early]}'),
  ],
] as const)('if %s mutes an alert until 00:50', ([, begin]) => {
  it('times the acknowledgement from the next tick, in the list, the review and the report', async () => {
    const scenario = end(begin().at('1:00').push(down('old')).at('50:00'), WORK);
    end(acknowledge(scenario.at('52:08'), down('old'), 'ana').at('55:00'), down('old'));
    const directory = await journalled(scenario.wait('5m'));

    const csv = await ask(incidentsCommand, directory, '--alert', 'Down', '-o', 'csv');
    const report = await ask(reportCommand, directory, idOf(down('old')));

    expect(await listOf(directory, '--alert', 'Down')).toEqual(['01:00 | 54m | Down on old | 8s']);
    expect(csv.lines[1]).toMatch(/,3240,8,1,false$/);
    expect(await summaryOf(directory)).toMatchObject({ toAcknowledge: { medianMs: 8_000 } });
    expect(report.text).toContain('acknowledgement came 8s after the muting had ended, from ana');
    expect(report.text).toContain('| 00:52:00 | The alert was no longer muted | 51m |');
  });
});

describe.for([
  ['silenced', () => company().silence('s', ['host="old"'], { until: '700:00:00' })],
  ['inhibited', () => scenarioWith(COMPANY + INHIBITION).push(WORK)],
] as const)('if a retired host is %s for good', ([, begin]) => {
  it.for(['steadily', 'with flaps'])(
    'keeps it out of other incidents, if it fires %s',
    async (how) => {
      const scenario = begin().at('1:00').push(down('old'));
      const at = (clock: string): Scenario =>
        how === 'steadily'
          ? scenario.at(clock)
          : end(scenario.at(clock), down('old')).push(down('old'));
      at('21:59').push(down('db'));
      end(acknowledge(at('22:08'), down('db'), 'ana').at('25:00'), down('db'));
      end(at('46:00').push(down('web')).at('50:00'), down('web'));
      const directory = await journalled(at('58:00').wait('1m'));

      const report = await ask(
        reportCommand,
        directory,
        idOf(down('db'), scenario.now - 36 * 60_000),
      );

      expect(await listOf(directory, '--alert', 'Down')).toEqual([
        '01:00 | - | Down on old | -',
        '21:59 | 3m1s | Down on db | 9s',
        '46:00 | 4m | Down on web | -',
      ]);
      expect(await summaryOf(directory)).toMatchObject({ incidents: 2, unresolved: 0 });
      expect(report.text).toContain('The alert fired on 2026-01-05 at 00:21:59');
      expect(report.text).toContain('The incident resolved at 00:25:00, after 3m1s.');
    },
  );
});

it('begins the incident after a maintenance with an alert that outlasts the maintenance', async () => {
  const scenario = company().silence('s', ['alertname="Down"'], { until: '50:00' });
  scenario.at('1:00').push(down('a')).at('5:00').push(down('b')).at('8:00').push(down('c'));
  acknowledge(end(scenario.at('20:00'), down('a')).at('52:08'), down('c'), 'ana');

  expect(await listOf(await journalled(scenario.wait('1m')))).toEqual([
    '01:00 | 19m | Down on a | -',
    '05:00 | - | Down on b, c | 8s',
  ]);
});

it('leaves an ended incident as it was when a muted alert of its group pages later', async () => {
  const scenario = company().silence('s', ['host="old"'], { until: '50:00' });
  end(scenario.at('1:00').push(down('old')).at('4:00').push(down('db')).at('9:00'), down('db'));

  expect(await listOf(await journalled(scenario.at('55:00')))).toEqual([
    '01:00 | - | Down on old | -',
    '04:00 | 5m | Down on db | -',
  ]);
});

it('keeps an alert in its incident if somebody silences it while it flaps', async () => {
  const scenario = end(company().at('1:00').push(down('a')).at('5:00'), down('a'));
  scenario.silence('s', ['host="a"'], { until: '9:00:00' });
  for (let i = 0; i < 4; i++) end(scenario.wait('5m').push(down('a')).wait('5m'), down('a'));

  expect(await listOf(await journalled(scenario))).toEqual(['01:00 | 44m | Down on a | -']);
});

it('keeps the lower level of a check in the incident of the level that inhibits it', async () => {
  const check = `checks: [{name: Hot, series: cpu, above: {minor: 80, critical: 90}}]`;
  const scenario = scenarioWith(COMPANY + check);
  scenario.at('1:00').reading('cpu', 95).at('8:00').reading('cpu', 85);

  expect(await listOf(await journalled(scenario.at('9:00').reading('cpu', 1)))).toEqual([
    '01:00 | 8m | Hot on cpu | -',
  ]);
});

it('sets a muted alert apart without a policy too, but not an alert that was silenced after its message', async () => {
  const scenario = scenarioWith(`global: {resolve_timeout: 1d}${FILE}`).silence(
    's-1',
    ['host="old"'],
    { until: '9:00:00' },
  );
  scenario.at('1:00').push(down('old')).at('4:00').push(down('a')).push(down('b'));
  scenario.at('4:30').silence('s-2', ['host="b"'], { until: '9:00:00' });
  end(end(scenario.at('8:00'), down('a')).at('9:00'), down('b'));

  expect(await listOf(await journalled(scenario))).toEqual([
    '01:00 | - | Down on old | -',
    '04:00 | 5m | Down on a, b | -',
  ]);
});
