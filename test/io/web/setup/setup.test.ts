/** The guided setup in a browser, in front of a real node. A mock stands in for ntfy. */

import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { DEMO_COMMAND } from '../../../../src/io/daemon/app/process/start-command.ts';
import { URGENT, WARNINGS } from '../../../../src/io/web/views/setup/matchers.ts';
import { listenOnNewPort } from '../../../support/listen.ts';
import { longIt } from '../../../support/long.ts';
import { NtfyMock, pressAcknowledge } from '../../../support/ntfy-mock.ts';
import { TwilioMock } from '../../daemon/answers/phone/twilio-mock.ts';
import { CHROMIUM, hashOf, openBrowser, openPage, visit } from '../browser.ts';
import { textOf } from '../expectations.ts';
import { startNode } from '../night.ts';
import { userOf } from './user.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');

describe.skipIf(CHROMIUM === '')('the guided setup', { timeout: 300_000 }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  async function start(example = 'starter.yml', own?: (ntfy: string) => string) {
    const ntfy = await NtfyMock.start();
    const file = (await readFile(path.join(ROOT, 'examples', example), 'utf8'))
      .replace('group_wait: 5s', 'group_wait: 0s')
      .replace('http://127.0.0.1:9095', ntfy.url);
    const node = await startNode(ROOT, { 'tocsin.yml': own?.(ntfy.url) ?? file });
    onTestFinished(node.close);
    const open = async (hash: string) => {
      const opened = await openPage(browser, `${node.url}/${hash}`, { timezoneId: 'Asia/Tokyo' });
      onTestFinished(() => opened.page.context().close());
      return { ...opened, ...userOf(opened.page, ntfy.url) };
    };
    const api = async (to: string, method = 'GET', body?: object): Promise<unknown> => {
      const init = body === undefined ? { method } : { method, body: JSON.stringify(body) };
      const answer = await fetch(`${node.url}/${to}`, init);
      if (!answer.ok) throw new Error(await answer.text());
      return answer.json().catch(() => null);
    };
    const defined = (kind: string): Promise<unknown> => api(`tocsin/v1/definitions/${kind}`);
    return { api, defined, node, ntfy, open };
  }

  it('does not suggest flags that the sample company refuses', async () => {
    vi.stubEnv(DEMO_COMMAND, '["tocsin","demo","--sample"]');
    const { open } = await start().finally(() => vi.unstubAllEnvs());
    const { connectPhone, link, step } = await open('#/setup');
    await connectPhone('ana');
    await link('Continue').click();
    await textOf(step).toContain('Start Tocsin without --sample');
    await textOf(step).not.toContain('--external-url');
  });

  it("warns of a colleague's phone until it has acknowledged a test page", async () => {
    const { api, ntfy, open } = await start();
    const { addColleague, button, connectPhone, link, look, page, step } = await open('#/setup');
    await connectPhone('ana');
    await link('Continue').click();
    await button('Send the test page').waitFor();
    await visit(page, page.url().replace(/#.*/, '#/setup/team'));
    const ben = await addColleague('ben');
    await textOf(step).toContain('Pages may not reach ana and ben:');
    await button('Phone of ben').click();
    await button('Send a test page').click();
    await textOf(page.getByRole('dialog')).toContain('Delivered to ntfy.');
    await look('colleague-test');
    await pressAcknowledge(ntfy.pagesOf(ben)[0]);
    await textOf(page.getByRole('dialog')).toContain(
      'ben has acknowledged a page from its message.',
    );
    expect(await page.getByText('nobody acknowledged it').count()).toBe(0);
    // A second test ends without an answer. The answer to the first test must not pass for its answer.
    await button('Send a test page').click();
    await expect.poll(() => ntfy.pagesOf(ben)).toHaveLength(2);
    await api('tocsin/v1/alerts/close', 'POST', {
      filter: 'alertname="TocsinPage"',
      author: 'ana',
    });
    await textOf(page.getByRole('dialog')).toContain('has ended, and nobody acknowledged it.');
    await button('Done').click();
    await textOf(step).toContain('Pages may not reach ana:');
    await textOf(page.getByRole('navigation', { name: 'Steps' })).not.toMatch(/Test page ?\(done/);
    await look('untested');
    await button('Save the rotation').click();
    await button('Turn on paging').waitFor();
    await visit(page, page.url().replace(/#.*/, '#/setup/done'));
    await textOf(step).toContain('Pages may not reach ana:');
  });

  it('says that a dead Prometheus has left alerts behind, and offers a watch that pages for it', async () => {
    const { api, defined, ntfy, open } = await start();
    const { button, connectPhone, look, page } = await open('#/setup');
    const ana = await connectPhone('ana');
    await visit(page, page.url().replace(/#.*/, '#/setup/team'));
    await button('Save the rotation').click();
    await button('Turn on paging').click();
    await page.getByRole('link', { name: 'Finish' }).waitFor();
    await visit(page, page.url().replace(/#.*/, '#/alerts'));
    const endsAt = new Date(Date.now() + 3_000).toISOString();
    // An unanswered critical alert would go on firing for a round of its policy.
    await api('api/v2/alerts', 'POST', [
      { labels: { alertname: 'Disk', severity: 'warning' }, endsAt },
    ]);
    await page.getByText('1 alert is no longer reported by its sender').waitFor();
    await page.getByText('No alert to show').waitFor();
    await look('expired');

    const dead = await NtfyMock.start();
    dead.refusal.status = 503;
    await visit(page, page.url().replace(/#.*/, '#/setup/done'));
    await page.getByLabel('Address of Prometheus').fill(`${dead.url}/query?g0.expr=up`);
    await button('Watch Prometheus').click();
    await page.getByText('Its last request failed').waitFor();
    await look('watched');

    // The manual shows what the setup has made.
    const manual = await readFile(path.join(ROOT, 'docs/guides/first-hour.md'), 'utf8');
    const recipe = (
      /## Watch Prometheus itself.*?```yaml\n(monitors:.*?)```/s.exec(manual)?.[1] ?? ''
    ).replace('http://prometheus:9090', dead.url);
    const { checks, monitors } = parse(recipe);
    const [monitor] = monitors;
    const [check] = checks;
    expect(await defined('monitors')).toMatchObject([{ definition: monitor }]);
    expect(await defined('checks')).toMatchObject([{ definition: check }]);
    // Real time would take two minutes to pass `for`.
    await api('tocsin/v1/definitions/checks/PrometheusDown', 'DELETE');
    await api('tocsin/v1/definitions/checks/PrometheusDown', 'PUT', { ...check, for: '0s' });
    await api('tocsin/v1/definitions/monitors/prometheus', 'PUT', {
      http: { ...monitor.http, interval: '1s' },
    });
    await expect.poll(() => ntfy.pagesOf(ana).at(-1)?.title).toContain('PrometheusDown');
  });

  longIt('pings an outside service without any alert, until the node stops', async () => {
    const { api, node, open } = await start();
    let pings = 0;
    const service = createServer(({ url }, response) => {
      pings += Number(url === '/ping/key');
      response.writeHead(url === '/ping/key' ? 200 : 404).end();
    });
    const url = `http://127.0.0.1:${await listenOnNewPort(service)}/ping/key`;
    onTestFinished(() => service.close().closeAllConnections());
    const { button, look, page, step } = await open('#/setup/done');
    await textOf(step).toMatch(/watch of Tocsin is off.*watch of Prometheus is off/);
    for (const [typed, shown] of [
      ['key', 'Type a URL such as'],
      [`${url}-typo`, 'Its last request failed: answered 404'],
      [` ${url} `, 'is on. Set the outside service to expect a ping every 1 minute'],
    ] as const) {
      await page.getByLabel('Ping URL').fill(typed);
      await button('Watch Tocsin').click();
      await textOf(step).toContain(shown);
    }
    await look('switch');
    expect(pings).toBeGreaterThan(0);

    await api('tocsin/v1/definitions/monitors/dead-mans-switch', 'PUT', {
      http: { url, interval: '1s' },
    });
    await expect.poll(() => pings).toBeGreaterThan(3);
    expect(await api('api/v2/alerts')).toEqual([]);
    expect(await api('tocsin/v1/notifications')).toEqual([]);
    expect(await api('tocsin/v1/attention')).toMatchObject({ failingMonitors: { count: 0 } });
    await node.close();
    const before = pings;
    await setTimeout(3_000);
    expect(pings).toBe(before);
  });

  it('leads from the starter file to a rotation that critical alerts page', async () => {
    const { api, defined, ntfy, open } = await start();
    const { addColleague, button, complaints, connectPhone, link, look, page, step } =
      await open('');
    await link('Set up paging').waitFor();
    await look('invitation');
    await link('Set up paging').click();
    await button('Connect my phone').waitFor();
    await look('phone');
    const ana = await connectPhone('ana');
    await look('code');
    await link('Continue').click();

    await textOf(step).toMatch(/Phones cannot reach Tocsin.*--http :\d+ --external-url http:/);
    await textOf(step).toContain('Lock and mute your phone');
    await look('test');
    await button('Send the test page').click();
    await textOf(step).toContain('Delivered to ntfy. Waiting for Acknowledge');
    await page.getByText('No sound, or no button?').click();
    await textOf(step).toContain('ntfy: on Android');
    await look('sent');
    await pressAcknowledge(ntfy.pagesOf(ana)[0]);
    await textOf(step).toContain('ana has acknowledged a page from its message.');
    expect(await api('tocsin/v1/pages')).toMatchObject({ pages: [] });
    await link('Continue').click();

    const ben = await addColleague('ben');
    await button('Move ben up').click();
    await look('team');
    await button('Save the rotation').click();
    await button('Turn on paging').click();
    await textOf(step).toContain('Waiting for the first alert');
    await look('sources');
    const alerts = ['warning', 'critical'].map((severity) => ({
      labels: { alertname: `Disk-${severity}`, severity },
    }));
    await api('api/v2/alerts', 'POST', alerts);
    await textOf(step).toMatch(/The alert Disk-\w+ has arrived/);
    await expect
      .poll(() => ntfy.pagesOf(ben).toSorted((a, b) => b.priority - a.priority))
      .toMatchObject([
        { title: expect.stringContaining('Disk-critical'), priority: 5 },
        { title: expect.stringContaining('Disk-warning'), priority: 2 },
      ]);
    await api('tocsin/v1/escalations/next', 'POST', {
      filter: '{severity="critical"}',
      author: 'ben',
    });
    await expect.poll(() => ntfy.pagesOf(ana).at(-1)?.title).toContain('Disk-critical');
    expect(await defined('escalations')).toMatchObject([
      { definition: { urgency: 'low' } },
      { definition: { ack_hold: '1h' } },
    ]);
    expect(await defined('schedules/primary')).toMatchObject({
      definition: { location: 'Asia/Tokyo', rotations: [{ people: ['ben', 'ana'], shift: '1w' }] },
    });
    expect(complaints).toEqual([]);
    await page.context().close();

    const other = await open('#/setup');
    await textOf(other.step).toContain(
      'Alerts above a warning page whoever is on call. Warnings arrive without a sound. On call now: ben.',
    );
    await textOf(other.page.getByRole('navigation', { name: 'Steps' })).toMatch(
      /^(.*?\(done\)){4}$/,
    );
    await other.look('done');
    await other.link('Name your team').click();
    await other.field('Name of the first team').waitFor();
  });

  longIt('pages a team of one in the demo, but never for its Watchdog or its wave', async () => {
    const { api, defined, ntfy, open } = await start('quickstart.yml');
    const { addColleague, button, connectPhone, link, page, step } = await open('');
    await link('Set up paging').click();
    const ana = await connectPhone('ana');
    await page.getByRole('link', { name: 'Team' }).click();
    await button('Save the rotation').click();
    await page.getByRole('radio', { name: /and no warnings/ }).check();
    await button('Turn on paging').click();
    await textOf(step).toContain('Alerts above a warning page whoever is on call');
    const labels = [
      { alertname: 'Watchdog' },
      { alertname: 'DemoWaveHigh', severity: 'warning' },
      { alertname: 'NoSeverity' },
    ];
    await api(
      'api/v2/alerts',
      'POST',
      labels.map((each) => ({ labels: each })),
    );
    const titles = (): string =>
      ntfy
        .pagesOf(ana)
        .map(({ title }) => title)
        .join();
    await expect.poll(titles).toContain('NoSeverity');
    expect(JSON.stringify(await api('tocsin/v1/escalations'))).not.toMatch(/Watchdog|Wave/);
    expect(await defined('schedules')).toMatchObject([{ name: 'primary' }]);

    // Warnings become quiet messages. Going back to the choice without warnings ends that again.
    await page.getByRole('radio', { name: /quiet warnings/ }).check();
    await button('Save this choice').click();
    await textOf(step).toContain('Warnings arrive without a sound.');
    await api('api/v2/alerts', 'POST', [{ labels: { alertname: 'Slow', severity: 'warning' } }]);
    await expect.poll(titles).toContain('Slow');
    expect(ntfy.pagesOf(ana).find(({ title }) => title?.includes('Slow'))?.priority).toBe(2);
    expect(titles()).not.toMatch(/Watchdog|Wave/);
    await page.getByRole('radio', { name: /and no warnings/ }).check();
    await button('Save this choice').click();
    await expect
      .poll(() => defined('subscriptions'))
      .toMatchObject([
        {
          definition: {
            matchers: [expect.stringMatching(/^severity!~/), expect.stringContaining('Watchdog')],
            escalation: 'on-call',
          },
        },
      ]);

    // The readings of the demo itself are no sign that a relay works.
    await button('Graphite').click();
    await textOf(step).toContain('Waiting for the first reading');
    await api('tocsin/v1/observations', 'POST', [{ series: 'web1.load', value: 1 }]);
    await textOf(step).toContain('for 1 series, such as web1.load');
    await link('Make a check').click();
    await page.getByRole('slider').waitFor();
    await button('Save').click();
    await expect.poll(() => hashOf(page)).toBe('#/setup/alerts');
    expect(await defined('checks/Web1LoadHigh')).toMatchObject({
      definition: { severity: 'critical' },
    });

    // A colleague joins later. The running shift stays with its person, and the policy gets a second step.
    await page.getByRole('link', { name: 'Team' }).click();
    await addColleague('ben');
    await page.getByRole('combobox', { name: 'Wait for an answer' }).selectOption('5m');
    await button('Save the rotation').click();
    await expect.poll(() => hashOf(page)).toBe('#/setup/alerts');
    expect(await api('tocsin/v1/schedules')).toMatchObject([
      { name: 'primary', people: ['ana'] },
      { name: 'secondary', people: ['ben'] },
    ]);
    expect(await defined('escalations/on-call')).toMatchObject({
      definition: { steps: [{ notify: ['primary'], wait: '5m' }, { notify: ['secondary'] }] },
    });
  });

  longIt(
    'explains bad input and a failing server, and closes a test page that is left',
    async () => {
      const { api, node, ntfy, open } = await start();
      const { button, connectPhone, field, link, page, step, subscribe } = await open('#/setup');
      await field('Your name').fill('default');
      await field('ntfy server').fill(`${ntfy.url}/pager`);
      await button('Connect my phone').click();
      await textOf(step).toContain('is already named default');
      await field('Your name').fill('ana');
      await button('Connect my phone').click();
      await textOf(step).toContain('ntfy server: type only its address');
      const lost = await connectPhone('ana');

      await page.reload();
      await button('Make a new code').click();
      await button('Replace the topic').click();
      const topic = await subscribe();
      expect(topic).not.toBe(lost);

      ntfy.refusal.status = 403;
      await link('Continue').click();
      await button('Send the test page').click();
      await textOf(step).toMatch(/Not delivered to ntfy: .*403/);
      await button('Cancel the test').click();
      ntfy.refusal.status = 0;
      await button('Send the test page').click();
      await expect.poll(() => ntfy.pagesOf(topic)).toHaveLength(1);
      await page.reload();
      await textOf(step).toContain('Delivered to ntfy');
      await visit(page, `${node.url}/#/alerts`);
      await expect.poll(() => api('tocsin/v1/pages')).toMatchObject({ pages: [] });
    },
  );

  longIt('shows the code of the stored server and topic, whoever has changed them', async () => {
    const { api, ntfy, open } = await start();
    const { button, field, link, look, page, step, subscribe } = await open('#/setup');
    const wrong = await NtfyMock.start();
    await field('Your name').fill('anna');
    await field('ntfy server').fill(wrong.url);
    await button('Connect my phone').click();
    await link('Change the channels').click();
    await field('Server').fill(`${ntfy.url}/`);
    await button('Save').click();
    await textOf(step).toContain(`Phones cannot reach ${ntfy.url}`);
    expect(await step.innerHTML()).not.toContain(new URL(wrong.url).host);

    await button('Edit').click();
    await field('ntfy server').fill(wrong.url);
    await button('Save').click();
    await textOf(step).toContain(`Phones cannot reach ${wrong.url}`);
    await button('Edit').click();
    await field('Name').fill('ana');
    await field('ntfy server').fill(ntfy.url);
    await look('correction');
    await button('Save').click();
    await textOf(step).toContain('Pages for ana go');
    const topic = await subscribe();
    await link('Continue').click();
    await button('Send the test page').click();
    await expect.poll(() => ntfy.pagesOf(topic)).toHaveLength(1);
    await pressAcknowledge(ntfy.pagesOf(topic)[0]);
    await textOf(step).toContain('ana has acknowledged a page');

    const ntfy_configs = [{ api_url: `${ntfy.url}/`, topic: 'replaced' }];
    await api('tocsin/v1/definitions/people/ana', 'PUT', { ntfy_configs });
    await button('Send the test page').waitFor();
    await textOf(step).not.toMatch(/Delivered|has acknowledged/);
    await page.getByRole('link', { name: 'Phone' }).click();
    await textOf(step).toContain('its code cannot be shown again');
  });

  longIt('leaves out what the file drops, and follows renames and overrides', async () => {
    const { api, defined, ntfy, open } = await start(
      'starter.yml',
      (url) => `
route:
  receiver: chat
  routes:
    - {matchers: ['env="staging"'], receiver: 'null'}
    - {matchers: ['team="lab"', 'site="b"'], receiver: 'null'}
receivers:
  - {name: 'null'}
  - {name: chat, webhook_configs: [{url: '${url}'}]}
`,
    );
    const { addColleague, button, connectPhone, field, look, page, step } = await open('#/setup');
    const goTo = (name: string) =>
      page.getByRole('navigation', { name: 'Steps' }).getByRole('link', { name }).click();
    await connectPhone('ana');
    await goTo('Team');
    await addColleague('bem');
    await button('Phone of bem').click();
    await button('Edit').click();
    await field('Name').fill('ben');
    await button('Save').click();
    await page.getByRole('img', { name: 'QR code of the topic of ben' }).waitFor();
    await button('Done').click();
    await button('Save the rotation').click();
    await textOf(step).toMatch(
      /takes only alerts with env!="staging".*team="lab".*no single matcher.*already send critical alerts to chat \(webhook\)/,
    );
    await look('drops');
    await button('Turn on paging').click();
    await textOf(step).toContain('without a sound. This applies to alerts with env!="staging".');
    const excluding = { definition: { matchers: expect.arrayContaining(['env!="staging"']) } };
    expect(await defined('subscriptions')).toMatchObject([
      excluding,
      excluding,
      { name: 'schedule-gaps' },
    ]);

    const at = (to: string) => `tocsin/v1/definitions/${to}`;
    await api(at('people/cleo'), 'PUT', { webhook_configs: [{ url: ntfy.url }] });
    await api(at('escalations/db'), 'PUT', { steps: [{ notify: ['cleo'] }] });
    await api(at('subscriptions/db'), 'PUT', { matchers: ['team="db"'], escalation: 'db' });
    await goTo('Team');
    await textOf(step).toContain('A page goes to ana, after 15 minutes to ben, and repeats');
    for (const each of [
      'escalations/on-call',
      'escalations/can-wait',
      'subscriptions/on-call',
      'schedules/primary',
      'people/ben',
    ])
      await api(at(`${each}/rename`), 'POST', { name: `new-${each.split('/')[1]}` });
    const endsAt = new Date(Date.now() + 3_600_000).toISOString();
    await api('tocsin/v1/schedules/new-primary/overrides', 'POST', {
      person: 'cleo',
      endsAt,
      author: 'cleo',
    });
    await textOf(step).toMatch(
      /cleo covers now.*A page goes to cleo \(an override.*minutes to new-ben/,
    );
    await textOf(step).not.toContain('on call now');
    await look('override');
    // If cleo replaces new-ben in the rotation, nobody is left as her backup, because her override has relieved ana.
    await button('Add cleo').click();
    await step.getByRole('button', { name: 'Take new-ben out of the rotation' }).click();
    await textOf(step).toContain('cleo has no backup now.');
    await goTo('Sources');
    await textOf(step).toContain('without a sound. This applies to alerts with env!="staging".');
    await page.getByRole('checkbox', { name: /^Leave out/ }).uncheck();
    await button('Save this choice').click();
    await expect
      .poll(async () => JSON.stringify(await defined('subscriptions')))
      .not.toContain('staging');
    expect(await defined('subscriptions')).toHaveLength(4);
    expect(await defined('escalations')).toHaveLength(3);
  });

  it('keeps a failed SMS on the screen after the push is acknowledged, until a test passes', async () => {
    const twilio = await new TwilioMock().start();
    onTestFinished(() => twilio.stop());
    twilio.intercept = () => [401, { code: 20003, message: 'Authenticate' }];
    const keys = twilio.keys('+15005550009');
    const { ntfy, open } = await start(
      'starter.yml',
      (url) => `
route: {receiver: default}
receivers: [{name: default}]
people:
  - name: ana
    ntfy_configs: [{api_url: '${url}', topic: ana-topic}]
    twilio_configs: [{${keys}}, {${keys}, type: call, after: 5m}]
`,
    );
    const { button, link, look, page, step } = await open('#/setup/test');
    const steps = page.getByRole('navigation', { name: 'Steps' });
    await button('Send the test page').click();
    await textOf(step).toMatch(/Not delivered to SMS.*Delivered to ntfy/);
    await pressAcknowledge(ntfy.pagesOf('ana-topic')[0]);
    await button('Send another').waitFor();
    await page.reload();
    await textOf(step).toMatch(/Not delivered to SMS.*Delivered to ntfy.*ana has acknowledged/);
    await textOf(steps).not.toMatch(/Test page ?\(done/);
    await look('failed-sms');

    twilio.intercept = () => undefined;
    await button('Send another').click();
    await textOf(step).toMatch(/SMS: sent|Delivered to SMS/);
    await button('Acknowledge here instead').click();
    await link('Continue').waitFor();
    await textOf(step).toContain('Call: not tried yet.');
    await textOf(steps).toMatch(/Test page ?\(done/);
  });

  longIt('asks only for a number once the file has the providers', async () => {
    const twilio = new TwilioMock(Date.now);
    await twilio.start();
    onTestFinished(() => twilio.stop());
    const keys = twilio
      .keys('')
      .replace(/, to: .*/, '')
      .replaceAll(/(\w+): /g, 'twilio_$1: ');
    const global = (url: string): string =>
      `global: {${keys}, ntfy_api_url: '${url}', ntfy_token: tk}`;
    const { defined, open } = await start(
      'starter.yml',
      (url) => `${global(url)}\nroute: {receiver: default}\nreceivers: [{name: default}]`,
    );
    const { addColleague, button, field, look, page, step, subscribe } = await open('#/setup');
    await field('Your name').fill('ana');
    await field('E-mail address').fill('ana@example.com');
    await field('Mobile number').fill('0500 5550009');
    await button('Connect my phone').click();
    await textOf(step).toContain('Mobile number: write + and the country code');
    await field('Mobile number').fill('+1 500 555 0009');
    await look('number');
    await button('Connect my phone').click();
    await subscribe();
    await textOf(step).toContain('Pages for ana go to ntfy, SMS and call.');
    const { definition } = (await defined('people/ana')) as { definition: unknown };
    const to = '+1 500 555 0009';
    expect(definition).toEqual({
      name: 'ana',
      email: 'ana@example.com',
      shift_notice: '12h',
      ntfy_configs: [{ topic: '<secret>' }],
      twilio_configs: [
        { to, urgency: 'high' },
        { to, type: 'call', after: '5m' },
      ],
    });

    await page.getByRole('link', { name: 'Team' }).click();
    await addColleague('ben');
    await button('Phone of ben').click();
    await field('Mobile number').fill('+15005550010');
    await button('Add the number').click();
    await button('Add the number').waitFor({ state: 'detached' });
    expect(await defined('people/ben')).toMatchObject({
      definition: { twilio_configs: [{ urgency: 'high' }, { type: 'call' }] },
    });
  });

  longIt('keeps the exclusions and the policies when the user changes a saved choice', async () => {
    const { api, defined, ntfy, open } = await start();
    const define = (item: string, body: object) =>
      api(`tocsin/v1/definitions/${item}`, 'PUT', body);
    await define('people/ana', { webhook_configs: [{ url: ntfy.url }] });
    const rotations = [{ people: ['ana'], start: '2020-01-06T09:00', shift: '1w' }];
    await define('schedules/primary', { rotations });
    const steps = [{ notify: ['primary'], wait: '15m' }];
    await define('escalations/on-call', { ack_hold: '1h', steps });
    await define('escalations/can-wait', { urgency: 'low', steps });
    const matchers = [...URGENT, 'env!="lab"'];
    await define('subscriptions/on-call', { matchers, escalation: 'on-call' });
    const policies = await defined('escalations');
    const { button, page, step } = await open('#/setup/alerts');
    await textOf(step).toMatch(
      /only if warnings already go elsewhere.*Alerts above a warning page/,
    );

    await page.getByRole('radio', { name: /^Everything above a warning, and quiet/ }).check();
    await button('Save this choice').click();
    await textOf(step).toContain('Warnings arrive without a sound');
    await expect
      .poll(() => defined('subscriptions'))
      .toMatchObject([
        { name: 'can-wait', definition: { matchers: [...WARNINGS, 'env!="lab"'] } },
        { name: 'on-call', definition: { matchers: [...URGENT, 'env!="lab"'] } },
        { name: 'schedule-gaps', definition: { escalation: 'can-wait' } },
      ]);
    expect(await defined('escalations')).toEqual(policies);
  });

  longIt('comes back from the form of another channel', async () => {
    const { ntfy, open } = await start();
    const { button, field, link, step } = await open('#/setup');
    await link('Choose another channel').click();
    await field('Name').fill('ana');
    await button('Webhook').click();
    await field('URL').fill(ntfy.url);
    await button('Save').click();
    await textOf(step).toContain('Pages for ana go to webhook.');
  });

  longIt("never changes another team's policy or schedule", async () => {
    const { api, defined, ntfy, open } = await start();
    const define = (item: string, body: object) =>
      api(`tocsin/v1/definitions/${item}`, 'PUT', body);
    await define('people/cleo', { webhook_configs: [{ url: ntfy.url }] });
    const rotations = [{ people: ['cleo'], start: '2020-01-06T09:00', shift: '1w' }];
    await define('schedules/db-shifts', { rotations });
    const steps = [{ notify: ['db-shifts'], wait: '5m' }];
    await define('escalations/db', { steps });
    const { button, page, step } = await open('#/setup/team');
    await textOf(step).toMatch(
      /The policy db notifies db-shifts.*The setup did not make this policy/,
    );

    // Once the policy is plainly for other alerts, the setup offers a rotation of its own.
    await define('subscriptions/db', { matchers: ['team="db"'], escalation: 'db' });
    await visit(page, page.url().replace(/#.*/, '#/setup/alerts'));
    await textOf(step).toContain('The setup has made none of your policies');
    await visit(page, page.url().replace(/#.*/, '#/setup/team'));
    await textOf(step).toContain('To change a rotation that you already have, open Schedules.');
    await textOf(step).toContain('Saving creates the policy on-call and the schedule primary.');
    await button('Save the rotation').click();
    await textOf(step).toContain('They will page the policy on-call.');
    expect(await defined('escalations')).toMatchObject([
      { name: 'db', definition: { steps } },
      { name: 'on-call' },
    ]);
    expect(await defined('schedules')).toMatchObject([
      { name: 'db-shifts', definition: { rotations } },
      { name: 'primary' },
    ]);
  });

  longIt('leaves alone a rotation that its fields cannot express', async () => {
    const { api, ntfy, open } = await start();
    const define = (item: string, body: object) =>
      api(`tocsin/v1/definitions/${item}`, 'PUT', body);
    await define('people/ana', { webhook_configs: [{ url: ntfy.url }] });
    const rotations = [{ people: ['ana'], start: '2020-01-06T09:00', shift: '12h' }];
    await define('schedules/nights', { rotations });
    await define('escalations/ops', { steps: [{ notify: ['nights'], wait: '5m' }] });
    const { button, step } = await open('#/setup/team');
    await textOf(step).toContain('The policy ops notifies nights (now ana).');
    expect(await button('Save the rotation').count()).toBe(0);
  });
});
