/** A person who cannot be reached is known before the next page: after STOP, a blocked bot or a revoked token. */

import { describe, expect, onTestFinished, test } from 'vitest';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import { unreachableLines } from '../../../../../src/io/cli/client/unreachable.ts';
import { sendTest } from '../../../../../src/io/connectors/notify/test-notification.ts';
import { reportTest } from '../../../../../src/io/daemon/answers/obstacle-reports.ts';
import { runAnswers } from '../../../../../src/io/daemon/answers/run-answers.ts';
import type { Unreachable } from '../../../../../src/io/service/api/unreachable.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { sendThrough } from '../../../connectors/notify/send-through.ts';
import { NOON } from '../../http/harness.ts';
import { started } from '../chat/adapter.ts';
import { SlackMock } from '../chat/slack-mock.ts';
import { TelegramMock } from '../chat/telegram-mock.ts';
import { ANA, BEN, EXTERNAL, PhoneHarness, settled, STRANGER } from './phone-harness.ts';
import { AUTH_TOKEN, OUR_NUMBER } from './twilio-mock.ts';

const SCHEDULE = `
schedules: [{name: primary, rotations: [{people: [ben, ana], start: '${new Date(NOON).toISOString().slice(0, 10)}T00:00', shift: 1w}]}]`;

/** Runs a leader's real work for answers. `edit` changes the file, in which ben is on call now and ana next. */
async function open(edit = (source: string) => source) {
  const phone = await PhoneHarness.open();
  const { clock, node } = phone.harness;
  const { logger, notifiers, twilio } = phone;
  const lead = () =>
    runAnswers({
      node,
      clock,
      logger,
      notifiers,
      localTimeIn,
      random: { uuid: () => 'fresh' },
      externalUrl: () => EXTERNAL,
    });
  let stop = lead();
  onTestFinished(() => stop());
  const reload = (change = (source: string) => source) =>
    phone.configure('', (source) => change(edit(source + SCHEDULE)));
  reload();
  const until = (holds: () => boolean) => settled(() => (clock.advance(20), holds()));
  const polls = () => twilio.requests.filter((each) => each.startsWith('GET')).length;
  return {
    phone,
    twilio,
    reload,
    until,
    obstacles: (count: number) => until(() => phone.state.obstacles.size === count),
    /** Waits until a poll that began after this call has been worked through. */
    polled: (before = polls()) => until(() => polls() > before + 1),
    failOver: async () => {
      await stop();
      stop = lead();
      node.fold([{ kind: 'clock' }]);
    },
    listed: async () => {
      const answer = (await phone.harness.get('/tocsin/v1/attention')).json();
      return (answer as { unreachable?: { first: Unreachable[] } }).unreachable?.first ?? [];
    },
  };
}

function summary(all: readonly Unreachable[]): readonly string[] {
  return all.flatMap(({ channels }) =>
    channels.map((each) => `${each.integration} ${each.obstacle}`),
  );
}

describe('STOP', () => {
  test('shows at once beside the person and on their schedule, and START ends it', async () => {
    const { failOver, listed, obstacles, phone, polled, twilio } = await open();
    twilio.reply(STRANGER, 'STOP');
    for (const word of ['start', 'Help', ' Stop ']) twilio.reply(ANA, word);
    await obstacles(1);
    await failOver();
    await polled();

    const ana = {
      name: 'ana',
      channels: [{ obstacle: 'unsubscribed', fix: `send START from that phone to ${OUR_NUMBER}` }],
      otherChannels: [],
      schedules: [{ name: 'primary', when: 'next' }],
    };
    expect(await listed()).toMatchObject([ana]);
    const status = await unreachableLines(await listed(), {
      url: phone.harness.url,
      timeout: 30_000,
    });
    expect(status[1]).toMatch(/^ {2}ana's SMS, since /);
    const get = async (path: string) => (await phone.harness.get(`/tocsin/v1/${path}`)).json();
    expect(await get('schedules')).toMatchObject([{ people: ['ben'], unreachable: [ana] }]);
    expect(await get('definitions/people/ana')).toMatchObject({ status: { unreachable: ana } });
    expect(phone.logged.join()).toMatch(/channel cannot be reached.*"person":"ana"/);

    twilio.reply(ANA, 'YES');
    await obstacles(0);
    await polled();
    expect([twilio.textsTo(ANA), twilio.textsTo(STRANGER)]).toEqual([[], []]);
  });

  test('is not assumed for a longer text, and a mere "yes" is told that it changes nothing', async () => {
    const { phone, twilio, until } = await open();
    twilio.reply(ANA, 'stop please');
    twilio.reply(BEN, 'yes');
    await until(() => twilio.textsTo(ANA).length + twilio.textsTo(BEN).length === 2);
    expect(phone.state.obstacles.size).toBe(0);
  });

  test('outlasts a rename, new credentials and the receipt of an earlier SMS, but not a new number', async () => {
    const { listed, obstacles, phone, reload, twilio } = await open();
    await phone.fire('A');
    twilio.reply(ANA, 'STOP');
    await obstacles(1);
    const [[notification = ''] = []] = entries(phone.state.followed);
    const receipt = { result: 'delivered', status: 201, detail: '', tookMs: 60_000 } as const;
    phone.harness.node.fold([{ kind: 'outcome', notification, try: 1, ...receipt }]);
    reload((source) => source.replaceAll(/\bana\b/g, 'anna').replace(AUTH_TOKEN, 'another'));
    expect(summary(await listed())).toEqual(['anna/twilio[0] unsubscribed']);
    reload((source) => source.replace(ANA, STRANGER));
    expect(phone.state.obstacles.size).toBe(0);
  });

  test('is learned from a refused page, and ends with the next page or test that gets through', async () => {
    const { listed, phone, twilio, until } = await open((source) =>
      source.replaceAll(', interactive: true', ''),
    );
    const { clock, node } = phone.harness;
    const refuse = async (alertname: string) => {
      twilio.intercept = () => [400, { code: 21_610 }];
      expect(await phone.fire(alertname)).toMatchObject([{ result: 'rejected' }]);
      expect(summary(await listed())).toEqual(['ana/twilio[0] unsubscribed']);
      twilio.intercept = () => undefined;
      clock.advance(1_000);
    };
    await refuse('A');
    await phone.fire('B');
    expect(await listed()).toEqual([]);
    // Ana had an obstacle when her step was taken, so ben's step does not wait.
    expect(await phone.notify()).toHaveLength(1);

    await refuse('C');
    void sendTest(
      { receiver: 'ana', labels: {}, clusterId: 'c', externalUrl: EXTERNAL, node: 'n1' },
      {
        state: phone.state,
        notifiers: phone.notifiers,
        clock,
        report: (...found) => reportTest(node, ...found),
      },
    );
    await until(() => phone.state.obstacles.size === 0);
    expect(phone.state.failures.size).toBe(0);
  });
});

describe('the report of a carrier', () => {
  /** Answers each poll for the status of an SMS with `status`, and tests ana's channel. */
  async function tested(
    { phone, twilio, until }: Awaited<ReturnType<typeof open>>,
    status: object,
  ) {
    const { clock, node } = phone.harness;
    twilio.intercept = () =>
      /^GET .*Messages\/SM/.test(twilio.requests.at(-1) ?? '') ? [200, status] : undefined;
    let isDone = false;
    void sendTest(
      { receiver: 'ana', labels: {}, clusterId: 'c', externalUrl: EXTERNAL, node: 'n1' },
      {
        state: phone.state,
        notifiers: phone.notifiers,
        clock,
        report: (...found) => reportTest(node, ...found),
      },
    ).then(() => (isDone = true));
    await until(() => (clock.advance(200), isDone));
  }

  test('that a number is dead is an obstacle, which outlasts the mere acceptance of a page', async () => {
    const opened = await open();
    await tested(opened, { status: 'undelivered', error_code: 30_005 });
    expect(await opened.phone.fire('A')).toMatchObject([{ result: 'accepted' }]);
    expect(summary(await opened.listed())).toEqual(['ana/twilio[0] unknown-recipient']);
    await tested(opened, { status: 'delivered' });
    expect(await opened.listed()).toEqual([]);
  });

  test('that a phone is off is a failure, which only a delivered test ends', async () => {
    const opened = await open();
    const { phone } = opened;
    await phone.fire('A');
    const [[notification = ''] = []] = entries(phone.state.followed);
    const off = { result: 'rejected', status: 0, detail: 'not delivered: off', tookMs: 0 } as const;
    phone.harness.node.fold([{ kind: 'outcome', notification, try: 1, ...off }]);
    await tested(opened, { status: 'sent' });
    expect(phone.state.failures.size).toBe(1);
    await tested(opened, { status: 'delivered' });
    expect(phone.state.failures.size).toBe(0);
  });
});

test('a token that Twilio revokes shows for everybody who shares it, and hides no STOP', async () => {
  const { listed, obstacles, twilio } = await open();
  twilio.reply(ANA, 'STOP');
  await obstacles(1);
  twilio.intercept = () => [401, { code: 20_003 }];
  await obstacles(2);
  expect(summary(await listed())).toEqual([
    'ana/twilio[0] invalid-credentials',
    'ana/twilio[0] unsubscribed',
    'ben/twilio[0] invalid-credentials',
  ]);
  twilio.intercept = () => undefined;
  await obstacles(1);
  expect(summary(await listed())).toEqual(['ana/twilio[0] unsubscribed']);
});

test("a reply is taken as soon as one person's copy of a revoked token is replaced", async () => {
  const { listed, obstacles, reload, twilio, until } = await open((source) =>
    source.replaceAll(AUTH_TOKEN, 'revoked'),
  );
  await obstacles(1);
  // Ana comes first in the file, and keeps the revoked token.
  reload((source) => source.replace(/(name: ben, .*)revoked/, `$1${AUTH_TOKEN}`));
  twilio.reply(BEN, 'hello');
  await until(() => twilio.textsTo(BEN).length > 0);
  expect(summary(await listed())).toEqual(['ana/twilio[0] invalid-credentials']);
});

test('a blocked Telegram bot shows with the channel that is left, until it is unblocked', async () => {
  const telegram = await started(new TelegramMock());
  const own = telegram.keys(7).replace(', interactive: true', '');
  const { listed, obstacles } = await open((source) =>
    source
      .replace('{name: team}', `{name: team, telegram_configs: [{${telegram.keys()}}]}`)
      .replace('name: ana,', `name: ana, telegram_configs: [{${own}}],`),
  );
  telegram.setMembership(7, 'kicked');
  await obstacles(1);
  expect(await listed()).toMatchObject([
    { name: 'ana', channels: [{ obstacle: 'blocked' }], otherChannels: ['ana/twilio[0]'] },
  ]);
  expect(telegram.callsOf('getUpdates')[0]?.body['allowed_updates']).toContain('my_chat_member');
  telegram.setMembership(7, 'member');
  await obstacles(0);
});

test('a deleted Slack app shows without a page, until its token works again', async () => {
  const slack = await started(new SlackMock());
  slack.intercept = () => ({ body: { ok: false, error: 'token_revoked' } });
  const { listed, obstacles } = await open((source) =>
    source.replace('name: ana,', `name: ana, slack_configs: [{${slack.keys()}}],`),
  );
  await obstacles(1);
  expect(summary(await listed())).toEqual(['ana/slack[0] invalid-credentials']);
  slack.intercept = () => undefined;
  await obstacles(0);
});

const URL = "'http://127.0.0.1:9/'";
const KEYS: Readonly<Record<string, string>> = {
  ntfy: `{api_url: ${URL}, topic: t}`,
  pushover: `{api_url: ${URL}, token: planted-token, user_key: planted-user}`,
  slack: `{api_url: ${URL}}`,
  telegram: `{api_url: ${URL}, bot_token: '1:planted', chat_id: 7}`,
};

test.each([
  ['ntfy', 401, { code: 40_101 }, 'invalid-credentials'],
  ['ntfy', 403, { code: 40_301 }, 'forbidden'],
  ['pushover', 400, { status: 0, token: 'invalid' }, 'invalid-credentials'],
  ['pushover', 400, { status: 0, user: 'invalid' }, 'unknown-recipient'],
  ['pushover', 400, { status: 0, message: 'cannot be blank' }, undefined],
  ['slack', 200, { ok: false, error: 'token_revoked' }, 'invalid-credentials'],
  ['slack', 200, { ok: false, error: 'no_text' }, undefined],
  [
    'telegram',
    403,
    { ok: false, description: 'Forbidden: bot was blocked by the user' },
    'blocked',
  ],
  ['telegram', 401, { ok: false, description: 'Unauthorized' }, 'invalid-credentials'],
  ['telegram', 403, { proxy: 'denied' }, undefined],
])('%s refusing with %i %j is the obstacle %s', async (type, status, body, obstacle) => {
  const { result } = await sendThrough(type, KEYS[type] ?? '', () => ({
    status,
    body: JSON.stringify(body),
  }));
  expect([result.result, result.obstacle]).toEqual(['rejected', obstacle]);
});
