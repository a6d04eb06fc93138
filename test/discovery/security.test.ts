/** An etcd with authentication, and one with TLS. */

import { generateKeyPairSync } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Etcd3 } from 'etcd3';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { openEtcdDiscovery } from '../../src/io/discovery/etcd-discovery.ts';
import { KeepingLogger, realClock } from '../monitors/world.ts';
import { CERTIFICATE, KEY } from './certificate.ts';
import { Etcd, hasEtcd, node, patience, seeker, until, type EtcdFiles } from './etcd.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

describe.skipIf(!hasEtcd)('an etcd with users', () => {
  it('accepts the password, also after a restart', async () => {
    const etcd = await guarded();
    const { discovery, said } = await seeker(etcd.url.replace('//', '//root:p%40ss@'));
    expect(await discovery.claim(node(1).nodeId, 'c', patience())).toMatchObject({ founder: true });
    discovery.announce(node(1));
    await until(async () => (await discovery.addresses()).length === 1);
    await etcd.kill();
    await until(() => said().includes('etcd unreachable'));
    await etcd.start();
    // It has lost all tokens that it had issued.
    await until(() => said().includes('etcd reachable again'));
    expect(await discovery.addresses()).toEqual([node(1)]);
  });

  it('reports that the password is wrong, without showing it', async () => {
    const etcd = await guarded();
    const { discovery, logger } = await seeker(etcd.url.replace('//', '//root:sesame@'));
    const stop = new AbortController();
    const claimed = discovery.claim(node(1).nodeId, 'c', stop.signal);
    const ended = claimed.catch((error: unknown) => error);
    await until(() => logger.lines.length > 0);
    expect(logger.lines[0]?.fields['error']).toContain('invalid user ID or password');
    expect(JSON.stringify(logger.lines)).not.toContain('sesame');
    stop.abort(new Error('told to stop'));
    expect(await ended).toEqual(new Error('told to stop'));
  });

  it('logs in again when a change of users outdates its JWT', async () => {
    const { key } = await certificateFiles();
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    await writeFile(key, privateKey.export({ type: 'sec1', format: 'pem' }));
    vi.stubEnv('ETCD_AUTH_TOKEN', `jwt,priv-key=${key},sign-method=ES256`);
    const etcd = await guarded();
    const { discovery } = await seeker(etcd.url.replace('//', '//root:p%40ss@'));
    expect(await discovery.addresses()).toEqual([]);
    const root = new Etcd3({ hosts: etcd.url, auth: { username: 'root', password: 'p@ss' } });
    onTestFinished(() => root.close());
    await root.role('new').create();
    expect(await discovery.addresses()).toEqual([]);
  });

  it('is reached through the proxy of the environment, also when that is slow', async () => {
    const etcd = await guarded();
    const port = Number(new URL(etcd.url).port);
    const targets = new Set<string | undefined>();
    const proxy = createServer().on('connect', ({ url }, socket) => {
      targets.add(url);
      const through = connect(port, '127.0.0.1').on('error', () => socket.destroy());
      socket.on('error', () => through.destroy());
      // Longer than the first deadline, which gRPC measures by the clock of the machine.
      setTimeout(() => {
        socket.write('HTTP/1.1 200 OK\r\n\r\n');
        through.pipe(socket).pipe(through);
      }, 1_600);
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void proxy.close());
    // Discovery sets it; the stub removes it after the test.
    vi.stubEnv('grpc_proxy', '');
    vi.stubEnv('HTTPS_PROXY', `127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    const { discovery } = await seeker('http://root:p%40ss@etcd.test', { answerLimits: undefined });
    await expect(discovery.addresses()).rejects.toThrow(/deadline|no response/i);
    expect(await discovery.addresses()).toEqual([]);
    expect([...targets]).toEqual(['etcd.test:2379']);
  });

  it('reports a missing password', async () => {
    const etcd = await guarded();
    const { discovery } = await seeker(etcd.url);
    await expect(discovery.addresses()).rejects.toThrow('user name is empty');
  });
});

async function guarded(): Promise<Etcd> {
  const etcd = await Etcd.start();
  const user = await etcd.client.user('root').create('p@ss');
  await etcd.client.role('root').create();
  await user.addRole('root');
  await etcd.client.auth.authEnable();
  return etcd;
}

describe.skipIf(!hasEtcd)('an etcd behind TLS', () => {
  it('is used when the system trusts its CA', async () => {
    const files = await certificateFiles();
    const etcd = await Etcd.start(files);
    vi.stubEnv('SSL_CERT_FILE', files.certificate);
    const { discovery } = await seeker(etcd.url);
    discovery.announce(node(1));
    await until(async () => (await discovery.addresses()).length === 1);
    expect(await discovery.claim(node(1).nodeId, 'c', patience())).toMatchObject({ founder: true });
  });

  it('is used when Node.js trusts its CA in addition to those of the system', async () => {
    const files = await certificateFiles();
    const etcd = await Etcd.start(files);
    vi.stubEnv('NODE_EXTRA_CA_CERTS', files.certificate);
    const { discovery } = await seeker(etcd.url);
    expect(await discovery.addresses()).toEqual([]);
  });

  it('gets the client certificate that it asks for', async () => {
    const files = await certificateFiles();
    vi.stubEnv('ETCD_CLIENT_CERT_AUTH', 'true');
    vi.stubEnv('ETCD_TRUSTED_CA_FILE', files.certificate);
    const etcd = await Etcd.start(files);
    const ca = files.certificate;
    const known = await seeker(etcd.url, { tls: { ca, cert: ca, key: files.key } });
    const unknown = await seeker(etcd.url, { tls: { ca } });
    expect(await known.discovery.addresses()).toEqual([]);
    await expect(unknown.discovery.addresses()).rejects.toThrow(/UNAVAILABLE/);
  });

  it('is refused when its CA is unknown', async () => {
    const etcd = await Etcd.start(await certificateFiles());
    const { discovery } = await seeker(etcd.url);
    await expect(discovery.addresses()).rejects.toThrow('self-signed certificate');
  });
});

describe('invalid settings', () => {
  const modules = { clock: realClock, logger: new KeepingLogger() };

  it.each([
    ['etcd:2379', 'tocsin', '--etcd "etcd:2379" is not an etcd endpoint'],
    ['http://etcd', 'a/b', '--cluster "a/b"'],
  ])('are refused before anything is opened: %s, %s', async (urls, cluster, message) => {
    const opened = await openEtcdDiscovery({ urls, cluster }, modules);
    expect(opened).toMatchObject({ ok: false });
    expect(opened).toHaveProperty('message', expect.stringContaining(message));
  });

  it.each([
    ['http://etcd', { ca: 'a' }, 'need https://'],
    ['https://etcd', { cert: 'a' }, 'must be given together'],
    ['https://etcd', { ca: '/nowhere/ca.pem' }, '--etcd-ca: cannot read /nowhere/ca.pem'],
  ])('of TLS are refused: %s, %j', async (urls, tls, message) => {
    const opened = await openEtcdDiscovery({ urls, cluster: 'tocsin', tls }, modules);
    expect(opened).toHaveProperty('message', expect.stringContaining(message));
  });

  it('a missing file of CAs is named', async () => {
    vi.stubEnv('SSL_CERT_FILE', '/nowhere/authorities.pem');
    const opened = await openEtcdDiscovery({ urls: 'https://etcd', cluster: 'tocsin' }, modules);
    expect(opened).toHaveProperty('message', expect.stringContaining('SSL_CERT_FILE'));
    expect(opened).toHaveProperty('message', expect.stringContaining('/nowhere/authorities.pem'));
  });
});

async function certificateFiles(): Promise<EtcdFiles> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-tls-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const files = { certificate: path.join(folder, 'c.pem'), key: path.join(folder, 'k.pem') };
  await writeFile(files.certificate, CERTIFICATE);
  await writeFile(files.key, KEY);
  return files;
}
