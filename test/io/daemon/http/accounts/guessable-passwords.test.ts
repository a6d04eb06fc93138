/** Tests which new passwords are refused because anybody would try them first. */

import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { isGuessable } from '../../../../../src/io/daemon/http/accounts/guessable-password.ts';
import { get } from '../../../../../src/projections/fold/state/store/table.ts';
import { password } from '../../../../support/accounts.ts';
import { openSite, PASSWORD } from './site.ts';

const OWN_NAMES = ['Margarethe Lindqvist', 'margarethe@example.com'];

it.for([
  'passwordpassword',
  ' '.repeat(15),
  'aaaaaaaaaaaaaaa',
  '123456789012345',
  '987654321987654321',
  '111222333444555',
  'abcdefghijklmnop',
  'qwertyuiopasdfgh',
  '1q2w3e4r5t6y7u8i',
  '1qaz2wsx3edc4rfv',
  'Password1234567!',
  'P@ssw0rd P@ssw0rd 1',
  'administrator123',
  'tocsin-admin-2027',
  'sunshine sunshine',
  'Summer2026!Summer2026!',
  'correct horse battery staple',
  'Margarethe Lindqvist 1',
  'margarethe@example.com',
])('takes %j for guessable', (typed) => {
  expect(isGuessable(typed, OWN_NAMES)).toBe(true);
});

it.for([
  'four words are enough',
  'my password is a long walk',
  'margarethe feeds nine geese',
  'съешь ещё этих булок',
  '今日は良い天気なので公園を散歩した',
  '804 719 265 380 917',
])('accepts %j', (typed) => {
  expect(isGuessable(typed, OWN_NAMES)).toBe(false);
});

it("accepts a password manager's passwords", () => {
  const generated = Array.from({ length: 2_000 }, (_, i) =>
    createHash('sha256')
      .update(String(i))
      .digest(i % 2 === 0 ? 'base64' : 'hex')
      .slice(0, 15),
  );
  expect(generated.filter((each) => isGuessable(each, OWN_NAMES))).toEqual([]);
});

it('refuses a guessable password at a link and at a change, and keeps the link', async () => {
  const { invite, redeem, send, signIn } = await openSite();
  const secret = await invite('ana', 'admin');
  for (const typed of ['passwordpassword', 'ana@example.com'])
    expect(await redeem(secret, typed)).toMatchObject({
      status: 400,
      text: expect.stringContaining('too easy to guess'),
    });
  const cookie = (await redeem(secret)).headers.getSetCookie()[0]?.split(';')[0] ?? '';
  const change = { oldPassword: PASSWORD, password: ' '.repeat(15) };
  expect((await send({ cookie }, 'PUT me/password', change)).status).toBe(400);
  expect((await signIn('ana')).status).toBe(200);
});

it('still accepts a guessable password that an earlier release has stored', async () => {
  const { invite, node, signIn } = await openSite();
  await invite('ana');
  const link = get(node.view().state.accounts, 'ana')?.invitation?.id ?? '';
  // The hash, in the form of release 0.6.0, of "passwordpassword".
  const hash = '$2b$10$gG7GKP5nKacs0Tm51V.F2eiguZgwQm7aQr/r7TaoxZyhVHPLph2Wa';
  node.fold([{ ...password('ana', link, 'old'), hash }]);
  expect((await signIn('ana', 'passwordpassword')).status).toBe(200);
});
