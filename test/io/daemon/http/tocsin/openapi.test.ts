/** The OpenAPI document agrees with the server: the same routes, and answers of the same shape. */

import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { fingerprint } from '../../../../../src/commands/labels.ts';
import { ABSENCES } from '../../../../../src/commands/on-call/overrides.ts';
import {
  alertGroupSchema,
  alertSchema,
  clusterStatusSchema,
  silenceIdSchema,
  silenceSchema,
} from '../../../../../src/io/service/api/alertmanager.ts';
import { HISTORY_PATHS } from '../../../../../src/io/service/api/history.ts';
import { TOCSIN_API, type Operation } from '../../../../../src/io/service/api/operation.ts';
import { API, OPERATIONS } from '../../../../../src/io/service/api/operations.ts';
import { PREVIEW_PATH } from '../../../../../src/io/service/api/preview.ts';
import { REDUCERS_MAX } from '../../../../../src/projections/fold/state/reducers.ts';
import { check, heartbeat, receiver } from '../../../../support/scenario-config.ts';
import { calendarLink, override, PEOPLE, rotation } from '../../../../support/schedules.ts';
import { intake } from '../../../connectors/intakes/fixtures.ts';
import { basic, KEY, openSite, PASSWORD, type Client } from '../accounts/site.ts';
import { NOON, openHarness, type ApiResponse, type ApiHarness } from '../harness.ts';

type Json = Readonly<Record<string, unknown>>;

const PAGE = ['alertname', 'TocsinPage', 'id', '1', 'to', 'ben'];
const LOUD = fingerprint(['alertname', 'Loud']);

const SOURCE = `
checks: [{name: Slow, series: 'disks.*'}]
heartbeats: [{name: backup}]
intakes: [{name: zabbix}]
monitors: [{name: graphite}]
receivers: [{name: team}]
time_intervals: [{name: night}]
`;

/** Firing, silenced and pending alerts, notifications, a monitor, an audit event. */
async function busyHarness(): Promise<ApiHarness> {
  const checks = [
    check({ series: 'servers.*.cpu' }),
    check({ name: 'Slow', series: 'disks.*', for: '5m' }),
  ];
  const harness = await openHarness(
    {},
    {
      checks,
      heartbeats: [heartbeat()],
      intakes: [intake()],
      monitors: [
        {
          name: 'graphite',
          type: 'graphite',
          intervalMs: 1_000,
          timeoutMs: 1_000,
          settings: '{"targets":[]}',
        },
      ],
      receivers: [receiver('team', true, false), ...PEOPLE.slice(1)],
      schedules: [{ name: 'primary', zone: 'UTC', rotations: [rotation()] }],
      escalations: [{ name: 'ops', steps: [{ notify: ['ben'], waitMs: 60_000 }] }],
    },
    REDUCERS_MAX,
    SOURCE,
  );
  harness.monitors = [
    {
      name: 'graphite',
      type: 'graphite',
      polls: 3,
      failures: 1,
      problem: 'no answer',
      dropped: [{ reason: 'late', count: 2, sample: 'a.b', at: NOON }],
      shared: { monitor: 'other', series: 'a.b' },
    },
  ];
  await harness.post('/api/v2/silences', {
    matchers: [{ name: 'alertname', value: 'Quiet', isRegex: false }],
    startsAt: new Date(NOON).toISOString(),
    endsAt: new Date(NOON + 600_000).toISOString(),
    createdBy: 'ann',
    comment: 'planned',
    annotations: { ticket: '7' },
  });
  await harness.post('/api/v2/alerts', [
    { labels: { alertname: 'Loud' } },
    { labels: { alertname: 'Quiet' } },
  ]);
  await harness.post('/tocsin/v1/observations', 'servers.a.cpu 99\ndisks.b 99');
  harness.clock.advance(30_000);
  harness.node.decide();
  const notification = `${harness.node.view().index}.0`;
  harness.node.fold([{ kind: 'attempt', notification, try: 1, node: 'n1' }]);
  await harness.post('/tocsin/v1/acks', { alerts: [LOUD], author: 'ann' });
  const absence = { person: 'ben', startsAt: NOON + 600_000, endsAt: NOON + 900_000 };
  const away = {
    ...override('a1', 'cy', absence.startsAt, absence.endsAt),
    schedule: ABSENCES,
    absence,
  };
  harness.node.fold([override('o1', 'cy', NOON, NOON + 600_000), away, calendarLink('l1')]);
  const terms = { cluster: '', periodMs: 15_000, refreshMs: 1, settleMs: 1, shards: ['b'] };
  harness.node.fold([{ kind: 'sender', sender: 'b', signal: 'alive', terms }]);
  harness.node.fold([{ kind: 'page', labels: PAGE, to: 'ben', summary: 'help', author: 'ann' }]);
  const user = { issuer: 'http://127.0.0.1:1', name: 'ann', email: null, groups: [] };
  harness.node.fold([{ kind: 'signIn', id: 's1', ...user, endsAt: NOON + 600_000 }]);
  harness.node.takesRequestedSteps();
  return harness;
}

const DEFINED = {
  checks: { series: 'a.*', above: 1 },
  heartbeats: { interval: '1m', grace: '1m' },
  intakes: { key: 'another-key-of-an-intake' },
  monitors: { host: {} },
  receivers: {},
  time_intervals: {},
  people: { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] },
  schedules: { rotations: [{ people: ['ben'], start: '2026-01-05T09:00', shift: '1w' }] },
  escalations: { steps: [{ notify: ['primary'] }] },
  subscriptions: { matchers: ['severity="critical"'], receiver: 'team' },
  teams: { people: ['ben'], groups: ['sre'] },
};

/** What to send to each operation that has parameters or a body. */
const REQUESTS: Readonly<Record<string, { readonly path: string; readonly body?: unknown }>> = {
  'POST /observations': { path: '/observations', body: [{ series: 'a.b', value: 1 }] },
  'DELETE /members/{node}': { path: '/members/n1' },
  'POST /receivers/{name}/test': { path: '/receivers/team/test', body: {} },
  'GET /forms/{kind}': { path: '/forms/people' },
  'POST /schedule-preview': { path: '/schedule-preview', body: { schedule: DEFINED.schedules } },
  'POST /subscription-preview': {
    path: '/subscription-preview',
    body: { subscription: { matchers: ['alertname=~".+"'] } },
  },
  'POST /on-call-preview': {
    path: '/on-call-preview',
    body: { kind: 'schedules', name: 'primary', definition: DEFINED.schedules },
  },
  'POST /series/forget': { path: '/series/forget', body: { match: 'disks.*', author: 'ann' } },
  'POST /acks': { path: '/acks', body: { alerts: [LOUD], author: 'ann', duration: '1h' } },
  'DELETE /acks/{fingerprint}': { path: `/acks/${LOUD}` },
  'POST /acks/withdraw': {
    path: '/acks/withdraw',
    body: { alerts: [LOUD], acknowledgedBy: 'ann' },
  },
  'POST /pages': { path: '/pages', body: { to: 'ben', summary: 'help', author: 'ann' } },
  'DELETE /pages/{fingerprint}': { path: `/pages/${fingerprint(PAGE)}` },
  'POST /alerts/close': {
    path: '/alerts/close',
    body: { alerts: [fingerprint(PAGE), LOUD], author: 'ann' },
  },
  'POST /alerts/notes': {
    path: '/alerts/notes',
    body: { alerts: [LOUD], author: 'ann', text: 'looking' },
  },
  'POST /alerts/notes/withdraw': {
    path: '/alerts/notes/withdraw',
    body: { alerts: [LOUD], author: 'ann', text: 'looking' },
  },
  'POST /alerts/preview': { path: '/alerts/preview', body: { alerts: [LOUD] } },
  'POST /alerts/reassign': {
    path: '/alerts/reassign',
    body: { alerts: [fingerprint(PAGE)], author: 'ann', to: 'ops' },
  },
  'POST /escalations/next': {
    path: '/escalations/next',
    body: { alerts: [fingerprint(PAGE)], author: 'ann' },
  },
  'DELETE /senders/{name}': { path: '/senders/b' },
  'POST /import': { path: '/import', body: { silences: [] } },
  'POST /leader': { path: '/leader', body: { to: null } },
  'GET /silences/preview': { path: '/silences/preview?filter=alertname%3D%22Quiet%22' },
  'GET /silences/{id}': { path: '/silences/fresh-1' },
  'GET /alerts': { path: '/alerts?fingerprint=0000000000000000' },
  'GET /routing/match': { path: '/routing/match?label=alertname%3DQuiet' },
  'GET /routing/forecast': { path: '/routing/forecast?label=alertname%3DQuiet' },
  'GET /alerts/details': { path: '/alerts/details' },
  'GET /notifications/{id}/message': { path: '/notifications/6.0/message' },
  'GET /checks/{name}': { path: '/checks/Slow' },
  'GET /heartbeats/{name}': { path: '/heartbeats/backup' },
  'GET /intakes/{name}': { path: '/intakes/zabbix' },
  'GET /intakes/{name}/last-body': { path: '/intakes/zabbix/last-body' },
  'POST /intakes/{name}/preview': { path: '/intakes/zabbix/preview', body: { body: '{}' } },
  'GET /monitors/{name}': { path: '/monitors/graphite' },
  'GET /receivers/{name}': { path: '/receivers/team' },
  'GET /time_intervals/{name}': { path: '/time_intervals/night' },
  'GET /schedules/{name}/shifts': { path: '/schedules/primary/shifts' },
  'POST /schedules/{name}/overrides': {
    path: '/schedules/primary/overrides',
    body: { person: 'ben', endsAt: new Date(NOON + 600_000).toISOString(), author: 'ann' },
  },
  'DELETE /schedules/{name}/overrides/{id}': { path: '/schedules/primary/overrides/o1' },
  'POST /people/{name}/away': {
    path: '/people/cy/away',
    body: { cover: 'ben', endsAt: new Date(NOON + 600_000).toISOString(), author: 'ann' },
  },
  'GET /people/{name}/away': { path: '/people/ben/away' },
  'DELETE /people/{name}/away/{id}': { path: '/people/ben/away/a1' },
  'POST /people/{name}/leave': { path: '/people/own/leave', body: { successor: 'ben' } },
  'DELETE /sessions/{user}': { path: '/sessions/ann' },
  'POST /calendar-links': {
    path: '/calendar-links',
    body: { schedule: 'primary', person: 'ben', author: 'ann' },
  },
  'DELETE /calendar-links/{id}': { path: '/calendar-links/l1' },
  ...Object.fromEntries(
    Object.entries(DEFINED).flatMap(([kind, body]) => [
      [`PUT /${kind}/{name}`, { path: `/${kind}/own`, body }],
      [`DELETE /${kind}/{name}`, { path: `/${kind}/own` }],
      [
        `POST /definitions/${kind}/{name}/rename`,
        { path: `/definitions/${kind}/own/rename`, body: { name: 'renamed' } },
      ],
      [
        `POST /definitions/${kind}/{name}/dry-run`,
        { path: `/definitions/${kind}/own/dry-run`, body: { definition: body } },
      ],
      [
        `GET /definitions/${kind}/{name}/dependents`,
        { path: `/definitions/${kind}/own/dependents` },
      ],
      ...['GET', 'PUT', 'DELETE'].map((method) => [
        `${method} /definitions/${kind}/{name}`,
        { path: `/definitions/${kind}/own`, body: method === 'PUT' ? body : undefined },
      ]),
    ]),
  ),
  'GET /instances': { path: '/instances?check=Slow' },
  'GET /explain': { path: `/explain?alert=${encodeURIComponent('{alertname=~".+"}')}` },
};

function ask(harness: ApiHarness, { method, path }: Operation): Promise<ApiResponse> {
  const request = REQUESTS[`${method} ${path}`] ?? { path };
  const body = request.body === undefined ? {} : { body: JSON.stringify(request.body) };
  return harness.request(`/tocsin/v1${request.path}`, { method, ...body });
}

/** Fails for a field that the schema does not have, too: parsing leaves it out. */
function expectToBe(schema: z.ZodType, answer: unknown): void {
  expect(schema.parse(answer)).toEqual(answer);
}

describe('/tocsin/v1/openapi.json', () => {
  it('has each route of the server, and no other', async () => {
    const harness = await openHarness({ prefix: '/ops' });
    const document = (await harness.get('/ops/tocsin/v1/openapi.json')).json() as {
      readonly servers: unknown;
      readonly paths: Readonly<Record<string, Json>>;
    };
    const documented = Object.entries(document.paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
    );
    const served = harness
      .routes()
      .filter((route) => route.includes(' /tocsin/v1'))
      .map((route) => route.replaceAll(/:(\w+)/g, '{$1}'));
    expect(served.length).toBeGreaterThan(10);
    expect(documented.toSorted()).toEqual([...new Set(served)].toSorted());
    expect(document.servers).toEqual([{ url: '/ops' }]);
  });

  it('refers only to schemas that it has, and names each operation once', async () => {
    const harness = await openHarness();
    const { text, json } = await harness.get('/tocsin/v1/openapi.json');
    const { components } = json() as { components: { schemas: Json } };
    const named = [...text.matchAll(/"\$ref":"#\/components\/schemas\/(\w+)"/g)].map(
      ([, id]) => id,
    );
    expect(named.length).toBeGreaterThan(10);
    expect(Object.keys(components.schemas)).toEqual(expect.arrayContaining(named));
    expect(text).not.toContain('inline');
    const ids = [...text.matchAll(/"operationId":"(\w+)"/g)].map(([, id]) => id);
    expect(new Set(ids).size).toBe(OPERATIONS.length);
  });

  // test/system/blackbox/history/history.test.ts tests the routes that a thread answers from a log.
  const fromLog = new Set<string>([
    ...Object.values(HISTORY_PATHS),
    TOCSIN_API + API.history.incident.path,
    TOCSIN_API + PREVIEW_PATH,
  ]);
  const ofAccounts: readonly Operation[] = [
    ...Object.values(API.accounts),
    ...Object.values(API.tokens),
  ];
  it('the operations of accounts and tokens answer as their schemas say', async () => {
    const { ok } = await openSite({}, { externalUrl: 'https://tocsin.example' });
    const asked = new Set<Operation>();
    const call = async (operation: Operation, body?: object, client: Client = KEY) => {
      const answer = await ok(
        client,
        `${operation.method} ${TOCSIN_API}${operation.path.replace('{name}', 'ana')}`,
        body,
      );
      expectToBe(operation.answer['application/json'] ?? z.never(), answer);
      asked.add(operation);
      return answer;
    };
    const { accounts, tokens } = API;
    const password = PASSWORD;
    const secret = (await call(accounts.invite))['url']?.split('/').at(-1);
    await call(accounts.checkInvitation, { secret });
    await call(accounts.redeem, { secret, password });
    await call(accounts.signIn, { name: 'ana', password });
    await call(accounts.changePassword, { oldPassword: password, password }, basic('ana'));
    await call(accounts.setRole, { role: 'admin' });
    await call(tokens.create, { name: 'ana', scopes: ['push'] });
    for (const each of [accounts.list, accounts.end, tokens.list, tokens.revoke]) await call(each);
    expect(asked.size).toBe(ofAccounts.length);
  });

  const withJson = OPERATIONS.filter(
    ({ answer, path }) => 'application/json' in answer && !fromLog.has(TOCSIN_API + path),
    // test/io/daemon/http/me/channels.test.ts tests the routes that need a person.
  ).filter((each) => !each.path.startsWith('/me/') && !ofAccounts.includes(each));
  it.each(withJson.map((each) => [`${each.method} ${each.path}`, each] as const))(
    '%s answers as its schema says',
    async (_, operation) => {
      const harness = await busyHarness();
      const put = OPERATIONS.find(
        ({ method, path }) =>
          method === 'PUT' &&
          path === operation.path.replace(/\/(?:rename|dependents|dry-run)$/, ''),
      );
      if (put !== undefined) expect(await ask(harness, put)).toMatchObject({ status: 201 });
      if (operation.path.endsWith('/withdraw')) await ask(harness, API.acks.note);
      if (operation.path.endsWith('/leave'))
        await harness.request('/tocsin/v1/definitions/people/own', {
          method: 'PUT',
          body: JSON.stringify(DEFINED.people),
        });
      const answer = await ask(harness, operation);
      expect(answer).toMatchObject({ status: 200 });
      expectToBe(operation.answer['application/json'] ?? z.never(), answer.json());
    },
  );
});

describe('the types of API v2 that our own clients use', () => {
  it('are those of the answers', async () => {
    const harness = await busyHarness();
    const read = async (path: string): Promise<unknown> =>
      (await harness.get(`/api/v2${path}`)).json();
    const alerts = await read('/alerts');
    expect(alerts).toHaveLength(4);
    expectToBe(z.array(alertSchema), alerts);
    expectToBe(z.array(alertGroupSchema), await read('/alerts/groups'));
    const silences = await read('/silences');
    expect(silences).toMatchObject([{ annotations: { ticket: '7' } }]);
    expectToBe(z.array(silenceSchema), silences);
    expectToBe(clusterStatusSchema, await read('/status'));
    const posted = await harness.post('/api/v2/silences', {
      matchers: [{ name: 'a', value: 'b', isRegex: false }],
      startsAt: new Date(NOON).toISOString(),
      endsAt: new Date(NOON + 600_000).toISOString(),
      createdBy: 'ann',
      comment: 'planned',
    });
    expectToBe(silenceIdSchema, posted.json());
  });
});
