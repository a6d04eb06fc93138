/**
 * The web configuration of a running node: which changes of its files are accepted, and which are
 * refused.
 */

import { writeFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { WebAccess } from '../../../../src/io/daemon/app/config/web-access.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { hasOpenssl, webCertificate } from '../../../support/web-certificates.ts';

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

/** A file with one token, whose name shows which version of the file is in force. */
async function withToken(name: string) {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const file = path.join(folder, 'web.yml');
  const write = (next: string): void =>
    writeFileSync(file, `tokens: [{name: ${next}, scopes: [read], sha256: ${'a'.repeat(64)}}]\n`);
  write(name);
  const clock = new HandClock(0);
  const access = await WebAccess.open(file, { clock, logger: SILENT });
  onTestFinished(() => access.close());
  const nameAfterLook = (): string | undefined => {
    clock.advance(1_000);
    return [...access.settings.tokens.values()][0]?.name;
  };
  return { access, nameAfterLook, write };
}

it('a change while the node starts is applied', async () => {
  const { access, nameAfterLook, write } = await withToken('one');
  write('second');
  await access.follow(() => undefined);
  await expect.poll(nameAfterLook).toBe('second');
});

it('a change while the previous one is being applied is applied too', async () => {
  const { access, nameAfterLook, write } = await withToken('one');
  await access.follow(({ tokens }) => {
    if ([...tokens.values()][0]?.name === 'second') write('third');
  });
  write('second');
  await expect.poll(nameAfterLook).toBe('third');
});

it('oidc needs its secret, and removing it from a running node does not open the port', async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const file = path.join(folder, 'web.yml');
  const secret = path.join(folder, 'secret');
  const open = () => WebAccess.open(file, { clock: new HandClock(0), logger: SILENT });
  await writeFile(
    file,
    'oidc: {issuer: http://127.0.0.1:1, client_id: a, client_secret_file: secret}',
  );
  await writeFile(secret, '\n');
  await expect(open()).rejects.toThrow('oidc.client_secret_file: the file is empty');
  await writeFile(secret, 'word\n');
  const access = await open();
  await writeFile(file, '');
  expect(await access.reload()).toEqual({
    ok: false,
    message: `${file}: removing all authentication requires a restart`,
  });
  expect(access.settings.oidc?.clientSecret).toBe('word');
});

it('a leftover entry in basic_auth_scopes causes a warning, and neither keeps a password nor stops a start', async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const file = path.join(folder, 'web.yml');
  const hash = '$2y$10$X0h1gDsPszWURQaxFh.zoubFi6DXncSjhoQNJgRrnGs7EsimhC7zG';
  const write = (...users: readonly string[]) =>
    writeFile(
      file,
      `basic_auth_users: {${users.map((user) => `${user}: ${hash}`).join(', ')}}
basic_auth_scopes: {noa: [read], noah: [read]}`,
    );
  const warnings: unknown[] = [];
  const logger = { ...SILENT, warn: (_: string, fields?: object) => void warnings.push(fields) };
  const open = () => WebAccess.open(file, { clock: new HandClock(0), logger });
  await write('root', 'noa', 'noah');
  const running = await open();

  await write('root', 'noah');
  expect(await running.reload()).toEqual({
    ok: true,
    warnings: [
      expect.stringContaining('there is no user "noa"'),
      expect.stringContaining('"root" has only the scopes'),
    ],
  });
  const restarted = await open();

  for (const { settings } of [running, restarted])
    expect([...settings.users.keys()]).toEqual(['root', 'noah']);
  const warning = expect.stringMatching(/there is no user "noa".*remove this entry/);
  expect(warnings.filter((each) => JSON.stringify(each).includes('no user'))).toEqual([
    { warning },
    { warning },
  ]);
});

it.each([
  ['basic_auth_scopes: {root: [admin]}', /"noa" has only the scopes read, push, silence/, true],
  ['', /"noa" has become an admin/, false],
])(
  'a reload to %j warns of the user whose scopes are no longer written',
  async (scopes, text, isRepeated) => {
    const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const file = path.join(folder, 'web.yml');
    const hash = '$2y$10$X0h1gDsPszWURQaxFh.zoubFi6DXncSjhoQNJgRrnGs7EsimhC7zG';
    const users = `basic_auth_users: {root: ${hash}, noa: ${hash}}\n`;
    await writeFile(file, `${users}basic_auth_scopes: {root: [admin], noa: [read]}`);
    const access = await WebAccess.open(file, { clock: new HandClock(0), logger: SILENT });

    await writeFile(file, users + scopes);

    const warned = { ok: true, warnings: [expect.stringMatching(text)] };
    expect(await access.reload()).toEqual(warned);
    expect(await access.reload()).toEqual(isRepeated ? warned : { ok: true });
  },
);
