/** The audit log of real clusters, across fail-over, replay and upgrades. */

import { expect, it } from 'vitest';
import { lasting } from '../../support/ports.ts';
import {
  ANN,
  ANN_HASH,
  ask,
  audit,
  BOT,
  CONFIG,
  named,
  silence,
  TOKEN,
  webConfig,
} from './audit-client.ts';
import { configFile, scratch, start, tocsin, until, type Daemon } from './program.ts';

it('a cluster records who acted, whichever member got the request, also after its leader crashed; replay shows the same', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const web = ['--web-config', await webConfig(folder)];
  const options = (name: string) => ({ config, dataDir: `${folder}/${name}`, name });
  const n1 = await start({ ...options('n1'), flags: web });
  const joining = ['--join', n1.addresses.peer, ...web];
  const n2 = await start({ ...options('n2'), flags: [...joining, ...(await lasting('--peer'))] });
  const n3 = await start({ ...options('n3'), flags: joining });
  const status = async (daemon: Daemon) => {
    const answer = await ask(daemon, 'GET', '/tocsin/v1/members', BOT);
    return (await answer.json()) as readonly { name: string; role: string }[];
  };
  for (const daemon of [n1, n2, n3]) {
    await until(async () => (await ask(daemon, 'GET', '/-/ready')).status === 200);
    await until(async () => {
      const members = await status(daemon);
      // A member announces its name after it is ready, and requests below use the names.
      const names = members.filter(({ role }) => role !== 'learner').map(({ name }) => name);
      return names.join() === 'n1,n2,n3';
    });
  }

  // A follower gets the request, and its leader carries it out.
  const id = await silence(n2, ANN);
  // n3 looks the silence up in its own state.
  await until(async () => (await ask(n3, 'GET', `/api/v2/silence/${id}`, BOT)).status === 200);
  expect((await ask(n3, 'DELETE', `/api/v2/silence/${id}`, BOT)).status).toBe(200);
  expect((await ask(n2, 'POST', '/-/reload', ANN)).status).toBe(200);
  n3.process.kill('SIGHUP');
  await until(async () => named(await audit(n2, BOT))[0] === 'applyConfig signal SIGHUP');
  const moved = await ask(n3, 'POST', '/tocsin/v1/leader', ANN, JSON.stringify({ to: 'n2' }));
  expect(moved.status).toBe(200);
  // n1 refuses a change of the members until it knows its successor, and that one has begun to lead.
  for (const daemon of [n1, n2, n3]) {
    await until(async () =>
      (await status(daemon)).some(({ name, role }) => name === 'n2' && role === 'leader'),
    );
    await until(async () => (await ask(daemon, 'GET', '/-/ready')).status === 200);
  }
  const removed = await ask(n1, 'DELETE', '/tocsin/v1/members/n3', BOT);
  expect(removed.status).toBe(200);
  await n3.kill('SIGTERM');

  const expected = [
    'removeMember token deploy',
    'transferLeadership user ann',
    'applyConfig signal SIGHUP',
    'applyConfig user ann',
    'expireSilence token deploy',
    'createSilence user ann',
  ];
  await until(async () => (await audit(n1, BOT)).events[0]?.action === 'removeMember');
  expect(named(await audit(n1, BOT)).slice(0, 6)).toEqual(expected);
  // The actor of a join and of the first configuration is the node itself.
  expect(
    named(await audit(n1, BOT))
      .slice(6)
      .toSorted(),
  ).toEqual(['addMember node n2', 'addMember node n3', 'applyConfig node n1']);
  expect((await audit(n1, BOT)).events[5]?.createdBy).toBe('somebody');

  await n2.kill('SIGKILL');
  const again = await start({
    ...options('n2'),
    flags: [...web, '--peer', n2.addresses.peer],
  });
  await until(async () => (await ask(again, 'GET', '/-/ready')).status === 200);
  expect(named(await audit(again, BOT)).slice(0, 6)).toEqual(expected);
  await Promise.all([n1.kill('SIGTERM'), again.kill('SIGTERM')]);

  const table = await tocsin('replay', `${folder}/n1`);
  expect(table.code).toBe(0);
  expect(table.stdout).toMatch(/silence +somebody .*, actor: user ann/);
  expect(table.stdout).toMatch(/expired +somebody .*, actor: token deploy/);
  expect(table.stdout).toMatch(/config +\S+tocsin\.yml .*, actor: signal SIGHUP/);
  expect(table.stdout).toMatch(/admin +token deploy .*\bn3\b/);
  const json = await tocsin('replay', `${folder}/n1`, '-o', 'jsonl');
  const moments = json.stdout.split('\n').flatMap((line): Record<string, unknown>[] => {
    return line === '' ? [] : [JSON.parse(line) as Record<string, unknown>];
  });
  expect(moments).toContainEqual(
    expect.objectContaining({
      what: 'silence',
      createdBy: 'somebody',
      actor: { kind: 'user', name: 'ann' },
    }),
  );
  for (const secret of ['ann-pass', ANN_HASH, TOKEN, ANN.slice(6)]) {
    expect(table.stdout + json.stdout).not.toContain(secret);
  }
}, 120_000);
