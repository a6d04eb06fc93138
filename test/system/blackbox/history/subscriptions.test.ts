/** Subscriptions on the real program: they page, their preview reads the log, and the history tools know them. */

import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { withSentences } from '../../../support/warnings.ts';
import { inProcess } from '../in-process.ts';
import { configFile, Receiver, scratch, start, until } from '../program.ts';

it('a subscription is previewed, pages, and is explained, simulated and exported', async () => {
  const folder = await scratch();
  const phone = await Receiver.listen();
  const chat = await Receiver.listen();
  const config = await configFile(
    folder,
    `route: {receiver: nobody, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: nobody}, {name: gossip, webhook_configs: [{url: '${chat.url}'}]}]
people: [{name: annabel, webhook_configs: [{url: '${phone.url}'}]}]
escalations: [{name: wakeup, steps: [{notify: [annabel]}]}]
subscriptions: [{name: bystanders, matchers: ['alertname="Meltdown"'], receiver: gossip}]
checks: [{name: Own, series: load, above: 1, severity: critical, routes: [{receiver: nobody}]}]
`,
  );
  const dataDir = path.join(folder, 'data');
  const daemon = await start({ config, dataDir });
  const push = (alertname: string, more: object = {}) =>
    daemon.post('/api/v2/alerts', [{ labels: { alertname, severity: 'critical' }, ...more }]);
  await push('Earlier');
  await push('Earlier', { endsAt: new Date(Date.now() - 1) });
  await Promise.all([push('Meltdown'), push('Watchdog'), daemon.carbon('load 2\n')]);
  const subscription = { matchers: ['severity="critical"'], escalation: 'wakeup' };
  const preview = async (draft: object) =>
    (await daemon.post('/tocsin/v1/subscription-preview', { subscription: draft })).json();
  await expect
    .poll(() => preview(subscription), { timeout: 20_000 })
    .toMatchObject({
      matching: 3,
      firing: 2,
      paged: [{ name: 'annabel', alerts: 3 }],
      pagedNow: ['annabel'],
      alwaysFiring: ['Watchdog'],
      ownRouted: ['Own'],
      unknown: [],
    });
  expect(await preview(subscription)).not.toHaveProperty('warningParts');
  const quick = await daemon.post('/tocsin/v1/subscription-preview', {
    subscription,
    onlyFiring: true,
  });
  expect(await quick.json()).toMatchObject({ matching: 2, alwaysFiring: ['Watchdog'] });
  expect(await preview({})).toMatchObject({
    labels: expect.arrayContaining([
      { name: 'severity', values: [{ value: 'critical', alerts: 3 }] },
    ]),
  });
  expect(await preview({ matchers: ['alertname="Meltdown"'], receiver: 'gossip' })).toMatchObject({
    warningParts: withSentences([expect.stringContaining('by the subscription "bystanders"')]),
  });

  const matchers = ['severity="critical"', 'alertname!="Watchdog"'];
  await daemon.define('definitions/subscriptions/production', { ...subscription, matchers });
  await until(() => phone.notifications.length === 1 && chat.notifications.length === 1);
  await until(
    async () =>
      !JSON.stringify(await daemon.getWhenReady('/tocsin/v1/notifications')).includes('"owed"'),
  );
  const narrowed = { ...subscription, matchers: [...matchers, 'alertname!="Meltdown"'] };
  const url = daemon.url('/tocsin/v1/definitions/subscriptions/production');
  await fetch(url, { method: 'PUT', body: JSON.stringify(narrowed) });
  await daemon.kill('SIGTERM');

  const routes = await inProcess('check', 'routes', config);
  expect(routes.stdout).toContain('subscription bystanders: alertname="Meltdown" → gossip');
  const story = await inProcess('explain', dataDir, 'Meltdown');
  expect(story.stdout).toContain('its subscription production was created');
  expect(story.stdout).toContain('new routes: goes to nobody, gossip instead of');
  for (const [name, lost] of [
    ['production', 'annabel'],
    ['bystanders', 'gossip'],
  ] as const) {
    const whatIf = await inProcess('what-if', dataDir, '--without', `subscription:${name}`);
    expect(whatIf.stdout).toMatch(new RegExp(`only A +${lost}/`));
  }
  const exported = path.join(folder, 'export');
  expect(await inProcess('export', dataDir, '--out', exported, '--redact')).toMatchObject({
    code: 0,
  });
  const replayed = await inProcess('replay', exported);
  expect(replayed.stdout).toMatch(/outcome .*person-1 was /);
  // This export begins with a snapshot, which has both subscriptions and their groups.
  const restarted = await start({ config, dataDir });
  await restarted.getWhenReady('/tocsin/v1/definitions/subscriptions');
  const from = new Date().toISOString();
  await restarted.post('/api/v2/alerts', [
    { labels: { alertname: 'Later', severity: 'critical' } },
  ]);
  await until(() => phone.notifications.length === 2);
  await restarted.kill('SIGTERM');
  const late = path.join(exported, 'late');
  const args = ['--out', late, '--redact', '--from', from];
  expect(await inProcess('export', dataDir, ...args)).toMatchObject({ code: 0 });
  expect((await inProcess('replay', late, '--full')).stdout).toMatch(/notify .*person-1/);
  const files = await readdir(exported, { recursive: true, withFileTypes: true });
  for (const file of files.filter((each) => each.isFile())) {
    const bytes = await readFile(path.join(file.parentPath, file.name), 'latin1');
    expect(bytes).not.toMatch(/production|bystanders|wakeup|gossip/);
  }
}, 120_000);

it('explain says why a catch-all has not paged, and a redacted export keeps the yield', async () => {
  const folder = await scratch();
  const first = await Receiver.listen();
  const second = await Receiver.listen();
  const config = await configFile(
    folder,
    `route: {receiver: nobody, group_by: [alertname], group_wait: 0s}
receivers: [{name: nobody}]
people:
  - {name: ana, webhook_configs: [{url: '${first.url}'}]}
  - {name: gita, webhook_configs: [{url: '${second.url}'}]}
escalations: [{name: ops, steps: [{notify: [ana]}]}, {name: pay, steps: [{notify: [gita]}]}]
subscriptions:
  - {name: rest, matchers: ['severity="critical"'], escalation: ops, otherwise: true}
  - {name: payments, matchers: ['team="payments"'], escalation: pay}
`,
  );
  const dataDir = path.join(folder, 'data');
  const daemon = await start({ config, dataDir });
  const labels = { alertname: 'Refunds', severity: 'critical', team: 'payments' };
  await daemon.post('/api/v2/alerts', [{ labels }]);
  await until(() => second.notifications.length === 1);
  await daemon.kill('SIGTERM');

  expect(first.notifications).toEqual([]);
  expect((await inProcess('explain', dataDir, 'Refunds', '--why-not', 'ana')).stdout).toContain(
    'the subscription rest has "otherwise", and leaves this alert to the subscription payments',
  );
  const exported = path.join(folder, 'export');
  await inProcess('export', dataDir, '--out', exported, '--redact');
  expect(
    (await inProcess('replay', exported, '--full')).stdout.match(/notify .*person-\d/g),
  ).toHaveLength(1);
}, 60_000);

it('`check routes` and `explain` agree that a chat takes a warning from the catch-all', async () => {
  const folder = await scratch();
  const phone = await Receiver.listen();
  const chat = await Receiver.listen();
  const config = await configFile(
    folder,
    `route: {receiver: nobody, group_by: [alertname], group_wait: 0s}
receivers: [{name: nobody}, {name: room, webhook_configs: [{url: '${chat.url}', send_acknowledged: true}]}]
people: [{name: ana, webhook_configs: [{url: '${phone.url}'}]}]
escalations:
  - {name: ops, urgency: low, steps: [{notify: [ana]}]}
  - {name: pay, urgency: low, steps: [{notify: [room]}]}
subscriptions:
  - {name: rest, matchers: ['severity="warning"'], escalation: ops, otherwise: true}
  - {name: payments, matchers: ['team="payments"'], escalation: pay}
`,
  );
  const routes = await inProcess('check', 'routes', config, 'severity=warning', 'team=payments');
  expect(routes.stdout).toContain('payments');
  expect(routes.stdout).not.toContain('ops');

  const dataDir = path.join(folder, 'data');
  const daemon = await start({ config, dataDir });
  const labels = { alertname: 'Refunds', severity: 'warning', team: 'payments' };
  await daemon.post('/api/v2/alerts', [{ labels }]);
  await until(() => chat.notifications.length === 1);
  await daemon.kill('SIGTERM');

  expect(phone.notifications).toEqual([]);
  expect((await inProcess('explain', dataDir, 'Refunds', '--why-not', 'ana')).stdout).toContain(
    'leaves this alert to the subscription payments',
  );
}, 60_000);
