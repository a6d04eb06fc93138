/** One quick pass through the web interface. `alerts.test.ts` also checks the layout and the accessibility of each view. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { CHROMIUM, openBrowser, openPage, visit } from './browser.ts';
import { startNight } from './night.ts';
import { VIEWS } from './views.ts';

it.skipIf(CHROMIUM === '')(
  'every view shows its data, without an error',
  { timeout: 300_000 },
  async () => {
    const night = await startNight(path.resolve(import.meta.dirname, '../../..'));
    onTestFinished(() => night.close());
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const { page, complaints } = await openPage(browser, `${night.url}/`);

    for (const { address, shows } of VIEWS) {
      await visit(page, `${night.url}/${address}`);
      await page.getByText(shows).first().waitFor();
    }
    expect(complaints).toEqual([]);
  },
);
