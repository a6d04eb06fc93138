/** A server with `--accounts`, and the ways in which a client can prove itself there. */

import { expect } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { OPEN, type WebSettings } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import type { HttpOptions } from '../../../../../src/io/daemon/http/modules.ts';
import { openHarness, WITH_BACKUP_KEY as KEY, type ApiResponse } from '../harness.ts';
import { FILE, HOOK } from '../teams/company.ts';

export { KEY };

export const PASSWORD = 'a planted password';

export type Client = Record<string, string>;

export const basic = (name: string, password = PASSWORD): Client => ({
  authorization: `Basic ${Buffer.from(`${name}:${password}`).toString('base64')}`,
});

export const cookieOf = ({ headers }: ApiResponse): Client => ({
  cookie: headers.getSetCookie()[0]?.split(';')[0] ?? '',
});

/** ana and ben are people of the API, and have no accounts yet. */
export async function openSite(web: Partial<WebSettings> = {}, options: Partial<HttpOptions> = {}) {
  const harness = await openHarness(options);
  const reload = (more = ''): void => {
    const read = readConfig(FILE + more, { file: 'tocsin.yml' });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    harness.node.fold([{ kind: 'config', ...read.command }]);
  };
  /** `request` is `METHOD PATH`. A path without a leading slash is below `/tocsin/v1`. */
  const send = (headers: Client, request: string, body?: unknown): Promise<ApiResponse> => {
    const [method = '', path = ''] = request.split(' ');
    const below = path.startsWith('/') ? path : `/tocsin/v1/${path}`;
    return harness.request((options.prefix ?? '') + below, {
      method,
      headers,
      body: JSON.stringify(body),
    });
  };
  const status = async (...args: Parameters<typeof send>) => (await send(...args)).status;
  const ok = async (...args: Parameters<typeof send>): Promise<Record<string, string>> => {
    const answer = await send(...args);
    expect(answer.status < 300 || `${args[1]}: ${answer.text}`).toBe(true);
    return answer.text === '' ? {} : (answer.json() as Record<string, string>);
  };
  const invite = async (name: string, role?: string): Promise<string> =>
    (await ok(KEY, `POST people/${name}/invitation`, role && { role }))['url']?.split('/').at(-1) ??
    '';
  const redeem = (secret: string, password = PASSWORD, headers: Client = {}) =>
    send(headers, 'POST invitations/redeem', { secret, password });
  reload();
  for (const name of ['ana', 'ben'])
    await ok({}, `PUT definitions/people/${name}`, { email: `${name}@example.com`, ...HOOK });
  harness.use({ ...OPEN, hasAccounts: true, ...web });
  return {
    harness,
    node: harness.node,
    reload,
    send,
    status,
    ok,
    invite,
    redeem,
    /** Gives a person an account, and returns the session. */
    join: async (name: string, role?: string) => cookieOf(await redeem(await invite(name, role))),
    signIn: (name: string, password = PASSWORD) => send({}, 'POST sign-in', { name, password }),
    token: async (body: object, maker: Client = KEY): Promise<Client> => ({
      authorization: `Bearer ${(await ok(maker, 'POST tokens', body))['token']}`,
    }),
  };
}
