/** Three real processes page a person in a chat. The leader is killed, and the person presses a button at once. */

import { expect, it } from 'vitest';
import {
  configFile,
  leaderOf,
  Receiver,
  scratch,
  start,
  together,
  until,
  type Daemon,
} from '../../../../system/blackbox/program.ts';
import { started } from './adapter.ts';
import { SlackMock, type SlackMessage } from './slack-mock.ts';
import { TelegramMock, type TelegramMessage } from './telegram-mock.ts';

/** What the test needs from a chat service. */
interface Chat {
  /** The keys of the person ana and of the receiver team, in YAML's flow style. */
  readonly anaKeys: string;
  readonly teamKeys: string;
  /** Returns each message as it is now. `status` is the last line of a message that was edited. */
  messages(): readonly { readonly labels: readonly string[]; readonly status: string }[];
  /** Whether the service has the connections that it should have with this many members. */
  isConnected(memberCount: number): boolean;
  /** Presses a button of the first message, as ana or as a user whom the configuration does not know. */
  press(label: string, user: 'ana' | 'stranger'): Promise<Pressed>;
}

interface Status {
  readonly deliveries: readonly { readonly owed: number }[];
}

interface Pressed {
  readonly reply: string;
  /** The secret value of the button. */
  readonly value: string;
  /** Makes the service deliver the same press again. */
  readonly repeat: () => unknown;
}

async function slackChat(): Promise<Chat> {
  const slack = await started(new SlackMock());
  const users = {
    ana: { id: 'U0000000001', username: 'a.b' },
    stranger: { id: 'U2', username: 'zoe' },
  };
  return {
    anaKeys: `slack_id: U0000000001, slack_configs: [{${slack.keys('U0000000001')}}]`,
    teamKeys: `slack_configs: [{${slack.keys('#ops')}}]`,
    messages: () => slack.messages,
    isConnected: (memberCount) => slack.sockets.length === memberCount,
    press: async (label, user) => {
      const message = slack.messages[0] as SlackMessage;
      const { isConfirmed, payload, replies } = slack.press(message, label, users[user]);
      expect(await isConfirmed).toBe(true);
      const [{ value }] = payload['actions'] as [{ value: string }];
      const reply = await slack.until(() => replies[0]);
      return { reply, value, repeat: () => slack.deliver(payload) };
    },
  };
}

async function telegramChat(): Promise<Chat> {
  const telegram = await started(new TelegramMock());
  const users = { ana: { id: 4711, first_name: 'A' }, stranger: { id: 2, first_name: 'zoe' } };
  return {
    anaKeys: `telegram_id: 4711, telegram_configs: [{${telegram.keys(4711)}}]`,
    teamKeys: `telegram_configs: [{${telegram.keys(-1001)}}]`,
    messages: () =>
      telegram.messages.map(({ labels, text }) => ({
        labels,
        status: text.split('\n').at(-1) ?? '',
      })),
    isConnected: (memberCount) => {
      expect(telegram.conflictCount).toBe(0);
      return memberCount > 0 || !telegram.isPolled;
    },
    press: async (label, user) => {
      const press = telegram.press(telegram.messages[0] as TelegramMessage, label, users[user]);
      const reply = await telegram.until(() => press.reply);
      const value = String(press.query['data']);
      return { reply, value, repeat: () => telegram.deliver(press.query) };
    },
  };
}

async function startCluster(chat: Chat, ben: Receiver): Promise<readonly Daemon[]> {
  const folder = await scratch();
  const config = await configFile(
    folder,
    `route: {receiver: team, group_wait: 0s, escalation: ops}
receivers: [{name: team, ${chat.teamKeys}}]
people:
  - {name: ana, ${chat.anaKeys}}
  - {name: ben, webhook_configs: [{url: '${ben.url}', send_resolved: false}]}
escalations: [{name: ops, steps: [{notify: [ana], wait: 25s}, {notify: [ben], wait: 1h}]}]`,
  );
  const member = (name: string, ...flags: readonly string[]): Promise<Daemon> =>
    start({ config, dataDir: `${folder}/${name}`, name, flags });
  const first = await member('n1');
  const join = ['--join', first.addresses.peer];
  const all = [first, await member('n2', ...join), await member('n3', ...join)];
  await together(all);
  return all;
}

async function push(member: Daemon, alertname: string, endsAt?: Date): Promise<void> {
  const response = await fetch(member.url('/api/v2/alerts'), {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify([{ labels: { alertname }, endsAt }]),
  });
  expect(response.status).toBe(200);
}

it.each([
  ['Slack', slackChat],
  ['Telegram', telegramChat],
])(
  'a button in %s stops the escalation although the leader was killed',
  { timeout: 180_000 },
  async (_, startChat) => {
    // Given a page that has reached ana and her team's chat.
    const chat = await startChat();
    const ben = await Receiver.listen();
    const all = await startCluster(chat, ben);
    const leader = await leaderOf(all);
    const survivors = all.filter((each) => each !== leader);
    const [survivor = leader] = survivors;
    const allShow = (status: string): Promise<void> =>
      until(() => chat.messages().every((each) => each.status === status));
    await until(() => chat.isConnected(3));
    await push(leader, 'Down');
    await until(async () => {
      const status = (await survivor.getWhenReady('/tocsin/v1/status')) as Status;
      return chat.messages().length === 2 && status.deliveries.every(({ owed }) => owed === 0);
    });
    const [escalation] = (await survivor.getWhenReady('/tocsin/v1/escalations')) as [
      { nextAt: string },
    ];
    expect(chat.messages()[0]?.labels).toEqual(['Acknowledge', 'Escalate', 'Silence 1h']);

    // When the leader is killed, and ana presses the button without waiting for the election.
    await leader.kill('SIGKILL');
    await until(() => chat.isConnected(2));
    const acknowledged = await chat.press('Acknowledge', 'ana');

    // Then both messages name her, and ben is not woken.
    expect(acknowledged.reply).toBe('Acknowledged by ana.');
    await allShow('Acknowledged by ana');
    await until(() => Date.now() > Date.parse(escalation.nextAt) + 3_000);
    expect(ben.notifications).toEqual([]);

    // Anybody in the chat can hand the page on, and a repeated press does not take it back.
    const escalated = await chat.press('Escalate', 'stranger');
    expect(escalated.reply).toBe('Escalated to ben.');
    await until(() => ben.notifications.length === 1);
    await acknowledged.repeat();
    await until(() => chat.messages().every(({ labels }) => labels.includes('Acknowledge')));
    const silenced = await chat.press('Silence 1h', 'stranger');
    await allShow('Silenced by zoe');

    // The messages show the resolution, although the silence suppresses its notification.
    await push(survivor, 'Down', new Date());
    await allShow('Resolved');
    expect(chat.messages().map(({ labels }) => labels)).toEqual([[], []]);

    for (const each of survivors) expect(await each.kill('SIGTERM')).toBe(0);
    await until(() => chat.isConnected(0));
    const log = all.flatMap((each) => each.log).join('\n');
    for (const secret of ['planted', acknowledged.value, escalated.value, silenced.value]) {
      expect(log).not.toContain(secret);
    }
  },
);
