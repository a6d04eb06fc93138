/**
 * `tocsin alert`, `tocsin silence` and `tocsin check routes` on a running node, compared with
 * amtool.
 */

import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { AMTOOL, hasTool } from '../../support/tools.ts';
import { inProcess } from './in-process.ts';
import { command, configFile, scratch, start, tocsin, type Daemon } from './program.ts';

const CONFIG = `
route:
  receiver: team
  group_by: [alertname]
  routes:
    - {receiver: pager, matchers: ['severity="critical"'], group_wait: 5s, continue: true}
    - {receiver: database, matchers: ['team=~"db|sql"']}
receivers: [{name: team}, {name: pager}, {name: database}]
`;

async function node(): Promise<Daemon> {
  const folder = await scratch();
  return start({ config: await configFile(folder, CONFIG), dataDir: `${folder}/data` });
}

/** What the command prints; it must exit with 0. */
async function said(daemon: Daemon, ...args: readonly string[]): Promise<string> {
  const { code, stderr, stdout } = await inProcess(...args, '--url', daemon.url(''));
  const allowed = args[0] === 'silence' && args[1] === 'add' ? /^note: .*\n$/ : /^$/;
  expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringMatching(allowed) });
  return stdout;
}

interface Listed {
  readonly id: string;
  readonly endsAt: string;
}

it('an alert is pushed, silenced for a while, and notified again', async () => {
  const daemon = await node();
  await said(daemon, 'alert', 'add', 'Down', 'host=h1', '--annotation', 'summary=h1 is "down"');
  await said(daemon, 'alert', 'add', 'Down', 'host=h2', 'team=db');
  expect(await said(daemon, 'alert', 'ls', 'Down', 'host=h1')).toMatch(
    /^ALERT +STATE +STARTS +LABELS +SUMMARY\nDown +\w+ +\S+ +host="h1" +h1 is "down"\n$/,
  );
  expect(await inProcess('alert', 'ls', '--url', daemon.url(''))).toMatchObject({
    code: 0,
    stderr: 'warning: 2 alerts reach nobody: Down (see tocsin status)\n',
  });

  const id = (await said(daemon, 'silence', 'add', 'Down', 'host=~h[1]', '-c', 'disk')).trim();
  // It starts by the clock of the client, and log time may be a little behind.
  await expect
    .poll(async () => JSON.parse(await said(daemon, 'alert', 'ls', '--silenced', '-o', 'json')))
    .toMatchObject({ alerts: [{ labels: { host: 'h1' } }] });
  expect(await said(daemon, 'alert', 'ls', 'Down')).not.toContain('h1');
  expect(await said(daemon, 'silence', 'ls')).toContain('alertname="Down" host=~"h[1]"');

  const updated = (await said(daemon, 'silence', 'update', id, '--duration', '4h')).trim();
  expect(updated).toBe(id);
  const [listed] = JSON.parse(await said(daemon, 'silence', 'export')) as readonly Listed[];
  expect(Date.parse(listed?.endsAt ?? '') - Date.now()).toBeGreaterThan(3 * 3_600_000);

  expect(await said(daemon, 'silence', 'expire', id)).toBe(`${id}\n`);
  await expect.poll(() => said(daemon, 'silence', 'ls', '--quiet')).toBe('');
  expect(await said(daemon, 'silence', 'ls', '--quiet', '--expired')).toBe(`${id}\n`);
  expect(await said(daemon, 'alert', 'ls', 'Down')).toContain('h1');
});

it('silence add says how many alerts it mutes, and status that the file has been edited', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const daemon = await start({ config, dataDir: `${folder}/data` });
  const run = (...args: readonly string[]) => inProcess(...args, '--url', daemon.url(''));
  expect((await run('silence', 'add', 'host=db9')).stderr).toContain('no alert fires now');
  for (const host of ['db1', 'db2']) await said(daemon, 'alert', 'add', 'Down', `host=${host}`);
  for (const [args, note] of [
    [['hots=db2'], 'the silence mutes 0 of 2 firing alerts (hint: '],
    [['host=db2'], 'the silence mutes 1 of 2 firing alerts\n'],
    [['Down', '--start', '+1h'], 'starts later; now it would mute 2 of 2 firing alerts\n'],
  ] as const) {
    expect(await run('silence', 'add', ...args)).toEqual({
      code: 0,
      stdout: expect.stringMatching(/^[\da-f-]{36}\n$/),
      stderr: expect.stringContaining(note),
    });
  }

  const status = async () => Object.values(await run('status')).join();
  expect(await status()).not.toContain('file on disk');
  await writeFile(config, CONFIG.replace('5s', '6s'));
  await expect.poll(status, { timeout: 10_000 }).toContain('file on disk differs');
  await run('reload');
  expect(await status()).not.toContain('file on disk');
});

it('silences are exported to another cluster and to amtool, and are imported only once', async ({
  skip,
}) => {
  const [from, to] = await Promise.all([node(), node()]);
  const id = (await said(from, 'silence', 'add', 'Down', '--author', 'alice')).trim();
  const file = `${await scratch()}/silences.json`;
  await writeFile(file, await said(from, 'silence', 'export'));
  const taken = '1 silences imported, 0 already present, 0 expired\n';
  expect(await said(to, 'silence', 'import', file)).toBe(taken);
  expect(await said(to, 'silence', 'import', file)).toContain(
    '0 silences imported, 1 already present',
  );
  expect(await said(to, 'silence', 'ls', '-q', '--created-by', 'alice')).toBe(`${id}\n`);

  // One silence without an id, as PowerShell writes it.
  const [exported] = JSON.parse(await readFile(file, 'utf8')) as object[];
  const byHand = `\uFEFF${JSON.stringify({ ...exported, id: undefined, createdBy: 'Jörg' })}`;
  await writeFile(`${file}.new`, Buffer.from(byHand, 'utf16le'));
  expect(await said(from, 'silence', 'import', `${file}.new`)).toBe(taken);
  expect(await said(from, 'silence', 'ls', '-q', '--created-by', 'Jörg')).toMatch(
    /^[\da-f-]{36}\n$/,
  );

  if (!hasTool(AMTOOL)) return skip('amtool cannot be fetched here');
  const url = `--alertmanager.url=${to.url('')}`;
  const imported = await command(AMTOOL, url, 'silence', 'import', '--force', file);
  expect(imported).toMatchObject({ code: 0 });
  expect((await said(to, 'silence', 'ls', '-q')).trim().split('\n')).toHaveLength(2);
});

it('a refused command names the reason and has its own exit code', async () => {
  const daemon = await node();
  const url = ['--url', daemon.url('')];
  const unknown = await tocsin('silence', 'expire', 'nobody', ...url);
  expect(unknown).toMatchObject({ code: 1, stdout: '' });
  expect(unknown.stderr).toContain('404');
  expect(await inProcess('alert', 'ls', 'a=~(', ...url)).toMatchObject({ code: 2 });
  expect(await inProcess('silence', 'add', 'Down', '--duration', 'soon', ...url)).toMatchObject({
    code: 2,
  });
  const file = `${await scratch()}/silences.json`;
  await writeFile(file, '[{"id": "a b"}]');
  const broken = await inProcess('silence', 'import', file, ...url);
  expect(broken).toMatchObject({ code: 1 });
  expect(broken.stderr).toMatch(/silence 1: \w+: /);
  await writeFile(file, '[\n{},]');
  expect((await inProcess('silence', 'import', file, ...url)).stderr).toContain(
    `${file}: is not JSON: Unexpected token ']', "[ {},]"`,
  );
  await writeFile(file, '[{"endsAt": "2999-01-01T00:00:00Z"}]');
  expect((await inProcess('silence', 'import', file, ...url)).stderr).toContain('silence 1: ');
  const nobody = await inProcess('alert', 'ls', '--url', `http://127.0.0.1:${await freePort()}`);
  expect(nobody).toMatchObject({ code: 4, stdout: '' });
});

describe('tocsin check routes', () => {
  it('names the receivers that amtool names', async ({ skip }) => {
    const file = await configFile(await scratch(), CONFIG);
    const labels = ['alertname=Down', 'severity=critical', 'team=sql'];
    const shown = await tocsin('check', 'routes', file, ...labels, '-o', 'json');
    const { routes } = JSON.parse(shown.stdout) as { routes: { receiver: string }[] };
    const receivers = routes.map(({ receiver }) => receiver);
    expect(receivers).toEqual(['pager', 'database']);
    expect(
      await inProcess('check', 'routes', file, ...labels, '--expect', 'pager,database'),
    ).toMatchObject({ code: 0 });
    const wrong = await inProcess('check', 'routes', file, 'Down', '--expect', 'pager');
    expect(wrong).toMatchObject({ code: 1 });
    expect(wrong.stderr).toContain('the alert is routed to team');

    if (!hasTool(AMTOOL)) return skip('amtool cannot be fetched here');
    const test = ['config', 'routes', 'test', `--config.file=${file}`, ...labels];
    expect((await command(AMTOOL, ...test)).stdout.trim()).toBe(receivers.join(','));
  });

  it('shows the tree, and counts the alerts of a list', async () => {
    const folder = await scratch();
    const file = await configFile(folder, CONFIG);
    const tree = await inProcess('check', 'routes', file);
    expect(tree.stdout.split('\n')).toEqual([
      'default → team (wait 30s, interval 5m, repeat 4h)',
      '  severity="critical" → pager (wait 5s, interval 5m, repeat 4h, continue)',
      '  team=~"db|sql" → database (wait 30s, interval 5m, repeat 4h)',
      '',
    ]);
    const alerts = [1, 2, 3].map((host) => ({
      labels: { alertname: `A${host % 2}`, host: String(host), severity: 'critical' },
    }));
    await writeFile(`${folder}/alerts.json`, JSON.stringify(alerts));
    const counted = await inProcess('check', 'routes', file, '--alerts', `${folder}/alerts.json`);
    expect(counted.stdout).toMatch(/pager +3 +2 +0 +0\n/);
    expect(counted.stdout).toMatch(/team +0 +0 +0 +0\n/);
  });
});

it('tocsin check receiver shows whether a message arrives, and leaves no incident open', async () => {
  const heard: string[] = [];
  const server = createServer((request, response) => {
    void request.toArray().then((chunks: Buffer[]) => {
      heard.push(
        `${request.url} ${(JSON.parse(Buffer.concat(chunks).toString()) as WebhookBody).status}`,
      );
      response.writeHead(request.url === '/broken' ? 400 : 200).end();
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const folder = await scratch();
  const config = `
route: {receiver: team}
receivers:
  - {name: team, webhook_configs: [{url: '${url}/good'}, {url: '${url}/quiet', send_resolved: false}]}
  - {name: old, webhook_configs: [{url: '${url}/broken'}]}
`;
  const daemon = await start({
    config: await configFile(folder, config),
    dataDir: `${folder}/data`,
  });
  const check = (name: string): ReturnType<typeof tocsin> =>
    inProcess('check', 'receiver', name, '--url', daemon.url(''));
  expect(await check('team')).toMatchObject({ code: 0 });
  expect(heard.sort()).toEqual(['/good firing', '/good resolved', '/quiet firing']);
  const old = await check('old');
  expect(old).toMatchObject({ code: 1 });
  expect(old.stdout).toMatch(/old\/webhook\[0\] +firing +rejected +400/);
  const nobody = await check('nobody');
  expect(nobody).toMatchObject({ code: 1, stdout: '' });
  expect(nobody.stderr).toContain('receivers: team, old');
  // The test notification leaves nothing in the state.
  expect(await daemon.get('/tocsin/v1/notifications')).toEqual([]);
});

interface WebhookBody {
  readonly status: string;
}
