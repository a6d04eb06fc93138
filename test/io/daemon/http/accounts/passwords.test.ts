/** Tests signing in and out with an account, and changing its password. */

import { hashSync } from 'bcryptjs';
import { expect, it } from 'vitest';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { basic, cookieOf, openSite, PASSWORD } from './site.ts';

it('signs in by name or address, and signs out', async () => {
  const { join, ok, signIn, status } = await openSite();
  expect(await ok({}, 'GET /login/methods')).toMatchObject({ accounts: { needsAdmin: true } });
  await join('ana', 'admin');
  expect(await ok({}, 'GET /login/methods')).toMatchObject({ accounts: { needsAdmin: false } });
  for (const name of ['Ana ', 'Ana@example.com']) {
    const session = cookieOf(await signIn(name));
    expect(await ok(session, 'GET me')).toMatchObject({ name: 'ana', person: 'ana' });
    await ok({ ...session, ...basic('the-proxy') }, 'GET me');
    await ok(session, 'POST /logout');
    expect(await status(session, 'GET me')).toBe(401);
  }
});

it('answers alike for an unknown name and a wrong password, and cuts no password short', async () => {
  const { invite, redeem, signIn } = await openSite();
  const long = `${PASSWORD} ${'é'.repeat(100)}`;
  await redeem(await invite('ana'), `${long}a`);
  const wrong = await signIn('ana', `${long}b`);
  const unknown = await signIn('nobody', long);
  expect([wrong.status, wrong.text]).toEqual([401, unknown.text]);
  expect(unknown.status).toBe(401);
  expect((await signIn('ana', `${long.normalize('NFD')}a`)).status).toBe(200);
});

it('changes a password only for the old password, and ends other sessions and links', async () => {
  const { invite, join, redeem, send, signIn, status } = await openSite();
  const first = await join('ana', 'viewer');
  const second = cookieOf(await signIn('ana'));
  const secret = await invite('ana');
  const password = `${PASSWORD} 2`;
  expect(await status(first, 'PUT me/password', { oldPassword: 'wrong', password })).toBe(403);
  const fresh = cookieOf(await send(first, 'PUT me/password', { oldPassword: PASSWORD, password }));
  const clients = [first, second, basic('ana'), fresh, basic('ana', password)];
  expect(await Promise.all(clients.map((each) => status(each, 'GET me')))).toEqual([
    401, 401, 401, 200, 200,
  ]);
  expect((await redeem(secret)).status).toBe(410);
});

it('gives a role only to the password of the account, beside a namesake in the file', async () => {
  const users = new Map([['ana', { hash: hashSync('old', 4), scopes: ['read'] as const }]]);
  const { join, ok, status } = await openSite({ users });
  await join('ana', 'admin');
  expect(await ok(basic('ana', 'old'), 'GET me')).toMatchObject({ scopes: ['read'] });
  expect(await status(basic('ana'), 'GET accounts')).toBe(200);
});

it('tells a limited address nothing about a password, and still accepts its sessions and links', async () => {
  const { invite, join, redeem, signIn, status } = await openSite();
  const session = await join('ana');
  expect((await signIn('ana')).status).toBe(200);
  for (let i = 0; i < HTTP_LIMITS.failuresAtOnce; i++)
    await status({ authorization: `Bearer ${i}` }, 'GET me');
  expect([(await signIn('ana')).status, await status(basic('ana'), 'GET me')]).toEqual([429, 429]);
  expect((await redeem(await invite('ben'))).status).toBe(200);
  expect(
    await status(session, 'PUT me/password', { oldPassword: PASSWORD, password: PASSWORD }),
  ).toBe(200);
});

it('redeems a link while guesses from many addresses fill the queue', async () => {
  const { invite, redeem, send } = await openSite(
    {},
    { trustedProxies: [{ address: '127.0.0.1', prefix: 32 }] },
  );
  const secret = await invite('ana');
  const statuses: number[] = [];
  for (let i = 0; i < 2 * HTTP_LIMITS.passwordChecks; i++) {
    send({ 'x-forwarded-for': `192.0.2.${i}` }, 'POST sign-in', {
      name: 'ana',
      password: `${i}`,
    }).then(
      ({ status }) => statuses.push(status),
      () => undefined,
    );
  }
  await expect.poll(() => statuses, { timeout: 20_000 }).toContain(503);
  expect((await redeem(secret)).status).toBe(200);
  expect(statuses.filter((each) => each === 401).length).toBeLessThan(HTTP_LIMITS.passwordChecks);
});

it('quotes no part of a malformed body', async () => {
  const { harness } = await openSite();
  const answer = await harness.post('/tocsin/v1/sign-in', `{"password": ${PASSWORD}}`);
  expect([answer.status, answer.jsonOrDetail()]).toEqual([400, 'the body is not JSON']);
});

it('changes the password of one account in one request at a time', async () => {
  const { join, status } = await openSite();
  const ana = await join('ana');
  const body = { oldPassword: PASSWORD, password: PASSWORD };
  const statuses = await Promise.all([1, 2, 3].map(() => status(ana, 'PUT me/password', body)));
  expect(statuses.toSorted((a, b) => a - b)).toEqual([200, 409, 409]);
});
