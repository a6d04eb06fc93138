/**
 * The first night of a new user, on a screen and on a phone: find why an alert was sent, silence it, see what the
 * silence muted, and look at an earlier instant.
 */

import path from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { thorough } from '../../support/thorough.ts';
import { CHROMIUM, openBrowser, openPage } from './browser.ts';
import { expectUsable } from './expectations.ts';
import { startNight, type Night } from './night.ts';

/** Each night silences another alert, so that both can share a node. */
const NIGHTS = [
  { width: 1280, alert: 'QueueGrows', receiver: 'payments-pager' },
  { width: 360, alert: 'DiskNearlyFull', receiver: 'platform-chat' },
] as const;

describe.skipIf(CHROMIUM === '')('the first night of a new user', () => {
  let night: Night;
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
    night = await startNight(path.resolve(import.meta.dirname, '../../..'));
  });
  afterAll(async () => {
    await browser.close();
    await night.close();
  });

  for (const { alert, receiver, width } of NIGHTS.slice(thorough(0, 1))) {
    it(`on ${width} pixels`, async () => {
      const { complaints, page } = await openPage(browser, `${night.url}/`);
      await page.setViewportSize({ width, height: 800 });

      // Why was it sent? The notification says so, with its attempts and the message.
      if (width === 360)
        await page.getByRole('navigation').getByRole('button', { name: /^More/ }).click();
      await page.getByRole('link', { name: 'Notifications' }).click();
      const sent = page.getByRole('button', {
        name: new RegExp(`delivered.*${receiver}.*${alert}`),
      });
      await sent.click();
      await page.getByText('first notification').first().waitFor();
      await page.locator('.readable').getByText(`alertname = ${alert}`).waitFor();
      await page.locator('summary', { hasText: 'Request' }).click();
      await page.locator('pre').getByText(`"alertname": "${alert}"`).waitFor();
      await expectUsable(page);
      await page.getByRole('link', { name: 'All alerts at that time' }).click();
      await page.getByText('This is the past').waitFor();
      await page.getByText(alert).first().waitFor();

      // Silence it, knowing what that does.
      const reason = `somebody works on ${alert}`;
      const before = new Date().toISOString();
      const filter = encodeURIComponent(`{alertname="${alert}"}`);
      await page.goto(`${night.url}/#/silences/new?filter=${filter}`);
      await page.getByText('Not notified any more').getByText(receiver).waitFor();
      await page.getByRole('button', { name: 'And in the last 24 hours?' }).click();
      await page.getByText(/it would have kept 1 alert out of \d+ notifications?/).waitFor();
      await page.getByLabel('Reason').fill(reason);
      await page.getByLabel('Author').fill('nina');
      await page.getByRole('button', { name: 'Silence 1 alert' }).click();

      // What has it silenced? The next flush of the group counts.
      await page.getByRole('heading', { name: reason }).waitFor();
      await page.getByText(/^1 alert in \d+ notifications?$/).waitFor();
      await expectUsable(page);

      // Before that, nothing was silenced; the page marks this as the past.
      await page.goto(`${night.url}/?at=${before}#/silences`);
      await page.getByText('This is the past').waitFor();
      await page.getByText('OPS-1182').waitFor();
      expect(await page.getByText(reason).count()).toBe(0);
      await expectUsable(page);
      await page.getByRole('link', { name: 'Back to now' }).click();
      await page.getByText(reason).waitFor();
      expect(complaints).toEqual([]);
      await page.context().close();
    });
  }
});
