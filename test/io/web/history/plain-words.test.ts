/** The audit and the lists of alerts and incidents say what has happened, in a browser in front of a real node. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TEST_PAGE_SUMMARY } from '../../../../src/io/base/lib/text/test-page.ts';
import { CHROMIUM, openBrowser, openPage, visit } from '../browser.ts';
import { textOf } from '../expectations.ts';
import { startNode, type Night } from '../night.ts';
import { startChannel, type Channel } from '../team.ts';

const configuration = (url: string): string => `
people: [{name: ana, webhook_configs: [{url: '${url}/ana'}]}]
schedules: [{name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}]
escalations: [{name: can-wait, urgency: low, steps: [{notify: [chat]}]}]
route:
  receiver: broken
  group_by: ['...']
  group_wait: 0s
  routes: [{matchers: ['severity="warning"'], escalation: can-wait}]
receivers:
  - {name: chat, webhook_configs: [{url: '${url}/chat'}]}
  - {name: broken, webhook_configs: [{url: '${url}/broken'}]}
`;

describe.skipIf(CHROMIUM === '')('what has happened, in a browser', () => {
  let channel: Channel;
  let node: Night;
  let browser: Browser;
  let page: Page;

  const open = (hash: string) => visit(page, `${node.url}/#/${hash}`);
  const send = async (method: string, to: string, body: object): Promise<void> => {
    const answer = await fetch(`${node.url}/${to}`, { method, body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(await answer.text());
  };

  beforeAll(async () => {
    channel = await startChannel();
    [browser, node] = await Promise.all([
      openBrowser(),
      startNode(path.resolve(import.meta.dirname, '../../../..'), {
        'tocsin.yml': configuration(channel.url),
      }),
    ]);
    ({ page } = await openPage(browser, `${node.url}/`, { timezoneId: 'UTC' }));
  });
  afterAll(async () => {
    await browser.close();
    await node.close();
    channel.close();
  });

  it('names what an edit has changed and the dates of an override, but no secret', async () => {
    for (const wait of ['15m', '40s']) {
      const steps = [{ notify: ['ana'], wait }];
      await send('PUT', 'tocsin/v1/definitions/escalations/ops', { steps });
    }
    for (const secret of ['hush-1', 'hush-2']) {
      const hooks = [{ url: `${channel.url}/${secret}` }];
      await send('PUT', 'tocsin/v1/receivers/hook', { webhook_configs: hooks });
    }
    await open('cluster');
    const audit = page.locator('.audit');
    await textOf(audit).toContain('changed the policy ops: step 1 now waits 40s instead of 15m');
    await textOf(audit).toContain('changed the receiver hook: ');
    await textOf(audit).not.toContain('hush');

    const startsAt = new Date(Date.now() + 86_400_000).toISOString();
    const endsAt = new Date(Date.now() + 2 * 86_400_000).toISOString();
    const override = { person: 'ana', startsAt, endsAt, author: 'ana', comment: 'dentist' };
    await send('POST', 'tocsin/v1/schedules/primary/overrides', override);
    await textOf(audit).toMatch(
      new RegExp(`dentist \\(.* ${startsAt.slice(11, 16)} until .* ${endsAt.slice(11, 16)}\\)`),
    );
  });

  it('says when a test page ends, and announces no repeat', async () => {
    await send('POST', 'tocsin/v1/pages', { to: 'ana', summary: TEST_PAGE_SUMMARY, author: 'ben' });
    await open('alerts');
    await textOf(page.locator('.alert-table')).toMatch(/paging ana, ends in \d/);
  });

  it('warns of an incident that reached nobody, but not of a warning that went to a chat', async () => {
    const alerts = [{ alertname: 'Slow', severity: 'warning' }, { alertname: 'Lost' }];
    await send(
      'POST',
      'api/v2/alerts',
      alerts.map((labels) => ({ labels })),
    );
    await expect.poll(() => channel.ledger).toContain('/broken firing Lost');
    await expect
      .poll(async () => (await fetch(`${node.url}/tocsin/v1/history/incidents?by=incident`)).text())
      .toMatch(/"policies":\["/);

    await open('incidents');
    const row = (name: string) => page.locator('.incidents > li', { hasText: name });
    await textOf(row('Slow')).toMatch(/Nobody was paged\.$/);
    await textOf(row('Lost')).toContain('No page reached anybody.');
  });
});
