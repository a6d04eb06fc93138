/** Members that share one certificate, as the pods of a StatefulSet do. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { TlsOptions } from '../../../../src/io/daemon/net/certificates.ts';
import { signedCertificate } from '../../../support/signed-certificates.ts';
import {
  hasOpenssl,
  webCertificate,
  type WebCertificate,
} from '../../../support/web-certificates.ts';
import { connectAll, endWorld, member, until } from './world.ts';

describe.skipIf(!hasOpenssl)('a shared certificate', () => {
  let folder = '';
  let ca: WebCertificate;
  let serial = 0;
  beforeAll(async () => {
    folder = await mkdtemp(`${tmpdir()}/tocsin-shared-`);
    ca = await webCertificate(folder, 'ca');
  });
  afterEach(endWorld);
  afterAll(() => rm(folder, { recursive: true }));

  async function tlsOf(names: string, client?: TlsOptions['client']): Promise<TlsOptions> {
    const { cert, key } = await signedCertificate(ca, `c${serial++}`, `subjectAltName=${names}`);
    return { certificate: cert, key, ca: ca.cert, ...(client === undefined ? {} : { client }) };
  }

  async function expectConnected(first: TlsOptions, second: TlsOptions): Promise<void> {
    const one = await member('one', { tls: first });
    const two = await member('two', { tls: second });
    await connectAll(one, two);
    expect([one.isConnected('node-2'), two.isConnected('node-1')]).toEqual([true, true]);
  }

  it.each([
    ['the names of the pods', 'DNS:one.pods.svc,DNS:TWO.pods.svc', undefined],
    ['a wildcard', 'DNS:*.pods.svc', undefined],
    ['the server name', 'DNS:pods', { serverName: 'pods' }],
    ['addresses', 'IP:127.0.0.1', {}],
    ['any name, if names are skipped', 'DNS:other', { skipsNames: true }],
  ])('connects members if it has %s', async (_, names, client) => {
    const tls = await tlsOf(names, client);
    await expectConnected(tls, tls);
  });

  it('meets its renewal, which has other names in the same domain', async () => {
    await expectConnected(await tlsOf('DNS:one.pods.svc'), await tlsOf('DNS:*.pods.svc'));
  });

  it('is not presented by members whose server certificates name them', async () => {
    const { certificate, key } = await tlsOf('DNS:client');
    const client = { certificate, key };
    await expectConnected(await tlsOf('DNS:one', client), await tlsOf('DNS:two', client));
  });

  it.each([
    ['by a member with a certificate of its own', 'DNS:one,DNS:one.pods.svc', 'DNS:*.pods.svc'],
    ['from another domain', 'DNS:*.pods.svc', 'DNS:*.shop.svc,DNS:two.shop.svc'],
    ['for a pod that it does not name', 'DNS:one.pods.svc', 'DNS:three.pods.svc'],
  ])('is refused %s', async (_, own, other) => {
    const one = await member('one', { tls: await tlsOf(own) });
    const two = await member('two', {
      tls: await tlsOf(other, { skipsNames: true, serverName: 'one.pods.svc' }),
    });
    two.transport.setPeers([one]);
    await until(() => one.logged('peer rejected', 'reason').length > 0);
    expect(one.logged('peer rejected', 'reason')[0]).toContain('must include DNS:two');
  });

  it('that does not cover the node prevents its start', async () => {
    const tls = await tlsOf('DNS:two.pods.svc', { serverName: 'pods' });
    await expect(member('one', { tls })).rejects.toThrow('DNS:one.DOMAIN or DNS:*.DOMAIN');
  });
});
