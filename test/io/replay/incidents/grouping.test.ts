/** Which firings form an incident, and which addresses open it. */

import { expect, it } from 'vitest';
import { labelsFrom, labelValue } from '../../../../src/commands/labels.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import {
  incidentAddress,
  parseIncidentAddress,
} from '../../../../src/io/base/lib/text/incident-id.ts';
import { rewrite } from '../../../../src/io/daemon/app/journal/folder.ts';
import type { Firing } from '../../../../src/io/replay/incidents/firing.ts';
import { idOf, type Incident } from '../../../../src/io/replay/incidents/incident.ts';
import { findIncident } from '../../../../src/io/replay/incidents/lookup.ts';
import { readFirings } from '../../../../src/io/replay/incidents/read-firings.ts';
import { readIncidents } from '../../../../src/io/replay/incidents/read-incidents.ts';
import { listJournal } from '../../../../src/io/replay/journal/files.ts';
import type { Range } from '../../../../src/io/replay/recording/point.ts';
import type { Recording } from '../../../../src/io/replay/recording/recording.ts';
import { parseAlertQuery } from '../../../../src/io/replay/timeline/alert-filter.ts';
import { end, fingerprintOf, START } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { SEED } from '../../../support/seed.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { configOf, scenarioWith } from '../incident.ts';
import { ALL, recordingOf, writeJournal } from '../journal/journals.ts';
import { down } from './company.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/'}]";
/** Groups tick seldom, so that a history of several days stays small. */
const FILE = `
global: {resolve_timeout: 90d}
route:
  receiver: chat
  group_by: [team]
  group_wait: 0s
  group_interval: 6h
  repeat_interval: 5d
  routes:
    - {matchers: ['team="web"'], continue: true}
    - {matchers: ['team="web"'], escalation: later, continue: true, group_by: [host]}
    - {matchers: ['alertname=~"Down|Slow"', 'severity!="warning"'], escalation: ops, group_by: [alertname]}
receivers: [{name: chat}]
people: [{name: ana, ${HOOK}}]
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 12h}]}
  - {name: later, urgency: low, steps: [{notify: [ana], wait: 12h}]}
checks: [{name: Hot, series: 'cpu.*', above: 90}]
`;
const MINUTE = 60_000;
const HOUR = 3_600_000;
const onProgress = () => undefined;
const company = () => scenarioWith(FILE);
const between = (from: number, to: number): Range => ({
  from: { kind: 'time', at: from },
  to: { kind: 'time', at: to },
});

async function incidentsIn(recording: Recording, range = ALL, query?: string) {
  const parsed = query === undefined ? undefined : parseAlertQuery(query);
  const incidents: Incident[] = [];
  await readIncidents(recording, {
    range,
    alerts: parsed?.ok ? parsed.value : null,
    wantsCarried: true,
    onProgress,
    onIncident: (incident) => incidents.push(incident),
  });
  return incidents.sort(
    (a, b) => a.first.startedAt - b.first.startedAt || a.home.key.localeCompare(b.home.key),
  );
}

async function journalOf({ log }: Scenario) {
  const folder = await temporaryFolder();
  await writeJournal(folder, log);
  return { folder, recording: recordingOf(log, [folder]) };
}

const minute = (at: number) => Math.round((at - START) / MINUTE);
const nameOf = ({ labels }: Firing) => labelValue(labels, 'host') || labelValue(labels, 'series');
const lineOf = ({ end: ended, firings, first }: Incident) =>
  `${minute(first.startedAt)}-${ended ? minute(ended.at) : ''} ${firings.map(nameOf).join(' ')}`;

/** The numbers of escalations hold only within one reading. */
const factsOf = (incidents: readonly Incident[]) =>
  incidents.map((each) => [idOf(each), each.end, each.firings]);

/** Describes each incident by its minutes and its hosts. The journal and the log must agree. */
async function linesOf(scenario: Scenario) {
  const incidents = await incidentsIn((await journalOf(scenario)).recording);
  expect(await incidentsIn(recordingOf(scenario.log))).toEqual(incidents);
  return incidents.map(lineOf);
}

async function open(recording: Recording, at: number, labels: object) {
  const address = parseIncidentAddress(incidentAddress(at, fingerprintOf(labels)))!;
  return findIncident(recording, address, { onProgress });
}

it('takes a new alert while an alert fires and one has begun within the last hour', async () => {
  const scenario = company().push(down('a')).at('50:00').push(down('b'));
  scenario.at('1:45:00').push(down('c')).at('3:00:00').push(down('d')).at('3:10:00');
  for (const host of 'abcd') end(scenario.wait('1m'), down(host));
  scenario.at('3:15:00').push(down('e')).wait('1m');

  expect(await linesOf(scenario)).toEqual(['0-193 a b c', '180-194 d', '195- e']);
});

it('takes an alert back within 30 minutes, which keeps the incident open to no other alert', async () => {
  const a = { alertname: 'Disk', host: 'a' };
  const b = { alertname: 'Disk', host: 'b' };
  const scenario = company();
  for (let i = 0; i < 3; i++) end(scenario.push(a).wait('5m'), a).wait('29m');
  scenario.push(a).wait('1m').push(b).wait('1m');
  end(end(scenario, a), b).wait('31m').push(a).wait('1m');

  expect(await linesOf(scenario)).toEqual(['0-104 a a a a', '103-104 b', '135- a']);
});

it('groups by the urgent policy, or else by any policy, or else by the first route', async () => {
  const scenario = company();
  const push = (alertname: string, host: string, more = {}) =>
    scenario.push({ alertname, host, ...more }).wait('1m');
  for (const host of 'ab') push('Down', host, { team: 'web' });
  for (const host of 'cd') push('Down', host, { team: 'web', severity: 'warning' });
  push('Disk', 'e', { team: 'db' });
  push('Queue', 'f', { team: 'db' });

  expect(await linesOf(scenario)).toEqual(['0- a b', '2- c', '3- d', '4- e f']);
});

it('begins another incident at midnight if the incident is over twelve hours old', async () => {
  const scenario = company().at('13:00:00');
  for (let i = 0; i < 48; i++) scenario.push(down(`h${i}`)).wait('50m');

  const incidents = await incidentsIn(recordingOf(scenario.log));

  expect(
    incidents.map(({ firings, first }) => [minute(first.startedAt) / 60, firings.length]),
  ).toEqual([
    [13, 42],
    [48, 6],
  ]);
});

it('outlasts a reload that reorders the routes, and an edit that relabels its alerts', async () => {
  const scenario = company().readings({ 'cpu.a': 95 }).wait('1m');
  const source = FILE.replace('above: 90', 'above: 90, labels: {tier: gold}').replace(
    'routes:',
    'routes:\n    - {matchers: [\'team="none"\']}',
  );
  scenario.append({
    kind: 'config',
    origin: 'tocsin.yml',
    source,
    externalUrl: null,
    config: configOf(source),
  });
  scenario.wait('1m').readings({ 'cpu.a': 95, 'cpu.b': 95 }).wait('1m');
  const { recording } = await journalOf(scenario);

  const [incident, ...others] = await incidentsIn(recording);

  expect([lineOf(incident!), others]).toEqual(['0- cpu.a cpu.b', []]);
  const [before, after] = incident!.first.fingerprints;
  expect(idOf(incident!)).toBe(`20260105-0000-${before}`);
  const found = await findIncident(
    recording,
    { at: START + 2 * MINUTE, fingerprint: after! },
    { onProgress },
  );
  expect(found.incident).toMatchObject(incident!);
  expect(await incidentsIn(recording, ALL, 'tier="gold"')).toEqual([incident]);
});

it('takes its id from the log time and the lowest fingerprint, whatever the sender says', async () => {
  const hosts = ['a', 'b', 'c', 'd'].map(down);
  const scenario = company().at('7:12:30');
  for (const labels of hosts) scenario.push(labels, { from: '1:00' });

  const [incident] = await incidentsIn(recordingOf(scenario.wait('1m').log));

  expect(idOf(incident!)).toBe(`20260105-0712-${hosts.map(fingerprintOf).sort()[0]}`);
});

it.each([
  '',
  '20260105-0712',
  '20260230-0712-006a42e6c1d09b37',
  '20260105-2400-006a42e6c1d09b37',
  '20260105-0712-006a42e6c1d09b3x',
])('refuses the address "%s"', (text) => expect(parseIncidentAddress(text)).toBeNull());

it('opens an incident of many days from its last day, and nothing from a day after its end', async () => {
  const scenario = company().at('1:00:00').push(down('a')).wait('10m').push(down('b'));
  end(end(scenario.wait('1h'), down('a')).wait('9d'), down('b'));
  const endedAt = scenario.now;
  const { recording } = await journalOf(scenario.wait('2d').push(down('c')).wait('1m'));

  for (const at of [endedAt - HOUR, endedAt + HOUR]) {
    const { incident } = await open(recording, at, down('b'));
    expect(idOf(incident!)).toBe(`20260105-0100-${fingerprintOf(down('a'))}`);
  }
  expect(await open(recording, endedAt + 25 * HOUR, down('b'))).toEqual({
    incident: null,
    unknown: [],
  });
  expect((await open(recording, START + 30 * MINUTE, down('a'))).incident).toBeNull();
  expect((await open(recording, scenario.now + 48 * HOUR, down('c'))).incident).toBeNull();
  // A range on the last day knows neither the start nor the id.
  expect((await incidentsIn(recording, between(endedAt - HOUR, endedAt))).map(idOf)).toEqual([
    null,
  ]);
});

it('opens a firing incident unchanged from a minute after the last entry', async () => {
  const scenario = company().push(down('a')).wait('1m');
  const { recording } = await journalOf(scenario);

  const { incident } = await open(recording, scenario.now + 30 * MINUTE, down('a'));

  expect(lineOf(incident!)).toBe('0- a');
});

it('has a page that adds a responder beside the incident, and not as an incident', async () => {
  const scenario = company().push(down('a')).wait('2m').push(down('b')).wait('3m');
  const incident = incidentAddress(scenario.now, fingerprintOf(down('b')));
  const labels = { alertname: 'TocsinPage', id: '1', incident, to: 'ana' };
  const page = { to: 'ana', summary: 'Help', author: 'ben' };
  scenario.append({ kind: 'page', labels: labelsFrom(Object.entries(labels)), ...page }).wait('1m');
  const { recording } = await journalOf(scenario);

  expect(await linesOf(scenario)).toEqual(['0- a b']);
  for (const opened of [down('a'), labels]) {
    expect(await open(recording, scenario.now, opened)).toMatchObject({
      incident: {
        firings: { length: 2 },
        responders: [{ fingerprint: fingerprintOf(labels), pages: [{ person: 'ana' }] }],
      },
    });
  }
});

it('gives the same incidents for each range, filter and address, also from a thin journal', async () => {
  const seeded = new SeededRandom(SEED);
  const random = () => seeded.next();
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)]!;
  const scenario = company();
  const firing = new Set<string>();
  while (scenario.now < START + 6 * 24 * HOUR) {
    const labels = { alertname: pick(['Down', 'Slow', 'Disk']), host: pick(['a', 'b', 'c']) };
    const key = JSON.stringify(labels);
    if (firing.delete(key)) end(scenario, labels);
    else if (firing.add(key)) scenario.push(labels);
    scenario.wait(pick(['20s', '20s', '3m', '3m', '20m', '50m', '3h']));
  }
  // The history must reach the present, because an address in the future opens nothing.
  const { folder, recording } = await journalOf(scenario.push({ alertname: 'Last', team: 'x' }));
  const all = await incidentsIn(recording);
  const described = (incidents: readonly Incident[]) =>
    incidents.map((each) => `${idOf(each)} ${lineOf(each)}`);
  expect(all.filter(({ firings }) => firings.length > 1).length).toBeGreaterThan(5);

  for (let i = 0; i < 6; i++) {
    const from = START + Math.floor(random() * 5 * 24 * 60) * MINUTE + 1;
    const to = from + pick([1, 7, 30]) * HOUR;
    const range = between(from, to);
    const listed = await incidentsIn(recording, range);
    const begun = all.filter(({ first }) => first.seenAt >= from && first.seenAt <= to);
    expect(described(listed)).toEqual(expect.arrayContaining(described(begun)));
    expect(described(all)).toEqual(
      expect.arrayContaining(described(listed.filter(({ isCarried }) => !isCarried))),
    );
  }
  for (const [name, value] of [
    ['alertname', 'Down'],
    ['alertname', 'Disk'],
    ['host', 'b'],
  ] as const) {
    const found = all.filter(({ firings }) =>
      firings.some(({ labels }) => labelValue(labels, name) === value),
    );
    const selected = await incidentsIn(recording, ALL, `${name}="${value}"`);
    expect(factsOf(selected)).toEqual(factsOf(found));
  }
  for (let i = 0; i < 12; i++) {
    const incident = pick(all);
    const { end: ended, fingerprint, seenAt } = pick(incident.firings);
    const at = pick([seenAt, ended?.at ?? scenario.now]);
    const address = parseIncidentAddress(incidentAddress(at, fingerprint))!;
    const found = await findIncident(recording, address, { onProgress });
    expect(described([found.incident!])).toEqual(described([incident]));
  }

  for (const file of (await listJournal([folder])).files) await rewrite(file, 'pages');
  const thin: Incident[] = [];
  const question = { range: ALL, alertFilter: null, needsOnlyIncidents: true, onProgress } as const;
  const { replays } = await readFirings(recording, {
    ...question,
    onIncident: (each) => thin.push(each),
  });
  expect([described(thin).sort(), replays]).toEqual([described(all).sort(), []]);
});
