/** Reading the manual in a browser, on a node with a route prefix. */

import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openHarness } from '../daemon/http/harness.ts';
import { CHROMIUM, hashOf, openBrowser, openPage, visit } from './browser.ts';
import { expectUsableOnScreens } from './expectations.ts';

describe.skipIf(CHROMIUM === '')('the manual in the web interface', { timeout: 120_000 }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  }, 120_000);
  afterAll(() => browser.close());

  it('opens at the section of a form, which keeps what was typed and has fetched no manual', async () => {
    const harness = await openHarness({ prefix: '/alerting' });
    const { page } = await openPage(browser, `${harness.url}/alerting/#/silences/new`);
    await page.getByLabel('Reason').fill('load test');

    const opened = page.waitForEvent('popup');
    await page.getByRole('link', { name: 'Help' }).click();
    const manual = await opened;

    await manual.locator('h2:focus', { hasText: 'Create a silence' }).waitFor();
    expect(await page.getByLabel('Reason').inputValue()).toBe('load test');
    const fetched = await page.evaluate<string[]>(
      'performance.getEntriesByType("resource").map(({ name }) => name)',
    );
    expect(fetched.filter((name) => name.includes('manual'))).toEqual([]);
  });

  it('leads from a search to a section, on to another page, and back to the same spot', async () => {
    const harness = await openHarness({ prefix: '/alerting' });
    const { page, complaints } = await openPage(browser, `${harness.url}/alerting/ui/#/manual`);
    await page.getByRole('heading', { name: 'Start here' }).waitFor();

    await page.getByLabel('Search the manual').pressSequentially('ack_hold');
    await page.locator('.manual-results li a').first().click();
    await page.locator('h2:focus', { hasText: 'Keys' }).waitFor();
    expect(await hashOf(page)).toBe('#/manual/on-call-reference?section=keys');

    const link = page.locator('article a[href="#/manual/history"]').first();
    await link.scrollIntoViewIfNeeded();
    const spot = await page.evaluate<number>('scrollY');
    await link.click();
    await page.getByRole('heading', { name: 'Find the incident' }).waitFor();
    expect(await page.evaluate('scrollY')).toBe(0);
    await page.goBack();
    await expect.poll(() => page.evaluate('scrollY')).toBe(spot);

    await visit(page, `${harness.url}/alerting/ui/#/manual/first-hour`);
    await page.locator('article img').first().scrollIntoViewIfNeeded();
    await expect
      .poll(() => page.evaluate('document.querySelector("article img").naturalWidth'))
      .toBeGreaterThan(0);
    await expectUsableOnScreens(page);
    expect(complaints).toEqual([]);
  });

  it('shows a query and the name of an unknown page as text', async () => {
    const harness = await openHarness();
    const markup = '<qqz zzq>';
    const { page } = await openPage(
      browser,
      `${harness.url}/#/manual?q=${encodeURIComponent(markup)}`,
    );
    await page.getByText(`No section of the manual mentions “${markup}”`).waitFor();

    await visit(page, `${harness.url}/#/manual/${encodeURIComponent(markup)}`);
    await page.getByRole('link', { name: `Search for “${markup}”` }).waitFor();
    expect(await page.locator('qqz').count()).toBe(0);
  });
});
