/** What several tests of the web interface expect of a page. */

import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import { thorough } from '../support/thorough.ts';
import { isTooWide, messagesOf, obstacles, PHONE, show, WIDE } from './browser.ts';

/** Waits for the text of a part, with single spaces. */
export function textOf(part: Locator) {
  return expect.poll(async () => (await part.innerText()).replace(/\s+/g, ' '));
}

/** Waits until the page has shown this message, which may be gone again. */
export async function expectMessage(page: Page, text: string): Promise<void> {
  await expect.poll(() => messagesOf(page)).toContainEqual(expect.stringContaining(text));
}

/** On its present screen. */
export async function expectUsable(page: Page): Promise<void> {
  const size = page.viewportSize();
  const seen = { obstacles: await obstacles(page), isTooWide: await isTooWide(page) };
  expect({ ...size, ...seen }).toEqual({ ...size, obstacles: [], isTooWide: false });
}

/** The two screens differ in every respect. The page is on the wide one afterwards. */
export async function expectUsableOnScreens(page: Page): Promise<void> {
  await show(page, PHONE);
  await expectUsable(page);
  await show(page, WIDE);
  if (thorough(true, false)) await expectUsable(page);
}
