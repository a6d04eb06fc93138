/** Tests that a token is the same credential in both forms of the header `Authorization`. */

import { hashSync } from 'bcryptjs';
import { expect, it } from 'vitest';
import { keyHashOf } from '../../../../../src/io/base/lib/key-hash.ts';
import { basic, KEY, openSite } from './site.ts';

const ALERTS = [{ labels: { alertname: 'Down' } }];
const TOKEN_OF_FILE = 'a-token-of-the-web-configuration';
const tokens = new Map([[keyHashOf(TOKEN_OF_FILE), { name: 'ci', scopes: ['read'] as const }]]);

it("takes a token as the password of any user name, with exactly the token's rights", async () => {
  const { join, ok, status } = await openSite();
  await join('ana', 'admin');
  const { token = '' } = await ok(KEY, 'POST tokens', { name: 'grafana', scopes: ['push'] });
  const clients = [basic('grafana', token), basic('', token), basic('ana', token)];
  for (const client of clients) {
    expect(await status(client, 'POST /api/v2/alerts', ALERTS)).toBe(200);
    expect(await ok(client, 'GET me')).toMatchObject({ name: 'grafana', person: null });
    expect(await status(client, 'GET /api/v2/alerts')).toBe(403);
  }
  await ok(KEY, 'DELETE tokens/grafana');
  for (const client of clients)
    expect(await status(client, 'POST /api/v2/alerts', ALERTS)).toBe(401);
});

it('makes no credentials for a token of the API that comes as a password', async () => {
  const { ok, status } = await openSite();
  const { token } = await ok(KEY, 'POST tokens', { name: 'script', scopes: ['admin'] });
  expect(await status(basic('script', token), 'POST people/ana/invitation')).toBe(403);
});

it('takes a token of the web configuration as a password, also under the name of a user', async () => {
  const users = new Map([['ana', { hash: hashSync('old', 4), scopes: ['admin'] as const }]]);
  const { ok } = await openSite({ hasAccounts: false, tokens, users });
  for (const name of ['anybody', 'ana'])
    expect(await ok(basic(name, TOKEN_OF_FILE), 'GET me')).toMatchObject({ name: 'ci' });
});

it('keeps the rights of a user of the file whose password is also a token', async () => {
  const hash = hashSync(TOKEN_OF_FILE, 4);
  const users = new Map([['ana', { hash, scopes: ['push'] as const }]]);
  const { status } = await openSite({ hasAccounts: false, tokens, users });
  expect(await status(basic('ana', TOKEN_OF_FILE), 'POST /api/v2/alerts', ALERTS)).toBe(200);
});

it('asks a sender for a password, because some senders show theirs only then', async () => {
  const { harness, ok, send } = await openSite();
  const { token } = await ok(KEY, 'POST tokens', { name: 'wget', scopes: ['push'] });
  const refused = await send({}, 'POST /api/v2/alerts', ALERTS);
  expect(refused.headers.get('www-authenticate')).toContain('Basic realm="tocsin"');
  await ok(basic('wget', token), 'POST /api/v2/alerts', ALERTS);
  // The next run begins without the password again, and that is no trouble.
  harness.clock.advance(10_000);
  await send({}, 'POST /api/v2/alerts', ALERTS);
  await ok(basic('wget', token), 'POST /api/v2/alerts', ALERTS);
  harness.clock.advance(10_000);
  expect(await ok(KEY, 'GET status')).not.toHaveProperty('troubles');
});
