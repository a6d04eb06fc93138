/** A user of `basic_auth_users` acts as the person who has that user as `login`. */

import { createHash } from 'node:crypto';
import { hashSync } from 'bcryptjs';
import { expect, it } from 'vitest';
import { OPEN } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { receiver } from '../../../../support/scenario-config.ts';
import { PEOPLE, rotation } from '../../../../support/schedules.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { NOON, openHarness } from '../harness.ts';

const HASH = hashSync('secret', 4);
const CHANNEL = { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] };

const MODEL = {
  receivers: [receiver('team'), ...PEOPLE.filter(({ name }) => name === 'cy')],
  schedules: [{ name: 'week', zone: 'UTC', rotations: [{ ...rotation(), people: ['cy'] }] }],
};

function passwordOf(user: string): string {
  return `Basic ${btoa(`${user}:secret`)}`;
}

/** Opens a server with the users `root`, `a.silva` and `shared`, and a token that is also named `a.silva`. */
async function open() {
  const scopes = ['read', 'silence'] as const;
  const users = new Map([
    ['root', { hash: HASH, scopes: ['admin'] as const, hasDefaultScopes: true }],
    ...['a.silva', 'shared', 'Gus@example.com'].map(
      (name) => [name, { hash: HASH, scopes }] as const,
    ),
  ] as const);
  const digest = createHash('sha256').update('token').digest('hex');
  const tokens = new Map([[digest, { name: 'a.silva', scopes }]]);
  const harness = await openHarness({ web: { ...OPEN, users, tokens } }, MODEL);
  const send = (authorization: string, method: string, path: string, body?: object) =>
    harness.request(`/tocsin/v1${path}`, {
      method,
      headers: { authorization },
      body: JSON.stringify(body),
    });
  const putPerson = (name: string, login: string) =>
    send(passwordOf('root'), 'PUT', `/definitions/people/${name}`, { ...CHANNEL, login });
  return { harness, send, putPerson };
}

it('is the person of a password, and never of a token with the same name', async () => {
  const { putPerson, send } = await open();
  await putPerson('ana', 'a.silva');

  const accessOf = async (authorization: string) =>
    (await send(authorization, 'GET', '/access')).json();

  expect(await accessOf(passwordOf('a.silva'))).toMatchObject({
    signedIn: { by: 'password', person: 'ana' },
  });
  expect(await accessOf(passwordOf('shared'))).not.toHaveProperty('signedIn');
  expect(await accessOf('Bearer token')).not.toHaveProperty('signedIn');
});

it('makes the person the author, while other passwords keep the author that they send', async () => {
  const { putPerson, send } = await open();
  await putPerson('ana', 'a.silva');

  for (const user of ['a.silva', 'shared'])
    await send(passwordOf(user), 'POST', '/pages', { to: 'ana', summary: user, author: 'mona' });

  const { text } = await send(passwordOf('root'), 'GET', '/pages');
  expect(text.match(/"author":"\w+"/g)?.toSorted()).toEqual(['"author":"ana"', '"author":"mona"']);
});

it('a silence and an override keep their author, beside the user', async () => {
  const { harness, send } = await open();
  const authorization = passwordOf('a.silva');
  const [startsAt, endsAt] = [NOON, NOON + 60_000].map((at) => new Date(at).toISOString());
  const matchers = [{ name: 'a', value: 'b', isRegex: false }];
  const body = JSON.stringify({ matchers, startsAt, endsAt, createdBy: 'mona', comment: 'why' });

  await harness.request('/api/v2/silences', { method: 'POST', headers: { authorization }, body });
  await send(authorization, 'POST', '/schedules/week/overrides', {
    person: 'cy',
    endsAt,
    author: 'mona',
  });

  const beside = '"user":"a.silva",';
  expect((await send(authorization, 'GET', '/silences')).text).toContain(
    `"createdBy":"mona",${beside}"endsAt"`,
  );
  expect((await send(authorization, 'GET', '/on-call')).text).toContain(
    `"author":"mona",${beside}"comment"`,
  );
});

it.each([
  ['shared', { shared: {} }, 'shared'],
  ['Gus@example.com', { gus: { email: 'gus@example.com' } }, 'gus'],
  ['shared', { shared: {}, ana: { login: 'shared' } }, 'ana'],
  ['shared', { shared: { login: 'a.silva' } }, null],
  ['Gus@example.com', { 'Gus@example.com': {}, gus: { email: 'gus@example.com' } }, null],
])('the user %s among the people %j has the channels of %s', async (user, people, person) => {
  const { send } = await open();
  for (const [name, keys] of Object.entries(people))
    await send(passwordOf('root'), 'PUT', `/definitions/people/${name}`, { ...CHANNEL, ...keys });

  expect((await send(passwordOf(user), 'GET', '/me')).json()).toMatchObject({ person });
  expect((await send(passwordOf(user), 'POST', '/me/channels/test', {})).status).toBe(
    person === null ? 403 : 200,
  );
});

it('a user who only has the name of a person gains no team, and keeps the author that a script sends', async () => {
  const { send } = await open();
  await send(passwordOf('root'), 'PUT', '/definitions/people/a.silva', CHANNEL);
  await send(passwordOf('root'), 'PUT', '/definitions/teams/db', { people: ['a.silva'] });
  const own = passwordOf('a.silva');

  await send(own, 'POST', '/pages', { to: 'cy', summary: 'help', author: 'mona' });

  expect((await send(own, 'GET', '/pages')).text).toContain('"author":"mona"');
  expect((await send(own, 'GET', '/access')).json()).toMatchObject({
    matchedPerson: 'a.silva',
    teams: [],
  });
  expect((await send('Bearer token', 'GET', '/me')).json()).toMatchObject({ person: null });
});

it('refuses a login that another person has', async () => {
  const { putPerson } = await open();
  await putPerson('ana', 'a.silva');

  const answer = await putPerson('ben', 'a.silva');

  expect([answer.status, answer.text]).toEqual([400, expect.stringContaining('the same login')]);
});

it.each([
  ['root', [expect.stringContaining('the user "root" is an admin')]],
  ['a.sliva', [expect.stringContaining('has no user "a.sliva"')]],
  ['a.silva', []],
])('%s gets the warnings %j', async (login, warnings) => {
  const { putPerson } = await open();

  const answer = (await putPerson('ana', login)).json();

  expect(warningsIn(answer)).toEqual(warnings);
});
