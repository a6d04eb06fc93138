/** On three members an alert is noted and reassigned, and the leader is killed. The history tools then tell that story. */

import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import {
  configFile,
  leaderOf,
  Receiver,
  scratch,
  start,
  tocsin,
  together,
  until,
} from '../program.ts';

it('pages the second team once, with the note, and the first team no more', async () => {
  const folder = await scratch();
  const [ana, ben, gita, channel] = await Promise.all([1, 2, 3, 4].map(() => Receiver.listen()));
  const config = await configFile(
    folder,
    `route: {receiver: channel, group_wait: 0s, group_interval: 1s, escalation: ops}
receivers: [{name: channel, webhook_configs: [{url: '${channel.url}'}]}]
people:
  - {name: ana, webhook_configs: [{url: '${ana.url}'}]}
  - {name: ben, webhook_configs: [{url: '${ben.url}'}]}
  - {name: gita, discord_configs: [{webhook_url: '${gita.url}'}]}
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 10s}, {notify: [ben], wait: 1h}]}
  - {name: payments, steps: [{notify: [gita], wait: 1h}]}`,
  );
  const member = (name: string, ...flags: readonly string[]) =>
    start({ config, dataDir: `${folder}/${name}`, name, flags });
  const first = await member('n1');
  const join = ['--join', first.addresses.peer];
  const all = [first, await member('n2', ...join), await member('n3', ...join)];
  await together(all);
  const leader = await leaderOf(all);
  const [one, other] = all.filter((each) => each !== leader);
  const labels = { alertname: 'DatabaseDown' };

  await one.post('/api/v2/alerts', [{ labels }]);
  await until(() => ana.notifications.length > 0);
  const pagedAt = Date.now();
  const about = { filter: 'alertname=DatabaseDown', author: 'ana' };
  await one.post('/tocsin/v1/acks', about);
  const noted = await tocsin(
    'alert',
    'note',
    'DatabaseDown',
    '--text',
    'It is the ledger',
    '-a',
    'ana',
    '--url',
    one.url(''),
  );
  const moved = await tocsin(
    'alert',
    'reassign',
    'DatabaseDown',
    '--to',
    'payments',
    '-a',
    'ana',
    '--url',
    other.url(''),
  );
  expect([noted.code, moved.code, moved.stderr]).toEqual([0, 0, 'the first step notifies gita\n']);
  await until(async () =>
    JSON.stringify(await one.get('/tocsin/v1/escalations')).includes('"notified":["gita"]'),
  );
  await leader.kill('SIGKILL');
  await leaderOf([one, other]);
  await until(() => Date.now() > pagedAt + 12_000);
  expect(await other.get('/tocsin/v1/alerts/details')).toMatchObject([
    { notes: [{ text: 'It is the ledger' }], escalation: { name: 'payments', step: 1 } },
  ]);
  const whyNot = await tocsin(
    'explain',
    'alertname=DatabaseDown',
    '--why-not',
    'ben',
    '--url',
    one.url(''),
  );
  expect(whyNot.stdout).toContain('ana reassigned the alert to payments');

  await one.post('/api/v2/alerts', [{ labels, endsAt: new Date().toISOString() }]);
  await until(() => [ana, gita, channel].every(({ notifications }) => notifications.length > 1));
  const [page, resolution, ...more] = gita.notifications.map((each) => JSON.stringify(each));
  expect(page).toContain('Note from ana: It is the ledger');
  expect([resolution.includes('RESOLVED'), more]).toEqual([true, []]);
  const statuses = [ana, ben, channel].map(({ notifications }) =>
    notifications.map(({ status }) => status),
  );
  expect(statuses).toEqual([['firing', 'resolved'], [], ['firing', 'resolved']]);

  const data = `${folder}/n${all.indexOf(one) + 1}`;
  const told = await tocsin('explain', 'alertname=DatabaseDown', '--data-dir', data);
  expect(told.stdout).toMatch(/ana was paged[^]*It is the ledger[^]*reassigned[^]*gita was paged/);
  expect(await tocsin('verify', data)).toMatchObject({ code: 0 });
  expect(await tocsin('export', data, '--redact', '--out', `${folder}/export`)).toMatchObject({
    code: 0,
  });
  const test = `${folder}/incident.yml`;
  expect(await tocsin('test', '--record', data, test)).toMatchObject({ code: 0 });
  expect(await readFile(test, 'utf8')).toContain('reassign:');
  expect(await tocsin('test', test)).toMatchObject({ code: 0 });
});
