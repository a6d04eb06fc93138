/** Tests what happens to accounts and tokens when roles change, people go, or the leader is lost. */

import { expect, it } from 'vitest';
import { setRole } from '../../../../support/accounts.ts';
import { withSentences } from '../../../../support/warnings.ts';
import { NOON } from '../harness.ts';
import { HOOK } from '../teams/company.ts';
import { basic, KEY, openSite } from './site.ts';

const ALERTS = [{ labels: { alertname: 'Down' } }];

it('reads the role at each request, and warns when the last admin goes', async () => {
  const { join, ok, send } = await openSite();
  const ana = await join('ana', 'admin');
  expect(await ok(ana, 'PUT people/ana/account', { role: 'viewer' })).toMatchObject({
    warningParts: withSentences([expect.stringContaining('no admin can sign in')]),
  });
  expect((await send(ana, 'POST acks', {})).text).toContain('ask an admin for the role responder');
});

it.for([
  ['POST people/ana/leave', { successor: 'ben' }],
  ['DELETE definitions/people/ana', undefined],
  ['DELETE people/ana/account', undefined],
] as const)('%s ends all credentials of the person, but no token', async ([request, body]) => {
  const { invite, join, node, ok, redeem, status, token } = await openSite();
  const ana = await join('ana', 'admin');
  const prometheus = await token({ name: 'prometheus', scopes: ['push'] }, basic('ana'));
  const secret = await invite('ana');
  const { url = '' } = await ok(ana, 'POST people/ben/invitation', { role: 'admin' });
  const answer = JSON.stringify(await ok(KEY, request, body));
  expect(answer).toMatch(/keep working: .{2}prometheus/);
  expect(answer).toMatch(/unused invitations for .{2}ben/);
  expect((await redeem(url.slice(-40))).status).toBe(410);
  expect(await ok(KEY, 'GET accounts')).toMatchObject([{ person: 'ben', status: 'expired' }]);
  expect(node.view().state.sessions.size).toBe(0);
  await ok(KEY, 'PUT definitions/people/ana', HOOK);
  expect([await status(ana, 'GET me'), await status(basic('ana'), 'GET me')]).toEqual([401, 401]);
  expect((await redeem(secret)).status).toBe(410);
  expect(await ok(KEY, 'POST people/ana/invitation')).toMatchObject({ role: 'responder' });
  await ok(prometheus, 'POST /api/v2/alerts', ALERTS);
});

it("follows the API's rename of a person and of a team", async () => {
  const { join, ok, token } = await openSite();
  const ana = await join('ana', 'admin');
  await ok(ana, 'PUT definitions/teams/data', {});
  const script = await token({ name: 'script', scopes: ['define'], teams: ['data'] }, ana);
  await ok(ana, 'POST people/ben/invitation');
  await ok(ana, 'POST definitions/people/ana/rename', { name: 'anna' });
  await ok(basic('anna'), 'POST definitions/teams/data/rename', { name: 'lake' });
  expect(await ok(ana, 'GET me')).toMatchObject({ name: 'anna', person: 'anna' });
  expect(await ok(script, 'GET me')).toMatchObject({ teams: ['lake'] });
  expect(await ok(KEY, 'POST people/anna/leave', { successor: 'ben' })).toMatchObject({
    warningParts: expect.arrayContaining(
      withSentences([expect.stringContaining('invitations for "ben"')]),
    ),
    tokens: ['script'],
    ended: { accounts: 1, sessions: 1 },
  });
});

it('keeps an account through a reload, but not through a rename that the reload guesses', async () => {
  const { join, ok, reload, status } = await openSite();
  const fileWith = (name: string) => reload(`people: [${JSON.stringify({ name, ...HOOK })}]`);
  fileWith('cem');
  const cem = await join('cem');
  fileWith('cem');
  await ok(cem, 'GET me');
  fileWith('dia');
  expect(await status(cem, 'GET me')).toBe(401);
  expect(await ok(KEY, 'GET accounts')).toEqual([]);
});

it('ends a token by revocation and by expiry, also if its name is used again', async () => {
  const { harness, ok, status, token } = await openSite();
  const wanted = { name: 'ci', scopes: ['read'] };
  const first = await token(wanted);
  expect(await status(KEY, 'POST tokens', wanted)).toBe(409);
  await ok(KEY, 'DELETE tokens/ci');
  const second = await token({ ...wanted, expiresAt: new Date(NOON + 1_000).toISOString() });
  expect([await status(first, 'GET me'), await status(second, 'GET me')]).toEqual([401, 200]);
  harness.clock.advance(1_000);
  expect(await status(second, 'GET me')).toBe(401);
  expect(await ok(KEY, 'GET tokens')).toMatchObject([
    { name: 'ci', isExpired: true, lastUsedAt: '2024-03-05T12:00:01.000Z' },
  ]);
});

it.for([
  { name: '..' },
  { scopes: [] },
  { scopes: ['all'] },
  { teams: ['none'] },
  { expiresAt: '2001-01-01T00:00:00Z' },
])('refuses a token with %j', async (wrong) => {
  const { send } = await openSite();
  const answer = await send(KEY, 'POST tokens', { name: 'ci', scopes: ['read'], ...wrong });
  expect(`${answer.status} ${String(answer.jsonOrDetail())}`).toContain(
    `400 ${Object.keys(wrong)[0]}`,
  );
});

it('checks known credentials without a leader, and calls no credential wrong then', async () => {
  const { join, node, status, token } = await openSite();
  const known = [
    await join('ana', 'admin'),
    basic('ana'),
    await token({ name: 'a', scopes: ['admin'] }),
  ];
  node.isReady = false;
  for (const client of known)
    expect([await status(client, 'GET status'), await status(client, 'POST /-/reload')]).toEqual([
      200, 503,
    ]);
  for (const client of [basic('ben'), { authorization: 'Bearer new' }])
    expect(await status(client, 'POST /api/v2/alerts', ALERTS)).toBe(503);
  expect(await status({}, 'GET status')).toBe(401);
});

it('catches up before a change, but not before input', async () => {
  const { node, status, token } = await openSite();
  const script = await token({ name: 'a', scopes: ['admin'] });
  node.linearizableRead = () => {
    node.fold([{ kind: 'revokeToken', name: 'a' }]);
    return Promise.resolve(null);
  };
  const before = node.batches.length;
  expect(await status(script, 'POST /api/v2/alerts', ALERTS)).toBe(200);
  expect(node.batches.slice(before)).toMatchObject([{ commands: [{ kind: 'alerts' }] }]);
  expect(await status(script, 'DELETE definitions/people/ben')).toBe(401);
});

it('warns of a token that expires, and of a lost flag', async () => {
  const closed = await openSite();
  const open = await openSite({ hasAccounts: false });
  await closed.token({ name: 'later', scopes: ['push'], expiresAt: '2024-04-01T00:00:00Z' });
  await closed.token({ name: 'soon', scopes: ['push'], expiresAt: '2024-03-12T00:00:00Z' });
  expect(await open.ok({}, 'GET status')).not.toHaveProperty('accessWarnings');
  await open.join('ana', 'admin');
  for (const [site, text] of [
    [closed, '"soon" expires'],
    [open, 'lets everybody in'],
  ] as const)
    expect(await site.ok(KEY, 'GET status')).toMatchObject({
      accessWarnings: [expect.stringContaining(text)],
    });
});

it('says that the ntfy topic outlives a session and an account', async () => {
  const { join, ok, send } = await openSite();
  await ok(KEY, 'PUT definitions/people/ana', { ntfy_configs: [{ topic: 'anas' }] });
  await join('ana');
  for (const request of ['DELETE sessions/ana', 'DELETE people/ana/account'])
    expect((await send(KEY, request)).text).toContain('give the person a new topic');
});

it("ends the sessions of an account by its person's e-mail address", async () => {
  const { join, ok, send } = await openSite();
  const ana = await join('ana');
  const ben = await join('ben');
  expect(await ok(KEY, 'DELETE sessions/Ana@example.com')).toMatchObject({ ended: 1 });
  expect((await send(ana, 'GET acks')).status).toBe(401);
  expect((await send(ben, 'GET acks')).status).toBe(200);
});

it.for(['PUT people/ana/account', 'POST people/ana/invitation'])(
  'ends the links of an admin whom %s makes a viewer, and says so',
  async (request) => {
    const { join, ok, redeem } = await openSite();
    const ana = await join('ana', 'admin');
    const { url = '' } = await ok(ana, 'POST people/ben/invitation', { role: 'admin' });
    expect(await ok(KEY, request, { role: 'viewer' })).toMatchObject({
      warningParts: expect.arrayContaining(
        withSentences([expect.stringContaining('invitations for "ben" end')]),
      ),
    });
    expect((await redeem(url.split('/').at(-1) ?? '')).status).toBe(410);
  },
);

it('shows no link to an admin who is demoted while her invitation is on its way', async () => {
  const { join, node, send } = await openSite();
  const ana = await join('ana', 'admin');
  const propose = node.propose.bind(node);
  node.propose = (commands) => propose([setRole('ana', 'viewer'), ...commands]);
  expect((await send(ana, 'POST people/ben/invitation', { role: 'admin' })).status).toBe(403);
});
