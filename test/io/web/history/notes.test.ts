/** Notes and reassigning, in a real browser in front of a real node. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { fingerprint } from '../../../../src/commands/labels.ts';
import { CHROMIUM, openBrowser, openPage } from '../browser.ts';
import { expectUsableOnScreens, textOf } from '../expectations.ts';
import { startNode } from '../night.ts';
import { chooseAction, controlsOf, startChannel } from '../team.ts';

it.skipIf(CHROMIUM === '')(
  'a person reassigns an alert, and notes its cause afterwards',
  async () => {
    const [browser, channel] = await Promise.all([openBrowser(), startChannel()]);
    const node = await startNode(path.resolve(import.meta.dirname, '../../../..'), {
      'tocsin.yml': `
people: [{name: ana, webhook_configs: [{url: '${channel.url}/ana'}]}, {name: gita, webhook_configs: [{url: '${channel.url}/gita'}]}]
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 1h}]}
  - {name: payments, steps: [{notify: [gita], wait: 1h}]}
  - {name: can-wait, urgency: low, steps: [{notify: [gita], wait: 1h}]}
route: {receiver: default, group_wait: 0s, escalation: ops}
receivers: [{name: default}]`,
    });
    onTestFinished(async () => {
      await browser.close();
      await node.close();
      channel.close();
    });
    const push = (more = {}) =>
      fetch(`${node.url}/api/v2/alerts`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify([{ labels: { alertname: 'DiskFull' }, ...more }]),
      });
    await push();
    await expect.poll(() => channel.ledger).toHaveLength(1);
    const address = `${node.url}/#/alerts/${fingerprint(['alertname', 'DiskFull'])}`;
    const { complaints, page } = await openPage(browser, address);
    const { button } = controlsOf(page);
    const dialog = page.getByRole('dialog');
    const timeline = page.getByRole('region', { name: 'Timeline' });

    await textOf(timeline).toContain('was paged');
    await chooseAction(page.locator('.detail'), 'Reassign');
    await expect
      .poll(() => dialog.locator('option').allTextContents())
      .toEqual(['Choose…', 'payments']);
    await dialog.getByLabel('To the policy').selectOption('payments');
    await dialog.getByLabel('Note for whoever is paged').fill('<b>Your</b> ledger');
    await dialog.getByLabel('Author').fill('ana');
    await expectUsableOnScreens(page);
    await dialog.getByRole('button', { name: 'Reassign' }).click();
    await textOf(timeline).toMatch(/<b>Your<\/b> ledger[^]*reassigned[^]*gita was paged/i);
    await textOf(timeline).toContain('Tocsin pages gita');

    await push({ endsAt: new Date().toISOString() });
    await page.reload();
    await textOf(page.locator('.gone')).toContain('does not fire');
    await button('Add note').click();
    await dialog.getByLabel('Note').fill('A log had filled the disk');
    await button('Save note').click();
    await textOf(timeline).toContain('A log had filled the disk');
    expect(complaints).toEqual([]);
  },
);
