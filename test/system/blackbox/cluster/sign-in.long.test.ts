/** Sessions on three real processes with a real provider: on every member, through a failover, and after a sign-out. */

import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import {
  CLIENT_ID,
  CLIENT_SECRET,
  CookieClient,
  startProvider,
} from '../../../support/provider.ts';
import { configFile, scratch, start, tocsin, until, type Daemon } from '../program.ts';

const CONFIG = `route: {receiver: team}
receivers: [{name: team}]
people: [{name: ana-lopes, email: ana@example.com, webhook_configs: [{url: 'http://127.0.0.1:1'}]}]`;
const EXTERNAL_URL = 'http://127.0.0.1:1';
const TOKEN = 'token-of-the-admin-0123456789';

async function output(...args: readonly string[]): Promise<string> {
  const { code, stderr, stdout } = await tocsin(...args);
  expect({ code, stderr }).toMatchObject({ code: 0 });
  return stdout;
}

const statuses = (daemons: readonly Daemon[], cookie: string): Promise<number[]> =>
  Promise.all(
    daemons.map(
      async (each) => (await fetch(each.url('/tocsin/v1/me'), { headers: { cookie } })).status,
    ),
  );

/** Waits until all these members are ready and agree on a leader among them. */
async function leaderAmong(daemons: readonly Daemon[]): Promise<Daemon> {
  const headers = { authorization: `Bearer ${TOKEN}` };
  let leader: Daemon | undefined;
  await until(async () => {
    const all = await Promise.all(
      daemons.map(async (each) => (await fetch(each.url('/tocsin/v1/status'), { headers })).json()),
    );
    const found = all as { name: string; leader: string; ready: boolean; members: object[] }[];
    leader = daemons.find((_, i) => found.every((each) => each.leader === found[i]?.name));
    const areVoters = found.every(({ members }) => !JSON.stringify(members).includes('learner'));
    return leader !== undefined && areVoters && found.every(({ ready }) => ready);
  });
  return leader as Daemon;
}

it('a session works on every member until its sign-out, and its cookie is in no file or log', async () => {
  const provider = await startProvider(`${EXTERNAL_URL}/login/callback`);
  const folder = await scratch();
  const secrets = await scratch();
  const config = await configFile(folder, CONFIG);
  await writeFile(`${secrets}/oidc.secret`, `${CLIENT_SECRET}\n`, { mode: 0o600 });
  await writeFile(`${secrets}/token`, TOKEN, { mode: 0o600 });
  const grant = (group: string): Promise<void> =>
    writeFile(
      `${secrets}/web.yml`,
      `tokens: [{name: admin, scopes: [admin], token_file: token}]
oidc:
  issuer: ${provider.issuer}
  client_id: ${CLIENT_ID}
  client_secret_file: oidc.secret
  grants: [{group: ${group}, scopes: [read]}]`,
    );
  await grant('sre');
  const common = ['--web-config', `${secrets}/web.yml`, '--external-url', EXTERNAL_URL];
  const member = (name: string, ...flags: readonly string[]) =>
    start({ config, dataDir: `${folder}/${name}`, name, flags: [...common, ...flags] });
  provider.isDown = true;
  const first = await member('n1');
  const join = ['--join', first.addresses.peer];
  const all = [first, await member('n2', ...join), await member('n3', ...join)];
  const leader = await leaderAmong(all);
  const [one, other] = all.filter((each) => each !== leader) as [Daemon, Daemon];
  expect(provider.requests).toEqual([]);
  expect((await fetch(one.url('/login'))).status).toBe(503);

  // A sign-in begins on one member and ends on another.
  provider.isDown = false;
  const laptop = new CookieClient();
  const phone = new CookieClient();
  await laptop.fetch(other.url(await laptop.authorize(one.url('/login'), 'ana')));
  const copied = laptop.cookie;
  expect(await statuses(all, copied)).toEqual([200, 200, 200]);
  expect(await (await laptop.fetch(one.url('/tocsin/v1/me'))).json()).toEqual({
    name: 'Ana@Example.com',
    scopes: ['read'],
    person: 'ana-lopes',
  });

  // The member on which the second sign-in has begun dies before the callback.
  const callback = await phone.authorize(leader.url('/login'), 'ana');
  await leader.kill('SIGKILL');
  const survivors = [one, other];
  expect(await statuses(survivors, copied)).toEqual([200, 200]);
  await leaderAmong(survivors);
  expect((await phone.fetch(one.url(callback))).status).toBe(302);

  provider.isDown = true;
  expect((await laptop.fetch(one.url('/logout'), { method: 'POST' })).status).toBe(204);
  expect(await statuses(survivors, copied)).toEqual([401, 401]);
  expect(await statuses(survivors, phone.cookie)).toEqual([200, 200]);

  // The killed member has missed both the sign-in of the phone and the sign-out of the laptop.
  const back = await member(`n${all.indexOf(leader) + 1}`);
  await leaderAmong([...survivors, back]);
  expect([await statuses([back], copied), await statuses([back], phone.cookie)]).toEqual([
    [401],
    [200],
  ]);

  await grant('others');
  await expect
    .poll(() => statuses([...survivors, back], phone.cookie), { timeout: 30_000 })
    .toEqual([403, 403, 403]);

  const data = `${folder}/n${all.indexOf(one) + 1}`;
  await output('export', data, '--redact', '--out', `${folder}/export`);
  const shown = (directory: string) => output('snapshot', 'show', directory, 'now', '-o', 'json');
  expect(await shown(data)).toContain('Ana@Example.com');
  expect(await shown(`${folder}/export`)).not.toMatch(/ana@example/i);
  for (const secret of [...phone.cookies.values(), CLIENT_SECRET]) {
    expect([...all, back].flatMap(({ log }) => log).join()).not.toContain(secret);
    // Exit status 1 of grep means that no file has the secret.
    expect(() => execFileSync('grep', ['-rqFe', secret, folder])).toThrow(
      expect.objectContaining({ status: 1 }) as Error,
    );
  }
}, 240_000);
