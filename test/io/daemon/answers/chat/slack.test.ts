/** Tests Slack's buttons against a mock of Slack: the keys, the messages and their edits, and Socket Mode. */

import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { listenOnNewPort } from '../../../../support/listen.ts';
import { CERTIFICATE, KEY } from '../../../connectors/notify/certificate.ts';
import { alert, notification } from '../../../connectors/notify/notifications.ts';
import { Adapter, configOf, DONE, FIRING, started, UNAVAILABLE } from './adapter.ts';
import { BOT_TOKEN, SlackMock, SOCKET_TOKEN, type SlackMessage } from './slack-mock.ts';

const ANA = { id: 'U0000000001', username: 'ana.b' };

/** Starts a mock and an adapter, and posts one message with buttons. */
async function posted(moreKeys = '', mock = new SlackMock()) {
  const slack = await started(mock);
  const adapter = new Adapter('slack', slack.keys() + moreKeys);
  const result = await adapter.send();
  const edits = result.receipt ?? {};
  return { slack, adapter, result, edits, message: slack.messages[0] as SlackMessage };
}

/** Like `posted`, and waits until the adapter has a socket. */
async function listening(moreKeys = '', mock = new SlackMock()) {
  const all = await posted(moreKeys, mock);
  const ended = all.adapter.listen();
  await vi.waitUntil(() => all.adapter.upCount === 1, { timeout: 20_000, interval: 5 });
  return { ...all, ended };
}

describe('the keys of an interactive Slack integration', () => {
  it.each([
    ["channel: '#a', app_token: xoxb-1", 'needs a socket_token'],
    ["api_url: 'http://127.0.0.1/hook', socket_token: xapp-1", 'incoming webhook cannot be edited'],
    ['app_token: xoxb-1, socket_token: xapp-1', 'needs a channel'],
    ["channel: '#a', app_token: xapp-1, socket_token: xoxb-1", 'is not an app-level token'],
    ["channel: '#a', app_token: b, socket_token: a, socket_token_file: f", 'at most one of'],
  ])('refuses %s', (keys, problem) => {
    const read = readConfig(configOf('slack', `${keys}, interactive: true`), { file: 'c.yml' });
    expect(JSON.stringify(read.ok ? '' : read.problems)).toContain(problem);
  });

  it('formats an edited message as it was posted', async () => {
    const { slack, adapter, edits } = await posted();
    await adapter.send({ interaction: { ...FIRING, edits } });
    expect(slack.callsOf('chat.update')[0]?.body).toMatchObject({ parse: 'none' });
  });

  it('asks for no socket before the time that Slack has named', async () => {
    const { slack, adapter } = await posted();
    const times: number[] = [];
    const limited = { status: 429, headers: { 'retry-after': '40' }, body: { ok: false } };
    slack.intercept = () => (times.push(adapter.clock.now()) === 1 ? limited : undefined);
    await adapter.listen();
    expect(await adapter.listen()).toContain('429');
    adapter.clock.advance(35_000);
    void adapter.listen();
    await adapter.runUntil(() => times.length === 2);
    expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThanOrEqual(40_000);
  });

  it('shares one connection among the channels of an app', async () => {
    const slack = await started(new SlackMock());
    const keys = [slack.keys('#a'), slack.keys('#b'), slack.keys().replace(SOCKET_TOKEN, 'xapp-2')];
    const [a, b, c] = await Promise.all(
      keys.map((each) => new Adapter('slack', each).connection()),
    );
    expect([a === b, a === c]).toEqual([true, false]);
  });
});

describe('an interactive Slack message', () => {
  it('is the plain message and one more attachment, so that a push still says what fires', async () => {
    const { slack, adapter, message, result } = await posted();
    await adapter.send({ interaction: undefined });

    const [first, second] = message.body['attachments'] as readonly { fallback: string }[];
    expect({ ...message.body, attachments: [first] }).toEqual(slack.messages[1]?.body);
    expect(second?.fallback).toContain('HighCpu');
    expect(message.labels).toEqual(['Acknowledge', 'Escalate', 'Silence 1h']);
    expect(result.receipt).toEqual({ channel: message.channel, ts: message.ts });
  });

  it('has no value of a button in a detail or a preview, although Slack quotes the message', async () => {
    const { slack, adapter } = await posted();
    const quoted = `${FIRING.token} ${FIRING.buttons.map(({ value }) => value).join()}`;
    slack.intercept = () => ({ body: { ok: false, error: 'invalid_attachments', quoted } });

    const shown = (await adapter.send()).detail + (await adapter.preview());
    expect(shown).toMatch(/invalid_attachments.*Silence 1h/);
    expect(shown).not.toContain('planted');
  });

  it('is posted without its buttons if Slack refuses them', async () => {
    const { slack, adapter } = await posted();
    const buttons = [{ action: 'acknowledge', label: '', value: 'v' } as const];

    const { detail, result } = await adapter.send({ interaction: { ...FIRING, buttons } });
    expect([result, slack.messages[1]?.labels]).toEqual(['delivered', []]);
    expect(detail).toContain('posted without buttons (invalid_attachments)');
  });

  it('is edited to show the status as text, and loses its buttons', async () => {
    const { slack, adapter, message, edits } = await posted(
      `, message_text: '${'&'.repeat(5_000)}'`,
    );
    const status = `Acknowledged by <!channel> ${'&'.repeat(4_000)}`;

    const { result } = await adapter.send({
      interaction: { ...FIRING, buttons: [], status, edits },
    });
    expect([result, slack.messages.length, message.labels]).toEqual(['delivered', 1, []]);
    expect(message.status).toMatch(/^Acknowledged by &lt;!channel&gt; &amp;/);
  });

  it.each([
    ['was deleted', { channel: 'COPS', ts: '1.2' }],
    ['is from another service', { chat_id: '1', message_id: '2' }],
  ])('is not posted anew by an edit if it %s', async (_, edits) => {
    const { slack, adapter } = await posted(', update_message: true');
    const { result } = await adapter.send({ interaction: { ...FIRING, edits } });
    expect([result, slack.messages.length]).toEqual(['rejected', 1]);
  });

  it('loses its buttons when update_message reports the resolution', async () => {
    const { adapter, message, edits } = await posted(', update_message: true');
    const resolved = notification({ alerts: [alert({ alertname: 'A' }, { resolved: true })] });
    await adapter.send({ notification: resolved, receipt: edits, interaction: undefined });
    expect([message.editCount, message.labels]).toEqual([1, []]);
  });

  it('is edited again if a login page has answered the edit', async () => {
    const { slack, adapter, edits } = await posted();
    slack.intercept = () => ({ body: '<html>Sign in</html>' });
    expect((await adapter.send({ interaction: { ...FIRING, edits } })).result).toBe('retry');
  });

  it('is tried again after the pause that a rate limit asks for', async () => {
    const { slack, adapter, edits } = await posted();
    slack.updatesPerMinute = 0;
    const result = await adapter.send({ interaction: { ...FIRING, edits } });
    expect(result).toMatchObject({ result: 'retry', retryAfterMs: 60_000 });
  });
});

describe('Socket Mode', () => {
  it('confirms a press before its commit, and then tells the person the outcome', async () => {
    const { slack, adapter, message, edits } = await listening();
    let finishCommit = (): void => undefined;
    adapter.commit = () =>
      new Promise((resolve) => {
        finishCommit = () => resolve({ result: 'unchanged', text: '<!here> has it.' });
      });

    const press = slack.press(message, 'Escalate', ANA);
    expect(await press.isConfirmed).toBe(true);
    finishCommit();

    expect(await slack.until(() => press.replies[0])).toBe('&lt;!here&gt; has it.');
    expect(slack.calls.at(-1)?.authorization).toBeUndefined();
    expect(adapter.presses).toMatchObject([
      { value: 'planted-value-e', userId: ANA.id, userName: 'ana.b', receipt: edits },
    ]);
  });

  it('gives a press the same id in a new envelope, and does not reply to it twice', async () => {
    const { slack, adapter, message } = await listening();
    const first = slack.press(message, 'Acknowledge', ANA);
    await slack.until(() => first.replies[0]);
    adapter.commit = ({ id }) =>
      id === adapter.presses[0]?.id ? { result: 'repeated', text: 'Again.' } : DONE;

    await slack.deliver(first.payload);
    const second = slack.press(message, 'Acknowledge', ANA);

    await slack.until(() => second.replies[0]);
    expect([first.replies, second.replies]).toEqual([[DONE.text], [DONE.text]]);
  });

  it.each([
    [DONE, 4],
    [{ result: 'repeated', text: 'The first try took effect.' } as const, 4],
    [UNAVAILABLE, 41],
  ])('hands a press in again during a failover, until the reply is %o', async (reply, tries) => {
    const { slack, adapter, message } = await listening();
    adapter.commit = () => (adapter.presses.length < 4 ? UNAVAILABLE : reply);

    const press = slack.press(message, 'Acknowledge', ANA);
    await press.isConfirmed;
    await adapter.runUntil(() => adapter.presses.length >= tries);

    expect(await slack.until(() => press.replies[0])).toBe(reply.text);
    expect(adapter.presses).toHaveLength(tries);
  });

  it('replies by chat.postEphemeral if the response_url fails or is not at Slack', async () => {
    const { slack, adapter, message } = await listening();
    slack.intercept = ({ path }) =>
      path.startsWith('/actions') ? { status: 404, body: {} } : undefined;
    const { payload } = slack.press(message, 'Acknowledge', ANA);
    await slack.until(() => slack.callsOf('chat.postEphemeral')[0]);

    const elsewhere = `${slack.origin.replace('127.0.0.1', 'localhost')}/elsewhere`;
    await slack.deliver({ ...payload, response_url: elsewhere });

    expect(await slack.until(() => slack.callsOf('chat.postEphemeral')[1])).toMatchObject({
      authorization: `Bearer ${BOT_TOKEN}`,
      body: { channel: message.channel, user: ANA.id, text: DONE.text },
    });
    expect([slack.callsOf('elsewhere'), adapter.logLines]).toEqual([[], []]);
  });

  it('ignores frames that are not about its buttons', async () => {
    const { slack, adapter } = await listening();
    for (const frame of ['{', 'null', '[]', '{"type":"new"}', Buffer.from('{}')]) {
      slack.sockets[0]?.send(frame);
    }
    const foreign = { type: 'block_actions', user: ANA, actions: [{ action_id: 'x', value: 'v' }] };
    const payloads = [null, { type: 'shortcut' }, { type: 'block_actions', actions: 7 }, foreign];

    for (const payload of payloads) expect(await slack.deliver(payload)).toBe(true);
    expect(adapter.presses).toEqual([]);
  });

  it('takes at most 100 presses at a time', async () => {
    const { slack, adapter, message, ended } = await listening();
    adapter.commit = () => new Promise(() => undefined);
    for (let i = 0; i < 110; i++) slack.press(message, 'Acknowledge', ANA);
    slack.disconnect('link_disabled');
    await ended;
    expect(adapter.presses).toHaveLength(100);
  });

  it('opens the next socket while the old one still takes presses', async () => {
    const { slack, adapter, message } = await listening();
    slack.disconnect('warning');
    slack.disconnect('refresh_requested');
    await vi.waitUntil(() => adapter.upCount === 2, { timeout: 20_000, interval: 5 });

    const presses = slack.sockets.map((socket) => slack.press(message, 'Escalate', ANA, socket));
    expect(await Promise.all(presses.map(({ isConfirmed }) => isConfirmed))).toEqual([true, true]);
    adapter.clock.advance(15_000);
    await slack.until(() => slack.sockets.length === 1);
    expect(await slack.press(message, 'Escalate', ANA).isConfirmed).toBe(true);
    expect(slack.callsOf('apps.connections.open')).toHaveLength(2);
  });

  it.each<[string, (slack: SlackMock) => void, string]>([
    ['is closed', (slack) => slack.sockets[0]?.close(), 'was closed'],
    ['breaks', (slack) => slack.sockets[0]?.terminate(), 'was closed'],
    ['gets a huge frame', (slack) => slack.sockets[0]?.send(' '.repeat(2 ** 21)), 'was closed'],
    ['is switched off', (slack) => slack.disconnect('link_disabled'), 'Socket Mode is off'],
  ])('ends with the reason if the socket %s', async (_, disturb, reason) => {
    const { slack, ended } = await listening();
    disturb(slack);
    expect(await ended).toContain(reason);
    await slack.until(() => slack.sockets.length === 0);
  });

  it('keeps a quiet socket that answers pings, and ends a socket that has gone silent', async () => {
    const { slack, adapter, message, ended } = await listening();
    const [socket] = slack.sockets;
    if (socket === undefined) throw new Error('no socket');
    for (let i = 0; i < 10; i++) {
      adapter.clock.advance(5_000);
      await once(socket, 'ping');
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
    expect(await slack.press(message, 'Escalate', ANA).isConfirmed).toBe(true);

    socket.pause();
    adapter.clock.advance(25_000);
    expect(await ended).toContain('has sent nothing for 20 s');
  });

  it('closes its socket when it is stopped', async () => {
    const { slack, adapter, ended } = await listening();
    adapter.stop();
    await ended;
    await slack.until(() => slack.sockets.length === 0);
    expect(slack.callsOf('apps.connections.open')).toHaveLength(1);
  });

  it('connects through the proxy, with the TLS settings of http_config', async () => {
    const slack = new SlackMock({ tls: { cert: CERTIFICATE, key: KEY } });
    let tunnelled = '';
    const proxy = http.createServer().on('connect', (_, client: net.Socket) => {
      const server = net.connect(Number(new URL(slack.origin).port), '127.0.0.1');
      tunnelled += 'T';
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      client
        .on('error', () => undefined)
        .pipe(server.on('error', () => undefined))
        .pipe(client);
    });
    onTestFinished(() => void proxy.close());
    const proxyUrl = `http://127.0.0.1:${await listenOnNewPort(proxy)}`;
    const config = `{proxy_url: '${proxyUrl}', tls_config: {insecure_skip_verify: true}}`;
    let connections = '';
    slack.server.on('connection', () => (connections += 'T'));

    const { message } = await listening(`, http_config: ${config}`, slack);
    const press = slack.press(message, 'Acknowledge', ANA);

    expect(await slack.until(() => press.replies[0])).toBe(DONE.text);
    expect(tunnelled).toBe(connections);
  });

  it('checks the way back without opening a socket, and names the fix for a wrong token', async () => {
    const { slack, adapter } = await posted();
    const wrong = new Adapter('slack', slack.keys().replace(SOCKET_TOKEN, 'xapp-planted'));
    const missing = new Adapter('slack', slack.keys().replace('socket_token', '$&_file'));

    expect([await adapter.check(), slack.sockets]).toEqual([null, []]);
    expect(await wrong.check()).toMatch(/invalid_auth.*connections:write/);
    expect(await wrong.listen()).toBe(await wrong.check());
    expect(await missing.listen()).toContain('socket_token_file: cannot read');
  });

  it('keeps the ticket of a refused socket out of the reason', async () => {
    const { slack, adapter } = await posted();
    const url = `${slack.origin.replace('http', 'ws')}/link/?ticket=planted`;
    slack.intercept = () => ({ body: { ok: true, url } });
    expect(await adapter.listen()).toBe(`${new URL(url).host} did not accept the socket`);
  });
});
