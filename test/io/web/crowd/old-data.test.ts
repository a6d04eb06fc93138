/** Each button that acts on many alerts, pressed in a browser whose data is old or still loading. */

import path from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import type { AlertDetails } from '../../../../src/io/service/api/alert-details.ts';
import type { AlertAnswer } from '../../../../src/io/service/api/alertmanager.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { CHROMIUM, openBrowser, openPage } from '../browser.ts';
import { expectMessage, textOf } from '../expectations.ts';
import { startNode, type Night } from '../night.ts';
import { controlsOf, startChannel, type Channel } from '../team.ts';

const KEY = '0123456789abcdef0123456789abcdef';

const configuration = (url: string): string => `
global: {resolve_timeout: 1h}
people: [${['ana', 'ben'].map((name) => `{name: ${name}, webhook_configs: [{url: '${url}/${name}'}]}`).join()}]
teams: [{name: web, people: [ana]}]
escalations:
  - {name: ops, ack_hold: 0s, steps: [{notify: [ben], wait: 1h}, {notify: [ana], wait: 1h}]}
  - {name: data, ack_hold: 0s, steps: [{notify: [ben], wait: 1h}]}
  - {name: holding, ack_hold: 1h, steps: [{notify: [ben], wait: 1h}, {notify: [ana], wait: 1h}]}
  - {name: web, team: web, ack_hold: 0s, steps: [{notify: [ana], wait: 1h}]}
intakes: [{name: probes, key: ${KEY}, mapping: {id: '{{ .id }}', summary: '{{ .summary }}'}}]
receivers: [{name: chat}]
route:
  receiver: chat
  escalation: ops
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  routes: [${['data', 'holding', 'web'].map((name) => `{matchers: [policy="${name}"], escalation: ${name}}`).join()}]`;

/** The requests from which a page learns which alerts there are. */
const LISTS = /\/(?:alerts|alerts\/details|escalations|history\/incidents\/.+)(?:\?|$)/;
const SEEN = ['web-1', 'web-2'];
const UNSEEN = ['web-3', 'web-4'];

describe.skipIf(CHROMIUM === '')('a page with old data', () => {
  let channel: Channel;
  let node: Night;
  let browser: Browser;
  let page: Page;
  let names = 0;
  /** While this is set, the requests that match it get no answer. */
  let frozen: RegExp | null = null;

  const get = async <T>(from: string): Promise<T> =>
    (await (await fetch(`${node.url}/${from}`)).json()) as T;
  const post = async (to: string, body: object): Promise<void> => {
    const answer = await fetch(`${node.url}/${to}`, { method: 'POST', body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(await answer.text());
  };
  const fire = (alertname: string, hosts: readonly string[], more = {}) =>
    post(
      'api/v2/alerts',
      hosts.map((host) => ({ labels: { alertname, host, ...more } })),
    );
  const ackAsBen = (filter: string) => post('tocsin/v1/acks', { filter, author: 'ben' });
  const open = async (hash: string): Promise<void> => {
    await page.goto('about:blank');
    await page.goto(`${node.url}/#/${hash}`);
  };
  const button = (name: string): Locator => controlsOf(page).button(name);
  const choose = (name: RegExp) => page.locator('.menu').getByRole('button', { name }).click();
  const groupRow = (): Locator => page.locator('tr.group').first();
  const incidentOf = (labels: Record<string, string>): string =>
    `incidents/${incidentAddress(Date.now(), fingerprintOf(labels))}`;

  type Alert = AlertAnswer & AlertDetails;
  /** Waits until exactly these hosts have an alert with this name for which `isCovered` holds. */
  const expectCovered = (
    name: string,
    isCovered: (alert: Alert) => unknown,
    hosts: readonly string[],
  ) =>
    expect
      .poll(async () => {
        const query = `standing=true&filter=alertname="${name}"`;
        const details = await get<AlertDetails[]>(`tocsin/v1/alerts/details?${query}`);
        return (await get<AlertAnswer[]>(`api/v2/alerts?${query}`))
          .filter((alert) =>
            isCovered({
              ...details.find((each) => each.fingerprint === alert.fingerprint)!,
              ...alert,
            }),
          )
          .map(({ labels }) => labels['host'] ?? '')
          .sort();
      })
      .toEqual(hosts.toSorted());
  const isAnas = ({ acknowledgedBy }: Alert): boolean => acknowledgedBy === 'ana';
  const isOpen = ({ standing }: Alert): boolean => standing?.kind === 'open';

  beforeAll(async () => {
    channel = await startChannel();
    const root = path.resolve(import.meta.dirname, '../../../..');
    [browser, node] = await Promise.all([
      openBrowser(),
      startNode(root, { 'tocsin.yml': configuration(channel.url) }),
    ]);
    // The first query starts the history's thread.
    await get('tocsin/v1/history/incidents');
    ({ page } = await openPage(browser, 'about:blank'));
    page.setDefaultTimeout(15_000);
    await page.addInitScript(`localStorage.setItem('tocsin.author', 'ana')`);
    await page.route(LISTS, (route) =>
      frozen?.test(route.request().url()) ? undefined : route.continue(),
    );
  });
  afterEach(() => {
    frozen = null;
  });
  afterAll(async () => {
    await browser.close();
    await node.close();
    channel.close();
  });

  interface Action {
    /** The item of the menu. */
    readonly item: RegExp;
    /** Completes the form that the item opens. */
    readonly complete?: () => Promise<unknown>;
    /** Whether ben has acknowledged all alerts before. */
    readonly isBens?: boolean;
    readonly message: string;
    readonly isCovered: (alert: Alert) => unknown;
  }

  const ACTIONS: Record<string, Action> = {
    'Acknowledge until the morning': {
      item: /^Acknowledge until/,
      message: 'Acknowledged 4 alerts',
      isCovered: isAnas,
    },
    'Acknowledge with a comment': {
      item: /^Acknowledge with comment/,
      complete: () => page.getByRole('dialog').getByLabel('Comment').press('Enter'),
      message: 'Acknowledged 4 alerts',
      isCovered: isAnas,
    },
    'Take over': {
      item: /^Take over/,
      isBens: true,
      message: 'Took over 4 alerts',
      isCovered: isAnas,
    },
    Unacknowledge: {
      item: /^Unacknowledge/,
      isBens: true,
      message: 'No longer acknowledged: 4 alerts',
      isCovered: isOpen,
    },
    Escalate: { item: /^Escalate/, isBens: true, message: 'Escalated 4 alerts', isCovered: isOpen },
    Reassign: {
      item: /^Reassign/,
      async complete() {
        await page.getByLabel('To the policy').selectOption('web');
        await button('Reassign').click();
      },
      message: 'Reassigned 4 alerts to web',
      isCovered: ({ reassigned }) => reassigned,
    },
    Silence: {
      item: /^Silence/,
      complete: () => button('2h').click(),
      message: '4 alerts are silenced',
      isCovered: ({ standing }) => standing?.muting,
    },
  };
  const NOTE: Action = {
    item: /^Add note/,
    async complete() {
      await page.getByRole('dialog').getByLabel('Note').fill('The switch is down');
      await button('Save note').click();
    },
    message: 'The note is saved on 4 alerts',
    isCovered: ({ notes }) => notes,
  };

  /**
   * Opens a page on two alerts, and lets two more alerts join them unseen. Two further alerts must stay untouched: an alert
   * that the list's filter hides, and an alert of another policy.
   */
  async function openOld(view: 'group' | 'incident', isBens = false): Promise<string> {
    const name = `Down${++names}`;
    await fire(name, SEEN);
    if (isBens) await ackAsBen(`{alertname="${name}"}`);
    if (view === 'group') {
      await open(`alerts?by=alertname&q=web-&filter=alertname="${name}",env!="test"`);
      await textOf(groupRow().locator('.count')).toMatch(/^2\b/);
    } else {
      await open(incidentOf({ alertname: name, host: 'web-1' }));
      await textOf(page.locator('h1')).toContain('web-1, web-2');
      await textOf(page.locator('.standing')).toContain('2 alerts');
    }
    frozen = LISTS;
    await fire(name, UNSEEN);
    await fire(name, ['web-5'], { policy: 'data' });
    if (view === 'group')
      await fire(name, ['web-6'], { env: 'test' }).then(() => fire(name, ['db-1']));
    if (isBens) await ackAsBen(`{alertname="${name}"}`);
    return name;
  }

  async function expectAll(
    name: string,
    { isCovered, message }: Pick<Action, 'isCovered' | 'message'>,
  ): Promise<void> {
    await expectMessage(page, message);
    await expectCovered(name, isCovered, [...SEEN, ...UNSEEN]);
  }

  const ACKNOWLEDGED = { message: 'Acknowledged 4 alerts', isCovered: isAnas };

  it.for(Object.entries({ ...ACTIONS, 'Add note': NOTE }))(
    '%s on a group covers its present alerts, within the filter and the search',
    async ([title, action]) => {
      const name = await openOld('group', action.isBens);
      // Take over is the main button of a group that a colleague has.
      await groupRow()
        .getByRole('button', { name: title === 'Take over' ? action.item : 'More actions' })
        .click();
      if (title !== 'Take over') await choose(action.item);
      await action.complete?.();
      await expectAll(name, action);
    },
  );

  it.for(Object.entries(ACTIONS))(
    '%s on an incident covers its present alerts',
    async ([, action]) => {
      const name = await openOld('incident', action.isBens);
      await page.locator('.doing').getByRole('button', { name: 'More' }).click();
      await choose(action.item);
      await action.complete?.();
      await expectAll(name, action);
    },
  );

  it('Acknowledge on the link of a request for help answers that request while the incident is still loading', async () => {
    await fire('Asking', SEEN);
    const incident = incidentAddress(
      Date.now(),
      fingerprintOf({ alertname: 'Asking', host: 'web-1' }),
    );
    await post('tocsin/v1/pages', { to: 'ana', author: 'ben', summary: 'Join the call', incident });
    const [request] = await get<AlertAnswer[]>(`api/v2/alerts?filter=incident="${incident}"`);
    frozen = /history\/incidents\//;
    await open(incidentOf(request!.labels));
    await textOf(page.locator('h1')).toContain('Page from ben to ana');

    await button('Acknowledge').click();

    const acknowledged = async () =>
      (await get<AlertAnswer[]>('tocsin/v1/acks'))
        .filter(({ labels }) => labels['alertname'] === 'Asking' || labels['incident'] === incident)
        .map(({ labels }) => labels['alertname']);
    await expect.poll(acknowledged).toEqual(['TocsinPage']);
    await post('tocsin/v1/alerts/close', { alerts: [request!.fingerprint], author: 'ben' });
  });

  it('Acknowledge and Note on an incident cover its present alerts, and no page loads all acknowledgements', async () => {
    const loaded: string[] = [];
    page.on('request', (request) => request.method() === 'GET' && loaded.push(request.url()));
    const name = await openOld('incident');
    await button('Acknowledge').click();
    await expectAll(name, ACKNOWLEDGED);
    await button('Note').click();
    await NOTE.complete?.();
    await expectCovered(name, NOTE.isCovered, [...SEEN, ...UNSEEN]);

    frozen = null;
    await open(`alerts?by=alertname&filter=alertname="${name}"`);
    await textOf(groupRow()).toContain('ana has all');
    expect(loaded.filter((url) => url.includes('/acks'))).toEqual([]);
  });

  it('Acknowledge covers the alerts on the page, and says so, if the server cannot read the incident', async () => {
    const name = await openOld('incident');
    const json = { detail: 'any sentence', code: 'incident-not-read' };
    const refusal = { status: 503, contentType: 'application/problem+json', json };
    await page.route('**/v1/acks', (route) => route.fulfill(refusal), { times: 1 });
    await button('Acknowledge').click();
    await expectMessage(page, 'this covers only the alerts on this page');
    await expectCovered(name, isAnas, SEEN);
  });

  it('Copy as Markdown tells the incident as it is at the press', async () => {
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    // Without the event stream, the page never learns that the alerts have resolved.
    await page.route('**/v1/events*', () => undefined, { times: 1 });
    const labels = { alertname: 'Brief', host: 'web-1' };
    await fire('Brief', ['web-1']);
    await open(incidentOf(labels));
    await button('Copy as Markdown').waitFor();
    await post('api/v2/alerts', [{ labels, endsAt: new Date().toISOString() }]);

    await button('Copy as Markdown').click();

    await expectMessage(page, 'Copied the incident as Markdown.');
    const markdown = await page.evaluate<string>('navigator.clipboard.readText()');
    expect(markdown).toContain('resolved');
    expect(markdown).not.toMatch(/still (?:fired|went on)/);
  });

  it('Page now opens one page if its answer is lost and the user presses again', async () => {
    await open('on-call?to=ben');
    await page.getByLabel('Message').fill('Please call');
    let posts = 0;
    await page.route('**/v1/pages', (route) =>
      route.request().method() === 'POST' && posts++ === 0
        ? route.fetch().then(() => route.abort())
        : route.continue(),
    );
    await button('Page now').click();
    await textOf(page.getByRole('dialog')).toContain('The server does not answer.');

    await button('Page now').click();

    await expectMessage(page, 'Paging ben.');
    expect(await get('tocsin/v1/pages')).toMatchObject({ pages: [{ summary: 'Please call' }] });
    await post('tocsin/v1/alerts/close', { filter: '{alertname="TocsinPage"}', author: 'ana' });
  });

  it('the keys of the list act on the whole group', async () => {
    const name = await openOld('group');
    for (const key of ['j', 'a']) await page.keyboard.press(key, { delay: 100 });
    await expectAll(name, ACKNOWLEDGED);
    await page.keyboard.press('s');
    await expect.poll(() => decodeURIComponent(page.url())).toMatch(/silences\/new.*web-[34]/);
  });

  it('the palette acknowledges all alerts that have the name now', async () => {
    await fire('Lonely', SEEN);
    await open('silences');
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.keyboard.press('Control+k');
    await page.keyboard.type('ack Lonely');
    await textOf(page.getByRole('dialog')).toContain('all 2 alerts');
    await fire('Lonely', UNSEEN);
    await page.getByRole('dialog').getByText('all 2 alerts').first().click();
    await expectAll('Lonely', ACKNOWLEDGED);
  });

  it('the palette counts all alerts that its entry acknowledges, also if an intake gives them the same name', async () => {
    await fire('Twin', SEEN);
    for (const id of ['twin-1', 'twin-2']) await post(`in/webhook/${KEY}`, { id, summary: 'Twin' });
    await open('silences');
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.keyboard.press('Control+k');
    await page.keyboard.type('ack Twin');
    const entry = page
      .getByRole('dialog')
      .getByText(/all \d alerts/)
      .first();
    const promised = await entry.textContent();
    await entry.click();
    await expectMessage(page, 'Acknowledged 4 alerts');
    expect(promised).toContain('all 4 alerts');
    await post('tocsin/v1/alerts/close', { filter: '{intake="probes"}', author: 'ben' });
  });

  it('Escalate beside held alerts covers all held alerts, and leaves the acknowledged alert alone', async () => {
    const isHeld = ({ standing }: Alert): boolean => standing?.kind === 'held';
    await fire('Held', ['web-0'], { policy: 'holding' });
    await expect.poll(() => channel.ledger).toContain('/ben firing Held');
    await ackAsBen('{alertname="Held"}');
    await fire('Held', SEEN, { policy: 'holding' });
    await open('alerts?by=alertname&filter=alertname="Held"');
    await button('Escalate 2 held alerts').waitFor();
    frozen = LISTS;
    await fire('Held', UNSEEN, { policy: 'holding' });
    await expectCovered('Held', isHeld, [...SEEN, ...UNSEEN]);
    await button('Escalate 2 held alerts').click();
    await expectAll('Held', { message: 'Escalated 4 alerts', isCovered: isOpen });
  });

  it('Close on a group closes its present alerts, and no other problem of the tool', async () => {
    const report = async (summary: string, ids: readonly string[]): Promise<void> => {
      for (const id of ids) await post(`in/webhook/${KEY}`, { id, summary });
    };
    await report('Login fails', SEEN);
    await open('alerts?by=alertname&q=login');
    await textOf(groupRow().locator('.count')).toMatch(/^2\b/);
    frozen = LISTS;
    await report('Login fails', UNSEEN);
    await report('Login is slow', ['web-5']);
    await groupRow().getByRole('button', { name: 'More actions' }).click();
    await choose(/^Close alerts/);
    await button('Close 2 alerts').click();
    await expectMessage(page, 'ana has closed 4 alerts.');
    expect(await get('api/v2/alerts?filter=intake="probes"')).toHaveLength(1);
  });

  it("a team's page acknowledges its whole row, and the button above the list only the alerts that it counts", async () => {
    await fire('OfTeam', SEEN, { policy: 'web' });
    await expect.poll(() => channel.ledger).toContain('/ana firing OfTeam');
    await open('alerts?filter=alertname="OfTeam"');
    await button('Acknowledge 2 alerts paging you').waitFor();
    frozen = LISTS;
    await fire('OfTeam', UNSEEN, { policy: 'web' });
    await button('Acknowledge 2 alerts paging you').click();
    await expectCovered('OfTeam', isAnas, SEEN);

    frozen = null;
    await open('on-call?show=teams&team=web');
    const all = page
      .locator('li', { hasText: 'OfTeam' })
      .getByRole('button', { name: 'Acknowledge all 2' });
    await all.waitFor();
    frozen = LISTS;
    await fire('OfTeam', ['web-5'], { policy: 'web' });
    await all.click();
    await expectCovered('OfTeam', isAnas, [...SEEN, ...UNSEEN, 'web-5']);
  });

  it('Ack on a group covers all its alerts while the list is still loading', async () => {
    const hosts = Array.from({ length: 60 }, (_, n) => `edge-${n}`);
    await fire('EdgeDown', hosts, { severity: 'critical' });
    frozen = /api\/v2\/alerts/;
    await open('alerts');
    await textOf(groupRow().locator('.count')).toMatch(/^30\+/);
    expect(await groupRow().getByRole('checkbox').isDisabled()).toBe(true);

    await groupRow().getByRole('button', { name: /^Ack/ }).click();

    await expectMessage(page, 'Acknowledged 60 alerts');
    await expectCovered('EdgeDown', isAnas, hosts);
  });
});
