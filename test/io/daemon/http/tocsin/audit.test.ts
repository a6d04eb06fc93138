/**
 * The audit log: it records the authenticated actor of a request, and `GET /tocsin/v1/audit` shows
 * it.
 */

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import {
  OPEN,
  type Scope,
  type WebSettings,
} from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { NOON, openHarness, type ApiHarness, WITH_BACKUP_KEY } from '../harness.ts';

/** bcrypt of `ann-pass`, at the lowest possible cost. */
const ANN_HASH = '$2b$04$B1y7L2qTVnZ7mXgrwfn77OMd2sLWoZNL21UkJwEMm43GGDc6uVQVy';
const ANN = `Basic ${Buffer.from('ann:ann-pass').toString('base64')}`;
const tokenOf = (scope: string): string => `token-of-${scope}-0123456789`;
const bearer = (scope: string): string => `Bearer ${tokenOf(scope)}`;
const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const SCOPES: readonly Scope[] = ['read', 'push', 'silence', 'admin'];
const WEB: WebSettings = {
  ...OPEN,
  users: new Map([['ann', { hash: ANN_HASH, scopes: SCOPES }]]),
  tokens: new Map(
    SCOPES.map((scope) => [sha256(tokenOf(scope)), { name: `${scope}-bot`, scopes: [scope] }]),
  ),
};

/** A harness with the reducer version of this build. */
const open = (web?: WebSettings): Promise<ApiHarness> =>
  openHarness(web === undefined ? {} : { web });

async function silence(harness: ApiHarness, headers: Record<string, string>, createdBy = 'bob') {
  const body = JSON.stringify({
    matchers: [{ name: 'job', value: 'db', isRegex: false }],
    startsAt: new Date(NOON).toISOString(),
    endsAt: new Date(NOON + 60_000).toISOString(),
    createdBy,
    comment: '',
  });
  const answer = await harness.request('/api/v2/silences', { method: 'POST', headers, body });
  expect(answer).toMatchObject({ status: 200 });
  return (answer.json() as { silenceID: string }).silenceID;
}

interface Audit {
  readonly recording: boolean;
  readonly events: readonly Readonly<Record<string, unknown>>[];
  readonly next: number | null;
}

async function audit(
  harness: ApiHarness,
  query = '',
  authorization = bearer('admin'),
): Promise<Audit> {
  const answer = await harness.request(`/tocsin/v1/audit${query}`, { headers: { authorization } });
  expect(answer).toMatchObject({ status: 200 });
  return answer.json() as Audit;
}

describe('the recorded actor', () => {
  it('is the user, or the name of the token, and never a name that the client gives', async () => {
    const harness = await open(WEB);
    const claims = { 'x-forwarded-for': '6.6.6.6', forwarded: 'for=6.6.6.6', from: 'root' };
    const first = await silence(harness, { authorization: ANN, ...claims }, 'root');
    const second = await silence(harness, { authorization: bearer('silence') }, 'ann');
    const headers = { authorization: bearer('admin') };
    await harness.request(`/api/v2/silence/${first}`, { method: 'DELETE', headers });

    expect((await audit(harness)).events.slice(0, 3)).toEqual([
      {
        id: 4,
        index: 4,
        at: new Date(NOON).toISOString(),
        action: 'expireSilence',
        subject: first,
        detail: '',
        actor: { kind: 'token', name: 'admin-bot' },
        createdBy: 'root',
      },
      expect.objectContaining({
        action: 'createSilence',
        subject: second,
        actor: { kind: 'token', name: 'silence-bot' },
        createdBy: 'ann',
      }),
      expect.objectContaining({
        action: 'createSilence',
        subject: first,
        actor: { kind: 'user', name: 'ann' },
        createdBy: 'root',
      }),
    ]);
  });

  it('is the address of the connection where no authentication is required', async () => {
    const harness = await open();
    // Credentials that the node does not check prove nothing.
    await silence(harness, { authorization: ANN, 'x-forwarded-for': '6.6.6.6' });
    const [event] = (await audit(harness)).events;
    expect(event).toMatchObject({
      actor: { kind: 'address', name: '127.0.0.1' },
      createdBy: 'bob',
    });
  });

  it('is the client that a trusted proxy names, and never one that the client names itself', async () => {
    const trustedProxies = [{ address: '127.0.0.1', prefix: 32 }];
    const harness = await openHarness({ trustedProxies });
    await silence(harness, { 'x-forwarded-for': '6.6.6.6, 198.51.100.7' });
    const [event] = (await audit(harness)).events;
    expect(event).toMatchObject({ actor: { kind: 'address', name: '198.51.100.7' } });
  });

  it('is recorded for a reload, a removal and a transfer', async () => {
    const harness = await open(WEB);
    const headers = { authorization: ANN };
    await harness.request('/-/reload', { method: 'POST', headers });
    await harness.request('/tocsin/v1/members/n1', { method: 'DELETE', headers });
    for (const to of ['n1', null]) {
      const body = JSON.stringify({ to });
      await harness.request('/tocsin/v1/leader', { method: 'POST', headers, body });
    }
    const actor = { kind: 'user', name: 'ann' };
    expect(harness.reloads).toEqual([actor]);
    expect(harness.node.changes).toEqual([
      { op: 'remove', node: 'node-1', actor },
      { op: 'transfer', node: 'node-1', actor },
      { op: 'transfer', node: null, actor },
    ]);
  });

  it('is recorded for a backup, which contains the secrets of the configuration', async () => {
    const harness = await open(WEB);
    const headers = { authorization: bearer('admin'), ...WITH_BACKUP_KEY };
    expect(await harness.request('/tocsin/v1/backup', { headers })).toMatchObject({ status: 200 });
    expect((await audit(harness)).events[0]).toMatchObject({
      action: 'backup',
      subject: 'node-1',
      actor: { kind: 'token', name: 'admin-bot' },
      createdBy: null,
    });
  });

  it('does not arise when a web page of another site makes a browser fetch a backup: the request is refused, although the browser would send the password', async () => {
    const harness = await open(WEB);
    const before = (await audit(harness)).events.length;
    for (const page of [
      // `fetch` of a page, and an image in it, which sends no `Origin`.
      { origin: 'http://evil.example', 'sec-fetch-site': 'cross-site' },
      { origin: 'http://evil.example' },
      { 'sec-fetch-site': 'cross-site' },
      { 'sec-fetch-site': 'same-site' },
    ]) {
      const headers = { authorization: ANN, ...WITH_BACKUP_KEY, ...page };
      expect(await harness.request('/tocsin/v1/backup', { headers })).toMatchObject({
        status: 403,
      });
    }
    expect((await audit(harness)).events).toHaveLength(before);
    const headers = { authorization: ANN, ...WITH_BACKUP_KEY, 'sec-fetch-site': 'none' };
    expect(await harness.request('/tocsin/v1/backup', { headers })).toMatchObject({ status: 200 });
  });

  it('contains no secret: neither a password nor a token is recorded', async () => {
    const harness = await open(WEB);
    await silence(harness, { authorization: ANN });
    await silence(harness, { authorization: bearer('silence') });
    const kept = JSON.stringify(harness.node.view().state.audit);
    expect(kept).toContain('silence-bot');
    for (const secret of [
      'ann-pass',
      ANN,
      ANN_HASH,
      tokenOf('silence'),
      sha256(tokenOf('silence')),
    ])
      expect(kept).not.toContain(secret);
  });
});

describe('GET /tocsin/v1/audit', () => {
  it('needs the scope admin: it names users and addresses', async () => {
    const harness = await open(WEB);
    for (const scope of ['read', 'push', 'silence']) {
      const headers = { authorization: bearer(scope) };
      expect(await harness.request('/tocsin/v1/audit', { headers })).toMatchObject({ status: 403 });
    }
    expect((await audit(harness, '', ANN)).recording).toBe(true);
  });

  it('shows the newest first, and the rest from `next` on', async () => {
    const harness = await open();
    for (let i = 0; i < 7; i++) await silence(harness, {}, `bob-${i}`);
    const seen: unknown[] = [];
    let query = '?limit=3';
    for (;;) {
      const { events, next } = await audit(harness, query);
      seen.push(...events.map(({ id }) => id));
      if (next === null) break;
      query = `?limit=3&before=${next}`;
    }
    expect(seen).toEqual([8, 7, 6, 5, 4, 3, 2, 1]);
    expect((await audit(harness, '?before=1')).events).toEqual([]);
  });

  it.each(['limit=0', 'limit=x', `limit=${HTTP_LIMITS.auditListed + 1}`, 'before=0', 'before=x'])(
    'refuses %s',
    async (query) => {
      const harness = await open();
      expect(await harness.get(`/tocsin/v1/audit?${query}`)).toMatchObject({ status: 400 });
    },
  );

  it('says that nothing is recorded in a past state from before reducer version 3', async () => {
    const harness = await openHarness({}, {}, 2);
    await silence(harness, {});
    expect(await audit(harness)).toEqual({ recording: false, events: [], next: null });
  });

  it('is refused by a node that does not know what was committed', async () => {
    const harness = await open();
    harness.node.isReady = false;
    expect(await harness.get('/tocsin/v1/audit')).toMatchObject({ status: 503 });
  });
});
