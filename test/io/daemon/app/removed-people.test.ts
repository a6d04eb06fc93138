/** Whoever removes a person or a team hears what that does to accounts and tokens. */

import { expect, it } from 'vitest';
import { account, token } from '../../../support/accounts.ts';
import { openHarness } from '../http/harness.ts';

/** Opens a server on which `ana` is the only admin, and has made a token of the team `db`. */
async function open() {
  const harness = await openHarness();
  const send = async (method: string, path: string, body?: object) =>
    (await harness.request(`/tocsin/v1/${path}`, { method, body: JSON.stringify(body) })).json();
  await send('PUT', 'definitions/people/ana', {});
  await send('PUT', 'definitions/people/ben', {
    webhook_configs: [{ url: 'http://127.0.0.1:1/' }],
  });
  await send('PUT', 'definitions/teams/db', { people: ['ben'] });
  harness.node.fold([
    ...account('ana', 'a', 'admin'),
    { ...token('ci'), maker: 'ana', teams: ['db'] },
  ]);
  return send;
}

it.each([
  [
    'DELETE',
    'definitions/people/ana',
    undefined,
    ['account of "ana" has ended', 'no admin', '"ci"'],
  ],
  ['POST', 'people/ana/leave', { successor: 'ben', dryRun: true }, ['last admin', '"ci"']],
  ['POST', 'definitions/people/ana/rename', { name: 'anna' }, []],
  ['DELETE', 'definitions/teams/db', undefined, ['still list it: "ci"']],
  ['POST', 'definitions/teams/db/rename', { name: 'data' }, []],
])('%s %s', async (method, path, body, texts) => {
  const send = await open();

  const warningParts = texts.map((text) =>
    expect.objectContaining({ detail: expect.stringContaining(text) }),
  );

  expect(await send(method, path, body)).toEqual(
    texts.length === 0 ? { ok: true } : expect.objectContaining({ warningParts }),
  );
});
