/** Signing in and out in a browser, with a real provider and under a path prefix. */

import { readFile, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { configFile, scratch, start, until } from '../../system/blackbox/program.ts';
import { CHROMIUM, hashOf, openBrowser, openPage } from './browser.ts';
import { expectUsableOnScreens } from './expectations.ts';
import { setUpSignIn, signIn, signInLink } from './sign-in.ts';

const CONFIG = `route: {receiver: nobody}
receivers: [{name: nobody}]
people:
  - {name: ana-lopes, email: ana@example.com, webhook_configs: [{url: 'http://127.0.0.1:1'}]}
  - {name: ben, webhook_configs: [{url: 'http://127.0.0.1:1'}]}
schedules:
  - {name: databases, rotations: [{people: [ben], start: 2020-01-06T09:00, shift: 1w}]}
  - {name: web, rotations: [{people: [ben, ana-lopes], start: 2020-01-06T09:00, shift: 1w}]}`;
/** bcrypt of `bob-pass`, at the lowest possible cost. */
const BOB = '$2b$04$PtWMJe7QrMKB.ffGNVkqqOkkCpt7pRrvEtg6LH0wZJ.50PIsKzw6e';

it.skipIf(CHROMIUM === '')(
  'a person signs in, sees their shifts first, and signs out',
  async () => {
    const folder = await scratch();
    const { flags, provider, root } = await setUpSignIn(folder, {
      prefix: '/ops',
      scopes: ['read', 'silence'],
      webConfig: `basic_auth_users: {bob: ${BOB}}`,
    });
    await start({ config: await configFile(folder, CONFIG), dataDir: `${folder}/data`, flags });
    await until(async () => (await fetch(`${root}/-/ready`)).ok);
    const browser = await openBrowser();
    try {
      const { page } = await openPage(browser, `${root}/#/on-call`);
      await signInLink(page).waitFor();
      await expectUsableOnScreens(page);
      await signIn(page);

      const shifts = page.getByRole('region', { name: 'My shifts' });
      // In every second week, the next shift follows the present one.
      await shifts
        .getByText(/^(then )?from .* until /)
        .first()
        .waitFor();
      expect(await hashOf(page)).toBe('#/on-call');
      expect(await shifts.getByRole('link').allInnerTexts()).toEqual(['web']);
      const first = page.getByRole('list', { name: 'Schedules' }).getByRole('link').first();
      expect(await first.innerText()).toMatch(/^web/);
      await expectUsableOnScreens(page);

      await page.getByRole('button', { name: 'Signed in as ana-lopes' }).click();
      await page.getByText('with the role responder').waitFor();
      await expectUsableOnScreens(page);
      await page.getByRole('button', { name: 'Sign out' }).click();
      await signInLink(page).waitFor();
      expect(
        (await page.context().cookies()).filter(({ name }) => name.startsWith('tocsin')),
      ).toEqual([]);

      // The browser asks for a password only after the user has chosen that way.
      provider.isDown = true;
      const context = await browser.newContext({
        httpCredentials: { username: 'bob', password: 'bob-pass' },
      });
      const other = await context.newPage();
      await other.goto(`${root}/#/cluster`);
      await other.getByRole('link', { name: 'Sign in with a name and a password' }).click();
      await other.getByText('user bob, who may').waitFor();
    } finally {
      await browser.close();
    }
  },
  240_000,
);

it.skipIf(CHROMIUM === '')(
  'an open page follows a lost scope, a lost grant and a session that has ended elsewhere',
  async () => {
    const folder = await scratch();
    const { flags, root } = await setUpSignIn(folder, { scopes: ['read', 'silence'] });
    const web = await readFile(`${folder}/web.yml`, 'utf8');
    await start({ config: await configFile(folder, CONFIG), dataDir: `${folder}/data`, flags });
    await until(async () => (await fetch(`${root}/-/ready`)).ok);
    const browser = await openBrowser();
    try {
      const { page } = await openPage(browser, `${root}/#/on-call`);
      await signIn(page);
      const account = page.getByRole('button', { name: 'Signed in as ana-lopes' });
      const schedules = page.getByRole('list', { name: 'Schedules' });
      await account.click();
      await page.getByText('with the role responder.').waitFor();
      await writeFile(`${folder}/web.yml`, web.replace('read, silence', 'read'));
      await page.getByText('with the role viewer.').waitFor();

      await writeFile(`${folder}/web.yml`, web.replace('group: sre', 'group: other'));
      await page.getByText(/^Your access has ended\. .* no grant matches/).waitFor();
      expect(await schedules.count()).toBe(0);
      expect(await page.innerText('body')).not.toContain('does not answer');

      await writeFile(`${folder}/web.yml`, web);
      await until(async () => (await page.request.get(`${root}/tocsin/v1/me`)).ok());
      await page.reload();
      await schedules.waitFor();
      await account.waitFor();
      expect((await page.request.post(`${root}/logout`)).status()).toBe(204);
      await page.getByText('Your session has ended.').waitFor();
      await page.getByText('This page is signed out').waitFor();
      expect(await page.locator('.account').count()).toBe(0);
    } finally {
      await browser.close();
    }
  },
  240_000,
);
