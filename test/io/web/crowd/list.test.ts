/** The Alerts view with the 300 alerts of scene.ts. */

import path from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CHROMIUM, hashOf, openBrowser, openPage, PHONE, show, WIDE } from '../browser.ts';
import { expectMessage, expectUsable, textOf } from '../expectations.ts';
import type { Night } from '../night.ts';
import { chooseAction } from '../team.ts';
import { startCrowd } from './scene.ts';

describe.skipIf(CHROMIUM === '')('300 alerts in a browser', () => {
  let crowd: Night;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];
  beforeAll(async () => {
    browser = await openBrowser();
    crowd = await startCrowd(path.resolve(import.meta.dirname, '../../../..'));
    ({ page, complaints } = await openPage(browser, `${crowd.url}/`));
  });
  afterAll(async () => {
    await browser.close();
    await crowd.close();
  });

  const open = async (hash: string, user = '', screen = WIDE): Promise<void> => {
    await page.evaluate(`localStorage.setItem('tocsin.author', '${user}')`);
    await page.goto('about:blank');
    await show(page, screen);
    await page.goto(`${crowd.url}/${hash}`);
    await page.getByRole('heading', { level: 1, name: /active alert/ }).waitFor();
  };
  const names = (): Promise<readonly string[]> =>
    page.locator('.alert-table button.open .name').allInnerTexts();
  const row = (name: string): Locator =>
    page
      .locator('.alert-table tr', { has: page.locator('button.open', { hasText: name }) })
      .first();
  const silenced = async (): Promise<number> => {
    const answer = await fetch(`${crowd.url}/api/v2/alerts?active=false&inhibited=false`);
    return ((await answer.json()) as readonly unknown[]).length;
  };

  it('groups by name, and says for each group who has it, who is paged and what fails', async () => {
    await open('#/alerts');
    await textOf(row('KubePodCrashLooping')).toMatch(
      /critical.*60.*restarts in a loop.*paging ana, then ben in 1\dm.*12m/,
    );
    await textOf(row('PaymentErrorsHigh')).toMatch(
      /jonas has 2.*payments-chat's webhook fails \(503\)/,
    );
    await textOf(row('FraudScoringDown')).toMatch(/paging (ana and ines|ines and ana)/);
    await textOf(row('NodeDown')).toContain('ana has all rack 4 has lost power');
    await textOf(row('PipelineStalled')).toContain('reaches nobody');
    await expect.poll(async () => (await names())[0]).toBe('PipelineStalled');
    expect((await names()).slice(7, 9)).toEqual(['NodeDown', 'DatabaseDown']);
    expect(await row('DatabaseDown').getAttribute('class')).not.toContain('group');
    await expectUsable(page);
  });

  it('keeps the choice not to group in the address', async () => {
    await open('#/alerts');
    await page.getByLabel('Group by').selectOption('Not grouped');
    await page.getByRole('combobox', { name: 'Filter' }).fill('critical');
    expect(await hashOf(page)).toBe('#/alerts?q=critical&by=none');
    expect(await page.locator('tr.group').count()).toBe(0);
    await textOf(row('CheckoutLatencyHigh').locator('.label').first()).toContain('series=');
  });

  it('shows on a phone first what pages me, then what I have, and every critical alert before the warnings', async () => {
    await open('#/alerts', 'Elif', PHONE);
    await expect
      .poll(async () => (await names()).slice(0, 3))
      .toEqual(['ConnectionsExhausted', 'DatabaseDown', 'PipelineStalled']);
    await textOf(row('ConnectionsExhausted')).toContain('paging you then farid');
    expect((await names()).slice(0, 9)).toContain('NodeDown');
    await expectUsable(page);
  });

  it('acknowledges a whole group, leaves its row in place, and takes it back', async () => {
    await open('#/alerts', 'hugo');
    await expect.poll(async () => (await names())[0]).toBe('PipelineStalled');
    const before = await names();
    await row('KubePodCrashLooping').getByRole('button', { name: 'acknowledge 60 alerts' }).click();
    await textOf(row('KubePodCrashLooping')).toContain('hugo has all');
    expect(await names()).toEqual(before);
    await page.getByRole('button', { name: 'Undo' }).click();
    await expectMessage(page, 'No longer acknowledged: 60 alerts.');
  });

  it('silences a whole group, and takes it back', async () => {
    await open('#/alerts', 'hugo');
    const before = await silenced();
    await chooseAction(page.locator('tr.group', { hasText: '60 alerts' }), 'Silence');
    await textOf(page.getByRole('dialog')).toMatch(/KubePodCrashLooping.*No other firing alert/);
    await page.getByRole('button', { name: '2h' }).click();
    await expectMessage(page, '60 alerts are silenced for 2h.');
    expect(await silenced()).toBe(before + 60);
    await page.getByRole('button', { name: 'Undo' }).click();
    await expect.poll(silenced).toBe(before);
  });

  it('narrows the silence of a filtered group, however many alerts it has', async () => {
    await open('#/alerts?by=alertname&q=api-1+restarts', 'hugo');
    await chooseAction(page.locator('tr.group', { hasText: '11 alerts' }), 'Silence');
    await textOf(page.getByRole('dialog')).toMatch(/instance=~.*No other firing alert/);
    await open('#/alerts?q=restarts&filter={instance!="api-1"}', 'hugo');
    await chooseAction(page.locator('tr.group', { hasText: '59 alerts' }), 'Silence');
    await textOf(page.getByRole('dialog')).toMatch(/instance=~.*No other firing alert/);
  });

  it('filters the alerts that reach nobody, and offers to send them somewhere', async () => {
    await open('#/alerts?q=Watchdog');
    await textOf(row('Watchdog')).toContain('dropped by its route');
    await open('#/alerts?reaches=nobody');
    await expect
      .poll(async () => [...new Set(await names())])
      .toEqual(['PipelineStalled', 'ConsumerLag']);
    await row('PipelineStalled').locator('button.open').click();
    const notice = page.locator('.unreached');
    await textOf(notice).toContain(
      'No subscription matches, and the receiver data-team has no channel.',
    );
    const link = notice.getByRole('link', { name: 'Send alerts like this to…' });
    expect(decodeURIComponent((await link.getAttribute('href')) ?? '')).toContain(
      'matchers={alertname="PipelineStalled",severity="critical"}',
    );
  });

  it('says why somebody was not paged', async () => {
    await open('#/alerts');
    await row('IngressErrorsHigh').locator('button.open').click();
    await page.locator('.story').getByRole('button', { name: 'Details', exact: true }).click();
    const answers = {
      ana: /^ana was notified at \w{3} \d+ \w{3} [\d :]+\.$/,
      ben: /^ben was not paged: step 2 has not come.* notifies ana in step 1, then ben in step 2\.$/,
      chloe: /^chloe was not paged: chloe is not on call for this alert now\./,
      ines: /^ines was not paged: .*no step of platform-urgent names ines/,
    };
    for (const [name, answer] of Object.entries(answers)) {
      await page.getByLabel('Person or receiver').selectOption(name);
      await textOf(page.locator('.why-not [role=status]')).toMatch(answer);
    }
    await expectUsable(page);
  });

  it('lists the alike alerts of a storm as one entry of the history', async () => {
    await page.goto(`${crowd.url}/#/incidents?show=events&kind=alerts&filter=KubePodCrashLooping`);
    await page.getByText('60 alerts, up to this time').click();
    await textOf(page.locator('.entries details li').first()).toContain('instance=api-');
    expect(await page.locator('.entries > li').count()).toBe(1);
  });

  it('shows a subscription beside the routing tree, and in the story of its alert', async () => {
    await page.goto(`${crowd.url}/#/routing?labels=service%3Dfraud`);
    await textOf(page.getByRole('region', { name: 'Subscriptions' })).toMatch(
      /fraud-to-platform.*service="fraud".*platform-urgent.*takes the alert/,
    );
    await open('#/alerts?q=fraud-1');
    await row('FraudScoringDown').locator('button.open').click();
    await page.locator('.story').getByRole('button', { name: 'Details', exact: true }).click();
    await textOf(page.locator('.story')).toContain('the subscription fraud-to-platform');
  });

  it('names the whole path of the route that takes an alert', async () => {
    await page.goto(`${crowd.url}/#/routing?labels=team%3Dpayments,severity%3Dcritical`);
    await textOf(page.locator('.outcome')).toMatch(/Route team="payments" severity="critical"/);
  });

  it('does not say that no alert is active when a search hides them all', async () => {
    await page.goto(`${crowd.url}/#/alerts?q=no-such-word`);
    await textOf(page.locator('h1')).toBe('No active alert matches');
  });

  it('does not regroup under the pointer when the alerts become many', async () => {
    await open('#/alerts?q=RebootRequired');
    await textOf(page.locator('.headline')).toMatch(/^28 active alerts.*in all/);
    // Chromium drops input until it has drawn a new page, so move the pointer until the page has noticed it.
    await page.evaluate("addEventListener('pointermove', () => (window.isTouched = true))");
    let x = 600;
    const isTouched = () => page.mouse.move(x++, 400).then(() => page.evaluate('window.isTouched'));
    await expect.poll(isTouched).toBe(true);
    expect(await page.locator('tr.group').count()).toBe(0);
    const data = [1, 2, 3].map((n) => ({ labels: { alertname: 'RebootRequired', n: `${n}` } }));
    await page.request.post(`${crowd.url}/api/v2/alerts`, { data, failOnStatusCode: true });
    await page.getByRole('heading', { name: '31 active alerts' }).waitFor();
    expect(await page.locator('tr.group').count()).toBe(0);
    await page.reload();
    await page.locator('tr.group').waitFor();
  });

  it('made no error in all of this', () => expect(complaints).toEqual([]));
});
