/** History, the link to an old alert and the pages of a person who has left, in a browser in front of the aged installation. */

import { expect, it, onTestFinished } from 'vitest';
import { DAY_MS } from '../../../src/io/base/lib/time/durations.ts';
import { AGED_DEFAULTS, writeInstallation } from '../../../src/io/tools/sample/installation.ts';
import { isReady, Receiver, scratch, start, until } from '../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage, visit } from './browser.ts';
import { textOf } from './expectations.ts';

const SIZE = { days: 90, tickDays: 1, denseHours: 1, busyHours: 0.05, stormAlerts: 200 };

it.skipIf(CHROMIUM === '')(
  'the events open, and the link to an alert of 80 days ago shows who was paged',
  async () => {
    const receiver = await Receiver.listen();
    const options = { ...AGED_DEFAULTS, ...SIZE, port: Number(new URL(receiver.url).port) };
    const { configFile, dataDir, ledger } = await writeInstallation(await scratch(), options);
    const { fingerprint, firedAt, pages } = ledger.oldIncident;
    expect(Math.round((ledger.endsAt - firedAt) / DAY_MS)).toBe(80);
    const node = await start({ config: configFile, dataDir });
    await until(() => isReady(node));
    const browser = await openBrowser();
    onTestFinished(() => browser.close());

    const { complaints, page } = await openPage(
      browser,
      node.url('/#/incidents?show=events&range=90d'),
    );
    await page.getByRole('list', { name: 'Events' }).getByRole('listitem').first().waitFor();
    await textOf(page.locator('.reach')).toMatch(/\bjournal\b.*\blog\b/);
    expect(await page.getByText('Not known').count()).toBe(0);

    await visit(page, node.url(`/#/alerts/${fingerprint}`));
    const notified = page.locator('.gone .facts div', { hasText: 'notified' });
    expect(new Set(pages.map(({ person }) => person)).size).toBeGreaterThan(1);
    for (const { person } of pages) await textOf(notified).toContain(person);

    await visit(page, node.url(`/#/on-call?show=people&open=${ledger.departures[0]?.person}`));
    await page.getByText('There is no person with this name').waitFor();
    await textOf(page.locator('.person .lines')).toContain('delivered');

    await visit(page, node.url('/#/incidents?show=events&range=90d'));
    await page.getByText('Configuration', { exact: true }).click();
    await textOf(page.getByRole('list', { name: 'Events' })).toContain('deleted person');

    await visit(page, node.url(`/#/on-call/${ledger.departures[0]?.team}-primary`));
    const earlier = page.getByRole('button', { name: 'Earlier weeks' });
    await earlier.click();
    await page.locator('p.shift').first().waitFor();
    expect(await page.locator('button.shift, .shift.unknown, .shift.gap').count()).toBe(0);
    await earlier.click({ clickCount: 2 });
    await page.locator('.shift.unknown').first().waitFor();
    expect(complaints).toEqual([]);
  },
);
