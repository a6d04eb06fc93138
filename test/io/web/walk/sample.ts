/** Runs the company of `tocsin demo --sample` with a login, which the demo itself does not offer. */

import { readFile } from 'node:fs/promises';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { request, type BrowserContextOptions } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { KINDS, type DefinitionKind } from '../../../../src/commands/config/kinds.ts';
import { BACKUP_KEY_FILE, BACKUP_KEY_HEADER } from '../../../../src/io/service/api/backup-key.ts';
import type { DefinitionItem } from '../../../../src/io/service/api/definitions.ts';
import { filesOf } from '../../../../src/io/tools/sample/installation.ts';
import { writeSample } from '../../../../src/io/tools/sample/sample.ts';
import { foldWithoutFreezing } from '../../../system/blackbox/in-process.ts';
import { scratch, start, until } from '../../../system/blackbox/program.ts';
import { startSink } from '../scenario.ts';

export type Role = 'admin' | 'responder';

export const ALL_KINDS = Object.keys(KINDS) as readonly DefinitionKind[];

/** The cookies of a browser that has signed in. */
type Session = NonNullable<BrowserContextOptions['storageState']>;

/** What a save without an edit must leave as it is. Each key is `KIND/NAME`. */
export type Stored = Readonly<Record<string, unknown>>;

export interface Sample {
  readonly url: string;
  readonly sessions: Readonly<Record<Role, Session>>;
  /** Returns all definitions and silences. */
  readonly readStored: () => Promise<Stored>;
  /** Returns the newest entry of the audit trail as text. Each change by a user adds an entry. */
  readonly readLastChange: () => Promise<string>;
}

type Send = <Answer>(method: string, to: string, data?: object) => Promise<Answer>;

type Sections = Partial<Record<DefinitionKind, readonly { readonly name: string }[]>>;

const DAY_MS = 86_400_000;

/** Starts the sample, which runs until the end of the test. Its channels lead to the demo's inbox on loopback. */
export async function startSample(): Promise<Sample> {
  const inboxPort = await startInbox();
  const folder = path.join(await scratch(), 'sample');
  foldWithoutFreezing();
  await writeSample(folder, inboxPort);
  const { configFile: config, dataDir } = filesOf(folder);
  const node = await start({ config, dataDir, name: 'sample', flags: ['--accounts'] });
  const url = node.url('');
  await until(async () => (await fetch(`${url}/-/ready`)).ok);

  const backupKey = (await readFile(path.join(dataDir, BACKUP_KEY_FILE), 'utf8')).trim();
  const admin = await signIn(url, backupKey, 'ana', 'admin');
  // The sample ends with an alert that pages the payments team, so this responder has something to answer.
  const onCall = await admin.send<{ name: string; people: string[] }[]>(
    'GET',
    'tocsin/v1/schedules',
  );
  const paged = onCall.find(({ name }) => name === 'payments-primary')?.people[0] ?? '';
  const responder = await signIn(url, backupKey, paged, 'responder');
  await addMissingKinds(admin.send, inboxPort);
  // A new node makes its key for the tags of secrets a little later.
  await expect.poll(async () => JSON.stringify(await readStored(admin.send))).toContain('<secret ');

  return {
    url,
    sessions: { admin: admin.session, responder: responder.session },
    readStored: () => readStored(admin.send),
    readLastChange: async () => JSON.stringify(await admin.send('GET', 'tocsin/v1/audit?limit=1')),
  };
}

/** Returns the port of the inbox, which answers as a webhook and as ntfy. */
async function startInbox(): Promise<number> {
  const file = new URL('../../../../examples/inbox.mjs', import.meta.url).href;
  const inbox = (await import(file)) as {
    readonly startInbox: (port: number, print: () => void) => Promise<Server>;
  };
  const server = await inbox.startInbox(0, () => undefined);
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

/** Invites the person, and chooses a password. `send` then makes requests as that person. */
async function signIn(url: string, backupKey: string, person: string, role: Role) {
  const extraHTTPHeaders = { 'X-Requested-With': 'tocsin' };
  const client = await request.newContext({ baseURL: url, extraHTTPHeaders, timeout: 0 });
  onTestFinished(() => client.dispose());
  const sendWith =
    (headers: Readonly<Record<string, string>>): Send =>
    async (method, to, data) => {
      const options = { method, data, headers, failOnStatusCode: true, maxRetries: 2 };
      const response = await client.fetch(to, options);
      const isYaml = response.headers()['content-type']?.includes('yaml') === true;
      return isYaml ? parse(await response.text()) : response.json();
    };
  const send = sendWith({});
  const invitation = await sendWith({ [BACKUP_KEY_HEADER]: backupKey })<{ url: string }>(
    'POST',
    `tocsin/v1/people/${person}/invitation`,
    { role },
  );
  const secret = invitation.url.split('/').at(-1);
  await send('POST', 'tocsin/v1/invitations/redeem', { secret, password: 'a few unrelated words' });
  return { send, session: await client.storageState() };
}

/** Adds what the sample has only in its file or not at all, so that each editor has something to save. */
async function addMissingKinds(send: Send, inboxPort: number): Promise<void> {
  const shop = await startSink();
  onTestFinished(shop.close);
  const definitions = {
    'monitors/shop-front': { http: { url: shop.url } },
    'receivers/ticket-desk': {
      webhook_configs: [{ url: `http://127.0.0.1:${inboxPort}/tickets` }],
    },
    'time_intervals/office-hours': { time_intervals: [{ weekdays: ['monday:friday'] }] },
  };
  for (const [key, definition] of Object.entries(definitions))
    await send('PUT', `tocsin/v1/definitions/${key}`, definition);
  await send('POST', 'api/v2/silences', {
    matchers: [{ name: 'instance', value: 'search-0', isRegex: false }],
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + DAY_MS).toISOString(),
    createdBy: 'ana',
    comment: 'A larger disk is ordered',
  });
}

async function readStored(send: Send): Promise<Stored> {
  const stored: Record<string, unknown> = {};
  // The lists mask all secrets alike. The export gives each mask a tag, which changes with the secret.
  const exported = await send<Sections>('GET', 'tocsin/v1/definitions?tagged=true');
  for (const kind of ALL_KINDS) {
    const items = await send<DefinitionItem[]>('GET', `tocsin/v1/definitions/${kind}`);
    for (const { definition, name, owner } of items) {
      const tagged = exported[kind]?.find((each) => each.name === name);
      stored[`${kind}/${name}`] = { owner, definition: tagged ?? definition };
    }
  }
  for (const { comment, endsAt, id, matchers } of await send<Record<string, string>[]>(
    'GET',
    'api/v2/silences',
  ))
    stored[`silences/${id}`] = { comment, endsAt, matchers };
  return stored;
}
