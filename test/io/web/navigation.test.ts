/** The tabs of On call and Notifications, the page of a person, renames and the palette, in a browser in front of a real node. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CHROMIUM, hashOf, openBrowser, openPage, visit } from './browser.ts';
import { expectMessage, expectUsable, expectUsableOnScreens, textOf } from './expectations.ts';
import { startNode, type Night } from './night.ts';
import { controlsOf, startChannel, type Channel } from './team.ts';

const configuration = (url: string): string => `
people:
  - {name: ana, webhook_configs: [{url: '${url}/hunter2'}, {url: '${url}/call', after: 30m}]}
  - {name: ben, webhook_configs: [{url: '${url}/ben'}]}
schedules:
  - {name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}
  - {name: people, rotations: [{people: [ben], start: 2020-01-06T09:00, shift: 1w}]}
escalations:
  - {name: ops, steps: [{notify: [primary], wait: 10m}, {notify: [ben, chat], wait: 1h}]}
  - {name: unused, steps: [{notify: [ben]}]}
route:
  receiver: chat
  group_wait: 0s
  routes: [{matchers: ['team="db"'], routes: [{matchers: ['severity="critical"'], escalation: ops}]}]
receivers: [{name: chat, webhook_configs: [{url: '${url}/chat'}]}]
time_intervals: [{name: weekend, time_intervals: [{weekdays: [saturday, sunday]}]}]
heartbeats: [{name: backup, interval: 1d, grace: 1h, routes: [{escalation: ops}]}]
`;

describe.skipIf(CHROMIUM === '')('the navigation, in a browser', () => {
  let channel: Channel;
  let node: Night;
  let browser: Browser;
  let page: Page;

  const open = (hash: string) => visit(page, `${node.url}/#/${hash}`);
  const send = async (method: string, to: string, body: object): Promise<void> => {
    const answer = await fetch(`${node.url}/${to}`, { method, body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(await answer.text());
  };
  const section = (name: string) =>
    page.locator('section', { has: page.getByRole('heading', { name }) });

  beforeAll(async () => {
    channel = await startChannel();
    [browser, node] = await Promise.all([
      openBrowser(),
      startNode(path.resolve(import.meta.dirname, '../../..'), {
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

  it.for([
    ['on-call?show=people', 'On call', 'People'],
    ['on-call?show=people&q=ana&open=ana', 'On call', 'ana'],
    ['on-call?show=schedules', 'On call', 'Schedules'],
    ['on-call?show=escalations', 'On call', 'Policies'],
    ['on-call?edit=schedules&name=primary', 'On call', 'primary'],
    ['on-call?edit=people', 'On call', 'New person'],
    ['notifications?show=receivers', 'Notifications', 'Receivers'],
    ['notifications?show=time_intervals', 'Notifications', 'Time intervals'],
    ['notifications?edit=receivers', 'Notifications', 'New receiver'],
    ['checks?show=heartbeats', 'Checks', 'Heartbeats'],
    ['notifications?show=delivered', 'Notifications', 'Notifications'],
    ['routing', 'Notifications', 'Routing'],
  ])('opens the link #/%s under %s', async ([hash = '', view, heading]) => {
    await open(hash);
    await textOf(page.locator('.tabs [aria-current]')).toContain(view);
    await textOf(page.locator('h1')).toBe(heading);
  });

  it('shows the calendar of a schedule that has the name of a tab', async () => {
    await open('on-call/people');
    await textOf(page.locator('.kinds [aria-current]')).toBe('Now');
    await textOf(page.locator('section:has(.calendar) h2')).toBe('people');
  });

  it('says what a policy does, and which alerts lead to it', async () => {
    await open('on-call?show=escalations');
    const rows = page.locator('.watched > li');
    await textOf(rows.first()).toContain(
      'At once, it notifies whoever is on call in primary (now ana). 10 minutes later, it notifies ben and the receiver chat.',
    );
    await textOf(rows.first()).toContain(
      'It gets the alerts of the route team="db", severity="critical" and the heartbeat backup.',
    );
    await textOf(rows.last()).toContain('No alert leads to this policy');
    await expectUsableOnScreens(page);
  });

  it('shows the channels, shifts, pages and acknowledgements of a person, and pages them', async () => {
    const { button, field, link } = controlsOf(page);
    const labels = { alertname: 'DatabaseDown', team: 'db', severity: 'critical' };
    await send('POST', 'api/v2/alerts', [{ labels }, { labels: { alertname: 'Other' } }]);
    await open('on-call');
    await link('ana').first().click();
    await textOf(section('Channels')).toMatch(
      /Webhook 1 notification delivered in 24 h Webhook after 30 minutes not used in 24 h/,
    );
    await textOf(section('Next shifts')).toContain('primary on call now');
    await textOf(section('Recent pages')).toMatch(
      /^Recent pages DatabaseDown delivered [^A-Z]*Webhook [^A-Z]*$/,
    );
    await send('POST', 'tocsin/v1/acks', { filter: '{team="db"}', author: 'ana', comment: 'mine' });
    await send('POST', 'tocsin/v1/acks', { filter: '{alertname="Other"}', author: 'ben' });
    await textOf(section('Acknowledged alerts')).toMatch(
      /^Acknowledged alerts DatabaseDown acknowledged .* mine$/,
    );
    expect(await page.content()).not.toMatch(/hunter2|webhook_configs/);
    await expectUsableOnScreens(page);

    await button('Page').click();
    await field('Message').fill('please call');
    await button('Page now').click();
    await field('Your name').fill('ben');
    await button('Continue').click();
    await textOf(section('Recent pages')).toContain('please call');
  });

  it('lists the pages of a person from the journal, also when the recent pages leave them out', async () => {
    const ask = (query: string) => fetch(`${node.url}/tocsin/v1/history/pages?${query}`);
    const database = {
      person: 'ana',
      result: 'delivered',
      policy: 'ops',
      alerts: [{ labels: { alertname: 'DatabaseDown' } }],
    };
    await expect
      .poll(async () => (await ask('person=ana')).json())
      .toMatchObject({ pages: [{ person: 'ana' }, database], more: false, unknown: [] });
    expect(await (await ask('person=ana&limit=1')).json()).toMatchObject({
      pages: [{}],
      more: true,
    });
    expect(await (await ask('person=ben')).json()).toMatchObject({ pages: [] });
    expect((await ask('limit=0')).status).toBe(400);
    await textOf(section('Earlier pages')).toContain('No earlier page');

    // A day later, the state has dropped these notifications.
    await page.route('**/v1/notifications?*', (route) => route.fulfill({ json: [] }));
    await page.reload();
    await textOf(section('Earlier pages')).toMatch(/please call.* DatabaseDown delivered/);
    await page.unrouteAll({ behavior: 'wait' });
  });

  it('stops repeating a failed query of the history, until the user asks again', async () => {
    const { page: own } = await openPage(browser, `${node.url}/`);
    await own.clock.install();
    let attempts = 0;
    await own.route('**/history/explain?*', (route) => {
      attempts++;
      return route.fulfill({ status: 503, json: '"busy"' });
    });
    await own.goto(`${node.url}/#/alerts/0123456789abcdef`);
    const retry = own.locator('.gone').getByRole('button', { name: 'Try again' });
    await retry.waitFor();
    for (let i = 0; i < 8; i++) {
      await own.clock.runFor(3_000);
      await own.evaluate("fetch('tocsin/v1/status').then(() => null)");
    }
    // The event stream may have connected meanwhile, which allows one more attempt.
    expect(attempts).toBeLessThanOrEqual(4);
    await own.unrouteAll({ behavior: 'wait' });
    await retry.click();
    await own.getByText('Nothing is recorded about it.').waitFor();
    await own.close();
  });

  it('renames a person together with another edit, and keeps the secret and the references', async () => {
    const { button, field } = controlsOf(page);
    const stored = async (item: string): Promise<unknown> =>
      (await fetch(`${node.url}/tocsin/v1/definitions/${item}`)).json();
    const webhook_configs = [{ url: `${channel.url}/cem` }];
    await send('PUT', 'tocsin/v1/definitions/people/cem', { webhook_configs });
    await send('PUT', 'tocsin/v1/definitions/escalations/own', { steps: [{ notify: ['cem'] }] });
    await open('on-call?edit=people&name=cem');
    await field('E-mail address for signing in').fill('cem@example.com');
    // A person and a schedule cannot share a name, which only the rename itself finds out.
    for (const [taken, email] of [
      ['ben', undefined],
      ['primary', 'cem@example.com'],
    ] as const) {
      await field('Name').fill(taken);
      await button('Save').click();
      await textOf(page.locator('.faults').first()).toContain('exists');
      expect(await stored('people/cem')).toMatchObject({ definition: email ? { email } : {} });
    }
    await field('Name').fill('cem.k');
    await field('E-mail address for signing in').fill('k@example.com');
    await page.getByText('Saving renames cem to cem.k').waitFor();
    await button('Save').click();
    await textOf(page.locator('h1')).toBe('cem.k');
    expect([await stored('people/cem.k'), await stored('escalations/own')]).toMatchObject([
      { definition: { email: 'k@example.com' } },
      { definition: { steps: [{ notify: ['cem.k'] }] } },
    ]);
    await button('Send a test').click();
    await expect.poll(() => channel.ledger).toContain('/cem firing TocsinTest');
  });

  it('warns that a rename changes the ping URL of a heartbeat', async () => {
    const { button, field } = controlsOf(page);
    await send('PUT', 'tocsin/v1/heartbeats/job', { interval: '1h', grace: '1m' });
    await open('checks?edit=heartbeats&name=job');
    await field('Name').fill('export');
    await page.getByText('Its ping URL changes').waitFor();
    await button('Save').click();
    await page.getByRole('dialog').getByText('its URL changes to /ping/export').waitFor();
    await button('Save anyway').click();
    await expectMessage(page, 'The heartbeat job is saved as export.');
    expect((await fetch(`${node.url}/ping/export`)).status).toBe(200);
  });

  it.each([
    [
      'teams',
      'on-call',
      { people: [] },
      'Its tokens follow too, except the tokens in the web configuration file',
    ],
    [
      'intakes',
      'checks',
      { key: 'the-key-of-the-tool-0123456789' },
      'give that heartbeat the new name too',
    ],
  ])(
    'says what does not follow the rename of one of the %s',
    async (kind, view, definition, text) => {
      await send('PUT', `tocsin/v1/definitions/${kind}/old`, definition);
      await open(`${view}?edit=${kind}&name=old`);
      await controlsOf(page).field('Name').fill('new');
      await textOf(page.locator('.notice', { hasText: 'Saving renames' })).toContain(text);
      await controlsOf(page).field('Name').fill('old');
      await send('DELETE', `tocsin/v1/definitions/${kind}/old`);
    },
  );

  it('says where a definition of the file is edited, and makes an editable copy', async () => {
    const { button, link } = controlsOf(page);
    await open('on-call?edit=escalations&name=ops');
    await textOf(page.locator('.notice').first()).toContain(
      'edit ops under escalations: in the file',
    );
    await link('Make an editable copy').click();
    await button('Save').click();
    await textOf(page.locator('.watched > [aria-current]')).toMatch(
      /^ops-copy At once, it notifies whoever is on call in primary/,
    );
  });

  it('words a subscription, and names it at its policy', async () => {
    const subscription = {
      matchers: ['env="prod"', 'a!="b"'],
      escalation: 'unused',
      receiver: 'chat',
    };
    await send('PUT', 'tocsin/v1/definitions/subscriptions/production', subscription);
    await open('on-call?show=subscriptions');
    await textOf(page.locator('.watched > li')).toContain(
      'Alerts with env="prod" and a!="b" go to the policy unused and to the receiver chat.',
    );
    await controlsOf(page).link('unused').click();
    const policy = page.locator('.watched > [aria-current]');
    await textOf(policy).toContain('It gets the alerts of the subscription production.');
    await policy.getByRole('link', { name: 'Send alerts to this policy' }).click();
    expect(await hashOf(page)).toBe('#/on-call?edit=subscriptions&escalation=unused');
  });

  it.for([
    ['polic', '#/on-call?show=escalations'],
    ['BEN', '#/on-call?show=people&open=ben'],
    ['new person', '#/on-call?edit=people'],
    ['edit weekend', '#/notifications?edit=time_intervals&name=weekend'],
    ['escalation policy', '#/on-call?show=escalations'],
    ['rotation', '#/on-call?show=schedules'],
    ['maintenance window', '#/silences'],
    ['swap shift', '#/on-call?override=swap'],
    ['history', '#/incidents?show=events'],
    ['review', '#/incidents?show=review'],
    ['page primary', '#/on-call?to=primary'],
  ])('goes from the palette by "%s" to %s', async ([text = '', hash]) => {
    await open('cluster');
    await page.keyboard.press('Control+k');
    await page.keyboard.type(text);
    await page.getByText(/ found$/).waitFor();
    await page.keyboard.press('Enter');
    await expect.poll(() => hashOf(page)).toBe(hash);
  });

  it('finds an alert and a silence by their text, and acknowledges only when asked to', async () => {
    const summary = '<img src=x> (burns';
    const alert = { labels: { alertname: 'Fire', room: '<b>9</b>' }, annotations: { summary } };
    await send('POST', 'api/v2/alerts', [alert]);
    await send('POST', 'api/v2/silences', {
      matchers: [{ name: 'room', value: '8', isRegex: false }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 3_600_000).toISOString(),
      createdBy: 'ben',
      comment: summary,
    });
    await open('cluster');
    await page.getByRole('button', { name: 'Search Ctrl+K' }).click();
    const field = page.getByRole('combobox', { name: 'Go to anything' });
    await field.fill('(burns');
    await expect
      .poll(() => page.getByRole('listbox').getByRole('option').allTextContents())
      .toEqual([
        `${summary} active · room=8 · by ben`,
        `Fire ${summary} · room=<b>9</b>`,
        'Search the alerts for “(burns” ',
        'Search the manual for “(burns” ',
      ]);
    await field.press('ArrowUp');
    await textOf(page.getByRole('option', { selected: true })).toContain('the manual');
    await expectUsable(page, true);
    await field.fill('ack fire');
    await field.press('Enter');
    await expectMessage(page, 'Acknowledged Fire on room=<b>9</b> as ben.');
    await page.getByRole('button', { name: 'Search Ctrl+K' }).click();
    await field.fill('ack fire');
    await textOf(page.getByRole('option', { selected: true })).toContain('Already acknowledged');
    await field.press('Escape');
  });

  it('overrides the schedule that a policy pages first, unless the user has another', async () => {
    const rotations = [{ people: ['ana'], start: '2020-01-06T09:00', shift: '1w' }];
    await send('PUT', 'tocsin/v1/definitions/schedules/a-backup', { rotations });
    for (const [user, schedule] of [
      ['nina', 'primary'],
      ['ben', 'people'],
    ]) {
      await page.evaluate(`localStorage.setItem('tocsin.author', '${user}')`);
      await open('cluster');
      await page.reload();
      await page.getByRole('button', { name: 'Search Ctrl+K' }).click();
      await page.keyboard.type('override');
      await page.getByRole('option', { name: 'Override a shift' }).click();
      await textOf(page.getByRole('dialog')).toContain(`Override in ${schedule}`);
      await page.keyboard.press('Escape');
    }
  });

  it('says before a deletion who uses a person, and what ends with a subscription', async () => {
    const { button } = controlsOf(page);
    const define = (item: string, body: object) =>
      send('PUT', `tocsin/v1/definitions/${item}`, body);
    await define('people/lea', { webhook_configs: [{ url: `${channel.url}/lea` }] });
    await define('escalations/last', { steps: [{ notify: ['lea'] }] });
    await define('subscriptions/fire', { matchers: ['alertname="Fire"'], escalation: 'last' });
    const endsAt = new Date(Date.now() + 3_600_000).toISOString();
    await send('POST', 'tocsin/v1/schedules/people/overrides', {
      person: 'lea',
      endsAt,
      author: 'ben',
    });
    const users = /the policy last an override in the schedule people/;
    await open('on-call?show=people&open=lea');
    await textOf(section('Used by')).toMatch(users);
    await open('on-call?edit=people&name=lea');
    await button('Delete').click();
    const dialog = page.getByRole('dialog');
    await textOf(dialog).toMatch(users);
    expect(await dialog.getByRole('button', { name: 'Delete' }).count()).toBe(0);
    await dialog.getByRole('link', { name: 'last' }).click();
    await button('Delete').click();
    await dialog.getByRole('link', { name: 'fire' }).click();
    await button('Delete').click();
    const loss = '1 firing alert will no longer escalate by the policy "last": Fire';
    await textOf(dialog).toContain(loss);
    await dialog.getByRole('button', { name: 'Delete' }).click();
    await expectMessage(page, 'The subscription fire is deleted.');
  });

  it('follows a rename of the user in this browser, and asks again after a rename elsewhere', async () => {
    const { button, field } = controlsOf(page);
    const remembered = () => page.evaluate(`localStorage.getItem('tocsin.person')`);
    await open('on-call?edit=people&name=lea');
    await field('Name').waitFor();
    await page.keyboard.press('Control+k');
    await page.getByRole('option', { name: 'Change your name' }).click();
    await button('lea').click();
    await field('Name').fill('Lea Roth');
    await button('Save').click();
    await expect.poll(remembered).toBe('Lea Roth');

    await send('POST', 'tocsin/v1/definitions/people/Lea%20Roth/rename', { name: 'Lea Weiß' });
    await page.getByText('This browser knew you as Lea Roth').waitFor();
    await button('Choose your name').click();
    await button('Lea Weiß').click();
    await expect.poll(remembered).toBe('Lea Weiß');
  });

  it('marks a saved definition on its page of the whole list', async () => {
    const { button, field, link } = controlsOf(page);
    for (let i = 0; i < 50; i++)
      await send('PUT', `tocsin/v1/time_intervals/hours-${i}`, { time_intervals: [] });
    await open('notifications?show=time_intervals');
    await link('New time interval').click();
    expect(await hashOf(page)).toBe('#/notifications?edit=time_intervals');
    await field('Name').fill('zenith');
    await button('Save').click();
    await expectMessage(page, 'The time interval zenith is saved.');
    await textOf(page.locator('.watched > [aria-current]')).toContain('zenith');
    await page.getByText('51 to 52 of 52').waitFor();
    await button('Previous').click();
    await page.getByText('1 to 50 of 52').waitFor();
  });
});
