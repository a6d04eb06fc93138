/** Every answer about the past, in every order and format, says which time its member does not know. */

import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { HOUR_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { reviewSchema } from '../../../../src/io/service/api/review.ts';
import { Leaping } from '../../../support/leaping-clock.ts';
import { hasTool } from '../../../support/tools.ts';
import { inProcess } from '../in-process.ts';
import {
  configFile,
  isReady,
  Receiver,
  scratch,
  start,
  together,
  until,
  type Daemon,
} from '../program.ts';
import { ask, onCallConfig } from './questions.ts';

/**
 * Expects that each answer about the time since `from` has an unknown part. `cause` is in the sentence about it. `exit` is
 * the exit code of the commands, except for `review` and `config log`.
 */
async function expectUnknownSince(node: Daemon, from: string, cause: string, exit: number) {
  for (const [route, expected] of [
    ['/history/timeline?', cause],
    ['/history/timeline?newest=true', cause],
    ['/history/timeline?newest=true&alert=Absent', cause],
    ['/history/timeline?newest=true&what=firing&quick=true', cause],
    ['/history/pages?', cause],
    ['/history/incidents?', cause],
    ['/history/incidents?csv=true', cause],
    ['/history/explain?alert=Down', cause],
    ['/history/review?', '"reason":'],
    ['/history/review?csv=summary', ',false,'],
    ['/readings?series=web.cpu', cause],
  ] as const) {
    const answer = await ask(node, `${route}&from=${from}`);
    expect.soft(answer, route).toEqual({ code: 200, text: expect.stringContaining(expected) });
  }
  const commands = [
    'replay',
    'replay -o json',
    'explain Down',
    'incidents -o csv',
    'noise -o json',
    'report -o md',
    'report -o json',
    'review',
    'review -o csv',
  ].map((command) => `${command} --from ${from}`);
  await Promise.all(
    [...commands, 'config log'].map(async (command) => {
      const isReview = command.startsWith('review');
      const text = expect.stringContaining(isReview ? 'unknown: ' : cause);
      const code = isReview ? 3 : command === 'config log' ? 0 : exit;
      expect.soft(await ask(node, command), command).toEqual({ code, text });
    }),
  );
}

async function pageAna(node: Daemon, receiver: Receiver): Promise<void> {
  await until(() => isReady(node));
  await node.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
  await until(() => receiver.notifications.length > 0);
}

describe.skipIf(!hasTool('faketime'))('without libfaketime no backup can be old here', () => {
  it('the time that a restore has lost is unknown', { timeout: 180_000 }, async () => {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(folder, onCallConfig(receiver.url));
    const clock = new Leaping(folder, 'old');
    clock.leap(-20 * 3_600);
    const old = await start({ config, dataDir: `${folder}/old`, env: await clock.env() });
    await pageAna(old, receiver);
    const { now: from } = (await old.get('/tocsin/v1/on-call')) as { now: string };
    await old.carbon('web.cpu 95\n');
    await until(() => receiver.notifications.length > 1);
    // On a busy machine, a backup may warn that it lacks the newest records of the journal.
    await until(async () => {
      await rm(`${folder}/backup`, { force: true });
      const { code, stderr } = await inProcess('backup', '--url', old.url(''), `${folder}/backup`);
      expect.soft(code).toBe(0);
      return !stderr.includes('warning');
    });
    await old.kill('SIGKILL');
    expect((await inProcess('restore', `${folder}/backup`, `${folder}/new`)).code).toBe(0);
    const node = await start({ config, dataDir: `${folder}/new` });
    await until(() => isReady(node));

    await expectUnknownSince(node, from, 'restored or recovered', 3);

    expect((await ask(node, `/history/shifts?from=${from}`)).text).toContain('"unknown":[{');
    const lostAt = new Date(Date.now() - HOUR_MS).toISOString();
    expect(await ask(node, `/on-call?at=${lostAt}`)).toEqual({
      code: 410,
      text: expect.stringContaining('restored or recovered'),
    });
    const check = { name: 'Hot', series: '*.cpu', above: 50 };
    const preview = await node.post('/tocsin/v1/preview', { check, from });
    expect(await preview.text()).toContain('restored or recovered');
    const whatIf = ['--from', '-2h', '--set', 'checks.Busy.above=99'];
    expect((await inProcess('what-if', `${folder}/new`, ...whatIf)).code).toBe(3);
  });
});

it('a quiet node knows that nothing has happened since its last entry', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(
    folder,
    onCallConfig(receiver.url).replace('above: 90', 'above: 90, stale_after: 2s'),
  );
  const node = await start({ config, dataDir: `${folder}/n1` });
  await pageAna(node, receiver);
  await node.carbon('web.cpu 95\n');
  await until(() => receiver.notifications.length > 1);
  await sleep(4_000);
  const from = new Date().toISOString();
  const future = new Date(Date.now() + HOUR_MS).toISOString();

  for (const command of ['replay', 'log', 'explain Down', 'incidents', 'noise', 'report']) {
    const text = expect.not.stringContaining('unknown');
    expect.soft(await ask(node, `${command} --from ${from}`), command).toEqual({ code: 0, text });
    expect.soft((await ask(node, `${command} --from ${future}`)).code, command).toBe(3);
  }
  expect.soft((await ask(node, `explain Busy --from ${from}`)).text).toContain('no data since');
  expect.soft((await ask(node, `report -o json --from ${from}`)).text).toContain('already firing');
  const askedAt = Date.now();
  const review = await inProcess('review', '--url', node.url(''), '-o', 'json');
  const { to, unknown } = reviewSchema.parse(JSON.parse(review.stdout)).periods.current;
  expect(unknown).toEqual([]);
  expect(Date.parse(to)).toBeGreaterThan(askedAt - 500);
}, 180_000);

it('a member without a leader does not know the time after its last entry', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(folder, onCallConfig(receiver.url));
  const n1 = await start({ config, dataDir: `${folder}/n1` });
  const flags = ['--join', n1.addresses.peer];
  const n2 = await start({ config, dataDir: `${folder}/n2`, name: 'n2', flags });
  await together([n1, n2]);
  const from = new Date().toISOString();
  await pageAna(n2, receiver);
  expect((await ask(n2, `incidents --from ${from}`)).code).toBe(0);
  const knownAt = new Date().toISOString();
  await n2.post('/api/v2/alerts', [{ labels: { alertname: 'Later' } }]);
  await until(() => receiver.notifications.length > 1);

  await n1.kill('SIGKILL');
  await until(async () => !(await isReady(n2)));

  await expectUnknownSince(n2, from, 'has no leader, or has not caught up', 0);
  expect((await ask(n2, `log --from ${new Date().toISOString()}`)).text).toContain('unknown: ');
  expect((await ask(n2, `/history/shifts?from=${from}`)).code).toBe(503);
  const latest = await fetch(n2.url('/api/v2/alerts?at=now'));
  expect([latest.status, await latest.text()]).toEqual([200, expect.stringContaining('Later')]);
  expect(Date.parse(latest.headers.get('Tocsin-Unknown-From') ?? '')).toBeGreaterThanOrEqual(
    Date.parse(knownAt),
  );
  const earlier = await fetch(n2.url(`/api/v2/alerts?at=${knownAt}`));
  expect([earlier.status, earlier.headers.get('Tocsin-Unknown-From')]).toEqual([200, null]);
  const known = await ask(n2, `/history/incidents?from=${from}&to=${knownAt}`);
  expect(known.text).toContain('"unknown":[]');
}, 180_000);
