/** The page of an incident, in a browser in front of a real node. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import type { AckAnswer } from '../../../../src/io/service/api/acks.ts';
import type { IncidentDocument } from '../../../../src/io/service/api/incident.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { CHROMIUM, hashOf, openBrowser, openPage, visit } from '../browser.ts';
import { expectMessage, expectUsable, expectUsableOnScreens, textOf } from '../expectations.ts';
import { startNode, type Night } from '../night.ts';
import { controlsOf, startChannel, type Channel } from '../team.ts';

const configuration = (url: string): string => `
people:
  - {name: ana, webhook_configs: [{url: '${url}/ana'}]}
  - {name: ben, webhook_configs: [{url: '${url}/ben'}]}
  - {name: gita, webhook_configs: [{url: '${url}/gita'}]}
  - {name: omar, webhook_configs: [{url: '${url}/omar'}]}
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 1h}, {notify: [ben], wait: 1h}]}
  - {name: tickets, urgency: low, steps: [{notify: [omar], wait: 1h}]}
route: {receiver: chat, escalation: ops, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: chat}]
`;

type Labels = Record<string, string>;
const alertOf = (alertname: string, host: number): Labels => ({
  alertname,
  instance: `web-${host}`,
  severity: 'critical',
});
const DOCUMENT = '**/v1/history/incidents/*';

describe.skipIf(CHROMIUM === '')('the page of an incident', () => {
  let channel: Channel;
  let node: Night;
  let browser: Browser;
  let page: Page;

  const get = async <T>(from: string): Promise<T> =>
    (await (await fetch(`${node.url}/tocsin/v1/${from}`)).json()) as T;
  const post = async (to: string, body: object): Promise<void> => {
    const answer = await fetch(`${node.url}/${to}`, { method: 'POST', body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(await answer.text());
  };
  const push = (all: readonly Labels[], more: object = {}) =>
    post(
      'api/v2/alerts',
      all.map((labels) => ({ labels, ...more })),
    );
  const resolve = (all: readonly Labels[]) => push(all, { endsAt: new Date().toISOString() });
  const addressOf = (labels: Labels): string => incidentAddress(Date.now(), fingerprintOf(labels));
  const open = (hash: string) => visit(page, `${node.url}/#/${hash}`);
  const section = (name: string) => page.getByRole('region', { name, exact: true });
  const standing = () => textOf(page.locator('.standing'));
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const ackedBy = async (labels: Labels) =>
    (await get<AckAnswer[]>('acks')).find((ack) => ack.fingerprint === fingerprintOf(labels))
      ?.author;
  const openAs = async (name: string, url: string): Promise<Page> => {
    const { page: own } = await openPage(browser, 'about:blank');
    await own.addInitScript(`localStorage.setItem('tocsin.author', '${name}')`);
    await own.goto(url);
    return own;
  };

  beforeAll(async () => {
    channel = await startChannel();
    [browser, node] = await Promise.all([
      openBrowser(),
      startNode(path.resolve(import.meta.dirname, '../../../..'), {
        'tocsin.yml': configuration(channel.url),
      }),
    ]);
    // The first query starts the history's thread. On a busy machine that takes seconds, and the page would then wait
    // ten times as long before it asks again.
    await get('history/incidents');
    page = await openAs('ana', `${node.url}/`);
  });
  afterEach(() => page.unrouteAll({ behavior: 'wait' }));
  afterAll(async () => {
    await browser.close();
    await node.close();
    channel.close();
  });

  it('follows an incident from its first page to its end, and never hides a second page', async () => {
    const hosts = [1, 2, 3, 4, 5, 6].map((host) => alertOf('HostDown', host));
    const late = alertOf('HostDown', 7);
    await push(hosts, { annotations: { runbook_url: 'https://wiki.example/host-down' } });
    await open('alerts?by=alertname');
    await page.locator('tr.group').getByRole('link', { name: 'Open the incident' }).click();

    await textOf(page.locator('h1')).toMatch(/^HostDown on 6 /);
    await standing().toMatch(/^Paging you for 6 alerts, then ben in /);
    expect(await controlsOf(page).link('Runbook').getAttribute('href')).toContain('host-down');
    await expectUsable(page, true);
    await expectUsableOnScreens(page);
    await button('Acknowledge').click();
    await standing().toMatch(/^You have all 6 alerts\. The acknowledgement ends in [\dhm ]+\.$/);
    await textOf(section('People')).toMatch(/ana acknowledged.* Paged at/);

    await push([late]);
    await standing().toMatch(
      /^Paging you for 1 alert, .* You have 6 alerts\. The acknowledgement ends in [\dhm ]+\.$/,
    );
    await textOf(section('Alerts')).toMatch(/7 alerts, all firing$/);

    await resolve([...hosts, late]);
    await standing().toMatch(/^Resolved after .* ana acknowledged after /);
    await textOf(section('Timeline')).toMatch(/fired.*ana.*acknowledged.*resolved/);
    expect(await page.locator('.doing button').allInnerTexts()).toEqual([
      'Note',
      'Copy as Markdown',
    ]);
  });

  it("shows the id in place of a member's address, without a new entry in the history", async () => {
    const first = alertOf('Slow', 1);
    const second = alertOf('Slow', 2);
    await push([first]);
    await push([second]);
    const address = addressOf(second);
    await open('silences');

    await open(`incidents/${address}`);

    await expect.poll(() => hashOf(page)).toMatch(new RegExp(`-${fingerprintOf(first)}$`));
    await textOf(section('Alerts')).toMatch(/web-1.*web-2/);
    await page.goBack();
    await expect.poll(() => hashOf(page)).toBe('#/silences');
  });

  it('adds a responder, whose page only that responder acknowledges', async () => {
    const labels = alertOf('QueueFull', 1);
    await push([labels]);
    await open(`incidents/${addressOf(labels)}`);
    await section('People').waitFor();

    await button('Add a responder').click();
    await page.getByLabel('Request').fill('Check the broker');
    await page.getByLabel('Whom').selectOption('gita');
    await button('Page now').click();
    await textOf(section('People')).toMatch(/gita no answer .*Paged at .* Asked by ana/);
    await standing().toContain('No answer yet from gita');
    expect(await get('pages')).toMatchObject({
      pages: [{ summary: 'QueueFull on web-1: Check the broker' }],
    });
    await expect
      .poll(() => section('People').getByRole('button').allInnerTexts())
      .toEqual(['Cancel request']);
    await button('Acknowledge').click();
    await standing().toMatch(
      /^No answer yet from gita.* You have it\. The acknowledgement ends in [\dhm ]+\.$/,
    );

    const gitas = await openAs('gita', `${node.url}/#/alerts?q=TocsinPage`);
    await gitas.getByRole('link', { name: 'Open the incident' }).click();
    await textOf(gitas.locator('.standing')).toContain('No answer yet from you');
    await gitas.getByRole('button', { name: 'Acknowledge', exact: true }).click();
    await textOf(section('People')).toMatch(/gita acknowledged .* after the page/);
    await gitas.close();
    expect(await ackedBy(labels)).toBe('ana');

    await resolve([labels]);
    await textOf(section('People')).toContain('The page ended at');
  });

  it('shows the deploy before the incident, and whom a request to a policy has paged', async () => {
    const labels = alertOf('ShopDown', 1);
    await post('api/v2/silences', {
      matchers: [{ name: 'deploy', value: 'shop', isRegex: false }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 60_000).toISOString(),
      createdBy: 'ci',
      comment: 'shop 1.42',
    });
    await push([labels]);
    const incident = addressOf(labels);
    await post('tocsin/v1/pages', { to: 'ops', summary: 'ShopDown', author: 'ben', incident });

    await open(`incidents/${incident}`);

    await textOf(section('Timeline')).toMatch(/before the incident, ci silenced .*shop 1\.42/);
    await textOf(section('People')).toMatch(/ops ana no answer .*Paged at .* Asked by ben/);
  });

  it('names a person once who was both paged and asked to help', async () => {
    const labels = alertOf('Twice', 1);
    await push([labels]);
    const incident = addressOf(labels);
    await post('tocsin/v1/pages', { to: 'ana', summary: 'Twice', author: 'ben', incident });

    await open(`incidents/${incident}`);

    await textOf(section('People')).toMatch(/Paged at.*Asked by ben/);
    expect(await section('People').locator('strong').allInnerTexts()).toEqual(['ana']);
  });

  it('names the alerts that still fire, and shows the present summary of a firing alert', async () => {
    const hosts = [1, 2, 3].map((host) => alertOf('Rack', host));
    const [first = {}, ...others] = hosts;
    await push([first], { annotations: { summary: 'recovered by now' } });
    await push(others, { annotations: { summary: 'is at 94' } });
    await open(`incidents/${addressOf(first)}`);
    await textOf(section('Alerts')).toMatch(/web-3/);

    await resolve([first]);
    await push(others, { annotations: { summary: 'is at 87' } });

    await standing().toContain('2 of 3 alerts still fire: web-2, web-3.');
    await textOf(page.locator('.gist')).toMatch(/is at 87$/);
  });

  it('acknowledges the whole group of the link while the history loads, and says so', async () => {
    const group = Array.from({ length: 250 }, (_, host) => alertOf('Surge', host));
    const [first = {}, other] = [group[0], alertOf('Unrelated', 1)];
    let release = (): void => undefined;
    const released = new Promise<void>((done) => (release = done));
    await push([...group, other]);
    await expect.poll(async () => JSON.stringify(await get('escalations'))).toContain('Surge');
    await page.route(DOCUMENT, (route) => released.then(() => route.continue()));

    try {
      await open(`incidents/${addressOf(first)}`);
      await textOf(page.locator('h1')).toBe('Surge on web-0 and 249 other alerts');
      await textOf(section('Incident')).toContain('The rest of the incident is still loading');
      await button('Acknowledge').click();
      await standing().toMatch(/^You have 250 alerts\. The acknowledgement ends in [\dhm ]+\.$/);
    } finally {
      release();
    }

    await standing().toMatch(/^You have all 250 alerts\. The acknowledgement ends in [\dhm ]+\.$/);
    expect(await ackedBy(other)).toBeUndefined();
    await resolve(group);
  });

  it('says how to get help if there is no policy to reassign to', async () => {
    const labels = alertOf('Stuck', 1);
    await push([labels]);
    await open(`incidents/${addressOf(labels)}`);

    await button('More').click();
    await button('Reassign').click();

    await textOf(page.getByRole('dialog')).toMatch(/no other policy.*Escalate.*Add a responder/);
    await page.keyboard.press('Escape');
  });

  it('says at the top and under People that a person could not be reached, and is not green', async () => {
    const labels = alertOf('Unheard', 1);
    const address = addressOf(labels);
    await push([labels]);
    await expect
      .poll(
        async () => (await get<IncidentDocument>(`history/incidents/${address}`)).people?.length,
        { timeout: 20_000 },
      )
      .toBe(1);
    await resolve([labels]);
    await page.route(DOCUMENT, async (route) => {
      const incident = (await (await route.fetch()).json()) as IncidentDocument;
      const failure = { failedAt: incident.startedAt, pagedAt: null, pages: 0 };
      const people = incident.people.map((person) => ({ ...person, ...failure }));
      await route.fulfill({ json: { ...incident, people } });
    });
    onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }));

    await open(`incidents/${address}`);

    await standing().toMatch(/ana could not be reached\. Resolved after/);
    await textOf(section('People')).toMatch(/ana could not be reached/);
    expect(await page.locator('.standing .tone-good').count()).toBe(0);
  });

  it('names a responder who gets only a quiet message', async () => {
    const labels = alertOf('Leak', 1);
    await push([labels]);
    const incident = addressOf(labels);
    await post('tocsin/v1/pages', { to: 'tickets', summary: 'Leak', author: 'ana', incident });

    await open(`incidents/${incident}`);

    await standing().toContain('No answer yet from omar,');
  });

  it("opens the incident of an alert whose sender's clock is hours ahead", async () => {
    // Only a configuration without on-call keys keeps a start that lies in the future.
    const plain = await startNode(path.resolve(import.meta.dirname, '../../../..'), {
      'tocsin.yml': 'route: {receiver: chat}\nreceivers: [{name: chat}]',
    });
    const own = await openAs('ana', `${plain.url}/`);
    onTestFinished(() => own.close().then(() => plain.close()));
    const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString();
    const alert = { labels: alertOf('Ahead', 1), startsAt: inHours(2), endsAt: inHours(3) };
    await fetch(`${plain.url}/api/v2/alerts`, { method: 'POST', body: JSON.stringify([alert]) });

    await own.getByRole('link', { name: 'Open the incident' }).click();

    await textOf(own.locator('main')).toMatch(/Timeline.*Ahead on web-1/);
  });

  it('keeps hostile labels and notes as text, and copies without navigator.clipboard', async () => {
    const markup = '<img src=x onerror=alert(1)>';
    const note = `[click](javascript:alert(1)) ${markup}`;
    const all = [1, 2].map((host) => ({ ...alertOf(markup, host), long: 'x'.repeat(900) }));
    const annotations = {
      summary: `</p>${markup} `.repeat(30),
      runbook_url: 'javascript:alert(1)',
    };
    await push(all, { annotations });
    await open(`incidents/${addressOf(all[0] ?? {})}`);
    await textOf(section('Alerts')).toMatch(/web-1.*web-2|web-2.*web-1/);

    await button('Note').click();
    await page.getByRole('dialog').getByLabel('Note').fill(note);
    await button('Save note').click();

    await expect.poll(() => section('Notes').locator('.written').allInnerTexts()).toEqual([note]);
    await textOf(page.locator('h1')).toContain(markup);
    expect(await page.locator('main img, main a[href^="javascript"]').count()).toBe(0);
    await expectUsableOnScreens(page);
    await page.setViewportSize({ width: 360, height: 640 });
    await page.evaluate('scrollTo(0, 0)');
    // The tabs move to the bottom of a phone's screen only with the next layout.
    const gapAboveTabs = async () => {
      const { y = Infinity, height = 0 } = (await button('Acknowledge').boundingBox()) ?? {};
      return ((await page.locator('.tabs').boundingBox())?.y ?? 0) - (y + height);
    };
    await expect.poll(gapAboveTabs).toBeGreaterThan(0);
    await page.setViewportSize({ width: 1280, height: 800 });

    await page.evaluate(`
      Object.defineProperty(navigator, 'clipboard', { value: undefined });
      document.addEventListener('copy', ({ target }) => {
        globalThis.copied = target.value.slice(target.selectionStart, target.selectionEnd);
      });`);
    await button('Copy link').click();
    await expectMessage(page, 'Copied the link.');
    expect(await page.evaluate('copied')).toBe(page.url());
    await button('Copy as Markdown').click();
    await expectMessage(page, 'Copied the incident as Markdown.');
    const markdown = await page.evaluate<string>('copied');
    expect(markdown).toMatch(/^# .*img src/);
    expect(markdown).toContain('click');
    expect(markdown).not.toMatch(/(?<!\\)<img/);

    await button('Withdraw this note').click();
    await button('Withdraw').click();
    await textOf(section('Notes')).toContain('Nobody has written a note.');
  });

  it.for([
    ['Busy', 503, { detail: 'the history is busy' }, 'The history has not answered'],
    ['Fresh', 404, { code: 'incident-unknown', detail: 'no' }, 'has not recorded this incident'],
  ] as const)(
    'answers the alert of the link while the history fails: %s',
    async ([name, status, json, caveat]) => {
      const labels = alertOf(name, 1);
      const contentType = 'application/problem+json';
      let isFailing = true;
      await page.route(DOCUMENT, (route) =>
        isFailing
          ? route.fulfill({ status, contentType, body: JSON.stringify(json) })
          : route.continue(),
      );
      await push([labels]);

      await open(`incidents/${addressOf(labels)}`);

      await textOf(page.locator('h1')).toContain(`${name} on web-1`);
      await textOf(page.locator('.caveat')).toContain(caveat);
      await standing().toMatch(/^Paging you, then ben/);
      await button('Acknowledge').click();
      await expect.poll(() => ackedBy(labels)).toBe('ana');
      await button('Note').click();
      await page.getByRole('dialog').getByLabel('Note').fill('Looking');
      await button('Save note').click();
      await page.getByRole('dialog').waitFor({ state: 'detached' });

      // The page asks again by itself.
      isFailing = false;
      await textOf(section('Notes')).toContain('Looking');
    },
  );

  it.for([
    ['20270103-0712', 'This is not the address of an incident'],
    ['20200103-0712-0123456789abcdef', 'The history does not reach this incident'],
    ['20990103-0712-0123456789abcdef', 'There is no such incident'],
  ])('says why %s opens no incident, and leads to the list', async ([address, title]) => {
    await open(`incidents/${address}`);
    await textOf(page.locator('.empty h2')).toBe(title);
    await page
      .locator('.empty')
      .getByRole('link', { name: /incidents/ })
      .click();
    await textOf(page.locator('h1')).toBe('Incidents');
  });

  it('acknowledges every alert of a storm, and no alert of another incident', async () => {
    const storm = Array.from({ length: 600 }, (_, host) => alertOf('Storm', host));
    const [first = {}, other] = [storm[0], alertOf('Other', 1)];
    await push([...storm, other]);
    // The page takes its alerts from the history, which at first may have only the linked alert.
    const document = () => get<IncidentDocument>(`history/incidents/${addressOf(first)}`);
    await expect.poll(document).toMatchObject({ alertCount: storm.length });
    await open(`incidents/${addressOf(first)}`);
    await standing().toMatch(/^Paging you for 600 alerts/);

    await button('Acknowledge').click();

    await standing().toMatch(/^You have all 600 alerts\. The acknowledgement ends in [\dhm ]+\.$/);
    expect(await ackedBy(other)).toBeUndefined();
    await resolve(storm.slice(0, 10));
    await standing().toMatch(
      /^You have 590 alerts\. The acknowledgement ends in [\dhm ]+\. 590 of 600 alerts still fire: .* 587 more\.$/,
    );
    await resolve(storm);
  });

  it('does not ask the history again about an old incident, nor act on a later firing', async () => {
    const labels = alertOf('Old', 1);
    await push([labels]);
    const address = addressOf(labels);
    await resolve([labels]);
    const ended = await get<IncidentDocument>(`history/incidents/${address}`);
    expect(ended.ending).toBe('resolved');
    await push([labels]);
    const { page: later } = await openPage(browser, 'about:blank');
    await later.clock.install({ time: Date.now() + 365 * 86_400_000 });
    let requests = 0;
    await later.route(DOCUMENT, (route) => (requests++, route.fulfill({ json: ended })));

    await later.goto(`${node.url}/#/incidents/${address}`);
    await textOf(later.locator('.standing')).toMatch(/^Resolved after/);
    // Until the document has arrived, the page follows the later firing. On a busy machine it may ask twice meanwhile.
    const requestsAtFirst = requests;
    await post('tocsin/v1/acks', { alerts: [fingerprintOf(labels)], author: 'ben' });
    await later.clock.runFor(60_000);

    await textOf(later.locator('.standing')).toMatch(/^Resolved after/);
    expect(requests).toBe(requestsAtFirst);
    await later.close();
  });

  it('shows a reader no button that would refuse', async () => {
    const labels = alertOf('Watched', 1);
    await push([labels]);
    await post('tocsin/v1/alerts/notes', {
      alerts: [fingerprintOf(labels)],
      author: 'ben',
      text: 'Hm',
    });
    const { page: readers } = await openPage(browser, 'about:blank');
    const access = { ...(await get<object>('access')), scopes: ['read'] };
    await readers.route('**/v1/access', (route) => route.fulfill({ json: access }));

    await readers.goto(`${node.url}/#/incidents/${addressOf(labels)}`);

    await textOf(readers.getByRole('region', { name: 'Notes' })).toContain('Hm');
    await expect
      .poll(() => readers.locator('main button:visible').allInnerTexts())
      .toEqual(['Copy link', 'Copy as Markdown']);
    await readers.close();
  });

  it('leads from a past instant to the present', async () => {
    const labels = alertOf('Travelled', 1);
    await push([labels]);
    await page.goto(`${node.url}/?at=${new Date().toISOString()}#/incidents/${addressOf(labels)}`);
    await page.getByRole('link', { name: 'Open the incident in the present' }).click();
    await textOf(page.locator('h1')).toContain('Travelled on web-1');
  });

  it('is reached from an event, and from the page of an alert that has ended', async () => {
    const labels = alertOf('Brief', 1);
    await push([labels]);
    await resolve([labels]);
    for (const [from, link] of [
      ['incidents?show=events&kind=alerts&filter=Brief', 'Incident'],
      [`alerts/${fingerprintOf(labels)}`, 'Open the incident'],
    ] as const) {
      await open(from);
      await page.getByRole('link', { name: link, exact: true }).click();
      await textOf(page.locator('h1')).toContain('Brief on web-1');
    }
  });
});
