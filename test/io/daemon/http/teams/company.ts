/** A server for a company with the teams payments and search, and one client for each way to be a member or not. */

import { createHash } from 'node:crypto';
import { expect } from 'vitest';
import type { Batch } from '../../../../../src/commands/command.ts';
import type { Scope } from '../../../../../src/io/base/ports/sign-in.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { OPEN, type WebSettings } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { SESSION_COOKIE, sessionId } from '../../../../../src/io/daemon/http/sign-in/sessions.ts';
import { NOON, openHarness, type ApiResponse } from '../harness.ts';

const ISSUER = 'https://login.example.com';
const LEAD: readonly Scope[] = ['read', 'silence', 'define'];
/** bcrypt of `bob-pass`, at the lowest possible cost. */
const BOB_HASH = '$2b$04$PtWMJe7QrMKB.ffGNVkqqOkkCpt7pRrvEtg6LH0wZJ.50PIsKzw6e';

/** No test sends a notification or polls. */
export const FILE = `
global: {ntfy_api_url: 'http://127.0.0.1:1'}
route: {receiver: default}
receivers: [{name: default}]
hosted_graphite: {graphite_url: 'http://127.0.0.1:1'}
`;

export const HOOK = { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] };

/** The groups with which each user has signed in. Users whose names are in {@link PEOPLE} are those people. */
const SESSIONS = {
  gita: ['leads'],
  sam: ['leads'],
  rita: ['readers'],
  leo: ['leads'],
  newcomer: ['leads', 'payments-sre'],
};
const PEOPLE = ['gita', 'sam', 'rita', 'leo', 'hugo'];

const TOKENS = {
  admin: { scopes: ['admin'] },
  paymentsToken: { scopes: LEAD, teams: ['payments'] },
  bothToken: { scopes: LEAD, teams: ['payments', 'search', 'gone'] },
  plainToken: { scopes: LEAD },
} as const;

export type Client = keyof typeof SESSIONS | keyof typeof TOKENS | 'bob' | 'proxied';

function webSettings(): WebSettings {
  const grants = [
    { by: 'group', value: 'leads', scopes: LEAD },
    { by: 'group', value: 'readers', scopes: ['read'] },
  ] as const;
  const digestOf = (token: string): string => createHash('sha256').update(token).digest('hex');
  const client = { clientId: 'tocsin', clientSecret: 'secret', groupsClaim: 'groups' };
  return {
    ...OPEN,
    oidc: { issuer: ISSUER, ...client, trustEmail: false, scopes: null, grants },
    proxyAuth: {
      from: [{ address: '127.0.0.1', prefix: 32 }],
      userHeader: 'X-User',
      groupsHeader: 'X-Groups',
      groupsSeparator: ',',
      grants,
    },
    users: new Map([['bob', { hash: BOB_HASH, scopes: LEAD }]]),
    tokens: new Map(
      Object.entries(TOKENS).map(([name, own]) => [digestOf(name), { name, ...own }]),
    ),
  };
}

function headersOf(client: Client): Record<string, string> {
  if (client === 'bob') return { authorization: `Basic ${btoa('bob:bob-pass')}` };
  if (client === 'proxied') return { 'x-user': 'pat', 'x-groups': 'leads, payments-sre' };
  if (client in TOKENS) return { authorization: `Bearer ${client}` };
  return { cookie: `${SESSION_COOKIE}test=${client}` };
}

/** What the setup of the first company has committed. Later companies fold these batches, and skip the requests. */
let setupBatches: readonly Batch[] | undefined;

/** gita, rita, leo and hugo are in payments, and sam is in search. hugo has the password of bob. */
export async function openCompany() {
  const harness = await openHarness({ web: webSettings() });
  const reload = (source: string): void => {
    const read = readConfig(source, { file: 'tocsin.yml' });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    harness.node.fold([{ kind: 'config', ...read.command }]);
  };
  /** `request` is `METHOD PATH`. A path without a leading slash is below `/tocsin/v1/definitions`. */
  const send = (client: Client, request: string, body?: unknown): Promise<ApiResponse> => {
    const [method = '', path = ''] = request.split(' ');
    return harness.request(path.startsWith('/') ? path : `/tocsin/v1/definitions/${path}`, {
      method,
      headers: headersOf(client),
      body: JSON.stringify(body),
    });
  };
  /** Like `send`, but the request must succeed. Returns the JSON of the answer. */
  const ok = async <Json = unknown>(...args: Parameters<typeof send>): Promise<Json> => {
    const answer = await send(...args);
    expect(answer.status < 300 || `${args[1]}: ${answer.text}`).toBe(true);
    return (answer.text === '' ? null : answer.json()) as Json;
  };
  /** Like `send`, but the request must commit nothing. Returns the status and the text of the answer. */
  const refused = async (...args: Parameters<typeof send>): Promise<string> => {
    const { index } = harness.node.view();
    const answer = await send(...args);
    expect(harness.node.view().index).toBe(index);
    return `${answer.status} ${String(answer.jsonOrDetail())}`;
  };
  const company = { harness, ok, refused, reload, send };
  if (setupBatches !== undefined) {
    for (const { commands } of setupBatches) harness.node.fold(commands);
    return company;
  }
  const setupStart = harness.node.batches.length;
  reload(FILE);
  for (const name of PEOPLE) {
    const identity = name === 'hugo' ? { login: 'bob' } : { email: `${name}@example.com` };
    await ok('admin', `PUT people/${name}`, { ...identity, ...HOOK });
  }
  const people = ['gita', 'rita', 'leo', 'hugo'];
  await ok('admin', 'PUT teams/payments', { people, groups: ['payments-sre'] });
  await ok('admin', 'PUT teams/search', { people: ['sam'] });
  for (const [name, groups] of Object.entries(SESSIONS)) {
    const email = `${name}@example.com`;
    const user = { name: email, email, groups, endsAt: NOON + 3_600_000 };
    harness.node.fold([{ kind: 'signIn', id: sessionId(name), issuer: ISSUER, ...user }]);
  }
  setupBatches = harness.node.batches.slice(setupStart);
  return company;
}

export type Company = Awaited<ReturnType<typeof openCompany>>;
