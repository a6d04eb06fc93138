/** "This has happened before" and the list of incidents, in a browser in front of a real node. */

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { FoundIncidents } from '../../../../src/io/service/api/incidents.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { CHROMIUM, openBrowser, openPage, visit } from '../browser.ts';
import { expectUsable, expectUsableOnScreens, textOf } from '../expectations.ts';
import { startNode, type Night } from '../night.ts';
import { controlsOf, startChannel, type Channel } from '../team.ts';

const configuration = (url: string): string => `
people: [{name: ana, webhook_configs: [{url: '${url}/ana'}]}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 1h}]}]
route:
  receiver: chat
  group_by: ['...']
  group_wait: 0s
  group_interval: 1s
  routes: [{matchers: ['alertname="DiskFull"'], escalation: ops}]
receivers: [{name: chat}]
`;
const full = (instance: string, env = 'production') => ({ alertname: 'DiskFull', instance, env });
const NOTE = 'Deleted the old WAL files in /var/lib/postgresql. <b>Do not</b> restart the replica.';

describe.skipIf(CHROMIUM === '')('past incidents, in a browser', () => {
  let channel: Channel;
  let node: Night;
  let browser: Browser;
  let page: Page;

  const open = (hash: string) => visit(page, `${node.url}/#/${hash}`);
  const post = async (to: string, body: object): Promise<void> => {
    const answer = await fetch(`${node.url}/${to}`, { method: 'POST', body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(await answer.text());
  };
  const push = (labels: object, more: object = {}) =>
    post('api/v2/alerts', [{ labels, annotations: { summary: 'The disk is 97% full' }, ...more }]);
  const expectPaged = (count: number) =>
    expect
      .poll(async () => {
        const answer = await fetch(`${node.url}/tocsin/v1/history/incidents?person=ana`);
        return ((await answer.json()) as FoundIncidents).count;
      })
      .toBe(count);

  beforeAll(async () => {
    channel = await startChannel();
    [browser, node] = await Promise.all([
      openBrowser(),
      startNode(path.resolve(import.meta.dirname, '../../../..'), {
        'tocsin.yml': configuration(channel.url),
      }),
    ]);
    ({ page } = await openPage(browser, `${node.url}/`));
  });
  afterAll(async () => {
    await browser.close();
    await node.close();
    channel.close();
  });

  it('says that an alike alert has fired before, with its note, and leads to the incident', async () => {
    await push(full('db-1'));
    await expectPaged(1);
    await post('tocsin/v1/acks', { filter: '{instance="db-1"}', author: 'ana', comment: NOTE });
    await push(full('db-1'), { endsAt: new Date().toISOString() });
    for (const labels of [full('db-2'), full('db-3', 'staging')]) await push(labels);
    await expectPaged(3);

    await open(`alerts/${fingerprintOf(full('db-2'))}`);

    const before = page.locator('.before');
    await textOf(before).toMatch(/^Alike alerts have fired before .* ana had it last\./);
    await textOf(before).toContain(NOTE);
    await expectUsableOnScreens(page);
    await controlsOf(page).link('Show 1 earlier incident').click();
    await textOf(page.locator('.incidents')).toMatch(
      /Paged ana\. Acknowledged by ana after .* Resolved/,
    );
  });

  it('keeps an alert that returns in one row, which opens the incident', async () => {
    const labels = { alertname: 'BackupLate' };
    await push(labels);
    await push(labels, { endsAt: new Date().toISOString() });
    await push(labels);

    await open('incidents?text=BackupLate');
    await textOf(page.locator('.incidents')).toMatch(
      /still fires.*Fired 2 times\. No page reached anybody\.$/,
    );
    await page.locator('.incidents h2 a').click();

    await textOf(page.locator('h1')).toContain('BackupLate');
    expect(page.url()).toMatch(new RegExp(`#/incidents/\\d{8}-\\d{4}-${fingerprintOf(labels)}$`));
  });

  it('shows alike alerts if the labels are new, but none from another environment', async () => {
    await open(`alerts/${fingerprintOf(full('db-2'))}`);
    await textOf(page.locator('.before')).toContain(
      'These labels are new. Alike alerts had 1 incident',
    );

    await open(`alerts/${fingerprintOf(full('db-3', 'staging'))}`);
    await textOf(page.locator('.before')).toContain('This is new');
  });

  it('searches by words, and takes its terms from the address', async () => {
    const { button, field } = controlsOf(page);
    await open('incidents?urgency=high&weekday=1-7&hour=0-23');
    await textOf(page.locator('.incidents-found')).toBe('3 incidents');
    await expectUsable(page, true);
    await expectUsableOnScreens(page);

    await button('Paged on Mon-Sun').click();
    await field('Words or matchers').fill('wal replica');
    await button('Search').click();

    await textOf(page.locator('.incidents-found')).toBe('1 incident');
    expect(page.url()).toMatch(/incidents\?urgency=high&hour=0-23&text=wal\+replica$/);
    const download = page.waitForEvent('download');
    await controlsOf(page).link('Download as CSV').click();
    expect(await readFile(await (await download).path(), 'utf8')).toMatch(
      /^\uFEFFstarted,lasted,.*\n.*,DiskFull on db-1.*,ana,acknowledged,.*\n$/,
    );

    await field('Words or matchers').fill('env="staging"');
    await button('Search').click();
    await textOf(page.locator('.incidents h2')).toBe('DiskFull on db-3 (staging)');
  });

  it('shows a range before the history as not known', async () => {
    await open('incidents?from=2020-01-01T00:00:00Z&to=2020-02-01T00:00:00Z');
    await textOf(page.locator('.empty h2')).toBe('Not known');
  });
});
