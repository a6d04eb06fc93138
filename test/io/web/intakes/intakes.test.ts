/** Intakes in a browser, in front of a real node: from the choice of a tool to a page, the mapping, and Close. */

import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { URGENT } from '../../../../src/io/web/views/setup/matchers.ts';
import { longIt } from '../../../support/long.ts';
import { scratch } from '../../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage, PHONE, show, visit } from '../browser.ts';
import { expectMessage, textOf } from '../expectations.ts';
import { startNode } from '../night.ts';
import { userOf } from '../setup/user.ts';
import { chooseAction, EMPTY_NODE, startChannel } from '../team.ts';
import { MARKUP } from '../watch.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const KEY = '0123456789abcdef0123456789abcdef';

describe.skipIf(CHROMIUM === '')('intakes, in a browser', { timeout: 300_000 }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  /** Starts a node on which a subscription pages ana for critical alerts, and a quiet policy comes first by name. */
  async function start(hash: string, flags: readonly string[] = []) {
    const channel = await startChannel();
    const node = await startNode(ROOT, { 'tocsin.yml': EMPTY_NODE }, flags);
    const post = (to: string, body: unknown, init: RequestInit = {}) =>
      fetch(new URL(to, `${node.url}/`), { method: 'POST', body: JSON.stringify(body), ...init });
    const put = async (item: string, definition: object): Promise<void> => {
      const answer = await post(`tocsin/v1/definitions/${item}`, definition, { method: 'PUT' });
      if (!answer.ok) throw new Error(await answer.text());
    };
    const steps = [{ notify: ['ana'], wait: '1h' }];
    await put('people/ana', { webhook_configs: [{ url: `${channel.url}/ana` }] });
    await put('escalations/can-wait', { urgency: 'low', steps });
    await put('escalations/urgent', { steps });
    await put('subscriptions/urgent', { matchers: URGENT, escalation: 'urgent' });
    const { complaints, page } = await openPage(browser, `${node.url}/#/${hash}`);
    onTestFinished(async () => {
      await page.context().close();
      await node.close();
      channel.close();
    });
    const read = async (to: string): Promise<unknown> => (await fetch(`${node.url}/${to}`)).json();
    return {
      ...userOf(page, ''),
      channel,
      complaints,
      node,
      page,
      post,
      put,
      read,
      main: page.locator('main'),
      open: (to: string) => visit(page, `${node.url}/#/${to}`),
      setting: (name: string): Promise<string> =>
        page.locator('.settings > div', { hasText: name }).locator('pre').innerText(),
    };
  }

  it('tell a warning from a refusal in any wording', async () => {
    const { main, open, page, put } = await start('alerts');
    await put('intakes/tool', { key: KEY });
    await page.route(/definitions\/intakes(\?|$)/, async (route) => {
      const [intake] = await (await route.fetch()).json();
      const lastRefusal = { at: new Date(), reason: 'taken without a start', isWarning: true };
      await route.fulfill({ json: [{ ...intake, status: { ...intake.status, lastRefusal } }] });
    });
    await open('checks?show=intakes');
    await textOf(main).toMatch(/warning tool .*A request .* was taken without a start/);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  });

  it('lead from the choice of a tool to a page, and show the key once', async () => {
    const user = await start('checks?show=intakes', ['--http-prefix', '/alerting']);
    const { button, channel, complaints, link, look, main, node, page, post, setting } = user;
    await link('Choose your tool').click();
    await textOf(main).toContain('Which tool will send the alerts?');
    await look('tools');
    await page.getByRole('link', { name: /^Zabbix/ }).click();
    await textOf(main).toContain('The policy urgent');
    await look('form');
    await button('Save').click();

    await textOf(main).toMatch(
      /This is a loopback address.*Copy the key now.*Waiting for the first/,
    );
    await look('connect');
    const url = await setting('opsgenie_api');
    const key = await setting('opsgenie_token');
    expect(url).toBe(`${node.url}/in/opsgenie/v2/alerts`);
    expect(key).toMatch(/^[0-9a-f]{32}$/);
    const send = (body: object, withKey = key) =>
      post(url, body, { headers: { Authorization: `GenieKey ${withKey}` } });
    await send({ alias: '17' });
    await textOf(page.locator('.sign')).toMatch(/A request .* was refused: message/);
    await send({ alias: '17', message: 'Disk full on db-1' });
    await textOf(page.locator('.sign')).toMatch(/An event arrived.*opened an alert/);
    await expect.poll(() => channel.ledger).toEqual(['/ana firing zabbix']);
    await look('arrived');

    await link('Show the open alerts').click();
    await page.locator('.alert-table').getByText('Disk full on db-1').waitFor();
    await page.goBack();
    await expect.poll(() => setting('opsgenie_token')).toBe('KEY');
    expect(await page.content()).not.toContain(key);

    await button('Make a new key').click();
    await button('Replace the key').click();
    await textOf(main).toContain('Waiting for the first event with the new key');
    const repeat = { alias: '17', message: 'Disk full on db-1' };
    expect((await send(repeat)).status).toBe(401);
    await send(repeat, await setting('opsgenie_token'));
    await textOf(page.locator('.sign')).toContain('repeated an open alert');
    expect(channel.ledger).toEqual(['/ana firing zabbix']);
    expect(complaints).toEqual([]);
  });

  it('propose that lesser severities wake nobody, and let the user change that', async () => {
    const user = await start('checks?edit=intakes&tool=zabbix');
    const { button, look, main, open, page, post, read, setting } = user;
    await textOf(main).toMatch(/is critical or error,.*warning or less arrive without a sound/);
    await look('severities');
    await page.getByLabel('Severities that page').selectOption('Every severity');
    await textOf(main).toContain('Every severity pages, also info.');
    await page.getByLabel('Severities that page').selectOption('Only critical, error and warning');
    await button('Remove the route to the policy urgent').click();
    await page.getByLabel('Notify', { exact: true }).selectOption('escalation:urgent');
    await button('Save').click();

    const headers = { Authorization: `GenieKey ${await setting('opsgenie_token')}` };
    expect(await read('tocsin/v1/definitions/intakes/zabbix')).toMatchObject({
      definition: {
        labels: { host: expect.any(String) },
        routes: [
          { matchers: ['severity="info"'], escalation: 'can-wait' },
          { escalation: 'urgent' },
        ],
      },
    });

    for (const priority of ['P2', 'P2', 'P1'])
      await post('in/opsgenie/v2/alerts', { message: 'Disk full', priority }, { headers });
    await open('alerts');
    await textOf(page.locator('.headline')).toContain('1 critical · 2 error');
  });

  it('show the alert that a draft of the mapping gives for the last body', async () => {
    const { button, field, look, main, open, page, post, put } = await start('alerts');
    await put('intakes/probes', { key: KEY, mapping: { summary: '{{ .check.name }}' } });
    await post(`in/webhook/${KEY}`, { check: { id: 17, name: MARKUP }, result: 'failed' });
    await open('checks?edit=intakes&name=probes');
    const preview = page.getByRole('region', { name: 'Preview' });
    await textOf(preview).toMatch(/opens an alert ID None, so each such body/);
    expect(await field('Last body').inputValue()).toContain('"result": "failed"');
    await textOf(preview).toContain(`summary ${MARKUP}`);
    await textOf(main).toContain('Choose a policy or a receiver under Notify');

    const faults = (name: string) => page.locator('.is-text', { has: field(name) });
    await field('ID').fill('{{ .check.id');
    await expect.poll(() => field('ID').getAttribute('aria-invalid')).toBe('true');
    await field('ID').fill('{{ .check.id }}');
    await textOf(preview).toContain('ID 17');
    await field('Closed').fill('{{ humanizeDuration .result }}');
    await textOf(faults('Closed')).toContain('Fails with this body');
    await look('mapping');
    await field('Closed').fill('{{ eq .result "passed" }}');
    await field('Last body').fill('{"check": {"id": 18}, "result": "passed"}');
    await textOf(preview).toContain('closes the alert with this ID ID 18');
    await field('Sample body').fill('no JSON');
    await textOf(preview).toContain('This body would be refused');
    await button('Show the last body').click();
    await textOf(preview).toContain('ID 17');
    await button('Save').click();
    await textOf(main).toContain('KEY stands for the key');
  });

  it('lead each row with its problem, silence only that problem, and close it', async () => {
    const { button, complaints, field, look, open, page, post, put, read } = await start('alerts');
    await put('intakes/zabbix', { key: KEY, routes: [{ escalation: 'urgent' }] });
    const details = { 'Event host': 'db-1', url: 'https://zabbix.example.com/1' };
    const disks = Object.fromEntries(
      ['sda', 'sdb', 'sdc'].map((name) => [name, { free: '2 %', kind: 'ssd' }]),
    );
    const send = (alias: string, message: string, more = {}) =>
      post(`in/opsgenie/v2/alerts?apiKey=${KEY}`, { alias, message, ...more });
    await send('a1b2c3d4e5f6', 'Free disk space is less than 5% on volume /var/lib of db-1', {
      description: `Problem started\r\n${MARKUP}`,
      details: { ...details, disks },
    });
    await send('cpu-1', 'High CPU');
    await send('cpu-2', 'High CPU');
    await post('api/v2/alerts', [{ labels: { alertname: 'Pushed', severity: 'critical' } }]);
    await open('alerts?by=alertname');
    const rows = page.locator('.alert-table tbody tr:not(.open-part, .space)');
    const row = (text: string) => rows.filter({ hasText: text }).first();
    await expect.poll(() => rows.count()).toBe(5);
    expect(await page.locator('main').innerText()).not.toContain('a1b2c3d4e5f6');
    await look('alerts');

    await chooseAction(page.locator('tr.group'), 'Silence');
    await field('Your name (optional, remembered)').fill('ana');
    await button('1h').click();
    await expect
      .poll(() => read('api/v2/silences'))
      .toMatchObject([
        {
          matchers: expect.arrayContaining([
            expect.objectContaining({
              name: 'intake_id',
              value: expect.stringMatching(/^cpu-\d\|cpu-\d$/),
            }),
          ]),
        },
      ]);

    await row('Free disk')
      .getByRole('button', { name: /^Free disk/ })
      .click();
    const detail = page.locator('.detail');
    await textOf(detail).toContain(`Problem started ${MARKUP}`);
    await textOf(detail).toContain('intake zabbix');
    const source = detail.getByRole('link', { name: 'Open in the tool' });
    expect(await source.getAttribute('href')).toBe(details.url);
    await look('detail');
    const dialog = page.getByRole('dialog');
    await chooseAction(detail, 'Close alert');
    await look('confirm');
    await dialog.getByRole('button', { name: 'Close alert' }).click();
    await textOf(page.locator('.gone')).toMatch(/ana closed it/i);
    await look('closed');

    await show(page, PHONE);
    // The card of the closed alert fills the screen, and rows below the screen are not drawn.
    await page.locator('.alert-table').scrollIntoViewIfNeeded();
    await chooseAction(page.locator('tr.group'), 'Close alerts');
    await dialog.getByRole('button', { name: 'Close 2 alerts' }).click();
    await expectMessage(page, 'ana has closed 2 alerts.');
    await expect.poll(() => rows.count()).toBe(1);

    await open('incidents?show=events');
    await textOf(page.locator('main')).toMatch(
      /closed Free disk space.* by ana.*received zabbix opened an alert/,
    );
    await look('history');
    await open('cluster');
    await textOf(page.locator('.audit')).toContain('ana closed the alert');
    expect(complaints).toEqual([]);
  });

  longIt(
    'are closed from a selection and from the palette, and say when they are full',
    async () => {
      const { field, look, main, open, page, post, put, read } = await start('alerts');
      await put('intakes/tool', { key: KEY, max_open: 2, routes: [{ escalation: 'urgent' }] });
      for (const title of ['Disk full', 'Queue stuck'])
        await post(`in/webhook/${KEY}`, { alert_uid: title.toLowerCase(), title });
      await post('api/v2/alerts', [{ labels: { alertname: 'Pushed' } }]);
      await textOf(page.locator('.banner')).toContain('1 intake is full: tool');
      await open('checks?show=intakes');
      await textOf(main).toMatch(/full tool notifies the policy urgent.*refuses new problems/);
      await look('full');
      await open('alerts');
      await textOf(main).toContain('Queue stuck');
      await open('on-call?show=escalations');
      await textOf(main).toContain('the intake tool');
      await open('alerts');
      await field('Select Disk full').check();
      await field('Select Pushed').check();
      await chooseAction(page.locator('.selection'), 'Close alerts (1 alert)');
      await page.getByRole('dialog').getByRole('button', { name: 'Close alert' }).click();
      await page
        .getByRole('dialog')
        .getByRole('combobox')
        .or(page.getByRole('dialog').getByRole('textbox'))
        .fill('ana');
      await page.keyboard.press('Enter');
      await expectMessage(page, 'ana has closed Disk full');
      await page.keyboard.press('Control+k');
      await page.getByRole('dialog').getByRole('combobox').fill('close queue');
      await page.getByRole('option', { name: /^Close Queue stuck/ }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Close alert' }).click();
      await expect
        .poll(() => read('api/v2/alerts'))
        .toMatchObject([{ labels: { alertname: 'Pushed' } }]);
    },
  );

  longIt('preview an intake of the file, but only for an administrator', async () => {
    const tokens = {
      admin: 'token-of-the-admin-0123456789',
      define: 'token-of-a-developer-012345',
    };
    const lines = Object.entries(tokens).map(([scope, token]) => {
      const sha256 = createHash('sha256').update(token).digest('hex');
      return { name: scope, scopes: [scope, 'read'], sha256 };
    });
    const web = path.join(await scratch(), 'web.yml');
    await writeFile(web, JSON.stringify({ tokens: lines }));
    const intake = `intakes: [{name: probes, key: ${KEY}, mapping: {id: '{{ .id }}'}}]`;
    const node = await startNode(ROOT, { 'tocsin.yml': EMPTY_NODE + intake }, [
      '--web-config',
      web,
    ]);
    onTestFinished(node.close);
    await fetch(`${node.url}/in/webhook/${KEY}`, {
      method: 'POST',
      body: '{"id": "only-for-admins"}',
    });
    const mainFor = async (token: string) => {
      const { page } = await openPage(browser, `${node.url}/#/checks?edit=intakes&name=probes`);
      onTestFinished(() => page.context().close());
      await page.getByLabel('Token').fill(token);
      await page.getByLabel('Token').press('Enter');
      return page.locator('form.editor');
    };
    await textOf(await mainFor(tokens.admin)).toContain('ID only-for-admins');
    const ofDeveloper = await mainFor(tokens.define);
    await textOf(ofDeveloper).toContain('Only an admin sees the last body');
    expect(await ofDeveloper.innerHTML()).not.toContain('only-for-admins');
  });

  longIt('are a source of the guided setup, and page once beside its subscription', async () => {
    const { button, channel, link, look, main, post, read, setting } = await start('setup/alerts');
    await button('Grafana').click();
    await button('Add the intake').click();
    await textOf(main).toContain('Waiting for the first event');
    await look('setup');
    const labels = { alertname: 'DiskFull', severity: 'critical' };
    await post(await setting('URL'), { groupKey: 'a', alerts: [{ status: 'firing', labels }] });
    await textOf(main).toContain('opened an alert');
    await expect.poll(() => channel.ledger).toEqual(['/ana firing DiskFull']);
    expect(await read('tocsin/v1/escalations')).toHaveLength(1);
    await link('Finish').click();
    await textOf(main).toContain('The intake grafana pages whoever is on call. Its events arrive.');
  });
});
