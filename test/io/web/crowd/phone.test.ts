/** The person on call answers a storm on a phone. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AckAnswer } from '../../../../src/io/service/api/acks.ts';
import { longIt } from '../../../support/long.ts';
import { thorough } from '../../../support/thorough.ts';
import { CHROMIUM, openBrowser, openPage, PHONE, show, visit } from '../browser.ts';
import { expectMessage, expectUsable, textOf } from '../expectations.ts';
import { startNode, type Night } from '../night.ts';
import { chooseAction, controlsOf, startChannel, type Channel } from '../team.ts';

const STORM = thorough(5_000, 40);

const configuration = (url: string): string => `
global: {resolve_timeout: 1h}
people:
  - {name: fay, webhook_configs: [{url: '${url}/fay'}]}
  - {name: dia, webhook_configs: [{url: '${url}/broken'}]}
escalations:
  - {name: data, steps: [{notify: [fay], wait: 1h}]}
  - {name: pay, steps: [{notify: [dia], wait: 1h}]}
receivers: [{name: chat}]
route:
  receiver: chat
  escalation: data
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  routes: [{matchers: [alertname="ShopDown"], escalation: pay}]`;

describe.skipIf(CHROMIUM === '')('a phone during a storm', () => {
  let browser: Browser;
  let channel: Channel;
  let node: Night;
  let page: Page;
  const post = (route: string, data: unknown) =>
    page.request.post(`${node.url}/${route}`, { data, failOnStatusCode: true });
  const fire = (alertname: string, length = 1, annotations = {}) =>
    post(
      'api/v2/alerts',
      Array.from({ length }, (_, n) => ({
        labels: { alertname, instance: `web-${n}` },
        annotations,
      })),
    );
  const acked = async (): Promise<Record<string, number>> => {
    const counts: Record<string, number> = {};
    for (const { author, labels } of (await (
      await fetch(`${node.url}/tocsin/v1/acks`)
    ).json()) as AckAnswer[]) {
      const key = `${author} ${labels['alertname']}`;
      counts[key] = (counts[key] ?? 0) + 1;
    }
    return counts;
  };
  const button = (name: string) => controlsOf(page).button(name);

  beforeAll(async () => {
    [browser, channel] = await Promise.all([openBrowser(), startChannel()]);
    const root = path.resolve(import.meta.dirname, '../../../..');
    node = await startNode(root, { 'tocsin.yml': configuration(channel.url) });
    ({ page } = await openPage(browser, 'about:blank'));
    await page.context().addInitScript(`localStorage.setItem('tocsin.author', 'fay')`);
    await page.clock.install();
    await show(page, PHONE);
    await fire('HostDown', STORM);
    await fire('ShopDown');
    await fire('QueueDown');
    await fire('DiskFull', 1, {
      owner: 'storage',
      runbook_url: `${channel.url}/disk`,
      summary: '<b>The disk</b> is full',
    });
    await post('tocsin/v1/acks', { filter: '{alertname="QueueDown"}', author: 'dia' });
  });
  afterAll(async () => {
    await Promise.all([browser.close(), node.close()]);
    channel.close();
  });

  it('has four entries in its bar, and shows the problems of the other views on More', async () => {
    await visit(page, `${node.url}/#/on-call?show=me`);
    await textOf(page.locator('.tabs')).toBe('Alerts On call Me More 1 (1 channel fails)');
    await textOf(page.locator('.tabs [aria-current]')).toBe('Me');
    await page.locator('.tabs button').click();
    await textOf(page.getByRole('dialog')).toMatch(/Connected to .* Search Look at the past Times/);
    await expectUsable(page);
    await page.getByRole('link', { name: /^Notifications.*1 channel fails/ }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await textOf(page.locator('.tabs [aria-current]')).toContain('More');
  });

  it('begins an alert with its problem, its runbook and one action, and has a menu for the keyboard', async () => {
    await visit(page, `${node.url}/#/alerts?q=DiskFull`);
    await button('DiskFull').click();
    await textOf(page.locator('.detail')).toContain(
      'Details <b>The disk</b> is full Open the incident Runbook Acknowledge More actions owner storage',
    );
    await button('More actions').press('Enter');
    await button('Copy link').waitFor();
    await page.keyboard.press('ArrowDown');
    await textOf(page.locator(':focus')).toBe('Silence');
    await expectUsable(page);
    expect(await button('Close alert').count()).toBe(0);
    await page.keyboard.press('Escape');
    await textOf(page.locator(':focus')).toBe('More actions');
  });

  it('acknowledges only the listed alerts that page the user, and undoes that', async () => {
    const count = STORM.toLocaleString('en');
    await visit(page, `${node.url}/#/alerts?q=down`);
    await button(`Acknowledge ${count} alerts paging you`).waitFor();
    await expectUsable(page);
    // The page's clock advances only until the new alert is listed, so the press comes right after its arrival.
    await page.clock.pauseAt((await page.evaluate<number>('Date.now()')) + 5_000);
    await fire('LateDown');
    await expect
      .poll(async () => {
        await page.clock.runFor(100);
        return page.locator('.headline').innerText();
      })
      .toContain(`${STORM + 1} paging you`);

    await button(`Acknowledge ${count} alerts paging you`).click();

    await expect.poll(acked).toEqual({ 'fay HostDown': STORM, 'dia QueueDown': 1 });
    await post('tocsin/v1/acks', { filter: '{instance="web-1"}', author: 'dia', take: true });
    await button('Undo').click();
    await page.clock.resume();
    await expect.poll(acked).toEqual({ 'dia HostDown': 1, 'dia QueueDown': 1 });
  });

  longIt('escalates a page by hand, and offers Close once the user has it', async () => {
    await post('tocsin/v1/pages', { to: 'fay', summary: 'Help', author: 'dia' });
    await visit(page, `${node.url}/#/alerts?q=help`);
    await button('Acknowledge 1 alert paging you').waitFor();
    await chooseAction(page.locator('tbody'), 'Escalate');
    await expectMessage(page, 'Escalated');
    await button('Ack: acknowledge this alert').dblclick();
    await button('Close this alert').click();
    await button('Close alert').click();
    await expectMessage(page, 'fay has closed');
  });
});
