/** The way of a new user: pack the program, install it elsewhere, and run the main job there. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { send } from '../../io/daemon/http/alertmanager/oracle.ts';
import { thorough } from '../../support/thorough.ts';
import { command, isReady, listening, scratch, until } from './program.ts';

const execute = promisify(execFile);
const ROOT = path.resolve(import.meta.dirname, '../../..');
const FREE_PORTS = ['http', 'peer', 'carbon'].map((name) => `--${name}=127.0.0.1:0`);
const REVISION = '0123456789ab';

let home: string;
let program: string;
let packed: { filename: string; unpackedSize: number; files: { path: string }[] };

beforeAll(async () => {
  home = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  const installed = path.join(home, 'installed');
  await mkdir(installed);
  await install(installed);
  program = path.join(installed, 'node_modules/.bin/tocsin');
}, 600_000);

/**
 * Packs a copy of the checkout that has no build, and installs the package with its dependencies from the registry.
 * In the long run `npm pack` also has to install the build tools; otherwise the copy uses the checkout's tools.
 */
async function install(installed: string): Promise<void> {
  const clone = path.join(home, 'clone');
  const filter = (file: string) =>
    !/^(\.git|\.tocsin|dist|node_modules|release)$/.test(path.relative(ROOT, file));
  await cp(ROOT, clone, { recursive: true, filter });
  if (thorough(false, true)) {
    await symlink(path.join(ROOT, 'node_modules'), path.join(clone, 'node_modules'));
  }
  const env = { NODE_EXTRA_CA_CERTS: process.env['TOCSIN_TEST_REGISTRY_CA'], ...process.env };
  const pack = await execute('npm', ['pack', '--json', '--pack-destination', home], {
    cwd: clone,
    env: { ...env, TOCSIN_REVISION: REVISION },
  });
  [packed] = JSON.parse(pack.stdout);
  await rm(clone, { recursive: true });
  const words = ['install', '--prefer-offline', '--no-audit', path.join(home, packed.filename)];
  await execute('npm', [...words, '--prefix', installed], { cwd: installed, env });
}

afterAll(() => rm(home, { recursive: true, force: true }));

/** The installed program, in a folder and with an environment of its user. */
function run(cwd: string, args: readonly string[], env = {}) {
  const child = spawn(program, args, { cwd, env: { PATH: process.env['PATH'], ...env } });
  onTestFinished(() => void child.kill('SIGTERM'));
  const printed = { text: '' };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => (printed.text += chunk));
  }
  const ended = once(child, 'close').then(([code]) => ({ code, text: printed.text }));
  return { child, printed, ended };
}

/** An HTTPS webhook whose certificate, `authority`, no machine knows. */
async function privateReceiver(folder: string) {
  const key = path.join(folder, 'key.pem');
  const authority = path.join(folder, 'authority.pem');
  const options = '-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hooks';
  const names = ['-addext', 'subjectAltName=IP:127.0.0.1'];
  await execute('openssl', [
    'req',
    ...options.split(' '),
    ...names,
    '-keyout',
    key,
    '-out',
    authority,
  ]);
  const notified: string[] = [];
  const tls = { key: await readFile(key), cert: await readFile(authority) };
  const server = createServer(tls, (request, response) => {
    void request.toArray().then((chunks) => {
      notified.push(JSON.parse(Buffer.concat(chunks).toString()).commonAnnotations.summary);
      response.end();
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return { authority, notified, url };
}

const FOLDERS_WITH_README = [
  ...'commands io log projections raft'.split(' '),
  ...'base cli config connectors daemon replay service storage tools web'
    .split(' ')
    .map((name) => `io/${name}`),
];

it('the package has what runs and the manual, in under 12 MB', () => {
  const others = packed.files
    .map((file) => file.path)
    .filter((name) => !/^(dist\/io\/bundle\/.*\.js|dist\/ui\/.*|(docs|examples)\/.*)$/.test(name));
  expect(others.toSorted()).toEqual([
    'AGENTS.md',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'LICENSE',
    'README.md',
    'RELEASING.md',
    'SECURITY.md',
    'dist/revision',
    'package.json',
    'packaging/chart/values.yaml',
    'snapshots/README.md',
    ...FOLDERS_WITH_README.map((folder) => `src/${folder}/README.md`).toSorted(),
  ]);
  expect(packed.files.map((file) => file.path)).toContain('dist/ui/manual/page-on-call.json.gz');
  expect(packed.files.map((file) => file.path)).toContain('docs/img/phone.png');
  expect(packed.unpackedSize).toBeLessThan(12_000_000);
});

it('a carbon line and a push to a service name are notified through a private authority', async () => {
  const folder = await scratch();
  const receiver = await privateReceiver(folder);
  const { text } = await run(folder, ['init']).ended;
  const file = path.join(folder, 'tocsin.yml');
  const commented = /# (webhook_configs: \[\{url: ')[^']*/;
  const starter = (await readFile(file, 'utf8')).replace(commented, `$1${receiver.url}`);
  const withCheck = starter.replace(/^# checks:[^]*/m, (lines) => lines.replaceAll(/^# /gm, ''));
  await writeFile(file, withCheck);

  const next = /tocsin (start .*)/.exec(text)?.[1]?.split(' ') ?? [];
  const { child } = run(folder, [...next, ...FREE_PORTS], { SSL_CERT_FILE: receiver.authority });
  const node = await listening(child, folder);
  await until(() => isReady(node));
  await node.carbon('servers.web1.cpu 97\n');
  const pushed = await send(node.addresses.http, {
    method: 'POST',
    path: '/api/v2/alerts',
    headers: { host: 'alertmanager:9093', 'content-type': 'application/json' },
    body: JSON.stringify([{ labels: { alertname: 'Down' }, annotations: { summary: 'is down' } }]),
  });

  expect(pushed.status).toBe(200);
  await expect
    .poll(() => receiver.notified.toSorted())
    .toEqual(['is down', 'servers.web1.cpu is at 97']);
  expect((await fetch(node.url('/'))).headers.get('content-type')).toContain('text/html');
  expect(await (await fetch(node.url('/metrics'))).text()).toContain(`revision="${REVISION}"`);
  expect(await node.kill('SIGTERM')).toBe(0);
  expect((await run(folder, ['replay', 'data']).ended).text).toContain('HighCpu');
});

it('--version prints one semantic version, with the commit of the build', async () => {
  const { version } = JSON.parse(await readFile(path.join(ROOT, 'package.json'), 'utf8'));
  expect((await run(home, ['--version']).ended).text).toBe(`${version}+${REVISION}\n`);
});

it('init writes a file that is valid as it is, and never replaces one', async () => {
  const folder = await scratch();
  await run(folder, ['init']).ended;
  expect(await run(folder, ['check', 'config', 'tocsin.yml']).ended).toEqual({
    code: 0,
    text: 'tocsin.yml is good: 2 receivers, 2 routes\n',
  });
  await writeFile(path.join(folder, 'tocsin.yml'), 'mine');
  const again = await run(folder, ['init']).ended;
  expect(again).toEqual({ code: 1, text: expect.stringContaining('tocsin.yml exists') });
  expect(await readFile(path.join(folder, 'tocsin.yml'), 'utf8')).toBe('mine');
});

it('init names the JSON Schema of the installed package for editors', async () => {
  const folder = await scratch();
  await run(folder, ['init']).ended;
  const text = await readFile(path.join(folder, 'tocsin.yml'), 'utf8');
  const schema = new URL(/^# yaml-language-server: \$schema=(\S+)\n/.exec(text)?.[1] ?? '');
  expect(schema.href).toContain('/node_modules/tocsin/');
  expect(JSON.parse(await readFile(schema, 'utf8')).properties).toHaveProperty('checks');
});

it('the demo prints notifications, and stops in order', async () => {
  const folder = await scratch();
  const { child, ended, printed } = run(folder, ['demo', ...FREE_PORTS]);
  // Another program of this machine may have the port of the inbox.
  await expect.poll(() => printed.text).toMatch(/FIRING +Watchdog|No inbox[^]*Tocsin runs/);
  child.kill('SIGINT');
  expect((await ended).code).toBe(0);
  expect(await readFile(path.join(folder, '.tocsin/quickstart.log'), 'utf8')).toContain(
    'listening',
  );
});

it.each(['20.19.0', '25.9.0'])('Node.js %s is refused with a sentence', async (old) => {
  const preload = path.join(await scratch(), 'old.cjs');
  await writeFile(preload, `Object.defineProperty(process.versions, 'node', { value: '${old}' });`);
  for (const entry of [program, path.join(ROOT, 'scripts/node-version.cjs')]) {
    const { code, stderr } = await command(process.execPath, '-r', preload, entry);
    expect(stderr).toMatch(/^Tocsin needs Node\.js 26 [^\n]*\n$/);
    expect(code).toBe(1);
  }
});

it.each(['bundle', 'cli'])('dist/io/%s/main.js can be executed', async (form) => {
  expect((await stat(path.join(ROOT, `dist/io/${form}/main.js`))).mode & 0o111).toBe(0o111);
});
