/** The web interface with lists that are longer than the screen and change while somebody works. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CHROMIUM, hashOf, openBrowser, openPage } from './browser.ts';
import { startNight, type Night } from './night.ts';

describe.skipIf(CHROMIUM === '')('a busy night in a browser', () => {
  let night: Night;
  let browser: Browser;
  let page: Page;
  const fire = async (alertname: string, length: number): Promise<void> => {
    const data = Array.from({ length }, (_, n) => ({ labels: { alertname, instance: `h${n}` } }));
    await page.request.post(`${night.url}/api/v2/alerts`, { data, failOnStatusCode: true });
  };
  const open = async (address: string): Promise<void> => {
    await page.goto('about:blank');
    await page.goto(`${night.url}/${address}`);
    await page
      .getByRole('heading', { level: 1, name: /active alert|silence|Notifications|History/ })
      .waitFor();
  };
  beforeAll(async () => {
    browser = await openBrowser();
    night = await startNight(path.resolve(import.meta.dirname, '../../..'));
    ({ page } = await openPage(browser, 'about:blank'));
    await fire('Load', 200);
  });
  afterAll(async () => {
    await browser.close();
    await night.close();
  });

  it('silences the alert of the cursor after another one arrives above it', async () => {
    await fire('CursorB', 1);
    await open('#/alerts?sort=name&q=Cursor');
    await page.keyboard.press('j');
    await fire('CursorA', 1);
    await page.getByRole('button', { name: 'CursorA', exact: true }).waitFor();
    await page.keyboard.press('s');
    expect(await page.getByLabel('Value 1').inputValue()).toBe('CursorB');
  });

  it('filters by an expression with a backslash', async () => {
    await open(`#/alerts?filter=${encodeURIComponent(String.raw`alertname=Load,instance=~"h\d"`)}`);
    expect(await page.getByRole('heading', { level: 1 }).innerText()).toBe('10 active alerts');
  });

  it('says why the filter of a link is refused', async () => {
    await page.goto('about:blank');
    await page.goto(`${night.url}/#/alerts?filter={a=~"("}`);
    await page.getByText(/bad matcher|error parsing regexp|missing/i).waitFor();
    await page.getByRole('button', { name: 'Show all' }).click();
    await page.getByRole('button', { name: 'DatabaseDown' }).waitFor();
  });

  it('counts the duration of a silence that has begun from now', async () => {
    await open('#/silences/new');
    await page.getByRole('button', { name: 'now', exact: true }).click();
    await page.getByLabel('From').fill('2020-01-01T00:00');
    await page.getByRole('button', { name: '1h', exact: true }).click();
    expect(await page.getByLabel('Until').inputValue()).not.toMatch(/^2020/);
  });

  it('lets the end of a silence be typed', async () => {
    await open('#/silences/new');
    await page.getByLabel('Until').pressSequentially('01012099');
    expect(await page.getByLabel('Until').inputValue()).toMatch(/^2099-01-01/);
    await page.getByText('Ends Thu 1 Jan 2099').waitFor();
  });

  it('keeps the view on the way back from the past', async () => {
    await open(`?at=${new Date().toISOString()}#/alerts`);
    await page.getByRole('link', { name: 'Silences' }).click();
    await page.getByRole('heading', { name: 'Silences' }).waitFor();
    expect(await page.getByText('Back to now').getAttribute('href')).toBe('/#/silences');
  });

  it('opens the group of the alert of a link', async () => {
    await open('#/alerts?q=h150');
    await page.getByRole('button', { name: 'Load', exact: true }).click();
    await open((await hashOf(page)).replace('q=h150', 'by=alertname'));
    await page.getByRole('region', { name: 'Timeline' }).waitFor();
  });

  it('moves the cursor among the rows to which the user has scrolled', async () => {
    await open('#/alerts?by=none');
    await page.evaluate('scrollTo(0, 5000)');
    await page.keyboard.press('j');
    expect(Number(await page.locator('tr.current').getAttribute('aria-rowindex'))).toBeGreaterThan(
      90,
    );
  });

  it('silences by key what the mouse has selected', async () => {
    await open('#/alerts');
    await page.getByRole('checkbox', { name: 'Select DatabaseDown' }).check();
    await page.keyboard.press('s');
    await page.getByRole('heading', { name: 'New silence' }).waitFor();
  });

  it('keeps the open alert on the screen while many arrive above it', async () => {
    await open('#/alerts?sort=name&by=none');
    await page.evaluate('scrollTo(0, 5000)');
    await page.locator('tr[aria-rowindex="112"] button.open').click();
    await page.getByRole('region', { name: 'Timeline' }).waitFor();
    await fire('Burst', 50);
    await page.locator('tr.is-open[aria-rowindex="162"]').waitFor();
  });

  it('scrolls to the alert of a link that is just below the screen', async () => {
    await open('#/alerts?by=none');
    await page.locator('tr[aria-rowindex="20"] button.open').click();
    await open(await hashOf(page));
    await expect.poll(() => page.evaluate('scrollY')).toBeGreaterThan(0);
  });

  it('scrolls to the notification of a link', async () => {
    await page.setViewportSize({ width: 1280, height: 300 });
    await open('#/notifications?show=delivered');
    await page.locator('.notification > button').last().click();
    await open(await hashOf(page));
    await page.locator('.notification.open').waitFor();
    expect(await page.evaluate('scrollY')).toBeGreaterThan(0);
  });
});
