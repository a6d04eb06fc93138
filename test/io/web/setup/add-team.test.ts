/** "Add a team" and "My teams" in a browser, in front of a real node that has a first team. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { TakenRoute } from '../../../../src/io/service/api/routing.ts';
import type { OnCallAnswer } from '../../../../src/io/service/api/schedules.ts';
import { URGENT, WARNINGS } from '../../../../src/io/web/views/setup/matchers.ts';
import { longIt } from '../../../support/long.ts';
import { Receiver, scratch } from '../../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage, visit } from '../browser.ts';
import { textOf } from '../expectations.ts';
import { startNode } from '../night.ts';
import { userOf } from './user.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const FILE = `
route: {receiver: nobody, group_by: [alertname], group_wait: 0s}
receivers: [{name: nobody}]
`;
/** bcrypt of `bob-pass`, at the lowest cost there is. */
const HASH = '$2b$04$PtWMJe7QrMKB.ffGNVkqqOkkCpt7pRrvEtg6LH0wZJ.50PIsKzw6e';
const WEB = `
basic_auth_users: {ana: '${HASH}', gita: '${HASH}'}
basic_auth_scopes: {ana: [admin], gita: [read, silence, define]}
`;
const rotation = (...people: string[]) => ({
  rotations: [{ people, start: '2024-01-01T09:00', shift: '1w' }],
});

describe.skipIf(CHROMIUM === '')('a further team', { timeout: 300_000 }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  /** Starts a node with the definitions that send alerts to ana and ben, with the setup's matchers but without its marks. */
  async function start() {
    const phones = await Receiver.listen();
    const web = path.join(await scratch(), 'web.yml');
    await writeFile(web, WEB);
    const node = await startNode(ROOT, { 'tocsin.yml': FILE }, ['--web-config', web]);
    onTestFinished(node.close);
    const api = async (to: string, method = 'GET', body?: object): Promise<unknown> => {
      const headers = { Authorization: `Basic ${btoa('ana:bob-pass')}` };
      const init = { method, headers, ...(body && { body: JSON.stringify(body) }) };
      const answer = await fetch(`${node.url}/${to}`, init);
      if (!answer.ok) throw new Error(await answer.text());
      return answer.json().catch(() => null);
    };
    const put = (to: string, body: object) => api(`tocsin/v1/definitions/${to}`, 'PUT', body);
    for (const name of ['ana', 'ben', 'gita', 'hugo', 'ines']) {
      const login = WEB.includes(`${name}:`) && { login: name };
      await put(`people/${name}`, { webhook_configs: [{ url: phones.url }], ...login });
    }
    await put('schedules/primary', rotation('ana', 'ben'));
    await put('schedules/secondary', rotation('ben', 'ana'));
    const steps = ['primary', 'secondary'].map((name) => ({ notify: [name], wait: '15m' }));
    await put('escalations/on-call', { ack_hold: '1h', steps });
    await put('escalations/can-wait', { urgency: 'low', steps: [{ notify: ['primary'] }] });
    await put('subscriptions/on-call', { matchers: URGENT, escalation: 'on-call' });
    await put('subscriptions/can-wait', { matchers: WARNINGS, escalation: 'can-wait' });
    const open = async (username: string, hash: string) => {
      const extraHTTPHeaders = { Authorization: `Basic ${btoa(`${username}:bob-pass`)}` };
      const opened = await openPage(browser, `${node.url}/${hash}`, { extraHTTPHeaders });
      onTestFinished(() => opened.page.context().close());
      const go = (to: string) => visit(opened.page, `${node.url}/${to}`);
      return { ...opened, ...userOf(opened.page, ''), go };
    };
    const policiesOf = async (...labels: string[]) => {
      const query = new URLSearchParams(labels.map((each) => ['label', each] as [string, string]));
      const taken = (await api(`tocsin/v1/routing/match?${query}`)) as TakenRoute[];
      return taken.flatMap(({ escalation }) => escalation ?? []);
    };
    return { api, open, policiesOf, put };
  }

  it('takes its alerts and warnings from the first team, and sees only its own with My teams', async () => {
    const { api, open, policiesOf } = await start();
    const admin = await open('ana', '#/on-call');
    await admin.link('Add a team').click();
    await admin.field('Name of the team').fill('payments');
    await admin.look('team-name');
    await admin.button('Add the team').click();
    await admin.button('Add gita').click();
    await admin.button('Add hugo').click();
    await textOf(admin.page.getByRole('table')).toMatch(/Now\s*gita\s*hugo/);
    await textOf(admin.step).toContain(
      'Saving adds gita and hugo to the members of the team payments.',
    );
    await admin.look('team-turns');
    await admin.button('Save the rotation').click();
    await admin.button('Turn on paging').waitFor();
    await admin.look('team-alerts');
    await admin.button('Turn on paging').click();
    await admin.link('Continue').click();
    await admin.button('Make the first team the catch-all').waitFor();
    await admin.look('team-catch-all');
    expect(await policiesOf('team=payments', 'severity=critical')).toEqual(['on-call', 'payments']);
    await admin.button('Make the first team the catch-all').click();
    await admin.field('Name of the first team').fill('platform');
    await admin.look('team-first');
    await admin.button('Name the first team').click();
    await admin.page.getByText('The first team is now the team platform.').waitFor();
    await admin.link('Finish').click();
    await textOf(admin.step).toContain('The policy platform gets alerts that reach no other team.');
    expect([
      await policiesOf('team=payments', 'severity=critical'),
      await policiesOf('team=payments', 'severity=warning'),
      await policiesOf('team=paymnts', 'severity=critical'),
      await policiesOf('severity=warning'),
    ]).toEqual([['payments'], ['payments-can-wait'], ['platform'], ['platform-can-wait']]);
    const routing = await open('ana', '#/routing?labels=team%3Dpayments,severity%3Dcritical');
    await textOf(routing.page.locator('.forecast')).toMatch(
      /^At once gita A page .*After 15m hugo .*After 30m (?:ana|ben) .* step 1 of the policy platform/,
    );
    await routing.look('routing-forecast');
    expect(await api('tocsin/v1/definitions/teams')).toMatchObject([
      { name: 'payments', definition: { people: ['gita', 'hugo'] } },
      { name: 'platform', definition: { people: ['ana', 'ben'] } },
    ]);
    const steps = ['payments-primary', 'payments-secondary', 'ana'].map((name) => ({
      notify: [name],
      wait: '15m',
    }));
    await api('tocsin/v1/definitions/escalations/payments', 'PUT', {
      team: 'payments',
      setup: 'team',
      steps,
    });
    await admin.link("Open the team's page").click();
    await admin.link('Change the turns').click();
    await textOf(admin.step).toContain(
      'A page goes to gita, after 15 minutes to hugo, then to ana,',
    );
    await admin.link('Back to the team').click();
    await admin.link('Change the turns').waitFor();
    await admin.go('#/setup/team');
    await textOf(admin.page.getByRole('list', { name: 'Turns' })).toMatch(/^(?!.*gita).*ana/s);

    await api('api/v2/alerts', 'POST', [
      { labels: { alertname: 'Refunds', severity: 'critical', team: 'payments' } },
      { labels: { alertname: 'DiskFull', severity: 'critical' } },
      { labels: { alertname: 'Chatter', severity: 'info' } },
    ]);
    await api('tocsin/v1/pages', 'POST', { to: 'gita', summary: 'Help us', author: 'ana' });
    const { button, complaints, field, go, look, page } = await open('gita', '#/alerts');
    const main = page.getByRole('main');
    await textOf(main).toContain('DiskFull');
    await button('My teams').click();
    await textOf(main).not.toContain('DiskFull');
    await textOf(main).toMatch(/^(?=.*Refunds)(?=.*Chatter)(?=.*Help us)/s);
    await look('my-teams');
    await go('#/on-call?show=schedules');
    await textOf(main).toContain('2 schedules');
    await go('#/on-call');
    await page.getByRole('list', { name: 'Schedules: platform' }).waitFor();
    await look('on-call-by-team');
    await go(`#/silences/new?filter=${encodeURIComponent('{severity="critical"}')}`);
    await textOf(main).toContain('This mutes alerts of 1 other team: platform (1).');

    await admin.go('#/on-call');
    await admin.link('Team payments').click();
    const home = admin.page.getByRole('main');
    await textOf(home).toContain('Alerts above a warning with team="payments" page the team.');
    await textOf(home).toMatch(/^(?!.*DiskFull).*Refunds\s*paging gita/s);
    await textOf(home).not.toContain('Alerts about gaps');
    await admin.look('team-page');
    // The admin is a member of another team, whose label the check must not get.
    await admin.link('Add a check').click();
    await expect
      .poll(() => admin.page.locator('textarea').last().inputValue())
      .toMatch(/labels: \{team: payments\}\nteam: payments/);
    await admin.go('#/on-call?show=teams&team=platform');
    await textOf(home).toContain(
      'Alerts above a warning page the team, unless another team takes them.',
    );

    await go('#/checks?edit=checks');
    const yaml = page.locator('textarea').last();
    await expect.poll(() => yaml.inputValue()).toMatch(/labels:\s+\{? ?team: payments/);
    const original = { series: 'disk', above: 90, labels: { team: 'storage' } };
    await api('tocsin/v1/definitions/checks/Disk', 'PUT', original);
    await go('#/checks?edit=checks&copy=Disk');
    await expect.poll(() => yaml.inputValue()).toContain('Disk-copy');
    expect(await yaml.inputValue()).toMatch(/labels:\s+\{? ?team: storage/);
    await go('#/checks?edit=intakes&tool=zabbix');
    const lesser = page.getByLabel('The lesser severities go to');
    await expect.poll(() => lesser.inputValue()).toBe('payments-can-wait');
    await button('Remove the route to the policy payments').click();
    await field('Notify').selectOption('escalation:platform');
    await expect.poll(() => lesser.inputValue()).toBe('platform-can-wait');
    expect(await page.locator('optgroup[label="Policies of payments"] option').count()).toBe(2);

    await api('api/v2/alerts', 'POST', [
      { labels: { alertname: 'NoRoute', severity: 'critical', team: 'platform' } },
    ]);
    await go('#/setup/alerts?team=payments');
    await button('Discard changes').click();
    await field('and one of these values').fill('payments, platform');
    await textOf(main).toMatch(/of the team "platform".*this moves 1 firing alert/);
    await textOf(main).toContain(
      'platform is the name of another team. Saving takes 1 firing alert',
    );
    expect(await button('Save this choice').isDisabled()).toBe(true);
    await look('team-take-over');
    await page.getByLabel('Yes, this team takes these alerts').check();
    await button('Save this choice').click();
    await expect.poll(() => policiesOf('team=platform', 'severity=critical')).toEqual(['payments']);

    await go('#/setup/team?team=payments');
    await button('Add ines').click();
    await button('Take hugo out of the rotation').click();
    await textOf(main).toMatch(
      /Saving does not add ines to the members .* hugo stays in the team payments/,
    );
    expect(complaints).toEqual([]);
  });

  it('offers to become the catch-all if there is no first team', async () => {
    const { api, open, policiesOf } = await start();
    for (const kind of ['subscriptions', 'escalations'])
      for (const name of ['on-call', 'can-wait'])
        await api(`tocsin/v1/definitions/${kind}/${name}`, 'DELETE');
    const { button, complaints, field, go, link, look, page, step } = await open(
      'ana',
      '#/setup/name',
    );
    await field('Name of the team').fill('payments');
    for (const name of ['Add the team', 'Add gita', 'Save the rotation', 'Turn on paging'])
      await button(name).click();
    await link('Continue').click();
    await button('Make this team the catch-all').waitFor();
    await look('team-own-catch-all');
    expect(await policiesOf('team=paymnts', 'severity=critical')).toEqual([]);

    await button('Make this team the catch-all').click();

    await textOf(step).toContain('The policy payments gets alerts that reach no other team.');
    expect(await policiesOf('team=paymnts', 'severity=critical')).toEqual(['payments']);
    expect(await policiesOf('team=payments', 'severity=critical')).toEqual(['payments']);
    await go('#/on-call?show=teams&team=payments');
    await textOf(page.getByRole('main')).toContain('As the catch-all');
    expect(complaints).toEqual([]);
  });

  it('says in Routing that an alert is held, and that its first message makes no sound', async () => {
    const { api, open } = await start();
    const labels = { alertname: 'Down', severity: 'critical', instance: 'db1' };
    await api('api/v2/alerts', 'POST', [{ labels }]);
    await expect.poll(() => api('tocsin/v1/notifications')).not.toEqual([]);
    await api('tocsin/v1/acks', 'POST', { filter: '{instance="db1"}', author: 'ana' });

    const asked = encodeURIComponent('alertname=Down severity=critical instance=db3');
    const { look, page } = await open('ana', `#/routing?labels=${asked}`);

    await textOf(page.getByRole('main')).toMatch(
      /is held, because ana has acknowledged a similar alert.*A message by webhook, without a sound.*After (?:59m|1h).*A page by webhook/,
    );
    await look('routing-held');
  });

  longIt('names the only team in one step, and returns to its page after each change', async () => {
    const { api, open, policiesOf } = await start();
    const { button, complaints, field, link, look, page } = await open('ana', '#/on-call');
    const section = (name: string) => page.getByRole('region', { name });
    const name = 'Ops <b> a/b #1';
    await link('Name your team').click();
    await field('Name of the first team').fill(name);
    await look('team-unnamed');
    await button('Name the first team').click();
    await link('Change the turns').click();
    expect(await policiesOf('severity=critical')).toEqual([name]);
    await button('Add ines').click();
    await look('team-single-step');
    await button('Save the rotation').click();
    await textOf(section('People')).toContain('ines');
    // New turns leave the policy at its version, so the audit trail reports no change of the policy.
    const policies = await api('tocsin/v1/definitions/escalations');
    await link('Change the turns').click();
    await button('Move ines up').click();
    await button('Save the rotation').click();
    await link('Change the turns').waitFor();
    expect(await api('tocsin/v1/definitions/escalations')).toEqual(policies);

    await link('Add a heartbeat').click();
    await field('Name').fill('backup');
    await button('Save').click();
    const ping = page.getByRole('figure', { name: 'How the job pings' });
    await page.getByRole('heading', { name: 'Heartbeats' }).waitFor();
    const [url = ''] = /http:\S+/.exec(await ping.innerText()) ?? [];
    expect((await fetch(url)).status).toBe(200);
    await link(`← Team ${name}`).click();
    await link('backup').click();
    await textOf(ping).toContain('/ping/KEY');
    await page.goBack();
    await textOf(section('Sources')).toContain('Heartbeats of jobs: backup.');

    await button('Cover a shift').first().click();
    await button('hugo').click();
    await textOf(section('On call now')).toMatch(/hugo\s*override/);
    await button('Page this team').click();
    await field('Message').fill('Nobody can pay');
    await button('Page now').click();
    await textOf(section('1 open alert')).toMatch(/Nobody can pay\s*paging hugo/);
    expect(complaints).toEqual([]);
  });

  longIt('warns that a removed member is still in the turns or steps', async () => {
    const { open, put } = await start();
    const { button, field, link, look, page } = await open('ana', '#/on-call');
    await link('Name your team').click();
    await field('Name of the first team').fill('ops');
    await button('Name the first team').click();
    await link('Change the members or the name').click();
    await put('escalations/lead', { team: 'ops', steps: [{ notify: ['ben'] }] });
    await button('Remove person 2').click();
    const main = page.getByRole('main');
    await textOf(main).toMatch(
      /ben is still in the team's turns.*ben is still in the policy lead/s,
    );
    await look('team-removed-member');
    const opening = page.context().waitForEvent('page');
    await link('Change the turns in a new tab').click();
    const turns = userOf(await opening, '');
    await turns.button('Add ines').click();
    await turns.button('Take ben out of the rotation').click();
    await turns.button('Save the rotation').click();
    await textOf(main).not.toContain("the team's turns");
  });

  longIt(
    "proposes the label that alerts have, and lets no flood hide the team's other alerts",
    async () => {
      const { api, open } = await start();
      const { button, field, go, link, look, page } = await open('ana', '#/on-call');
      await link('Add a team').click();
      await field('Name of the team').fill('Payments');
      for (const name of ['Add the team', 'Add gita', 'Save the rotation'])
        await button(name).click();
      const proposed = () => field('and one of these values').inputValue();
      expect(await proposed()).toBe('payments');
      const fire = (alertname: string, length: number) => {
        const labels = { alertname, severity: 'critical', team: 'PAYMENTS' };
        return api(
          'api/v2/alerts',
          'POST',
          Array.from({ length }, (_, i) => ({ labels: { ...labels, pod: `${i}` } })),
        );
      };
      await fire('Flood', 2);
      await page.reload();
      await expect.poll(proposed).toBe('PAYMENTS');
      await button('Turn on paging').click();
      await link('Continue').waitFor();
      await go('#/on-call?show=teams&team=Payments');
      await button('Acknowledge all 2').click();
      const list = page.getByRole('region', { name: /open alerts/i });
      await textOf(list).toMatch(/Flood\s*2 alerts\s*ana has it/);
      await fire('Flood', 400);
      await fire('Checkout', 8);
      await textOf(list).toMatch(/Checkout\s*at least 8 alerts\s*paging/);
      await look('team-flood');
    },
  );

  it("repairs both rotations of a schedule's policy after somebody was appended to both", async () => {
    const { api, open, put } = await start();
    await put('schedules/primary', rotation('ana', 'ben', 'ines'));
    await put('schedules/secondary', rotation('ben', 'ana', 'ines'));
    const { button, look, page, step } = await open('gita', '#/setup/team?schedule=secondary');
    await textOf(step).toContain('The backup is not the next person in turn at present.');
    await textOf(page.getByRole('table')).toContain('ines');
    await look('team-repair');
    await button('Save the rotation').click();
    await page.getByRole('list', { name: 'Schedules' }).waitFor();
    const turnsOf = async (name: string) => {
      const shifts = (await api(`tocsin/v1/schedules/${name}/shifts`)) as { people: string[] }[];
      return shifts.map(({ people }) => people.join());
    };
    expect((await turnsOf('secondary')).slice(0, 3)).toEqual(
      (await turnsOf('primary')).slice(1, 4),
    );
  });

  it('warns in the step Team of a shift during an absence', async () => {
    const { api, open } = await start();
    const [startsAt, endsAt] = [60, 90].map((days) => new Date(Date.now() + days * 86_400_000));
    await api('tocsin/v1/people/ana/away', 'POST', {
      startsAt,
      endsAt,
      cover: 'hugo',
      author: 'ana',
    });
    await api('tocsin/v1/definitions/schedules/secondary/rename', 'POST', { name: 'backup' });
    const { page: audit } = await open('ana', '#/cluster');
    await textOf(audit.locator('.audit')).toMatch(
      /renamed the schedule secondary to backup(?!.*deleted).*ana is away, with the cover hugo/s,
    );
    const { button, look, step } = await open('gita', '#/setup/team?schedule=primary');
    await button('Add ines').click();
    await textOf(step).toMatch(
      /"ana" is away from .*, so "hugo" takes their shift in "(primary|backup)"/,
    );
    await textOf(step).not.toMatch(/\dT\d\d:/);
    await look('team-absence');
  });

  it('lists my absences on Me, and cancels one absence in all schedules', async () => {
    const { api, open } = await start();
    for (const first of [7, 60]) {
      const [startsAt, endsAt] = [first, first + 14].map(
        (days) => new Date(Date.now() + days * 86_400_000),
      );
      await api('tocsin/v1/people/ana/away', 'POST', {
        startsAt,
        endsAt,
        cover: 'hugo',
        author: 'ana',
      });
    }
    const overrides = async () =>
      ((await api('tocsin/v1/on-call')) as OnCallAnswer).schedules.flatMap(
        (each) => each.overrides,
      );
    const later = (await overrides()).filter(
      ({ startsAt }) => Date.parse(startsAt) > Date.now() + 30 * 86_400_000,
    );
    const { look, page } = await open('ana', '#/on-call?show=me');
    const rows = page.getByRole('region', { name: 'My absences' }).getByRole('listitem');
    await textOf(rows.first()).toContain('covered by hugo');
    await look('my-absences');
    await rows.first().getByRole('button', { name: 'Cancel absence' }).click();
    await expect.poll(() => rows.count()).toBe(1);
    expect(await overrides()).toEqual(later);
  });

  it("leads from a schedule's form to both rotations, also after a colleague has left", async () => {
    const { api, open, put } = await start();
    await put('schedules/primary', rotation('ana', 'ben', 'hugo', 'gita'));
    await put('schedules/secondary', rotation('ben', 'hugo', 'gita', 'ana'));
    await api('tocsin/v1/people/hugo/leave', 'POST', { successor: 'ana' });
    const { button, field, link, page, step } = await open(
      'ana',
      '#/on-call?edit=schedules&name=primary',
    );
    await button('Add person').click();
    await field('Person 5').selectOption('ines');
    await link('Edit primary and secondary together').click();
    await button('Discard changes').click();
    await textOf(step).toContain('Somebody has several turns at present');
    await button('Add ines').click();
    await button('Save the rotation').click();
    await page.getByRole('list', { name: 'Schedules' }).waitFor();
    for (const name of ['primary', 'secondary']) {
      const shifts = (await api(`tocsin/v1/schedules/${name}/shifts`)) as { people: string[] }[];
      const people = shifts.slice(0, 4).map(({ people }) => people.join());
      expect(people.toSorted()).toEqual(['ana', 'ben', 'gita', 'ines']);
    }
  });
});
