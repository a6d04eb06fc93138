/** Users, tokens and requests for the tests of the audit log. */

import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { expect } from 'vitest';
import type { Daemon } from './program.ts';

export const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
/** bcrypt of `ann-pass` as htpasswd makes it. */
export const ANN_HASH = '$2b$10$Dbokpt62uFCA7N.wHdnc.epidMbT4RlN6ao0nwvreQNg4dR1qbpCe';
export const ANN = `Basic ${Buffer.from('ann:ann-pass').toString('base64')}`;
export const TOKEN = 'operator-token-0123456789';
export const BOT = `Bearer ${TOKEN}`;

interface Event {
  readonly action: string;
  readonly subject: string;
  readonly actor: { readonly kind: string; readonly name: string } | null;
  readonly createdBy: string | null;
}

interface Audit {
  readonly recording: boolean;
  readonly events: readonly Event[];
}

export async function webConfig(folder: string): Promise<string> {
  const sha256 = createHash('sha256').update(TOKEN).digest('hex');
  const file = `${folder}/web.yml`;
  await writeFile(
    file,
    `basic_auth_users: {ann: ${ANN_HASH}}\ntokens: [{name: deploy, scopes: [admin], sha256: ${sha256}}]\n`,
  );
  return file;
}

export async function ask(
  daemon: Daemon,
  method: string,
  path: string,
  authorization = '',
  body = '',
) {
  const headers: Record<string, string> = authorization === '' ? {} : { authorization };
  const init = { method, headers, ...(body === '' ? {} : { body }) };
  return fetch(daemon.url(path), init);
}

export async function silence(daemon: Daemon, authorization = ''): Promise<string> {
  const body = JSON.stringify({
    matchers: [{ name: 'job', value: 'db', isRegex: false }],
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + 3_600_000).toISOString(),
    createdBy: 'somebody',
    comment: '',
  });
  const answer = await ask(daemon, 'POST', '/api/v2/silences', authorization, body);
  expect(answer.status).toBe(200);
  return ((await answer.json()) as { silenceID: string }).silenceID;
}

export async function audit(daemon: Daemon, authorization = ''): Promise<Audit> {
  const headers: Record<string, string> = authorization === '' ? {} : { authorization };
  return (await daemon.getWhenReady('/tocsin/v1/audit', { headers })) as Audit;
}

export const named = ({ events }: Audit): readonly string[] =>
  events.map(({ action, actor }) => `${action} ${actor?.kind ?? 'unknown'} ${actor?.name ?? ''}`);
