/** Signing in with Glewlwyd and through oauth2-proxy, in a browser and with the lines of docs/guides/sign-in-recipes.md. */

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import type { Browser, Page } from 'playwright-core';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { ROUTES } from '../../../src/io/daemon/http/route-table.ts';
import { freePort } from '../../support/ports.ts';
import { CLIENT_SECRET, startProvider } from '../../support/provider.ts';
import { recipeBlocks } from '../../support/sign-in-recipes.ts';
import { hasTool } from '../../support/tools.ts';
import { configFile, scratch, start, until } from '../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage } from './browser.ts';
import { expectUsableOnScreens } from './expectations.ts';
import { GLEWLWYD_FILES, signInWithGlewlwyd, startGlewlwyd } from './glewlwyd.ts';

const PING_KEY = 'key-of-the-heartbeat-0123456789';
const INTAKE_KEY = '0123456789abcdef0123456789abcdef';
const CONFIG = `route: {receiver: nobody}
receivers: [{name: nobody}]
people: [{name: ana-lopes, email: ana@example.com, webhook_configs: [{url: 'http://127.0.0.1:1'}]}]
heartbeats: [{name: tool, interval: 1h, grace: 1h, key: ${PING_KEY}}]
intakes: [{name: tool, key: ${INTAKE_KEY}}]`;
const TOKEN = 'token-of-prometheus-0123456789';

/** Starts a node with the web configuration `web`. Its folder has the files that the recipes name. */
async function startNode(web: string, flags: readonly string[]) {
  const folder = await scratch();
  await writeFile(`${folder}/oidc.secret`, `${CLIENT_SECRET}\n`, { mode: 0o600 });
  await writeFile(`${folder}/prometheus.token`, TOKEN, { mode: 0o600 });
  await writeFile(`${folder}/web.yml`, web);
  const daemon = await start({
    config: await configFile(folder, CONFIG),
    dataDir: `${folder}/data`,
    flags: ['--web-config', `${folder}/web.yml`, ...flags],
  });
  await until(async () => (await fetch(daemon.url('/-/ready'))).ok);
  return { daemon, folder };
}

async function ownBrowser(): Promise<Browser> {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  return browser;
}

it.skipIf(CHROMIUM === '' || !existsSync(GLEWLWYD_FILES))(
  'with Glewlwyd, a user is their person, and a stranger is told why they are refused',
  async () => {
    const address = `127.0.0.1:${await freePort()}`;
    const root = `http://${address}`;
    const provider = await startGlewlwyd(`${root}/login/callback`, [
      'ana@example.com',
      'eve@other.example',
    ]);
    const [web = ''] = recipeBlocks('Glewlwyd');
    const flags = ['--http', address, '--external-url', root];
    await startNode(web.replace('https://glewlwyd.example.com', provider), flags);
    const browser = await ownBrowser();
    const signIn = async (name: string): Promise<Page> => {
      const { page } = await openPage(browser, root, { locale: 'en' });
      onTestFailed(async () =>
        console.error(page.url(), await page.innerText('body').catch(() => '')),
      );
      await signInWithGlewlwyd(page, name);
      return page;
    };

    const ana = await signIn('ana');
    await ana.getByRole('button', { name: 'Signed in as ana-lopes' }).click();
    await ana.getByText('with the role editor').waitFor();

    const eve = await signIn('eve');
    await eve.getByText('No grant matches eve@other.example').waitFor();
    await eve.getByText('domain example.com').waitFor();
    await expectUsableOnScreens(eve);
  },
);

/** Runs the manual's commands in front of a node. Returns the URLs of the proxy and of the node. */
async function startBehindProxy(moreFlags: string): Promise<{ root: string; direct: string }> {
  const address = `127.0.0.1:${await freePort()}`;
  const root = `http://${address}`;
  const provider = await startProvider(`${root}/oauth2/callback`);
  const [web = ''] = recipeBlocks('oauth2-proxy');
  const { daemon, folder } = await startNode(web, [
    '--external-url',
    root,
    '--trusted-proxy',
    '127.0.0.1',
  ]);
  const [commands = ''] = recipeBlocks('oauth2-proxy', 'sh');
  const script = commands
    .replace('https://login.example.com', provider.issuer)
    .replace('https://tocsin.example.com', root)
    .replace('127.0.0.1:4180', address)
    .replace('http://127.0.0.1:9093', daemon.url(''));
  const child = spawn('sh', ['-c', `${script} ${moreFlags}`], { cwd: folder });
  const log: string[] = [];
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data) => log.push(String(data)));
  onTestFailed(() => console.error(log.join('')));
  onTestFinished(() => void child.kill('SIGKILL'));
  await until(async () => {
    if (child.exitCode !== null) throw new Error('oauth2-proxy has ended');
    return fetch(`${root}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  });
  return { root, direct: daemon.url('') };
}

async function signInAtProxy(page: Page, account: string): Promise<void> {
  await page.getByRole('button', { name: 'Sign in with OpenID Connect' }).click();
  await page.locator('[name=login]').fill(account);
  await page.locator('[name=password]').fill('any');
  await page.getByRole('button', { name: 'Sign-in' }).click();
  await page.getByRole('button', { name: 'Continue' }).click();
}

async function push(root: string, alertname: string, headers: object): Promise<number> {
  const body = JSON.stringify([{ labels: { alertname } }]);
  const all = { 'content-type': 'application/json', ...headers };
  return (await fetch(`${root}/api/v2/alerts`, { method: 'POST', headers: all, body })).status;
}

const WITH_TOKEN = { authorization: `Bearer ${TOKEN}` };

it.skipIf(CHROMIUM === '' || !hasTool('oauth2-proxy'))(
  'through oauth2-proxy, a user is their person, programs keep their tokens, and the page notices the end of the sign-in',
  async () => {
    const { root } = await startBehindProxy('');
    expect(await push(root, 'DiskFull', WITH_TOKEN)).toBe(200);
    // The proxy removes a client's own claim to be a user, also on a skipped route.
    expect(await push(root, 'Claimed', { 'x-forwarded-email': 'ana@example.com' })).toBe(401);
    const browser = await ownBrowser();
    const { page } = await openPage(browser, root);
    await signInAtProxy(page, 'ana');
    await page.getByRole('button', { name: 'Signed in as ana-lopes' }).waitFor();
    await page.getByText('DiskFull').first().waitFor();
    const me = await page.evaluate("fetch('tocsin/v1/me').then((answer) => answer.json())");
    expect(me).toMatchObject({ scopes: ['read', 'silence', 'define'] });
    const change =
      "fetch('api/v2/silences', {method: 'POST', body: '{}'}).then(({ status }) => status)";
    // The change passes the check of origins, and only its body is refused.
    expect([400, 422]).toContain(await page.evaluate(change));

    // The cookie expires. The stream of events stays open, and its next event makes the page read again.
    await page.context().clearCookies({ name: /^_oauth2_proxy/ });
    await push(root, 'LoadHigh', WITH_TOKEN);
    await page.getByText('Your sign-in has ended. This page shows what was last read.').waitFor();
    await page.locator('.reading.broken').getByText('signed out').waitFor();
    expect(await page.locator('.problem').count()).toBe(0);
    await expectUsableOnScreens(page);
    await page.getByRole('button', { name: 'Reload and sign in' }).click();
    await page.getByRole('button', { name: 'Sign in with OpenID Connect' }).click();
    await page.getByText('LoadHigh').first().waitFor();

    // Other proxies redirect every request to their login.
    const headers = { location: `${root}/oauth2/sign_in` };
    await page.route('**/tocsin/v1/**', (route) => route.fulfill({ status: 302, headers }));
    await push(root, 'QueueLong', WITH_TOKEN);
    await page.getByRole('button', { name: 'Reload and sign in' }).waitFor();

    const { page: stranger } = await openPage(browser, root);
    await signInAtProxy(stranger, 'eve');
    await stranger.getByText(/the groups <b>others.*group sre.*proxy_auth\.grants/).waitFor();
  },
);

it.skipIf(!hasTool('oauth2-proxy'))(
  'oauth2-proxy with --pass-authorization-header removes the token of a program, as the manual warns',
  async () => {
    const { root } = await startBehindProxy('--pass-authorization-header');
    expect(await push(root, 'DiskFull', WITH_TOKEN)).toBe(401);
  },
);

/** The routes that programs and links use. The other public routes belong to the web interface. */
const WITHOUT_LOGIN = Object.entries(ROUTES)
  .filter(([key, { carriesAlerts, hasSecretPath }]) => {
    const isProbe = /^GET \/(?:-\/healthy|-\/ready|metrics)$/.test(key);
    return carriesAlerts === true || hasSecretPath === true || isProbe;
  })
  .map(([key]) => key.replaceAll(/:\w+/g, 'x').split(' ') as [method: string, path: string]);

it.skipIf(!hasTool('oauth2-proxy'))(
  'oauth2-proxy lets Tocsin answer each route of programs and links, and asks for a login elsewhere',
  async () => {
    const { direct, root } = await startBehindProxy('');
    const answerOf = async (url: string, method: string) => {
      const { headers, status } = await fetch(url, { method, redirect: 'manual' });
      return { status, type: headers.get('content-type') };
    };
    expect(WITHOUT_LOGIN.length).toBeGreaterThan(20);
    for (const [method, path] of WITHOUT_LOGIN) {
      const wanted = await answerOf(direct + path, method);
      // The proxy's own refusal has the status 403.
      expect.soft(wanted.status, path).not.toBe(403);
      expect.soft(await answerOf(root + path, method), `${method} ${path}`).toEqual(wanted);
    }
    for (const path of ['/', '/api/v2/alerts', '/tocsin/v1/intakes', '/tocsin/v1/status?a=/in/'])
      expect(await (await fetch(root + path)).text()).toContain('Sign in with OpenID Connect');
  },
);

it.skipIf(!hasTool('oauth2-proxy'))(
  'through oauth2-proxy, each kind of sender is accepted with its own credential',
  async () => {
    const { root } = await startBehindProxy('');
    const genie = { authorization: `GenieKey ${INTAKE_KEY}` };
    const basic = { authorization: `Basic ${btoa(`any:${INTAKE_KEY}`)}` };
    const payload = { summary: 'Down', source: 'db-1', severity: 'critical' };
    const requests: readonly (readonly [path: string, body: object, headers?: object])[] = [
      ['/in/pagerduty/v2/enqueue', { routing_key: INTAKE_KEY, event_action: 'trigger', payload }],
      ['/in/opsgenie/v2/alerts', { message: 'Down', alias: 'db-1/disk' }, genie],
      ['/in/opsgenie/v2/alerts', { message: 'Down', alias: 'db-2' }, basic],
      [`/in/opsgenie/v2/alerts?apiKey=${INTAKE_KEY}`, { message: 'Down', alias: 'db-3' }],
      ['/in/opsgenie/v2/alerts/db-1%2Fdisk/close?identifierType=alias', {}, genie],
      ['/in/opsgenie/v2/heartbeats/tool/ping', {}, genie],
      [`/in/webhook/${INTAKE_KEY}`, { alert_uid: 'a', title: 'Down' }],
      [`/integrations/v1/formatted_webhook/${INTAKE_KEY}/`, { alert_uid: 'b', title: 'Down' }],
      [`/integrations/v1/formatted_webhook/${INTAKE_KEY}/heartbeat/`, {}],
      [`/ping/${PING_KEY}`, {}],
      ['/ping/tool/0', {}, WITH_TOKEN],
      ['/tocsin/v1/observations', [{ series: 'a.load', value: 1 }], WITH_TOKEN],
    ];
    for (const [path, body, headers] of requests) {
      const { status } = await fetch(root + path, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...headers },
        body: JSON.stringify(body),
        redirect: 'manual',
      });
      expect.soft([200, 202, 204], path).toContain(status);
    }
    // The manual warns that the proxy redirects these paths.
    for (const path of ['/in/opsgenie//v2/alerts', '/in/opsgenie/v2/alerts/%2Fvar/close'])
      expect((await fetch(root + path, { method: 'POST', redirect: 'manual' })).status).toBe(301);
  },
);
