/** Tests Telegram's buttons against a mock of the Bot API: the messages and their edits, and the poll. */

import { describe, expect, it, vi } from 'vitest';
import { notification } from '../../../connectors/notify/notifications.ts';
import { Adapter, DONE, FIRING, started, UNAVAILABLE } from './adapter.ts';
import { TELEGRAM_TOKEN, TelegramMock, type TelegramMessage } from './telegram-mock.ts';

const ANA = { id: 4711, first_name: 'Ana', last_name: 'Berg' };
const PATIENT = { timeout: 20_000, interval: 5 };

/** Starts a mock and an adapter, and sends one message with buttons. */
async function posted(moreKeys = '') {
  const telegram = await started(new TelegramMock());
  const adapter = new Adapter('telegram', telegram.keys() + moreKeys);
  const edits = (await adapter.send()).receipt ?? {};
  return { telegram, adapter, edits, message: telegram.messages[0] as TelegramMessage };
}

/** Like `posted`, and waits until the adapter's long poll is held. */
async function polling() {
  const all = await posted();
  const ended = all.adapter.listen();
  await all.telegram.until(() => all.telegram.isPolled);
  return { ...all, ended };
}

describe('an interactive Telegram message', () => {
  it('is the plain message with buttons, and has a receipt', async () => {
    const { telegram, adapter, message, edits } = await posted();
    await adapter.send({ interaction: undefined });

    const [first, second] = telegram.callsOf('sendMessage');
    expect({ ...first?.body, reply_markup: undefined }).toEqual(second?.body);
    expect(message.labels).toEqual(['Acknowledge', 'Escalate', 'Silence 1h']);
    expect(edits).toEqual({ chat_id: '-1001', message_id: '1' });
  });

  it('has no value of a button in a detail or a preview, although Telegram quotes the buttons', async () => {
    const { adapter } = await posted();
    const shown = [(await adapter.send()).detail, await adapter.preview()];
    expect(shown).toEqual([0, 1].map(() => expect.stringContaining('callback_data') as unknown));
    expect(shown.join()).not.toContain('planted');
  });

  it.each(['HTML', 'Markdown', 'MarkdownV2', "''"])(
    'shows a name literally with the parse_mode %s',
    async (mode) => {
      const { telegram, adapter, message, edits } = await posted(
        `, message: Disk full, parse_mode: ${mode}`,
      );
      const status = 'Acknowledged by <b>&lt; *a* _b_ [c](d) `e` ~f~ ||g|| \\. #+-={}! \\*';

      await adapter.send({ interaction: { ...FIRING, buttons: [], status, edits } });
      expect([message.text, message.labels]).toEqual([`Disk full\n\n${status}`, []]);
      expect(telegram.callsOf('editMessageText')).toHaveLength(1);
    },
  );

  it.each(['HTML', "''"])('makes room for the status in a full message, as %s', async (mode) => {
    const { adapter, message, edits } = await posted(
      `, message: ${'x'.repeat(4_096)}, parse_mode: ${mode}`,
    );
    await adapter.send({ interaction: { ...FIRING, status: 'Acknowledged by ana', edits } });
    expect(message.text).toMatch(/^xxx[^]*\n\nAcknowledged by ana$/);
    expect(message.labels).toHaveLength(3);
  });

  it('counts an edit that changes nothing as delivered, and does not mark it as a duplicate', async () => {
    const { adapter, message, edits } = await posted();
    const result = await adapter.send({
      notification: notification({ uncertain: true }),
      interaction: { ...FIRING, edits },
    });
    expect([result.result, result.receipt, message.editCount]).toEqual(['delivered', edits, 0]);
  });

  it('is edited again if a login page has answered the edit', async () => {
    const { telegram, adapter, edits } = await posted();
    telegram.intercept = () => ({ body: '<html>Sign in</html>' });
    expect((await adapter.send({ interaction: { ...FIRING, edits } })).result).toBe('retry');
  });

  it.each([
    ['was deleted', { chat_id: '-1001', message_id: '9' }],
    ['is from another service', { channel: 'C1', ts: '1.2' }],
  ])('is not sent anew by an edit if it %s', async (_, edits) => {
    const { telegram, adapter } = await posted();
    const { result } = await adapter.send({ interaction: { ...FIRING, edits } });
    expect([result, telegram.messages.length]).toEqual(['rejected', 1]);
  });

  it('follows its group into a supergroup when it is sent, but not when it is edited', async () => {
    const { telegram, adapter, edits } = await posted();
    const parameters = { migrate_to_chat_id: -1002 };
    telegram.intercept = ({ body }) =>
      body['chat_id'] === '-1001' ? { status: 400, body: { ok: false, parameters } } : undefined;

    expect((await adapter.send()).receipt).toEqual({ chat_id: '-1002', message_id: '2' });
    expect((await adapter.send({ interaction: { ...FIRING, edits } })).result).toBe('rejected');
    expect(telegram.callsOf('editMessageText')).toHaveLength(1);
  });
});

describe('the poll for presses', () => {
  it('is shared by the chats of a bot', async () => {
    const telegram = await started(new TelegramMock());
    const keys = [telegram.keys(1), telegram.keys(2), telegram.keys().replace('4711:', '4712:')];
    const all = await Promise.all(keys.map((each) => new Adapter('telegram', each).connection()));
    expect(all.map((each) => each === all[0])).toEqual([true, true, false]);
  });

  it('hands in a press, replies within the limit, and confirms the update', async () => {
    const { telegram, adapter, message, edits } = await polling();
    adapter.commit = () => ({ result: 'unchanged', text: '😀'.repeat(200) });

    const press = telegram.press(message, 'Escalate', ANA);

    expect(await telegram.until(() => press.reply)).toMatch(/^😀+…$/u);
    await telegram.until(() => telegram.updates.length === 0);
    expect(adapter.presses).toMatchObject([
      { value: 'planted-value-e', userId: '4711', userName: 'Ana Berg', receipt: edits },
    ]);
  });

  it('leaves a press that was not committed, and its reply, to the next leader', async () => {
    const { telegram, adapter, message, ended } = await polling();
    adapter.commit = () => UNAVAILABLE;
    const press = telegram.press(message, 'Acknowledge', ANA);
    await vi.waitUntil(() => adapter.presses.length > 0, PATIENT);
    adapter.stop();
    await ended;

    const next = new Adapter('telegram', telegram.keys());
    next.commit = () => ({ result: 'repeated', text: 'It had been committed.' });
    void next.listen();

    expect(await telegram.until(() => press.reply)).toBe('It had been committed.');
    expect(next.presses).toEqual(adapter.presses);
  });

  it('tells the person if the cluster stays unavailable, and does not confirm the update', async () => {
    const { telegram, adapter, message, ended } = await polling();
    adapter.commit = () => UNAVAILABLE;
    const press = telegram.press(message, 'Acknowledge', ANA);
    await vi.waitUntil(() => adapter.presses.length > 0, PATIENT);
    await adapter.runUntil(() => adapter.presses.length > 40);

    expect(await telegram.until(() => press.reply)).toBe(UNAVAILABLE.text);
    expect([await ended, telegram.updates.length]).toEqual([expect.stringMatching(/commit/), 1]);
  });

  it('commits the presses of one message in order, and skips other updates', async () => {
    const { telegram, adapter, message } = await posted();
    const steps: string[] = [];
    adapter.commit = async ({ value }) => {
      steps.push(value.slice(-1));
      await new Promise((resolve) => setImmediate(resolve));
      steps.push('committed');
      return DONE;
    };
    for (const query of [undefined, 7, { id: '1' }]) telegram.deliver(query);
    telegram.press(message, 'Acknowledge', ANA);
    telegram.press(message, 'Escalate', ANA);

    void adapter.listen();
    await telegram.until(() => telegram.updates.length === 0);
    expect(steps).toEqual(['a', 'committed', 'e', 'committed']);
  });

  it('gets a press whose update has a lower id after a quiet time', async () => {
    const { telegram, adapter, message } = await polling();
    const first = telegram.press(message, 'Acknowledge', ANA);
    await telegram.until(() => first.reply);
    await telegram.until(() => telegram.isPolled);
    vi.spyOn(adapter.clock, 'monotonicMs').mockReturnValue(2 * 60 * 60_000);
    telegram.expirePoll();
    await telegram.until(() => telegram.isPolled);

    telegram.nextUpdateId = 7;
    const second = telegram.press(message, 'Escalate', ANA);
    expect(await telegram.until(() => second.reply)).toBe(DONE.text);
  });

  it('says that another program polls the bot, while a check disturbs nobody', async () => {
    const { telegram, adapter, ended } = await polling();
    expect([await adapter.check(), telegram.conflictCount]).toEqual([null, 0]);

    void new Adapter('telegram', telegram.keys()).listen();
    expect(await ended).toContain('another program or cluster polls this bot');
  });

  it('is not up between the polls of a rival, and is up again a minute after the last conflict', async () => {
    const { telegram, adapter, ended } = await polling();
    const pollAsRival = () => fetch(`${telegram.origin}/bot${TELEGRAM_TOKEN}/getUpdates`);
    await Promise.all([pollAsRival(), ended]);
    const endedAgain = adapter.listen();
    await telegram.until(() => telegram.isPolled);
    expect(adapter.upCount).toBe(2);

    await Promise.all([pollAsRival(), endedAgain]);
    void adapter.listen();
    await telegram.until(() => telegram.isPolled);
    expect(adapter.upCount).toBe(2);

    vi.spyOn(adapter.clock, 'monotonicMs').mockReturnValue(adapter.clock.monotonicMs() + 60_000);
    telegram.expirePoll();
    await vi.waitUntil(() => adapter.upCount === 3, PATIENT);
  });

  it('names the fix for a webhook and for a wrong token', async () => {
    const { telegram, adapter } = await posted();
    const wrong = new Adapter('telegram', telegram.keys().replace(TELEGRAM_TOKEN, '1:wrong'));
    telegram.webhookUrl = 'https://example.com/hook';

    for (const reason of [adapter.listen(), adapter.check()]) {
      expect(await reason).toContain('deleteWebhook');
    }
    for (const reason of [wrong.listen(), wrong.check()]) {
      expect(await reason).toContain('check bot_token');
    }
    expect(adapter.upCount).toBe(0);
  });

  it('ends if a poll gets no response, and keeps the token out of every reason', async () => {
    const { telegram, adapter, ended } = await polling();
    adapter.clock.advance(30_000);
    expect(await ended).toContain('no answer within 30000 ms');

    telegram.intercept = ({ path }) => ({ status: 502, body: { path } });
    expect(await adapter.listen()).toMatch(/answered 502 \{"path":"\*+"\}/);
  });
});
