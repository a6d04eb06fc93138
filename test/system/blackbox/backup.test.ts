/** A backup is taken from a node under load, and a new cluster is restored from it. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { KEY_PROOF_HEADER, keyProof } from '../../../src/io/base/lib/net/key-proof.ts';
import { BACKUP_KEY_FILE, BACKUP_KEY_FILE_HEADER } from '../../../src/io/service/api/backup-key.ts';
import { BackupDamaged, readBackup } from '../../../src/io/storage/disk/backup-format.ts';
import { longIt } from '../../support/long.ts';
import { freePort } from '../../support/ports.ts';
import { inProcess } from './in-process.ts';
import {
  configFile,
  PROGRAM,
  Receiver,
  scratch,
  start,
  tocsin,
  until,
  type Daemon,
} from './program.ts';

const TIMEOUT_MS = 120_000;

function configFor(url: string): string {
  return `
route:
  receiver: people
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  repeat_interval: 1h
receivers:
  - name: people
    webhook_configs:
      - url: ${url}
`;
}

test('Ctrl-C in the middle of it leaves no half of a file', { timeout: TIMEOUT_MS }, async () => {
  const folder = await scratch();
  const server = createServer((_, response) => void response.write('TOCSINBK')).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const [program = '', ...main] = PROGRAM;
  const args = [...main, 'backup', '--url', url, path.join(folder, 'backup')];
  const child = spawn(program, args, { stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  await until(async () => (await readdir(folder)).length > 0);
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([130, null]);
  expect(await readdir(folder)).toEqual([]);
});

test.for([
  ['refuses its own key', true, 'has refused the key'],
  ['sends no proof of the key', false, 'has not proved'],
] as const)('a server that %s is taken for a load balancer', async ([, hasProof, problem]) => {
  const folder = await scratch();
  const keyFile = path.join(folder, BACKUP_KEY_FILE);
  const key = 'a'.repeat(64);
  await writeFile(keyFile, `${key}\n`);
  let hasGotKey = false;
  // Behind a load balancer, the second request reaches a member that has another key.
  const server = createServer(({ headers, socket }, response) => {
    hasGotKey ||= Object.values(headers).includes(key);
    if (hasProof)
      response.setHeader(KEY_PROOF_HEADER, keyProof(key, socket.localAddress, socket.localPort));
    response.writeHead(403, { [BACKUP_KEY_FILE_HEADER]: keyFile }).end();
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const { code, stderr } = await inProcess('backup', '--url', url, path.join(folder, 'backup'));

  expect(stderr).toMatch(new RegExp(`${problem}.*load balancer`));
  expect([code, hasGotKey]).toEqual([1, hasProof]);
});

longIt(
  'under load, and the cluster that is restored from it notifies nobody twice',
  { timeout: TIMEOUT_MS },
  async () => {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(folder, configFor(receiver.url));
    const daemon = await start({ config, dataDir: path.join(folder, 'a') });
    await daemon.define('receivers/web', { webhook_configs: [{ url: receiver.url }] });
    const check = { series: 'servers.*.load', above: 8, routes: [{ receiver: 'web' }] };
    const version = await daemon.define('checks/Defined', check);
    const defined = { owner: 'api', version, definition: check };
    const before = names('before', 20);
    for (const name of before) expect(await push(daemon, name)).toBe(200);
    await until(() => before.every((name) => notifiedAlerts(receiver).includes(name)));
    await until(() => allDelivered(daemon));

    // The load continues while the backup is created.
    let isOver = false;
    const pushed: string[] = [];
    const load = (async () => {
      for (let i = 0; !isOver; i++) {
        if ((await push(daemon, `load-${i}`)) === 200) pushed.push(`load-${i}`);
        // Without a pause the number of alerts, and the work, would grow with the load of the machine.
        if (i > 100) await delay(20);
      }
    })();
    await until(() => pushed.length > 20);
    const acknowledged = [...before, ...pushed];
    const file = path.join(folder, 'backup');
    const made = await tocsin('backup', '--url', daemon.url(''), file);
    isOver = true;
    await load;
    expect(made).toMatchObject({ code: 0, stdout: '' });
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    expect(await daemon.kill('SIGTERM')).toBe(0);

    const dataDir = path.join(folder, 'restored');
    const restored = await tocsin('restore', file, dataDir);
    expect(restored).toMatchObject({ code: 0, stdout: '' });
    const countBefore = receiver.notifications.length;
    const second = await start({ config, dataDir, name: 'n2' });
    const { clusterId } = (await second.get('/tocsin/v1/status')) as { clusterId: string };
    expect(clusterId).toMatch(/~1$/);
    const present = await alertNames(second);
    expect(acknowledged.filter((name) => !present.includes(name))).toEqual([]);
    // A new alert shows that notifications go out.
    expect(await push(second, 'after')).toBe(200);
    await until(() => notifiedAlerts(receiver).includes('after'));
    const again = receiver.notifications
      .slice(countBefore)
      .flatMap((notification) => namesIn(notification));
    expect(again.filter((name) => before.includes(name))).toEqual([]);

    // The state comes from a snapshot alone, with the secret of the defined receiver.
    expect(await second.get('/tocsin/v1/checks/Defined')).toMatchObject(defined);
    await second.carbon('servers.a.load 9\n');
    await until(() => notifiedAlerts(receiver).includes('Defined'));
    await second.define('heartbeats/later', { interval: '1h', grace: '1m' });

    // It is a directory like any other.
    expect(await second.kill('SIGKILL')).toBeNull();
    const third = await start({ config, dataDir, name: 'n2' });
    expect(await alertNames(third)).toContain('after');
    expect((await inProcess('replay', dataDir)).code).toBeLessThanOrEqual(3);

    // A stop writes a snapshot, and another file is a reload.
    expect(await third.kill('SIGTERM')).toBe(0);
    await configFile(folder, `${configFor(receiver.url)}# edited\n`);
    const fourth = await start({ config, dataDir, name: 'n2' });
    expect(await fourth.getWhenReady('/tocsin/v1/checks')).toMatchObject([
      { ...defined, status: { firing: 1 } },
    ]);
    expect(await fourth.get('/tocsin/v1/heartbeats')).toMatchObject([
      { name: 'later', owner: 'api' },
    ]);
  },
);

test(
  'a restored cluster has the keys and the open alerts of intakes',
  { timeout: TIMEOUT_MS },
  async () => {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(folder, configFor(receiver.url));
    const daemon = await start({ config, dataDir: path.join(folder, 'a') });
    const key = '0123456789abcdef0123456789abcdef';
    await daemon.define('intakes/script', { key });
    const send = async (to: Daemon, state: string) =>
      (await to.post(`/in/webhook/${key}`, { alert_uid: 'disk', title: 'Disk full', state }))
        .status;
    expect(await send(daemon, 'alerting')).toBe(200);
    const file = path.join(folder, 'backup');
    const dataDir = path.join(folder, 'restored');
    expect((await inProcess('backup', '--url', daemon.url(''), file)).code).toBe(0);
    await daemon.kill('SIGKILL');

    expect((await inProcess('restore', file, dataDir)).code).toBe(0);
    const restored = await start({ config, dataDir });

    expect(await restored.getWhenReady('/api/v2/alerts')).toMatchObject([
      { labels: { intake_id: 'disk' }, annotations: { summary: 'Disk full' } },
    ]);
    expect(await send(restored, 'ok')).toBe(200);
    expect(await alertNames(restored)).toEqual([]);
  },
);

test(
  'no file is replaced, no directory is filled twice, and nothing is left behind',
  { timeout: TIMEOUT_MS },
  async () => {
    const folder = await scratch();
    const config = await configFile(folder, configFor((await Receiver.listen()).url));
    const daemon = await start({ config, dataDir: path.join(folder, 'a') });
    const files = path.join(folder, 'files');
    await mkdir(files);
    const file = path.join(files, 'backup');
    expect((await inProcess('backup', '--url', daemon.url(''), file)).code).toBe(0);
    const bytes = await readFile(file);
    const again = await inProcess('backup', '--url', daemon.url(''), file);
    expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining('exists') });
    expect((await readFile(file)).equals(bytes)).toBe(true);
    const closed = `http://127.0.0.1:${await freePort()}`;
    const nobody = await inProcess('backup', '--url', closed, path.join(files, 'b'));
    expect(nobody.code).toBe(4);
    const other = await inProcess(
      'backup',
      '--url',
      `${daemon.url('')}/nothing`,
      path.join(files, 'b'),
    );
    expect(other.code).toBe(1);
    // A proxy on this machine forwards a request of another machine, with or without a header that
    // says so.
    for (const headers of [{ 'X-Forwarded-For': '10.0.0.1' }, {}]) {
      const proxied = await fetch(daemon.url('/tocsin/v1/backup'), { headers });
      expect(proxied.status).toBe(403);
    }
    expect(await readdir(files)).toEqual(['backup']);

    const dataDir = path.join(folder, 'b');
    expect((await inProcess('restore', file, dataDir)).code).toBe(0);
    const twice = await inProcess('restore', file, dataDir);
    expect(twice).toMatchObject({ code: 1, stderr: expect.stringContaining('not empty') });
    const none = await inProcess('restore', path.join(files, 'none'), path.join(folder, 'c'));
    expect(none.code).toBe(1);

    // Every truncation and every flipped bit is detected, with its place; one of them is checked
    // with the program itself.
    for (let length = 0; length < bytes.length; length += 13) {
      await expect(partsOf(bytes.subarray(0, length))).rejects.toThrow(BackupDamaged);
    }
    for (let at = 0; at < bytes.length; at += 7) {
      const flipped = Buffer.from(bytes);
      flipped[at] = (flipped[at] ?? 0) ^ (1 << (at % 8));
      await expect(partsOf(flipped)).rejects.toThrow(BackupDamaged);
    }
    await expect(partsOf(Buffer.concat([bytes, Buffer.from('x')]))).rejects.toThrow(
      'after the end frame',
    );
    const damaged = path.join(files, 'damaged');
    // The cut is in the last frame of the state, which ends 9 bytes before the first file of the journal.
    await writeFile(damaged, bytes.subarray(0, bytes.indexOf('TOCSINJ') - 9 - 5));
    const refused = await tocsin('restore', damaged, path.join(folder, 'd'));
    expect(refused).toMatchObject({
      code: 5,
      stderr: expect.stringContaining('truncated at byte'),
    });
    expect(await readdir(folder)).toEqual(['a', 'b', 'files', 'tocsin.yml']);
  },
);

async function partsOf(bytes: Uint8Array): Promise<number> {
  let parts = 0;
  const source = (async function* () {
    for (let at = 0; at < bytes.length; at += 50) yield bytes.subarray(at, at + 50);
  })();
  for await (const _ of readBackup(source)) parts++;
  return parts;
}

function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}-${i}`);
}

async function push(daemon: Daemon, alertname: string): Promise<number> {
  return (await daemon.post('/api/v2/alerts', [{ labels: { alertname } }])).status;
}

async function alertNames(daemon: Daemon): Promise<readonly string[]> {
  const alerts = (await daemon.get('/api/v2/alerts')) as { labels: { alertname: string } }[];
  return alerts.map(({ labels }) => labels.alertname);
}

async function allDelivered(daemon: Daemon): Promise<boolean> {
  const rows = (await daemon.get('/tocsin/v1/notifications?limit=1000')) as { status: string }[];
  return rows.every(({ status }) => status === 'delivered');
}

function notifiedAlerts(receiver: Receiver): readonly string[] {
  return receiver.notifications.flatMap((notification) => namesIn(notification));
}

function namesIn({ alerts }: Receiver['notifications'][number]): readonly string[] {
  return alerts.map(({ labels }) => labels['alertname'] ?? '');
}
