/** An engineer without the scope admin looks after her own channels on a phone. */

import { writeFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import {
  configFile,
  isReady,
  Receiver,
  scratch,
  start,
  until,
} from '../../system/blackbox/program.ts';
import { TwilioMock } from '../daemon/answers/phone/twilio-mock.ts';
import { codeIn, HASH, NEW, OLD, otherThan, twilioProvider } from '../daemon/http/me/rig.ts';
import { CHROMIUM, openBrowser, openPage, PHONE, show, visit } from './browser.ts';
import { expectMessage, expectUsable, textOf } from './expectations.ts';
import { userOf } from './setup/user.ts';

const USERS = ['root', 'ana', 'ben', 'shared'];
const WEB = `basic_auth_users: {${USERS.map((user) => `${user}: '${HASH}'`).join(', ')}}
basic_auth_scopes: {root: [admin], ana: [read, silence], ben: [read, silence], shared: [read, silence]}`;

it.skipIf(CHROMIUM === '')('the page Me', async () => {
  const twilio = await new TwilioMock().start();
  onTestFinished(() => twilio.stop());
  const folder = await scratch();
  const source = `global: {${twilioProvider(twilio)}, ntfy_api_url: '${twilio.origin}'}
route: {receiver: team}
receivers: [{name: team}]
people: [{name: ben, login: ben, twilio_configs: [{to: '+15005550010'}]}]`;
  await writeFile(`${folder}/web.yml`, WEB);
  const daemon = await start({
    config: await configFile(folder, source),
    dataDir: `${folder}/data`,
    flags: ['--web-config', `${folder}/web.yml`],
  });
  await until(() => isReady(daemon));
  const define = (path: string, body: object) =>
    fetch(daemon.url(`/tocsin/v1/definitions/${path}`), {
      method: 'PUT',
      headers: { authorization: `Basic ${btoa('root:secret')}` },
      body: JSON.stringify(body),
    });
  await define('people/ana', {
    ntfy_configs: [{ topic: 'anas-topic' }],
    webhook_configs: [{ url: twilio.origin, after: '10m' }],
    twilio_configs: [
      { to: OLD, urgency: 'high' },
      { to: OLD, type: 'call', after: '5m' },
    ],
  });
  const rotations = [{ people: ['ana', 'ben'], start: '2026-01-05T09:00', shift: '1w' }];
  await define('schedules/primary', { rotations });
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const openAs = async (username: string) => {
    const httpCredentials = { username, password: 'secret' };
    const { page } = await openPage(browser, daemon.url('/#/on-call'), { httpCredentials });
    await show(page, PHONE);
    await page.locator('.tabs').getByRole('link', { name: 'Me', exact: true }).click();
    return page;
  };

  const page = await openAs('ana');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const channels = page.locator('.my-channels');
  await press('Change SMS');
  await page.getByLabel('Phone number').fill('0171 555');
  await press('Send me a code');
  await page.getByText('This is not a destination; write a phone number').waitFor();
  await page.getByLabel('Phone number').fill(NEW);
  await expectUsable(page, true);
  await press('Send me a code');
  await page.getByText('Nothing has changed yet.').waitFor();
  // A phone often discards the page while its user reads the SMS.
  await page.reload();
  const code = codeIn(twilio.textsTo(NEW)[0]);
  await page.getByLabel('Code').fill(otherThan(code));
  await press('Confirm');
  await page.getByText('you have 4 more tries').waitFor();
  await expectUsable(page, true);
  await page.getByLabel('Code').fill(code);
  await press('Confirm');
  await expectMessage(page, 'Your channels are saved.');
  await textOf(channels).toContain(`Call ${NEW} After 5m`);

  await press('Change Call');
  await page.getByLabel('When a page reaches me').selectOption('2m');
  await press('Save');
  await textOf(channels).toContain(`Call ${NEW} After 2m`);
  await press('Test SMS');
  await until(() => twilio.textsTo(NEW).length === 2);
  for (const message of twilio.messages) message.status = 'delivered';
  await channels.getByText('delivered').waitFor();
  const refusal = { code: 21_211, message: 'The "To" number is not valid.', status: 400 };
  twilio.intercept = (method) => (method === 'POST' ? [400, refusal] : undefined);
  await press('Test SMS');
  await textOf(channels).toContain('status 400: The "To" number is not valid.');
  await textOf(channels).not.toMatch(/[{}]|Answers can arrive/);
  expect(await page.content()).not.toContain('anas-topic');
  await press('Link for primary');
  await press('Create link');
  await textOf(page.getByRole('list', { name: 'Links' })).toContain('ana, created');
  await press('Close');
  await press('Change ntfy');
  await press('Remove');
  await press('Remove channel');
  await textOf(channels).not.toContain('ntfy');
  await page.getByText('None of your channels takes quiet messages').waitFor();
  await press('Add a channel');
  await page.getByRole('dialog').getByLabel('Channel').selectOption('call');
  await press('Save');
  await textOf(channels).toContain(`Call ${NEW} After 5m`);
  await expectUsable(page, true);
  await press('I am away');
  await page
    .getByRole('dialog')
    .getByRole('option', { name: 'ben' })
    .waitFor({ state: 'attached' });

  const ofFile = await openAs('ben');
  await ofFile.getByText('Ask an administrator to change them there.').waitFor();
  const withoutPerson = await openAs('shared');
  await withoutPerson.getByText('Ask an administrator to enter shared in your profile').waitFor();
});

it.skipIf(CHROMIUM === '')(
  'the setup gives the user of a password a person with that login',
  async () => {
    const folder = await scratch();
    const ntfy = await Receiver.listen();
    await writeFile(`${folder}/web.yml`, WEB);
    const daemon = await start({
      config: await configFile(folder, 'route: {receiver: team}\nreceivers: [{name: team}]'),
      dataDir: `${folder}/data`,
      flags: ['--web-config', `${folder}/web.yml`],
    });
    await until(() => isReady(daemon));
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const httpCredentials = { username: 'root', password: 'secret' };
    const { page } = await openPage(browser, daemon.url('/#/setup/phone'), { httpCredentials });
    const { button, field, link, look } = userOf(page, '');
    const login = page.getByLabel('User name for signing in');

    await link('Choose another channel').click();
    await button('Save').waitFor();
    expect([await login.isVisible(), await login.inputValue()]).toEqual([true, 'root']);
    await visit(page, daemon.url('/#/setup/phone'));
    await field('Your name').fill('rita');
    await field('ntfy server').fill(new URL(ntfy.url).origin);
    expect(await login.inputValue()).toBe('root');
    await look('phone-with-login');
    await button('Connect my phone').click();
    await page.getByRole('img', { name: /^QR code/ }).waitFor();

    await visit(page, daemon.url('/#/on-call'));
    await link('Me').click();
    await textOf(page.locator('.my-channels')).toContain('ntfy');

    await visit(page, daemon.url('/#/setup/team'));
    await button('Add a colleague').click();
    await field('Name').fill('Ben');
    expect([await login.inputValue(), await field('ntfy server').inputValue()]).toEqual([
      'ben',
      new URL(ntfy.url).origin,
    ]);
    await button('Add').click();
    await button('Done').click();
    // This person has no `login`, but has the name of a user.
    await page.request.put(daemon.url('/tocsin/v1/definitions/people/shared'), { data: {} });
    const matched = await openPage(browser, daemon.url('/#/on-call?show=me'), {
      httpCredentials: { ...httpCredentials, username: 'shared' },
    });
    await matched.page.getByText('You have no channel').waitFor();
    await visit(page, daemon.url('/#/setup/done'));
    await page.getByText('Everybody has a way to sign in').waitFor();
  },
);
