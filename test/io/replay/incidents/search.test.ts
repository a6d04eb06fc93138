/** The search for incidents, through the route of the history thread and through `tocsin incidents`. */

import { beforeAll, expect, it } from 'vitest';
import { incidentsCommand } from '../../../../src/io/cli/history/incidents.ts';
import { reviewCommand } from '../../../../src/io/cli/history/review.ts';
import { runTool } from '../../../../src/io/cli/node-tools.ts';
import type { Work } from '../../../../src/io/daemon/app/history/event-queries.ts';
import { incidents } from '../../../../src/io/daemon/app/history/incidents.ts';
import type { Range } from '../../../../src/io/replay/recording/point.ts';
import type { Recording } from '../../../../src/io/replay/recording/recording.ts';
import { INCIDENTS_OPERATION } from '../../../../src/io/service/api/incidents.ts';
import type { FoundIncidents } from '../../../../src/io/service/api/incidents.ts';
import { ack, end, fingerprintOf, START } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { ask, recorded, scenarioWith } from '../incident.ts';
import { ALL, recordingOf, writeJournal } from '../journal/journals.ts';
import { acknowledge, COMPANY, company, down } from './company.ts';

const STAGING = { ...down('h3'), env: 'staging' };
const FULL = { alertname: 'Full', severity: 'warning' };
let scenario: Scenario;

/** On a Monday, h1 is down at 00:01 and at 02:00. Staging is down at 03:00, and a warning fires from 03:30 on. */
beforeAll(() => {
  scenario = company().at('1:00').push(down('h1')).at('2:00');
  end(acknowledge(scenario, down('h1'), 'ana', '=Replaced the Cable').at('11:00'), down('h1'));
  end(scenario.at('2:00:00').push(down('h1')).at('2:20:00'), down('h1'));
  end(scenario.at('3:00:00').push(STAGING).at('3:05:00'), STAGING);
  scenario.at('3:30:00').push(FULL).wait('1m');
});

async function journal(): Promise<Recording> {
  const folder = await temporaryFolder();
  await writeJournal(folder, scenario.log);
  return recordingOf(scenario.log, [folder]);
}

function answer(recording: Recording, query: string, range: Range = ALL): Promise<Response> {
  const asked = { onProgress: () => undefined } as unknown as Work['asked'];
  return incidents(recording, { asked, query: new URLSearchParams(query), range });
}

async function search(...asked: Parameters<typeof answer>): Promise<FoundIncidents> {
  const json: unknown = await (await answer(...asked)).json();
  return INCIDENTS_OPERATION.answer['application/json'].parse(json);
}

it('selects by each term, newest first', async () => {
  const recording = await journal();
  const expected = {
    '': '03:30 03:00 02:00 00:01',
    'by=incident': '03:30 03:00 02:00 00:01',
    'text=cable+DOWN': '00:01',
    'text=cable+staging': '',
    'text="the+cable"+down': '00:01',
    'text=“the+cable”': '00:01',
    'text="cable+the"': '',
    'text=Ben': '02:00',
    'person=Ben': '02:00',
    'text=env%3Dstaging': '03:00',
    'filter=Down&filter=env!%3D"staging"': '02:00 00:01',
    [`fingerprint=${fingerprintOf(down('h1'))}`]: '02:00 00:01',
    'like={alertname="Down",host="new"}': '02:00 00:01',
    'like={alertname="Down",env="staging"}': '03:00',
    'person=ben': '02:00',
    'policy=later': '03:30',
    'urgency=high': '03:00 02:00 00:01',
    'urgency=high&answer=unanswered': '03:00 02:00',
    'ended=false': '03:30',
    'ending=none&ending=expired': '03:30',
    'ending=resolved&answer=unanswered': '03:00 02:00',
    'hour=23-0,3': '03:00 00:01',
    'hour=2&weekday=1&person=ben': '02:00',
    'weekday=7&tz=America/New_York&hour=21': '02:00',
    'weekday=2-7': '',
  };

  const actual: Record<string, string> = {};
  for (const query of Object.keys(expected)) {
    const found = await search(recording, query);
    actual[query] = found.incidents.map(({ startedAt }) => startedAt.slice(11, 16)).join(' ');
  }

  expect(actual).toEqual(expected);
});

it('counts and measures all matching incidents, and lists only the newest', async () => {
  expect(await search(await journal(), 'limit=1')).toMatchObject({
    count: 4,
    medianMs: 10 * 60_000,
    incidents: [{ title: 'Full', ending: null, isUrgent: false }],
    unknown: [],
  });
});

it('reports a range before the history as unknown', async () => {
  const range: Range = { from: null, to: { kind: 'time', at: START - 60_000 } };

  const { count, unknown } = await search(await journal(), '', range);

  expect(count).toBe(0);
  expect(unknown).toHaveLength(1);
});

it.for([
  'by=alert',
  'ending=over',
  'hour=24',
  'weekday=mon',
  'tz=Mars',
  'limit=1001',
  'fingerprint=Down',
  'like=a=~"b"',
])('refuses %s, and says how to write it', async (query) => {
  const response = await answer(recordingOf([]), query);

  expect(response.status).toBe(400);
  expect(await response.json()).toMatch(new RegExp(`^${query}: .+ \\(hint: .+\\)$`));
});

it('CSV begins with a byte order mark only on request', async () => {
  const recording = await journal();
  const textOf = async (query: string): Promise<string> =>
    Buffer.from(await (await answer(recording, query)).arrayBuffer()).toString();

  const plain = await textOf('csv=true');

  expect(plain).toMatch(/^started,.*,lasted_seconds,to_ack_seconds,alerts,began_earlier\n/);
  expect(await textOf('csv=true&bom=true')).toBe(`\uFEFF${plain}`);
});

it('tocsin incidents prints a table and CSV, also on a running node', async () => {
  const directory = await recorded(scenario);
  const flags = ['--alert', 'Down', '--person', 'ana', '--hour', '0'];

  const { code, lines } = await ask(incidentsCommand, directory, ...flags);
  const node = { directory, lastIndex: scenario.log.length };
  const csv = await runTool(['incidents', ...flags, '-o', 'csv'], node).text();

  expect(code).toBe(0);
  expect(lines[1]).toBe(
    `01:00 | 10m | resolved | Down on h1 | ana | acknowledged | 1m | ana | ops | 1 | 20260105-0001-${fingerprintOf(down('h1'))} | =Replaced the Cable`,
  );
  expect(csv).toContain('last_owner,policy,firings,id,note,lasted_seconds,to_ack_seconds');
  expect(csv).toContain("'=Replaced the Cable,600,60");
});

it("finds an incident by its responder, also through the review's links", async () => {
  const quiet = COMPANY.replace('interval: 3m', 'interval: 1d');
  const helped = ack(
    scenarioWith(quiet).push(down('h1')).wait('2m'),
    down('h1'),
    'ana',
    7 * 86_400_000,
  );
  const id = `20260105-0000-${fingerprintOf(down('h1'))}`;
  const labels = ['alertname', 'TocsinPage', 'id', '1', 'incident', id, 'to', 'ben'];
  // The request comes days after the start, so an alert filter could skip its day.
  helped.wait('50h').append({ kind: 'page', labels, to: 'ben', summary: 'Help', author: 'ana' });
  const directory = await recorded(helped.wait('5m'));
  await writeJournal(directory, helped.log);
  const recording = recordingOf(helped.log, [directory]);

  const review = JSON.parse((await ask(reviewCommand, directory, '-o', 'json')).text);

  expect(review.alerts).toMatchObject([{ alertname: 'Down', current: { interruptions: 2 } }]);
  for (const query of [
    'person=ben',
    'person=ben&hour=0-23',
    'filter=Down&hour=2',
    'filter=host="h1"&person=ben',
  ]) {
    expect((await search(recording, query)).incidents, `${query}`).toMatchObject([
      { id, pages: [{ person: 'ana' }, { person: 'ben' }] },
    ]);
  }
  expect((await search(recording, 'person=ben&hour=0')).count).toBe(0);
});

const HOUR = 3_600_000;

it.for([
  ['a start of three weeks ago', (life: Scenario) => pushWith(life, life.now - 21 * 24 * HOUR)],
  ['a start in the future', (life: Scenario) => pushWith(life, life.now + HOUR)],
  [
    'an earlier alert that has ended',
    (life: Scenario) => end(life.push(down('h0')).wait('10m').push(down('h1')), down('h0')),
  ],
  [
    'an alert that flaps',
    (life: Scenario) => {
      for (let i = 0; i < 17; i++) end(life.push(down('h1')).wait('4h'), down('h1')).wait('9m');
      return life.push(down('h1'));
    },
  ],
] as const)('gives an incident with %s the same times for any range', async ([, begin]) => {
  const life = scenarioWith(COMPANY.replace('interval: 3m', 'interval: 1d').replace('30m', '9d'));
  const startedAt = life.at('10:00:00').now;
  acknowledge(begin(life).wait('1m'), down('h1'), 'ana').at('82:00:00');
  const folder = await temporaryFolder();
  await writeJournal(folder, end(life, down('h1')).log);
  const recording = recordingOf(life.log, [folder]);

  const lastHour = await search(recording, '', {
    from: { kind: 'time', at: life.now - HOUR },
    to: null,
  });

  const [whole] = (await search(recording, '')).incidents;
  const { address, endedAt, timedFrom } = whole!;
  const times = { address, endedAt, timedFrom, startedAt: new Date(startedAt).toISOString() };
  expect(whole).toMatchObject(times);
  expect(lastHour.incidents).toMatchObject([{ ...times, isCarried: true }]);
});

function pushWith(life: Scenario, startsAt: number): Scenario {
  const labels = ['alertname', 'Down', 'host', 'h1'];
  const alert = { labels, annotations: [], startsAt, endsAt: 0, generatorUrl: '' };
  return life.append({ kind: 'alerts', source: 'test', alerts: [alert] });
}

it("gives an alert that still fires the same start for any range, whatever its sender's start", async () => {
  const life = scenarioWith(COMPANY.replace('interval: 3m', 'interval: 1d').replace('30m', '9d'));
  pushWith(life.at('10:00:00'), life.now - 21 * 24 * HOUR).at('82:00:00');
  const folder = await temporaryFolder();
  await writeJournal(folder, life.push({ alertname: 'Last' }).log);

  for (const at of [START, START + 80 * HOUR]) {
    const found = await search(recordingOf(life.log, [folder]), 'text=down', {
      from: { kind: 'time', at },
      to: null,
    });
    expect(found.incidents).toMatchObject([{ startedAt: '2026-01-05T10:00:00.000Z' }]);
  }
});
