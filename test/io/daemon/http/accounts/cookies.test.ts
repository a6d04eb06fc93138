/** Tests the names of an account's cookie. A browser lets no plain port replace a `Secure` cookie of the same name. */

import { expect, it } from 'vitest';
import { cookieOf, openSite, PASSWORD } from './site.ts';

const HTTPS = { 'x-forwarded-proto': 'https' };
const ANA = { name: 'ana', password: PASSWORD };

it.for([
  ['', /^__Host-tocsin_session_\w+=.*; Path=\/; .*Secure/],
  ['/ops', /^__Secure-tocsin_session_\w+=.*; Path=\/ops\/; .*Secure/],
] as const)('gives the cookie a name of its own over HTTPS below %j', async ([prefix, cookie]) => {
  const { join, send, status } = await openSite({}, { prefix });
  const plain = await join('ana');
  const answer = await send(HTTPS, 'POST sign-in', ANA);
  const secure = cookieOf(answer);
  expect(plain['cookie']).toMatch(/^tocsin_session_/);
  expect(answer.headers.get('set-cookie')).toMatch(cookie);
  expect([await status(plain, 'GET me'), await status(secure, 'GET me')]).toEqual([200, 200]);

  const signedOut = await send({ ...HTTPS, ...secure }, 'POST /logout');
  expect(signedOut.headers.getSetCookie()).toContainEqual(expect.stringMatching(cookie));
  expect([await status(plain, 'GET me'), await status(secure, 'GET me')]).toEqual([200, 401]);
});

it('signs out behind a proxy that does not say that it serves HTTPS', async () => {
  const { join, send, status } = await openSite();
  await join('ana');
  const secure = cookieOf(await send(HTTPS, 'POST sign-in', ANA));
  expect(await status(secure, 'POST /logout')).toBe(204);
});

it('keeps the old name until the upgrade is finalized, and reads it afterwards', async () => {
  const { join, node, send, status } = await openSite({}, {}, 12);
  await join('ana');
  const old = cookieOf(await send(HTTPS, 'POST sign-in', ANA));
  expect(old['cookie']).toMatch(/^tocsin_session_/);
  node.fold([{ kind: 'reducers', version: 13 }]);
  expect(await status({ ...HTTPS, ...old }, 'GET me')).toBe(200);
  expect(cookieOf(await send(HTTPS, 'POST sign-in', ANA))['cookie']).toMatch(/^__Host-/);
});
