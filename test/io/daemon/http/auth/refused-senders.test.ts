/** The trouble `refused-sender`: which requests begin it, what it shows of them, and when it ends. */

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { RefusedSenders } from '../../../../../src/io/daemon/http/auth/refused-senders.ts';
import { OPEN, type Scope } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { ROUTES } from '../../../../../src/io/daemon/http/route-table.ts';
import type { TroubleAnswer } from '../../../../../src/io/service/api/status.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

/** bcrypt of `ann-pass`, at the lowest possible cost. */
const ANN = '$2b$04$B1y7L2qTVnZ7mXgrwfn77OMd2sLWoZNL21UkJwEMm43GGDc6uVQVy';
const SCOPES: readonly Scope[] = ['read', 'push'];
const MINUTE = 60_000;
const STALE = 'stale-key-0123456789';
const KEY = 'right-key-0123456789';
const CONFIG = `
route: {receiver: team}
receivers: [{name: team}]
heartbeats: [{name: backup, interval: 1h, grace: 1h}]
intakes: [{name: zabbix, key: ${KEY}}]
`;

const bearer = (scope: string) => ({ authorization: `Bearer token-of-${scope}` });
const basic = (pair: string) => ({ authorization: `Basic ${btoa(pair)}` });

async function securedHarness(source = CONFIG): Promise<ApiHarness> {
  const digest = (scope: Scope): string =>
    createHash('sha256').update(`token-of-${scope}`).digest('hex');
  const harness = await openHarness({
    web: {
      ...OPEN,
      users: new Map([['ann', { hash: ANN, scopes: SCOPES }]]),
      tokens: new Map(SCOPES.map((scope) => [digest(scope), { name: scope, scopes: [scope] }])),
    },
  });
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
  return harness;
}

async function send(
  harness: ApiHarness,
  route: string,
  headers: Record<string, string> = {},
): Promise<number> {
  const [method = '', path = ''] = route.split(' ');
  const body =
    method === 'GET'
      ? null
      : path.includes('/in/')
        ? `{"title":"Down","routing_key":"${STALE}","service_key":"${STALE}"}`
        : '[{"labels":{"alertname":"Down"}}]';
  return (
    await harness.request(path, {
      method,
      body,
      headers: { 'content-type': 'application/json', ...headers },
    })
  ).status;
}

async function troubleAfter(harness: ApiHarness, ms: number): Promise<TroubleAnswer | undefined> {
  harness.clock.advance(ms);
  const { json } = await harness.request('/tocsin/v1/status', { headers: bearer('read') });
  return (json() as { troubles?: readonly TroubleAnswer[] }).troubles?.[0];
}

const PUSH = 'POST /api/v2/alerts';
const PROMETHEUS = { 'user-agent': 'Prometheus/2.42.0' };

test.each([
  [PUSH, PROMETHEUS, 'alerts from Prometheus at 127.0.0.1, which sends no credentials'],
  [
    PUSH,
    { ...bearer('old'), 'user-agent': 'Tocsin/0.5.0' },
    'alerts from a Tocsin cluster at 127.0.0.1, which sends wrong credentials',
  ],
  [
    'POST /tocsin/v1/observations',
    bearer('read'),
    'readings from a sender at 127.0.0.1, which sends credentials that lack the scope',
  ],
  [
    PUSH,
    { authorization: `Bearer ${KEY}` },
    'alerts from a sender at 127.0.0.1, which sends a secret of the intake zabbix that is not valid here, or no longer valid',
  ],
  [
    'PUT /v2/alerts/1',
    basic('old-key:'),
    "changes through Hosted Graphite's API from a sender at 127.0.0.1, which sends wrong credentials",
  ],
  [
    `GET /ping/${STALE}`,
    {},
    'pings of a heartbeat from a sender at 127.0.0.1, which sends an unknown name or key',
  ],
  [
    `POST /in/webhook/${STALE}`,
    {},
    'events for an intake from a sender at 127.0.0.1, which sends an unknown key',
  ],
])('a refused %s names the sender and the reason', async (route, headers, words) => {
  const harness = await securedHarness();
  const { index } = harness.node.view();
  await send(harness, route, headers);
  expect(await troubleAfter(harness, 5_000)).toMatchObject({
    kind: 'refused-sender',
    problem: `n1 refuses ${words}.`,
  });
  expect(harness.node.view().index).toBe(index);
});

test('every route that carries input reports a request without valid credentials', async () => {
  const harness = await securedHarness();
  const values: Readonly<Record<string, string>> = {
    heartbeat: 'backup',
    signal: 'fail',
    key: STALE,
    action: 'close',
    field: 'message',
    type: 'webhook',
  };
  const routes = Object.keys(ROUTES).filter((route) => ROUTES[route]?.carriesAlerts === true);
  expect(routes.length).toBeGreaterThan(10);
  for (const route of routes) {
    expect(await troubleAfter(harness, 60 * MINUTE)).toBeUndefined();
    await send(
      harness,
      route.replaceAll(/:(\w+)/g, (_, name: string) => values[name] ?? 'x'),
      { authorization: `GenieKey ${STALE}` },
    );
    expect([route, (await troubleAfter(harness, 5_000))?.kind]).toEqual([route, 'refused-sender']);
  }
});

test('people, scanners, and a client that answers the 401 with its password are no refused senders', async () => {
  const harness = await securedHarness();
  await send(harness, 'GET /');
  await send(harness, 'GET /api/v2/alerts', basic('ann:typo'));
  await send(harness, 'POST /api/v2/silences', basic('ann:typo'));
  await send(harness, 'GET /ping/backup', { 'upgrade-insecure-requests': '1' });
  await send(harness, 'POST /tocsin/v1/observations', { origin: harness.url });
  await send(harness, 'POST /wp-login.php');
  await send(harness, 'GET /ping/admin');
  await send(harness, 'POST /in/webhook/x');
  for (let i = 0; i < 2; i++) {
    expect(await send(harness, PUSH)).toBe(401);
    expect(await troubleAfter(harness, 1_000)).toBeUndefined();
    expect(await send(harness, PUSH, basic('ann:ann-pass'))).toBe(200);
    expect(await troubleAfter(harness, MINUTE)).toBeUndefined();
  }
});

test('an unknown key is no trouble in a cluster without heartbeats and intakes', async () => {
  const harness = await securedHarness('route: {receiver: team}\nreceivers: [{name: team}]\n');
  await send(harness, `GET /ping/${STALE}`);
  await send(harness, `POST /in/webhook/${STALE}`);
  expect(await troubleAfter(harness, 5_000)).toBeUndefined();
});

test('the trouble lasts between resends, and ends with the first accepted push of that sender', async () => {
  const harness = await securedHarness();
  await send(harness, PUSH, PROMETHEUS);
  const first = await troubleAfter(harness, 5 * MINUTE);
  await send(harness, PUSH, PROMETHEUS);
  expect(await send(harness, PUSH, bearer('push'))).toBe(200);
  expect(first).toBeDefined();
  expect(await troubleAfter(harness, 9 * MINUTE)).toEqual(first);
  expect(await send(harness, PUSH, { ...PROMETHEUS, ...bearer('push') })).toBe(200);
  expect(await troubleAfter(harness, 0)).toBeUndefined();
});

test('a working sender at the same address neither hides the trouble nor makes it flap', async () => {
  const harness = await securedHarness();
  const shown: boolean[] = [];
  for (let i = 0; i < 4; i++) {
    await send(harness, PUSH, PROMETHEUS);
    await send(harness, PUSH, { ...PROMETHEUS, ...bearer('push') });
    shown.push((await troubleAfter(harness, MINUTE)) !== undefined);
  }
  expect(shown).toEqual([false, true, true, true]);
  expect(await troubleAfter(harness, 9 * MINUTE)).toBeUndefined();
});

test('nothing that a stranger sends shows in the trouble or in the log', async () => {
  const harness = await securedHarness();
  const mark = 'stranger'.repeat(100);
  await send(harness, PUSH, {
    ...basic(`${mark}:${mark}`),
    'user-agent': mark,
    'x-forwarded-for': mark,
  });
  await send(harness, `GET /ping/${mark}`);
  await send(harness, `POST /in/webhook/${mark}`);
  const trouble = await troubleAfter(harness, 5_000);
  expect(trouble?.problem.match(/127\.0\.0\.1/g)).toHaveLength(3);
  expect(JSON.stringify([trouble, harness.logLines])).not.toContain('stranger');
});

test('many senders are one trouble of a bounded size', () => {
  const clock = new HandClock(0);
  const senders = new RefusedSenders(clock);
  for (let i = 0; i < 1_000; i++)
    senders.noteRefused({ input: 'alerts', address: `fd00::${i}`, program: '' }, 'wrong');
  clock.advance(5_000);
  expect(senders.troubles('n1').map(({ problem }) => problem)).toEqual([
    expect.stringMatching(/^n1 refuses (?:alerts from [^;]*; ){3}and 97 more\.$/),
  ]);
  const [{ addresses, problem } = {}] = senders.troubles('n1');
  expect(addresses).toEqual(problem?.match(/fd00::\d+/g));
});

test('a 401 that a password answers is no refusal, also after a repair and for two clients at once', async () => {
  const harness = await securedHarness();
  await send(harness, PUSH, basic('ann:typo'));
  expect(await troubleAfter(harness, MINUTE)).toBeDefined();
  await send(harness, PUSH, basic('ann:ann-pass'));
  for (const clients of [1, 2, 1]) {
    for (let i = 0; i < clients; i++) expect(await send(harness, PUSH)).toBe(401);
    expect(await troubleAfter(harness, 1_000)).toBeUndefined();
    for (let i = 0; i < clients; i++) await send(harness, PUSH, basic('ann:ann-pass'));
    expect(await troubleAfter(harness, MINUTE)).toBeUndefined();
  }
});

test('a 401 that a password answers does not renew the quiet time', async () => {
  const harness = await securedHarness();
  for (const password of ['typo', 'ann-pass', 'typo'])
    await send(harness, PUSH, basic(`ann:${password}`));
  expect(await troubleAfter(harness, 9 * MINUTE)).toBeDefined();
  await send(harness, PUSH);
  await send(harness, PUSH, basic('ann:ann-pass'));
  expect(await troubleAfter(harness, MINUTE)).toBeUndefined();
});

test.each([
  [`POST /in/webhook/${STALE}`, `POST /in/webhook/${KEY}`, 'the key of its intake'],
  ['GET /ping/backup-of-the-databse', 'GET /ping/backup', 'correct the name or the key'],
])('only the quiet time ends the trouble of %s', async (broken, good, remedy) => {
  const harness = await securedHarness();
  await send(harness, broken, bearer('push'));
  expect(await send(harness, good, bearer('push'))).toBeLessThan(300);
  expect((await troubleAfter(harness, 59 * MINUTE))?.remedy).toContain(remedy);
  expect(await troubleAfter(harness, MINUTE)).toBeUndefined();
});

test('a known program is named first, and equal sentences are said once', async () => {
  const harness = await securedHarness();
  for (const program of ['a', 'b', 'c']) await send(harness, PUSH, { 'user-agent': program });
  await send(harness, PUSH, PROMETHEUS);
  expect((await troubleAfter(harness, 5_000))?.problem).toMatch(
    /^n1 refuses alerts from Prometheus [^;]*; alerts from a sender [^;]*$/,
  );
});

/** Returns whether the trouble is critical after some minutes, or undefined if there is no trouble. */
async function criticalAfter(harness: ApiHarness, minutes: number): Promise<boolean | undefined> {
  const trouble: { readonly isCritical?: boolean } | undefined = await troubleAfter(
    harness,
    minutes * MINUTE,
  );
  return trouble?.isCritical;
}

function replaceKey(harness: ApiHarness, key: string): void {
  const read = readConfig(CONFIG.replace(KEY, key), { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
}

test.each([
  [true, PROMETHEUS],
  [true, { ...PROMETHEUS, 'x-forwarded-for': '10.1.2.3, fd00::1' }],
  [false, { ...PROMETHEUS, 'x-forwarded-for': '10.1.2.3, 203.0.113.7' }],
  [false, { ...PROMETHEUS, 'x-real-ip': '203.0.113.7' }],
  [false, { ...PROMETHEUS, forwarded: 'for="[2001:db8::1]:4711";proto=https' }],
  [false, bearer('never-valid')],
  [false, bearer('read')],
  [false, basic('ann:guess')],
])('critical is %s for a refused push with %j', async (isCritical, headers) => {
  const harness = await securedHarness();
  await send(harness, PUSH, headers);
  expect(await criticalAfter(harness, 5)).toBe(isCritical);
});

test.each([bearer('push'), basic('ann:ann-pass'), basic('anybody:token-of-push')])(
  'a sender whose credential %j was removed from the web configuration is critical',
  async (headers) => {
    const harness = await securedHarness();
    expect(await send(harness, PUSH, headers)).toBe(200);
    const hash = createHash('sha256').update('token-of-read').digest('hex');
    harness.use({ ...OPEN, tokens: new Map([[hash, { name: 'new', scopes: SCOPES }]]) });
    expect(await send(harness, PUSH, headers)).toBe(401);
    expect(await criticalAfter(harness, 5)).toBe(true);
    expect(await send(harness, PUSH, bearer('read'))).toBe(200);
    expect(await criticalAfter(harness, 0)).toBeUndefined();
  },
);

test.each(['revoked', 'expired'])(
  'a token that is %s before its first use is critical',
  async (how) => {
    const harness = await openHarness({ web: { ...OPEN, hasAccounts: true } });
    const add = (name: string, scope: Scope, expiresAt: number | null): void => {
      const hash = createHash('sha256').update(`token-of-${name}`).digest('hex');
      harness.node.fold([
        { kind: 'token', name, hash, scopes: [scope], teams: [], expiresAt, maker: null },
      ]);
    };
    add('read', 'read', null);
    add('push', 'push', how === 'expired' ? harness.clock.now() + MINUTE : null);
    expect(await criticalAfter(harness, 2)).toBeUndefined();
    if (how === 'revoked') harness.node.fold([{ kind: 'revokeToken', name: 'push' }]);
    expect(await send(harness, PUSH, bearer('push'))).toBe(401);
    expect(await criticalAfter(harness, 5)).toBe(true);
    expect((await troubleAfter(harness, 0))?.problem).toContain('a secret of the token push that');
  },
);

test('the replaced key of an intake is critical at once, until its sender has the new key', async () => {
  const harness = await securedHarness();
  await send(harness, `POST /in/webhook/${STALE}`);
  expect(await criticalAfter(harness, 5)).toBe(false);
  expect(await criticalAfter(harness, 60)).toBeUndefined();
  replaceKey(harness, 'newer-key-0123456789');
  expect(await send(harness, `POST /in/webhook/${KEY}`)).toBe(401);
  expect(await criticalAfter(harness, 0)).toBe(true);
  await send(harness, 'POST /in/webhook/newer-key-0123456789');
  expect(await criticalAfter(harness, 0)).toBeUndefined();
});

test('a short refusal wakes nobody, also while strangers keep the trouble going', async () => {
  const harness = await securedHarness();
  const stranger = { ...PROMETHEUS, 'x-forwarded-for': '203.0.113.7' };
  const seen = new Set<boolean | undefined>();
  for (let minute = 0; minute < 20; minute++) {
    const isRotating = minute >= 8 && minute < 11;
    await send(harness, PUSH, { ...PROMETHEUS, ...bearer(isRotating ? 'old' : 'push') });
    await send(harness, PUSH, stranger);
    seen.add(await criticalAfter(harness, 1));
  }
  expect([...seen]).toEqual([false]);
});

const prometheusAt = (address: string) =>
  ({ input: 'alerts', address, program: 'Prometheus' }) as const;

test('a thousand strangers do not push a real sender out', () => {
  const clock = new HandClock(0);
  const senders = new RefusedSenders(clock);
  senders.noteRefused(prometheusAt('10.9.9.9'), 'wrong', 'Prometheus');
  for (let i = 0; i < 1_000; i++) senders.noteRefused(prometheusAt(`2001:db8::${i}`), 'wrong');
  clock.advance(5 * MINUTE);
  expect(senders.troubles('n1')).toMatchObject([
    { isCritical: true, addresses: ['10.9.9.9', expect.anything(), expect.anything()] },
  ]);
});

test('a replacement at a new address ends the trouble, but a working replica does not', () => {
  const clock = new HandClock(0);
  const senders = new RefusedSenders(clock);
  senders.noteAccepted(prometheusAt('10.0.0.2'), false);
  senders.noteRefused(prometheusAt('10.0.0.1'), 'wrong', 'Prometheus');
  senders.noteAccepted(prometheusAt('10.0.0.2'), false);
  clock.advance(5 * MINUTE);
  expect(senders.troubles('n1')).toMatchObject([{ isCritical: true }]);
  senders.noteAccepted(prometheusAt('10.0.0.3'), false);
  expect(senders.troubles('n1')).toEqual([]);
});
