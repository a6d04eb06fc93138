/** The commands that find the running node by themselves: the history tools, `reload` and `check ls`. */

import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { HASH } from '../../io/daemon/http/me/rig.ts';
import { inProcess } from './in-process.ts';
import { configFile, isReady, Receiver, scratch, start, until } from './program.ts';

const CONFIG = `route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: HighCpu, series: 'cpu.*', above: 90}]
max_silences: 1
`;

afterEach(() => void vi.unstubAllEnvs());

/** Starts a node on which HighCpu fires, and names that node in TOCSIN_URL. */
async function firingNode(config = CONFIG) {
  const folder = await scratch();
  const dataDir = `${folder}/data`;
  const daemon = await start({ config: await configFile(folder, config), dataDir });
  vi.stubEnv('TOCSIN_URL', daemon.url(''));
  await until(() => isReady(daemon));
  await daemon.post('/tocsin/v1/observations', {
    readings: [{ series: 'cpu.a', value: 95.123456789 }],
  });
  await until(async () => (await inProcess('alert', 'ls')).stdout.includes('HighCpu'));
  return { daemon, dataDir, folder };
}

it('a history tool asks the running node only if it is given no data directory', async () => {
  const { daemon, dataDir, folder } = await firingNode();

  // Without a directory, each tool prints what it prints for the node's directory.
  for (const [tool, args] of [
    [['explain'], ['HighCpu']],
    [['replay'], ['--what', 'firing', '--no-color', '-ocsv']],
    [['config', 'log'], []],
    [['config', 'show'], []],
    [['config', 'show'], ['config:1']],
  ] as const) {
    const { stdout } = await inProcess(...tool, dataDir, ...args);
    expect(stdout).not.toBe('');
    expect(await inProcess(...tool, ...args)).toMatchObject({ code: 0, stdout });
  }
  expect((await inProcess('snapshot', 'show', 'now')).stdout).toContain('HighCpu');
  expect(await inProcess('report', '--out', `${folder}/report.md`)).toMatchObject({ code: 0 });
  expect(await readFile(`${folder}/report.md`, 'utf8')).toContain('HighCpu');
  expect((await inProcess('replay')).stderr).toContain(' (1 reading) ');
  vi.stubEnv('TOCSIN_TZ', 'Asia/Tokyo');
  expect((await inProcess('explain', 'HighCpu')).stdout).toContain('+09:00');

  // A slip on the command line is reported, and is not sent to the node.
  for (const [args, code, message] of [
    [['explain', dataDir], 2, "missing required argument 'alert'"],
    [['explain'], 2, "missing required argument 'alert'"],
    [['replay', '--against', 'a'], 2, '--against needs a data directory'],
    [['config', 'show', 'dta'], 1, 'dta'],
  ] as const) {
    expect(await inProcess(...args)).toMatchObject({
      code,
      stderr: expect.stringContaining(message),
    });
  }

  // With a directory, the variables of a client have no effect.
  vi.stubEnv('TOCSIN_WEB_CLIENT_CONFIG', 'absent.yml');
  expect(await inProcess('explain', 'HighCpu', '--data-dir', dataDir)).toMatchObject({ code: 0 });
  expect((await inProcess('noise')).stderr).toContain(
    'error: TOCSIN_WEB_CLIENT_CONFIG "absent.yml"',
  );
  vi.stubEnv('TOCSIN_WEB_CLIENT_CONFIG', undefined);

  await daemon.kill('SIGTERM');
  expect(await inProcess('explain', 'HighCpu')).toMatchObject({
    code: 4,
    stderr: expect.stringMatching(/did not respond.*\nhint: no data directory was given/),
  });
}, 60_000);

it('reload says why a file is refused, and check ls shows the checks that are in force', async () => {
  const { folder } = await firingNode();
  const renamed = CONFIG.replace('HighCpu', 'Hot');

  await configFile(folder, renamed.replace('receiver: nobody', 'receiver: noboby'));
  expect(await inProcess('reload')).toEqual({
    code: 1,
    stdout: '',
    stderr: expect.stringMatching(/refused the reload:\n {2}.*:1:\d+: route.receiver: .*"noboby"/),
  });
  expect((await inProcess('check', 'ls')).stdout).toMatch(/HighCpu +file +\d+ +firing/);

  await configFile(folder, renamed);
  expect(await inProcess('reload')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('has reloaded'),
  });
  const listed = await inProcess('check', 'list', '-o', 'json');
  expect(JSON.parse(listed.stdout)).toMatchObject({ definitions: [{ name: 'Hot' }] });
}, 60_000);

it('a silence beyond max_silences exits with 4, as released scripts expect', async () => {
  await firingNode();
  await inProcess('silence', 'add', 'host=a', '-c', 'first');

  expect(await inProcess('silence', 'add', 'host=b', '-c', 'second')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('has at least 1 silence already (max_silences)'),
  });
}, 60_000);

it('alert ls shows rounded values, and status begins with the alerts that are not muted', async () => {
  await firingNode();
  await inProcess('alert', 'add', 'Pushed');

  await inProcess('alert', 'ack', 'Pushed');
  const { stdout: table } = await inProcess('alert', 'ls');
  expect(table).toMatch(/^ALERT +STATE +VALUE +STARTS /);
  expect(table).toMatch(/^HighCpu +\w+ +95\.1235 /m);
  expect(table).toMatch(/^Pushed +\w+,acked +- /m);
  for (const format of ['csv', 'json']) {
    expect((await inProcess('alert', 'ls', '-o', format)).stdout).not.toMatch(/VALUE|"value"/);
  }

  await inProcess('silence', 'add', 'Pushed', '-c', 'known');
  expect((await inProcess('status')).stdout).toMatch(
    /^firing: HighCpu \(see tocsin alert ls\)\n\nNAME /,
  );
}, 60_000);

it('alert ack takes over the alert of another author only with --take', async () => {
  await firingNode();
  await inProcess('alert', 'ack', 'HighCpu', '-a', 'ana');
  expect((await inProcess('alert', 'ack', 'HighCpu', '-a', 'ben')).stderr).toContain(
    'already acknowledged by "ana"; add --take',
  );
  expect(await inProcess('alert', 'ack', 'HighCpu', '-a', 'ben', '--take')).toMatchObject({
    code: 0,
    stderr: '',
  });
  expect((await inProcess('alert', 'ls', '--acked')).stdout).toMatch(/^HighCpu +\w+ +ben /m);
}, 60_000);

it('alert ack warns of an author who is none of the configured people', async () => {
  const phone = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  onTestFinished(() => void phone.close());
  await once(phone, 'listening');
  const url = `http://127.0.0.1:${(phone.address() as AddressInfo).port}/`;
  await firingNode(`${CONFIG}people: [{name: cho, webhook_configs: [{url: '${url}'}]}]\n`);
  const take = (author: string) => inProcess('alert', 'ack', 'HighCpu', '--take', '-a', author);
  expect(await take('cho')).toMatchObject({ code: 0, stderr: '' });
  expect(await take('chp')).toMatchObject({
    code: 0,
    stderr:
      'warning: the author "chp" is none of the configured people (hint: did you mean "cho"?)\n',
  });
  expect((await take('root')).stderr).toContain('--author');
}, 60_000);

it('alert ack and alert escalate take the person of a password for the author', async () => {
  const phone = await Receiver.listen();
  const folder = await scratch();
  const source = `route: {receiver: nobody, group_wait: 0s}
receivers: [{name: nobody}]
people: [{name: cara, login: c.lee, webhook_configs: [{url: '${phone.url}'}]}]
escalations: [{name: ops, steps: [{notify: [cara], wait: 1h}, {notify: [cara]}]}]
subscriptions: [{name: ops, matchers: ['alertname="Down"'], escalation: ops}]`;
  await writeFile(`${folder}/web.yml`, `basic_auth_users: {c.lee: '${HASH}'}`);
  await writeFile(`${folder}/client.yml`, 'basic_auth: {username: c.lee, password: secret}');
  const config = await configFile(folder, source);
  const flags = ['--web-config', `${folder}/web.yml`];
  const daemon = await start({ config, dataDir: `${folder}/data`, flags });
  await until(() => isReady(daemon));
  const client = ['--url', daemon.url(''), '--web-client-config', `${folder}/client.yml`];
  const alert = (...args: readonly string[]) =>
    inProcess('alert', ...args, '-a', 'root', ...client);
  await fetch(daemon.url('/api/v2/alerts'), {
    method: 'POST',
    headers: { authorization: `Basic ${btoa('c.lee:secret')}` },
    body: JSON.stringify([{ labels: { alertname: 'Down' } }]),
  });
  await until(() => phone.notifications.length > 0);

  const escalated = await alert('escalate', 'Down');
  expect([escalated.code, escalated.stderr.includes('root')]).toEqual([0, false]);
  expect(await alert('ack', 'Down')).toMatchObject({ code: 0, stderr: '' });
  expect(await alert('ack', 'Down', '--take')).toMatchObject({ code: 0, stderr: '' });
}, 60_000);

it('alert unack withdraws the acknowledgement of an alert that has just resolved', async () => {
  const { daemon } = await firingNode();
  const push = (more = {}) =>
    daemon.post('/api/v2/alerts', [{ labels: { alertname: 'Dips' }, ...more }]);
  await push();
  const { stdout } = await inProcess('alert', 'ack', 'Dips', '-d', '8h');
  await push({ endsAt: new Date(Date.now() - 1_000).toISOString() });
  expect((await inProcess('alert', 'ls')).stdout).not.toContain('Dips');

  expect(await inProcess('alert', 'unack', 'Dips')).toMatchObject({ code: 0, stdout });
  await push();
  expect((await inProcess('alert', 'ls')).stdout).toMatch(/^Dips +\w+ /m);
}, 60_000);
