/** An etcd with authentication, and one with TLS. */

import { generateKeyPairSync } from 'node:crypto';
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import tls from 'node:tls';
import { Etcd3 } from 'etcd3';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { openEtcdDiscovery } from '../../../../src/io/daemon/discovery/etcd-discovery.ts';
import { signedCertificate } from '../../../support/signed-certificates.ts';
import { hasOpenssl, webCertificate } from '../../../support/web-certificates.ts';
import { KeepingLogger, realClock } from '../../connectors/monitors/world.ts';
import { CERTIFICATE, KEY } from './certificate.ts';
import { Etcd, hasEtcd, memberOf, node, patience, seeker, until, type EtcdFiles } from './etcd.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

describe.skipIf(!hasEtcd)('an etcd with users', () => {
  it('accepts the password, also after a restart', async () => {
    const etcd = await guarded();
    const { discovery, troubled } = await seeker(etcd.url.replace('//', '//root:p%40ss@'));
    expect(await discovery.claim(node(1).nodeId, 'c', patience())).toMatchObject({ founder: true });
    discovery.announce(node(1), memberOf('c'));
    await until(async () => (await discovery.addresses()).length === 1);
    await etcd.kill();
    await until(() => troubled() === 'etcd-unreachable');
    await etcd.start();
    // It has lost all tokens that it had issued.
    await until(() => troubled() === '');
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
    expect(discovery.troubles()[0]?.problem).toContain('refuses the user of this node');
    expect(discovery.troubles()[0]?.remedy).toContain('the password in --etcd');
    expect(JSON.stringify([logger.lines, discovery.troubles()])).not.toContain('sesame');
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

  it('takes a user while authentication is off, and after it is switched on and off', async () => {
    const etcd = await Etcd.start();
    const { discovery } = await seeker(etcd.url.replace('//', '//root:p%40ss@'));
    expect(await discovery.addresses()).toEqual([]);
    await guard(etcd);
    expect(await discovery.claim(node(1).nodeId, 'c', patience())).toMatchObject({ founder: true });
    const root = new Etcd3({ hosts: etcd.url, auth: { username: 'root', password: 'p@ss' } });
    onTestFinished(() => root.close());
    await root.auth.authDisable();
    expect(await discovery.addresses()).toEqual([]);
  });

  it.each([
    ['the password is wrong', guarded, /invalid user ID or password/],
    ['etcd is down', () => Etcd.unstarted(), /ECONNREFUSED/],
    ['etcd has an unknown CA', async () => Etcd.start(await certificateFiles()), /self-signed/],
  ])('keeps no gRPC channel for a login that fails because %s', async (_, open, error) => {
    const etcd = await open();
    const before = await channelIds();
    const { discovery } = await seeker(etcd.url.replace('//', '//root:sesame@'));
    for (let login = 0; login < 10; login++)
      await expect(discovery.addresses()).rejects.toThrow(error);
    const opened = (await channelIds()).filter((id) => !before.includes(id));
    expect(opened.length).toBeLessThanOrEqual(1);
  });

  it('gives up a call if etcd refuses every token that it issues', async () => {
    const { key } = await certificateFiles();
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    await writeFile(key, privateKey.export({ type: 'sec1', format: 'pem' }));
    vi.stubEnv('ETCD_AUTH_TOKEN', `jwt,priv-key=${key},sign-method=ES256,ttl=-1m`);
    const etcd = await guarded();
    const { discovery } = await seeker(etcd.url.replace('//', '//root:p%40ss@'));
    await expect(discovery.addresses()).rejects.toThrow('invalid auth token');
  });

  it('reports a missing password', async () => {
    const etcd = await guarded();
    const { discovery } = await seeker(etcd.url);
    await expect(discovery.addresses()).rejects.toThrow('user name is empty');
  });
});

/** Returns the ids of this process's open gRPC channels, from gRPC's own registry. */
function channelIds(): Promise<readonly string[]> {
  type Answer = { channel: { ref: { channel_id: string } }[] };
  type Handlers = {
    GetTopChannels(call: object, done: (error: null, answer: Answer) => void): void;
  };
  const ofEtcd3 = createRequire(createRequire(import.meta.url).resolve('etcd3'));
  const grpc = ofEtcd3('@grpc/grpc-js') as { getChannelzHandlers(): Handlers };
  const request = { max_results: '10000', start_channel_id: '0' };
  return new Promise((resolve) => {
    grpc
      .getChannelzHandlers()
      .GetTopChannels({ request }, (_, { channel }) =>
        resolve(channel.map(({ ref }) => ref.channel_id)),
      );
  });
}

async function guarded(): Promise<Etcd> {
  return guard(await Etcd.start());
}

async function guard(etcd: Etcd): Promise<Etcd> {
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
    discovery.announce(node(1), memberOf('c'));
    await until(async () => (await discovery.addresses()).length === 1);
    expect(await discovery.claim(node(2).nodeId, 'd', patience())).toMatchObject({
      clusterId: 'c',
    });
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

  it('gets a host name as the server name, but no IP address, which Node.js 26 would refuse', async () => {
    const files = await certificateFiles();
    const etcd = await Etcd.start(files);
    const connects = vi.spyOn(tls, 'connect');
    for (const [host, name] of [
      ['127.0.0.1', ''],
      ['localhost', 'localhost'],
    ] as const) {
      connects.mockClear();
      const url = etcd.url.replace('localhost', `root:unused@${host}`);
      const { discovery } = await seeker(url, { tls: { ca: files.certificate } });
      expect(await discovery.addresses()).toEqual([]);
      const options = connects.mock.calls.map(([first]) => first as tls.ConnectionOptions);
      expect(new Set(options.map(({ servername = '' }) => servername))).toEqual(new Set([name]));
    }
  });

  it.skipIf(!hasOpenssl)(
    'is refused at an IP address that its certificate does not name',
    async () => {
      const ca = await webCertificate(path.dirname((await certificateFiles()).key), 'ca');
      const { certFile, keyFile } = await signedCertificate(
        ca,
        'etcd',
        'subjectAltName=DNS:localhost,IP:127.0.0.2',
      );
      const etcd = await Etcd.start({ certificate: certFile, key: keyFile });
      const options = { tls: { ca: ca.certFile } };
      const byName = await seeker(etcd.url, options);
      expect(await byName.discovery.addresses()).toEqual([]);
      const { discovery } = await seeker(etcd.url.replace('localhost', '127.0.0.1'), options);
      await expect(discovery.addresses()).rejects.toThrow("127.0.0.1 is not in the cert's list");
    },
  );

  it.skipIf(!hasOpenssl)(
    'gets renewed files with the next connection, and a trouble names files that do not work',
    async () => {
      const files = await certificateFiles();
      const folder = path.dirname(files.key);
      const old = await webCertificate(folder, 'old');
      const renewed = await webCertificate(folder, 'new');
      const own = { ca: path.join(folder, 'ca.pem'), cert: old.certFile, key: old.keyFile };
      await copyFile(old.certFile, own.ca);
      vi.stubEnv('ETCD_CLIENT_CERT_AUTH', 'true');
      vi.stubEnv('ETCD_TRUSTED_CA_FILE', renewed.certFile);
      const etcd = await Etcd.start(files);
      const { discovery, troubled } = await seeker(etcd.url, { tls: own });
      const reports = (problem: string) =>
        until(() => discovery.troubles()[0]?.problem.includes(problem) === true);
      discovery.watch(() => undefined);
      await reports('has no TLS connection with this node: self-signed certificate');
      await copyFile(files.certificate, own.ca);
      await until(() => discovery.troubles()[0]?.problem.includes('self-signed') === false);
      expect(discovery.troubles()[0]?.remedy).toContain('--etcd-cert');
      await copyFile(renewed.certFile, own.cert);
      await reports('--etcd-cert and --etcd-key: not a PEM certificate and its key');
      await copyFile(renewed.keyFile, own.key);
      await until(() => troubled() === '');
      expect(await discovery.addresses()).toEqual([]);
    },
  );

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
  ])('of TLS are refused: %s, %j', async (urls, files, message) => {
    const opened = await openEtcdDiscovery({ urls, cluster: 'tocsin', tls: files }, modules);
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
