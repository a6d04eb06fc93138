/** The real fold, HTTP server and integrations, with people who have passwords, and with mocks of the providers. */

import { createServer } from 'node:http';
import { hashSync } from 'bcryptjs';
import { onTestFinished } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { OPEN } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { get } from '../../../../../src/projections/fold/state/store/table.ts';
import { listenOnNewPort } from '../../../../support/listen.ts';
import { ACCOUNT, AUTH_TOKEN, OUR_NUMBER, TwilioMock } from '../../answers/phone/twilio-mock.ts';
import { openHarness, type ApiResponse } from '../harness.ts';

export const OLD = '+15005550009',
  NEW = '+15005550011',
  BENS = '+15005550010';

export const HASH = hashSync('secret', 4);

/** Starts a server that stands for ntfy, Pushover and Telegram, and records each request as text. */
async function startPushServer(): Promise<{ origin: string; pushed: string[] }> {
  const pushed: string[] = [];
  const server = createServer((request, response) => {
    void request.toArray().then((chunks) => {
      const query = decodeURIComponent((request.url ?? '').replaceAll('+', ' '));
      pushed.push(`${query} ${chunks.join('')}`);
      const result = { message_id: 1, chat: { id: 1 } };
      response.end(JSON.stringify({ id: 'a', status: 1, ok: true, result }));
    });
  });
  onTestFinished(() => server.close().closeAllConnections());
  return { origin: `http://127.0.0.1:${await listenOnNewPort(server)}`, pushed };
}

/** Returns the keys of `global` that make the mock the provider of SMS and calls. */
export function twilioProvider({ origin }: TwilioMock): string {
  return `twilio_api_url: '${origin}', twilio_account_sid: ${ACCOUNT}, twilio_auth_token: ${AUTH_TOKEN}, twilio_from: '${OUR_NUMBER}'`;
}

/** ana is a person of the API with the given `channels`, ben is a person of the file, and the user `shared` has no person. */
export async function openRig(channels: object = { twilio_configs: [{ to: OLD }] }) {
  const scopes = ['read', 'silence'] as const;
  const users = new Map([
    ['root', { hash: HASH, scopes: ['admin'] as const }],
    ...['ana', 'ben', 'shared'].map((name) => [name, { hash: HASH, scopes }] as const),
  ] as const);
  const harness = await openHarness({ web: { ...OPEN, users } });
  harness.sendsTests = true;
  const twilio = await new TwilioMock().start();
  onTestFinished(() => twilio.stop());
  const { origin, pushed } = await startPushServer();
  const source = `
global: {${twilioProvider(twilio)}, ntfy_api_url: '${origin}', ntfy_token: planted-1, pushover_api_url: '${origin}',
  pushover_token: planted-2, telegram_api_url: '${origin}', telegram_bot_token: planted-3}
route: {receiver: team}
receivers: [{name: team}]
people:
  - {name: ben, login: ben, telegram_id: 4711, twilio_configs: [{to: '${BENS}', after: 5m}], ntfy_configs: [{topic: bens-topic}]}`;
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([
    { kind: 'config', ...read.command },
    { kind: 'linkKey', key: 'the key' },
  ]);
  const send = (user: string, method: string, path: string, body?: object): Promise<ApiResponse> =>
    harness.request(`/tocsin/v1${path}`, {
      method,
      headers: { authorization: `Basic ${btoa(`${user}:secret`)}` },
      body: JSON.stringify(body),
    });
  const defineAna = (keys: object) =>
    send('root', 'PUT', '/definitions/people/ana', { login: 'ana', ...keys });
  const defined = await defineAna(channels);
  if (defined.status !== 201) throw new Error(defined.text);
  return {
    harness,
    twilio,
    pushed,
    origin,
    send,
    defineAna,
    put: (...wanted: readonly object[]) => send('ana', 'PUT', '/me/channels', { channels: wanted }),
    verify: (code: string) => send('ana', 'POST', '/me/channels/verify', { code }),
    /** Returns ana's stored definition, with its secrets. */
    stored: (): unknown =>
      JSON.parse(get(harness.node.view().state.definitions, 'people/ana')?.text ?? ''),
    codeTo: (number: string): string => codeIn(twilio.textsTo(number).at(-1)),
  };
}

export function codeIn(text = ''): string {
  return /code is ([\d, ]+)\./.exec(text)?.[1]?.replaceAll(', ', '') ?? 'none';
}

export function otherThan(code: string): string {
  return code === '000000' ? '000001' : '000000';
}
