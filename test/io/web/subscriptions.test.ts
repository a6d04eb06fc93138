/** The form of a subscription, in a browser in front of a real node. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { CHROMIUM, openBrowser, openPage, visit } from './browser.ts';
import { expectMessage, expectUsableOnScreens, textOf } from './expectations.ts';
import { startNode } from './night.ts';
import { controlsOf, startChannel } from './team.ts';

it.skipIf(CHROMIUM === '')(
  'a subscription is built from labels, previewed and saved',
  async () => {
    const channel = await startChannel();
    const [browser, node] = await Promise.all([
      openBrowser(),
      startNode(path.resolve(import.meta.dirname, '../../..'), {
        'tocsin.yml': `
route: {receiver: team, group_by: [alertname], group_wait: 0s}
receivers: [{name: team}]
people: [{name: ana, webhook_configs: [{url: '${channel.url}/ana'}]}]
escalations:
- {name: ops, steps: [{notify: [ana]}]}
- {name: can-wait, urgency: low, steps: [{notify: [ana]}]}
# Until the subscription is saved, a critical alert reaches nobody. On a slow machine, that trouble would page Ana.
trouble_alerts: false
`,
      }),
    ]);
    onTestFinished(async () => {
      await browser.close();
      await node.close();
      channel.close();
    });
    const alerts = [
      { alertname: 'Down', severity: 'critical', env: 'prod', note: '<img src=x> "a\\b"' },
      { alertname: 'Slow', severity: 'critical', env: 'test' },
      { alertname: 'Watchdog', severity: 'none', env: 'prod' },
    ];
    const body = JSON.stringify(alerts.map((labels) => ({ labels })));
    await fetch(`${node.url}/api/v2/alerts`, { method: 'POST', body });
    const { page } = await openPage(browser, `${node.url}/`);
    const { button, field } = controlsOf(page);
    const preview = page.getByRole('region', { name: 'Preview' });
    await visit(page, `${node.url}/#/on-call?edit=subscriptions&escalation=ops`);

    await field('Name').fill('x');
    await button('Save').click();
    await textOf(page.locator('.subscribing')).toContain('needs at least one matcher');
    await field('Name').fill('');

    await button('env=prod 2').click();
    await textOf(preview).toContain('2 alerts would have matched');
    await page.getByText('all the time on purpose').waitFor();

    await button('Everything above a warning').click();
    await textOf(preview).toContain('1 alert would have matched');
    await page.getByRole('button', { name: /^Remove severity/ }).click();
    await page.getByRole('button', { name: /^Remove alertname/ }).click();

    await button('severity=critical 1').click();
    await button('note=<img src=x> "a\\b" 1').click();
    await textOf(preview).toContain('1 alert would have matched, and 1 still fires');
    await textOf(preview).toContain('Notified first: ana for 1 alert');
    expect(await field('Value 3').inputValue()).toBe('<img src=x> "a\\b"');
    await page.getByRole('button', { name: /^Remove note/ }).click();
    await page.getByText('will notify people after you save: Down.').waitFor();
    // The preview is dimmed while it loads.
    await page.getByText('Reading the log for alerts').waitFor({ state: 'hidden' });
    await expectUsableOnScreens(page);

    await button('Save').click();
    await expectMessage(page, 'The subscription prod-critical is saved.');
    await expect.poll(() => channel.ledger, { timeout: 20_000 }).toEqual(['/ana firing Down']);

    // A silenced alert matches, but the form must not promise a page for it.
    const silence = {
      matchers: [{ name: 'alertname', value: 'Slow', isRegex: false }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 3_600_000).toISOString(),
      createdBy: 'ana',
      comment: 'A load test',
    };
    await fetch(`${node.url}/api/v2/silences`, { method: 'POST', body: JSON.stringify(silence) });
    await visit(page, `${node.url}/#/on-call?edit=subscriptions&escalation=ops`);
    await button('env=test 1').click();
    await textOf(preview).toContain('1 alert would have matched, and 1 still fires');
    await page.locator('[aria-label="Preview"][aria-busy="false"]').waitFor();
    expect(await page.getByText(/you save/).count()).toBe(0);

    // A policy of low urgency sends only quiet messages, so the form must not promise a page.
    const address = `${node.url}/#/on-call?edit=subscriptions&escalation=can-wait`;
    const { page: quiet } = await openPage(browser, address);
    await controlsOf(quiet).button('env=prod 2').click();
    await textOf(quiet.getByText(/after you save/)).toContain('Down');
    expect(await quiet.getByText(/will page|Paged first/).count()).toBe(0);
  },
  180_000,
);
