/** `tocsin review` and `tocsin incidents` by incident: storms, expiries, responders, teams, and Tocsin's own availability. */

import { expect, it } from 'vitest';
import { incidentsCommand } from '../../../../src/io/cli/history/incidents.ts';
import { reportCommand } from '../../../../src/io/cli/history/report.ts';
import { reviewCommand } from '../../../../src/io/cli/history/review.ts';
import { DOCUMENTS } from '../../../../src/io/cli/shared/documents.ts';
import { availabilityOf } from '../../../../src/io/replay/review/availability.ts';
import { reviewSchema } from '../../../../src/io/service/api/review.ts';
import { end, fingerprintOf } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { ask, recorded, scenarioWith } from '../incident.ts';
import { acknowledge, company, COMPANY, down } from '../incidents/company.ts';

const AS_JSON = ['-o', 'json'];
const reviewOf = async (...flags: string[]) =>
  reviewSchema.parse(JSON.parse((await ask(reviewCommand, ...flags, ...AS_JSON)).text));

function acknowledgeAll(scenario: Scenario, alerts: readonly object[], comment = ''): Scenario {
  const terms = { author: 'ana', comment, durationMs: null, before: 2 ** 40 };
  return scenario.append({ kind: 'ack', alerts: alerts.map(fingerprintOf), ...terms });
}

it('counts a storm once, so that the median is what people lived through', async () => {
  const scenario = scenarioWith(COMPANY.replace('group_wait: 0s', 'group_wait: 5s'));
  for (const minutes of [7, 10, 17]) {
    const labels = { alertname: `Slow${minutes}` };
    end(acknowledge(scenario.push(labels).wait(`${minutes}m`), labels, 'ana').wait('1m'), labels);
  }
  const hosts = Array.from({ length: 60 }, (_, i) => down(`h${i}`));
  // The whole storm is in the first page.
  for (const labels of hosts) scenario.push(labels);
  const directory = await recorded(
    acknowledgeAll(scenario.wait('26s'), hosts, 'Rack 7').wait('1m'),
  );

  const table = await ask(reviewCommand, directory);
  const list = await ask(incidentsCommand, directory);
  const json = JSON.parse((await ask(incidentsCommand, directory, ...AS_JSON)).text);

  expect(table.lines).toEqual(
    expect.arrayContaining(['incidents | 4', 'firings | 63', 'to-ack median | 10m']),
  );
  const id = `20260105-0037-${hosts.map(fingerprintOf).sort()[0]}`;
  expect(list.lines).toHaveLength(5);
  expect(list.lines[1]).toBe(
    `37:00 | - | still fires | Down on 60 hosts | ana | acknowledged | 26s | ana | ops | 60 | ${id} | Rack 7`,
  );
  expect(DOCUMENTS['incidents']?.parse(json)).toEqual(json);
  expect(json.incidents[0]).toMatchObject({ id, address: id, notes: [{ text: 'Rack 7' }] });
  expect(json.incidents[0].labels).toEqual({ alertname: 'Down' });
});

it('lists an incident that began days before the range with an address, but without an id', async () => {
  const warning = { alertname: 'Full', severity: 'warning' };
  const scenario = scenarioWith(COMPANY.replace('interval: 3m', 'interval: 1d')).push(warning);
  const flags = [await recorded(scenario.wait('4d')), '--from', '2026-01-08'];

  const { incidents } = JSON.parse((await ask(incidentsCommand, ...flags, ...AS_JSON)).text);
  const table = await ask(incidentsCommand, ...flags);

  expect(incidents).toMatchObject([{ id: null, isCarried: true }]);
  expect(table.lines[1]).toContain(incidents[0].address);
  expect(table.text).toContain('…');
  const [, from = ''] = /\(hint: --from (\S+)\)/.exec(table.talk) ?? [];
  expect((await ask(incidentsCommand, flags[0]!, '--from', from)).text).not.toContain('…');
  expect(incidents[0].address).toBe(`20260105-0000-${fingerprintOf(warning)}`);
});

it('takes an expiry neither as resolved nor as healed', async () => {
  const scenario = company().push(down('h1'), { until: '5:00' }).at('50:00');
  const directory = await recorded(scenario);

  const { alerts, summary } = await reviewOf(directory);

  expect(summary.current).toMatchObject({
    unresolved: 1,
    expired: 1,
    toResolveUnacknowledged: null,
  });
  expect(alerts[0]?.current).toMatchObject({ incidents: 1, healed: 0 });
  expect((await ask(incidentsCommand, directory, '--ending', 'expired')).lines).toHaveLength(2);
});

it('counts the page to a responder as an interruption, and not as an incident', async () => {
  const scenario = acknowledge(company().push(down('h1')).wait('2m'), down('h1'), 'ana');
  const id = `20260105-0000-${fingerprintOf(down('h1'))}`;
  const labels = ['alertname', 'TocsinPage', 'id', '1', 'incident', id, 'to', 'ben'];
  scenario.append({ kind: 'page', labels, to: 'ben', summary: 'Help', author: 'ana' });
  const directory = await recorded(scenario.wait('5m'));

  const { summary } = await reviewOf(directory);

  expect(summary.current).toMatchObject({
    incidents: 1,
    firings: 1,
    unanswered: 0,
    interruptions: 2,
  });
  expect((await ask(incidentsCommand, directory)).lines).toHaveLength(2);
});

it('measures a team that gets a part of a storm from the reassignment to its own answer', async () => {
  const owned = COMPANY.replace('{name: ops,', '$& team: red,').replace(
    '{name: help-desk,',
    '$& team: blue,',
  );
  const teams = 'teams: [{name: red, people: [ana]}, {name: blue, people: [ben]}]';
  const hosts = ['h1', 'h2', 'h3'].map(down);
  const scenario = scenarioWith(owned + teams);
  for (const labels of hosts) scenario.push(labels);
  acknowledgeAll(scenario.wait('1m'), hosts).wait('4m');
  const passed = hosts.slice(1);
  const about = { alerts: passed.map(fingerprintOf), author: 'ana', before: 2 ** 40 };
  scenario.append({ kind: 'reassign', to: 'help-desk', ...about }).wait('3m');
  for (const labels of passed) acknowledge(scenario, labels, 'ben').wait('1m');
  for (const labels of hosts) end(scenario, labels);

  const review = await reviewOf(await recorded(scenario.wait('5m')));

  const figures = (firings: number, toAcknowledge: number, toResolve: number) => ({
    incidents: 1,
    firings,
    toAcknowledge: { medianMs: toAcknowledge * 60_000 },
    toResolve: { medianMs: toResolve * 60_000 },
  });
  expect(review.summary.current).toMatchObject(figures(3, 1, 10));
  expect(review.teams).toMatchObject([
    { team: 'blue', current: figures(2, 3, 5) },
    { team: 'red', current: figures(3, 1, 10) },
  ]);
});

it('counts nothing as healed for a team if another team had answered', async () => {
  const owned = COMPANY.replace('{name: ops,', '$& team: red,').replace(
    '{name: later, urgency: low, steps: [{notify: [ana]',
    '{name: later, team: blue, steps: [{notify: [ben]',
  );
  const teams = 'teams: [{name: red, people: [ana]}, {name: blue, people: [ben]}]';
  const scenario = scenarioWith(owned + teams).push(down('h1'));
  acknowledge(scenario.wait('1m'), down('h1'), 'ana').wait('10m');
  const about = { alerts: [fingerprintOf(down('h1'))], author: 'ana', before: 2 ** 40 };
  end(scenario.append({ kind: 'reassign', to: 'later', ...about }).wait('3m'), down('h1'));
  const directory = await recorded(scenario.wait('5m'));

  const { text } = await ask(reviewCommand, directory, '--team=blue', '-o', 'json');

  expect(JSON.parse(text)).toMatchObject({
    summary: { current: { unanswered: 1 } },
    alerts: [{ current: { incidents: 1, healed: 0 } }],
  });
});

it('lists a comment once if a client has acknowledged a storm in several requests', async () => {
  const hosts = ['h1', 'h2', 'h3'].map(down);
  const scenario = company();
  for (const labels of hosts) scenario.push(labels);
  for (const labels of hosts) acknowledge(scenario.wait('1s'), labels, 'ana', 'Rack 7');

  const { text } = await ask(incidentsCommand, await recorded(scenario), ...AS_JSON);

  expect(JSON.parse(text).incidents).toMatchObject([{ notes: [{ text: 'Rack 7' }] }]);
});

it('prints its own availability in a table, in Markdown, in CSV and in JSON', async () => {
  const scenario = company().at('5:00').push({ alertname: '<b>|' }).wait('1s').dies();
  scenario.at('6:01').leads('n2').at('30:00').push(down('h1'));
  const flags = [
    await recorded(scenario),
    '--from',
    '2026-01-04T23:50',
    '--to',
    '2026-01-05T00:30',
  ];
  const printed = async (...more: string[]) => (await ask(reviewCommand, ...flags, ...more)).lines;

  expect((await reviewOf(...flags)).periods).toMatchObject({
    current: {
      availability: { percent: 96.666, upMs: 1_740_000, downMs: 60_000, unknownMs: 600_000 },
    },
    previous: { availability: { percent: null } },
  });
  expect(await printed()).toContain('current | 96.666% | 29m | 1m | 10m');
  expect(await printed('-o', 'md')).toEqual(
    expect.arrayContaining([
      "## Tocsin's own availability",
      '| current | 96.666% | 29m | 1m | 10m |',
      expect.stringContaining('| \\<b\\>\\| | 2+ |'),
    ]),
  );
  expect(await printed('--table', 'availability', '-o', 'csv')).toEqual([
    'period,available_percent,up_seconds,down_seconds,unknown_seconds',
    'current,96.666,1740,60,600',
    'previous,unknown,0,0,2400',
  ]);
});

it.for([
  { kind: 'no leader', expected: { percent: 99.999, downMs: 1_000, unknownMs: 0 } },
  { kind: 'lost history', expected: { percent: 100, downMs: 0, unknownMs: 1_000 } },
] as const)('measures a year with one second of the kind $kind', ({ expected, kind }) => {
  const year = { from: Date.UTC(2026, 0), to: Date.UTC(2027, 0) };
  // Only the last second of this outage lies in the year.
  const outage = { from: '2025-12-31T23:00:00Z', to: '2026-01-01T00:00:01Z', kind, text: '' };

  expect(availabilityOf(year, [outage], [])).toMatchObject(expected);
});

it.for([
  { returns: false, ending: 'expired', healed: 0 },
  { returns: true, ending: 'resolved', healed: 1 },
])(
  'says $ending in the list and the review if one host expires, returns ($returns), and the last host resolves',
  async ({ ending, healed, returns }) => {
    const scenario = company().push(down('h1'), { until: '5:00' }).push(down('h2')).at('47:00');
    if (returns) end(scenario.push(down('h1')).at('48:00'), down('h1'));
    const directory = await recorded(end(scenario.at('49:00'), down('h2')).wait('1h'));

    const { alerts, summary } = await reviewOf(directory);
    const list = await ask(incidentsCommand, directory, '--ending', ending, ...AS_JSON);

    expect(JSON.parse(list.text).incidents).toMatchObject([
      { ending, endedAt: '2026-01-05T00:49:00.000Z' },
    ]);
    expect([alerts[0]?.current?.healed, summary.current?.expired]).toEqual([healed, 1 - healed]);
  },
);

it.for([[[]], [['--by', 'incident']]])(
  'counts a storm once in each format, with %j',
  async ([by = []]) => {
    const scenario = company().push(down('h1')).push(down('h2')).wait('1m');
    const flags = [await recorded(scenario), ...by];
    const printed = async (command: typeof reviewCommand, ...more: string[]) =>
      (await ask(command, ...flags, ...more)).lines;

    expect((await reviewOf(...flags)).summary.current).toMatchObject({ incidents: 1, firings: 2 });
    expect(await printed(reviewCommand)).toContain('incidents | 1');
    expect(await printed(reviewCommand, '-o', 'md')).toContain('| incidents | 1 |');
    expect((await printed(reviewCommand, '-o', 'csv', '--table', 'summary'))[1]).toMatch(/^1,/);
    for (const [format, heads] of Object.entries({ table: 1, wide: 1, csv: 1, md: 2, jsonl: 0 }))
      expect(await printed(incidentsCommand, '-o', format), `${format}`).toHaveLength(heads + 1);
  },
);

it('gives an incident the same duration in the list as in its report', async () => {
  const scenario = company().wait('100ms').push(down('h1')).wait('49s').wait('800ms');
  const directory = await recorded(end(scenario, down('h1')).wait('1h'));

  const list = await ask(incidentsCommand, directory);
  const report = await ask(reportCommand, directory, `20260105-0000-${fingerprintOf(down('h1'))}`);

  expect(list.lines[1]).toContain('| 49s | resolved |');
  expect(report.text).toContain('after 49s');
});
