/** Accounts and tokens on three real members: races, a leaver, a flood, a lost majority and an empty disk. */

import { rm, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import type { NodeStatusAnswer } from '../../../../src/io/service/api/status.ts';
import { lasting } from '../../../support/ports.ts';
import { inProcess } from '../in-process.ts';
import { isReady, until, type Daemon } from '../program.ts';
import { betweenPushes, notificationsFor, PATIENCE_MS, Site } from './site.ts';

type Login = Readonly<Record<string, string>>;

const PASSWORD = 'correct horse battery';
const basic = (name: string): Login => ({ authorization: `Basic ${btoa(`${name}:${PASSWORD}`)}` });
const run = (at: Daemon, ...args: readonly string[]) =>
  inProcess(...args, '--url', at.url(''), '--timeout=1m');
const get = (at: Daemon, path: string, headers: Login) =>
  fetch(at.url(`/tocsin/v1${path}`), { headers });
const post = (at: Daemon, path: string, body: object, headers: Login = {}) =>
  fetch(at.url(path), { method: 'POST', body: JSON.stringify(body), headers });
const codes = (all: readonly Daemon[], login: Login) =>
  Promise.all(all.map(async (each) => (await get(each, '/status', login)).status));

it('every member knows the same accounts and tokens', { timeout: PATIENCE_MS }, async () => {
  const site = await Site.open();
  const peer1 = await lasting('--peer');
  const peer3 = await lasting('--peer');
  const n1 = await site.start('n1', '--accounts', ...peer1);
  const join = ['--join', n1.addresses.peer];
  const [n2, open] = await Promise.all([
    site.start('n2', '--accounts', ...join),
    site.start('n3', ...join, ...peer3),
  ]);
  const statusOf = async (at: Daemon, login: Login) =>
    (await (await get(at, '/status', login)).json()) as NodeStatusAnswer;

  // Only some members have the flag.
  const mixed = '--accounts is set on n1, n2, but not on n3';
  await until(async () => {
    const { failureTolerance, warnings } = await statusOf(open, {});
    return failureTolerance === 1 && String(warnings).includes(mixed);
  });
  expect((await run(n1, 'status')).stderr).toContain(mixed);
  for (const name of ['ana', 'ben'])
    await open.define(`definitions/people/${name}`, {
      webhook_configs: [{ url: site.receiver.url }],
    });
  await open.kill('SIGKILL');
  const n3 = await site.start('n3', '--accounts', ...peer3);
  const all = [n1, n2, n3];
  await until(() => isReady(n3));

  // A new token works at once.
  const token = (await run(n2, 'token', 'add', 'prometheus', '--scope=push,read')).stdout.trim();
  const bearer = { authorization: `Bearer ${token}` };
  expect(await codes(all, bearer)).toEqual([200, 200, 200]);

  // The key of another machine is out of reach, which does not mean that its member is down.
  await rm(`${site.dataDir('n2')}/backup.key`);
  expect((await run(n1, 'status')).stdout).toMatch(/^n2 +needs login/m);

  // Two members get the same invitation at once.
  const redeem = async (name: string, members: readonly Daemon[]) => {
    const secret = (await run(n1, 'invite', name)).stdout.trim().split('/').at(-1);
    const body = { secret, password: PASSWORD };
    return Promise.all(members.map((each) => post(each, '/tocsin/v1/invitations/redeem', body)));
  };
  const redeemed = await redeem('ana', [n2, n3]);
  expect(new Set(redeemed.map(({ status }) => status))).toEqual(new Set([200, 410]));
  const cookies = redeemed.flatMap(({ headers }) => headers.getSetCookie());
  expect(cookies).toHaveLength(1);
  const session = { cookie: cookies[0]?.split(';')[0] ?? '' };
  await redeem('ben', [n1]);

  // A person leaves. Each event stream ends when its member has applied that.
  for (const login of [session, basic('ana')])
    expect(await codes(all, login)).toEqual([200, 200, 200]);
  const streams = await Promise.all(all.map((each) => get(each, '/events', session)));
  expect(streams.map(({ status }) => status)).toEqual([200, 200, 200]);
  expect(await run(n3, 'oncall', 'leave', 'ana', '--successor=ben')).toMatchObject({ code: 0 });
  await Promise.all(streams.map((stream) => stream.text()));
  for (const login of [session, basic('ana')])
    expect(await codes(all, login)).toEqual([401, 401, 401]);

  // Wrong sign-ins flood the leader until a page has arrived.
  const refusals: number[] = [];
  const flood = Array.from({ length: 24 }, async (_, client) => {
    while (notificationsFor(site.receiver, 'Down').length === 0) {
      const guess = { name: 'ben', password: `guess ${client} ${refusals.length}` };
      refusals.push((await post(n1, '/tocsin/v1/sign-in', guess)).status);
      await betweenPushes();
    }
  });
  await until(() => refusals.length > 0);
  expect(
    (await post(n1, '/api/v2/alerts', [{ labels: { alertname: 'Down' } }], bearer)).status,
  ).toBe(200);
  await Promise.all(flood);
  expect(refusals).not.toContain(200);

  // The majority is lost, and then the survivor restarts.
  await Promise.all([n1.kill('SIGKILL'), n2.kill('SIGKILL')]);
  await until(async () => (await statusOf(n3, bearer)).leader === null);
  const expectStatus = async (survivor: Daemon): Promise<void> => {
    const file = `${site.folder}/client.yml`;
    for (const login of [
      `bearer_token: ${token}`,
      `basic_auth: {username: ben, password: ${PASSWORD}}`,
    ]) {
      await writeFile(file, login);
      expect((await run(survivor, 'status', '--web-client-config', file)).stderr).toContain(
        'n3 knows no leader',
      );
    }
  };
  await expectStatus(n3);
  await n3.kill('SIGKILL');
  await rm(site.dataDir('n2'), { recursive: true });
  const [restarted, empty] = await Promise.all([
    site.start('n3', '--accounts', ...peer3),
    site.start('n2', '--accounts', ...join),
  ]);
  await expectStatus(restarted);

  // A member with an empty disk cannot tell whether a credential is valid.
  const answers = await Promise.all([
    codes([empty], {}),
    codes([empty], bearer),
    codes([empty, restarted], basic('ana')),
  ]);
  expect(answers).toEqual([[401], [503], [503, 503]]);
});

it(
  'a member without --accounts stays closed, also after a restore',
  { timeout: PATIENCE_MS },
  async () => {
    const site = await Site.open();
    const n1 = await site.start('n1', '--accounts');
    await until(() => isReady(n1));
    const secret = (await run(n1, 'invite', 'ana', '--role=admin')).stdout.trim().split('/').at(-1);
    await post(n1, '/tocsin/v1/invitations/redeem', { secret, password: PASSWORD });
    const backup = `${site.folder}/backup`;
    expect(await run(n1, 'backup', backup)).toMatchObject({ code: 0 });

    // A new machine joins from an old template. A stranger tries a change from its first moment on.
    const n2 = await site.start('n2', '--join', n1.addresses.peer);
    const silence = {
      matchers: [{ name: 'a', value: 'b', isRegex: false }],
      comment: 'c',
      createdBy: 'x',
      startsAt: '2020-01-01T00:00:00Z',
      endsAt: '2999-01-01T00:00:00Z',
    };
    const answers: number[] = [];
    await until(async () => {
      answers.push((await post(n2, '/api/v2/silences', silence)).status);
      return answers.includes(401);
    });
    expect(answers.filter((status) => status !== 503)).toEqual([401]);
    await until(() => isReady(n2));
    expect((await post(n2, '/api/v2/alerts', [{ labels: { alertname: 'Down' } }])).status).toBe(
      200,
    );
    await until(() => notificationsFor(site.receiver, 'Down').length > 0);
    const metrics = await fetch(n2.url('/metrics'), { headers: basic('ana') });
    expect(await metrics.text()).toContain('tocsin_trouble{kind="accounts-flag-missing"} 1');
    expect((await run(n2, 'status')).stdout).toContain('n2 runs without --accounts');
    expect(n2.log.join('\n')).not.toContain('there are accounts, but');

    // The backup is restored, and started by hand.
    await Promise.all([n1.kill('SIGKILL'), n2.kill('SIGKILL')]);
    expect(await inProcess('restore', backup, site.dataDir('n3'))).toMatchObject({ code: 0 });
    const n3 = await site.start('n3');
    await until(() => isReady(n3));
    expect([...(await codes([n3], {})), ...(await codes([n3], basic('ana')))]).toEqual([401, 200]);

    // The operator wants an open port.
    expect((await run(n3, 'account', 'end', 'ana')).stderr).toContain('lets everybody in');
    expect(await (await get(n3, '/status', {})).json()).not.toHaveProperty('troubles');
  },
);
