/** What the web interface shows while a receiver fails, and while alerts reach nobody. */

import path from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { CHROMIUM, hashOf, openBrowser, openPage, PHONE, show, visit, WIDE } from './browser.ts';
import { bannerLine, expectUsable, expectUsableOnScreens, textOf } from './expectations.ts';
import { startNode, type Night } from './night.ts';
import { startSink } from './scenario.ts';

const configuration = (sink: string): string => `
route:
  receiver: chat
  group_by: [...]
  group_wait: 0s
  group_interval: 1s
  routes:
    - {matchers: ['team="db"'], receiver: db-pager, routes: [{matchers: ['env="<b>test</b>"'], receiver: nobody}]}
    - {matchers: ['severity="critical"'], escalation: ops}
receivers:
  - {name: chat, webhook_configs: [{url: '${sink}/chat'}]}
  - {name: db-pager, webhook_configs: [{url: '${sink}/broken'}]}
  - {name: nobody}
people:
  - {name: ana, webhook_configs: [{url: '${sink}/ana'}]}
  - {name: ben, webhook_configs: [{url: '${sink}/ben'}]}
schedules: [{name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [primary], wait: 1h}, {notify: [ben]}]}]
checks:
  - {name: DiskFull, series: 'hosts.*.dsik', above: 90}
  - {name: HighCpu, series: 'hosts.*.cpu', above: 90, severity: warning, labels: {team: db}}
  - name: Errors
    series: {bad: 'hosts.<host>.bad', all: 'hosts.<host>.all'}
    value: bad / all
    above: 0.1
    severity: critical
`;

const READINGS = Array.from({ length: 50 }, (_, i) => [
  `hosts.h${i}.cpu ${i === 47 ? 97.345678 : 20}\n`,
  `hosts.h${i}.bad ${i === 48 ? 100 : 3}\n`,
  `hosts.h${i}.all 300\n`,
]);

describe.skipIf(CHROMIUM === '')('the outage of a receiver, in a browser', () => {
  let sink: Awaited<ReturnType<typeof startSink>>;
  let node: Night;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];
  beforeAll(async () => {
    [browser, sink] = await Promise.all([openBrowser(), startSink()]);
    const root = path.resolve(import.meta.dirname, '../../..');
    node = await startNode(root, { 'tocsin.yml': configuration(sink.url) });
    const body = READINGS.flat().join('');
    await fetch(`${node.url}/tocsin/v1/observations`, { method: 'POST', body });
    ({ page, complaints } = await openPage(browser, 'about:blank', { timezoneId: 'Asia/Tokyo' }));
  });
  afterEach(() => expect(complaints).toEqual([]));
  afterAll(async () => {
    await browser.close();
    await node.close();
    sink.close();
  });

  const open = (hash: string): Promise<void> => visit(page, `${node.url}/${hash}`);
  const row = (name: string): Locator => page.locator('.alert-table tr', { hasText: name });

  it('shows the value, the failing delivery and the next person in the row of an alert', async () => {
    await open('#/alerts');
    await textOf(row('HighCpu')).toMatch(
      /97\.35 is above the threshold 90.*db-pager's webhook fails \(503\)/,
    );
    await textOf(row('Errors')).toContain('then ben in ');
    await textOf(page.locator('.banner')).toMatch(
      /db-pager's webhook has failed for [^']* \(503\)\.[^']*1 check matches nothing/,
    );
    await show(page, PHONE);
    await row('HighCpu').locator('.label').first().waitFor();
    await row('Errors').getByText('host=h48').waitFor();
    await expectUsable(page);
  });

  it('rounds the value in the details of an alert', async () => {
    await row('HighCpu').getByRole('button', { name: 'HighCpu' }).click();
    await textOf(page.locator('.detail .about')).toContain('value 97.35');
  });

  it('lists the failing receiver first, with the answer that it gave', async () => {
    await open('#/notifications?show=receivers&open=db-pager');
    await textOf(page.locator('.watched > li').first()).toMatch(
      /^db-pager .*Webhook has failed for .* 503: the mail server is away /,
    );
  });

  it('plots the ratio in the editor, with the host that fired first', async () => {
    await open('#/checks?edit=checks&name=Errors');
    await textOf(page.locator('.legend li').first()).toBe('host=h48 0.3333 fired');
  });

  it('has one entry in History for the whole outage, and only times of one zone', async () => {
    const entries = page.getByRole('list', { name: 'Events' });
    // A refresh empties the list while it loads, so all assertions use one reading of the list.
    let shown: string[] = [];
    const historyText = async (): Promise<string> => {
      shown = await entries.locator('> li').allInnerTexts();
      if (shown.length > 0) await page.getByRole('button', { name: 'Refresh' }).click();
      return shown.join('\n');
    };
    await open('#/incidents?show=events');
    await expect
      .poll(historyText)
      .toMatch(/db-pager is not reached by webhook, which has failed for \d.* \(503\)/);
    expect(shown.filter((each) => each.includes('db-pager'))).toHaveLength(1);
    const text = shown.join('\n');
    expect(text).toMatch(/next step at \w{3} \d+ \w{3} (?:\d{4} )?\d\d:/);
    expect(text).not.toMatch(/given up|of notification|:\d\d(?:\.\d+)?Z|97\.34/);
  });

  it('knows when an outage began, also if that is before the range', async () => {
    const textAt = async (at: string): Promise<string> =>
      (await fetch(`${node.url}/tocsin/v1/${at}`)).text();
    const [since = 'no failure'] = /"failingSince":"[^"]+"/.exec(await textAt('attention')) ?? [];
    const range = `from=${new Date().toISOString()}&what=outcome&texts=true`;
    await expect.poll(() => textAt(`history/timeline?${range}`)).toContain(since);
  });

  it('shows who would be notified of the labels that one types, with the keyboard alone', async () => {
    await show(page, WIDE);
    await open('#/alerts');
    await row('HighCpu').waitFor();
    await page.keyboard.type('gr');
    await page.getByText('env="<b>test</b>"').waitFor();
    await page.keyboard.type('/severity=critical');
    const outcome = textOf(page.locator('.outcome'));
    await outcome.toMatch(/chat Policy ops/);
    await textOf(page.locator('.forecast')).toMatch(
      /ana A page by webhook, from step 1 of the policy ops.*After 1h.*ben A page by webhook, from step 2/,
    );
    await textOf(page.locator('.branch.taken')).toContain('severity="critical"');
    expect(await hashOf(page)).toBe('#/routing?labels=severity%3Dcritical');
    await expectUsableOnScreens(page);

    await page.keyboard.type(' team');
    await page.getByText('“team” is not a label').waitFor();
    await page.keyboard.type('=db');
    await page.locator('.outcome').getByText('(503)').waitFor();
    await outcome.not.toContain('Policy');
  });

  it('warns of a lost escalation and of a failing receiver, and saves a policy', async () => {
    const body = JSON.stringify({ series: 'load', above: 8, severity: 'critical' });
    await fetch(`${node.url}/tocsin/v1/checks/Load`, { method: 'PUT', body });
    await open('#/checks?edit=checks&name=Load');
    const notify = page.getByLabel('Notify', { exact: true });
    const warnings = textOf(page.locator('.notify-warnings'));
    await notify.selectOption({ label: 'db-pager' });
    await warnings.toMatch(
      /out of their escalation.*policy ops.*db-pager's webhook has failed for .*503/,
    );
    await expectUsableOnScreens(page);

    await notify.selectOption({ label: 'ops' });
    await warnings.not.toContain('escalation');
    await page.getByRole('button', { name: 'Save', exact: true }).click();
    await expect
      .poll(async () => (await fetch(`${node.url}/tocsin/v1/checks/Load`)).json())
      .toMatchObject({ definition: { routes: [{ receiver: 'db-pager', escalation: 'ops' }] } });
  });
});

describe.skipIf(CHROMIUM === '')('alerts that reach nobody, in a browser', () => {
  const FILE = `
route: {receiver: team, routes: [{matchers: [alertname = Watchdog], receiver: 'null'}]}
receivers: [{name: team}, {name: 'null'}]
`;
  let sink: Awaited<ReturnType<typeof startSink>>;
  let node: Night;
  let browser: Browser;
  beforeAll(async () => {
    const root = path.resolve(import.meta.dirname, '../../..');
    [browser, sink, node] = await Promise.all([
      openBrowser(),
      startSink(),
      // The troubles about these alerts would join the banner at a moment that the test does not control.
      startNode(root, { 'tocsin.yml': `${FILE}\ntrouble_alerts: false` }),
    ]);
  });
  afterAll(async () => {
    await browser.close();
    await node.close();
    sink.close();
  });

  const send = async (method: string, to: string, body: object): Promise<void> => {
    const headers = { 'content-type': 'application/json' };
    const answer = await fetch(`${node.url}/${to}`, {
      method,
      headers,
      body: JSON.stringify(body),
    });
    if (!answer.ok) throw new Error(await answer.text());
  };

  it('have one banner that offers the way out, and ends once only Watchdog is left', async () => {
    await send('POST', 'api/v2/alerts', [
      { labels: { alertname: 'Watchdog', severity: 'none' } },
      { labels: { alertname: '<b>Down</b>', severity: 'critical', host: 'a' } },
      { labels: { alertname: 'KubePodCrashLooping', severity: 'critical' } },
    ]);
    const { complaints, page } = await openPage(browser, `${node.url}/#/silences`);
    const banner = bannerLine(page, 'reach nobody');
    const linkOf = (name: string) => banner.getByRole('link', { name }).getAttribute('href');
    await textOf(banner).toContain('2 alerts reach nobody: there is no channel yet.');
    expect(await linkOf('Set up paging')).toBe('#/setup');
    expect(await linkOf('2 alerts reach nobody')).toBe('#/alerts?reaches=nobody');
    expect(await page.getByText('Nobody can be notified yet').count()).toBe(0);

    await send('PUT', 'tocsin/v1/definitions/receivers/chat', {
      webhook_configs: [{ url: `${sink.url}/chat` }],
    });
    await textOf(banner).toContain(
      '<b>Down</b>, KubePodCrashLooping. The cause for <b>Down</b>: The receiver team has no channel.',
    );
    await expectUsableOnScreens(page);
    const query = new URLSearchParams((await linkOf('Create a subscription'))?.split('?')[1]);
    expect(query.get('edit')).toBe('subscriptions');

    await send('PUT', 'tocsin/v1/definitions/subscriptions/critical', {
      matchers: [query.get('matchers')],
      receiver: 'chat',
    });
    await expect.poll(() => page.locator('.banner').count()).toBe(0);

    // The same alerts now go to a policy in which nobody is on call.
    const at = 'tocsin/v1/definitions';
    await send('PUT', `${at}/people/ana`, { webhook_configs: [{ url: `${sink.url}/ana` }] });
    await send('PUT', `${at}/schedules/later`, {
      rotations: [{ people: ['ana'], start: '2090-01-02T09:00', shift: '1w' }],
    });
    await send('PUT', `${at}/escalations/ops`, { steps: [{ notify: ['later'] }] });
    await send('PUT', `${at}/subscriptions/critical`, {
      matchers: [query.get('matchers')],
      escalation: 'ops',
    });
    await textOf(banner).toContain('Nobody is on call in any step of the policy ops.');
    await banner.getByRole('link', { name: '2 alerts reach nobody' }).click();
    const row = page.locator('tbody tr', { hasText: 'KubePodCrashLooping' });
    await textOf(row).toMatch(/reaches nobody\s+nobody is on call in ops/);
    await textOf(row).not.toContain('goes to');
    await banner.getByRole('link', { name: 'Put somebody on call' }).click();
    await page.getByRole('dialog').getByText('ana').first().waitFor();
    expect(complaints).toEqual([]);
  });
});
