/** The warning that answers from a chat cannot arrive, in a browser, with a mock of Slack. */

import { it, onTestFinished } from 'vitest';
import { configFile, isReady, scratch, start, until } from '../../system/blackbox/program.ts';
import { started } from '../daemon/answers/chat/adapter.ts';
import { SlackMock } from '../daemon/answers/chat/slack-mock.ts';
import { CHROMIUM, openBrowser, openPage, visit } from './browser.ts';
import { bannerLine, expectUsableOnScreens, textOf } from './expectations.ts';
import { controlsOf } from './team.ts';

it.skipIf(CHROMIUM === '')('the page warns for as long as Slack refuses the socket', async () => {
  const slack = await started(new SlackMock());
  const folder = await scratch();
  slack.intercept = ({ method }) =>
    method === 'apps.connections.open' ? { body: { ok: false, error: 'invalid_auth' } } : undefined;
  const config = await configFile(
    folder,
    `route: {receiver: team}\nreceivers: [{name: team, slack_configs: [{${slack.keys()}}]}]`,
  );
  const node = await start({ config, dataDir: `${folder}/data` });
  await until(() => isReady(node));
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page } = await openPage(browser, node.url('/'));
  const { button, link } = controlsOf(page);

  const warning = bannerLine(page, 'take no answers');
  await textOf(warning).toMatch(
    /acknowledge here\. Answers to team\/slack cannot arrive \(.*invalid_auth.*\)\.$/,
  );
  await expectUsableOnScreens(page);
  await visit(page, node.url('/#/notifications?show=receivers&open=team'));
  await button('Send a test').click();
  await textOf(page.locator('.test-panel')).toMatch(
    /delivered slack.*Answers by slack cannot arrive: .*invalid_auth/,
  );

  const mark = page.getByText('answers cannot arrive', { exact: true });
  await page.locator('.watched > li', { has: mark, hasText: 'team' }).waitFor();
  await link('Notifications').click();
  await page.locator('.integration', { has: mark, hasText: 'team' }).waitFor();
  await expectUsableOnScreens(page);
  await link('Alerts').click();
  await warning.waitFor();

  slack.intercept = () => undefined;
  await warning.waitFor({ state: 'detached' });
  await link('Incidents').click();
  await link('Events').click();
  await textOf(page.getByRole('list', { name: 'Events' })).toMatch(
    /reconnected team answers arrive again.*disconnected team answers cannot arrive/,
  );
});
