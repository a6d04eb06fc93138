/** What a running node prints from its own log for remote tools. */

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { askTool } from '../../../src/io/cli/history/ask-tool.ts';
import { runTool } from '../../../src/io/cli/node-tools.ts';
import { OPEN } from '../../../src/io/daemon/http/auth/web-settings.ts';
import { toolLineSchema } from '../../../src/io/service/api/history.ts';
import { openHarness } from '../daemon/http/harness.ts';
import { incident, recorded } from '../replay/incident.ts';
import { Captured, temporaryFolder } from './recording.ts';

test('a client with the scope read gets no log, and no row of a table whose route needs admin', async () => {
  const recording = incident();
  recording.append({
    kind: 'admin',
    action: 'endSessions',
    subject: 'gus',
    detail: '',
    actor: { kind: 'token', name: 'admin' },
  });
  const node = { directory: await recorded(recording), lastIndex: recording.log.length };
  const token = (name: 'admin' | 'read') =>
    [createHash('sha256').update(name).digest('hex'), { name, scopes: [name] }] as const;
  const harness = await openHarness({
    web: { ...OPEN, tokens: new Map([token('admin'), token('read')]) },
  });
  harness.askHistory = ({ isAdmin, url }) => {
    const query = new URL(url, 'http://past').searchParams;
    const closedTables = query.get('closed')?.split(',').filter(Boolean);
    const { body, status } = runTool(query.getAll('arg'), { ...node, closedTables, isAdmin });
    return Promise.resolve({ ok: true, status, headers: {}, body: body ?? new ReadableStream() });
  };
  const ask = (scope: string, line: string) => {
    const args = `snapshot ${line}`.split(' ').map((arg) => `arg=${arg}`);
    const headers = { authorization: `Bearer ${scope}` };
    return harness.request(`/tocsin/v1/history/output?closed=&${args.join('&')}`, { headers });
  };
  const last = node.lastIndex;

  for (const flags of ['--table alerts,audit', '--table=sessions', '--path audit/0/0'])
    expect((await ask('read', `show ${last} ${flags}`)).status).toBe(403);
  for (const line of [
    `show ${last} -o wide`,
    `show ${last} -o json`,
    `diff ${last - 1} ${last} -o json`,
    `diff ${last - 1} ${last}`,
    `diff ${last - 1} ${last} -o wide`,
  ]) {
    expect((await ask('admin', line)).text).toContain('endSessions');
    const { text } = await ask('read', line);
    expect(text).toMatch(/are left out[^]*"exit":0/);
    expect(text).not.toContain('endSessions');
  }
  const askLog = (scope: string) =>
    harness.request('/tocsin/v1/history/output?arg=log&isAdmin=true', {
      headers: { authorization: `Bearer ${scope}` },
    });
  expect((await askLog('admin')).text).toContain('endSessions');
  expect(await askLog('read')).toMatchObject({
    status: 403,
    text: expect.stringContaining('scope admin'),
  });
});

test('entries that the node has not applied are not shown: they may never be committed', async () => {
  const scenario = incident();
  const directory = await recorded(scenario);
  const lastIndex = scenario.log.length - 5;
  const asked = async (...args: readonly string[]) => {
    const answer = await runTool(args, { directory, lastIndex }).text();
    const lines = answer
      .trim()
      .split('\n')
      .map((line) => toolLineSchema.parse(JSON.parse(line)));
    return {
      out: lines.map((line) => ('out' in line ? line.out : '')).join(''),
      talk: lines.map((line) => ('err' in line ? line.err : '')).join(''),
      exit: lines.flatMap((line) => ('exit' in line ? [line.exit] : [])),
    };
  };

  const { exit, out, talk } = await asked('replay', '-o', 'json', '--verbose');
  expect(exit).toEqual([0]);
  expect(JSON.parse(out)).toMatchObject({ summary: { lastIndex } });
  expect(talk).toContain(`up to entry ${lastIndex}, the last entry that this node has applied`);

  const beyond = await asked('replay', '--from', String(lastIndex + 1));
  expect(beyond.exit).toEqual([2]);
  expect(beyond.talk).toContain(`is beyond the log, which ends at entry ${lastIndex}`);
});

test.for([['replay'], ['log'], ['explain', 'HighCpu'], ['noise'], ['review'], ['config', 'log']])(
  '%s stops at the checkpoint at which its query is cancelled',
  async (args) => {
    const scenario = incident();
    let calls = 0;
    const checkpoint = (): undefined => {
      if (++calls >= 3) throw new Error('query cancelled');
    };
    const node = {
      directory: await recorded(scenario),
      lastIndex: scenario.log.length,
      checkpoint,
      isAdmin: true,
    };
    expect(await runTool(args, node).text()).toContain('error: query cancelled');
    expect(calls).toBe(3);
  },
);

test('a client cannot name a directory of the node, and list is ls there too', async () => {
  const node = { directory: await temporaryFolder(), lastIndex: 1 };
  const other = await recorded(incident());
  for (const tool of [['replay'], ['explain', 'HighCpu'], ['config', 'ls'], ['snapshot', 'list']]) {
    for (const flag of [['--data-dir', other], [`--data-dir=${other}`]]) {
      expect(runTool([...tool, ...flag], node).status).toBe(400);
    }
    // For `replay`, a further argument is an alert. The node still opens only its own directory.
    const refusal =
      tool[0] === 'replay' ? `${node.directory}: there is no log` : 'too many arguments';
    expect(await runTool([...tool, other], node).text()).toContain(refusal);
  }
});

test.for([
  ['--url "": write for example', ['--url']],
  ['--url "ftp://x": write for example', ['--url=ftp://x']],
  [
    '--web-client-config "nowhere.yml":',
    ['--url', 'localhost', '--web-client-config', 'nowhere.yml'],
  ],
] as const)('a node that cannot be asked is named with the flag: %s', async ([problem, flags]) => {
  const stdout = new Captured();
  const stderr = new Captured();
  expect(await askTool(['replay', ...flags], { stdout, stderr })).toBe(2);
  expect(stderr.text).toContain(`error: ${problem}`);
  expect(stdout.text).toBe('');
});

/** Returns what a tool prints about the recorded incident, for a client whose terminal has 80 columns. */
async function printedOn80Columns(line: string) {
  const scenario = incident();
  const node = { directory: await recorded(scenario), lastIndex: scenario.log.length, columns: 80 };
  const lines = (await runTool(line.split(' '), node).text()).trim().split('\n');
  const joined = (key: string) => lines.map((each) => JSON.parse(each)[key] ?? '').join('');
  return { out: joined('out'), err: joined('err') };
}

test.for(['incidents', 'noise', 'config log'])("%s fits the client's terminal", async (tool) => {
  const lines = (await printedOn80Columns(tool)).out.trim().split('\n');

  expect(lines.length).toBeGreaterThan(1);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test('on a narrow terminal, replay gives the date once', async () => {
  const { out } = await printedOn80Columns('replay --what firing --tz Europe/Berlin');

  expect(out.match(/2026-01-05.*/g)).toEqual(['2026-01-05 (UTC+01:00)']);
  expect(out).toMatch(/ 01:01:10 +firing +HighCpu on servers.a.cpu/);
});

test('a node names an unknown flag that it refuses', async () => {
  const answer = runTool(['replay', '--later-flag'], { directory: '', lastIndex: 0 });

  expect(await answer.json()).toMatch(/^--later-flag cannot be used with --url/);
});
