/** In a browser: the field Team decides who is paged, a silence mutes what its button names, and a form shows its warnings. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { DefinitionItem } from '../../../src/io/service/api/definitions.ts';
import { tocsin } from '../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage, PHONE, show, WIDE } from './browser.ts';
import { expectMessage, expectUsable, textOf } from './expectations.ts';
import { startNode, type Night } from './night.ts';
import { chooseAction } from './team.ts';

/** Search takes the alerts with its label, and platform is the catch-all. No subscription leads to billing. */
const CONFIG = `
route: {receiver: nobody, group_wait: 1h}
receivers: [{name: nobody}]
people: [{name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
teams: [{name: platform}, {name: search}, {name: billing}]
escalations:
  - {name: platform, team: platform, steps: [{notify: [ana]}]}
  - {name: platform-can-wait, team: platform, urgency: low, steps: [{notify: [ana]}]}
  - {name: search, team: search, steps: [{notify: [ana]}]}
  - {name: search-can-wait, team: search, urgency: low, steps: [{notify: [ana]}]}
  - {name: billing, team: billing, steps: [{notify: [ana]}]}
subscriptions:
  - {name: search, matchers: ['team="search"', 'severity="critical"'], escalation: search}
  - {name: rest, matchers: ['severity="critical"'], escalation: platform, otherwise: true}
`;

type Labels = Readonly<Record<string, string>>;

describe.skipIf(CHROMIUM === '')('a form does what it says', () => {
  let node: Night;
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    browser = await openBrowser();
    node = await startNode(path.resolve(import.meta.dirname, '../../..'), { 'tocsin.yml': CONFIG });
    ({ page } = await openPage(browser, `${node.url}/`));
  });
  afterAll(async () => {
    await browser.close();
    await node.close();
  });

  const open = async (hash: string, screen = WIDE): Promise<void> => {
    await page.goto('about:blank');
    await show(page, screen);
    await page.goto(`${node.url}/#/${hash}`);
  };
  const api = async <T>(method: string, route: string, data?: unknown): Promise<T> => {
    const options = { method, data, failOnStatusCode: true };
    const text = await (await page.request.fetch(`${node.url}/${route}`, options)).text();
    return JSON.parse(text || 'null') as T;
  };
  const stored = async (item: string) =>
    (await api<DefinitionItem>('GET', `tocsin/v1/definitions/${item}`)).definition;
  const chooseTeam = async (name: string): Promise<void> => {
    const field = page.getByLabel('Team', { exact: true });
    await field.waitFor({ state: 'attached' });
    await field.selectOption(name);
  };
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const saveAs = async (noun: string, name: string): Promise<void> => {
    await page.getByLabel('Name', { exact: true }).fill(name);
    await press('Save');
    await expectMessage(page, `The ${noun} ${name} is saved.`);
  };

  it.each(['check', 'heartbeat'])('gives a new %s the label of the chosen team', async (noun) => {
    await open(`checks?edit=${noun}s&series=search.a.queue`);
    await chooseTeam('billing');
    await textOf(page.getByRole('list', { name: 'Own routes' })).toContain('billing');
    await chooseTeam('search');
    await textOf(page.getByRole('main')).toContain('Its alerts get the label team="search"');
    await saveAs(noun, `new-${noun}`);

    const definition = await stored(`${noun}s/new-${noun}`);
    expect(definition).toMatchObject({ labels: { team: 'search' }, severity: 'critical' });
    expect(definition).not.toHaveProperty('routes');
  });

  it('takes the label and the route back when the user chooses another team', async () => {
    await open('checks?edit=checks&series=disk');
    for (const team of ['billing', '', 'search', 'platform']) await chooseTeam(team);
    await saveAs('check', 'Disk');

    expect(Object.keys(await stored('checks/Disk')).join()).not.toMatch(/labels|routes/);
  });

  it('sends the pages and the warnings of a new intake to the chosen team', async () => {
    await open('checks?edit=intakes&tool=zabbix');
    await chooseTeam('search');
    await saveAs('intake', 'zabbix');

    expect(await stored('intakes/zabbix')).toMatchObject({
      labels: { team: 'search' },
      routes: [{ escalation: 'search-can-wait' }, { escalation: 'search' }],
    });
  });

  it('keeps the labels of a stored check, and warns that it would page another team', async () => {
    const check = { series: 'old', above: 1, severity: 'critical' };
    await api('PUT', 'tocsin/v1/definitions/checks/Old', check);
    await open('checks?edit=checks&name=Old', PHONE);
    await chooseTeam('search');
    const warning = /would go to the policy "platform".*Add the label team="search".*under Notify/s;
    await textOf(page.getByRole('group', { name: 'Its alerts' })).toMatch(warning);
    await expectUsable(page);
    await press('Save');
    await textOf(page.getByRole('dialog')).toMatch(warning);
    await press('Save anyway');
    await expectMessage(page, 'The check Old is saved.');

    expect(await stored('checks/Old')).toEqual({ ...check, name: 'Old', team: 'search' });
  });

  it('says so before saving if the dry run has failed', async () => {
    await open('checks?edit=checks&series=unasked');
    await page.route('**/dry-run', (route) => route.abort());
    await press('Save');

    await textOf(page.getByRole('dialog')).toContain('has not worked out');
    await page.unroute('**/dry-run');
    await press('Save anyway');
    await expect.poll(() => page.getByRole('button', { name: 'Save' }).count()).toBe(0);
  });

  it('warns in the forms of a schedule and a policy of a person who is only invited', async () => {
    const rotations = [{ people: ['ana'], start: '2024-03-05T12:00', shift: '1w' }];
    await api('PUT', 'tocsin/v1/definitions/schedules/weeks', { rotations });
    await api('PUT', 'tocsin/v1/definitions/escalations/weeks', {
      steps: [{ notify: ['weeks'], wait: '15m' }],
    });
    expect(await tocsin('invite', 'ana', '--url', node.url)).toMatchObject({ code: 0 });
    const warning = '"ana" has never opened their invitation';

    for (const hash of ['on-call?edit=escalations&name=weeks', 'setup/team?schedule=weeks']) {
      await open(hash);
      await textOf(page.getByRole('main')).toContain(warning);
    }
    await open('on-call?edit=schedules&copy=weeks');
    await textOf(page.getByRole('main')).toContain(warning);
    await press('Save');
    await textOf(page.getByRole('dialog')).toContain(`Rotations: ${warning}`);
    await press('Save anyway');
    await expectMessage(page, 'The schedule weeks-copy is saved.');
  });

  const fire = (all: readonly Labels[]) =>
    api(
      'POST',
      'api/v2/alerts',
      all.map((labels) => ({ labels })),
    );
  const silencedCount = async (): Promise<number> =>
    (await api<readonly unknown[]>('GET', 'api/v2/alerts?active=false')).length;

  it('silences only the names of a group, also if nothing else fires yet', async () => {
    const severity = 'critical';
    await fire(Array.from({ length: 300 }, (_, i) => ({ alertname: `Service${i}Down`, severity })));
    await open('alerts?by=severity', PHONE);
    await chooseAction(page.locator('tr.group', { hasText: '300' }), 'Silence');
    await textOf(page.getByRole('dialog')).toContain('No other firing alert');
    await expectUsable(page);
    await press('1h');
    await expectMessage(page, '300 alerts are silenced for 1h.');

    await fire([{ alertname: 'PaymentsDatabaseDown', severity }]);

    expect(await silencedCount()).toBe(300);
  });

  it("silences only the hosts of a group with one name, and no other team's later alert", async () => {
    const full = { alertname: 'DiskFull', severity: 'major' };
    await fire(['a', 'b', 'c'].map((instance) => ({ ...full, instance })));
    const before = await silencedCount();
    await open(`alerts?by=severity&filter=${encodeURIComponent('{severity="major"}')}`);
    await chooseAction(page.locator('tr.group', { hasText: '3 alerts' }), 'Silence');
    await textOf(page.getByRole('dialog')).toContain('No other firing alert');
    await press('1h');
    await expectMessage(page, '3 alerts are silenced for 1h.');

    await fire([{ ...full, instance: 'pay-db', team: 'payments' }]);

    expect(await silencedCount()).toBe(before + 3);
  });

  it('counts in its title the other alerts that the matchers of a group select', async () => {
    const both = ['Slow', 'Full'].flatMap((alertname, i) =>
      ['a', 'b'].map((host, j) => ({
        alertname,
        host,
        severity: 'minor',
        ...(i !== j && { x: 'y' }),
      })),
    );
    await fire(both);
    await open(`alerts?by=severity&filter=${encodeURIComponent('{severity="minor",x=""}')}`);
    await chooseAction(page.locator('tr.group', { hasText: '2 alerts' }), 'Silence');

    await page.getByRole('heading', { name: 'Silence these 2 alerts and 2 others' }).waitFor();
    await textOf(page.getByRole('dialog')).toMatch(/also silences 2 other.*For how long/s);
  });
});
