/** Teams in the browser: an admin makes a team, a member gets it preselected, and another team's definitions are read-only. */

import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { configFile, isReady, scratch, start, until } from '../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage, PHONE, show, visit, WIDE } from './browser.ts';
import { expectMessage, expectUsable } from './expectations.ts';

const CONFIG = `
route: {receiver: nobody}
receivers: [{name: nobody}]
people: [{name: gita, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
`;
const ADMIN = 'token-of-the-admin-0123456789';
const LEAD = 'token-of-the-lead-0123456789';
const digest = (token: string): string => createHash('sha256').update(token).digest('hex');
const WEB = `
tokens:
  - {name: admin, scopes: [admin], sha256: ${digest(ADMIN)}}
  - {name: lead, scopes: [read, define], teams: [payments], sha256: ${digest(LEAD)}}
`;

it.skipIf(CHROMIUM === '')('a team owns what its members make', async () => {
  const folder = await scratch();
  await writeFile(`${folder}/web.yml`, WEB);
  const config = await configFile(folder, CONFIG);
  const flags = ['--web-config', `${folder}/web.yml`];
  const daemon = await start({ config, dataDir: `${folder}/data`, flags });
  await until(() => isReady(daemon));
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const open = async (token: string, hash: string) => {
    const extraHTTPHeaders = { Authorization: `Bearer ${token}` };
    return (await openPage(browser, daemon.url(`/#/${hash}`), { extraHTTPHeaders })).page;
  };
  const api = async (method: string, path: string, body?: object): Promise<unknown> => {
    const headers = { Authorization: `Bearer ${ADMIN}` };
    const url = daemon.url(`/tocsin/v1/definitions/${path}`);
    return (await fetch(url, { method, headers, body: JSON.stringify(body) })).json();
  };

  const admin = await open(ADMIN, 'on-call?edit=escalations');
  await admin.getByLabel('Name', { exact: true }).waitFor();
  expect(await admin.getByLabel('Team', { exact: true }).count()).toBe(0);

  await visit(admin, daemon.url('/#/on-call?edit=teams'));
  await admin.getByLabel('Name', { exact: true }).fill('payments');
  await admin.getByRole('button', { name: 'Add person' }).click();
  await admin.locator('select').selectOption('gita');
  await admin.getByRole('button', { name: 'Save' }).click();
  await expectMessage(admin, 'The team payments is saved.');
  await api('PUT', 'teams/search', { people: ['gita'], groups: ['search-sre', 'search-dev'] });
  await api('PUT', 'escalations/find', { team: 'search', steps: [{ notify: ['gita'] }] });
  await api('PUT', 'checks/Slow', { team: 'search', series: 'search.ms', above: 500 });
  await admin.getByText('The team owns no policy that pages.').waitFor();
  await visit(admin, daemon.url('/#/on-call?show=teams&team=search'));
  await admin.getByText('Checks: Slow').waitFor();
  await admin.getByText('whoever signs in with the group').waitFor();
  await expectUsable(admin);

  const lead = await open(LEAD, 'checks?edit=checks&series=pay.errors');
  const team = lead.getByLabel('Team', { exact: true });
  await expect.poll(() => team.inputValue()).toBe('payments');
  expect(await team.locator('option').allTextContents()).toEqual(['None', 'payments']);
  await lead.getByLabel('Name', { exact: true }).fill('Errors');
  await lead.getByRole('button', { name: 'Save' }).click();
  // Payments has no policy yet, so the form has proposed the only policy that exists.
  await lead.getByRole('dialog').getByText('the policy "find" of the team "search"').waitFor();
  await lead.getByRole('button', { name: 'Save anyway' }).click();
  await expectMessage(lead, 'The check Errors is saved.');
  expect(await api('GET', 'checks/Errors')).toMatchObject({ team: 'payments' });

  await visit(lead, daemon.url('/#/on-call?show=teams'));
  await lead.getByText('You are a member.').waitFor();
  await lead.getByRole('link', { name: /^search/ }).click();
  await lead.getByText('Some sources below send their alerts directly to the team.').waitFor();
  expect(await lead.getByRole('link', { name: /^Change the/ }).count()).toBe(0);
  expect(await admin.getByRole('link', { name: /^Change the/ }).count()).toBe(2);
  await visit(lead, daemon.url('/#/setup/team?team=payments'));
  await lead.getByText('Only an admin can add a new colleague').waitFor();

  await visit(lead, daemon.url('/#/on-call?show=escalations'));
  await lead.getByRole('heading', { name: /^find/ }).waitFor();
  await lead.getByRole('link', { name: 'View', exact: true }).click();
  await lead.getByText('This policy belongs to the team search.').waitFor();
  expect(await lead.getByLabel('Name', { exact: true }).isDisabled()).toBe(true);
  expect(await lead.getByRole('button', { name: /^(Save|Delete)$/ }).count()).toBe(0);
  await show(lead, PHONE);
  await expectUsable(lead);
  await show(lead, WIDE);
  await lead.getByRole('link', { name: 'Make an editable copy' }).click();
  await expect.poll(() => team.inputValue()).toBe('payments');

  await visit(lead, daemon.url('/#/checks?edit=checks&name=Slow'));
  await lead.getByText('This check belongs to the team search.').waitFor();
  expect(await team.isDisabled()).toBe(true);
});
