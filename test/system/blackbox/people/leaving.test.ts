/** People come and go on three real processes, with a real provider, through the command line. */

import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import {
  CLIENT_ID,
  CLIENT_SECRET,
  CookieClient,
  startProvider,
} from '../../../support/provider.ts';
import { configFile, Receiver, scratch, start, tocsin, until, type Daemon } from '../program.ts';

const CONFIG = `route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s}
global: {resolve_timeout: 1h}
receivers: [{name: team}]`;
const EXTERNAL_URL = 'http://127.0.0.1:1';
const TOKEN = 'token-of-the-admin-0123456789';
const ADMIN = { authorization: `Bearer ${TOKEN}` };

/** Sends a request as the admin, and repeats it while the member has no leader. Resolves to the status. */
async function send(member: Daemon, method: string, path: string, body?: unknown): Promise<number> {
  let status = 0;
  await until(async () => {
    ({ status } = await fetch(member.url(path), {
      method,
      headers: ADMIN,
      body: JSON.stringify(body),
    }));
    return status !== 503;
  });
  return status;
}

it('a person who leaves can change nothing on any member, and their acknowledged alert pages the successor', async () => {
  const provider = await startProvider(`${EXTERNAL_URL}/login/callback`);
  const folder = await scratch();
  const ben = await Receiver.listen();
  const cem = await Receiver.listen();
  const files = {
    'oidc.secret': CLIENT_SECRET,
    token: TOKEN,
    'client.yml': `authorization: {credentials: ${TOKEN}}`,
    'web.yml': `tokens: [{name: admin, scopes: [admin], token_file: token}]
oidc:
  issuer: ${provider.issuer}
  client_id: ${CLIENT_ID}
  client_secret_file: oidc.secret
  grants: [{domain: example.com, scopes: [read, silence]}]`,
  };
  for (const [name, text] of Object.entries(files))
    await writeFile(`${folder}/${name}`, text, { mode: 0o600 });
  const config = await configFile(folder, CONFIG);
  const common = ['--web-config', `${folder}/web.yml`, '--external-url', EXTERNAL_URL];
  const member = (name: string, ...flags: readonly string[]) =>
    start({ config, dataDir: `${folder}/${name}`, name, flags: [...common, ...flags] });
  const n1 = await member('n1');
  const join = ['--join', n1.addresses.peer];
  const n2 = await member('n2', ...join);
  const n3 = await member('n3', ...join);
  const all = [n1, n2, n3];
  for (const each of all) await until(async () => (await fetch(each.url('/-/ready'))).ok);
  const run = (...args: readonly string[]) =>
    tocsin(
      ...args,
      '--url',
      n3.url(''),
      '--timeout',
      '1m',
      '--web-client-config',
      `${folder}/client.yml`,
    );
  const definitions = {
    'people/ben': { email: 'ben@example.com', webhook_configs: [{ url: ben.url }] },
    'people/cem': { webhook_configs: [{ url: cem.url }] },
    'schedules/primary': {
      rotations: [{ people: ['ben'], start: '2020-01-06T09:00', shift: '1w' }],
    },
    'escalations/ops': { ack_hold: '1h', steps: [{ notify: ['primary'] }] },
    'subscriptions/all': { matchers: ['alertname="Down"'], escalation: 'ops' },
  };
  for (const [path, body] of Object.entries(definitions))
    expect(await send(n1, 'PUT', `/tocsin/v1/definitions/${path}`, body)).toBe(201);

  // Ben is paged, signs in, and acknowledges. Ana signs in too.
  await send(n1, 'POST', '/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
  await until(() => ben.notifications.length > 0);
  const tab = new CookieClient();
  const anasTab = new CookieClient();
  await tab.fetch(n1.url(await tab.authorize(n1.url('/login'), 'ben')));
  await anasTab.fetch(n1.url(await anasTab.authorize(n1.url('/login'), 'ana')));
  const acknowledge = async (client: CookieClient, on: Daemon): Promise<number> => {
    const body = JSON.stringify({ filter: '{alertname="Down"}' });
    return (await client.fetch(on.url('/tocsin/v1/acks'), { method: 'POST', body })).status;
  };
  expect(await acknowledge(tab, n2)).toBe(200);
  const away = await run('oncall', 'away', 'ben', '--cover', 'cem', '--start', '+7d', '-d', '1w');
  expect(away.stdout).toMatch(/^primary .* cem .*\n\ncem covers for ben, with 1 override\.\n$/m);
  expect(cem.notifications).toEqual([]);

  const left = await run('oncall', 'leave', 'ben', '--successor', 'cem');

  expect(left).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(
      'Ended: 1 acknowledgement, 1 session, 0 calendar links',
    ) as string,
    stderr: expect.stringContaining('the grant for the domain "example.com"') as string,
  });
  expect(await Promise.all(all.map((each) => acknowledge(tab, each)))).toEqual([401, 401, 401]);
  const [link = ''] = /\/ack\/[\w-]+/.exec(JSON.stringify(ben.notifications)) ?? [];
  expect(await Promise.all(all.map((each) => send(each, 'POST', link)))).toEqual([410, 410, 410]);
  await until(() => cem.notifications.length > 0);
  expect(cem.notifications[0]).toMatchObject({
    status: 'firing',
    groupLabels: { alertname: 'Down' },
  });

  // Ana's session has outlasted that, until an admin ends it.
  expect((await run('session', 'list')).stdout).toMatch(/^USER .*\nAna@Example.com +- +1 .*\n$/);
  expect((await run('session', 'end', 'ana@example.com')).code).toBe(0);
  expect(await Promise.all(all.map((each) => acknowledge(anasTab, each)))).toEqual([401, 401, 401]);
}, 240_000);

it('a reload warns of an own backup, --replace keeps the colleague, and a dry run changes nothing', async () => {
  const folder = await scratch();
  const people = ['ana', 'ben', 'cem'].map((name) => ({
    name,
    webhook_configs: [{ url: `http://127.0.0.1:1/${name}` }],
  }));
  const weekly = (name: string, turn: unknown) => ({
    name,
    rotations: [{ people: [turn], start: '2020-01-06T09:00', shift: '1w' }],
  });
  const write = (backup: string): Promise<string> => {
    const steps = [{ notify: ['primary'], wait: '5m' }, { notify: ['secondary'] }];
    const schedules = [weekly('primary', ['ana', 'ben']), weekly('secondary', backup)];
    const more = JSON.stringify({ people, schedules, escalations: [{ name: 'ops', steps }] });
    return configFile(
      folder,
      more.replace('{', '{route: {receiver: team}, receivers: [{name: team}], '),
    );
  };
  const daemon = await start({ config: await write('cem'), dataDir: `${folder}/data` });
  await daemon.getWhenReady('/tocsin/v1/schedules');
  await write('ana');
  expect(await (await daemon.post('/-/reload', '')).text()).toContain('"ana" is their own backup');

  const run = (...args: readonly string[]) => tocsin('oncall', ...args, '--url', daemon.url(''));
  await daemon.define('definitions/people/dan', { webhook_configs: people[0]?.webhook_configs });
  for (const args of [
    ['away', 'ben', '--cover', 'dan', '-d', '1d'],
    ['leave', 'dan', '--successor', 'cem'],
  ])
    expect((await run(...args, '--dry-run')).stdout).toContain('This was a dry run');
  const replaced = await run('override', 'primary', 'dan', '--replace', 'ana', '-d', '1d');
  expect(replaced).toMatchObject({ code: 0, stderr: '' });
  expect(await daemon.getWhenReady('/tocsin/v1/on-call?schedule=primary')).toMatchObject({
    schedules: [{ overrides: [{ id: replaced.stdout.trim(), people: ['dan', 'ben'] }] }],
  });
}, 240_000);

it('without a successor, the next person in the turns is paged for the alert that the leaver has acknowledged', async () => {
  const folder = await scratch();
  const ben = await Receiver.listen();
  const cem = await Receiver.listen();
  const config = await configFile(folder, CONFIG);
  const daemon = await start({ config, dataDir: `${folder}/data` });
  await daemon.getWhenReady('/tocsin/v1/schedules');
  const began = new Date(Date.now() - 86_400_000).toISOString().slice(0, 16);
  const definitions = {
    'people/ben': { webhook_configs: [{ url: ben.url }] },
    'people/cem': { webhook_configs: [{ url: cem.url }] },
    'schedules/primary': {
      rotations: [{ people: ['ben', 'cem'], start: began, shift: '1w' }],
    },
    'escalations/ops': { ack_hold: '1h', steps: [{ notify: ['primary'] }] },
    'subscriptions/all': { matchers: ['alertname="Down"'], escalation: 'ops' },
  };
  for (const [path, body] of Object.entries(definitions))
    await daemon.define(`definitions/${path}`, body);
  await send(daemon, 'POST', '/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
  await until(() => ben.notifications.length > 0);
  const ack = { filter: '{alertname="Down"}', author: 'ben' };
  expect(await send(daemon, 'POST', '/tocsin/v1/acks', ack)).toBe(200);
  const leave = (name: string) => tocsin('oncall', 'leave', name, '--url', daemon.url(''));

  expect(await leave('ben')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/No successor.*\nEnded: 1 acknowledgement/) as string,
  });
  await until(() => cem.notifications.length > 0);
  expect(cem.notifications[0]).toMatchObject({ status: 'firing' });
  expect(await leave('cem')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('name a successor') as string,
  });
}, 240_000);
