/** Tests invitations, and who may make them. */

import { expect, it } from 'vitest';
import { keyHashOf } from '../../../../../src/io/base/lib/key-hash.ts';
import { DAY_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { basic, cookieOf, KEY, openSite, PASSWORD } from './site.ts';

it('lets a person choose a password once, and signs the person in as a responder', async () => {
  const { invite, ok, redeem, status } = await openSite();
  expect(await status({}, 'GET status')).toBe(401);
  const secret = await invite('ana');
  expect(await ok({}, 'POST invitations/check', { secret })).toMatchObject({
    person: 'ana',
    status: 'invited',
  });
  expect((await redeem(secret, '😀'.repeat(14))).status).toBe(400);
  expect(await ok(cookieOf(await redeem(secret)), 'GET access')).toEqual({
    actor: { kind: 'user', name: 'ana' },
    scopes: ['read', 'silence'],
    hasAccounts: true,
    role: 'responder',
    signedIn: { by: 'account', person: 'ana' },
  });
  expect((await redeem(secret)).status).toBe(410);
});

it('gives one of two simultaneous users of a link the account and a session', async () => {
  const { invite, node, redeem, status } = await openSite();
  const secret = await invite('ana');
  const answers = await Promise.all([0, 1].map((i) => redeem(secret, PASSWORD + i)));
  expect(new Set(answers.map((each) => each.status))).toEqual(new Set([200, 410]));
  expect(node.view().state.sessions.size).toBe(1);
  const winner = answers.findIndex((each) => each.status === 200);
  expect(await status(basic('ana', PASSWORD + winner), 'GET me')).toBe(200);
});

it('voids a link by a newer link, and after seven days', async () => {
  const { harness, invite, ok, redeem, status } = await openSite();
  const first = await invite('ana');
  const secret = await invite('ana');
  expect((await redeem(first)).status).toBe(410);
  harness.clock.advance(7 * DAY_MS - 1);
  expect(await status({}, 'POST invitations/check', { secret })).toBe(200);
  harness.clock.advance(1);
  expect((await redeem(secret)).status).toBe(410);
  expect(await ok(KEY, 'GET accounts')).toMatchObject([{ person: 'ana', status: 'expired' }]);
});

it('resets a password, keeps the role, and ends the other sessions', async () => {
  const { invite, join, ok, redeem, status } = await openSite();
  const old = await join('ana', 'editor');
  const secret = await invite('ana');
  expect([await status(old, 'GET me'), await status(basic('ana'), 'GET me')]).toEqual([200, 200]);
  const fresh = cookieOf(await redeem(secret, `${PASSWORD} 2`));
  expect(await ok(fresh, 'GET access')).toMatchObject({ role: 'editor' });
  expect([await status(old, 'GET me'), await status(basic('ana'), 'GET me')]).toEqual([401, 401]);
});

it.for([
  ['http://inner:9093', 'http://inner:9093/t/', 'Path=/t/; HttpOnly; SameSite=Lax'],
  ['https://public.example', 'https://public.example/x/', 'Path=/; HttpOnly; Secure; SameSite=Lax'],
] as const)('makes links and cookies for the origin %s', async ([origin, root, attributes]) => {
  const { ok, redeem } = await openSite(
    {},
    { prefix: '/t', externalUrl: 'https://public.example/x' },
  );
  const browser = { origin, 'sec-fetch-site': 'same-origin' };
  const { url = '' } = await ok({ ...KEY, ...browser }, 'POST people/ana/invitation');
  const [before, secret = ''] = url.split('#/invitation/');
  expect(before).toBe(root);
  expect((await redeem(secret, PASSWORD, { origin: 'https://other.example' })).status).toBe(403);
  expect((await redeem(secret, PASSWORD, browser)).headers.get('set-cookie')).toContain(attributes);
});

const MAKERS = [
  ['POST people/ana/invitation', {}],
  ['PUT people/ana/account', { role: 'admin' }],
  ['POST tokens', { name: 'new', scopes: ['push'] }],
] as const;

it('makes credentials through an open port only for the backup key', async () => {
  const { ok, send, status } = await openSite({ hasAccounts: false });
  for (const [request, body] of MAKERS) {
    const refused = await send({}, request, body);
    expect([refused.status, refused.headers.get('tocsin-backup-key-file')]).toEqual([
      403,
      '/var/lib/tocsin/backup.key',
    ]);
    expect(await status({ ...KEY, via: 'a proxy' }, request, body)).toBe(403);
    await ok(KEY, request, body);
  }
});

it('accepts no account, no stored token and no key on a port that only the file closes', async () => {
  const tokens = new Map([[keyHashOf('t'), { name: 't', scopes: ['read'] as const }]]);
  const { join, signIn, status, token } = await openSite({ hasAccounts: false, tokens });
  for (const client of [
    KEY,
    await join('ana'),
    basic('ana'),
    await token({ name: 'a', scopes: ['read'] }),
  ])
    expect(await status(client, 'GET status')).toBe(401);
  expect((await signIn('ana')).status).toBe(404);
});

it('makes no credentials for a stored token, a wrong key, or a key behind a proxy', async () => {
  const { status, token } = await openSite();
  const admin = await token({ name: 'script', scopes: ['admin'] });
  for (const [request, body] of MAKERS) {
    expect(await status(admin, request, body)).toBe(403);
    expect(await status({ 'tocsin-backup-key': 'e'.repeat(64) }, request, body)).toBe(401);
    expect(await status({ ...KEY, 'x-forwarded-for': '192.0.2.1' }, request, body)).toBe(401);
  }
});

it('names the mistake in a request, and commits nothing', async () => {
  const { node, send } = await openSite();
  const { index } = node.view();
  const refusal = async (name: string, body: object) =>
    (await send(KEY, `POST people/${name}/invitation`, body)).jsonOrDetail();
  expect(await refusal('ana', { role: 'boss' })).toBe(
    'role: write one of viewer, responder, editor, admin',
  );
  expect(await refusal('ana', { rol: 'viewer' })).toContain('only these keys: role');
  expect(await refusal('anna', {})).toBe('unknown person "anna"; people: ana, ben');
  expect(node.view().index).toBe(index);
});

it('creates a missing person, but not under a name with which somebody signs in', async () => {
  const { node, status } = await openSite();
  const create = (name: string) =>
    status(KEY, `POST people/${name}/invitation`, { createPerson: true });
  for (const name of ['Ben', 'ben@example.com', '%20']) expect(await create(name)).toBe(409);
  expect(await create('cem')).toBe(200);
  const created = node.view().state.config?.command.config.receivers.at(-1);
  expect(created).toMatchObject({ name: 'cem', shiftNoticeMs: 12 * 3_600_000 });
});

it('says that a link resets a password, and ends the sessions of single sign-on too', async () => {
  const { join, node, send } = await openSite();
  const user = { issuer: 'https://login.example', name: 'a', email: 'ana@example.com', groups: [] };
  node.fold([{ kind: 'signIn', id: 's', ...user, endsAt: 1 }]);
  await join('ana');
  expect(node.view().state.sessions.size).toBe(1);
  expect((await send(KEY, 'POST people/ana/invitation', { role: 'admin' })).text).toMatch(
    /has a password already.*from responder to admin/,
  );
});
