/** Asks every route with each role, and with each credential that has ended. No answer may show a secret or its hash. */

import { expect, it } from 'vitest';
import { ROUTES } from '../../../../../src/io/daemon/http/route-table.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { basic, KEY, openSite, PASSWORD, type Client } from './site.ts';

type Site = Awaited<ReturnType<typeof openSite>>;

const READ = ['any', 'page', 'read'];

const leaver =
  (clientOf: (session: Client) => Client) =>
  async ({ join, ok }: Site) => {
    const client = clientOf(await join('ana', 'admin'));
    await ok(client, 'POST people/ana/leave', { successor: 'ben' });
    return client;
  };

const CLIENTS: Record<
  string,
  readonly [scopes: string[] | null, make: (site: Site) => Promise<Client>]
> = {
  viewer: [READ, ({ join }) => join('ana', 'viewer')],
  responder: [[...READ, 'silence'], ({ join }) => join('ana')],
  editor: [[...READ, 'silence', 'define'], ({ join }) => join('ana', 'editor')],
  admin: [
    [...READ, 'silence', 'define', 'push', 'what-if', 'admin'],
    ({ join }) => join('ana', 'admin'),
  ],
  'a token for pushes': [['any', 'push'], ({ token }) => token({ name: 'a', scopes: ['push'] })],
  'a token for what-ifs': [
    [...READ, 'what-if'],
    ({ token }) => token({ name: 'a', scopes: ['what-if'] }),
  ],
  'a revoked token': [
    null,
    async ({ ok, token }) => {
      const client = await token({ name: 'a', scopes: ['admin'] });
      await ok(client, 'DELETE tokens/a');
      return client;
    },
  ],
  'a used invitation': [
    null,
    async ({ invite, redeem }) => {
      const secret = await invite('ana', 'admin');
      await redeem(secret);
      return basic('ana', secret);
    },
  ],
  "a leaver's session": [null, leaver((session) => session)],
  "a leaver's password": [null, leaver(() => basic('ana'))],
};

it.for(Object.entries(CLIENTS))('%s', async ([name, [scopes, make]]) => {
  const site = await openSite();
  const client = await make(site);
  const secrets = [
    PASSWORD,
    await site.invite('ben'),
    (await site.ok(KEY, 'POST tokens', { name: 'b', scopes: ['read'] }))['token'],
  ];
  const { accounts, tokens } = site.node.view().state;
  const hashes =
    JSON.stringify([...entries(accounts), ...entries(tokens)]).match(/(?<="hash":")[^"]+/g) ?? [];
  const outcomes: Record<string, unknown> = {};
  const expected: Record<string, unknown> = {};
  let shown = '';
  for (const [route, { scope }] of Object.entries(ROUTES)) {
    if (scope === 'public') continue;
    // The stream of events never ends.
    const request = route.replaceAll(/:\w+/g, 'x').replace(/GET(?=.*\/events$)/, 'HEAD');
    const { status, text } = await site.send(
      client,
      request,
      route.startsWith('POST') ? [] : undefined,
    );
    shown += text;
    outcomes[route] = status === 401 || status === 403 ? status : 'allowed';
    // A token is no person, so it has no channels and no password.
    const isClosed =
      route.endsWith('/backup') || (name.includes('token') && route.includes('/me/'));
    const isAllowed = scopes?.includes(scope) === true && !isClosed;
    expected[route] = isAllowed ? 'allowed' : scopes === null ? 401 : 403;
  }
  expect(outcomes).toEqual(expected);
  shown += site.harness.logLines.join();
  expect(hashes.length).toBeGreaterThan(1);
  expect([...secrets, ...hashes].filter((each) => shown.includes(each ?? ''))).toEqual([]);
});
