/** An open page misses no change while it has no stream of events: at its start, and when its node crashes. */

import { expect, it, onTestFinished } from 'vitest';
import { lasting } from '../../support/ports.ts';
import { configFile, isReady, scratch, start, until } from '../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage } from './browser.ts';
import { textOf } from './expectations.ts';

const CONFIG = 'route: {receiver: nobody}\nreceivers: [{name: nobody}]\n';

it.skipIf(CHROMIUM === '')('a page catches up whenever its stream opens', async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const options = { config, dataDir: `${folder}/data`, flags: await lasting('--http') };
  let daemon = await start(options);
  const push = async (alertname: string): Promise<void> => {
    await until(() => isReady(daemon));
    expect((await daemon.post('/api/v2/alerts', [{ labels: { alertname } }])).status).toBe(200);
  };
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page } = await openPage(browser, 'about:blank');
  const heading = page.getByRole('heading', { level: 1 });
  const warning = page.getByText('The server does not answer.');

  let connect = (): void => undefined;
  const held = new Promise<void>((resolve) => (connect = resolve));
  await page.route('**/v1/events*', (route) => held.then(() => route.continue()), { times: 1 });
  await push('BeforeThePage');
  await page.goto(daemon.url('/'));
  await textOf(heading).toBe('1 active alert');
  await push('BeforeTheStream');
  connect();
  await textOf(heading).toBe('2 active alerts');

  await daemon.kill('SIGKILL');
  await warning.first().waitFor();
  expect(await heading.innerText()).toBe('2 active alerts');
  daemon = await start(options);
  await push('AfterTheRestart');
  await textOf(heading).toBe('3 active alerts');
  await expect.poll(() => warning.count()).toBe(0);
});
