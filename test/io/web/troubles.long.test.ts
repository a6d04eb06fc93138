/** Troubles of real nodes, as the log, the command line and the browser show them. */

import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { hasTool } from '../../support/tools.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import {
  configFile,
  leaderOf,
  scratch,
  start,
  together,
  until,
  type Daemon,
} from '../../system/blackbox/program.ts';
import { CHROMIUM, isTooWide, obstacles, openBrowser, openPage, PHONE, show } from './browser.ts';

const QUIET = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
const TOKEN = 'push-token-0123456789abcdef';
const PATIENT = { timeout: 120_000 };

const ask = (daemon: Daemon, ...args: string[]) => inProcess(...args, '--url', daemon.url(''));

async function pageOf(daemon: Daemon, path: string) {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  return (await openPage(browser, daemon.url(path))).page;
}

it.runIf(hasTool('prometheus') && CHROMIUM !== '')(
  'a login that cuts off Prometheus, and an empty file of a secret, are loud until they are repaired',
  async () => {
    // given
    const folder = await scratch();
    const write = (name: string, text: string) => writeFile(`${folder}/${name}`, text);
    await write('pushover', '');
    await write('push.token', TOKEN);
    await write('prometheus.token', 'an-old-token');
    await write('rules.yml', 'groups: [{name: g, rules: [{alert: Down, expr: vector(1)}]}]\n');
    await write('client.yml', `authorization: {credentials: ${TOKEN}}\n`);
    await write('web.yml', 'tokens: [{name: all, scopes: [admin], token_file: push.token}]\n');
    const config = await configFile(folder, `global: {pushover_token_file: pushover}\n${QUIET}`);
    const daemon = await start({
      config,
      dataDir: `${folder}/data`,
      flags: ['--web-config', `${folder}/web.yml`],
    });
    const status = async (): Promise<string> =>
      (await ask(daemon, 'status', '--web-client-config', `${folder}/client.yml`)).stdout;
    await write(
      'prometheus.yml',
      `global: {evaluation_interval: 1s}
rule_files: [rules.yml]
alerting:
  alertmanagers:
    - static_configs: [{targets: ['${daemon.addresses.http}']}]
      authorization: {credentials_file: prometheus.token}
`,
    );
    // when
    const flags = [
      `--config.file=${folder}/prometheus.yml`,
      `--storage.tsdb.path=${folder}/tsdb`,
      '--web.listen-address=127.0.0.1:0',
      '--rules.alert.resend-delay=1s',
    ];
    const prometheus = spawn('prometheus', flags, { stdio: 'ignore' });
    onTestFinished(() => void prometheus.kill('SIGKILL'));
    // then
    const refusal =
      'n1 refuses alerts from Prometheus at 127.0.0.1, which sends wrong credentials.';
    await expect.poll(status, PATIENT).toMatch(new RegExp(`^${refusal}\n`));
    expect(await status()).toContain(`global.pushover_token_file: ${folder}/pushover is empty.`);
    const page = await pageOf(daemon, '/-/healthy');
    await page.setExtraHTTPHeaders({ authorization: `Bearer ${TOKEN}` });
    await page.goto(daemon.url('/'));
    // Only the first line of the banner shows its details at once.
    await page.getByRole('alert').getByRole('button', { name: 'Details' }).click();
    await page.getByRole('alert').getByText(refusal).waitFor();
    await page.getByText('No alert to show').waitFor();
    expect(await obstacles(page)).toEqual([]);
    await page.goto(daemon.url('/#/setup/done'));
    await page.locator('.signs').getByText(refusal).waitFor();
    await show(page, PHONE);
    expect(await isTooWide(page)).toBe(false);
    // when
    await write('prometheus.token', TOKEN);
    await write('pushover', 'a-token');
    // then
    await expect.poll(status, PATIENT).not.toMatch(/refuses|cannot use/);
    await page.getByText(refusal).first().waitFor({ state: 'detached' });
    const lines = () => daemon.log.filter((line) => line.includes('refused-sender'));
    await until(() => lines().at(-1)?.includes('trouble ended') === true);
    expect(lines()[0]).toMatch(/error.*a sender is refused/);
    expect(lines().filter((line) => line.includes('trouble ended'))).toHaveLength(1);
    expect(daemon.log.join('\n')).toMatch(/error.*the file of a secret is unusable/);
  },
  300_000,
);

it.runIf(CHROMIUM !== '')(
  'a removed member and a lost majority are loud',
  async () => {
    // given
    const folder = await scratch();
    const config = await configFile(folder, QUIET);
    const member = (name: string, ...flags: string[]) =>
      start({ config, name, dataDir: `${folder}/${name}`, flags });
    const a = await member('a');
    const b = await member('b', '--join', a.addresses.peer);
    const c = await member('c', '--join', a.addresses.peer);
    await together([a, b, c]);
    const status = async (daemon: Daemon): Promise<string> => (await ask(daemon, 'status')).stdout;
    await expect.poll(() => status(a), PATIENT).toMatch(/\b3 of 3\b.*\b1 more\b/);
    // when
    expect((await ask(a, 'members', 'remove', 'c')).code).toBe(0);
    // then
    const removal = 'c was removed from the cluster.';
    await expect.poll(() => status(c), PATIENT).toContain(removal);
    expect((await ask(c, 'members', 'list')).stderr).toContain(removal);
    expect((await ask(c, 'alert', 'ls')).stderr).toContain(removal);
    expect((await fetch(c.url('/-/healthy'))).status).toBe(503);
    const page = await pageOf(c, '/#/cluster');
    await page.getByRole('alert').getByText(removal).waitFor();
    expect((await page.getByRole('alert').innerText()).match(/was removed/g)).toHaveLength(1);
    // when
    const d = await member('d', '--join', a.addresses.peer);
    await expect.poll(() => status(a), PATIENT).toContain('3 of 3');
    // A new member is listed by its id until its name is in the log.
    await expect.poll(() => status(a), PATIENT).toMatch(/^d +(follower|leader) /m);
    await leaderOf([a, b, d]);
    await Promise.all([b.kill('SIGKILL'), d.kill('SIGKILL')]);
    // then
    await expect.poll(() => status(a), PATIENT).toMatch(/^a has no leader/);
    expect(await ask(a, 'status')).toMatchObject({
      code: 4,
      stdout: expect.stringMatching(
        /no answer from b, d\..*(sends no notifications now|pages alone).*The majority is lost/s,
      ),
    });
    expect((await ask(a, 'silence', 'ls')).stderr).toContain('tocsin snapshot show now');
    expect((await ask(a, 'snapshot', 'show', 'now')).code).toBe(0);
    expect((await fetch(a.url('/-/healthy'))).status).toBe(200);
    await page.goto(a.url('/'));
    await page.getByRole('alert').getByText('a has no leader').waitFor();
    expect(await page.locator('.banner [role=alert]').count()).toBe(1);
    await until(() => /error.*this node has no leader/.test(a.log.join('\n')));
  },
  300_000,
);
