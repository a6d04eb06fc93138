/** Follows docs/guides/intakes.md with a real node, as its reader would. */

import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { hasTool } from '../../../../support/tools.ts';
import { Page } from '../../../../system/blackbox/manual-page.ts';
import { Receiver, until, type Daemon } from '../../../../system/blackbox/program.ts';
import { blocksOf } from './manual-blocks.ts';
import { firingAlerts } from './team.ts';

const hasTools = hasTool('curl') && hasTool('openssl');

/** Follows the working example, and then applies the configuration of a further section. */
async function follow(section?: string) {
  const ana = await Receiver.listen();
  const page = await Page.open('guides/intakes.md', { 5001: new URL(ana.url).port });
  const output = await page.follow('A working example');
  const node = page.nodes[0] as Daemon;
  await until(() => ana.notifications.length > 0);
  if (section !== undefined) {
    await page.follow(section);
    expect((await node.post('/-/reload', {})).status).toBe(200);
  }
  const key = (await readFile(`${page.folder}/scripts.key`, 'utf8')).trim();
  return { ana, page, node, key, output };
}

it.runIf(hasTools)('the working example pages Ana, and its close resolves the alert', async () => {
  const { ana, page, node, output } = await follow();
  expect(output).toContain('The RAID of db-1 is degraded');

  await page.follow('Closing');

  expect(await firingAlerts(node)).toEqual([]);
  await expect
    .poll(() => ana.notifications.map(({ status }) => status))
    .toEqual(['firing', 'resolved']);
});

it.runIf(hasTools)('the command for a person closes the alert of the working example', async () => {
  const { page, node } = await follow();
  const [line = ''] = /(?<=`)tocsin alert close [^`]+/.exec(page.text) ?? [];

  await page.run(line);

  expect(await firingAlerts(node)).toEqual([]);
});

it.runIf(hasTools)(
  'the routes send a warning quietly, and page when it turns critical',
  async () => {
    const { ana, node, key } = await follow('Routing');
    const trigger = (severity: string) =>
      node.post('/in/pagerduty/v2/enqueue', {
        routing_key: key,
        event_action: 'trigger',
        dedup_key: 'disk',
        payload: { summary: 'The disk is filling', source: 'db-2', severity },
      });
    const messages = () =>
      ana.notifications.filter(({ groupLabels }) => groupLabels['intake_id'] === 'disk');

    await trigger('warning');
    await until(() => messages().length === 1);
    await trigger('critical');
    await until(() => messages().length === 2);

    const labels = { team: 'storage', host: 'db-2' };
    expect(messages()).toMatchObject([
      {
        tocsin: { escalation: 'can-wait' },
        alerts: [{ labels: { ...labels, severity: 'warning' } }],
      },
      {
        tocsin: { escalation: 'urgent' },
        alerts: [{ labels: { ...labels, severity: 'critical' } }],
      },
    ]);
  },
);

it.runIf(hasTools)(
  'the mapping opens and closes an alert with the body that the page shows',
  async () => {
    const { node, key } = await follow('Mapping');
    const body = JSON.parse(blocksOf('guides/intakes.md', 'json', 'Mapping')[0] ?? '') as object;
    const mapped = async () =>
      (await firingAlerts(node)).filter(({ labels }) => labels['intake_id'] === '17');

    await node.post(`/in/webhook/${key}`, body);
    expect(await mapped()).toMatchObject([
      {
        labels: { intake: 'probes', severity: 'warning' },
        annotations: { summary: 'Login page has failed', url: 'https://probe.example.com/17' },
      },
    ]);

    await node.post(`/in/webhook/${key}`, { ...body, result: 'passed' });
    expect(await mapped()).toEqual([]);
  },
);

it.runIf(hasTools)('the commands for an alert that does not close show the wrong id', async () => {
  const { page, node, key } = await follow();
  await node.post(`/in/webhook/${key}`, { alert_uid: 'raid/DB-1', state: 'ok' });

  const output = await page.follow('If something does not work');

  expect(output).toContain('raid/db-1');
  expect(output).toContain('raid/DB-1');
});
