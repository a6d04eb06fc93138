/** A secret link to a calendar on three real processes: on every member, after a failover, and after a restore. */

import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { configFile, leaderOf, scratch, start, tocsin, together, type Daemon } from '../program.ts';

const CONFIG = `route: {receiver: team, escalation: ops}
receivers: [{name: team}]
people: [{name: ana-lopes, webhook_configs: [{url: 'http://127.0.0.1:1'}]}]
schedules: [{name: primary, rotations: [{people: [ana-lopes], start: 2020-01-06T09:00, shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [primary]}]}]`;

async function output(...args: readonly string[]): Promise<string> {
  const { code, stderr, stdout } = await tocsin(...args);
  expect({ code, stderr }).toMatchObject({ code: 0 });
  return stdout.trim();
}

const statuses = (daemons: readonly Daemon[], path: string): Promise<number[]> =>
  Promise.all(daemons.map(async (each) => (await fetch(each.url(path))).status));

it('a calendar link works until it is revoked, and its token is in no file or log', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const member = (name: string, ...flags: readonly string[]) =>
    start({ config, dataDir: `${folder}/${name}`, name, flags });
  const first = await member('n1');
  const join = ['--join', first.addresses.peer];
  const all = [first, await member('n2', ...join), await member('n3', ...join)];
  await together(all);
  await Promise.all(all.map((each) => each.logged('--external-url is not set')));
  const oncall = (at: Daemon, ...args: readonly string[]) =>
    output('oncall', ...args, '--url', at.url(''));
  const create = async () =>
    new URL(await oncall(first, 'link', 'primary', 'ana-lopes', '-c', 'her-phone')).pathname;
  const kept = await create();
  const revoked = await create();
  expect(await statuses(all, revoked)).toEqual([200, 200, 200]);

  const leader = await leaderOf(all);
  await leader.kill('SIGKILL');
  const survivors = all.filter((each) => each !== leader);
  const next = await leaderOf(survivors);
  await oncall(next, 'revoke', revoked);
  expect(await statuses(survivors, revoked)).toEqual([404, 404]);
  expect(await statuses(survivors, kept)).toEqual([200, 200]);

  await output('backup', '--url', next.url(''), `${folder}/backup`);
  await output('restore', `${folder}/backup`, `${folder}/restored`);
  const restored = await member('restored');
  await together([restored]);
  expect([await statuses([restored], kept), await statuses([restored], revoked)]).toEqual([
    [200],
    [404],
  ]);

  const data = `${folder}/n${all.indexOf(next) + 1}`;
  await output('export', data, '--redact', '--out', `${folder}/export`);
  const redacted = await output('replay', `${folder}/export`, '--no-color');
  expect(await output('replay', `${folder}/export`, '-o', 'jsonl')).toContain('"what":"revoke"');
  expect(
    redacted + (await output('snapshot', 'show', `${folder}/export`, 'now', '-o', 'wide')),
  ).not.toMatch(/ana-lopes|her-phone|primary/);
  const token = kept.slice('/calendar/'.length, -'.ics'.length);
  expect(all.flatMap(({ log }) => log).join()).not.toContain(token);
  // Exit status 1 of grep means that no file has the token.
  expect(() => execFileSync('grep', ['-rq', token, folder])).toThrow(
    expect.objectContaining({ status: 1 }) as Error,
  );
}, 240_000);
