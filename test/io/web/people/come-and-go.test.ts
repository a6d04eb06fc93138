/** People come and go, in a browser: a holiday, a joiner, a leaver, and the end of a user's sessions. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { ListedShift } from '../../../../src/io/service/api/schedules.ts';
import {
  CLIENT_ID,
  CLIENT_SECRET,
  CookieClient,
  startProvider,
} from '../../../support/provider.ts';
import { CHROMIUM, openBrowser, openPage, visit } from '../browser.ts';
import { expectMessage, expectUsableOnScreens, textOf } from '../expectations.ts';
import { startNode } from '../night.ts';
import { controlsOf, EMPTY_NODE } from '../team.ts';

const TOKEN = 'token-of-the-admin-0123456789';
const ADMIN = { authorization: `Bearer ${TOKEN}` };
const EXTERNAL_URL = 'http://127.0.0.1:1';
const NOW = Date.now();
const day = (days: number): string => new Date(NOW + days * 86_400_000).toISOString().slice(0, 16);
const weekly = (...people: readonly string[]) => ({
  rotations: [{ people, start: day(-2), shift: '1w' }],
});

async function openCompany() {
  const provider = await startProvider(`${EXTERNAL_URL}/login/callback`);
  const files = {
    'tocsin.yml': EMPTY_NODE,
    'oidc.secret': CLIENT_SECRET,
    token: TOKEN,
    'web.yml': `tokens: [{name: admin, scopes: [admin], token_file: token}]
oidc:
  issuer: ${provider.issuer}
  client_id: ${CLIENT_ID}
  client_secret_file: oidc.secret
  grants: [{domain: example.com, scopes: [read]}]`,
  };
  const flags = ['--web-config', 'FOLDER/web.yml', '--external-url', EXTERNAL_URL];
  const root = path.resolve(import.meta.dirname, '../../../..');
  const [browser, node] = await Promise.all([openBrowser(), startNode(root, files, flags)]);
  onTestFinished(async () => {
    await Promise.all([browser.close(), node.close()]);
  });
  const put = async (item: string, definition: object): Promise<void> => {
    const init = { method: 'PUT', headers: ADMIN, body: JSON.stringify(definition) };
    const answer = await fetch(`${node.url}/tocsin/v1/definitions/${item}`, init);
    if (!answer.ok) throw new Error(await answer.text());
  };
  for (const name of ['ana', 'ben', 'cem', 'dan'])
    await put(`people/${name}`, {
      email: `${name}@example.com`,
      webhook_configs: [{ url: `${EXTERNAL_URL}/${name}` }],
    });
  await put('schedules/primary', weekly('ana', 'ben', 'cem'));
  await put('schedules/secondary', weekly('ben', 'cem', 'ana'));
  await put('escalations/ops', {
    steps: [{ notify: ['primary'], wait: '15m' }, { notify: ['secondary'] }],
  });
  await put('subscriptions/all', { matchers: ['severity="critical"'], escalation: 'ops' });
  for (const account of ['ana', 'ben']) {
    const client = new CookieClient();
    await client.fetch(node.url + (await client.authorize(`${node.url}/login`, account)));
  }
  const { complaints, page } = await openPage(browser, 'about:blank', {
    timezoneId: 'UTC',
    extraHTTPHeaders: ADMIN,
  });
  await page.context().addInitScript(`localStorage.setItem('tocsin.author', 'root')`);
  return {
    page,
    complaints,
    put,
    open: (hash: string) => visit(page, `${node.url}/#/${hash}`),
    /** Who is on call in each of the next four shifts. */
    shifts: async (schedule: string): Promise<string> => {
      const answer = await fetch(`${node.url}/tocsin/v1/schedules/${schedule}/shifts`, {
        headers: ADMIN,
      });
      const listed = (await answer.json()) as ListedShift[];
      return listed
        .slice(0, 4)
        .map(({ people }) => people.join())
        .join(' ');
    },
  };
}

it.skipIf(CHROMIUM === '')(
  'covers a holiday, warns of a joiner, and replaces a leaver',
  async () => {
    const { complaints, open, page, put, shifts } = await openCompany();
    const { button, field } = controlsOf(page);
    const dialog = page.getByRole('dialog');
    const calendarOf = (name: string) => textOf(dialog.getByRole('group', { name }));

    // A shift that is extended over the turns of others still replaces only its own person.
    await open('on-call/primary');
    await page.locator('[aria-current=date] .shift').first().click();
    await dialog.getByText('Other times').click();
    await field('End').fill(day(16));
    await expect.poll(() => button('Only ana').getAttribute('aria-pressed')).toBe('true');
    await textOf(dialog).toContain('ben and cem stay on call.');
    await expectUsableOnScreens(page);
    await button('Away in all schedules').click();
    await dialog.getByLabel('Who covers?').selectOption('ben');
    await textOf(dialog).toContain('"ben" is their own backup');
    await expectUsableOnScreens(page);
    await dialog.getByLabel('Who covers?').selectOption('dan');
    await calendarOf('secondary').toContain('dan');
    expect(await shifts('secondary')).toBe('ben cem ana ben');
    await button('Save').click();
    await expectMessage(page, 'dan covers for ana');
    expect([await shifts('primary'), await shifts('secondary')]).toEqual([
      'dan ben cem ana',
      'ben cem dan ana',
    ]);
    await textOf(page.getByRole('region', { name: 'Absences' })).toMatch(/ana .* covered by dan/);

    // An override that names the absent person waits for a confirmation.
    await button('Override').click();
    await dialog.getByRole('button', { name: 'ana', exact: true }).click();
    await textOf(dialog).toMatch(/"ana" is away .* Put ana on call anyway/);
    await expectUsableOnScreens(page);
    expect(await shifts('primary')).toBe('dan ben cem ana');
    await page.keyboard.press('Escape');
    await button('Cancel absence').scrollIntoViewIfNeeded();
    await expectUsableOnScreens(page);
    await button('Cancel absence').click();
    await expectMessage(page, 'The absence is cancelled.');

    await open('on-call?show=people&open=ben');
    await button('Leave').waitFor();
    await expectUsableOnScreens(page);
    await button('Leave').click();
    await textOf(dialog).toContain('ben is removed from the schedule');
    await calendarOf('primary').not.toContain('ben');
    await dialog.getByLabel('Who is the successor?').selectOption('dan');
    await calendarOf('primary').toContain('dan');
    await textOf(dialog).toMatch(/ben loses 1 session.*still lets "ben" sign in/);
    await expectUsableOnScreens(page);
    await button('Hand over').click();
    await expectMessage(page, 'ben has left, and dan has taken over.');
    expect(await shifts('primary')).toBe('ana dan cem ana');

    await textOf(page.locator('.sessions')).toMatch(/^Signed in Ana@Example.com ana 1 session/);
    await expectUsableOnScreens(page);
    await button('End sessions').click();
    await dialog.getByRole('button', { name: 'End sessions' }).click();
    await expectMessage(page, 'Ana@Example.com is signed out.');
    await expect.poll(() => page.locator('.sessions').count()).toBe(0);

    await put('people/eva', { webhook_configs: [{ url: `${EXTERNAL_URL}/eva` }] });
    await put('schedules/primary', weekly('ana', 'dan', 'cem', 'eva'));
    await put('schedules/secondary', weekly('dan', 'cem', 'eva', 'ana'));
    await open('on-call?edit=schedules&name=secondary');
    await field('Definition as YAML').fill(
      JSON.stringify({ name: 'secondary', ...weekly('dan', 'cem', 'ana', 'eva') }),
    );
    await textOf(page.locator('main')).toContain('Saving makes eva their own backup');
    await expectUsableOnScreens(page);
    const link = page.getByRole('link', { name: 'Edit secondary and primary together' });
    expect(await link.getAttribute('href')).toBe('#/setup/team?schedule=secondary');

    // One button keeps a backup: in the form, and when the backup takes an override.
    await button('Make the next person the backup').click();
    await textOf(page.locator('main')).not.toContain('their own backup');
    await button('Save').click();
    await expectMessage(page, 'The schedule secondary is saved');
    await open('on-call/primary');
    await put('schedules/secondary', weekly('dan', 'cem', 'eva', 'ana'));
    await button('Override').click();
    await dialog.getByRole('button', { name: 'dan', exact: true }).click();
    await textOf(dialog).toContain('page the same person');
    await expectUsableOnScreens(page);
    await button('Make the next person the backup').click();
    await expectMessage(page, 'The backup is then cem.');
    // The leaver's page may ask for the person once more before it closes.
    expect(complaints.filter((each) => !each.includes('status of 404'))).toEqual([]);
  },
  240_000,
);
