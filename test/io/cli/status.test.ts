import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { status, statusCommand, type StatusFlags } from '../../../src/io/cli/client/status.ts';
import { parseUrl } from '../../../src/io/cli/shared/client.ts';
import { Captured } from './recording.ts';

const NODE = {
  name: 'node-1',
  nodeId: 'a1',
  clusterId: 'c1',
  role: 'leader',
  term: 3,
  leader: 'node-1',
  firstIndex: 1,
  lastIndex: 42,
  commitIndex: 42,
  appliedIndex: 41,
  snapshotIndex: 40,
  snapshotRoot: 'ab',
  ready: true,
  startedAt: '2026-01-05T00:00:00.000Z',
  appliedAt: '2026-01-05T00:01:00.000Z',
  configIndex: 2,
  logBytes: 1_234_567,
  members: [memberRow('node-1', 'a1', '127.0.0.1:9093')],
  tables: { series: 7, alerts: 63, groups: 1, silences: 4, notifications: 2 },
  active: { alerts: 1, silences: 0 },
  shadow: false,
  deliveries: [],
  failedReloads: [],
  upgrade: {
    reducerVersion: 13,
    availableVersion: 13,
    canGoBack: false,
    finalizeAt: null,
    waitingFor: [],
    command: null,
  },
};

const TITLES =
  'NAME ROLE LEADER READY TERM COMMITTED APPLIED LAG SNAPSHOT DISK CLOCK SERIES ALERTS SILENCES'.split(
    ' ',
  );

function memberRow(name: string, nodeId: string, httpAddress: string, lag: number | null = null) {
  const unheard = { peerAddress: '', role: 'follower', health: 'unknown', silentMs: null };
  return { name, nodeId, httpAddress, lag, clockOffsetMs: lag ?? 0, ...unheard };
}

/** Starts a node with the answers of the test; returns its URL. */
async function node(answer: RequestListener): Promise<string> {
  const server = createServer(answer);
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const answering =
  (body: unknown, prefix = ''): RequestListener =>
  (request, response) => {
    response.statusCode = request.url === `${prefix}/tocsin/v1/status` ? 200 : 404;
    response.end(JSON.stringify(body));
  };

async function asked(url: string, args: Partial<StatusFlags> = {}) {
  const stdout = new Captured();
  const stderr = new Captured();
  const code = await status(
    { url: parseUrl(url), timeout: 60_000, output: 'table', ...args },
    { stdout, stderr },
  );
  return { code, lines: stdout.lines, talk: stderr.text };
}

describe('status', () => {
  test('prints a node as one row of a table', async () => {
    const { code, lines, talk } = await asked(await node(answering(NODE)));

    expect(lines.map((line) => line.split(/ {2,}/))).toEqual([
      TITLES,
      'node-1|leader|node-1|yes|3|42|41|-|40|1.2 MB|0 ms|7|1|0'.split('|'),
      [''],
      ['node-1 works alone. If it fails, notifications stop: add two more members.'],
    ]);
    expect(talk).toBe('');
    expect(code).toBe(0);
  });

  test('prints the whole answer of the node as JSON, also below a path prefix', async () => {
    const url = await node(answering({ ...NODE, news: 1 }, '/alerts'));

    const { code, lines } = await asked(`${url}/alerts/`, { output: 'json' });

    expect(JSON.parse(lines.join('\n'))).toEqual({ schema: 'tocsin.status/1', ...NODE, news: 1 });
    expect(code).toBe(0);
  });

  test('prints a row for each member, also for those that do not answer', async () => {
    const follower = { ...NODE, name: 'node-2', nodeId: 'a2', role: 'follower', appliedIndex: 30 };
    const second = await node(answering({ ...follower, members: [] }));
    const members = [
      memberRow('node-1', 'a1', '127.0.0.1:9093'),
      memberRow('node-2', 'a2', new URL(second).host, 12),
      memberRow('node-3', 'a3', '127.0.0.1:1', 42),
    ];

    const { code, lines } = await asked(await node(answering({ ...NODE, members })));

    expect(lines.slice(0, 4).map((line) => line.split(/ {2,}/))).toEqual([
      TITLES,
      'node-1|leader|node-1|yes|3|42|41|-|40|1.2 MB|0 ms|7|1|0'.split('|'),
      'node-2|follower|node-1|yes|3|42|30|12|40|1.2 MB|+12 ms|7|1|0'.split('|'),
      'node-3|no answer|-|-|-|-|-|42|-|-|+42 ms|-|-|-'.split('|'),
    ]);
    expect(code).toBe(0);
  });

  test('gives the times of a member that is away in UTC in JSON, also with --tz', async () => {
    const away = { since: '2026-01-05T00:00:00.000Z', forgetAt: '2026-01-12T00:00:00.000Z' };
    const members = [...NODE.members, { ...memberRow('node-2', 'a2', '127.0.0.1:1'), away }];
    const url = await node(answering({ ...NODE, members }));

    const { lines } = await asked(url, { output: 'json', tz: 'Asia/Tokyo' });

    expect(JSON.parse(lines.join('\n')).cluster).toMatchObject([{ name: 'node-2', away }]);
  });

  test('begins with the integrations that cannot be notified, and why', async () => {
    const delivery = {
      integration: 'team/webhook[0]',
      failingSince: '2026-01-05T00:00:30.000Z',
      failures: 9,
      lastResult: 'retry 503: closed for today',
      lastAt: '2026-01-05T00:00:59.000Z',
      owed: 3,
      owedSince: '2026-01-05T00:00:30.000Z',
      nextTryAt: null,
    };
    const well = { ...delivery, integration: 'other/webhook[0]', failingSince: null };
    const { lines } = await asked(await node(answering({ ...NODE, deliveries: [delivery, well] })));
    expect(lines.slice(1, 4).map((line) => line.split(/ {2,}/))).toEqual([
      'team/webhook[0]|2026-01-05T00:00:30.000Z|9|3|retry 503: closed for today'.split('|'),
      [''],
      TITLES,
    ]);
  });

  test('warns of notifications that keep waiting although their channel does not fail', async () => {
    const owed = (integration: string, owedSince: string | null) => {
      const never = { failingSince: null, lastAt: null, nextTryAt: null };
      return { ...never, integration, failures: 0, lastResult: '', owed: 1, owedSince };
    };
    const deliveries = [
      owed('late/webhook[0]', '2026-01-04T23:59:59.000Z'),
      owed('recent/webhook[0]', '2026-01-05T00:00:01.000Z'),
      owed('idle/webhook[0]', null),
    ];

    const { talk } = await asked(await node(answering({ ...NODE, deliveries })));

    expect(talk).toMatch(
      /^warning: notifications for late\/webhook\[0\] have waited for over a minute/,
    );
  });

  test('a terminal shows a refused reload, then the warnings, and then the members', async () => {
    const failedReloads = [
      { file: 'config', at: NODE.appliedAt, result: 'refused', problems: ['a typo'] },
    ];
    const none = { count: 0, names: [] };
    const unmatchedChecks = { count: 1, names: ['Typo'] };
    const attention = { unmatchedChecks, failingMonitors: none, failingRules: none };
    const url = await node(answering({ ...NODE, failedReloads, attention }));
    const terminal = new Captured();

    await status({ url, timeout: 60_000, output: 'table' }, { stdout: terminal, stderr: terminal });

    expect(terminal.text).toMatch(
      /^node-1: the last reload of --config was refused.*\n {2}a typo\n\nwarning: 1 check matches nothing.*\nNAME /,
    );
  });

  test('shows a node without a leader, and ends with 4', async () => {
    const alone = { ...NODE, role: 'candidate', leader: null, ready: false };

    const { code, lines, talk } = await asked(await node(answering(alone)));

    expect(lines[1]).toMatch(/^node-1 {2}candidate {2}- +no /);
    expect(talk).toMatch(/^error: node-1 knows no leader\n/);
    expect(code).toBe(4);
  });

  test('without a majority, says at once which members are silent, and names the runbook', async () => {
    const members = [1, 2, 3].map((n) => memberRow(`node-${n}`, `a${n}`, '127.0.0.1:1'));

    const { code, talk } = await asked(
      await node(answering({ ...NODE, role: 'candidate', leader: null, members })),
    );

    expect(talk).toMatch(
      /There is no answer from node-2, node-3\. After 30 seconds .*pages and escalates by itself.*\n.*"The majority is lost"/,
    );
    expect(code).toBe(4);
  });

  test('does not repeat a trouble in other words', async () => {
    const members = [1, 2, 3].map((n) => memberRow(`node-${n}`, `a${n}`, '127.0.0.1:1'));
    const words = { member: 'node-1', since: '', consequence: 'C.', remedy: 'R.' };
    const troubles = [
      { kind: 'no-leader', problem: 'It has no leader.', ...words },
      {
        kind: 'refused-sender',
        problem: 'It refuses a sender.',
        addresses: ['10.0.0.7'],
        ...words,
      },
    ];
    const none = { count: 0, names: [] };
    const last = { lastAt: NODE.appliedAt, lastAddress: '10.0.0.7', lastFormat: 'webhook' };
    const unknownIntakeKeys = { count: 1, since: NODE.appliedAt, ...last };
    const attention = {
      unmatchedChecks: none,
      failingMonitors: none,
      failingRules: none,
      unknownIntakeKeys,
    };
    const alone = { ...NODE, role: 'candidate', leader: null, members, attention };

    const { lines, talk } = await asked(await node(answering({ ...alone, troubles })));

    expect(lines[0]).toBe('It has no leader.');
    expect(talk).toBe('error: node-1 knows no leader\n');
    const other = [{ ...troubles[1], problem: 'It refuses 10.0.0.71.', addresses: ['10.0.0.71'] }];
    const { talk: both } = await asked(await node(answering({ ...alone, troubles: other })));
    expect(both).toContain('a key that no intake has');
    expect((await asked(await node(answering(alone)))).talk).toContain('a key that no intake has');
  });

  test('a member without an address does not get the row of the node that was asked', async () => {
    const members = [...NODE.members, memberRow('node-2', 'a2', '')];

    const { lines } = await asked(await node(answering({ ...NODE, members })));

    expect(lines[2]).toMatch(/^node-2 +no answer/);
  });

  test('a removed member says so, and does not claim that the others are down', async () => {
    const members = [{ ...memberRow('node-2', 'a2', '127.0.0.1:1'), health: 'down' }];
    const words = { since: '', problem: 'Removed.', consequence: 'C.', remedy: 'R.' };
    const troubles = [{ kind: 'removed', member: 'node-1', ...words }];

    const { code, talk } = await asked(
      await node(answering({ ...NODE, role: 'learner', leader: null, members, troubles })),
    );

    expect(talk).toBe('error: node-1 knows no leader, because it was removed from the cluster\n');
    expect(code).toBe(4);
  });

  test('does not say that nobody is notified if another member leads', async () => {
    const second = await node(answering({ ...NODE, name: 'node-2', nodeId: 'a2' }));
    const members = [memberRow('node-2', 'a2', new URL(second).host)];

    const { talk } = await asked(
      await node(answering({ ...NODE, role: 'candidate', leader: null, members })),
    );

    expect(talk).toBe('error: node-1 knows no leader\n  node-2 leads the cluster without it.\n');
  });

  test('begins with the troubles of all members, and says a shared cause once', async () => {
    const trouble = (member: string, problem: string) => ({
      kind: 'a-later-kind',
      member,
      since: `2026-01-05T00:00:0${member.at(-1)}.000Z`,
      problem,
      consequence: 'Pages are lost.',
      remedy: 'Repair it.',
    });
    const troubles = [trouble('node-2', 'node-2 is deaf.'), trouble('node-2', 'A \u001b[2J file.')];
    const second = await node(
      answering({ ...NODE, name: 'node-2', nodeId: 'a2', role: 'follower', troubles }),
    );
    const members = [memberRow('node-2', 'a2', new URL(second).host)];

    const { code, lines } = await asked(
      await node(answering({ ...NODE, members, troubles: [trouble('node-1', 'node-1 is deaf.')] })),
    );

    expect(lines.slice(0, 5)).toEqual([
      'node-1 is deaf.',
      '  Pages are lost.',
      '  Repair it.',
      '  on node-1, node-2 since 2026-01-05T00:00:01.000Z',
      '',
    ]);
    expect(lines[5]).toMatch(/^A \\\w+\[2J file\.$/);
    expect(lines[8]).toMatch(/^ {2}on node-2 since/);
    expect(code).toBe(0);
  });

  test.each([
    ['up', 'node-1 works alone. If it fails, notifications stop'],
    ['up up', '2 of 2 voting members are up. No more members may fail'],
    ['up up up learner', '3 of 3 voting members are up. 1 more member may fail'],
    ['up up unknown', '2 of 3 voting members are up. No more members may fail'],
    ['up up up up down', '4 of 5 voting members are up. 1 more member may fail'],
    ['up up up up up', '5 of 5 voting members are up. 2 more members may fail'],
  ])('says how many more members may fail: %s', async (states, sentence) => {
    const members = states.split(' ').map((state, i) => ({
      ...memberRow(`node-${i + 1}`, `a${i + 1}`, '127.0.0.1:1'),
      ...(state === 'learner'
        ? { role: state, health: 'up' }
        : { role: 'follower', health: state }),
    }));

    const { lines } = await asked(await node(answering({ ...NODE, members })));

    expect(lines.at(-1)).toContain(sentence);
  });

  test('exits with 4 and the cause when the connection is refused', async () => {
    const { code, lines, talk } = await asked('http://127.0.0.1:1');

    expect(talk).toMatch(
      /^error: http:\/\/127\.0\.0\.1:1\/tocsin\/v1\/status did not respond: .*ECONNREFUSED.* with --url\)$/m,
    );
    expect(lines).toEqual([]);
    expect(code).toBe(4);
  });

  test('exits with 4 when no answer comes', async () => {
    const { code, talk } = await asked(await node(() => undefined), { timeout: 50 });

    expect(talk).toContain('did not respond: timed out after 50 ms');
    expect(code).toBe(4);
  });

  test.each<readonly [string, RequestListener, string]>([
    ['an error', (_, response) => void response.writeHead(503).end(), 'answered 503'],
    ['a web page', (_, response) => void response.end('<html>'), 'the response is not JSON'],
    ['other JSON', (_, response) => void response.end('{"status":"ok"}'), 'is not a Tocsin node'],
  ])('ends with 4 when the answer is %s', async (_, answer, sentence) => {
    const { code, talk } = await asked(await node(answer));

    expect(talk).toContain(sentence);
    expect(code).toBe(4);
  });

  test('a node cannot send control sequences to the terminal', async () => {
    const { lines } = await asked(await node(answering({ ...NODE, name: '\u001b[2J' })));

    expect(lines.join('')).not.toContain('\u001b');
  });

  test('accepts a timeout that is longer than the longest timer', async () => {
    const io = { stdout: new Captured(), stderr: new Captured(), finish: () => undefined };
    const args = ['--url', await node(answering(NODE)), '--timeout', '60d'];
    await statusCommand(io).parseAsync(args, { from: 'user' });

    expect(io.stdout.text).toContain(NODE.name);
  });

  test.each([
    [['--url', 'ftp://x'], 'write for example http://127.0.0.1:9093'],
    [['--timeout', '0s'], 'write for example 5s'],
    [['-o', 'jsonl'], 'Allowed choices are table, json'],
  ])('refuses %j as wrong usage', async (args, sentence) => {
    const io = { stdout: new Captured(), stderr: new Captured(), finish: () => undefined };
    const command = statusCommand(io)
      .exitOverride()
      .configureOutput({ writeErr: () => undefined });

    await expect(command.parseAsync(args, { from: 'user' })).rejects.toThrow(sentence);
  });
});
