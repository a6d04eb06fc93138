/** The default table of `tocsin replay`: its order, its sentences, and its width on a terminal. */

import { expect, test } from 'vitest';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { runTool } from '../../../src/io/cli/node-tools.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { toolLineSchema } from '../../../src/io/service/api/history.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { define } from '../../support/scenario-definitions.ts';
import { override } from '../../support/schedules.ts';
import { ask, scenarioWith, FILE, incident, recorded } from './incident.ts';
import { says, site } from './intake-site.ts';

const withoutIndex = (lines: readonly string[]) =>
  lines.map((line) => line.replace(/^\d+ \| /, ''));

test('a page is one line with its alert and recipient, and a repetition is counted in its first line', async () => {
  const { lines } = await ask(replayCommand, await recorded(incident()), '--from', '3');

  expect(withoutIndex(lines)).toMatchInlineSnapshot(`
    [
      "INDEX | TIME | WHAT | WHO/ALERT | DETAIL",
      "01:00 | breach | HighCpu on servers.a.cpu | 95 is above 90; fires at 01:10 if it lasts",
      "01:00 | breach | HighCpu on servers.b.cpu | 95 is above 90; fires at 01:10 if it lasts",
      "01:10 | firing | HighCpu on servers.a.cpu | it fired · value 95 [5b7e528e099d90c5]",
      "01:10 | firing | HighCpu on servers.b.cpu | it fired · value 95 [a10244946497f634]",
      "01:12 | resolved | HighCpu on servers.b.cpu | it resolved · recovered",
      "01:15 | outcome | HighCpu on servers.a.cpu and 1 more | web-pager was notified by webhook · first notification, 1 firing, 1 ended",
      "02:00 | silence | alice | alertname="InstanceDown" until 10:00, silence s-1, actor: unknown",
      "02:10 | firing | InstanceDown on x | it fired · pushed by Prometheus [f1878ef6c240dd1d]",
      "02:15 | withhold | InstanceDown on x | nothing was sent to chat by webhook: muted by silence s-1 of alice (×6, last at 07:15)",
      "05:00 | resolved | HighCpu on servers.a.cpu | it resolved · recovered",
      "05:15 | outcome | HighCpu on servers.a.cpu | web-pager was told by webhook that it resolved",
      "07:10 | resolved | InstanceDown on x | it expired without a recovery, because nothing had renewed it",
    ]
  `);
});

test('decisions that found nothing new are shown only on request', async () => {
  const folder = await recorded(incident());

  for (const flags of [['--what', 'withhold'], ['--text', 'nothing new'], ['--full']])
    expect((await ask(replayCommand, folder, ...flags)).text).toContain('nothing new');
  for (const flags of [[], ['--receiver', 'web-pager'], ['--alert', 'HighCpu']])
    expect((await ask(replayCommand, folder, ...flags)).text).not.toContain('nothing new');
});

test('-o md --full has a row for each event of a repetition', async () => {
  const { text } = await ask(replayCommand, await recorded(incident()), '-o', 'md', '--full');

  expect(text.split('\n').filter((line) => line.includes('every alert is muted'))).toHaveLength(6);
});

test('--text finds the words of the table, and --what shows a decision that was delivered', async () => {
  const folder = await recorded(incident());

  const told = await ask(replayCommand, folder, '--text', 'was told');
  const due = await ask(replayCommand, folder, '--what', 'notify');

  expect(told.lines.slice(1)).toEqual([expect.stringContaining('web-pager was told by webhook')]);
  expect(due.lines[1]).toMatch(
    /a message to web-pager by webhook is due · first notification[^(]*$/,
  );
});

test('a notification without an outcome in the range keeps the line of its decision', async () => {
  const folder = await recorded(incident());
  const [index = ''] =
    (await ask(replayCommand, folder, '--what', 'notify')).lines[1]?.split(' ') ?? [];

  const { lines } = await ask(replayCommand, folder, '--to', index);

  expect(lines.at(-1)).toMatch(/notify \| HighCpu on servers.* is due .*\(no outcome yet\)$/);
});

test('failures are counted before the delivery that ends them, and silences end in order of time', async () => {
  const scenario = scenarioWith().answers('chat', 503, 503, 503, 503, 'ok');
  scenario.push({ alertname: 'Down' });
  scenario
    .silence('late', ['a="1"'], { until: '0:50' })
    .silence('early', ['a="2"'], { until: '0:40' });
  scenario.at('2:00');

  const { lines } = await ask(replayCommand, await recorded(scenario), '--what', 'outcome,expired');

  expect(lines.slice(1).map((line) => line.split(' | ').at(-1))).toEqual([
    expect.stringMatching(/^chat was not reached by webhook: 503 \(×4, last at /),
    'chat was notified by webhook · first notification',
    'silence early: its time was over',
    'silence late: its time was over',
  ]);
});

test('the table of one alert leaves out other schedules, and reloads that change nothing', async () => {
  const rotations = '[{people: [ana], start: 2026-01-05T00:00, shift: 1d}]';
  const scenario = scenarioWith(`
route: {receiver: chat, escalation: web}
receivers: [{name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
people: [{name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
schedules: [{name: web-primary, rotations: ${rotations}}, {name: db-primary, rotations: ${rotations}}]
escalations: [{name: web, steps: [{notify: [web-primary]}]}]
`);
  scenario
    .push({ alertname: 'Down' })
    .at('1:00')
    .append({ kind: 'config', ...configOf(scenario.state).command });
  for (const schedule of ['web-primary', 'db-primary'])
    scenario.append({
      ...override(schedule, 'ana', scenario.now, scenario.now + 60_000),
      schedule,
    });
  const folder = await recorded(scenario);

  const { text } = await ask(replayCommand, folder, 'Down');
  const full = await ask(replayCommand, folder, 'Down', '--full');

  expect(text).toContain('override web-primary');
  for (const words of ['override db-primary', 'no setting has changed']) {
    expect(text).not.toContain(words);
    expect(full.text).toContain(words);
  }
});

test('the table of one alert shows a change of a person who is on call only by an override', async () => {
  const hook = { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] };
  const scenario = scenarioWith(`
route: {receiver: chat, escalation: web}
receivers: [{name: chat}]
people: [${JSON.stringify({ name: 'ana', ...hook })}]
schedules: [{name: primary, rotations: [{people: [ana], start: 2026-01-05T00:00, shift: 1d}]}]
escalations: [{name: web, steps: [{notify: [primary]}]}]
`);
  const saveBen = (url: string) => {
    const context = { applied: configOf(scenario.state).command, classicNames: false };
    const { definition } = readDefinition(
      'people',
      'ben',
      JSON.stringify({ webhook_configs: [{ url }] }),
      context,
    );
    scenario.append(define({ kind: 'people', name: 'ben', expected: null, definition }));
  };
  saveBen('http://127.0.0.1:1/');
  scenario.append({
    ...override('swap', 'ben', scenario.now, scenario.now + 600_000),
    schedule: 'primary',
  });
  scenario.push({ alertname: 'Down' }).at('1:00');
  saveBen('http://127.0.0.1:2/');

  const { lines } = await ask(replayCommand, await recorded(scenario), 'Down');

  expect(lines.join('\n')).toContain('01:00 | definition | people/ben');
});

test('a storm has one line for its page, which names the alert that --alert selects', async () => {
  const scenario = scenarioWith();
  scenario.readings(
    Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`servers.s${i}.cpu`, 99])),
  );
  const folder = await recorded(scenario.at('5:00'));

  const all = await ask(replayCommand, folder);
  const one = await ask(replayCommand, folder, '--alert', 'series=servers.s77.cpu');

  expect(all.lines.filter((line) => line.includes('web-pager'))).toEqual([
    expect.stringMatching(/HighCpu on \S+ and 299 more \| web-pager was notified/),
  ]);
  expect(all.lines.length).toBeLessThan(20);
  expect(one.lines.at(-1)).toContain('HighCpu on servers.s77.cpu and 299 more');
});

test.each([40, 80, 120])(
  'a node wraps the table to %i columns, and loses no text',
  async (columns) => {
    const scenario = incident();
    const node = { directory: await recorded(scenario), lastIndex: scenario.log.length };
    const printed = async (width?: number) => {
      const answer = await runTool(['replay'], { ...node, columns: width }).text();
      const lines = answer
        .trim()
        .split('\n')
        .map((line) => toolLineSchema.parse(JSON.parse(line)));
      return lines.map((line) => ('out' in line ? line.out : '')).join('');
    };
    const charactersOf = (text: string) => (text.match(/\S/g) ?? []).sort().join('');

    const wrapped = await printed(columns);

    expect(wrapped.split('\n').filter((line) => line.length > columns)).toEqual([]);
    expect(charactersOf(wrapped)).toBe(charactersOf(await printed()));
  },
);

test('a storm takes a few lines, and hides no other alert', async () => {
  const scenario = scenarioWith().at('1:00');
  for (let i = 0; i < 40; i++) scenario.push({ alertname: 'Down', instance: `h${i}` });
  scenario.push({ alertname: 'Corrupt' }).at('3:00').push({ alertname: 'Down', instance: 'late' });
  const folder = await recorded(scenario);
  const fired = async (...flags: string[]) =>
    (await ask(replayCommand, folder, ...flags)).lines
      .filter((line) => line.includes('| firing |'))
      .map((line) => line.split(' | ')[3]);

  expect(await fired()).toEqual([
    ...[0, 1, 2, 3, 4].map((i) => `Down on h${i}`),
    'Down on h5 and 34 more',
    'Corrupt',
    'Down on late',
  ]);
  expect(await fired('--what', 'firing')).toHaveLength(42);
  expect(await fired('h30')).toEqual(['Down on h30']);
});

test('healthy pings are counted, until the heartbeat is overdue', async () => {
  const scenario = scenarioWith(`${FILE}heartbeats: [{name: sync, interval: 1m, grace: 1m}]`);
  const ping = { kind: 'ping', heartbeat: 'sync', signal: 'success', exitStatus: null, output: '' };
  for (const time of ['1:00', '2:00', '3:00', '9:00']) scenario.at(time).append(ping);

  const { lines } = await ask(replayCommand, await recorded(scenario));

  expect(withoutIndex(lines).filter((line) => line.includes('| ping |'))).toEqual([
    '01:00 | ping | sync | success (×3, last at 03:00)',
    '09:00 | ping | sync | success',
  ]);
});

test.for([
  [['--what', 'page'], '--what outcome shows who was paged'],
  [['--alert', 'a'], 'give that word without --alert'],
] as const)('the first guess %j gets a hint', async ([flags, hint]) => {
  expect((await ask(replayCommand, await recorded(incident()), ...flags)).talk).toContain(hint);
});

test('the table has each date once and no milliseconds, and the other formats have whole times', async () => {
  const scenario = scenarioWith().at('1:00').wait('250ms').readings({ 'servers.a.cpu': 95 });
  scenario.silence('s-1', ['at="2026-01-05T00:00:00.123Z"'], { until: '1500:00' }).at('1501:00');
  const flags = [
    await recorded(scenario),
    '--what',
    'breach,silence,expired',
    '--tz',
    'Europe/Berlin',
  ];

  const { text } = await ask(replayCommand, ...flags);

  expect(
    text
      .replaceAll(/^\d+ +/gm, '')
      .replaceAll(/ {2,}/g, ' | ')
      .split('\n')
      .slice(1, -1),
  ).toEqual([
    '2026-01-05 (UTC+01:00)',
    '01:01:00 | breach | HighCpu on servers.a.cpu | 95 is above 90; fires at 01:01:10 if it lasts',
    expect.stringContaining('at="2026-01-05T00:00:00.123Z" until 2026-01-06 02:00:00,'),
    '2026-01-06 (UTC+01:00)',
    expect.stringMatching(/^02:00:00 \| expired/),
  ]);
  for (const format of ['wide', 'csv', 'md'])
    expect((await ask(replayCommand, ...flags, '-o', format)).text).toMatch(
      /2026-01-05T01:01:00\.250\+01:00.*fires at 2026-01-05T00:01:10\.250Z/,
    );
});

test('a rejected message that is sent again at each tick has the sentence of explain', async () => {
  const scenario = scenarioWith().answers('chat', 404, 404, 404, 'ok').push({ alertname: 'Down' });

  const { lines } = await ask(
    replayCommand,
    await recorded(scenario.at('4:00')),
    '--what',
    'outcome',
  );

  expect(lines.slice(1).map((line) => line.split(' | ').at(-1))).toEqual([
    'chat was not reached by webhook: the message was rejected (404) (×3, last at 02:05)',
    'chat was notified by webhook · first notification',
  ]);
});

test("an intake's alert is named by its summary, or else by the id that its sender gave", async () => {
  const scenario = site().sends('trigger', 'disk', says('The disk is full'));
  for (const id of ['checkout-probe', '0123456789abcdef0123'])
    scenario.sends('trigger', id, says(''));

  const { lines } = await ask(replayCommand, await recorded(scenario), '--what', 'firing');

  expect(lines.slice(1).map((line) => line.split(' | ')[3]?.split(' (')[0])).toEqual([
    'The disk is full',
    'checkout-probe',
    'id 01234567',
  ]);
});
