/** What the page tells a small team about its definitions, in a browser, in front of a real node. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { longIt } from '../../support/long.ts';
import { CHROMIUM, openBrowser, openPage, PHONE, show, visit } from './browser.ts';
import { expectUsableOnScreens, textOf } from './expectations.ts';
import { startNode } from './night.ts';
import { controlsOf, startChannel } from './team.ts';

describe.skipIf(CHROMIUM === '')('a small team, in a browser', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  /** Starts a node with the root route `route`. The receiver `chat` has a channel, and the receiver `team` has none. */
  async function start(route = 'receiver: team') {
    const channel = await startChannel();
    const hooks = { webhook_configs: [{ url: channel.url }] };
    const node = await startNode(path.resolve(import.meta.dirname, '../../..'), {
      'tocsin.yml': `route: {${route}}
receivers: [{name: team}, ${JSON.stringify({ name: 'chat', ...hooks })}]
escalations: [{name: ops, steps: [{notify: [chat], wait: 1h}]}]`,
    });
    const { page } = await openPage(browser, 'about:blank');
    onTestFinished(async () => {
      await page.context().close();
      await node.close();
      channel.close();
    });
    return {
      ...controlsOf(page),
      hooks,
      node,
      page,
      open: (hash: string) => visit(page, `${node.url}/#/${hash}`),
      send: async (method: string, to: string, body: object): Promise<void> => {
        const answer = await fetch(`${node.url}/${to}`, { method, body: JSON.stringify(body) });
        if (!answer.ok) throw new Error(await answer.text());
      },
    };
  }

  it('sees a rename as one entry of History, with a link to the new name', async () => {
    const { hooks, link, open, page, send } = await start();
    await send('PUT', 'tocsin/v1/definitions/people/ana', hooks);
    await send('POST', 'tocsin/v1/definitions/people/ana/rename', { name: 'ana.k' });
    await open('incidents?show=events&kind=changes');
    const entries = page.locator('.entries > li', { hasText: 'person' });
    await textOf(entries.first()).toMatch(/ renamed person ana to ana\.k by somebody at [\d.]+$/);
    await textOf(entries.nth(1)).toMatch(/ created person ana by /);
    expect(await entries.count()).toBe(2);
    expect(await link('ana.k').getAttribute('href')).toContain('open=ana.k');
  });

  longIt('sees in the form which channel fails, also after removing another', async () => {
    const { hooks, open, page, send } = await start();
    const { url } = hooks.webhook_configs[0] ?? { url: '' };
    const webhook_configs = ['a', 'broken', 'c'].map((name) => ({ url: `${url}/${name}` }));
    await send('PUT', 'tocsin/v1/definitions/people/ana', { webhook_configs });
    await send('POST', 'tocsin/v1/pages', { to: 'ana', summary: 'wake up', author: 'ben' });
    await open('on-call?edit=people&name=ana');
    const failing = page.locator('.box', { hasText: 'This channel fails' });
    await expect.poll(() => failing.getAttribute('aria-label')).toBe('Webhook 2');
    await page.getByRole('button', { name: 'Remove Webhook', exact: true }).click();
    await expect.poll(() => failing.getAttribute('aria-label')).toBe('Webhook');
    await expectUsableOnScreens(page);
  });

  longIt('sees in the Cluster view why a reload was refused', async () => {
    const { node, open, page } = await start();
    await writeFile(node.config, 'route: {receiver: nobody}');
    await fetch(`${node.url}/-/reload`, { method: 'POST' });
    await open('cluster');
    await textOf(page.locator('main')).toMatch(
      /reload of the configuration file was refused .*nobody/,
    );
    await textOf(page.locator('.members')).toContain('its last reload has failed');
    await textOf(page.locator('.tabs')).toContain('a reload has failed');
  });

  it.for([
    ['team', 'The policy ops'],
    ['chat', 'The default receiver chat and the policy ops'],
  ])(
    'picks only a policy, and sees whether the root receiver %s is notified',
    async ([root, text]) => {
      const { field, open, page, send } = await start(`receiver: ${root}`);
      await send('PUT', 'tocsin/v1/checks/Load', { series: 'load', above: 8 });
      await open('checks?edit=checks&name=Load');
      await field('Notify').selectOption({ label: 'ops' });
      await textOf(page.getByRole('list', { name: 'Own routes' })).toBe(text);
    },
  );

  longIt('sees no empty line above the escalation of an alert without a summary', async () => {
    const { open, page, send } = await start('receiver: team, group_wait: 0s, escalation: ops');
    await send('POST', 'api/v2/alerts', [{ labels: { alertname: 'Bare' } }]);
    await show(page, PHONE);
    await open('alerts');
    const row = page.locator('.alert-table tr', { hasText: 'paging' });
    const name = (await row.locator('button.open').boundingBox())!;
    const progress = (await row.locator('.progress').boundingBox())!;
    expect(progress.y - (name.y + name.height)).toBeLessThan(9);
  });
});
