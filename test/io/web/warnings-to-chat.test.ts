/** Two teams send their warnings only to their chats in the browser, and take that back. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { URGENT, WARNINGS } from '../../../src/io/web/views/setup/matchers.ts';
import { configFile, isReady, scratch, start, until } from '../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage, visit } from './browser.ts';
import { expectMessage, expectUsableOnScreens } from './expectations.ts';

const CONFIG = `
route: {receiver: nobody, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: nobody}]
`;

it.skipIf(CHROMIUM === '')('warnings go only to the chat', { timeout: 240_000 }, async () => {
  const paths: string[] = [];
  let chatStatus = 200;
  const server = createServer(({ url = '' }, response) => {
    paths.push(url);
    response.writeHead(url === '/search' ? chatStatus : 200).end('ok');
  });
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const mock = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const folder = await scratch();
  const daemon = await start({
    config: await configFile(folder, CONFIG),
    dataDir: `${folder}/data`,
  });
  await until(() => isReady(daemon));
  const put = async (path: string, definition: object) => {
    const request = { method: 'PUT', body: JSON.stringify(definition) };
    const response = await fetch(daemon.url(`/tocsin/v1/definitions/${path}`), request);
    expect(response.ok || (await response.text())).toBe(true);
  };
  const stored = (path: string) => daemon.get(`/tocsin/v1/definitions/${path}`);
  for (const [team, person] of [
    ['platform', 'pia'],
    ['search', 'sam'],
  ] as const) {
    const isFirst = team === 'platform';
    const keys = { team, setup: isFirst ? 'first' : 'team' };
    const steps = [{ notify: [`${team}-primary`], wait: '4h' }];
    await put(`people/${person}`, { webhook_configs: [{ url: `${mock}/${person}` }] });
    await put(`teams/${team}`, { people: [person] });
    const rotations = [{ people: [person], start: '2024-01-01T09:00', shift: '1w' }];
    await put(`schedules/${team}-primary`, { team, rotations });
    await put(`escalations/${team}`, { ...keys, steps });
    await put(`escalations/${team}-can-wait`, { ...keys, steps, urgency: 'low' });
    for (const [name, base] of [
      [team, URGENT],
      [`${team}-can-wait`, WARNINGS],
    ] as const) {
      const matchers = isFirst ? base : ['team="search"', ...base];
      await put(`subscriptions/${name}`, {
        ...keys,
        matchers,
        escalation: name,
        otherwise: isFirst,
      });
    }
  }

  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const home = (team: string) => daemon.url(`/#/on-call?show=teams&team=${team}`);
  const { page } = await openPage(browser, home('search'));
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const box = page.getByLabel('Send warnings only to the chat');
  const openChoice = async (team: string) => {
    await visit(page, home(team));
    await page.getByRole('link', { name: 'Choose which alerts page' }).click();
  };
  const choose = async (isChatOnly: boolean) => {
    await box.setChecked(isChatOnly);
    await press('Save this choice');
    await page.getByText(`Warnings ${isChatOnly ? 'go only to' : 'arrive without'}`).waitFor();
  };
  const addChat = async (team: string) => {
    await visit(page, home(team));
    await press('Add a chat');
    const problem = page.getByRole('dialog').getByRole('alert');
    await page.getByLabel('Webhook URL').fill('no URL');
    await press('Save');
    await expect.poll(() => problem.innerText()).toMatch(/^Webhook URL: (?!.*_configs)/);
    await page.getByLabel('Webhook URL').fill(`${mock}/${team}`);
    await problem.waitFor({ state: 'detached' });
    await press('Save');
    await expectMessage(page, `The chat ${team}-chat is saved.`);
  };
  const expectNotified = async (team: string, ...notify: string[]) =>
    expect(await stored(`escalations/${team}-can-wait`)).toHaveProperty('definition.steps', [
      { notify, wait: '4h' },
    ]);
  const warn = (alertname: string) =>
    daemon.post('/api/v2/alerts', [{ labels: { alertname, team: 'search', severity: 'warning' } }]);

  await openChoice('search');
  await page.getByText('First add a chat').waitFor();
  expect(await box.isDisabled()).toBe(true);
  await addChat('search');
  expect(await stored('receivers/search-chat')).toHaveProperty('definition.digest.limit', 5);

  await openChoice('search');
  await page.getByText('but the catch-all gets them if the chat fails').waitFor();
  await choose(true);
  await expectUsableOnScreens(page);
  await expectNotified('search', 'search-chat');
  await warn('Slow');
  await expect.poll(() => paths, { timeout: 30_000 }).toContain('/search');
  chatStatus = 404;
  await warn('Unheard');
  await expect.poll(() => paths, { timeout: 30_000 }).toEqual(['/search', '/search', '/pia']);

  await openChoice('search');
  expect(await box.isChecked()).toBe(true);
  await choose(false);
  await expectNotified('search', 'search-primary', 'search-chat');
  await choose(true);
  await visit(page, home('search'));
  await page.getByText('go only to the chat').waitFor();
  await press('Test or change');
  await press('Remove the chat');
  await expectMessage(page, 'The chat is removed.');
  await expectNotified('search', 'search-primary');

  await addChat('platform');
  await openChoice('platform');
  await page.getByText('so nobody gets them while the chat fails').waitFor();
  await choose(true);
  await expectNotified('platform', 'platform-chat');
});
