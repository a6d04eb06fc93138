/** Acknowledgements, escalations and schedules in a real browser in front of a real node. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { AckAnswer, EscalationAnswer } from '../../../src/io/service/api/acks.ts';
import { longIt } from '../../support/long.ts';
import { CHROMIUM, openBrowser, openPage, show, visit } from './browser.ts';
import { expectMessage, expectUsable } from './expectations.ts';
import { startNode, type Night } from './night.ts';
import { startSink } from './scenario.ts';
import { chooseAction } from './team.ts';

const MARKUP = '<img src=x> on it';

const configuration = (sink: string): string => `
people:
  - {name: ana, webhook_configs: [{url: '${sink}/ana'}, {url: '${sink}/call', after: 30m}]}
  - {name: ben, webhook_configs: [{url: '${sink}/ben'}]}
  - {name: cleo, webhook_configs: [{url: '${sink}/cleo'}]}
schedules:
  - {name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}
  - {name: second, rotations: [{people: [ben, ana], start: 2020-01-06T09:00, shift: 3d}]}
  - {name: retired, rotations: [{people: [ben], start: 2020-01-06T09:00, end: 2021-01-04T09:00, shift: 1w}]}
escalations:
  - {name: ops, steps: [{notify: [primary], wait: 1s}, {notify: [ben], wait: 1h}]}
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 0s
  routes: [{matchers: ['severity="critical"'], escalation: ops}]
receivers: [{name: chat, webhook_configs: [{url: '${sink}/chat'}]}]
`;

const ALERTS = [
  ['DatabaseDown', 'critical', 'db-1'],
  // The same group labels in another route.
  ['DatabaseDown', 'warning', 'db-2'],
  ['DiskFull', 'warning', 'web-1'],
  ['QueueGrows', 'info', 'mq-1'],
  ['QueueGrows', 'info', 'mq-2'],
].map(([alertname, severity, instance]) => ({ labels: { alertname, severity, instance } }));

describe.skipIf(CHROMIUM === '')('on call in a browser', () => {
  let sink: Awaited<ReturnType<typeof startSink>>;
  let node: Night;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];

  const get = async <T>(route: string): Promise<T> =>
    (await (await fetch(`${node.url}/tocsin/v1/${route}`)).json()) as T;
  const post = async (route: string, body: unknown): Promise<void> => {
    const headers = { 'Content-Type': 'application/json' };
    const init = { method: 'POST', headers, body: JSON.stringify(body) };
    expect((await fetch(`${node.url}/${route}`, init)).status).toBe(200);
  };
  const acked = async (): Promise<readonly string[]> =>
    (await get<AckAnswer[]>('acks')).map((ack) => `${ack.labels['instance']} ${ack.author}`).sort();
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const row = (text: string) => page.locator('tbody tr', { hasText: text }).first();
  const open = async (address: string, width: number): Promise<void> => {
    await show(page, { width, colorScheme: width === 360 ? 'dark' : 'light' });
    await visit(page, `${node.url}/${address}`);
  };

  beforeAll(async () => {
    sink = await startSink();
    const files = { 'tocsin.yml': configuration(sink.url) };
    [browser, node] = await Promise.all([
      openBrowser(),
      startNode(path.resolve(import.meta.dirname, '../../..'), files),
    ]);
    await post('api/v2/alerts', ALERTS);
    ({ page, complaints } = await openPage(browser, `${node.url}/`));
  });
  afterEach(() => expect(complaints).toEqual([]));
  afterAll(async () => {
    await browser.close();
    await node.close();
    sink.close();
  });

  it('asks for the name once, acknowledges from a row of a phone, and undoes it', async () => {
    await open('#/alerts', 360);
    await row('web-1').getByRole('button', { name: 'Acknowledge' }).click();
    await page.getByLabel('Your name').fill('nina');
    await button('Continue').click();
    await row('web-1').getByText('nina has it').waitFor();
    await expectUsable(page);
    await row('web-1').getByText('DiskFull').click();
    await chooseAction(page.locator('.detail'), 'Unacknowledge');
    await expect.poll(acked).toEqual([]);
    // This message replaces the first one, with its button.
    await expectMessage(page, 'No longer acknowledged');
    await button('Acknowledge').click();
    await button('Undo').click();
    await expect.poll(acked).toEqual([]);
  });

  it('acknowledges until 09:00 after a plain acknowledgement, and until a time that is typed', async () => {
    const endsAt = async (): Promise<string> => {
      const expiresAt = (await get<AckAnswer[]>('acks'))[0]?.expiresAt ?? null;
      if (expiresAt === null) return 'never';
      expect(Date.parse(expiresAt) - Date.now()).toBeLessThan(25 * 3_600_000);
      return page.evaluate((at) => new Date(at).toTimeString().slice(0, 5), expiresAt);
    };
    await open('#/alerts', 360);
    await row('web-1').getByText('DiskFull').click();
    await button('Acknowledge').click();
    await button('Silence').waitFor();
    await chooseAction(page.locator('.detail'), /until 09:00 (today|tomorrow)$/);
    await expect.poll(endsAt).toBe('09:00');
    await expectUsable(page);
    await chooseAction(page.locator('.detail'), 'Change comment or duration');
    await page.getByLabel('Or until a time of day').fill('07:30');
    expect(await page.getByLabel('Duration, such as').inputValue()).toBe('');
    await button('Save').click();
    await expect.poll(endsAt).toBe('07:30');
    await chooseAction(page.locator('.detail'), 'Unacknowledge');
    await expect.poll(acked).toEqual([]);
  });

  it('names the policy in the details of an alert, beside the receiver', async () => {
    await open('#/alerts', 1280);
    await row('db-1').getByText('DatabaseDown').click();
    await button('Details').click();
    await expect
      .poll(() => page.locator('.story .route').innerText())
      .toMatch(/chat: notified.*ops/s);
  });

  it('says who was first, and keeps a comment as text', async () => {
    await open('#/alerts', 1280);
    await page.reload();
    await row('web-1').getByText('DiskFull').click();
    await chooseAction(page.locator('.detail'), 'Acknowledge with comment or duration');
    const ack = { filter: '{instance="web-1"}', author: 'omar', comment: MARKUP, duration: '2h' };
    await post('tocsin/v1/acks', ack);
    await page.getByRole('dialog').getByRole('button', { name: 'Acknowledge' }).click();
    await expectMessage(page, 'Somebody else was first: omar has DiskFull on web-1.');
    await row('web-1').getByText(MARKUP).waitFor();
    await page.locator('.story').getByText('omar acknowledged').waitFor();
    await expectUsable(page);
  });

  it('acknowledges a group by keyboard, and filters by @acked', async () => {
    await open('#/alerts?by=alertname&q=QueueGrows', 1280);
    await button('Ack: acknowledge 2 alerts').waitFor();
    await page.keyboard.press('j');
    await page.locator('tr.group.current').waitFor();
    await page.keyboard.press('a');
    await page
      .locator('tr.group')
      .getByText(/ has all$/)
      .waitFor();
    await open('#/alerts?filter=@acked', 1280);
    await page.getByRole('heading', { name: '3 active alerts' }).waitFor();
    await open('#/alerts?filter=@acked="nina"', 1280);
    await page.getByRole('heading', { name: '2 active alerts' }).waitFor();
    for (const name of ['mq-1', 'mq-2']) await page.getByLabel(`Select QueueGrows ${name}`).check();
    await chooseAction(page.locator('.selection'), 'Unacknowledge');
    await expect.poll(acked).toEqual(['web-1 omar']);
  });

  it('explains each step, and leads from a person to the alerts that page them', async () => {
    await open('#/alerts', 1280);
    await row('db-1').getByText('DatabaseDown').click();
    const why = page.locator('.story');
    await why.getByText('ana was paged by webhook').waitFor();
    await why.getByText('it escalated to ben').waitFor();
    await why.getByText('Tocsin tries ana/webhook 2').waitFor();
    await open('#/on-call', 360);
    await page.getByText('1 schedule has nobody').waitFor();
    await page.locator('button.shift').first().waitFor();
    await expectUsable(page);
    await open('#/on-call?show=people&open=ben', 360);
    // The sentence must also hold for a person whose page has failed.
    await page.getByText('Tocsin has tried to reach ben about').waitFor();
    await page.getByRole('link', { name: '1 alert that nobody has acknowledged' }).click();
    await button('Ack: acknowledge this alert').click();
    await expect.poll(acked).toEqual(['db-1 nina', 'web-1 omar']);
    expect(await get<EscalationAnswer[]>('escalations')).toEqual([]);
  });

  it('overrides a whole shift after a warning, and cancels that', async () => {
    await open('#/on-call/second', 1280);
    await page.locator('.calendar > li').nth(14).locator('button.shift').first().click();
    await button('cleo').click();
    await page.getByText('changes only who gets pages by hand').waitFor();
    await button('Put cleo on call anyway').click();
    await page.locator('.shift', { hasText: 'cleo' }).first().waitFor();
    const shifts = await get<Record<string, string>[]>('schedules/second/shifts');
    const hours = shifts
      .filter(({ people }) => people.includes('cleo'))
      .map(({ startsAt = '', endsAt = '' }) => (Date.parse(endsAt) - Date.parse(startsAt)) / 3.6e6);
    expect(hours).toEqual([72]);
    await expectUsable(page);
    const feed = await page.getByRole('link', { name: 'Download' }).getAttribute('href');
    expect(await (await fetch(feed ?? '')).text()).toMatch(/SUMMARY:.*cleo/);
    await button('Cancel override').click();
    await expect.poll(() => page.getByText('cleo', { exact: true }).count()).toBe(0);
  });

  longIt('creates a secret link to a calendar, and revokes it', async () => {
    await open('#/on-call/second', 360);
    await button('Calendar link').click();
    await page.getByLabel('Shifts of').selectOption('ben');
    await button('Create link').click();
    const link = await page.getByLabel('Secret link').inputValue();
    expect(await (await fetch(link)).text()).toContain('X-WR-CALNAME:On call: second (ben)');
    await button('Revoke').waitFor();
    await expectUsable(page);
    await button('Revoke').click();
    await button('Revoke link').click();
    await expect.poll(() => button('Revoke').count()).toBe(0);
    expect((await fetch(link)).status).toBe(404);
    await button('Close').click();
  });

  longIt('shows who had an alert in the past, without a control', async () => {
    await open(`?at=${new Date().toISOString()}#/alerts`, 1280);
    await page.getByText('omar has it').waitFor();
    expect(await button(/cknowledge/).count()).toBe(0);
    await page.getByRole('link', { name: 'On call' }).click();
    await page.locator('button.shift').first().click();
    await expectMessage(page, 'Nothing can be changed in the past.');
  });
});
