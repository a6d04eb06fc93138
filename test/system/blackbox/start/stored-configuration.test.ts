/** A start without a usable configuration file: the file is broken or missing, or there is no `--config`. */

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { BUILT_IN } from '../../../../src/io/daemon/app/config/built-in.ts';
import { readConfiguration } from '../../../../src/io/daemon/app/config/configuration.ts';
import { envOfNode } from '../../../support/code-cache.ts';
import { freePort } from '../../../support/ports.ts';
import { inProcess } from '../in-process.ts';
import {
  command,
  configFile,
  listening,
  PROGRAM,
  Receiver,
  refused,
  scratch,
  start,
  together,
  until,
  type Daemon,
} from '../program.ts';

const FREE = ['http', 'peer', 'carbon'].map((name) => `--${name}=127.0.0.1:0`);

const configWith = (name: string, url = 'http://127.0.0.1:1/'): string => `
route: {receiver: ${name}, group_wait: 0s}
receivers: [{name: ${name}, webhook_configs: [{url: '${url}'}]}]
checks: [{name: HighCpu, series: cpu, above: 90}]
`;

const run = (node: Daemon, ...args: readonly string[]) => inProcess(...args, '--url', node.url(''));

async function receiversOf(node: Daemon): Promise<readonly string[]> {
  const receivers = (await node.get('/api/v2/receivers')) as readonly { name: string }[];
  return receivers.map(({ name }) => name);
}

function startWithoutFile(cwd: string, ...flags: readonly string[]): Promise<Daemon> {
  const [program = '', ...args] = [...PROGRAM, 'start', ...FREE, ...flags];
  const child = spawn(program, args, {
    cwd,
    env: envOfNode(),
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  return listening(child, cwd);
}

it('a node with a broken file pages with the stored configuration, and reports a failed reload', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const good = configWith('team', receiver.url);
  const options = { config: await configFile(folder, good), dataDir: `${folder}/data` };
  await (await start(options)).kill('SIGTERM');

  await configFile(folder, good.replace('group_wait', 'group_wiat'));
  const node = await start(options);
  await node.carbon('cpu 97\n');
  await until(() => receiver.notifications.length > 0);
  expect(receiver.notifications[0]?.receiver).toBe('team');
  expect((await run(node, 'status')).stdout).toMatch(/--config was refused.*\n.*group_wiat/);

  await configFile(folder, configWith('fixed'));
  expect(await run(node, 'reload')).toMatchObject({ code: 0 });
  expect(await receiversOf(node)).toEqual(['fixed']);
  expect((await run(node, 'status')).stdout).not.toContain('was refused');
}, 60_000);

it('the reload of the systemd unit first checks the file, with the flags of the service', async () => {
  const unit = await readFile(
    `${import.meta.dirname}/../../../../packaging/debian/tocsin.service`,
    'utf8',
  );
  const config = await configFile(await scratch(), configWith('team', '${HOOK}'));
  const line = (/^ExecReload=(.*)/m.exec(unit)?.[1] ?? '')
    .replace('/usr/bin/tocsin', PROGRAM.join(' '))
    .replace('/etc/tocsin/tocsin.yml', config);
  const check = (args: string) =>
    command('env', 'HOOK=http://127.0.0.1:1/', `ARGS=${args}`, 'sh', '-c', line);
  expect(await check('')).toMatchObject({ code: 1, stderr: expect.stringContaining('url') });
  expect(await check('--config-expand-env')).toMatchObject({ code: 0 });
}, 60_000);

it('a first start with a broken file exits, and creates no data directory', async () => {
  const folder = await scratch();
  const options = { config: await configFile(folder, 'rout: {}'), dataDir: `${folder}/data` };
  expect(await refused(options)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('rout'),
  });
  expect(existsSync(options.dataDir)).toBe(false);
});

it('a node exits with a broken file if its data directory has no configuration', async () => {
  const folder = await scratch();
  const options = { config: await configFile(folder, configWith('a')), dataDir: `${folder}/data` };
  const alone = await start({ ...options, flags: ['--join', `127.0.0.1:${await freePort()}`] });
  await alone.kill('SIGTERM');
  await configFile(folder, 'rout: {}');
  const { code, stderr } = await refused(options);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/^error: .*rout/m)]);

  await configFile(folder, configWith('fixed'));
  const node = await start(options);
  await until(async () => (await receiversOf(node)).includes('fixed'));
  expect((await run(node, 'status')).stdout).not.toContain('finalize');
}, 60_000);

it('--config-auto-reload applies the file if a key file is back soon after the start', async () => {
  const folder = await scratch();
  const text = (name: string) =>
    `${configWith(name)}heartbeats: [{name: job, interval: 1d, grace: 1h, key_file: key}]`;
  const options = { config: await configFile(folder, text('first')), dataDir: `${folder}/data` };
  await writeFile(`${folder}/key`, 'k'.repeat(32));
  await (await start(options)).kill('SIGTERM');

  await rm(`${folder}/key`);
  await configFile(folder, text('second'));
  const node = await start({ ...options, flags: ['--config-auto-reload'] });
  await writeFile(`${folder}/key`, 'k'.repeat(32));
  await until(async () => (await receiversOf(node)).includes('second'));
  expect(node.log.join('\n')).toContain('configuration refused');
}, 60_000);

it('a member whose file was missing for one start does not undo a reload of another member', async () => {
  const one = await scratch();
  const two = await scratch();
  const first = await start({
    config: await configFile(one, configWith('old')),
    dataDir: `${one}/data`,
  });
  const options = {
    config: await configFile(two, configWith('old')),
    dataDir: `${two}/data`,
    name: 'n2',
    flags: ['--join', first.addresses.peer, '--peer', `127.0.0.1:${await freePort()}`],
  };
  let second = await start(options);
  await together([first, second]);
  await configFile(one, configWith('new'));
  expect(await run(first, 'reload')).toMatchObject({ code: 0 });

  await second.kill('SIGTERM');
  await rm(options.config);
  second = await start(options);
  await together([first, second]);
  expect((await run(second, 'status')).stdout).toContain('there is no such file');

  await second.kill('SIGTERM');
  await configFile(two, configWith('old'));
  second = await start(options);
  await second.logged('this file is not applied');
  expect(await receiversOf(first)).toEqual(['new']);
}, 120_000);

it('a node keeps its rules if their folder is empty at its start', async () => {
  const folder = await scratch();
  const { url } = await Receiver.listen();
  const monitor = `{name: p, prometheus: {url: '${url}', rule_files: ['rules/*.yml']}}`;
  const config = await configFile(folder, `${configWith('team')}monitors: [${monitor}]`);
  await mkdir(`${folder}/rules`);
  await writeFile(`${folder}/rules/a.yml`, 'groups: [{name: g, rules: [{alert: Down, expr: up}]}]');
  await (await start({ config, dataDir: `${folder}/data` })).kill('SIGTERM');

  await rm(`${folder}/rules/a.yml`);
  const node = await start({ config, dataDir: `${folder}/data` });
  expect(await node.logged('configuration refused')).toContain('matches no file');
  expect((await run(node, 'status')).stdout).not.toContain('has no alerting rule');
}, 60_000);

it('without --config, a new node names the guided setup, and later takes a new --external-url', async () => {
  const folder = await scratch();
  let node = await startWithoutFile(folder);
  expect(await node.logged('guided setup')).toContain(node.url('/#/setup'));
  await node.define('receivers/own', {});
  await node.kill('SIGTERM');

  node = await startWithoutFile(folder, '--external-url=http://127.0.0.1:1/new');
  await until(async () => (await run(node, 'config', 'log')).stdout.includes('other external URL'));
  expect(await receiversOf(node)).toEqual(['nobody', 'default', 'own']);
}, 60_000);

it('without --config, a node keeps the configuration that an earlier file has stored', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(await scratch(), configWith('team', receiver.url));
  await (await start({ config, dataDir: `${folder}/data` })).kill('SIGTERM');

  const node = await startWithoutFile(folder, '--config-auto-reload');
  await node.logged('keeps the stored configuration');
  expect(await run(node, 'reload')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('without --config'),
  });
  await node.carbon('cpu 97\n');
  await until(() => receiver.notifications.length > 0);
  expect(await receiversOf(node)).toEqual(['team']);
  expect((await run(node, 'status')).stdout).not.toContain('was refused');
}, 60_000);

it('without --config, a node reads tocsin.yml, unless another file has configured it', async () => {
  const folder = await scratch();
  const { url } = await Receiver.listen();
  const awaitReceiver = async (starting: Promise<Daemon>, name: string) => {
    const node = await starting;
    await until(async () => (await receiversOf(node)).includes(name));
    await node.kill('SIGTERM');
  };
  for (const name of ['first', 'edited']) {
    await configFile(folder, configWith(name, url));
    await awaitReceiver(startWithoutFile(folder), name);
  }
  const config = await configFile(await scratch(), configWith('other', url));
  await awaitReceiver(start({ config, dataDir: `${folder}/data` }), 'other');

  const node = await startWithoutFile(folder);
  await node.logged('keeps the stored configuration');
  expect(await receiversOf(node)).toEqual(['other']);
}, 120_000);

it('without --config, a node whose folder has moved finds the files of its secrets', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  await mkdir(`${folder}/old`);
  await writeFile(`${folder}/old/hook`, receiver.url);
  await configFile(`${folder}/old`, configWith('team', 'hook').replace('url:', 'url_file:'));
  const before = await startWithoutFile(`${folder}/old`);
  await until(async () => (await receiversOf(before)).includes('team'));
  await before.kill('SIGTERM');

  await rename(`${folder}/old`, `${folder}/new`);
  await appendFile(`${folder}/new/tocsin.yml`, '# edited');
  const node = await startWithoutFile(`${folder}/new`);
  expect(await run(node, 'reload')).toMatchObject({ code: 0 });
  await node.carbon('cpu 97\n');
  await until(() => receiver.notifications.length > 0);
}, 60_000);

/** Returns the data directory of a stopped node that was started with `--config tocsin.yml`, and that file's folder. */
async function configuredByRelativePath(url: string) {
  const folder = await scratch();
  await configFile(folder, configWith('real', url));
  const node = await startWithoutFile(folder, '--config=tocsin.yml');
  await until(async () => (await receiversOf(node)).includes('real'));
  await node.kill('SIGTERM');
  return { folder, dataDir: `${folder}/data` };
}

it('a node that was started with --config tocsin.yml reads that file without the flag too', async () => {
  const { url } = await Receiver.listen();
  const { folder } = await configuredByRelativePath(url);
  await configFile(folder, configWith('edited', url));
  const node = await startWithoutFile(folder);
  await until(async () => (await receiversOf(node)).includes('edited'));
}, 60_000);

it.each([
  ['valid', (url: string) => configWith('stray', url)],
  ['invalid', () => 'rout: {}'],
])(
  'a tocsin.yml of another directory that is %s changes nothing, at a start or at a reload',
  async (_, textWith) => {
    const elsewhere = await scratch();
    const { url } = await Receiver.listen();
    const { dataDir } = await configuredByRelativePath(url);
    await configFile(elsewhere, textWith(url));
    await writeFile(`${elsewhere}/web.yml`, '{}');
    const node = await startWithoutFile(elsewhere, `--data-dir=${dataDir}`, '--web-config=web.yml');
    expect(await run(node, 'reload')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('restart it with --config FILE'),
    });
    await node.logged('keeps the stored configuration');
    expect(await receiversOf(node)).toEqual(['real']);
    expect((await run(node, 'status')).stdout).not.toContain('was refused');
  },
  60_000,
);

it('the built-in configuration has the settings that tocsin init writes', async () => {
  const [builtIn, starter] = await Promise.all(
    [BUILT_IN, `${import.meta.dirname}/../../../../examples/starter.yml`].map(async (file) => {
      const read = await readConfiguration({
        file,
        externalUrl: null,
        classicNames: false,
        environment: null,
      });
      if (!read.ok) throw new Error(read.message);
      return read.command.config;
    }),
  );
  expect(builtIn).toEqual(starter);
});
