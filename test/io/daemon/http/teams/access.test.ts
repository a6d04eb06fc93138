/**
 * Tries every route that can change something, as each kind of client, on things that the team payments owns. A new route
 * fails the first test until it has a row here. A refusal must commit nothing.
 */

import { expect, it } from 'vitest';
import { isOwnable, type DefinitionKind } from '../../../../../src/commands/config/kinds.ts';
import { keyHashOf } from '../../../../../src/io/base/lib/key-hash.ts';
import { ROUTES } from '../../../../../src/io/daemon/http/route-table.ts';
import {
  KIND_OPERATIONS,
  REFERENCE_OPERATIONS,
} from '../../../../../src/io/service/api/definitions.ts';
import { NOON } from '../harness.ts';
import { HOOK, openCompany, type Client, type Company } from './company.ts';

/**
 * gita is a member, sam is a member of another team, and rita is a member who may only read. leo was a member, and has
 * left with his session open. One token is a member, and the other token has no team.
 */
const CLIENTS = ['leo', 'rita', 'sam', 'plainToken', 'paymentsToken', 'gita', 'admin'] as const;

const ALLOWED = {
  readers: ['rita', 'sam', 'plainToken', 'paymentsToken', 'gita', 'admin'],
  /** Ownership never stops a page or an answer. */
  allTeams: ['sam', 'plainToken', 'paymentsToken', 'gita', 'admin'],
  people: ['sam', 'gita'],
  owners: ['paymentsToken', 'gita', 'admin'],
  admins: ['admin'],
  /** These clients have no accounts. `accounts/every-route.test.ts` tries each role. */
  accounts: [],
} satisfies Record<string, readonly Client[]>;

interface Attempt {
  /** The values of the parameters in the route's path, in their order. */
  readonly params?: readonly string[];
  readonly body?: unknown;
}

/** Makes what one attempt needs, as the admin. `id` differs for each attempt, and is valid as any name. */
type Prepare = (ok: AsAdmin, id: string) => Attempt | Promise<Attempt>;
type AsAdmin = (request: string, body?: unknown) => Promise<Record<string, string>>;

/** `status` is the answer to an allowed client, if this test server cannot carry the request out. */
type Row = readonly [allowed: keyof typeof ALLOWED, prepare?: Prepare, status?: number];

const LATER = new Date(NOON + 1_800_000).toISOString();
const AUTHOR = { author: 'somebody' };
const ROTATIONS = [{ people: ['hugo'], start: '2020-01-06T09:00', shift: '1w' }];

const BODIES: Readonly<Record<DefinitionKind, (id: string) => object>> = {
  checks: () => ({ series: 'load.*', above: 5 }),
  heartbeats: () => ({ interval: '1h', grace: '5m' }),
  intakes: (id) => ({ key: keyHashOf(id) }),
  monitors: () => ({ tcp: { address: '127.0.0.1:1' } }),
  receivers: () => HOOK,
  time_intervals: () => ({}),
  people: () => HOOK,
  schedules: () => ({ rotations: ROTATIONS }),
  escalations: () => ({ steps: [{ notify: ['hugo'] }] }),
  subscriptions: (id) => ({ matchers: [`job="${id}"`], receiver: 'default' }),
  teams: () => ({}),
};

function ownedBody(kind: DefinitionKind, id: string): object {
  return { ...BODIES[kind](id), ...(isOwnable(kind) && { team: 'payments' }) };
}

/** Returns an attempt on a new definition of payments. */
const on =
  (kind: DefinitionKind, bodyOf?: (id: string) => unknown): Prepare =>
  async (ok, id) => {
    await ok(`PUT ${kind}/${id}`, ownedBody(kind, id));
    return { params: [id], body: bodyOf?.(id) };
  };

const withBody =
  (body: unknown): Prepare =>
  () => ({ body });

/** Returns the fingerprint of a new page by hand, which a policy of payments escalates. */
async function page(ok: AsAdmin, id: string): Promise<string> {
  await on('escalations')(ok, id);
  const made = await ok('POST /tocsin/v1/pages', { to: id, summary: id, ...AUTHOR });
  return made['fingerprint'] ?? '';
}

const answer =
  (more: object = {}): Prepare =>
  async (ok, id) => ({ body: { alerts: [await page(ok, id)], ...AUTHOR, ...more } });

const SILENCE = {
  matchers: [{ name: 'team', value: 'payments', isRegex: false }],
  startsAt: new Date(NOON).toISOString(),
  endsAt: LATER,
  createdBy: 'somebody',
  comment: 'maintenance',
};
const OVERRIDE = { person: 'sam', endsAt: LATER, ...AUTHOR };

const HOSTED = {
  alerts: (name: string) => ({
    name,
    metric: 'load.*',
    alert_criteria: { type: 'above', above_value: 5 },
  }),
  schedules: (name: string) => ({ name, start_time: '22:00', duration: 60, repeat: ['mon'] }),
  notifications: (description: string) => ({
    description,
    type: 'webhook',
    destination: 'http://127.0.0.1:1/',
  }),
};

/** Returns an attempt on a new item of Hosted Graphite's API. Payments owns the item, unless it is a channel. */
const hosted =
  (collection: keyof typeof HOSTED, bodyOf?: (id: string) => unknown): Prepare =>
  async (ok, id) => {
    const made = await ok(`POST /v2/${collection}`, HOSTED[collection](id));
    if (collection !== 'notifications') {
      const path = `${collection === 'alerts' ? 'checks' : 'time_intervals'}/${id}`;
      const { definition } = await ok(`GET ${path}`);
      await ok(`PUT ${path}`, { ...Object(definition), team: 'payments' });
    }
    return { params: [made['id'] ?? ''], body: bodyOf?.(id) };
  };

function hostedRows(
  collection: keyof typeof HOSTED,
  [creators, changers]: readonly [Row[0], Row[0]],
): Record<string, Row> {
  const renamed = (id: string): object => HOSTED[collection](`${id}-new`);
  return {
    [`POST /v2/${collection}`]: [creators, (_, id) => ({ body: HOSTED[collection](id) })],
    [`PUT /v2/${collection}/:id`]: [changers, hosted(collection, renamed)],
    [`DELETE /v2/${collection}/:id`]: [changers, hosted(collection)],
  };
}

const DEFINITION_ROWS = [...KIND_OPERATIONS, ...REFERENCE_OPERATIONS].flatMap(
  ([kind, operations]) =>
    Object.values(operations)
      .filter(({ method }) => method !== 'GET')
      .map(({ method, path }): readonly [string, Row] => {
        const bodyOf = (id: string): unknown =>
          ({ PUT: ownedBody(kind, id), POST: { name: `${id}-new` } })[method as string];
        return [
          `${method} /tocsin/v1${path.replace('{name}', ':name')}`,
          [isOwnable(kind) ? 'owners' : 'admins', on(kind, bodyOf)],
        ];
      }),
);

const invited: Prepare = async (ok) => {
  await ok('POST /tocsin/v1/people/hugo/invitation');
  return { params: ['hugo'], body: { role: 'viewer' } };
};

const ROWS: Readonly<Record<string, Row>> = {
  ...Object.fromEntries(DEFINITION_ROWS),
  ...hostedRows('alerts', ['allTeams', 'owners']),
  ...hostedRows('schedules', ['allTeams', 'owners']),
  ...hostedRows('notifications', ['admins', 'admins']),
  'POST /v2/alerts/muted': ['allTeams', hosted('alerts', () => ({ duration: 5 }))],
  'DELETE /v2/alerts/muted': ['allTeams', hosted('alerts')],
  'POST /v2/alerts/:id/muted': ['allTeams', hosted('alerts', () => ({ duration: 5 }))],
  'DELETE /v2/alerts/:id/muted': ['allTeams', hosted('alerts')],
  'POST /api/v2/silences': ['allTeams', withBody(SILENCE)],
  'DELETE /api/v2/silence/:id': [
    'allTeams',
    async (ok) => ({ params: [(await ok('POST /api/v2/silences', SILENCE))['silenceID'] ?? ''] }),
  ],
  'POST /tocsin/v1/acks': ['allTeams', answer()],
  'DELETE /tocsin/v1/acks/:fingerprint': [
    'allTeams',
    async (ok, id) => {
      const alerts = [await page(ok, id)];
      await ok('POST /tocsin/v1/acks', { alerts, ...AUTHOR });
      return { params: alerts };
    },
  ],
  'POST /tocsin/v1/acks/withdraw': [
    'allTeams',
    async (ok, id) => {
      const alerts = [await page(ok, id)];
      await ok('POST /tocsin/v1/acks', { alerts, ...AUTHOR });
      return { body: { alerts, acknowledgedBy: AUTHOR.author } };
    },
  ],
  'POST /tocsin/v1/escalations/next': ['allTeams', answer()],
  'POST /tocsin/v1/alerts/close': ['allTeams', answer()],
  'POST /tocsin/v1/alerts/notes': ['allTeams', answer({ text: 'Looking.' })],
  // `late-notes.test.ts` tests that only the author or an administrator withdraws a note that exists.
  'POST /tocsin/v1/alerts/notes/withdraw': ['allTeams', answer({ text: 'Looking.' }), 404],
  'POST /tocsin/v1/alerts/reassign': [
    'allTeams',
    async (ok, id) => {
      await on('escalations')(ok, `${id}-next`);
      return answer({ to: `${id}-next` })(ok, id);
    },
  ],
  'POST /tocsin/v1/pages': [
    'allTeams',
    on('escalations', (to) => ({ to, summary: to, ...AUTHOR })),
  ],
  'DELETE /tocsin/v1/pages/:fingerprint': [
    'allTeams',
    async (ok, id) => ({ params: [await page(ok, id)] }),
  ],
  'POST /tocsin/v1/schedules/:name/overrides': ['allTeams', on('schedules', () => OVERRIDE)],
  'DELETE /tocsin/v1/schedules/:name/overrides/:id': [
    'allTeams',
    async (ok, id) => {
      await on('schedules')(ok, id);
      const made = await ok(`POST /tocsin/v1/schedules/${id}/overrides`, OVERRIDE);
      return { params: [id, made['id'] ?? ''] };
    },
  ],
  'POST /tocsin/v1/people/:name/away': [
    'allTeams',
    async (ok, id) => {
      await on('schedules')(ok, id);
      const { endsAt, startsAt } = SILENCE;
      return { params: ['hugo'], body: { startsAt, endsAt, cover: 'sam', ...AUTHOR } };
    },
  ],
  'DELETE /tocsin/v1/people/:name/away/:id': [
    'allTeams',
    async (ok) => {
      const { endsAt, startsAt } = SILENCE;
      const body = { startsAt, endsAt, cover: 'sam', ...AUTHOR };
      const made = await ok('POST /tocsin/v1/people/hugo/away', body);
      return { params: ['hugo', made['id'] ?? ''] };
    },
  ],
  'POST /tocsin/v1/calendar-links': [
    'allTeams',
    on('schedules', (schedule) => ({ schedule, ...AUTHOR })),
  ],
  'DELETE /tocsin/v1/calendar-links/:id': [
    'allTeams',
    async (ok, schedule) => {
      await on('schedules')(ok, schedule);
      const made = await ok('POST /tocsin/v1/calendar-links', { schedule, ...AUTHOR });
      return { params: [made['id'] ?? ''] };
    },
  ],
  'POST /tocsin/v1/series/forget': [
    'allTeams',
    async (ok) => {
      await ok('POST /tocsin/v1/observations', [{ series: 'load.a', value: 1 }]);
      return { body: { match: 'load.*', all: true, ...AUTHOR } };
    },
  ],
  'PUT /tocsin/v1/me/channels': ['people', withBody({ channels: [] })],
  'POST /tocsin/v1/me/channels/verify': ['people', withBody({ code: '123456' }), 409],
  'POST /tocsin/v1/me/channels/test': ['people', withBody({})],
  'POST /tocsin/v1/people/:name/leave': ['admins', on('people', () => ({ successor: 'sam' }))],
  'DELETE /tocsin/v1/sessions/:user': ['admins', () => ({ params: ['newcomer@example.com'] })],
  'POST /tocsin/v1/people/:name/invitation': ['admins', invited],
  'PUT /tocsin/v1/people/:name/account': ['admins', invited],
  'DELETE /tocsin/v1/people/:name/account': ['admins', invited],
  'PUT /tocsin/v1/me/password': ['accounts'],
  'POST /tocsin/v1/tokens': ['admins', withBody({ name: 'ci', scopes: ['read'] })],
  'DELETE /tocsin/v1/tokens/:name': [
    'admins',
    async (ok, name) => {
      await ok('POST /tocsin/v1/tokens', { name, scopes: ['read'] });
      return { params: [name] };
    },
  ],
  'POST /tocsin/v1/import': ['admins', withBody({ silences: [{ ...SILENCE, id: 'a' }] })],
  'POST /tocsin/v1/receivers/:name/test': ['admins', on('receivers', () => ({}))],
  'POST /tocsin/v1/intakes/:name/preview': ['admins', on('intakes', () => ({ body: '{}' }))],
  'DELETE /tocsin/v1/senders/:name': ['admins', () => ({ params: ['unknown'] }), 404],
  'DELETE /tocsin/v1/members/:node': ['admins', () => ({ params: ['n2'] }), 404],
  'POST /tocsin/v1/leader': ['admins', withBody({ to: null })],
  'POST /tocsin/v1/finalize': ['admins'],
  'POST /tocsin/v1/history/what-if': ['admins', withBody({}), 503],
  'POST /-/reload': ['admins'],
  'POST /tocsin/v1/preview': [
    'readers',
    (_, id) => ({ body: { check: ownedBody('checks', id), from: '-1h' } }),
    503,
  ],
  'POST /tocsin/v1/alerts/preview': ['readers', answer()],
  'POST /tocsin/v1/schedule-preview': [
    'readers',
    (_, id) => ({ body: { schedule: ownedBody('schedules', id) } }),
  ],
  'POST /tocsin/v1/on-call-preview': [
    'readers',
    on('schedules', (name) => ({
      kind: 'schedules',
      name,
      definition: ownedBody('schedules', name),
    })),
  ],
  'POST /tocsin/v1/subscription-preview': [
    'readers',
    (_, id) => ({ body: { subscription: ownedBody('subscriptions', id) } }),
  ],
};

it('has a row for each route that a client with a credential can change something by', () => {
  // Senders of alerts and answers by a link have no team, and `auth.test.ts` tests their scopes.
  const routes = Object.entries(ROUTES)
    .filter(
      ([route, { scope }]) => !route.startsWith('GET ') && !['public', 'push'].includes(scope),
    )
    .map(([route]) => route);
  expect(Object.keys(ROWS).sort()).toEqual(routes.sort());
});

async function companyAfterLeo(): Promise<Company> {
  const company = await openCompany();
  company.harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
  company.harness.node.takesRequestedSteps();
  await company.ok('admin', 'POST /tocsin/v1/people/leo/leave', { successor: 'sam' });
  return company;
}

it.for(Object.entries(ROWS))('%s', async ([route, [group, prepare, status]]) => {
  const { harness, ok, refused, send } = await companyAfterLeo();
  const allowed: readonly Client[] = ALLOWED[group];
  const outcomes: Record<string, unknown> = {};
  const expected: Record<string, unknown> = {};
  let attempt: Attempt | undefined;
  for (const client of CLIENTS) {
    // A refusal commits nothing, so the next client can make the same attempt.
    attempt ??= await prepare?.((...args) => ok('admin', ...args), `of-${client}`);
    harness.node.decide();
    const params = [...(attempt?.params ?? [])];
    const request = route.replaceAll(/:\w+/g, () => params.shift() ?? '');
    if (allowed.includes(client)) {
      const got = await send(client, request, attempt?.body);
      const isDone = status === undefined ? got.status < 300 : got.status === status;
      outcomes[client] = isDone ? 'allowed' : `${got.status} ${got.text}`;
      expected[client] = 'allowed';
      attempt = undefined;
      continue;
    }
    outcomes[client] = await refused(client, request, attempt?.body);
    const isForTeam = group === 'owners' && client !== 'rita';
    const reason = isForTeam ? /^403 .*the team "payments"/ : /^403 /;
    expected[client] = expect.stringMatching(client === 'leo' ? /^401 / : reason);
  }
  expect(outcomes).toEqual(expected);
});

it('gives the successor of a member no membership', async () => {
  const { ok } = await companyAfterLeo();
  expect(await ok('sam', 'GET /tocsin/v1/me')).toMatchObject({ teams: ['search'] });
  expect(await ok('sam', 'GET teams/payments')).toMatchObject({
    definition: { people: ['gita', 'rita', 'hugo'] },
  });
});
