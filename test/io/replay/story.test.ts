/** `tocsin explain`: the history of an alert from the recorded log, as in an incident report. */

import { readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { storiesSchema, type Stories } from '../../../src/io/service/api/stories.ts';
import { check, config, inhibit, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, record, temporaryFolder } from '../cli/recording.ts';

async function explained(scenario: Scenario, ...args: readonly string[]) {
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log });
  return explainedIn(folder, ...args);
}

async function explainedIn(folder: string, ...args: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured();
  let exit = -1;
  const command = explainCommand({ stdout, stderr, finish: (code) => (exit = code) });
  command.exitOverride().configureOutput({ writeErr: () => undefined });
  await command.parseAsync([folder, ...args], { from: 'user' });
  return { exit, lines: stdout.lines, text: stdout.text, talk: stderr.text };
}

const WEB = config({
  checks: [
    check({
      for: '10s',
      labels: { team: 'web' },
      annotations: { summary: 'CPU at {{ $value }} %' },
    }),
  ],
  route: route({
    to: 'chat',
    routes: [route({ to: 'web', when: ['team=web'], wait: '2s', interval: '10s', repeat: '1h' })],
  }),
  receivers: [receiver('chat'), receiver('web')],
  inhibitRules: [inhibit('alertname=DatacenterDown', 'alertname=HighCpu')],
});

/** The receiver is down, a reload moves the alert to another one, and a second reload back. */
function outage(): Scenario {
  const scenario = new Scenario({ config: WEB });
  scenario.answers('web', ...Array.from({ length: 40 }, () => 503));
  scenario.reading('servers.a.cpu', 10).at('0:05').reading('servers.a.cpu', 99);
  scenario.at('1:00').config({ ...WEB, route: route({ to: 'chat', wait: '1s' }) });
  scenario.at('2:00').answers('web', 'ok').config(WEB);
  return scenario.at('3:00').reading('servers.a.cpu', 5).at('4:00');
}

describe('the story of an alert', () => {
  test('says when its end was no longer offered to a receiver that refused it', async () => {
    const scenario = new Scenario({ config: config({ route: route({ interval: '12h' }) }) });
    scenario.push({ alertname: 'Down' }).at('1:00').answers('team', 404, 404).wait('2d');
    const { text } = await explained(scenario, 'Down');
    expect(text).toContain('its resolution is no longer sent to team');
    expect(text).not.toContain('has not been yet');
  });

  test('does not blame the recipient for a rejected message, and names the obstacle', async () => {
    const scenario = new Scenario().answers('team', 401);
    const about = { integration: 'team/webhook[0]', obstacle: 'invalid-credentials' } as const;
    scenario.commit({ kind: 'obstacle', ...about, isGone: false });
    const { text } = await explained(scenario.push({ alertname: 'Down' }).at('1:00'), 'Down');
    expect(text).toContain(
      'team was not reached by webhook: the service refuses the credentials as wrong or revoked (401)',
    );
    const other = new Scenario().answers('team', 404).push({ alertname: 'Down' }).at('1:00');
    expect((await explained(other, 'Down')).text).toContain(
      'team was not reached by webhook: the message was rejected (404)',
    );
  });

  test('says "resolved before this channel was told" only of a firing that the integration missed', async () => {
    const team = receiver('team');
    const integrations = team.integrations.flatMap((each) => [each, { ...each, position: 1 }]);
    const receivers = [{ ...team, integrations }];
    const scenario = new Scenario({
      config: config({
        checks: [check({ for: '2m' })],
        route: route({ interval: '1m' }),
        receivers,
      }),
    });
    scenario.reading('servers.a.cpu', 99).at('3:00');
    scenario.answers('team/webhook[1]', ...Array<number>(1_000).fill(503));
    // The second breach is pending from 5:00, while one integration still fails to take the resolution.
    scenario.reading('servers.a.cpu', 5).at('5:00').reading('servers.a.cpu', 99).at('6:50');
    expect(scenario.withheld().join()).toContain('resolved before anyone was told');
    const { text } = await explained(scenario, 'HighCpu');
    expect(text).toContain('team was told by webhook that it resolved');
    expect(text).not.toContain('resolved before');

    scenario.at('7:05').reading('servers.a.cpu', 5).at('9:00');
    expect((await explained(scenario, 'HighCpu')).text).toContain(
      'nothing was sent to team by webhook: resolved before this channel was told',
    );
  });

  test('counts the time before a receiver has its first channel as routing', async () => {
    const whole = config({ route: route({ interval: '1m' }) });
    const scenario = new Scenario({
      config: { ...whole, receivers: [{ name: 'team', integrations: [] }] },
    });
    scenario.push({ alertname: 'Down' }).at('3:00').config(whole).at('4:00');
    expect((await explained(scenario, 'Down')).text).toMatch(/after it began = .*3m routing/);
  });

  test('shows which receivers were notified, and each cause of delay', async () => {
    const { exit, lines } = await explained(outage(), 'HighCpu');
    expect(lines).toMatchInlineSnapshot(`
      [
        "HighCpu{series="servers.a.cpu", team="web"}  fired 2026-01-05T00:00:15.000Z, resolved 2026-01-05T00:03:00.000Z  [5b7e528e099d90c5]",
        "  HighCpu on servers.a.cpu: CPU at 99 %",
        "  00:00:05.000                 #4       99 is above 90",
        "  00:00:15.000                 #5       it fired",
        "  00:00:17.000 – 00:00:59.932  #8       web was not reached by webhook: 503 (33 tries of 5 notifications)",
        "  00:01:00.000                 #77      new configuration: goes to chat instead of web",
        "  00:01:00.000                 #77      web will not get the pending message by webhook: the new configuration has no such group for its receiver",
        "  00:01:00.000                 #80      chat was notified by webhook · first notification  55s after it began = 10s for + 45s routing",
        "  00:02:00.000                 #81      new configuration: goes to web instead of chat",
        "  00:02:00.000                 #84      web was notified by webhook · first notification  1m55s after it began = 10s for + 2s group wait + 1m routing + 43s receiver",
        "  00:03:00.000                 #91      it resolved · recovered",
        "  00:03:10.000                 #94      web was told by webhook that it resolved · all alerts resolved",
      ]
    `);
    expect(exit).toBe(0);
  });

  test('names causes: the silence with its author, the alert that inhibits', async () => {
    const scenario = new Scenario({ config: WEB });
    scenario.push({ alertname: 'DatacenterDown' });
    scenario.reading('servers.a.cpu', 10).at('0:05').reading('servers.a.cpu', 99);
    scenario.at('1:00').silence('5e1f1234-aa', ['team=web'], { until: '2:00' });
    scenario.push({ alertname: 'DatacenterDown' }, { until: '1:00' }).at('3:00');
    const { lines } = await explained(scenario, 'HighCpu');
    expect(lines).toMatchInlineSnapshot(`
      [
        "HighCpu{series="servers.a.cpu", team="web"}  fired 2026-01-05T00:00:15.000Z, still fires  [5b7e528e099d90c5]",
        "  HighCpu on servers.a.cpu: CPU at 99 %",
        "  00:00:05.000                 #5       99 is above 90",
        "  00:00:15.000                 #6       it fired",
        "  00:00:17.000 – 00:00:57.000  #7       nothing was sent to web by webhook: inhibited by DatacenterDown  ×5",
        "  00:01:00.000                 #15      alice silenced it, until 2026-01-05T00:02:00.000Z · silence 5e1f1234 of alice",
        "  00:01:07.000 – 00:01:57.000  #17      nothing was sent to web by webhook: muted by silence 5e1f1234 of alice  ×6",
        "  00:02:00.000                 #23      the silence of alice ran out · silence 5e1f1234 of alice",
        "  00:02:07.000                 #25      web was notified by webhook · first notification  2m2s after it began = 10s for + 1m45s muted + 7s group interval",
      ]
    `);
  });

  test('shows when readings were missing', async () => {
    const scenario = new Scenario({ config: WEB });
    scenario.reading('servers.a.cpu', 99).at('0:30');
    const losses = [{ reason: 'queue-full', count: 1200 }];
    scenario.append({ kind: 'lost', node: 'n2', withinMs: 60_000, losses });
    const { lines } = await explained(scenario, 'HighCpu');
    expect(lines.at(-1)).toMatch(
      /#\d+ +the node n2 lost 1200 readings within 1m \(1200 queue-full\)$/,
    );
  });

  test('says that an alert was deferred, also as the reason why nobody was notified', async () => {
    const scenario = new Scenario({ config: WEB }).append({ kind: 'room', rows: 0 });
    scenario.reading('servers.a.cpu', 99).at('5:00');
    const { text } = await explained(scenario, 'HighCpu', '--why-not', 'web');
    expect(text.match(/deferred: memory leaves no capacity for its alert/g)).toHaveLength(3);
  });

  test('says that `recover` has sustained the breach of an alert that fires within its threshold', async () => {
    const checks = [check({ above: 90, recover: 70, for: '1m' })];
    const scenario = new Scenario({ config: config({ checks }) });
    scenario.reading('servers.a.cpu', 91).at('0:30').reading('servers.a.cpu', 75).at('2:00');
    const { text } = await explained(scenario, 'HighCpu');
    expect(text).toMatch(/it fired, although 75 is not above 90[^]*`recover`/);
  });

  const breached = (): Scenario => new Scenario({ config: WEB }).reading('servers.a.cpu', 99);
  const PENDING = (time: string): string =>
    `pending, fires at 2026-01-05T00:${time}.000Z if the breach lasts`;

  test.each<readonly [string, () => Scenario, readonly string[], string]>([
    ['is pending', () => breached(), [], PENDING('00:10')],
    [
      'was pending at the end of the range',
      () => breached().at('1:00'),
      ['--to', '2026-01-05T00:00:05Z'],
      PENDING('00:10'),
    ],
    [
      'waits longer after a time without a leader',
      () => breached().dies().at('0:30').leads('n2'),
      [],
      PENDING('00:40'),
    ],
    [
      'ended early',
      () => breached().at('0:04').reading('servers.a.cpu', 1),
      [],
      'did not fire: the breach ended at 2026-01-05T00:00:04.000Z, before `for` had elapsed',
    ],
    [
      'ended while it was deferred',
      () => breached().append({ kind: 'room', rows: 0 }).at('1:00').reading('servers.a.cpu', 1),
      [],
      'did not fire: the breach ended at 2026-01-05T00:01:00.000Z, while its alert was deferred',
    ],
    [
      'lost its check',
      () => breached().config({ ...WEB, checks: [] }),
      [],
      'did not fire: its check was changed or removed',
    ],
  ])('says of a breach that %s what became of it', async (_, scenario, flags, words) => {
    const { exit, lines } = await explained(scenario(), 'HighCpu', '--why-not', 'web', ...flags);
    expect(lines[0]).toContain(`}  ${words}  [`);
    expect(lines.at(-1)).toBe(`why not web: ${words}`);
    expect(exit).toBe(0);
  });

  test('finds an alert that fired throughout the range and ended with the next entry', async () => {
    const scenario = breached().at('0:15').reading('servers.a.cpu', 1);
    const range = ['--from', '2026-01-05T00:00:13Z', '--to', '2026-01-05T00:00:14Z'];
    const { lines } = await explained(scenario, 'HighCpu', ...range);
    expect(lines[0]).toContain('fired before the range, still fired at the end of the range');
  });

  test('has the newest reading in its summary, also once the alert is forgotten', async () => {
    const scenario = new Scenario({ config: WEB }).reading('servers.a.cpu', 92);
    scenario.at('1:00').reading('servers.a.cpu', 100);
    expect((await explained(scenario, 'HighCpu')).lines[1]).toBe(
      '  HighCpu on servers.a.cpu: CPU at 100 %',
    );
    scenario.at('2:00').reading('servers.a.cpu', 1).at('1:00:00');
    expect((await explained(scenario, 'HighCpu')).lines[1]).toBe(
      '  HighCpu on servers.a.cpu: CPU at 100 %',
    );
  });

  test('says that a resolved alert is pending again', async () => {
    const scenario = breached().at('1:00').reading('servers.a.cpu', 1);
    const { lines } = await explained(scenario.at('2:00').reading('servers.a.cpu', 99), 'HighCpu');
    expect(lines[0]).toContain(`; in breach again: ${PENDING('02:10')}`);
  });

  test('folds what flaps into one line', async () => {
    const scenario = new Scenario({ config: WEB });
    scenario.reading('servers.a.cpu', 10);
    for (let minute = 1; minute < 40; minute++) {
      scenario.at(`${minute}:00`).reading('servers.a.cpu', 99);
      scenario.at(`${minute}:05`).reading('servers.a.cpu', 5);
    }
    const { lines } = await explained(scenario, 'HighCpu');
    expect(lines).toMatchInlineSnapshot(`
      [
        "HighCpu{series="servers.a.cpu", team="web"}  did not fire: the breach ended at 2026-01-05T00:39:05.000Z, before \`for\` had elapsed  [5b7e528e099d90c5]",
        "  00:01:00.000 – 00:39:05.000  #4       it breached 39 times, for 5s at most",
      ]
    `);
  });

  test('splits the latency of an alert that is in breach again before its end was notified', async () => {
    const scenario = new Scenario({ config: WEB });
    scenario.reading('servers.a.cpu', 99).at('1:00').reading('servers.a.cpu', 5);
    scenario.at('1:01').reading('servers.a.cpu', 99).at('2:00');
    const { lines } = await explained(scenario, 'HighCpu');
    const notified = lines.filter((line) => / web was (notified|told)/.test(line));
    const split = / 12s after it began = 10s for \+ 2s group wait$/;
    expect(notified).toEqual([
      expect.stringMatching(split),
      expect.stringContaining('web was told by webhook that it resolved'),
      expect.stringMatching(split),
    ]);
  });

  test('does not count the time without a leader as part of a breach, also of the second one', async () => {
    const scenario = new Scenario({ config: WEB });
    scenario.reading('servers.a.cpu', 99).at('1:00').reading('servers.a.cpu', 5).at('2:00');
    scenario.reading('servers.a.cpu', 99).dies().at('2:30').leads('n2').at('2:35');
    scenario.reading('servers.a.cpu', 5).at('3:00');
    const { lines } = await explained(scenario, 'HighCpu');
    expect(lines.slice(-3)).toEqual([
      expect.stringMatching(/ 99 is above 90$/),
      expect.stringMatching(
        / Tocsin recorded nothing from .* \(30s\): it was not running, or had no leader, for all or part of that time$/,
      ),
      expect.stringMatching(/ recovered before it fired$/),
    ]);
  });

  test.each([
    ['chat', 'no route leads there: the alert goes to web'],
    ['web', 'the receiver was notified at 2026-01-05T00:00:12.000Z, with entry '],
  ])('why not %s: %s', async (name, answer) => {
    const scenario = new Scenario({ config: WEB });
    scenario.reading('servers.a.cpu', 99).at('1:00');
    const { lines } = await explained(scenario, 'HighCpu', '--why-not', name);
    expect(lines.at(-1)).toContain(`why not ${name}: ${answer}`);
  });

  test('a receiver that does not exist is refused, with those that do', async () => {
    for (const flag of ['--why-not', '--receiver']) {
      const { exit, talk, text } = await explained(outage(), 'HighCpu', flag, 'wbe');
      expect({ exit, text }).toEqual({ exit: 2, text: '' });
      expect(talk).toContain('there is no receiver wbe (hint: there are chat, web)');
    }
  });

  test('where entries are missing it claims nothing', async () => {
    const folder = await temporaryFolder();
    const { log } = outage();
    await record(folder, {
      batches: log,
      snapshotsAt: [log.length - 2],
      segmentBytesMax: 2_000,
    });
    const files = (await readdir(path.join(folder, 'log'))).filter((name) => name.endsWith('.log'));
    await rm(path.join(folder, 'log', files.sort()[1] ?? ''));
    const { exit, lines } = await explainedIn(folder, 'HighCpu', '--why-not', 'chat');
    expect(exit).toBe(5);
    expect(lines.join('\n')).toContain('are missing; the state is not known');
    expect(lines.join('\n')).not.toContain('has not been yet');
    expect(lines.at(-1)).toContain('why not chat: whether the receiver was notified is not known');
  });

  test('is Markdown for a post-mortem', async () => {
    const { lines } = await explained(outage(), 'HighCpu', '-o', 'md');
    expect(lines.slice(0, 4)).toEqual([
      expect.stringMatching(/^\*\*HighCpu\{series=.* fired 2026-01-05T00:00:15\.000Z, .*\*\*$/),
      '',
      '- HighCpu on servers.a.cpu: CPU at 99 %',
      '- 00:00:05.000 #4 99 is above 90',
    ]);
  });

  test('an alert that never fired is an error', async () => {
    const { exit, talk, text } = await explained(outage(), 'Nobody');
    expect({ exit, text }).toEqual({ exit: 1, text: '' });
    expect(talk).toContain('no alert Nobody fired or was in breach');
  });

  test('JSON is what its schema says', async () => {
    const { text } = await explained(outage(), 'HighCpu', '-o', 'json');
    const stories: Stories = storiesSchema.unwrap().strict().parse(JSON.parse(text));
    expect(stories.stories).toHaveLength(1);
    expect(stories.stories[0]?.annotations).toEqual({ summary: 'CPU at 99 %' });
  });

  test('several alerts are a list', async () => {
    const scenario = new Scenario({ config: WEB });
    for (const host of ['a', 'b', 'c', 'd']) scenario.reading(`servers.${host}.cpu`, 99);
    const { exit, lines } = await explained(scenario.at('1:00'), 'HighCpu');
    expect(lines).toHaveLength(5);
    expect(lines[1]).toMatch(/HighCpu\{.*\} +firing +1 +.* +web$/);
    expect(exit).toBe(0);
    const { lines: answers } = await explained(scenario, 'HighCpu', '--why-not', 'chat');
    expect(answers[1]).toMatch(/ no route leads there: the alert goes to web$/);
  });
});

describe('why not', () => {
  test('goes by the routes under which the alert fired, not by a later roll-back', async () => {
    const scenario = new Scenario({ config: { ...WEB, route: route({ to: 'chat', wait: '1s' }) } });
    scenario.reading('servers.a.cpu', 99).at('1:00').reading('servers.a.cpu', 5);
    scenario.at('2:00').config(WEB).at('3:00');
    const { lines } = await explained(scenario, 'HighCpu', '--why-not', 'web');
    expect(lines.at(-1)).toBe('why not web: no route leads there: the alert goes to chat');
  });

  test('knows of a notification before the range', async () => {
    const scenario = new Scenario({ config: WEB }).reading('servers.a.cpu', 99).at('2:00');
    const { lines } = await explained(
      scenario,
      'HighCpu',
      '--why-not',
      'web',
      '--from',
      '2026-01-05T00:01:00Z',
    );
    expect(lines.at(-1)).toBe(
      'why not web: the receiver was notified at 2026-01-05T00:00:12.000Z, before the range',
    );
  });
});

test('an alert that fires throughout a range without events has a story', async () => {
  const scenario = new Scenario({ config: WEB }).reading('servers.a.cpu', 99).at('2:00');
  const range = ['--from', '2026-01-05T00:01:03Z', '--to', '2026-01-05T00:01:09Z'];
  const { exit, lines } = await explained(scenario, 'HighCpu', ...range);
  expect(lines[0]).toContain('fired before the range, still fired at the end of the range');
  expect(exit).toBe(0);
});

test.for([
  { hasSnapshot: true, value: 5, heading: '15.000Z, resolved' },
  { hasSnapshot: true, value: 99, heading: '15.000Z, still fires' },
  { hasSnapshot: false, value: 5, heading: '15.000Z, whether it still fires is not known' },
])('an alert after missing entries: $heading', async ({ hasSnapshot, heading, value }) => {
  const scenario = new Scenario({ config: WEB }).at('0:05').reading('servers.a.cpu', 99).at('0:30');
  const fill = (): void => {
    for (let i = 0; i < 30; i++) scenario.reading(`other.${i}`, i);
  };
  fill();
  scenario.reading('servers.a.cpu', value);
  const changedAt = scenario.log.length;
  fill();
  const folder = await temporaryFolder();
  const snapshotsAt = hasSnapshot ? [scenario.log.length] : [];
  await record(folder, { batches: scenario.log, snapshotsAt, segmentBytesMax: 1_000 });
  const segments = (await readdir(path.join(folder, 'log'))).filter((name) =>
    name.endsWith('.log'),
  );
  const missing = segments.sort().findLast((name) => Number(name.split(/[-.]/)[1]) <= changedAt);
  await rm(path.join(folder, 'log', missing ?? ''));

  const { exit, lines } = await explainedIn(folder, 'HighCpu');

  expect(lines[0]).toContain(heading);
  expect(exit).toBe(5);
});

test('the only integration of a receiver can be named', async () => {
  const scenario = new Scenario({ config: WEB }).reading('servers.a.cpu', 99).at('2:00');
  const asked = (...flags: readonly string[]) => explained(scenario, 'HighCpu', ...flags);
  expect((await asked('--why-not', 'web/webhook[0]')).text).toContain(
    '[0]: the receiver was notified',
  );
  expect((await asked('--why-not', 'chat/webhook[0]')).text).toContain('no route leads there');
  expect((await asked('--receiver', 'web/webhook[0]')).text).toContain('web was notified');
  expect((await asked('--why-not', 'web/webhook[1]')).talk).toContain('there is no channel');
});
