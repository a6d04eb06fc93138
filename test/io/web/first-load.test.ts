/** Measures in a real browser every file that a first visit downloads. The answers of the API do not count. */

import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { CHROMIUM, openBrowser, openPage } from './browser.ts';
import { startNode } from './night.ts';
import { startChannel } from './team.ts';

/** Bytes of gzip that a first visit may cost. */
const FIRST_LOAD_MAX = 59_000;

/** bcrypt of `bob-pass`, at the lowest possible cost. */
const BOB = '$2b$04$PtWMJe7QrMKB.ffGNVkqqOkkCpt7pRrvEtg6LH0wZJ.50PIsKzw6e';

const configuration = (url: string): string => `
people: [{name: bob, login: bob, webhook_configs: [{url: '${url}/broken'}]}]
teams: [{name: data, people: [bob]}]
escalations: [{name: data, team: data, steps: [{notify: [bob], wait: 1h}]}]
receivers: [{name: chat}]
route: {receiver: chat, group_wait: 0s, escalation: data}`;

it.skipIf(CHROMIUM === '')(
  `a first visit of a signed-in person who is paged costs at most ${FIRST_LOAD_MAX} bytes`,
  { timeout: 120_000 },
  async () => {
    const [browser, channel] = await Promise.all([openBrowser(), startChannel()]);
    const files = {
      'tocsin.yml': configuration(channel.url),
      'web.yml': `basic_auth_users: {bob: ${BOB}}`,
    };
    const root = path.resolve(import.meta.dirname, '../../..');
    const node = await startNode(root, files, ['--web-config', 'FOLDER/web.yml']);
    onTestFinished(async () => {
      await Promise.all([browser.close(), node.close()]);
      channel.close();
    });
    const extraHTTPHeaders = { Authorization: `Basic ${btoa('bob:bob-pass')}` };
    const { page } = await openPage(browser, 'about:blank', { extraHTTPHeaders });
    const data = [{ labels: { alertname: 'DiskFull', severity: 'critical' } }];
    await page.request.post(`${node.url}/api/v2/alerts`, { data, failOnStatusCode: true });
    await expect.poll(() => channel.ledger).not.toEqual([]);
    const urls = new Set<string>();
    page.on('request', (request) => {
      if (!/\/(?:api\/v2|tocsin\/v1)\//.test(request.url())) urls.add(request.url());
    });

    await page.goto(`${node.url}/#/alerts`);
    for (const name of ['Signed in as bob', 'My teams', 'Acknowledge 1 alert paging you'])
      await page.getByRole('button', { name }).waitFor();
    // The warnings come last.
    await page.getByText('Correct the channel').waitFor();

    // A browser without a window does not request the icon.
    urls.add(await page.evaluate<string>('document.querySelector("link[rel=icon]").href'));
    const sizes = new Map<string, number>();
    for (const url of urls)
      sizes.set(url, gzipSync(await (await page.request.get(url)).body(), { level: 9 }).length);
    const bytes = [...sizes.values()].reduce((sum, size) => sum + size);
    // A failure lists the files.
    expect({ bytes, sizes }).toSatisfy(() => bytes <= FIRST_LOAD_MAX);
  },
);
