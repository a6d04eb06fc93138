/** `tocsin review`: its outputs, unknown time, teams that change, and bad input. */

import { rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { incidentsCommand } from '../../../../src/io/cli/history/incidents.ts';
import { noiseCommand } from '../../../../src/io/cli/history/noise.ts';
import { reviewCommand } from '../../../../src/io/cli/history/review.ts';
import { rewrite } from '../../../../src/io/daemon/app/journal/folder.ts';
import { rebuild } from '../../../../src/io/daemon/app/journal/rebuild.ts';
import { listJournal } from '../../../../src/io/replay/journal/files.ts';
import { interruptionsOf } from '../../../../src/io/replay/review/interruptions.ts';
import { daysOf, periodBefore } from '../../../../src/io/replay/review/periods.ts';
import { reviewSchema } from '../../../../src/io/service/api/review.ts';
import { end, fingerprintOf } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { thorough } from '../../../support/thorough.ts';
import { copiesOf, record } from '../../cli/recording.ts';
import { ask, scenarioWith, recorded } from '../incident.ts';
import { acknowledge } from '../incidents/company.ts';

const file = (owner = '', teams = ''): string => `
global: {resolve_timeout: 30d}
route: {receiver: chat, escalation: ops, group_by: [alertname], group_wait: 0s, group_interval: 10m}
receivers: [{name: chat}]
people: [{name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
schedules: [{name: first, rotations: [{people: [ana], start: 2026-01-05T00:00, shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [first], wait: 4h}]${owner && `, team: ${owner}`}}]
checks: [{name: HighCpu, series: 'cpu.*', above: 90}]
${teams && `teams: [${teams.replace(/\w+/g, '{name: $&, people: [ana]}')}]`}
`;

/** Plays an incident at 03:00 on a day of January. It is acknowledged after 2 minutes, and ends after 30. */
function night(scenario: Scenario, day: number, alertname = 'Down'): Scenario {
  scenario.until(Date.UTC(2026, 0, day, 3)).push({ alertname });
  acknowledge(scenario.wait('2m'), { alertname }, 'ana');
  return end(scenario.wait('28m'), { alertname }).wait('1h');
}

function reload(scenario: Scenario, source: string): Scenario {
  return scenario.append({ ...scenarioWith(source).state.config!.command, kind: 'config' });
}

/** Plays the nights from 5 to 10 January, and writes a data directory whose log has only the last night. */
const sixNights = copiesOf(async (directory) => {
  const scenario = scenarioWith(file());
  for (const day of [5, 6, 7, 8, 9]) night(scenario, day);
  const cut = scenario.log.length;
  night(scenario, 10);
  const log = await record(directory, {
    batches: scenario.log,
    snapshotsAt: [cut],
    segmentBytesMax: 100,
  });
  const order = { dataDirectory: directory, clusterId: 'cluster', dayBytesMax: Infinity };
  await rebuild({ ...order, from: 1, fromAt: 0, to: scenario.log.length }, () => undefined);
  await log.prune(cut);
  await log.close();
});

async function site() {
  const directory = await sixNights();
  return { directory, files: (await listJournal([directory])).files };
}

const days = (from: string, to: string) => ['--from', `2026-01-${from}`, '--to', `2026-01-${to}`];
const jsonOf = async (...flags: string[]) =>
  reviewSchema.parse(JSON.parse((await ask(reviewCommand, ...flags, '-o', 'json')).text));

it('prints each figure beside the period before, and nothing about teams if there are none', async () => {
  const { code, lines, text } = await ask(
    reviewCommand,
    (await site()).directory,
    ...days('07', '09'),
  );

  expect(code).toBe(0);
  expect(lines).toEqual(
    expect.arrayContaining([
      'Review of 2026-01-07 00:00 to 2026-01-09 00:00 (UTC)',
      'In brackets: 2026-01-05 00:00 to 2026-01-07 00:00',
      'incidents | 2 (2)',
      'to-ack median | 2m (2m)',
      'to resolve p90 | 30m (30m)',
      'ana | 2 (2) | 0 (0) | 2 (2) | 0 (0) | 0 (0) | 48h (48h)',
      'ana | first | 48h (48h)',
      'Down | 2 (2) | 2 (2) | 2 (2) | 0% (0%) | 0 | -',
    ]),
  );
  expect(text).not.toMatch(/team/i);
});

it('counts the alerts that page together as one incident', async () => {
  const scenario = night(night(scenarioWith(file()), 5), 6);
  for (const host of ['a', 'b', 'c']) scenario.push({ alertname: 'Storm', host }).wait('11m');
  // The second round of the escalation is no further incident.
  const directory = await recorded(scenario.wait('5h'));

  expect((await jsonOf(directory)).summary.current).toMatchObject({ incidents: 3, firings: 5 });
});

it('leaves out test pages, but no page that is about a test system', async () => {
  const scenario = scenarioWith(file());
  const summaries = ['Test page from the setup. Acknowledge it.', 'test', 'Test cluster is down'];
  for (const [id, summary] of summaries.entries()) {
    const labels = ['alertname', 'TocsinPage', 'id', String(id), 'to', 'ops'];
    scenario.append({ kind: 'page', labels, to: 'ops', summary, author: 'dee' }).wait('20m');
  }
  const directory = await recorded(scenario);

  const { summary } = await jsonOf(directory);
  const listed = await ask(incidentsCommand, directory, '--urgency', 'high');

  expect(summary.current).toMatchObject({ incidents: 1, firings: 1, sleep: 1 });
  expect(listed.lines.slice(1)).toEqual([expect.stringMatching(/^40:00 /)]);
});

it('reviews the whole day if both flags name that day', async () => {
  const { periods, summary } = await jsonOf((await site()).directory, ...days('07', '07'));

  expect(periods.current.to).toBe('2026-01-08T00:00:00.000Z');
  expect(summary.current?.incidents).toBe(1);
});

it('begins with the history by default, and shows the time before it as unknown', async () => {
  const { directory } = await site();
  const { code, lines } = await ask(reviewCommand, directory);

  expect(code).toBe(0);
  expect(lines[0]).toMatch(/^Review of 2026-01-05 00:00 to 2026-01-10 /);
  expect(lines).toContain('incidents | 6');
  expect(lines.filter((line) => line.includes('unknown'))).toEqual([
    'The period before is unknown: the history begins later.',
  ]);
});

it.for([
  ['before', '2025-06-01', '2025-07-01', 'the history begins later'],
  ['after', '2026-06-01', '2026-07-01', 'the history ends earlier'],
])('shows a period %s the history as unknown, and never as zero', async ([, from, to, reason]) => {
  const flags = [(await site()).directory, '--from', from!, '--to', to!];
  const { periods, summary } = await jsonOf(...flags);

  expect((await ask(reviewCommand, ...flags)).code).toBe(3);
  expect(summary).toEqual({ current: null, previous: null });
  expect(periods.current).toMatchObject({ hours: null, unknown: [{ reason }] });
  expect(new Set(periods.current.days.map(({ incidents }) => incidents))).toEqual(new Set([null]));
});

it('marks the sums of a period in which the journal has a hole', async () => {
  const { directory, files } = await site();
  await rm(files.find(({ day }) => day === '2026-01-07')!.path);
  const flags = [directory, ...days('06', '09')];

  const { code, lines } = await ask(reviewCommand, ...flags);
  const csv = await ask(reviewCommand, ...flags, '--table', 'days', '-o', 'csv');

  expect(code).toBe(3);
  expect(lines).toContain('incidents | 2+ (1+)');
  expect(csv.lines.slice(-3)).toEqual([
    '2026-01-06,current,1,false',
    '2026-01-07,current,unknown,false',
    '2026-01-08,current,1,true',
  ]);
  expect(csv.talk).toContain('the journal lacks this time');
});

it('is complete and unchanged after its files have become as thin as they can', async () => {
  const { directory, files } = await site();
  const before = await jsonOf(directory, ...days('07', '09'));
  for (const file of files) await rewrite(file, 'pages');

  expect(await jsonOf(directory, ...days('07', '09'))).toEqual(before);
  expect(before.periods.current.unknown).toEqual([]);
  expect(before.summary.current).toMatchObject({ incidents: 2, acknowledged: 2 });
});

it('keeps the interruptions and the hours of a storm whose file release 0.5.0 has thinned', async () => {
  const { directory, files } = await site();
  const thin = await rewrite(
    files.find(({ day }) => day === '2026-01-07')!,
    'pages',
  );
  await rewrite({ ...thin, hasIncidents: undefined }, 'pages');

  const { periods, summary } = await jsonOf(directory, ...days('07', '09'));

  expect(summary.current).toMatchObject({ interruptions: 2, onCallMs: 48 * 3_600_000 });
  expect(periods.current.unknown).toMatchObject([
    { reason: 'the journal has only a part of a storm' },
  ]);
});

it("measures people's hours in the zone of --tz", async () => {
  const flags = [(await site()).directory, ...days('07', '09'), '--tz', 'Asia/Tokyo'];
  const { periods, summary } = await jsonOf(...flags);

  expect(periods.current.from).toBe('2026-01-06T15:00:00.000Z');
  expect(summary.current).toMatchObject({ working: 2, sleep: 0 });
});

it('says that one day has most of the incidents, and how to list them', async () => {
  const scenario = night(scenarioWith(file()), 5).until(Date.UTC(2026, 0, 7, 3));
  for (let host = 0; host < 30; host++) scenario.push({ alertname: `Storm${host}` });
  scenario.wait('1m');
  // The short form ends the storm, because two days of its flushes are costly.
  for (let host = 0; host < thorough(0, 30); host++) end(scenario, { alertname: `Storm${host}` });
  const directory = await recorded(night(scenario, 9));

  const { lines } = await ask(reviewCommand, directory);
  const hint = lines.find((line) => line.includes('tocsin incidents')) ?? '';
  const flags = hint.slice(hint.indexOf('--')).split(' ');
  const listed = await ask(incidentsCommand, directory, ...flags, '-o', 'jsonl');

  expect(lines).toContain(
    '2026-01-07 had 30 of the 32 incidents of this period, so the medians mostly describe that day.',
  );
  expect(listed.lines).toHaveLength(30);
  expect(
    (await jsonOf(directory, ...days('07', '08'))).periods.current.dominantDay,
  ).toBeUndefined();
});

it('keeps the name of an alert as text in CSV and in the terminal', async () => {
  const directory = await recorded(night(scenarioWith(file()), 5, '=SUM(A1,"x")\u001b[2J'));

  const csv = await ask(reviewCommand, directory, '--table', 'alerts', '-o', 'csv');

  expect(csv.lines).toEqual([
    'alert,sleep,sleep_before,interruptions,interruptions_before,incidents,incidents_before,healed_percent,healed_percent_before,complete,complete_before,flaps,quiet_for',
    `"'=SUM(A1,""x"")\\u001b[2J",1,unknown,1,unknown,1,unknown,0,unknown,true,false,0,`,
  ]);
  expect((await ask(reviewCommand, directory)).text).not.toContain('\u001b');
});

it('shows the flaps and the longer `for` that noise finds', async () => {
  const scenario = scenarioWith(file());
  for (const minute of [1, 3, 5])
    scenario.at(`${minute}:00`).reading('cpu.a', 95).wait('40s').reading('cpu.a', 5);
  const directory = await recorded(scenario.wait('1h'));

  const [row] = JSON.parse((await ask(noiseCommand, directory, '-o', 'json')).text).noise;

  expect(row).toMatchObject({ flaps: 2, quietForMs: 41_000 });
  expect((await jsonOf(directory)).alerts).toMatchObject([
    { alertname: 'HighCpu', flaps: 2, quietForMs: 41_000, current: { incidents: 1, healed: 1 } },
  ]);
});

/** Returns what `incidents` and `noise` count for a team. */
async function countsOf(directory: string, team: string) {
  const flags = [directory, '--team', team, '-o', 'json'];
  const { incidents } = JSON.parse((await ask(incidentsCommand, ...flags)).text);
  const { noise } = JSON.parse((await ask(noiseCommand, ...flags, '--group-by', 'check')).text);
  const [{ acks, firings, pages }] = noise;
  return { incidents: incidents.length, firings, pages, acks };
}

it('leaves the past with the team that owned a policy then, and follows a renamed team', async () => {
  const scenario = night(scenarioWith(file('red', 'red, blue')), 5);
  night(night(reload(scenario, file('blue', 'red, blue')), 6), 7);
  const directory = await recorded(reload(scenario, file('navy', 'red, navy')));

  const { teams } = await jsonOf(directory);
  const { lines } = await ask(reviewCommand, directory, '--team', 'red');

  expect(teams).toMatchObject([
    { team: 'navy', current: { incidents: 2, interruptions: 2, onCallMs: 48 * 3_600_000 + 1 } },
    { team: 'red', current: { incidents: 1, interruptions: 1, onCallMs: 4.5 * 3_600_000 } },
  ]);
  expect(lines).toContain('incidents | 1');
  expect(await countsOf(directory, 'red')).toEqual({ incidents: 1, firings: 1, pages: 1, acks: 1 });
  expect(await countsOf(directory, 'navy')).toEqual({
    incidents: 2,
    firings: 2,
    pages: 2,
    acks: 2,
  });
  for (const command of [noiseCommand, incidentsCommand]) {
    const { code, talk } = await ask(command, directory, '--team', 'blue');
    expect({ code, talk }).toEqual({ code: 2, talk: expect.stringContaining('no team "blue"') });
  }
});

it.for(['ops', 'first', 'ana'])('counts a page by hand to %s under the paged team', async (to) => {
  const labels = ['alertname', 'TocsinPage', 'id', '1', 'to', to];
  const scenario = scenarioWith(file('red', 'red'));
  scenario.append({ kind: 'page', labels, to, summary: 'Customers cannot pay', author: 'support' });

  const directory = await recorded(scenario.wait('5m'));

  const { teams } = await jsonOf(directory);

  expect(await countsOf(directory, 'red')).toMatchObject({ incidents: 1, firings: 1, pages: 1 });
  expect(teams).toMatchObject([{ team: 'red', current: { incidents: 1, interruptions: 1 } }]);
});

it.for([
  { acknowledgedBy: 'ana gita', company: 34, platform: 34, payments: 25 },
  { acknowledgedBy: 'gita', company: 85, platform: 60, payments: 25 },
  { acknowledgedBy: 'ana', company: 34, platform: 34, payments: undefined },
])('measures each team by its own answer to a reassigned incident: %j', async (row) => {
  const { acknowledgedBy, company, payments, platform } = row;
  const policy = '{name: pay, team: payments, steps: [{notify: [ana], wait: 4h}]}';
  const source = file('platform', 'platform, payments').replace('escalations: [', `$&${policy}, `);
  const labels = { alertname: 'Down' };
  const scenario = scenarioWith(source).push(labels).wait('34s');
  if (acknowledgedBy.includes('ana')) acknowledge(scenario, labels, 'ana');
  const about = { alerts: [fingerprintOf(labels)], author: 'ana', before: 2 ** 40 };
  scenario
    .wait('26s')
    .append({ kind: 'reassign', to: 'pay', ...about })
    .wait('25s');
  if (acknowledgedBy.includes('gita')) acknowledge(scenario, labels, 'gita');
  const directory = await recorded(scenario.wait('1h'));

  const { summary, teams = [] } = await jsonOf(directory);
  const ofPayments = (await jsonOf(directory, '--team', 'payments')).summary;

  expect(
    [summary, teams[1]!, teams[0]!, ofPayments].map(
      ({ current }) => current?.toAcknowledge?.medianMs,
    ),
  ).toEqual([company, platform, payments, payments].map((seconds) => seconds && seconds * 1_000));
  for (const team of ['platform', 'payments'])
    expect(await countsOf(directory, team)).toMatchObject({ incidents: 1, firings: 1, pages: 1 });
});

it.for([
  [['--team', 'nobody'], 'there is no team "nobody" (hint: no team is defined)'],
  [days('06T03:00', '06T03:00'), 'the period is empty'],
  [['--from', '1990-01-01'], 'a review covers at most 10 years'],
] as const)('refuses %j', async ([flags, message]) => {
  const { code, talk, text } = await ask(
    reviewCommand,
    await recorded(night(scenarioWith(file()), 5)),
    ...flags,
  );

  expect({ code, text }).toEqual({ code: 2, text: '' });
  expect(talk).toContain(message);
});

it.for([
  ['a month', '2026-03-01T00:00+01:00', '2026-04-01T00:00+02:00', '2026-02-01T00:00+01:00'],
  ['a week', '2026-03-30T00:00+02:00', '2026-04-06T00:00+02:00', '2026-03-23T00:00+01:00'],
  ['other times', '2026-03-29T12:00+02:00', '2026-03-30T12:00+02:00', '2026-03-28T11:00+01:00'],
])('finds the period before %s across a change of the clocks', ([, ...texts]) => {
  const [from = 0, to = 0, before] = texts.map(Date.parse);
  expect(periodBefore({ from, to }, 'Europe/Berlin')).toEqual({ from: before, to: from });
});

it('begins a day whose midnight the clocks skip at the change', () => {
  const period = { from: Date.parse('2026-09-05T12:00Z'), to: Date.parse('2026-09-06T12:00Z') };
  expect(daysOf(period, 'America/Santiago')[1]).toMatchObject({
    day: '2026-09-06',
    from: Date.parse('2026-09-06T04:00Z'),
  });
});

it.for([
  ['0 4 8 12', '0 8'],
  ['0 5', '0 5'],
  ['0? 2 4?', '2'],
  ['0? 3? 9', '0? 9'],
])('counts pages at the minutes %s as interruptions at %s', ([sent = '', expected]) => {
  const about = { person: 'ana', nameThen: 'ana', zone: 'UTC', alertnames: [], teams: [] };
  const pages = sent.split(' ').map((text) => ({
    ...about,
    at: Number.parseInt(text, 10) * 60_000,
    isDelivered: !text.endsWith('?'),
  }));

  const found = interruptionsOf(pages).toSorted((a, b) => a.at - b.at);

  expect(
    found.map(({ at, kind }) => `${at / 60_000}${kind === 'unconfirmed' ? '?' : ''}`).join(' '),
  ).toBe(expected);
});
