/** The tarball, on a Debian that has no Node.js. */

import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { scratch } from '../blackbox/program.ts';
import {
  ARCH,
  BARE_DEBIAN,
  CONFIG,
  expectMainJob,
  FULL_VERSION,
  output,
  RELEASE,
  runIn,
  startIn,
  VERSION,
} from './sandbox.ts';

const NAME = `tocsin-${VERSION}-linux-${ARCH}`;
const HOME = `/opt/with space/${NAME}`;

let opt: string;

beforeAll(async () => {
  opt = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  await mkdir(`${opt}/with space`);
  await output('tar', '-xzf', `${RELEASE}/${NAME}.tar.gz`, '-C', `${opt}/with space`);
  await symlink(`with space/${NAME}/bin/tocsin`, `${opt}/first`);
  await symlink('first', `${opt}/tocsin`);
});
afterAll(() => rm(opt, { recursive: true }));

function mounts(folder: string): readonly string[] {
  const hosts = ['--ro-bind', '/etc/hosts', '/etc/hosts'];
  const own = ['--ro-bind', opt, '/opt', '--bind', folder, '/srv', '--chdir', '/srv'];
  return ['--ro-bind', BARE_DEBIAN, '/', '--tmpfs', '/etc', ...hosts, ...own];
}

it('starts by any name, from any folder, and without a PATH', async () => {
  const calls = `/opt/tocsin -V; PATH=/opt tocsin -V; PATH= /opt/tocsin -V
    cd '${HOME}'; bin/tocsin -V; cd bin; ./tocsin -V; sh tocsin -V`;
  const { stdout, stderr } = await runIn(mounts(await scratch()), 'sh', '-c', calls);
  expect(stdout + stderr).toBe(`${FULL_VERSION}\n`.repeat(6));
});

it('notifies through an authority of the system, stops on SIGTERM, and its tools read the data', async () => {
  const folder = await scratch();
  const key = `${folder}/key.pem`;
  const certificate = `${folder}/hook.pem`;
  const request =
    'req -x509 -newkey rsa:2048 -nodes -subj /CN=hook -addext subjectAltName=DNS:localhost';
  await output('openssl', ...request.split(' '), '-keyout', key, '-out', certificate);
  await writeFile(`${folder}/tocsin.yml`, CONFIG.replace('http:', 'https:'));
  const trusted = ['--ro-bind', certificate, '/etc/ssl/certs/ca-certificates.crt'];

  const node = await startIn(
    [...mounts(folder), ...trusted],
    '/opt/tocsin',
    'start',
    '--config=tocsin.yml',
  );
  await expectMainJob(node.pid, 'carbon', key, certificate);
  expect(await node.stop('SIGTERM')).toBe(0);

  const tocsin = (...args: string[]) => runIn(mounts(folder), '/opt/tocsin', ...args);
  expect((await tocsin('replay', 'data')).stdout).toContain('HighCpu');
  expect(await tocsin('snapshot', 'verify', 'data')).toMatchObject({ code: 0 });
  expect(await tocsin('verify', 'data')).toMatchObject({ code: 0 });
});

it('init writes a valid file, and the demo notifies', async () => {
  const script = `/opt/tocsin init && /opt/tocsin check config tocsin.yml || exit
    /opt/tocsin demo >printed 2>&1 &
    until grep -qs 'FIRING *Watchdog' printed; do kill -0 $! || exit; sleep 0.1; done
    kill $!; wait $!`;
  expect(await runIn(mounts(await scratch()), 'sh', '-c', script)).toMatchObject({ code: 0 });
});

it('has every module of the packages that the program loads on use', async () => {
  const bundle = `${opt}/with space/${NAME}/dist/io/bundle`;
  const imports = String.raw`(^import.*from|import\()["\x60]\K[^."\x60][^"\x60]*`;
  const names = new Set((await output('grep', '-rhoP', imports, bundle)).trim().split('\n'));
  expect([...names]).toEqual(expect.arrayContaining(['etcd3', 'level', 'undici']));
  // The AWS client loads its providers only when it needs them.
  const script = `for (const name of ${JSON.stringify([...names, 'bcryptjs', 'string-width'])}) await import(name);
    const { globSync } = await import('node:fs');
    for (const file of globSync('node_modules/@{aws-sdk,smithy}/*/dist-cjs/**/index.js')) await import('./' + file);
    new (await import('etcd3')).Etcd3().close();
    console.log(tls.rootCertificates.length > 100);`;
  const call = [`${HOME}/node/bin/node`, '--input-type=module', '-e', script];
  const loaded = await runIn([...mounts(await scratch()), '--chdir', HOME], ...call);
  expect(loaded).toMatchObject({ code: 0, stdout: 'true\n' });
});
