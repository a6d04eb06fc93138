/** Signing in with a real OpenID Connect provider, and through a proxy. */

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { SESSION_MS } from '../../../../../src/commands/actor.ts';
import type { Grant } from '../../../../../src/io/base/ports/sign-in.ts';
import { OPEN, type WebSettings } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { EventReader } from '../../../../support/event-reader.ts';
import {
  CLIENT_ID,
  CLIENT_SECRET,
  CookieClient,
  foreignKeys,
  startProvider,
} from '../../../../support/provider.ts';
import { heartbeat, receiver } from '../../../../support/scenario-config.ts';
import { openHarness } from '../harness.ts';

const ME = '/tocsin/v1/me';
const TOKEN = 'token-of-prometheus-0123456789';
const WITH_TOKEN = { authorization: `Bearer ${TOKEN}` };
const TOKENS: WebSettings['tokens'] = new Map([
  [createHash('sha256').update(TOKEN).digest('hex'), { name: 'prometheus', scopes: ['push'] }],
]);
/** bcrypt of `bob-pass`, at the lowest possible cost. */
const BOB = '$2b$04$PtWMJe7QrMKB.ffGNVkqqOkkCpt7pRrvEtg6LH0wZJ.50PIsKzw6e';
const USERS: WebSettings['users'] = new Map([['bob', { hash: BOB, scopes: ['read'] }]]);

const GRANTS: readonly Grant[] = [
  { by: 'group', value: 'sre', scopes: ['silence', 'push'] },
  { by: 'group', value: 'guests', scopes: ['silence'] },
  { by: 'domain', value: 'EXAMPLE.com', scopes: ['read'] },
  { by: 'email', value: 'ana@example.com', scopes: ['define'] },
];

const MODEL = {
  receivers: [
    receiver('team'),
    { ...receiver('Ana Lopes'), isPerson: true as const, email: 'ana@example.com' },
  ],
  heartbeats: [heartbeat({ name: 'backup' })],
};

const ANA = {
  name: 'Ana@Example.com',
  scopes: ['read', 'push', 'silence', 'define'],
  person: 'Ana Lopes',
};

async function openSite({ externalUrl = 'http://tocsin.test', prefix = '' } = {}) {
  const provider = await startProvider(`${externalUrl}/login/callback`);
  const { issuer } = provider;
  const client = { clientId: CLIENT_ID, clientSecret: CLIENT_SECRET };
  const oidc = {
    issuer,
    ...client,
    groupsClaim: 'groups',
    trustEmail: false,
    scopes: null,
    grants: GRANTS,
  };
  const web: WebSettings = { ...OPEN, oidc };
  const harness = await openHarness({ web, externalUrl, prefix }, MODEL);
  const url = (path: string): string => `${harness.url}${prefix}${path}`;
  const signIn = async (account: string, query = '', browser = new CookieClient()) => {
    const callback = await browser.authorize(url(`/login${query}`), account);
    const answer = await browser.fetch(harness.url + callback);
    const status = async (path = ME, init?: RequestInit) =>
      (await browser.fetch(url(path), init)).status;
    const me = async (): Promise<unknown> => (await browser.fetch(url(ME))).json();
    return { answer, browser, callback, me, status };
  };
  return { harness, oidc, provider, signIn, url, web };
}

describe('oidc', () => {
  it('closes the API to strangers, but not the probes and the links', async () => {
    const { harness, provider } = await openSite();
    const paths = [ME, '/api/v2/alerts', '/metrics', '/-/healthy', '/ack/x', '/calendar/x.ics'];
    const answers = await Promise.all(paths.map(harness.get));
    expect(answers.map(({ status }) => status)).toEqual([401, 401, 401, 200, 404, 404]);
    expect(provider.requests).toEqual([]);
  });

  it('adds up all grants that match, with claims that are only in the user info', async () => {
    const { signIn } = await openSite();
    expect(await (await signIn('ana')).me()).toEqual(ANA);
    const ben = await signIn('ben');
    expect(await ben.me()).toEqual({ name: 'ben@example.com', scopes: ['read'], person: null });
    expect(await ben.status('/api/v2/silences', { method: 'POST', body: '{}' })).toBe(403);
    expect(await (await signIn('many')).me()).toMatchObject({ scopes: ['push', 'silence'] });
  });

  it('gives an unverified address no grant, no person and no name', async () => {
    const { signIn } = await openSite();
    const { me } = await signIn('mallory');
    expect(await me()).toEqual({ name: 'ana (mallory)', scopes: ['silence'], person: null });
  });

  it('refuses a user without a grant, says why, and stores nothing', async () => {
    const { harness, signIn } = await openSite();
    const { index } = harness.node.view();
    const { answer, status } = await signIn('eve');
    expect(answer.status).toBe(403);
    expect(await answer.text()).toContain('eve@not-example.com and the groups &#60;b&#62;others');
    expect([await status(), harness.node.view().index]).toEqual([401, index]);
  });

  it('stores nothing for anonymous requests, and limits their log lines', async () => {
    const { harness, provider, url } = await openSite();
    const { index } = harness.node.view();
    for (let i = 0; i < 5; i++) {
      const browser = new CookieClient();
      const location = (await browser.fetch(url('/login'))).headers.get('location') ?? '';
      const state = new URL(location).searchParams.get('state') ?? '';
      const query = new URLSearchParams({ state, code: 'guessed', iss: provider.issuer });
      expect((await browser.fetch(url(`/login/callback?${query.toString()}`))).status).toBe(401);
      browser.cookies.set('tocsin_session_0', 'guessed');
      expect((await browser.fetch(url('/logout'), { method: 'POST' })).status).toBe(204);
    }
    expect([harness.node.view().index, harness.logged]).toEqual([index, ['sign-in failed']]);
    expect(provider.requests.filter((path) => path.includes('well-known'))).toHaveLength(1);
  });

  it('sets a protected cookie below the external URL, and stores only its hash', async () => {
    const externalUrl = 'https://tocsin.test/ops';
    const { harness, signIn } = await openSite({ externalUrl, prefix: '/ops' });
    const ana = await signIn('ana', '?next=%23/on-call');
    expect(ana.answer.headers.get('location')).toBe(`${externalUrl}/#/on-call`);
    expect(ana.answer.headers.getSetCookie().at(-1)).toMatch(
      /^__Secure-tocsin_session_\w+=[\w-]{43}; Max-Age=43200; Path=\/ops\/; HttpOnly; Secure; SameSite=Lax$/,
    );
    expect(await ana.me()).toEqual(ANA);
    const [token = ''] = ana.browser.cookies.values();
    const stored = [...entries(harness.node.view().state.sessions)];
    expect(JSON.stringify(stored)).not.toContain(token);
    // The id in a backup is no cookie.
    const headers = { cookie: `tocsin_session_0=${stored[0]?.[0]}` };
    expect(await ana.status(ME, { headers })).toBe(401);
  });

  it.each(['https://other.test/', '//other.test', '/\\other.test', `#${'x'.repeat(5_000)}`])(
    'never redirects to another site, and ignores an overlong view (%#)',
    async (next) => {
      const { signIn } = await openSite();
      const { answer } = await signIn('ana', `?${new URLSearchParams({ next }).toString()}`);
      expect(answer.headers.get('location')).toBe('http://tocsin.test/');
    },
  );

  it('accepts a callback only once, and only in the browser that began the sign-in', async () => {
    const { harness, url } = await openSite();
    const own = new CookieClient();
    const other = new CookieClient();
    const callback = harness.url + (await own.authorize(url('/login'), 'ana'));
    expect((await other.fetch(callback)).status).toBe(400);
    await other.fetch(url('/login'));
    expect((await other.fetch(callback)).status).toBe(400);
    const { cookie } = own;
    expect((await own.fetch(callback)).status).toBe(302);
    expect((await other.fetch(callback, { headers: { cookie } })).status).toBe(401);
    expect(harness.node.view().state.sessions.size).toBe(1);
  });

  it('lets two tabs finish the sign-ins that they have begun, each at its own view', async () => {
    const { harness, url } = await openSite();
    const browser = new CookieClient();
    const first = await browser.authorize(url('/login?next=%23/checks'), 'ana');
    const second = await browser.authorize(url('/login?next=%23/on-call'), 'ana');
    const end = async (callback: string) =>
      (await browser.fetch(harness.url + callback)).headers.get('location');
    expect(await end(first)).toBe('http://tocsin.test/#/checks');
    expect(await end(second)).toBe('http://tocsin.test/#/on-call');
    expect([...browser.cookies.keys()]).toEqual([expect.stringMatching(/^tocsin_session_/)]);
    expect((await browser.fetch(url(ME))).status).toBe(200);
  });

  it('keeps the cookies of abandoned sign-ins within a size that proxies accept', async () => {
    const { signIn, url } = await openSite();
    const browser = new CookieClient();
    for (let i = 0; i < 12; i++) await browser.fetch(url(`/login?next=%23${'x'.repeat(900)}`));
    expect(browser.cookie.length).toBeLessThan(4_100);
    expect(await (await signIn('ana', '', browser)).me()).toEqual(ANA);
  });

  it.each([
    ['a wrong signature', '/jwks', foreignKeys(), 401, 'signature verification failed'],
    ['no ID token', '/token', { id_token: undefined }, 401, 'id_token'],
    ['the user info of another user', '/me', { sub: 'ben' }, 403, 'body &#34;sub&#34; property'],
    ['a response without an end', '/me', { more: 'x'.repeat(2_000_000) }, 403, 'too large'],
  ])('refuses a provider that sends %s', async (_, path, lie, status, reason) => {
    const { harness, provider, signIn } = await openSite();
    provider.rewrite = (asked, body) => (asked === path ? { ...body, ...lie } : body);
    const { answer } = await signIn('ana');
    expect([answer.status, harness.node.view().state.sessions.size]).toEqual([status, 0]);
    expect(await answer.text()).toContain(reason);
  });

  it('refuses an ID token with a wrong nonce', async () => {
    const { harness, url } = await openSite();
    const browser = new CookieClient();
    const callback = await browser.authorize(url('/login'), 'ana', ({ searchParams }) =>
      searchParams.set('nonce', 'of-another-sign-in'),
    );
    const answer = await browser.fetch(harness.url + callback);
    expect([answer.status, await answer.text()]).toEqual([401, expect.stringContaining('nonce')]);
  });

  it('keeps sessions, tokens and passwords working while the provider is down', async () => {
    const { harness, provider, signIn, web } = await openSite();
    harness.use({ ...web, tokens: TOKENS, users: USERS });
    const ana = await signIn('ana');
    provider.isDown = true;
    harness.clock.advance(60_000);
    expect((await harness.get('/login')).status).toBe(503);
    expect(await ana.me()).toEqual(ANA);
    for (const headers of [WITH_TOKEN, { authorization: `Basic ${btoa('bob:bob-pass')}` }]) {
      expect((await harness.request(ME, { headers })).status).toBe(200);
    }
    provider.isDown = false;
    expect((await harness.get('/login')).status).toBe(302);
  });

  it('does not make a browser prompt for a password, unless the user asks for that', async () => {
    const { harness, web } = await openSite();
    harness.use({ ...web, users: USERS });
    const challenge = async (path: string, headers = {}) =>
      (await harness.request(path, { headers })).headers.get('www-authenticate');
    expect(await challenge('/')).toBeNull();
    expect(await challenge(ME, { 'x-requested-with': 'tocsin' })).toBeNull();
    expect(await challenge('/?password')).toContain('Basic');
    expect(await challenge(ME)).toContain('Basic');
    expect((await harness.get('/login/methods')).json()).toEqual({
      oidc: true,
      password: true,
      token: false,
    });
  });

  it('ends a copied cookie and its event stream at a sign-out, but no other session', async () => {
    const { harness, signIn, url } = await openSite();
    const laptop = await signIn('ana');
    const phone = await signIn('ana');
    const headers = { cookie: laptop.browser.cookie };
    const events = await EventReader.open(url('/tocsin/v1/events'), headers);
    await events.applied();
    expect(await laptop.status('/logout', { method: 'POST' })).toBe(204);
    expect(laptop.browser.cookie).toBe('');
    expect([await laptop.status(ME, { headers }), await phone.status()]).toEqual([401, 200]);
    harness.clock.advance(HTTP_LIMITS.heartbeatMs);
    expect(await events.next()).toBeNull();
  });

  it('ends the previous session of a browser that signs in again', async () => {
    const { signIn } = await openSite();
    const { browser, status } = await signIn('ana');
    const headers = { cookie: browser.cookie };
    await signIn('ben', '', browser);
    expect([await status(ME, { headers }), await status()]).toEqual([401, 200]);
  });

  it('ends a session after 12 hours, also before the leader has removed its row', async () => {
    const { harness, signIn } = await openSite();
    const { status } = await signIn('ana');
    harness.clock.advance(SESSION_MS - 1);
    expect(await status()).toBe(200);
    harness.clock.advance(1);
    expect([await status(), harness.node.view().state.sessions.size]).toEqual([401, 1]);
  });

  it('applies changed grants and a changed issuer at once', async () => {
    const { harness, oidc, signIn, web } = await openSite();
    const { me, status } = await signIn('ana');
    const grants: readonly Grant[] = [{ by: 'group', value: 'staff', scopes: ['silence'] }];
    harness.use({ ...web, oidc: { ...oidc, grants } });
    expect(await me()).toEqual({ ...ANA, scopes: ['silence'] });
    harness.use({ ...web, oidc: { ...oidc, issuer: `${oidc.issuer}/other` } });
    expect(await status()).toBe(401);
    harness.use({ ...web, oidc: { ...oidc, grants: [] } });
    expect([await status(), await status('/api/v2/alerts')]).toEqual([403, 403]);
    expect(await status('/logout', { method: 'POST' })).toBe(204);
  });

  it('refuses every change that another site sends with the cookie', async () => {
    const { harness, oidc, signIn, web } = await openSite();
    const { status } = await signIn('ana');
    const grants: readonly Grant[] = [{ by: 'group', value: 'sre', scopes: ['admin'] }];
    harness.use({ ...web, oidc: { ...oidc, grants } });
    // The routes of links and intakes take no cookie, because their token or key is their only credential.
    const changes = harness
      .routes()
      .filter((route) => !/^GET |\/ack\/| \/in\/| \/integrations\//.test(route));
    for (const route of [...changes, 'GET /ping/backup']) {
      const [method = '', path = ''] = route.replace(/:\w+/g, 'x').split(' ');
      const headers = { origin: 'http://other.test' };
      expect([route, await status(path, { method, headers })]).toEqual([route, 403]);
    }
    expect(await status('/ping/backup', { headers: { 'sec-fetch-site': 'cross-site' } })).toBe(403);
    expect(await status('/ping/backup', { headers: { origin: 'http://tocsin.test' } })).toBe(200);
  });

  it('without a leader, serves a known session, and answers 503 where it cannot be sure', async () => {
    const { harness, signIn } = await openSite();
    const { status } = await signIn('ana');
    harness.node.isReady = false;
    expect(await status()).toBe(200);
    expect(await status(ME, { headers: { cookie: 'tocsin_session_0=newer' } })).toBe(503);
    expect(await status('/logout', { method: 'POST' })).toBe(503);
    expect((await signIn('ben')).answer.status).toBe(503);
    harness.node.isReady = true;
    expect(await status()).toBe(200);
  });

  it.each([
    ['ana', undefined, 'Ana Lopes', 'Ana@Example.com'],
    ['ana', 'somebody else', 'Ana Lopes', 'Ana@Example.com'],
    ['mallory', 'Ana Lopes', 'ana (mallory)', 'ana (mallory)'],
  ])('%s acknowledges with the author %s as %s', async (account, claimed, author, name) => {
    const { harness, signIn, url, web } = await openSite();
    harness.use({ ...web, tokens: TOKENS });
    const alerts = JSON.stringify([{ labels: { alertname: 'DiskFull' } }]);
    await harness.request('/api/v2/alerts', { method: 'POST', headers: WITH_TOKEN, body: alerts });
    const { browser } = await signIn(account);
    const body = JSON.stringify({ filter: '{alertname="DiskFull"}', author: claimed });
    const answer = await browser.fetch(url('/tocsin/v1/acks'), { method: 'POST', body });
    expect(await answer.json()).toMatchObject([{ author }]);
    expect(JSON.stringify(harness.node.view().state.audit)).toContain(
      JSON.stringify({ kind: 'user', name }),
    );
  });
});

describe('proxy_auth', () => {
  const behind = (address: string, groupsHeader: string | null = 'X-Groups'): WebSettings => ({
    ...OPEN,
    tokens: TOKENS,
    proxyAuth: {
      from: [{ address, prefix: 32 }],
      userHeader: 'X-User',
      groupsHeader,
      groupsSeparator: ',',
      grants: GRANTS,
    },
  });
  const AS_ANA = { 'x-user': 'Ana@Example.com', 'x-groups': 'staff, sre' };

  it('believes the headers only on a connection from the proxy', async () => {
    const trustedProxies = [{ address: '127.0.0.1', prefix: 32 }];
    const harness = await openHarness({ web: behind('127.0.0.1'), trustedProxies }, MODEL);
    const headers = { ...AS_ANA, 'x-forwarded-for': '127.0.0.7' };
    expect((await harness.request(ME, { headers })).json()).toEqual(ANA);
    expect((await harness.get(ME)).status).toBe(401);
    harness.use({ ...behind('127.0.0.7'), tokens: new Map() });
    expect((await harness.request(ME, { headers })).status).toBe(401);
  });

  it('reads groups only from the header that the file names, and needs a grant', async () => {
    const harness = await openHarness({ web: behind('127.0.0.1', null) }, MODEL);
    const headers = { 'x-user': 'eve', 'x-groups': 'sre', 'x-forwarded-groups': 'sre' };
    const { status, text } = await harness.request(ME, { headers });
    expect([status, text]).toEqual([403, expect.stringContaining('no grant matches')]);
  });

  it("prefers a token of the node to the proxy's user, and ignores other credentials", async () => {
    const harness = await openHarness({ web: behind('127.0.0.1') }, MODEL);
    const me = async (more: object) =>
      (await harness.request(ME, { headers: { ...AS_ANA, ...more } })).json();
    expect(await me(WITH_TOKEN)).toEqual({ name: 'prometheus', scopes: ['push'], person: null });
    expect(await me({ authorization: 'Bearer the.id.token' })).toEqual(ANA);
  });

  it('refuses a change from another site', async () => {
    const harness = await openHarness({ web: behind('127.0.0.1') }, MODEL);
    const headers = { ...AS_ANA, origin: 'http://other.test' };
    expect((await harness.request('/ping/backup', { headers })).status).toBe(403);
  });
});
