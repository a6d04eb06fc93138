/**
 * Access control: every route with every kind of credential, guesses, and changes while the node
 * runs.
 */

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { schemeAndCredentials } from '../../../../../src/io/daemon/http/auth/authorization.ts';
import {
  OPEN,
  type Scope,
  type WebSettings,
} from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { INTAKE_ROUTES, ROUTES } from '../../../../../src/io/daemon/http/route-table.ts';
import { EventReader } from '../../../../support/event-reader.ts';
import { thorough } from '../../../../support/thorough.ts';
import { openHarness, type ApiResponse, type ApiHarness, WITH_BACKUP_KEY } from '../harness.ts';

/** bcrypt of `ann-pass` and `bob-pass`, at the lowest possible cost. */
const ANN = '$2b$04$B1y7L2qTVnZ7mXgrwfn77OMd2sLWoZNL21UkJwEMm43GGDc6uVQVy';
const BOB = '$2b$04$PtWMJe7QrMKB.ffGNVkqqOkkCpt7pRrvEtg6LH0wZJ.50PIsKzw6e';

const SCOPES: readonly Scope[] = ['read', 'push', 'silence', 'define', 'admin'];

const tokenOf = (scope: string): string => `token-of-${scope}-0123456789`;
const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const basic = (user: string, password: string): string =>
  `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;

const WEB: WebSettings = {
  ...OPEN,
  users: new Map([
    ['ann', { hash: ANN, scopes: SCOPES }],
    ['bob', { hash: BOB, scopes: ['read'] }],
  ]),
  tokens: new Map(
    SCOPES.map((scope) => [sha256(tokenOf(scope)), { name: scope, scopes: [scope] }]),
  ),
};

/** Each credential and its scopes; null for one that is not authenticated. */
const CREDENTIALS: readonly (readonly [
  name: string,
  header: string | null,
  scopes: readonly Scope[] | null,
])[] = [
  ['no credential', null, null],
  ['a wrong password', basic('ann', 'bob-pass'), null],
  ['an unknown user', basic('eve', 'ann-pass'), null],
  ['no user name', basic('', 'ann-pass'), null],
  ['no colon', `Basic ${Buffer.from('ann').toString('base64')}`, null],
  ['an unknown token', `Bearer ${tokenOf('nobody')}`, null],
  ['the digest of a token', `Bearer ${sha256(tokenOf('admin'))}`, null],
  ['an empty token', 'Bearer', null],
  ['another scheme', `Digest ${tokenOf('admin')}`, null],
  ['a user', basic('ann', 'ann-pass'), SCOPES],
  ['a user with the scope read', basic('bob', 'bob-pass'), ['read']],
  ...SCOPES.map((scope) => [`a ${scope} token`, `Bearer ${tokenOf(scope)}`, [scope]] as const),
  ['a token with the scheme in other letter case', `bearer ${tokenOf('read')}`, ['read']],
];

async function ask(
  harness: ApiHarness,
  route: string,
  authorization: string | null,
): Promise<ApiResponse> {
  const [method = '', path = ''] = route.split(' ');
  const headers: Record<string, string> = {
    ...(path.endsWith('/backup') && WITH_BACKUP_KEY),
    ...(authorization === null ? {} : { authorization }),
  };
  const url = path.replace(/:\w+/g, 'x');
  // The stream of events never ends.
  const verb = path.endsWith('/events') ? 'HEAD' : method;
  return harness.request(url, {
    method: verb,
    headers,
    ...(method === 'POST' || path.endsWith('/account') ? { body: '[]' } : {}),
  });
}

/** These routes answer 403 to a client without a person, whatever its scopes. test/io/daemon/http/me tests them. */
function needsPerson(route: string): boolean {
  return route.includes(' /tocsin/v1/me/');
}

describe('each route with each credential', () => {
  it.each(['', '/ops/alerts'])('each route has a scope, under %j', async (prefix) => {
    const harness = await openHarness({ prefix });
    expect(harness.routes().length).toBeGreaterThan(20);
    const known = Object.keys(ROUTES);
    expect([...new Set(harness.routes())].toSorted()).toEqual(known.toSorted());
  });

  it.each(CREDENTIALS)('%s', async (name, header, scopes) => {
    const harness = await openHarness({ web: WEB });
    // All routes are asked without a credential and with each scope; the others only differ in how they are read.
    const isOfScope =
      name === 'no credential' || SCOPES.some((scope) => name === `a ${scope} token`);
    const nth = isOfScope ? 1 : thorough(1, 6);
    for (const route of harness.routes().filter((_, i) => i % nth === 0)) {
      // With a clock that does not move, the wrong passwords of all routes would count together.
      harness.clock.advance(HTTP_LIMITS.failuresAtOnce * HTTP_LIMITS.failureEveryMs);
      const scope = ROUTES[route]?.scope ?? 'admin';
      const needed = scope === 'page' ? 'read' : scope;
      const may =
        needed === 'public' ||
        scopes?.some((scope) => [scope, 'any'].includes(needed) || scope === 'admin');
      const { headers, status } = await ask(harness, route, header);
      if (route in INTAKE_ROUTES) {
        // Only the key of an intake opens these routes.
        expect([route, status]).toEqual([route, 401]);
        continue;
      }
      if (may === true && needsPerson(route)) expect([route, status]).not.toEqual([route, 401]);
      else if (may === true)
        expect([route, status === 401 || status === 403]).toEqual([route, false]);
      else expect([route, status]).toEqual([route, scopes === null ? 401 : 403]);
      const challenge = headers.get('www-authenticate') ?? '';
      // A browser that uses a token must not ask for a password when the token has expired.
      const scheme = header?.toLowerCase().startsWith('bearer') === true ? 'Bearer' : 'Basic';
      expect([route, challenge.includes(`${scheme} realm`)]).toEqual([route, status === 401]);
      expect(challenge.includes('Basic') && scheme === 'Bearer').toBe(false);
    }
  });

  it('only a client that may reload sees the problems of a reload, which may quote a secret', async () => {
    const harness = await openHarness({ web: WEB });
    const problems = 'unknown key "password:hunter2"';
    harness.failedReloads = [{ file: 'web-config', at: 1, result: 'refused', problems }];
    const status = async (scope: Scope): Promise<unknown> =>
      (await ask(harness, 'GET /tocsin/v1/status', `Bearer ${tokenOf(scope)}`)).json();
    expect(await status('read')).toMatchObject({
      failedReloads: [{ result: 'refused', problems: null }],
    });
    expect(await status('admin')).toMatchObject({
      failedReloads: [{ problems: [problems] }],
    });
  });

  it('a refused request has no effect', async () => {
    const harness = await openHarness({ web: WEB });
    const before = harness.node.view().index;
    for (const route of harness.routes()) await ask(harness, route, `Bearer ${tokenOf('nobody')}`);
    for (const route of harness.routes()) {
      if (!route.startsWith('GET')) await ask(harness, route, `Bearer ${tokenOf('read')}`);
    }
    expect(harness.node.view().index).toBe(before);
  });

  it('a path that does not exist is a 404 only with credentials', async () => {
    const harness = await openHarness({ web: WEB });
    for (const path of ['/nothing', '/api/v2/nothing', '/api/v1/alerts', '/tocsin/v1']) {
      expect(await harness.get(path)).toMatchObject({ status: 401 });
      const headers = { authorization: `Bearer ${tokenOf('push')}` };
      const known = await harness.request(path, { headers });
      expect([404, 410]).toContain(known.status);
    }
  });

  it('a path in another spelling needs the same scope', async () => {
    const harness = await openHarness({ web: WEB });
    const headers = { authorization: `Bearer ${tokenOf('read')}` };
    const spellings = ['/%2d/reload', '/-/%72eload', '/tocsin/v1/%6ceader', '/api/v2/silences/'];
    for (const path of spellings) {
      const refused = await harness.request(path, { method: 'POST', headers, body: '{}' });
      expect([path, refused.status]).toEqual([path, 403]);
    }
    for (const path of ['/api/v2/alerts/', '/api/v2/%61lerts']) {
      expect(await harness.get(path)).toMatchObject({ status: 401 });
    }
  });

  it('without users and tokens every client may do everything that needs no key of an intake and no person, except make credentials', async () => {
    const harness = await openHarness();
    for (const route of harness
      .routes()
      .filter((each) => !(each in INTAKE_ROUTES) && !needsPerson(each))) {
      const { status } = await ask(harness, route, null);
      expect([route, status === 401 || status === 403]).toEqual([
        route,
        ROUTES[route]?.makesCredentials === true,
      ]);
    }
  });
});

describe('guesses', () => {
  it('an address that guesses has to wait, and may then try again', async () => {
    const harness = await openHarness({ web: WEB });
    const guess = (password: string) => ask(harness, 'GET /metrics', basic('ann', password));
    for (let i = 0; i < HTTP_LIMITS.failuresAtOnce; i++) {
      expect(await guess(`guess-${i}`)).toMatchObject({ status: 401 });
    }
    const limited = await guess('another');
    expect(limited.status).toBe(429);
    expect(limited.headers.get('retry-after')).toBe('6');
    // The right password is not checked either, because the answer would reveal it.
    expect(await guess('ann-pass')).toMatchObject({ status: 429 });
    expect(harness.logged).toContain('authentication failed');
    harness.clock.advance(HTTP_LIMITS.failureEveryMs);
    expect(await guess('ann-pass')).toMatchObject({ status: 200 });
  });

  it('many guesses at once count as many', async () => {
    const harness = await openHarness({ web: WEB });
    const guesses = Array.from({ length: 40 }, (_, i) =>
      ask(harness, 'GET /metrics', basic('ann', `guess-${i}`)),
    );
    const statuses = (await Promise.all(guesses)).map(({ status }) => status);
    expect(statuses.filter((status) => status === 401)).toHaveLength(HTTP_LIMITS.failuresAtOnce);
    expect(statuses.filter((status) => status === 429)).toHaveLength(
      40 - HTTP_LIMITS.failuresAtOnce,
    );
  });

  it('a user with earlier access keeps it while its address guesses, and so does a token', async () => {
    const harness = await openHarness({ web: WEB });
    expect(await ask(harness, 'GET /metrics', basic('ann', 'ann-pass'))).toMatchObject({
      status: 200,
    });
    for (let i = 0; i < 2 * HTTP_LIMITS.failuresAtOnce; i++) {
      await ask(harness, 'GET /metrics', `Bearer guess-${i}`);
    }
    expect(await ask(harness, 'GET /metrics', basic('bob', 'bob-pass'))).toMatchObject({
      status: 429,
    });
    for (const known of [basic('ann', 'ann-pass'), `Bearer ${tokenOf('read')}`]) {
      expect(await ask(harness, 'GET /metrics', known)).toMatchObject({ status: 200 });
    }
  });

  it('a client with an old password or token locks out no other client at its address', async () => {
    const harness = await openHarness({ web: WEB });
    for (let i = 0; i < 5 * HTTP_LIMITS.failuresAtOnce; i++) {
      const answer = await ask(harness, 'GET /metrics', basic('bob', 'old-pass'));
      expect(answer.status).toBe(401);
    }
    for (let i = 0; i < 5 * HTTP_LIMITS.failuresAtOnce; i++) {
      expect((await ask(harness, 'GET /metrics', 'Bearer an-old-token')).status).toBe(401);
    }
    expect(await ask(harness, 'GET /metrics', basic('ann', 'ann-pass'))).toMatchObject({
      status: 200,
    });
  });

  it('a slow comparison does not block the event loop, and equal ones are made once', async () => {
    // Cost 10, as htpasswd makes them: about 60 ms each, and 200 of them are 12 s.
    const hash = '$2b$10$Dbokpt62uFCA7N.wHdnc.epidMbT4RlN6ao0nwvreQNg4dR1qbpCe';
    const users = new Map([['ann', { hash, scopes: SCOPES }]]);
    const harness = await openHarness({ web: { ...WEB, users } });
    const asked = Array.from({ length: 200 }, () =>
      ask(harness, 'GET /metrics', basic('ann', 'ann-pass')),
    );
    expect(await harness.get('/-/healthy')).toMatchObject({ status: 200 });
    const statuses = (await Promise.all(asked)).map(({ status }) => status);
    expect(new Set(statuses)).toEqual(new Set([200]));
  });
});

describe('changes while it runs', () => {
  it('a removed user and a removed token are refused from the next request on', async () => {
    const harness = await openHarness({ web: WEB });
    const ann = basic('ann', 'ann-pass');
    const token = `Bearer ${tokenOf('read')}`;
    for (const known of [ann, token]) {
      expect(await ask(harness, 'GET /metrics', known)).toMatchObject({ status: 200 });
    }
    harness.use({
      ...WEB,
      users: new Map([['ann', { hash: BOB, scopes: SCOPES }]]),
      tokens: new Map(),
    });
    for (const known of [ann, token]) {
      expect(await ask(harness, 'GET /metrics', known)).toMatchObject({ status: 401 });
    }
    const next = basic('ann', 'bob-pass');
    expect(await ask(harness, 'GET /metrics', next)).toMatchObject({ status: 200 });
  });

  it('a stream of events ends when its token is removed, and continues when another one is', async () => {
    const harness = await openHarness({ web: WEB });
    const token = `Bearer ${tokenOf('read')}`;
    const open = () =>
      EventReader.open(`${harness.url}/tocsin/v1/events`, { authorization: token });
    const stolen = await open();
    await stolen.applied();
    const others = new Map([...WEB.tokens].filter(([, { name }]) => name !== 'push'));

    harness.use({ ...WEB, tokens: others });
    harness.clock.advance(HTTP_LIMITS.heartbeatMs);
    expect(await stolen.applied()).toMatchObject({ index: 1 });

    harness.use({ ...WEB, tokens: new Map() });
    expect(await stolen.next()).toBeNull();
    await expect(open()).rejects.toThrow(/^401: /);
  });

  it('a stream of events ends when its user loses the scope read, or has another password', async () => {
    const harness = await openHarness({ web: WEB });
    const ann = WEB.users.get('ann');
    if (ann === undefined) throw new Error('no ann');
    for (const next of [
      { ...ann, hash: BOB },
      { ...ann, scopes: ['push'] as const },
    ]) {
      harness.use(WEB);
      const headers = { authorization: basic('ann', 'ann-pass') };
      const stream = await EventReader.open(`${harness.url}/tocsin/v1/events`, headers);
      await stream.applied();
      harness.use({ ...WEB, users: new Map([['ann', next]]) });
      expect(await stream.next()).toBeNull();
    }
  });
});

describe('headers and rate', () => {
  it('the headers of the file are on every answer, also where a route has its own', async () => {
    const headers = { 'X-Frame-Options': 'deny', 'Content-Security-Policy': "default-src 'self'" };
    const harness = await openHarness({ web: { ...WEB, headers } });
    for (const path of ['/', '/-/healthy', '/nothing', '/api/v2/alerts']) {
      for (const authorization of ['', `Bearer ${tokenOf('read')}`]) {
        const answer = await harness.request(path, { headers: { authorization } });
        expect(answer.headers.get('x-frame-options')).toBe('deny');
        expect(answer.headers.get('content-security-policy')).toBe("default-src 'self'");
      }
    }
  });

  it('rate_limit lets a burst pass, and then one request for each interval', async () => {
    const harness = await openHarness({
      web: { ...OPEN, rateLimit: { intervalMs: 2_000, burst: 3 } },
    });
    const statuses = async (count: number): Promise<number[]> => {
      const all: number[] = [];
      for (let i = 0; i < count; i++) all.push((await harness.get('/metrics')).status);
      return all;
    };
    expect(await statuses(4)).toEqual([200, 200, 200, 429]);
    harness.clock.advance(2_000);
    expect(await statuses(2)).toEqual([200, 429]);
  });
});

describe('an Authorization header', () => {
  it('has a scheme and credentials, with any space around them', () => {
    expect(schemeAndCredentials('Bearer abc')).toEqual(['Bearer', 'abc']);
    expect(schemeAndCredentials('  basic \t a b  ')).toEqual(['basic', 'a b']);
    expect(schemeAndCredentials('Bearer')).toEqual(['Bearer', '']);
    expect(schemeAndCredentials(' ')).toEqual(['', '']);
  });

  // With a time that grows with the square of the length this would take minutes.
  it('is read in one pass, because clients without credentials send it', () => {
    const credentials = `a${' '.repeat(1_000_000)}b`;
    expect(schemeAndCredentials(`Basic ${credentials}`)).toEqual(['Basic', credentials]);
  });
});
