/** Two teams share an outage, in a browser: a press answers only for what its row shows. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { AckAnswer } from '../../../../src/io/service/api/acks.ts';
import { CHROMIUM, openBrowser, openPage, visit } from '../browser.ts';
import { expectMessage, expectUsableOnScreens, textOf } from '../expectations.ts';
import { startNode } from '../night.ts';
import { controlsOf, startChannel } from '../team.ts';

const file = (url: string): string => `
global: {resolve_timeout: 1h}
people: [${['fay', 'gus', 'dia'].map((name) => `{name: ${name}, webhook_configs: [{url: '${url}/${name}'}]}`).join()}]
teams: [{name: data, people: [fay, gus]}, {name: payments, people: [dia]}]
escalations:
  - {name: on-call, team: data, steps: [{notify: [fay], wait: 15m}, {notify: [gus], wait: 15m}]}
  - {name: pay, team: payments, steps: [{notify: [dia], wait: 15m}]}
receivers: [{name: chat}]
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 0s
  routes: [{matchers: [job="db"], escalation: on-call}, {matchers: [job="shop"], escalation: pay}]`;

it.skipIf(CHROMIUM === '')(
  'keeps the alerts of two teams apart, and pages a team by hand',
  async () => {
    const [browser, channel] = await Promise.all([openBrowser(), startChannel()]);
    const root = path.resolve(import.meta.dirname, '../../../..');
    const node = await startNode(root, { 'tocsin.yml': file(channel.url) });
    onTestFinished(async () => {
      await Promise.all([browser.close(), node.close()]);
      channel.close();
    });
    const { complaints, page } = await openPage(browser, 'about:blank');
    await page.context().addInitScript(`localStorage.setItem('tocsin.author', 'fay')`);
    const data = ['db', 'shop'].flatMap((job) =>
      [1, 2].map((n) => ({
        labels: { alertname: 'InstanceDown', severity: 'warning', job, instance: `${job}-${n}` },
      })),
    );
    await page.request.post(`${node.url}/api/v2/alerts`, { data, failOnStatusCode: true });
    const acked = async (): Promise<readonly string[]> =>
      ((await (await fetch(`${node.url}/tocsin/v1/acks`)).json()) as AckAnswer[])
        .map(({ labels }) => labels['instance'] ?? '')
        .sort();
    const { button, field } = controlsOf(page);
    const row = (team: string) => page.locator('tr.group', { hasText: team });

    await visit(page, `${node.url}/#/on-call?to=`);
    await textOf(page.locator('optgroup').first()).toMatch(/^data: fay, then gus ?payments: dia$/);
    await page.getByRole('dialog').getByRole('combobox').selectOption('on-call');
    await textOf(page.getByRole('dialog')).toContain('Pages fay now, then gus after 15m');
    await field('Message').fill('Customers cannot pay');
    await expectUsableOnScreens(page);
    await button('Page now').click();
    await expectMessage(page, 'Paging fay.');

    await page.keyboard.press('Control+k');
    await page.keyboard.type('ack InstanceDown');
    await textOf(page.getByRole('dialog')).toContain('all 2 alerts of payments');

    await page.keyboard.press('Escape');
    await visit(page, `${node.url}/#/alerts?by=alertname`);
    await textOf(page.locator('tbody tr').first()).toMatch(/page Customers cannot pay data/);
    for (const team of ['data', 'payments']) await row(team).getByRole('checkbox').check();
    await textOf(page.locator('.selection')).toMatch(/2 of (data|payments) · 2 of (data|payments)/);
    await expectUsableOnScreens(page);
    // No other alert has the shared labels of the selection, and the silence must still name the selected hosts.
    await page.locator('.selection').getByRole('button', { name: 'More actions' }).click();
    await button('Silence').click();
    await textOf(page.getByRole('dialog')).toMatch(/instance=~.*db-1/);
    await page.keyboard.press('Escape');
    await button('Clear').click();
    await row('data').getByRole('button', { name: /^Ack/ }).click();
    await expect.poll(acked).toEqual(['db-1', 'db-2']);
    expect(complaints).toEqual([]);
  },
  120_000,
);
