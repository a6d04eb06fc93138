/** The Alerts view of a small team while 120 alerts are held, beside quiet warnings and dropped alerts. */

import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CHROMIUM, openBrowser, openPage, PHONE, show, WIDE } from '../browser.ts';
import { expectMessage, expectUsable, textOf } from '../expectations.ts';
import { startNode, type Night } from '../night.ts';
import { startSink } from '../scenario.ts';
import { chooseAction } from '../team.ts';

const LONG = 'KubePersistentVolumeClaimFillingUpInFourDays';

const configuration = (sink: string): string => `
people:
  - {name: ana, webhook_configs: [{url: '${sink}/ana'}]}
  - {name: cleo, webhook_configs: [{url: '${sink}/broken'}]}
schedules:
  - {name: later, rotations: [{people: [ana], start: '2099-01-05T09:00', shift: 1w}]}
escalations:
  - {name: payments-urgent, steps: [{notify: [later], wait: 1h}]}
  - {name: wake-up, ack_hold: 1h, steps: [{notify: [ana], wait: 1h}]}
  - {name: daytime, urgency: low, steps: [{notify: [cleo], wait: 1h}]}
receivers:
  - {name: team}
  - {name: 'null'}
  - {name: payments-chat, webhook_configs: [{url: '${sink}/broken'}]}
route:
  receiver: team
  escalation: wake-up
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  routes:
    - {matchers: ['alertname="Noise"'], receiver: 'null', escalation: ''}
    - {matchers: ['alertname="CardsRefused"'], receiver: payments-chat, escalation: payments-urgent}
    - {matchers: ['severity="warning"'], escalation: daytime}`;

describe.skipIf(CHROMIUM === '')('a storm of held alerts in a browser', () => {
  let sink: Awaited<ReturnType<typeof startSink>>;
  let node: Night;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];
  const post = (route: string, data: unknown) =>
    page.request.post(`${node.url}/${route}`, { data, failOnStatusCode: true });
  const count = async (route: string): Promise<number> =>
    ((await (await fetch(`${node.url}/${route}`)).json()) as readonly unknown[]).length;
  const fire = (alertname: string, severity: string, ...instances: string[]) =>
    post(
      'api/v2/alerts',
      instances.map((instance) => ({ labels: { alertname, severity, instance } })),
    );
  beforeAll(async () => {
    [browser, sink] = await Promise.all([openBrowser(), startSink()]);
    const root = path.resolve(import.meta.dirname, '../../../..');
    node = await startNode(root, { 'tocsin.yml': configuration(sink.url) });
    ({ page, complaints } = await openPage(browser, `${node.url}/`));
    await fire('HostDown', 'critical', 'web-0:9100');
    await fire('DiskFull', 'warning', 'web-0:9187', 'db-1');
    await fire(LONG, 'warning', 'db-1');
    await fire('Reboot', 'info', 'db-1');
    while ((await count('tocsin/v1/escalations')) < 4) await pause(100);
    await post('tocsin/v1/acks', { filter: '{alertname="HostDown"}', author: 'ana' });
    await fire(
      'HostDown',
      'critical',
      ...Array.from({ length: 120 }, (_, n) => `web-${n + 1}:9100`),
    );
    await fire('Noise', 'critical', 'db-1');
    while ((await count('tocsin/v1/acks')) < 121) await pause(100);
  });
  afterAll(async () => {
    await browser.close();
    await node.close();
    sink.close();
  });

  const open = async (hash: string, user: string, screen = WIDE): Promise<void> => {
    await page.evaluate(`localStorage.setItem('tocsin.author', '${user}')`);
    await page.goto('about:blank');
    await show(page, screen);
    await page.goto(`${node.url}/${hash}`);
    await page.getByRole('heading', { level: 1 }).waitFor();
  };
  const names = async (): Promise<readonly string[]> => [
    ...new Set(await page.locator('.alert-table button.open .name').allInnerTexts()),
  ];
  const row = (name: string): Locator => page.locator('.alert-table tr', { hasText: name }).first();
  const isCut = (part: Locator): Promise<boolean> =>
    part.evaluate((it) => it.scrollWidth > it.clientWidth || it.scrollHeight > it.clientHeight);

  it('tells held alerts from acknowledged alerts', async () => {
    await open('#/alerts', 'cleo');
    await textOf(row('HostDown').locator('.tone-warn')).toMatch(/ana has 1 · 120 held until /);
    await textOf(page.locator('.headline')).toContain('1 acknowledged · 120 held');
    await page.locator('.breakdown').getByText('held', { exact: true }).waitFor();
    await expectUsable(page);

    await open('#/alerts?filter=@acked', 'cleo');
    await page.getByRole('heading', { name: '1 active alert', exact: true }).waitFor();
  });

  it('puts held critical alerts first on a phone, dropped alerts last, and cuts no name or failure', async () => {
    await open('#/alerts', 'ana', PHONE);
    await expect.poll(names).toEqual(['HostDown', 'Reboot', LONG, 'DiskFull', 'Noise']);
    await textOf(row('DiskFull')).toContain("cleo's webhook fails (503)");
    expect(await isCut(row(LONG).locator('.open .name'))).toBe(false);
    expect(await isCut(row('DiskFull').locator('.progress p').last())).toBe(false);
    await expectUsable(page);
  });

  it('does not call a quiet message a page', async () => {
    await open('#/alerts', 'cleo');
    await textOf(row('DiskFull')).toContain('quiet message to you, again in');
    await textOf(page.locator('.headline')).not.toContain('paging');
    expect(await count('tocsin/v1/alerts/details?paging=cleo')).toBe(0);
    await row(LONG).locator('button.open').click();
    await textOf(page.locator('.detail')).toContain('Quiet messages go to cleo. Nobody is paged.');
  });

  it('finds alerts by person and by policy, and takes words beside matchers', async () => {
    await open('#/alerts', 'cleo');
    const field = page.getByRole('combobox', { name: 'Filter' });
    await field.fill('Cleo');
    await expect.poll(names).toEqual([LONG, 'DiskFull']);
    await field.fill('wake-up');
    await expect.poll(names).toEqual(['HostDown', 'Reboot']);
    await field.fill('disk severity="warning" instance=db-1 full');
    await field.press('Enter');
    await page.getByRole('heading', { name: '1 active alert', exact: true }).waitFor();
    expect(await names()).toEqual(['DiskFull']);
    expect(await page.getByRole('button', { name: 'Remove the filter' }).count()).toBe(2);
  });

  it('silences everything on a host, whatever the port', async () => {
    await open('#/alerts?q=web-0:9187', 'cleo', PHONE);
    await chooseAction(row('DiskFull'), 'Silence');
    await page.getByRole('radio', { name: 'All alerts named DiskFull 2 firing' }).waitFor();
    await page.getByRole('radio', { name: 'Everything on web-0 2 firing' }).check();
    await expectUsable(page);

    await page.getByRole('button', { name: '2h' }).click();
    await expectMessage(page, 'Everything on web-0 is silenced for 2h.');
    expect(await count('api/v2/alerts?active=false')).toBe(2);
    await page.getByRole('button', { name: 'Undo' }).click();
    await expect.poll(() => count('api/v2/alerts?active=false')).toBe(0);
  });

  it('escalates the held alerts of a group, and leaves the acknowledged alert alone', async () => {
    await open('#/alerts', 'cleo');
    await page.getByRole('button', { name: 'Escalate 120 held alerts' }).click();
    await textOf(row('HostDown')).toMatch(/ana has 1.*paging ana/);
    expect(await count('tocsin/v1/acks')).toBe(1);
    expect(complaints).toEqual([]);
  });

  it('cuts off neither problem of a row that has two', async () => {
    await fire('CardsRefused', 'critical', 'pay-1');
    for (const screen of [WIDE, PHONE]) {
      await open('#/alerts?q=CardsRefused', 'cleo', screen);
      const problems = row('CardsRefused').locator('.progress p').last();
      await textOf(problems).toMatch(/channel fails, nobody on call/);
      expect(await isCut(problems)).toBe(false);
    }
  });
});
