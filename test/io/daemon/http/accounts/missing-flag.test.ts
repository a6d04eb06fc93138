/** Tests a member that has no login configured, in a cluster that has run with `--accounts`. */

import { hashSync } from 'bcryptjs';
import { expect, it } from 'vitest';
import { account, memberWithAccounts } from '../../../../support/accounts.ts';
import { withSentences } from '../../../../support/warnings.ts';
import { HOOK } from '../teams/company.ts';
import { basic, cookieOf, KEY, openSite } from './site.ts';

const ALERTS = [{ labels: { alertname: 'Down' } }];

async function openWithoutFlag() {
  const site = await openSite({ hasAccounts: false });
  const ana = await site.join('ana', 'admin');
  site.node.fold([memberWithAccounts()]);
  return { ...site, ana };
}

it('keeps the port open until the cluster has run with the flag, and has an account', async () => {
  const unflagged = await openSite({ hasAccounts: false });
  const empty = await openSite({ hasAccounts: false });
  await unflagged.join('ana', 'admin');
  empty.node.fold([memberWithAccounts()]);
  for (const { status } of [unflagged, empty]) expect(await status({}, 'GET acks')).toBe(200);
});

it('refuses anonymous clients, and accepts sessions, passwords, tokens and local commands', async () => {
  const { ana, ok, signIn, status, token } = await openWithoutFlag();
  expect(await status({}, 'PUT definitions/people/ana', HOOK)).toBe(401);
  for (const request of ['GET acks', 'GET status', 'GET /metrics', 'GET /api/v2/alerts'])
    expect(await status({}, request)).toBe(401);
  const reader = await token({ name: 'reader', scopes: ['read'] });
  for (const client of [ana, cookieOf(await signIn('ana')), basic('ana'), reader, KEY])
    expect(await status(client, 'GET acks')).toBe(200);
  expect(await ok(KEY, 'GET status')).not.toHaveProperty('accessWarnings');
});

it('still takes input from any program, but not from a web page', async () => {
  const { ok, status, token } = await openWithoutFlag();
  await ok(KEY, 'PUT definitions/heartbeats/backup', { interval: '1h', grace: '5m' });
  const prometheus = await token({ name: 'prometheus', scopes: ['push'] });
  for (const sender of [{}, { authorization: 'Bearer of-a-lost-file' }, basic('x'), prometheus]) {
    expect(await status(sender, 'POST /api/v2/alerts', ALERTS)).toBe(200);
    expect(await status(sender, 'GET /ping/backup')).toBe(200);
  }
  // An admin who replaces tokens must see that this token is in use.
  expect(await ok(KEY, 'GET tokens')).toMatchObject([{ lastUsedAt: expect.any(String) }]);
  expect(await status({ origin: 'http://other.test' }, 'POST /api/v2/alerts', ALERTS)).toBe(401);
});

it('leaves a member alone that has a login of its own', async () => {
  const users = new Map([['ops', { hash: hashSync('old', 4), scopes: ['admin'] as const }]]);
  const { node, status } = await openSite({ hasAccounts: false, users });
  node.fold([...account('ana', 'p1', 'admin'), memberWithAccounts()]);
  expect(await status({}, 'POST /api/v2/alerts', ALERTS)).toBe(401);
  expect(await status(basic('ops', 'old'), 'GET acks')).toBe(200);
});

it('makes no anonymous change if it learns of the accounts only while it catches up', async () => {
  const { node, status } = await openSite({ hasAccounts: false });
  node.linearizableRead = () => {
    node.fold([...account('ana', 'p1', 'admin'), memberWithAccounts()]);
    return Promise.resolve(null);
  };
  expect(await status({}, 'PUT definitions/people/stranger', HOOK)).toBe(503);
  expect(await status({}, 'PUT definitions/people/stranger', HOOK)).toBe(401);
});

it("stays closed after the last admin's account has ended, while another account or a token is left", async () => {
  const { join, ok, status, token } = await openWithoutFlag();
  await join('ben', 'editor');
  await token({ name: 'prometheus', scopes: ['push'] });
  for (const request of ['DELETE people/ana/account', 'DELETE people/ben/account']) {
    await ok(KEY, request);
    expect(await status({}, 'GET acks')).toBe(401);
  }
  await ok(KEY, 'DELETE tokens/prometheus');
  expect(await status({}, 'GET acks')).toBe(200);
});

it('opens the port again when the last account ends, and says so', async () => {
  const { ok, status } = await openWithoutFlag();
  expect(await ok(KEY, 'DELETE people/ana/account')).toMatchObject({
    warningParts: expect.arrayContaining(
      withSentences([expect.stringContaining('lets everybody in')]),
    ),
  });
  expect(await status({}, 'GET acks')).toBe(200);
});
