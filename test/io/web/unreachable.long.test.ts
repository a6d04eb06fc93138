/** A person sends STOP to a real node: the commands, the metrics and the web interface show it, also after a restart. */

import { expect, it, onTestFinished } from 'vitest';
import {
  configFile,
  isReady,
  scratch,
  start,
  tocsin,
  until,
} from '../../system/blackbox/program.ts';
import { startCompany } from '../daemon/answers/phone/company.ts';
import { ANA, BEN } from '../daemon/answers/phone/phone-harness.ts';
import { TwilioMock } from '../daemon/answers/phone/twilio-mock.ts';
import { CHROMIUM, openBrowser, openPage, visit } from './browser.ts';
import { bannerLine, expectUsableOnScreens, textOf } from './expectations.ts';

it.skipIf(CHROMIUM === '')('every view shows a STOP until a test gets through', async () => {
  const twilio = await new TwilioMock().start();
  const folder = await scratch();
  onTestFinished(() => twilio.stop());
  const config = await configFile(
    folder,
    `route: {receiver: team}
receivers: [{name: team}]
people:
  - {name: ana, twilio_configs: [{${twilio.keys(ANA)}, interactive: true}]}
  - {name: ben, twilio_configs: [{${twilio.keys(BEN)}}, {${twilio.keys(BEN)}, type: call}]}
schedules: [{name: primary, rotations: [{people: [ana, ben], start: '2020-01-01T00:00', shift: 1w}]}]`,
  );
  for (const phone of [ANA, BEN]) twilio.reply(phone, 'STOP');
  const first = await start({ config, dataDir: `${folder}/data` });
  const metrics = async (url: string) => (await fetch(url)).text();
  await until(async () =>
    (await metrics(first.url('/metrics'))).includes('channel="ben/twilio[0]"'),
  );
  await first.kill('SIGKILL');
  twilio.messages.length = 0;

  const node = await start({ config, dataDir: `${folder}/data` });
  await until(() => isReady(node));
  const run = async (...args: string[]) => (await tocsin(...args, '--url', node.url(''))).stdout;
  expect(await metrics(node.url('/metrics'))).toContain('tocsin_people_unreachable 1');
  expect(await run('status')).toMatch(
    /ana cannot be reached: no other channel works\n.*STOP\n.*START/,
  );
  expect(await run('oncall', 'who')).toMatch(
    /ben, on call \w+ \(.*pages still go to ben\/twilio\[1\]/,
  );
  expect(await run('definition', 'ls', 'people')).toMatch(/ana .*UNREACHABLE/);

  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page } = await openPage(browser, node.url('/'));
  for (const view of ['on-call', 'on-call?show=people', 'on-call?show=people&open=ana', 'alerts']) {
    await visit(page, node.url(`/#/${view}`));
    const part = page.locator(view === 'alerts' ? '.banner' : 'main');
    await textOf(part).toMatch(/ana.*cannot be reached/);
    await expectUsableOnScreens(page);
  }

  await run('check', 'receiver', 'ana');
  const warning = bannerLine(page, 'cannot be reached');
  await textOf(warning).toMatch(/^ben cannot be reached by SMS\. Details$/);
});

it.skipIf(CHROMIUM === '')(
  'a revoked token that 19 people hold is one line of the banner',
  async () => {
    const { node } = await startCompany('each channel');
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const { page } = await openPage(browser, node.url('/'));
    const lines = page.locator('.banner > div');
    await textOf(lines.first()).toBe(
      '19 people cannot be reached by SMS or Call. Twilio refuses the credentials as wrong or revoked. ' +
        'To fix it, replace the auth_token or API key in global or in each channel, and send a test. ' +
        'No other channel works for sam. ' +
        'Other channels still reach ana (on call), ben, cem and 15 more. ' +
        'Answers cannot arrive either, so acknowledge here.',
    );
    expect(await lines.count()).toBe(1);
    await expectUsableOnScreens(page);

    await node.define('receivers/chat', { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] });
    await node.define('definitions/subscriptions/chat', {
      matchers: ['severity="critical"'],
      receiver: 'chat',
    });
    await textOf(bannerLine(page, "chat's webhook")).toMatch(/^chat's webhook [^']*$/);
  },
);
