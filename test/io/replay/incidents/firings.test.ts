/** What counts as a firing. Each history is read from its journal and from its log, which must agree. */

import { rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { answerOf, textsOf, type Firing } from '../../../../src/io/replay/incidents/firing.ts';
import { readFirings } from '../../../../src/io/replay/incidents/read-firings.ts';
import type { SentPage } from '../../../../src/io/replay/incidents/sent-pages.ts';
import { listJournal } from '../../../../src/io/replay/journal/files.ts';
import type { Range } from '../../../../src/io/replay/recording/point.ts';
import type { Recording } from '../../../../src/io/replay/recording/recording.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { end, fingerprintOf, START, take } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { configOf, scenarioWith } from '../incident.ts';
import { ALL, noiseIn, pagesOf, recordingOf, writeJournal } from '../journal/journals.ts';
import { acknowledge, company, COMPANY, down } from './company.ts';

const minute = (at: number): number => Math.round((at - START) / 60_000);
const between = (from: number, to: number): Range => ({
  from: { kind: 'time', at: START + from * 60_000 },
  to: { kind: 'time', at: START + to * 60_000 },
});

async function readFrom(recording: Recording, range: Range) {
  const firings: Firing[] = [];
  const pages: SentPage[] = [];
  const { unknown } = await readFirings(recording, {
    range,
    alertFilter: null,
    wantsCarried: true,
    onProgress: () => undefined,
    onFiring: (firing) => firings.push(firing),
    onPage: (page) => pages.push(page),
  });
  firings.sort((a, b) => a.startedAt - b.startedAt);
  return { firings, lines: firings.map(lineOf), pages, unknown };
}

function lineOf(firing: Firing): string {
  const { end: ended, isCarried, isUrgent, pages, startedAt } = firing;
  return [
    textsOf(firing).title,
    `${isCarried ? 'carried ' : ''}${minute(startedAt)}-${ended ? minute(ended.at) : ''}`,
    isUrgent ? 'urgent' : 'not urgent',
    answerOf(firing),
    pages.map(({ at, person }) => `${person}@${minute(at)}`).join(' ') || 'no page',
  ].join(', ');
}

async function read(scenario: Scenario, range = ALL) {
  const folder = await temporaryFolder();
  await writeJournal(folder, scenario.log);
  const fromJournal = await readFrom(recordingOf(scenario.log, [folder]), range);
  expect(fromJournal).toEqual(await readFrom(recordingOf(scenario.log), range));
  return fromJournal;
}

it('has who was paged, who answered first, who had it last, and each comment once', async () => {
  const scenario = company().at('1:00').push(down('h1')).at('13:00');
  take(acknowledge(scenario, down('h1'), 'ben', 'Restarting it').at('15:00'), down('h1'), 'ana');
  end(scenario.at('20:00'), down('h1')).at('30:00');

  const { firings, lines, pages } = await read(scenario);

  expect(lines).toEqual(['Down on h1, 1-20, urgent, acknowledged, ana@1 ben@11']);
  expect(firings[0]).toMatchObject({
    policies: ['ops'],
    end: { cause: 'pushed' },
    acknowledged: { by: 'ben', at: START + 13 * 60_000 },
    lastOwner: 'ana',
    notes: [{ author: 'ben', text: 'Restarting it' }],
  });
  // Ana has two channels, which deliver one page.
  const noise = await noiseIn(recordingOf(scenario.log));
  expect(pages).toHaveLength(noise.reduce((sum, row) => sum + (row.pages ?? 0), 0));
});

it('continues a firing through a dip, and begins another after a long recovery', async () => {
  const scenario = end(company().at('1:00').push(down('h1')).at('2:00'), down('h1'));
  end(scenario.at('4:00').push(down('h1')).at('5:00'), down('h1'));
  scenario.at('3:00:00').push(down('h1')).wait('1m');

  const { firings } = await read(scenario);

  expect(firings.map(({ dips, end: ended, isUrgent }) => [dips, ended?.at, isUrgent])).toEqual([
    [1, START + 5 * 60_000, true],
    [0, undefined, true],
  ]);
});

it('continues an acknowledged firing if its alert returns within 30 minutes', async () => {
  const scenario = acknowledge(
    company().push(down('h1')).at('1:00'),
    down('h1'),
    'ana',
    'Restarted',
  );
  end(scenario.at('5:00'), down('h1')).at('15:00').push(down('h1')).at('16:00');
  end(acknowledge(scenario, down('h1'), 'ben').at('20:00'), down('h1'));
  scenario.at('51:00').push(down('h1')).at('52:00');

  const { firings, lines } = await read(scenario);

  expect(lines).toEqual([
    'Down on h1, 0-20, urgent, acknowledged, ana@0 ana@15',
    'Down on h1, 51-, urgent, unanswered, ana@51',
  ]);
  expect(firings[0]).toMatchObject({ dips: 1, lastOwner: 'ben', notes: [{ text: 'Restarted' }] });
  // The review asks for no carried firings. The return is no new firing there either.
  const counted: number[] = [];
  await readFirings(recordingOf(scenario.log), {
    range: between(3, 52),
    alertFilter: null,
    onProgress: () => undefined,
    onFiring: ({ startedAt }) => counted.push(minute(startedAt)),
  });
  expect(counted).toEqual([51]);
});

it('counts no page for a resolution that also lists an alert that still fires', async () => {
  const scenario = company().push(down('h1')).push(down('h2')).at('4:00');
  end(scenario, down('h2')).at('9:00');
  const recording = recordingOf(scenario.log);

  const { pages } = await read(scenario);
  const reasons = pages.map(({ reason }) => reason);

  expect([...entries(scenario.state.notifications)].map(([, row]) => row)).toContainEqual(
    expect.objectContaining({
      reason: 'some alerts resolved',
      onCall: expect.objectContaining({ person: 'ana' }),
    }),
  );
  expect(reasons).not.toContain('some alerts resolved');
  expect(await noiseIn(recording)).toContainEqual(expect.objectContaining({ pages: pages.length }));
  expect(new Set((await pagesOf(recording)).map(({ reason }) => reason))).toEqual(new Set(reasons));
});

it('counts neither a warning nor a firing that was silenced throughout', async () => {
  const scenario = company().silence('s', ['host="h2"'], { until: '1:00:00' });
  scenario.at('1:00').push({ ...down('h1'), severity: 'warning' });
  end(scenario.at('2:00').push(down('h2')).at('20:00'), down('h2')).at('30:00');

  expect((await read(scenario)).lines).toEqual([
    'Down on h1, 1-, not urgent, unanswered, no page',
    'Down on h2, 2-20, not urgent, unanswered, no page',
  ]);
});

it('counts an alert that joins a running escalation, even if only a receiver is told', async () => {
  const ticket = (host: string) => ({ ...down(host), team: 'desk' });
  const scenario = company().at('1:00').push(ticket('h1')).at('2:00').push(ticket('h2')).at('6:00');
  end(end(scenario, ticket('h2')).at('8:00'), ticket('h1')).at('1:00:00');

  expect((await read(scenario)).firings.map(({ isUrgent }) => isUrgent)).toEqual([true, true]);
});

it('counts a held alert apart, unless a silence mutes it', async () => {
  const scenario = acknowledge(company().push(down('h1')).at('1:00'), down('h1'), 'ana', 'Switch');
  scenario.at('2:00').push(down('h2')).silence('s', ['host="h3"'], { until: '1:00:00' });
  scenario.at('4:00').push(down('h3')).at('10:00');

  const { firings, lines } = await read(scenario);

  expect(lines.slice(1)).toEqual([
    'Down on h2, 2-, urgent, held, no page',
    'Down on h3, 4-, not urgent, held, no page',
  ]);
  expect(firings[1]).toMatchObject({ acknowledged: null, lastOwner: 'ana', notes: [] });
});

it('has the notes, and begins no firing with a reassignment', async () => {
  const ticket = { ...down('h1'), team: 'desk' };
  const warning = { alertname: 'Full', severity: 'warning' };
  const scenario = company().push(ticket).at('1:00').push(warning).at('2:00');
  const about = { alerts: [ticket, warning].map(fingerprintOf), author: 'cy', before: 2 ** 40 };
  scenario.append(
    { kind: 'note', text: 'Not ours', ...about },
    { kind: 'reassign', to: 'ops', ...about },
  );
  acknowledge(scenario.at('4:00'), ticket, 'ana', 'Ours').at('5:00');

  const { firings, lines } = await read(scenario);

  expect(lines).toEqual([
    'Down on h1, 0-, urgent, acknowledged, ana@2',
    'Full, 1-, not urgent, unanswered, ana@2',
  ]);
  expect(firings[0]).toMatchObject({
    policies: ['help-desk', 'ops'],
    notes: [{ text: 'Not ours' }, { text: 'Ours' }],
  });
});

it('continues a firing in the successor that an edit has given its alert', async () => {
  const file = (team: string): string =>
    `${COMPANY}checks: [{name: Busy, series: 'a.cpu', above: 90, labels: {team: ${team}}}]`;
  const scenario = scenarioWith(file('web')).readings({ 'a.cpu': 95 }).at('2:00');
  scenario
    .config(configOf(file('db')))
    .at('3:00')
    .readings({ 'a.cpu': 95 });
  scenario.at('4:00').readings({ 'a.cpu': 10 }).at('5:00');

  expect((await read(scenario)).firings).toMatchObject([
    {
      labels: expect.arrayContaining(['db']),
      startedAt: START,
      end: { at: START + 4 * 60_000, cause: 'recovered' },
      isUrgent: true,
    },
  ]);
});

it('lists no page that was rejected', async () => {
  const scenario = company().answers('ben/webhook[0]', 400).push(down('h1')).at('12:00');

  expect((await read(scenario)).pages.map(({ person, result }) => [person, result])).toEqual([
    ['ana', 'delivered'],
  ]);
});

it('carries an earlier firing into a range, and follows a firing beyond the range', async () => {
  const full = { alertname: 'Full' };
  const scenario = acknowledge(company().push(down('h1')).at('1:00'), down('h1'), 'ana');
  acknowledge(scenario.at('10:00').push(full).at('21:00'), full, 'ben');
  end(end(scenario.dies().wait('3d'), full), down('h1'))
    .push({ alertname: 'Later' })
    .wait('1m');

  const { lines, pages } = await read(scenario, between(5, 15));

  expect(lines).toEqual([
    'Down on h1, carried 0-4341, not urgent, acknowledged, no page',
    'Full, 10-4341, urgent, acknowledged, ana@10 ben@20',
  ]);
  expect(pages.map(({ person }) => person)).toEqual(['ana']);
});

it('begins no firing with the return from a dip that began before the range', async () => {
  const scenario = end(company().push(down('h1')).at('2:00'), down('h1'));
  scenario.at('6:00').push(down('h1')).at('9:00');

  expect((await read(scenario, between(4, 9))).firings).toMatchObject([
    { isCarried: true, isUrgent: false, startedAt: START, end: null },
  ]);
  expect((await read(scenario, between(3, 5))).firings).toEqual([]);
});

it('invents no end for an alert that has ended in an unknown part', async () => {
  const full = { alertname: 'Full' };
  const scenario = company().push(down('h1')).at('1:00').push(full).at('2:00');
  acknowledge(acknowledge(scenario, down('h1'), 'ana'), full, 'ana');
  end(scenario.dies().wait('25h'), full).wait('25h').push({ alertname: 'Later' }).wait('1m');
  const folder = await temporaryFolder();
  await writeJournal(folder, scenario.log);
  await rm((await listJournal([folder])).files[1]?.path ?? '');
  const withoutLog = { ...recordingOf(scenario.log, [folder]), segments: [scenario.log.length] };

  const { firings, unknown } = await readFrom(withoutLog, ALL);

  expect(unknown).toHaveLength(1);
  expect(firings.map(({ end: ended }) => ended?.cause)).toEqual([undefined, 'unknown', undefined]);
});
