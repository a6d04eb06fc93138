/** Tests that names which read the same are one name, at an invitation and at a sign-in. */

import { expect, it } from 'vitest';
import { HOOK } from '../teams/company.ts';
import { basic, KEY, openSite } from './site.ts';

const COMPOSED = 'Zo\u00EB';
const DECOMPOSED = 'Zoe\u0308';

async function openWith(...names: readonly string[]) {
  const site = await openSite();
  for (const name of names) await site.ok(KEY, `PUT definitions/people/${name}`, HOOK);
  return site;
}

it.for([
  [COMPOSED, DECOMPOSED],
  [DECOMPOSED, COMPOSED],
] as const)('invites the person %s under the other encoding of her name', async ([name, typed]) => {
  const { ok } = await openWith(name);
  expect(await ok(KEY, `POST people/${typed}/invitation`, { createPerson: true })).toMatchObject({
    isNewPerson: false,
  });
  await ok(KEY, `PUT people/${typed}/account`, { role: 'editor' });
  expect(await ok(KEY, 'GET accounts')).toMatchObject([{ person: name, role: 'editor' }]);
});

it.for(['ZOË', 'zoe\u0308', 'Ｚｏë', 'Zo\u200Bë'])(
  'creates no person %s beside the person who signs in with that name',
  async (typed) => {
    const { status } = await openWith(COMPOSED);
    expect(await status(KEY, `POST people/${typed}/invitation`, { createPerson: true })).toBe(409);
  },
);

it.for([
  ['Ömer', 'ömer'],
  ['Ömer', 'O\u0308mer '],
  ['İpek', 'ipek'],
  ['Strauß', 'STRAUSS'],
  ['Ольга', 'ольга'],
  ['Νίκος', 'ΝΊΚΟΣ'],
] as const)('signs %s in as %s', async ([name, typed]) => {
  const { join, ok, signIn } = await openWith(name);
  await join(name);
  expect((await signIn(typed)).json()).toMatchObject({ person: name });
  expect(await ok(basic(typed), 'GET me')).toMatchObject({ person: name });
});

it('needs the exact name if two accounts read the same, and keeps other letters apart', async () => {
  const { join, signIn } = await openWith('Ömer', 'ömer', 'Omer');
  for (const name of ['Ömer', 'ömer', 'Omer']) await join(name);
  expect((await signIn('ömer')).json()).toMatchObject({ person: 'ömer' });
  expect((await signIn('omer')).json()).toMatchObject({ person: 'Omer' });
  expect((await signIn('ÖMER')).status).toBe(401);
});
