/** Every view during one night, and then the view of alerts: with the keyboard, through links, and with hostile labels. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { longIt } from '../../support/long.ts';
import { thorough } from '../../support/thorough.ts';
import { CHROMIUM, hashOf, openBrowser, openPage, show, visit, WIDE } from './browser.ts';
import { expectMessage, expectUsable } from './expectations.ts';
import { startNight, type Night } from './night.ts';
import { chooseAction } from './team.ts';
import { testEveryView } from './views.ts';

const HOSTILE = '<img src=x onerror="document.title=\'taken\'">';

describe.skipIf(CHROMIUM === '')('alerts in a browser', () => {
  let night: Night;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];
  beforeAll(async () => {
    browser = await openBrowser();
    // A long name must not make the header wider than a phone.
    const flags = ['--http-prefix', '/ops', '--name', 'tocsin-1.eu-central-1.compute.example.com'];
    night = await startNight(path.resolve(import.meta.dirname, '../../..'), flags);
    ({ page, complaints } = await openPage(browser, `${night.url}/`));
  });
  afterAll(async () => {
    await browser.close();
    await night.close();
  });

  const rows = (): Promise<readonly string[]> =>
    page.locator('.alert-table tbody button.open .name').allInnerTexts();
  const open = async (hash: string): Promise<void> => {
    await visit(page, `${night.url}/${hash}`);
    await page.getByRole('heading', { level: 1 }).waitFor();
  };

  describe('every view', () => {
    testEveryView(() => ({ page, url: night.url }));
    it('has made no error', () => expect(complaints).toEqual([]));
  });

  it('shows the most urgent alerts first', async () => {
    await open('#/alerts');
    const names = await rows();
    expect(names.slice(0, 5)).toContain('DatabaseDown');
    // Silenced and inhibited ones come last, and say what they are.
    expect(names.slice(-6).toSorted()).toEqual([
      ...Array.from({ length: 4 }, () => 'PodRestarts'),
      ...Array.from({ length: 2 }, () => 'ReplicationLagHigh'),
    ]);
    expect(await page.getByRole('heading', { level: 1 }).innerText()).toBe('10 active alerts');
  });

  it('explains by keys alone why somebody was notified', async () => {
    await open('#/alerts');
    await page.keyboard.press('/');
    await page.keyboard.type('orders-db-0');
    await expect.poll(rows).toEqual(['DatabaseDown']);
    await page.keyboard.press('Escape');
    await page.keyboard.press('Escape');
    await page.keyboard.press('j');
    await page.keyboard.press('o');
    const why = page.getByRole('region', { name: 'Timeline' });
    await why.getByText('database-pager was notified').waitFor();
    expect(await why.innerText()).toMatch(/^What happened/);
    expect(await why.innerText()).not.toMatch(/#\d+/);
    await page.keyboard.press('?');
    await page.getByRole('dialog').getByText('Show or hide the details').waitFor();
    await page.keyboard.press('Escape');
  });

  it('takes a key and a text in the frame in which their view appears', async () => {
    await open('#/silences');
    const field = await page.evaluate(`new Promise((resolve) => {
      new MutationObserver((_, observer) => {
        const field = document.querySelector('.chronicle .search input');
        if (field === null) return;
        observer.disconnect();
        dispatchEvent(new KeyboardEvent('keydown', { key: '/' }));
        field.value = 'Early';
        field.dispatchEvent(new Event('input'));
        const report = () => resolve([field === document.activeElement, field.value]);
        requestAnimationFrame(() => setTimeout(report));
      }).observe(document, { childList: true, subtree: true });
      location.hash = '#/incidents?show=events';
    })`);
    expect(field).toEqual([true, 'Early']);
  });

  it('heads an inhibited alert by its inhibitor, with a link', async () => {
    await open('#/alerts');
    await page.locator('button.open', { hasText: 'ReplicationLagHigh' }).first().click();
    const heading = page.getByRole('region', { name: 'Timeline' }).getByRole('heading');
    await expect.poll(() => heading.innerText()).toBe('Inhibited by DatabaseDown');
    await expectUsable(page);
    await heading.getByRole('link', { name: 'DatabaseDown' }).click();
    await expect.poll(() => heading.innerText()).toBe('What happened');
  });

  it('asks before it expires a silence', async () => {
    await open('#/silences');
    const row = page.getByRole('listitem').filter({ hasText: 'staging wakes nobody' });
    const answer = async (name: string): Promise<void> => {
      await row.getByRole('button', { name: 'Expire', exact: true }).click();
      await page.getByRole('dialog').waitFor();
      await expectUsable(page);
      await page.getByRole('dialog').getByRole('button', { name }).click();
    };
    await answer('Cancel');
    await answer('Expire it');
    await row.waitFor({ state: 'detached' });
  });

  it('filters as typed, keeps the filter in the address, and completes it', async () => {
    await open('#/alerts');
    const field = page.getByRole('combobox', { name: 'Filter' });
    await field.fill('sever');
    await page.getByRole('option', { name: 'severity=', exact: true }).click();
    await page.getByRole('option', { name: 'severity="info"' }).click();
    await expect.poll(rows).toHaveLength(3);
    await page.reload();
    await expect.poll(rows).toHaveLength(3);
    await field.fill('cluster=~"us-.*"');
    await field.press('Enter');
    await expect.poll(rows).toEqual(['BackupOld']);
    await field.fill('cluster=~"("');
    await field.press('Enter');
    await page.getByText(/bad matcher|error parsing regexp|missing/i).waitFor();
    // The list of pending alerts may be refused first, which marks nothing.
    const marked = () => page.locator('.filter-bar .wrong').allInnerTexts();
    await expect.poll(marked).toEqual(['cluster=~\n(']);
  });

  it.each(['', '&at=now'])('marks the refused filter in any wording (%s)', async (at) => {
    await page.route(/api\/v2\/alerts.*filter=/, async (route) => {
      const response = await route.fetch({ url: route.request().url() + at });
      if (response.ok()) return route.fulfill({ response });
      const answer = { ...(await response.json()), detail: 'only host=~"a" is fine' };
      return route.fulfill({ response, body: JSON.stringify(answer) });
    });
    onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }));
    await open('#/alerts');
    const field = page.getByRole('combobox', { name: 'Filter' });
    await field.fill('host=~"a" cluster=~"("');
    await field.press('Enter');
    await page.getByText('Only host=~"a" is fine.').waitFor();
    expect(await page.locator('.filter-bar .wrong').allInnerTexts()).toEqual(['cluster=~\n(']);
  });

  it('filters by state and receiver, and shows the place that is wrong', async () => {
    await open('#/alerts');
    const field = page.getByRole('combobox', { name: 'Filter' });
    await field.fill('@receiver=~"payments-.*|night-.*", @state!="active"');
    await field.press('Enter');
    await page.getByText('No alert matches').waitFor();
    await open('#/alerts?filter={@state=~"silenced|inhibited",@receiver!~"data.*"}');
    await expect.poll(rows).toEqual(Array.from({ length: 4 }, () => 'PodRestarts'));
    await field.fill('severity="info" cluster="eu-1');
    await field.press('Enter');
    await page.getByText('The quote that ends the value is missing before "eu-1').waitFor();
    // Typing continues there.
    await field.press('Delete');
    expect(await field.inputValue()).toBe('severity="info" cluster=');
  });

  it('opens the links that messages and dashboards of Alertmanager have', async () => {
    await open('#/alerts?silenced=false&inhibited=false&active=true&receiver=payments-pager');
    await expect.poll(rows).toHaveLength(5);
    await open('#/alerts?filter=%7Balertname%3D%22QueueGrows%22%7D');
    await expect.poll(rows).toEqual(['QueueGrows']);
    await open('#/status');
    await page.getByRole('heading', { name: 'Cluster' }).waitFor();
  });

  it('does not say that all is quiet when a filter of the server matches nothing', async () => {
    await open(`#/alerts?filter=${encodeURIComponent('{alertname=~"None.*"}')}`);
    expect(await page.getByText(/No alert matches|All quiet/).innerText()).toBe('No alert matches');
    await page.getByRole('combobox', { name: 'Filter' }).fill('nothing');
    await page.getByRole('button', { name: 'Show all' }).click();
    await page.getByRole('button', { name: 'DatabaseDown' }).waitFor();
    expect(await page.getByRole('combobox', { name: 'Filter' }).inputValue()).toBe('');
  });

  it('does not show the reasons of one alert for the next one that is opened', async () => {
    await open('#/alerts');
    await page.getByRole('button', { name: 'DatabaseDown' }).click();
    const why = page.getByRole('region', { name: 'Timeline' });
    await why.getByText('database-pager').waitFor();
    let answer = (): void => undefined;
    const held = new Promise<void>((resolve) => {
      answer = resolve;
    });
    await page.route(/explain\?/, (route) => held.then(() => route.continue()));
    await page.locator('button.open[aria-expanded=false]').first().click();
    const shown = await why.innerText();
    answer();
    await page.unrouteAll({ behavior: 'wait' });
    expect(shown).not.toMatch(/database-pager/i);
  });

  it.for([
    ['not-firing', 'Nothing to acknowledge: it has ended.'],
    ['unknown-route', 'Any sentence.'],
  ])('answers a 404 with the code %s to an acknowledgement with "%s"', async ([code, message]) => {
    const { page: own } = await openPage(browser, `${night.url}/`);
    await own.route('**/v1/acks', (route) =>
      route.request().method() === 'POST'
        ? route.fulfill({
            status: 404,
            json: { detail: 'any sentence', code },
            contentType: 'application/problem+json',
          })
        : route.continue(),
    );
    await own.evaluate(`localStorage.setItem('tocsin.author', 'ann')`);
    await own.reload();

    await own.getByRole('button', { name: 'Ack: acknowledge this alert' }).first().click();

    await expectMessage(own, message);
    await own.context().close();
  });

  it.for([
    ['application/json', { detail: 'Not authenticated' }],
    ['application/problem+json', { title: 'Unauthorized', detail: 'Not authenticated' }],
  ])('takes a 401 in %s for the error of a proxy', async ([contentType, json]) => {
    const { page: own } = await openPage(browser, `${night.url}/#/alerts`);
    await own.getByRole('button', { name: 'DatabaseDown' }).waitFor();
    await own.route('**/tocsin/v1/**', (route) =>
      route.fulfill({ status: 401, contentType, json }),
    );

    await own.getByRole('link', { name: 'Silences' }).first().click();

    await own.getByRole('button', { name: 'Reload and sign in' }).waitFor();
    await own.context().close();
  });

  longIt('says that the alert of an old link has ended', async () => {
    await open('#/alerts/0123456789abcdef');
    await page.getByText('The alert of this link does not fire.').waitFor();
    await page.getByText('Nothing is recorded about it.').waitFor();
    await expect.poll(rows).toContain('DatabaseDown');
  });

  longIt('says that the journal may have left out a pending breach', async () => {
    await page.route(/explain\?/, async (route) => {
      const stories = (await (await route.fetch()).json()) as object;
      await route.fulfill({ json: { ...stories, breachesLeftOut: 95 } });
    });
    await open('#/alerts/fedcba9876543210');
    await page.getByText('A pending breach may be left out until its alert fires.').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
    expect(await page.getByRole('region', { name: 'Timeline' }).innerText()).not.toContain(
      'never fired',
    );
  });

  longIt('History has a plain note about the breaches that the journal has left out', async () => {
    const end = { what: 'end', index: 1, unknown: [], more: false, breachesLeftOut: 95 };
    const answer = { contentType: 'application/x-ndjson', body: `${JSON.stringify(end)}\n` };
    await page.route(/history\/timeline\?/, (route) => route.fulfill(answer));
    await open('#/incidents?show=events');
    const note = await page.getByText('has left out about 95 breaches').innerText();
    await page.unrouteAll({ behavior: 'wait' });
    expect(note).toMatch(/^To save space/);
  });

  it('shows what changes without a reload, and text from outside as text', async () => {
    await open('#/alerts?q=hostile');
    await page.getByText('No alert matches').waitFor();
    const annotations = { summary: HOSTILE, link: 'javascript:alert(1)', log: 'y'.repeat(10_000) };
    const labels = {
      // In the long run, nearly as many labels as an alert may have.
      ...Object.fromEntries(
        Array.from({ length: thorough(240, 10) }, (_, n) => [`label_${n}`, `🔥 ${n}`]),
      ),
      alertname: 'Hostile',
      value: HOSTILE,
      long: 'x'.repeat(4_000),
      rtl: '\u202Egnp',
    };
    const posted = await fetch(`${night.url}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify([{ labels, annotations }]),
    });
    expect(posted.status).toBe(200);
    await page.getByRole('button', { name: 'Hostile', exact: true }).click();
    await page.getByText('javascript:alert(1)').waitFor();
    expect(await page.locator('a[href^="javascript"]').count()).toBe(0);
    expect(await page.locator('main img').count()).toBe(0);
    expect(await page.title()).not.toBe('taken');
  });

  longIt('shows the readings of an alert in the past, up to that time', async () => {
    await page.goto(`${night.url}/?at=${new Date().toISOString()}#/alerts/2ce10c860f6ccedb`);
    await page.getByText(/^then [\d.,]+, from/).waitFor();
    await page.locator('.readings svg.graph').waitFor();
    await page.getByRole('link', { name: 'Back to now' }).click();
    await page.getByText(/^latest [\d.,]+, from/).waitFor();
  });

  longIt('says since when the past is known', async () => {
    await page.goto(`${night.url}/?at=2020-01-01T00:00:00Z#/alerts`);
    await page.getByRole('link', { name: 'Earliest that is known' }).click();
    await page.getByText('This is the past').waitFor();
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.getByRole('link', { name: 'Back to now' }).click();
    await page.getByRole('button', { name: 'DatabaseDown' }).waitFor();
    expect(await page.getByText('This is the past').count()).toBe(0);
  });

  it('silences exactly one alert in two taps on a phone, and takes it back', async () => {
    const labels = { alertname: 'Tap', note: '<b>"a\\b"</b>' };
    const data = [{ labels }, { labels: { ...labels, disk: 'wider' } }];
    await page.request.post(`${night.url}/api/v2/alerts`, { data, failOnStatusCode: true });
    const silenced = async (): Promise<unknown> => {
      const answer = await page.request.get(
        `${night.url}/api/v2/alerts?filter=alertname=Tap&active=false`,
      );
      return answer.json();
    };
    await show(page, { width: 360, colorScheme: 'dark' });
    await open('#/alerts?filter={alertname="Tap",disk=""}');
    await chooseAction(page.locator('tbody tr', { hasText: 'Tap' }), 'Silence');
    await page.getByRole('dialog').getByText(labels.note).waitFor();
    await expectUsable(page);
    await page.getByRole('button', { name: '2h' }).click();
    await expectMessage(page, 'Tap on note=<b>"a\\b"</b> is silenced for 2h.');
    expect(await silenced()).toEqual([expect.objectContaining({ labels })]);
    await page.getByRole('button', { name: 'Undo' }).click();
    await expect.poll(silenced).toEqual([]);

    await chooseAction(page.locator('tbody tr', { hasText: 'Tap' }), 'Silence');
    await page.getByRole('link', { name: 'Full form' }).click();
    const edit = page.getByRole('button', { name: 'Edit the conditions' });
    await edit.waitFor();
    expect(await page.getByLabel('Value 2').isVisible()).toBe(false);
    await edit.click();
    await page.getByLabel('Value 2').waitFor();
  });

  longIt('folds the repeats of the history, and links to their instants', async () => {
    for (const isOver of [false, true, false, true, false]) {
      const times = isOver
        ? { startsAt: '2020-01-01T00:00:00Z', endsAt: '2020-01-01T00:00:01Z' }
        : {};
      const data = [{ labels: { alertname: 'Flap' }, ...times }];
      await page.request.post(`${night.url}/api/v2/alerts`, { data, failOnStatusCode: true });
    }
    const newest = 'history/timeline?alert=Flap&what=firing,resolved&newest=true&limit=2';
    const lines = await (await page.request.get(`${night.url}/tocsin/v1/${newest}`)).text();
    expect(
      lines
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as unknown),
    ).toMatchObject([{ what: 'firing' }, { what: 'resolved' }, { what: 'end', more: true }]);

    await show(page, { width: 360, colorScheme: 'light' });
    await open('#/incidents?show=events&kind=alerts');
    await page.getByLabel('Alert name or matchers').fill('Flap');
    await page.keyboard.press('Enter');
    await expect.poll(() => page.locator('.entries > li').count()).toBe(1);
    await page.getByText('fired 3 times, resolved 2 times').click();
    expect(await hashOf(page)).toBe('#/incidents?show=events&kind=alerts&filter=Flap');
    await page.locator('details li').nth(4).waitFor();
    await expectUsable(page);
    await page.locator('details li a').last().click();
    await page.getByText('This is the past').waitFor();
    await page.getByRole('button', { name: 'Flap', exact: true }).waitFor();
    const views = page.getByRole('navigation', { name: 'Views' });
    await views.getByRole('button', { name: 'More' }).click();
    await page.getByRole('link', { name: 'Incidents' }).click();
    await page.getByRole('link', { name: 'Events' }).click();
    await page.getByRole('list', { name: 'Events' }).getByText('Flap').first().waitFor();
    expect(await page.getByText('fired 3 times').count()).toBe(0);
  });

  it('scrolls to the alert of a link, however long the list is', async () => {
    await show(page, WIDE);
    const alerts = Array.from({ length: 100 }, (_, n) => ({ labels: { alertname: `Zone${n}` } }));
    const headers = { 'Content-Type': 'application/json' };
    await fetch(`${night.url}/api/v2/alerts`, {
      method: 'POST',
      headers,
      body: JSON.stringify(alerts),
    });
    const found = await fetch(`${night.url}/api/v2/alerts?filter=alertname=Zone80`);
    const [alert] = (await found.json()) as { fingerprint: string }[];
    await page.goto('about:blank');
    await open(`#/alerts/${alert?.fingerprint}?sort=name`);
    await page.getByRole('heading', { name: /active alerts/ }).waitFor();
    await page.getByRole('region', { name: 'Timeline' }).waitFor();
  });

  it.each(thorough([360, 1280], [360]))(
    'shows the last alert at the end of that list, on %i pixels',
    async (width) => {
      await page.setViewportSize({ width, height: 800 });
      await page.goto('about:blank');
      await open('#/alerts?sort=name');
      await page.getByRole('heading', { name: /active alerts/ }).waitFor();
      expect(await rows()).not.toContain('Zone99');
      await page.evaluate('scrollTo(0, document.documentElement.scrollHeight)');
      await page.getByRole('button', { name: 'Zone99' }).waitFor();
    },
  );

  it('made no error in all of this', () => {
    // The browser reports the answers to the filter that is wrong, and to the time before the log.
    expect(complaints.filter((text) => !/status of (400|410)/.test(text))).toEqual([]);
  });
});
