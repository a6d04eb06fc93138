/** The alert of a host that has left, in a real browser in front of a real node. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { CHROMIUM, openBrowser, openPage } from './browser.ts';
import { expectMessage, expectUsableOnScreens, textOf } from './expectations.ts';
import { startNode } from './night.ts';
import { chooseAction, controlsOf } from './team.ts';

it.skipIf(CHROMIUM === '')(
  'a user sees that an alert has no data, and forgets its series',
  async () => {
    const browser = await openBrowser();
    const node = await startNode(path.resolve(import.meta.dirname, '../../..'), {
      'tocsin.yml': `
route: {receiver: team}
receivers: [{name: team}]
checks: [{name: DiskFull, series: '*.disk', above: 90, stale_after: 2s}]`,
    });
    onTestFinished(async () => {
      await browser.close();
      await node.close();
    });
    const body = JSON.stringify([{ series: 'db-1.disk', value: 97 }]);
    const init = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body };
    expect((await fetch(`${node.url}/tocsin/v1/observations`, init)).status).toBe(200);

    const { complaints, page } = await openPage(browser, `${node.url}/#/alerts`);
    const { button, field } = controlsOf(page);
    const row = page.locator('tbody tr', { hasText: 'DiskFull' }).first();
    await row.getByText('last data').waitFor();
    await row.getByText('DiskFull').click();
    await textOf(page.locator('.detail .about')).toMatch(/no data\s*since/);
    await expectUsableOnScreens(page);
    await chooseAction(page.locator('.detail'), 'Forget series');
    await page.getByRole('dialog').getByRole('button', { name: 'Forget series' }).click();
    await field('Your name').fill('ben');
    await button('Continue').click();
    await expectMessage(page, 'Forgot 1 series of DiskFull on db-1.disk, and ended 1 alert.');
    await page.locator('.detail').waitFor({ state: 'detached' });
    expect(complaints).toEqual([]);
  },
  60_000,
);
