/** An annotation whose value is empty reaches the receiver, also after a restart. */

import { expect, it } from 'vitest';
import { configFile, isReady, Receiver, scratch, start, tocsin, until } from './program.ts';

const CONFIG = `
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: 'URL'}]}]
checks:
  - {name: Hot, series: a.b, above: 1, annotations: {summary: hot, runbook_url: ''}}
`;

const PUSHED = [
  { labels: { alertname: 'Disk', none: '' }, annotations: { summary: 'disk', runbook_url: '' } },
];

it('the notification of a rule with an empty runbook has the key, now and after a crash', async () => {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(folder, CONFIG.replace('URL', receiver.url));
  const options = { config, dataDir: `${folder}/data` };
  const daemon = await start(options);
  await until(() => isReady(daemon));

  expect((await daemon.post('/api/v2/alerts', PUSHED)).status).toBe(200);
  await daemon.carbon('a.b 5 -1\n');
  await until(() => receiver.notifications.length >= 2);

  const alerts = receiver.notifications.flatMap(({ alerts }) => alerts);
  const annotationsOf = (name: string) =>
    alerts.find(({ labels }) => labels['alertname'] === name)?.annotations;
  expect(annotationsOf('Disk')).toEqual({ runbook_url: '', summary: 'disk' });
  expect(annotationsOf('Hot')).toEqual({ runbook_url: '', summary: 'hot' });
  expect(alerts.some(({ labels }) => 'none' in labels)).toBe(false);

  await daemon.kill('SIGKILL');
  const again = await start(options);
  await until(() => isReady(again));
  expect(await again.get('/api/v2/alerts?filter=alertname=Disk')).toMatchObject([
    { annotations: { runbook_url: '', summary: 'disk' } },
  ]);
  await again.kill('SIGTERM');
  expect((await tocsin('replay', options.dataDir)).code).toBe(0);
});
