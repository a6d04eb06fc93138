/** Several troubles share the one banner of the web interface. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { CHROMIUM, openBrowser, openPage } from './browser.ts';
import { bannerLine, expectUsable, expectUsableOnScreens, textOf } from './expectations.ts';
import { startNode } from './night.ts';
import { startSink } from './scenario.ts';

const configuration = (sink: string): string => `
route:
  receiver: team
  group_wait: 0s
  routes: [{matchers: ['alertname="Slow"'], receiver: pager}]
receivers: [{name: team}, {name: pager, webhook_configs: [{url: '${sink}/broken'}]}]
checks: [{name: Mistyped, series: 'hosts.*.dsik', above: 90}]
monitors:
  - {name: shop, http: {url: '${sink}/broken', interval: 2s}}
  - {name: prom, prometheus: {url: '${sink}/broken', rule_files: [rules.yml], interval: 2s}}
`;

const RULES = 'groups: [{name: nodes, rules: [{alert: NodeDown, expr: up == 0}]}]';

it.skipIf(CHROMIUM === '')(
  'one banner begins with the worst trouble and its remedy, and counts the troubles that it does not show',
  { timeout: 120_000 },
  async () => {
    // given
    const [browser, sink] = await Promise.all([openBrowser(), startSink()]);
    const root = path.resolve(import.meta.dirname, '../../..');
    const files = { 'tocsin.yml': configuration(sink.url), 'rules.yml': RULES };
    const node = await startNode(root, files);
    onTestFinished(async () => {
      await Promise.all([browser.close(), node.close()]);
      sink.close();
    });
    const { complaints, page } = await openPage(browser, 'about:blank');
    const post = (to: string, data: unknown) =>
      page.request.post(`${node.url}/${to}`, { data, failOnStatusCode: true });
    await post('tocsin/v1/observations', 'hosts.a.disk 1\n');
    // when
    await post('api/v2/alerts', [
      { labels: { alertname: 'Unrouted', severity: 'warning' } },
      { labels: { alertname: 'Slow', severity: 'critical' } },
    ]);
    await page.goto(node.url);
    // then
    const lines = page.locator('.banner > div');
    await textOf(lines.first()).toMatch(
      /^pager's webhook (has )?failed .*503.* and send a test\.$/,
    );
    await textOf(lines.nth(1)).toBe('1 alert reaches nobody. Details');
    const more = page.getByRole('button', { name: 'Show 2 more troubles' });
    await more.waitFor();
    expect([await page.locator('.banner').count(), await lines.count()]).toEqual([1, 3]);
    await expectUsableOnScreens(page);
    // when
    await more.click();
    await bannerLine(page, 'reaches nobody').getByRole('button', { name: 'Details' }).click();
    // then
    await textOf(lines.nth(1)).toContain('The receiver team has no channel.');
    expect(await lines.count()).toBe(5);
    await expectUsable(page, true);
    expect(complaints).toEqual([]);
  },
);
