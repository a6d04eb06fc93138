/**
 * The web configuration of a running node: which changes of its files are accepted, and which are
 * refused.
 */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { WebAccess } from '../../src/io/daemon/config/web-access.ts';
import { HandClock } from '../support/hand-clock.ts';
import { hasOpenssl, webCertificate } from '../support/web-certificates.ts';

const SILENT = { error() {}, warn() {}, info() {}, debug() {} };

it.skipIf(!hasOpenssl)(
  'a port that requires certificates of a CA continues to require them, whatever the file says later',
  async () => {
    const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const { certFile, keyFile } = await webCertificate(folder, 'server');
    const file = path.join(folder, 'web.yml');
    const write = (clients: string) =>
      writeFile(
        file,
        `tls_server_config: {cert_file: ${certFile}, key_file: ${keyFile}${clients}}\n`,
      );
    await write(`, client_ca_file: ${certFile}, client_auth_type: RequireAndVerifyClientCert`);
    const access = await WebAccess.open(file, { clock: new HandClock(0), logger: SILENT });

    for (const clients of [
      '',
      `, client_ca_file: ${certFile}, client_auth_type: VerifyClientCertIfGiven`,
      ', client_auth_type: RequireAnyClientCert',
    ]) {
      await write(clients);
      const reloaded = await access.reload();
      expect(reloaded).toMatchObject({ ok: false });
      expect(reloaded.ok ? '' : reloaded.message).toContain(
        'removing client certificate authentication requires a restart',
      );
      expect(access.settings.tls?.clientAuth).toBe('RequireAndVerifyClientCert');
    }
  },
);
