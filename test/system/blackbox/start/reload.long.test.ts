/** Reloads at every moment of a start, as the systemd units send them. It needs Linux, as the units do. */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { open, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { command, configFile, listening, PROGRAM, scratch, until } from '../program.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const UNITS = ['packaging/debian/tocsin.service', 'docs/guides/getting-started.md'];
const FREE = ['http', 'peer', 'carbon'].map((name) => `--${name}=127.0.0.1:0`);
const APPLIED = '"msg":"configuration applied"';
const onLinux = it.skipIf(process.platform !== 'linux');

const configWith = (receiver: string): string =>
  `route: {receiver: ${receiver}}\nreceivers: [{name: ${receiver}}]\n`;

/** Returns the last value of a setting. */
async function setting(unit: string, name: string): Promise<string | undefined> {
  const text = await readFile(path.join(ROOT, unit), 'utf8');
  return [...text.matchAll(new RegExp(`^${name}=(.*)`, 'gm'))].at(-1)?.[1];
}

function run(folder: string, args: readonly string[]): ChildProcess {
  const [program = '', ...rest] = [...PROGRAM, ...args];
  const child = spawn(program, rest, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void child.kill('SIGTERM'));
  return child;
}

async function reloadAsUnit({ pid }: ChildProcess): Promise<void> {
  const line = (await setting(UNITS[0] ?? '', 'ExecReload')) ?? 'false';
  expect(await command('env', `MAINPID=${pid}`, 'sh', '-c', line)).toMatchObject({ code: 0 });
}

it('both units reload in the same way, and restart a process that SIGHUP has ended', async () => {
  const [packaged, manual] = await Promise.all(UNITS.map((unit) => setting(unit, 'ExecReload')));
  expect(manual).toBe(packaged);
  for (const unit of UNITS) expect(await setting(unit, 'RestartForceExitStatus')).toBe('SIGHUP');
});

onLinux.for([
  ['start', '--config=tocsin.yml', ...FREE],
  [
    'alertmanager',
    '--config.file=tocsin.yml',
    '--web.listen-address=127.0.0.1:0',
    '--cluster.listen-address=',
  ],
])('tocsin %s survives reloads throughout its start', { timeout: 120_000 }, async (args) => {
  const folder = await scratch();
  await configFile(folder, configWith('first'));
  const child = run(folder, args);
  const started = listening(child, args.join(' '));
  await reloadAsUnit(child);
  const timer = setInterval(() => child.kill('SIGHUP'), 5);
  const daemon = await started.finally(() => clearInterval(timer));
  await daemon.logged(APPLIED);
  expect(await daemon.kill('SIGTERM')).toBe(0);
});

onLinux(
  'a reload after the file was read and before the node exists is applied',
  { timeout: 120_000 },
  async () => {
    const folder = await scratch();
    const config = await configFile(folder, configWith('first'));
    // The start reads the web configuration after the configuration, and waits here until the pipe is written.
    await command('mkfifo', `${folder}/web.yml`);
    const child = run(folder, ['start', '--config=tocsin.yml', '--web-config=web.yml', ...FREE]);
    const started = listening(child, 'start');
    const pipe = await open(`${folder}/web.yml`, 'w');
    await rm(`${folder}/web.yml`);
    await writeFile(`${folder}/web.yml`, '{}');
    await writeFile(config, configWith('second'));
    await reloadAsUnit(child);
    await pipe.writeFile('{}');
    await pipe.close();
    const daemon = await started;
    await daemon.logged(APPLIED);
    expect(await daemon.get('/api/v2/receivers')).toMatchObject([{ name: 'second' }]);
    expect(await daemon.kill('SIGTERM')).toBe(0);
  },
);

onLinux('the demo passes a reload on to its node', { timeout: 120_000 }, async () => {
  const folder = await scratch();
  await configFile(folder, configWith('first'));
  const child = run(folder, ['demo', '--config=tocsin.yml', ...FREE]);
  await reloadAsUnit(child);
  const log = () => readFile(`${folder}/.tocsin/quickstart.log`, 'utf8').catch(() => '');
  await until(async () => {
    child.kill('SIGHUP');
    return (await log()).includes(APPLIED) || child.exitCode !== null;
  });
  expect(child.exitCode).toBeNull();
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
});
