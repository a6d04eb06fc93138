/** What several tests of the web interface expect of a page. */

import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import { thorough } from '../../support/thorough.ts';
import { brokenWords, isTooWide, messagesOf, obstacles, PHONE, show, WIDE } from './browser.ts';

/** Waits for the text of a part, with single spaces. */
export function textOf(part: Locator) {
  return expect.poll(async () => (await part.innerText()).replace(/\s+/g, ' '));
}

/** Returns the lines of the banner that have this text. */
export function bannerLine(page: Page, hasText: string | RegExp): Locator {
  return page.locator('.banner > div', { hasText });
}

/** Waits until the page has shown this message, which may be gone again. */
export async function expectMessage(page: Page, text: string): Promise<void> {
  try {
    await expect.poll(() => messagesOf(page)).toContainEqual(expect.stringContaining(text));
  } catch (cause) {
    const errors = await page.locator('.problem, .faults p').allInnerTexts();
    throw new Error(`No message says "${text}". Errors on the page: ${errors.join(' | ')}`, {
      cause,
    });
  }
}

/**
 * Expects that the page fits its present screen, and that axe-core has no objection. axe-core takes seconds, so by
 * default it runs only in the long run. The quick run uses it once for each view, in views.ts.
 */
export async function expectUsable(page: Page, runsAxe = thorough(true, false)): Promise<void> {
  const size = page.viewportSize();
  // After a change of the screen, a plot or a list may need several frames to take its new size.
  await expect
    .poll(async () => ({
      ...size,
      isTooWide: await isTooWide(page),
      brokenWords: await brokenWords(page),
    }))
    .toEqual({ ...size, isTooWide: false, brokenWords: [] });
  if (runsAxe)
    expect({ ...size, obstacles: await obstacles(page) }).toEqual({ ...size, obstacles: [] });
}

/** The two screens differ in every respect. The page is on the wide one afterwards. */
export async function expectUsableOnScreens(page: Page): Promise<void> {
  await show(page, PHONE);
  await expectUsable(page);
  await show(page, WIDE);
  if (thorough(true, false)) await expectUsable(page);
}
