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

it('reads a cookie without a prefix, which release 0.6.0 has set over HTTPS too', async () => {
  const { join, send, status } = await openSite();
  await join('ana');
  const { cookie = '' } = cookieOf(await send(HTTPS, 'POST sign-in', ANA));
  expect(cookie).toMatch(/^__Host-tocsin_session_/);
  const old = { cookie: cookie.replace('__Host-', '') };
  expect(await status({ ...HTTPS, ...old }, 'GET me')).toBe(200);
});
