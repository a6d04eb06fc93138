/** What the tools print for people and for programs: filters, folded repeats, escaped cells. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { fingerprint } from '../../../src/commands/labels.ts';
import { csvLine } from '../../../src/io/base/lib/text/csv.ts';
import { markdownLine } from '../../../src/io/base/lib/text/markdown.ts';
import { replaySchema } from '../../../src/io/cli/history/replay-documents.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { fitLine, wrapLine } from '../../../src/io/cli/shared/render-cells.ts';
import { tableLines, terminalLines } from '../../../src/io/cli/shared/render-table.ts';
import { EVENT_KINDS } from '../../../src/io/replay/timeline/timeline-event.ts';
import { openAttempts } from '../../../src/projections/views/views.ts';
import { credentials } from '../../support/accounts.ts';
import { intake, trigger } from '../../support/intake-commands.ts';
import { lonePage, lonePages } from '../../support/lone-page-commands.ts';
import { evaluationOf, ruleMonitors } from '../../support/rule-groups.ts';
import {
  check,
  config,
  heartbeat,
  interval,
  receiver,
  route,
} from '../../support/scenario-config.ts';
import { define, put } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';
import { calendarLink, triedCode } from '../../support/schedules.ts';
import { report, trouble } from '../../support/trouble-commands.ts';
import { Captured, record, temporaryFolder } from './recording.ts';
import { slowClock } from './slow-clock.ts';

/** One receiver is down, another one is notified, and a silence mutes a third alert for an hour. */
async function incident(): Promise<string> {
  const scenario = new Scenario({
    config: config({
      route: route({
        to: 'chat',
        interval: '1m',
        routes: [route({ to: 'web', when: ['team=web'] })],
      }),
      receivers: [receiver('chat'), receiver('web')],
    }),
  });
  scenario.answers('web', ...Array.from({ length: 9 }, () => 503), 'hangs');
  scenario.silence('5e1f', ['alertname=Muted'], { until: '2:00:00' });
  scenario
    .push({ alertname: 'Muted' }, { until: '59:00' })
    .push({ alertname: 'Disk', host: 'db-7' });
  scenario.push({ alertname: 'Cpu', team: 'web' }).at('4:00');
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.at('40:00').log });
  return folder;
}

/** On a terminal of so many columns. */
async function shownOn(columns: number, folder: string): Promise<readonly string[]> {
  const stdout = Object.assign(new Captured({ isTTY: true }), { columns });
  const command = replayCommand({ stdout, stderr: new Captured(), finish: () => undefined });
  await command.exitOverride().parseAsync([folder, '--no-color'], { from: 'user' });
  return stdout.lines;
}

async function replayed(folder: string, ...args: readonly string[]): Promise<readonly string[]> {
  const stdout = new Captured();
  const command = replayCommand({ stdout, stderr: new Captured(), finish: () => undefined });
  await command.exitOverride().parseAsync([folder, ...args], { from: 'user' });
  return stdout.lines.slice(1).filter((line) => line !== '2026-01-05 (UTC)');
}

describe('a time line', () => {
  test('folds repeated decisions, and shows all of them on request', async () => {
    const folder = await incident();
    const filter = ['--receiver', 'chat', '--cause', 'silence'];
    const short = await replayed(folder, ...filter);
    const long = await replayed(folder, ...filter, '--full');
    expect(short).toHaveLength(1);
    expect(short.at(-1)).toMatch(
      new RegExp(`nothing was sent to chat.*silence 5e1f of alice.*×${long.length}, last at`),
    );
    expect(long.length).toBeGreaterThan(30);
  });

  test('has all that matters on a narrow terminal, too', async () => {
    const folder = await incident();
    const wide = await shownOn(200, folder);
    const narrow = await shownOn(70, folder);
    expect(wide.join('\n')).toMatch(/ firing +Disk on db-7 +it fired · pushed by/);
    expect(narrow.join('\n')).toMatch(/ firing +Disk on db-7\n {7}it fired · pushed by/);
    expect(narrow.filter((line) => line.length > 70)).toEqual([]);
  });

  test('begins on a line of its own where progress is drawn on the same terminal', async () => {
    slowClock();
    const screen = new Captured({ isTTY: true });
    const command = replayCommand({ stdout: screen, stderr: screen, finish: () => undefined });
    const args = [await incident(), '--alert', 'Nobody', '--no-color'];
    await command.exitOverride().parseAsync(args, { from: 'user' });
    expect(screen.text).toContain('\r\u001b[KINDEX');
    expect(screen.text).toContain('] entry ');
  });

  test('has the tries of a notification before its delivery', async () => {
    const scenario = new Scenario({ config: config({ receivers: [receiver('team')] }) });
    scenario.answers('team', 503, 503, 503, 'ok').push({ alertname: 'Disk' }).at('10:00');
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log });
    const lines = await replayed(folder, '--what', 'attempt,outcome');
    const indexes = lines.map((line) => Number.parseInt(line, 10));
    expect(lines.join('\n')).toMatch(/503 \(×3, [^]*team was notified/);
    expect(indexes).toEqual(indexes.toSorted((a, b) => a - b));
  });

  test.each([
    [['--what', 'silence,config'], /^\d+ +\S+ +(?:silence|config) /],
    [['--receiver', 'web'], / web\/webhook\[0\] /],
    [['--failed'], / outcome +web\/webhook\[0\] +.*retry 503/],
    [['--text', 'DB-7', '--what', 'notify,firing'], /Disk/],
  ])('%j shows only that', async (args, expected) => {
    const lines = await replayed(await incident(), ...args, '-o', 'wide');
    expect(lines.length).toBeGreaterThan(0);
    for (const line of lines) expect(line).toMatch(expected);
  });

  test('an unknown kind is refused with a list of the known ones', async () => {
    await expect(replayed('x', '--what', 'pages')).rejects.toThrow(
      'write some of damage, unreadable',
    );
  });

  test('is CSV and Markdown', async () => {
    const folder = await incident();
    const [csv] = await replayed(folder, '--what', 'notify', '-o', 'csv');
    expect(csv).toMatch(/^\d+,2026-01-05T[\d:.]+Z,notify,\w+\/webhook\[0\],"first notification;/);
    const [, markdown] = await replayed(folder, '--what', 'notify', '-o', 'md');
    expect(markdown).toMatch(/^\| \d+ \| .* \| notify \| .* \| a message to \w+ by webhook is due/);
  });
});

test('every kind of event has its schema', async () => {
  const quick = route({ wait: '1s', interval: '10s' });
  const timeIntervals = [interval('early', { times: [[1, 2]] })];
  const model = config({ checks: [check({ for: '20s' })], route: quick, timeIntervals });
  const scenario = new Scenario({ config: model });
  scenario
    .answers('team', 503, 503, 'hangs')
    .reading('servers.a.cpu', 99)
    .reading('servers.b.cpu', 99);
  scenario
    .at('0:10')
    .reading('servers.b.cpu', 1)
    .at('0:40')
    .silence('s1', ['a=b'], { until: '9:00' });
  scenario
    .unsilence('s1')
    .unsilence('s2')
    .reading('servers.a.cpu', 1)
    .dies()
    .at('2:00')
    .leads('n2');
  scenario.append({ kind: 'admin', action: 'backup', subject: '', detail: '' });
  scenario.append({
    kind: 'lost',
    node: 'n2',
    withinMs: 9,
    losses: [{ reason: 'late', count: 1 }],
  });
  scenario.append(lonePages(lonePage(scenario.now - 9, { alertname: 'Alone' })));
  const folder = await temporaryFolder();
  scenario.config({ ...model, route: route({ interval: '12h' }) });
  scenario
    .push({ alertname: 'Refused' })
    .at('3:00')
    .answers('team', ...Array<number>(9).fill(404));
  scenario.wait('2d').answers('team').config(model).push({ alertname: 'Disk' });
  scenario.append({ kind: 'room', rows: 0 }).reading('servers.c.cpu', 99);
  const db = { name: 'db', type: 'tcp', intervalMs: 9, timeoutMs: 9, settings: '{}' } as const;
  scenario.config({ ...model, monitors: [db] });
  scenario.append({ kind: 'pollers', voters: ['n2'], learners: [] });
  scenario.append({
    kind: 'polls',
    node: 'n2',
    results: [{ monitor: 'db', part: '', problem: 'no' }],
  });
  scenario.append(report('n2', [trouble('backup-failed')])).append(report('n2', []));
  scenario.config({ ...model, monitors: ruleMonitors('1m', {}) });
  scenario.append(...evaluationOf(scenario.state, scenario.now, 'no answer'));
  const escalations = [{ name: 'ops', steps: [{ notify: ['team'], waitMs: null }] }];
  scenario.config({ ...model, route: { ...quick, escalation: 'ops' }, escalations });
  scenario.push({ alertname: 'Paged' }).wait('2s');
  const regrouped = route({ by: ['alertname', 'team'], wait: '1s', interval: '10s' });
  const paging = { ...regrouped, escalation: 'ops' };
  scenario.config({ ...model, route: { ...paging, routes: [paging] }, escalations });
  scenario.push({ alertname: 'Paged' }, { until: scenario.clock() });
  const alerts = scenario
    .push({ alertname: 'Paged' })
    .wait('2s')
    .firing()
    .map((each) => each.fingerprint);
  scenario.append({
    kind: 'ack',
    alerts,
    author: 'ana',
    comment: '',
    durationMs: 1_000,
    before: 2 ** 40,
  });
  scenario.append({ kind: 'escalate', alerts, author: 'ana', before: 2 ** 40 });
  const about = { alerts, author: 'ana', before: 2 ** 40 };
  const before = scenario.state.config.command.config;
  scenario.config({
    ...before,
    escalations: [...escalations, { ...escalations[0], name: 'other' }],
  });
  scenario.append(
    { kind: 'note', ...about, text: 'yours' },
    {
      kind: 'lateNote',
      labels: ['alertname', 'A'],
      incidentStartedAt: 1,
      incidentEndedAt: 2,
      text: 'the backup',
      author: 'ana',
    },
    {
      kind: 'withdrawNote',
      labels: ['alertname', 'A'],
      incidentStartedAt: 1,
      incidentEndedAt: 2,
      text: 'the backup',
      author: 'ana',
      writtenAt: 3,
      writtenBy: 'ana',
      writtenOn: '0'.repeat(16),
    },
    { kind: 'reassign', ...about, to: 'other' },
  );
  scenario.config(before);
  const page = ['alertname', 'TocsinPage'];
  scenario.append({ kind: 'page', labels: page, to: 'ana', summary: 'help', author: 'ben' });
  scenario.append({ kind: 'closePage', fingerprint: fingerprint(page) });
  const byHand = { subject: 'gone', generation: 0, author: 'ana', actor: null };
  const { seriesCount } = scenario.state.facts;
  scenario.reading('gone', 1);
  scenario.append({ kind: 'forgetSeries', ids: Int32Array.of(seriesCount), knownUntil: 0, byHand });
  const times = { startsAt: scenario.now, endsAt: scenario.now + 9, forgetAt: scenario.now + 99 };
  const override = { schedule: 'primary', id: 'o1' };
  scenario.append({
    kind: 'override',
    ...override,
    ...times,
    person: 'ana',
    author: 'ana',
    comment: '',
  });
  scenario.append({ kind: 'cancelOverride', ...override });
  scenario.append(...triedCode('ana'));
  scenario.append(calendarLink('l1'), { kind: 'revokeCalendarLink', id: 'l1' });
  scenario.append(
    { kind: 'answer', id: 'a1', follows: 0 },
    { kind: 'edited', edits: [], finished: [] },
    { kind: 'obstacle', integration: 'team/webhook[0]', obstacle: 'forbidden', isGone: false },
    {
      kind: 'connections',
      connections: [{ integration: 'chat/slack[0]', integrations: 1, problem: 'down' }],
    },
  );
  const user = { issuer: 'https://login.example.com', name: 'ana', email: null, groups: [] };
  scenario.append({ kind: 'signIn', id: 's1', ...user, endsAt: 0 }, { kind: 'signOut', id: 's1' });
  scenario.append(...credentials('ana', 'p1'));
  scenario.answers('team', 'hangs').push({ alertname: 'Texted' }).wait('2s');
  const accepted = { try: 1, result: 'accepted', status: 201, detail: '', tookMs: 0 } as const;
  for (const { id } of openAttempts(scenario.state))
    scenario.append({ kind: 'outcome', notification: id, ...accepted });
  const terms = {
    cluster: 'c1',
    periodMs: 1_000,
    refreshMs: 2_000,
    settleMs: 5_000,
    shards: ['a', 'b'],
  };
  const forwarded = { labels: ['alertname', 'Far'], annotations: [], startsAt: 0, endsAt: 0 };
  scenario.append(
    { kind: 'sender', sender: 'a', signal: 'alive', terms },
    {
      kind: 'alerts',
      source: 'Tocsin',
      alerts: [{ ...forwarded, generatorUrl: '#tocsin-sender=a' }],
    },
  );
  scenario.config({ ...model, heartbeats: [heartbeat({ interval: '1m' })] }).ping('backup');
  scenario.append(define(put(receiver('pager'))));
  scenario.config({
    ...model,
    heartbeats: [heartbeat({ interval: '1m' })],
    intakes: [intake('zabbix')],
  });
  scenario.append(trigger('zabbix', 'disk'), {
    ...trigger('zabbix', 'disk'),
    refusal: 'no summary',
  });
  const { length } = scenario.wait('7m').log;
  await record(folder, {
    batches: scenario.log,
    segmentBytesMax: 1_500,
    snapshotsAt: [length - 1],
  });
  const seen = new Set<string>();
  const read = async (): Promise<void> => {
    const stdout = new Captured();
    const command = replayCommand({ stdout, stderr: new Captured(), finish: () => undefined });
    await command.parseAsync([folder, '-o', 'json'], { from: 'user' });
    const document = replaySchema.parse(JSON.parse(stdout.text));
    for (const { what } of document.moments) seen.add(what);
  };
  await read();
  const segments = (await readdir(path.join(folder, 'log'))).filter((name) =>
    name.endsWith('.log'),
  );
  const last = path.join(folder, 'log', segments.toSorted().at(-2) ?? '');
  const bytes = await readFile(last);
  bytes[bytes.length - 9] = (bytes.at(-9) ?? 0) ^ 1;
  await writeFile(last, bytes);
  await read();
  expect(EVENT_KINDS.filter((kind) => !seen.has(kind))).toEqual(['unreadable']);
});

test.each([
  [['=1+1', '+49 30', '-2', '@x'], `'=1+1,'+49 30,-2,'@x`],
  [['a,b', 'say "no"', '\t=1'], `"a,b","say ""no""",'\t=1`],
])('a spreadsheet does not read a cell of %j as a formula', (cells, line) => {
  expect(csvLine(cells)).toBe(line);
});

test('a sentence is broken between words, and a long word stays whole', () => {
  const line = '  12:00  #7  web notified: first notification, 2 s after it began';
  const lines = [...wrapLine(line, 40)];
  expect(lines).toEqual([
    '  12:00  #7  web notified: first',
    '      notification, 2 s after it began',
  ]);
  expect([...wrapLine('x'.repeat(50), 40)]).toEqual(['x'.repeat(50)]);
  expect([...wrapLine(line, undefined)]).toEqual([line]);
});

test('a cell of Markdown stays in its column, a line on its screen', () => {
  expect(markdownLine(['a|b', 'c\nd'])).toBe('| a\\|b | c d |');
  expect(fitLine('x'.repeat(50), 40)).toBe(`${'x'.repeat(39)}…`);
});

test('a table on a narrow terminal hides no column', () => {
  const columns = ['name', 'count', 'why'].map((title) => ({
    title: title.toUpperCase(),
    text: (row: Readonly<Record<string, string>>) => row[title] ?? '',
  }));
  const rows = [
    { name: 'a', count: '1', why: 'one two three four five six' },
    { name: 'bb', count: '12' },
  ];
  expect(terminalLines(columns, rows, undefined)).toEqual(tableLines(columns, rows));
  expect(terminalLines(columns, rows, 80)).toEqual(tableLines(columns, rows));
  expect(terminalLines(columns, rows, 24)).toEqual([
    'NAME  COUNT',
    '      WHY',
    'a     1',
    '      one two three four',
    '      five six',
    'bb    12',
  ]);
});
