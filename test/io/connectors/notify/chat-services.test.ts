/** What the chat services refuse or drop, and what their answers mean. */

import { describe, expect, test } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { UNREADABLE_STATUS } from '../../../../src/commands/notifications/delivery.ts';
import { Canceller } from '../../../../src/io/base/lib/cancellation.ts';
import type { Delivery, DeliveryResult } from '../../../../src/io/base/ports/notifier.ts';
import { classifyCutOff } from '../../../../src/io/connectors/notify/cut-off-answer.ts';
import type {
  AttemptContext,
  Integration,
} from '../../../../src/io/connectors/notify/integration.ts';
import { withPacing } from '../../../../src/io/connectors/notify/pushover/pace.ts';
import { pushover } from '../../../../src/io/connectors/notify/pushover/pushover.ts';
import { warningsOf } from '../../config/reading.ts';
import { alert, notification } from './notifications.ts';
import { sendThrough } from './send-through.ts';
import type { SunkRequest } from './sink.ts';

const HOOK = "webhook_url: 'https://a.example.com/hook?thread_id=5'";
const KEYS = {
  discord: HOOK,
  mattermost: HOOK,
  msteams: HOOK,
  msteamsv2: HOOK,
  pushover: 'user_key: user-key, token: app-token',
  rocketchat: 'token: a-token, token_id: a-token-id',
  slack: "app_token: xoxb-1, app_url: 'https://slack.example.com/api/chat.postMessage'",
  telegram: "bot_token: '1:bot-token', chat_id: -5",
  webex: 'room_id: r',
  wechat: 'api_secret: api-secret, corp_id: c',
};
type Service = keyof typeof KEYS;
type Reply = readonly [status: number, body: string | object];

const OK: Reply = [
  200,
  { ok: true, success: true, errcode: 0, status: 1, channel: 'C2', ts: '2.0' },
];

/** Sends to a service that gives `replies` in turn, and accepts what follows. */
async function send(
  service: Service,
  keys: string,
  replies: readonly Reply[] = [],
  others: Partial<Delivery> = {},
) {
  const posts: SunkRequest[] = [];
  const item = `{${KEYS[service]}${keys === '' ? '' : ', '}${keys}}`;
  const answer = (request: SunkRequest) => {
    if (request.url.includes('gettoken')) return { status: 200, body: '{"access_token":"token"}' };
    const [status, body] = replies[posts.push(request) - 1] ?? OK;
    return { status, body: typeof body === 'string' ? body : JSON.stringify(body) };
  };
  const { result, requests } = await sendThrough(service, item, answer, others);
  const bodies = posts.map(({ body, url }): unknown =>
    body === '' ? Object.fromEntries(new URL(url).searchParams) : JSON.parse(body),
  );
  return { result, requests, posts, bodies };
}

/** The value at a path such as `attachments.0.text`. */
function textAt(body: unknown, path: string): string {
  return path
    .split('.')
    .reduce((value, key) => (value as Record<string, unknown>)[key], body) as string;
}

/** Many alerts of one name with long descriptions, and a last one of another. */
function storm(count: number): Pick<Delivery, 'notification'> {
  const annotations = labelsFrom([['description', 'Der "Pod" <stürzt> ab 💥 '.repeat(10)]]);
  const pods = Array.from({ length: count }, (_, i) =>
    alert({ alertname: 'PodCrashLooping', pod: `web-${i}` }, { annotations }),
  );
  const alerts = [...pods, alert({ alertname: 'ZoneDown', pod: 'none' })];
  return { notification: notification({ alerts }) };
}

const LIST = `'{{ template "__text_alert_list" .Alerts }}'`;
const runes = (text: string): number => Array.from(text).length;
const bytes = (text: string): number => Buffer.byteLength(text);

const teamsSays = (status: number): Reply => [
  200,
  `Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error ${status} with ContextId 1`,
];

describe('a message that is too long', () => {
  test.each([
    ['discord', '', 'embeds.0.description', runes, 4_096],
    ['discord', `content: ${LIST}`, 'content', runes, 2_000],
    ['mattermost', '', 'attachments.0.text', runes, 16_383],
    ['msteams', '', 'text', bytes, 24_000],
    ['msteamsv2', '', 'attachments.0.content.body.1.text', bytes, 24_000],
    ['pushover', '', 'message', runes, 1_024],
    ['slack', `text: ${LIST}`, 'attachments.0.text', runes, 8_000],
    ['telegram', '', 'text', runes, 4_096],
    ['telegram', 'parse_mode: MarkdownV2', 'text', runes, 4_096],
    ['webex', '', 'markdown', bytes, 7_439],
    ['wechat', '', 'text.content', bytes, 2_048],
    ['wechat', 'message_type: markdown', 'markdown.content', bytes, 2_048],
  ] as const)('for %s {%s} is cut and names all alerts', async (service, keys, path, size, max) => {
    const { result, bodies } = await send(service, keys, [], storm(80));
    expect(result).toMatchObject({
      result: 'delivered',
      detail: expect.stringMatching(/^adjusted: .* cut/),
    });
    expect(bodies).toHaveLength(1);
    expect(bodies[0]).not.toHaveProperty('parse_mode');
    const text = textAt(bodies[0], path);
    expect(size(text)).toBeLessThanOrEqual(max);
    expect(text).toMatch(/PodCrashLooping \(80\): (?:web-\d+(?:, )?){80}\n- ZoneDown: none$/);
  });

  test.each(['msteams', 'msteamsv2'] as const)(
    'for %s leaves room for growth, whichever text is long',
    async (service) => {
      for (const keys of ['', `title: ${LIST}, text: short`]) {
        const { posts } = await send(service, keys, [], storm(3_000));
        expect((bytes(posts[0]?.body ?? '') * 28_897) / 24_453).toBeLessThan(28_672);
      }
    },
  );

  test.each([
    ['msteams', '', teamsSays(413)],
    ['msteamsv2', '', [413, '']],
    ['mattermost', '', [400, { id: 'web.incoming_webhook.split_props_length.app_error' }]],
    [
      'rocketchat',
      `text: ${LIST}`,
      [400, { success: false, error: 'error-message-size-exceeded' }],
    ],
    ['telegram', "parse_mode: ''", [400, { description: 'Bad Request: message is too long' }]],
    [
      'webex',
      '',
      [400, { message: 'Message length limited to 7439 characters before encryption' }],
    ],
  ] as const)(
    'by the answer of %s is sent again, smaller, a few times at most',
    async (service, keys, refusal) => {
      const { result, posts } = await send(service, keys, [refusal], storm(80));
      expect(result.result).toBe('delivered');
      const [first = '', second = ''] = posts.map(({ body }) => body);
      expect(second.length).toBeLessThan(first.length);
      expect(second).toContain('ZoneDown');

      const refused = await send(service, keys, Array<Reply>(9).fill(refusal), storm(80));
      expect(refused.result.result).toBe('rejected');
      expect(refused.posts.length).toBeLessThanOrEqual(3);
    },
  );
});

test.each([
  ['discord', 'embeds.0.title'],
  ['pushover', 'title'],
  ['rocketchat', 'attachments.0.title'],
  ['slack', 'attachments.0.title'],
] as const)('a title that is cut for %s keeps the last alert name', async (service, path) => {
  const keys = "title: '{{ range .Alerts }}{{ .Labels.alertname }} {{ end }}'";
  const { bodies } = await send(service, keys, [], storm(80));
  expect(textAt(bodies[0], path)).toMatch(/… ZoneDown$/);
});

describe('an answer', () => {
  test.each([
    ['msteams', teamsSays(429), 'retry'],
    ['msteams', teamsSays(412), 'retry'],
    ['msteams', teamsSays(403), 'rejected'],
    ['msteams', teamsSays(413), 'rejected'],
    ['msteams', [200, 'Webhook message delivery failed with error: Error contacting'], 'retry'],
    ['msteams', [200, '1'], 'delivered'],
    ['msteams', [200, { text: 'the API returned HTTP error 500' }], 'delivered'],
    ['msteamsv2', teamsSays(502), 'retry'],
    ['msteamsv2', [202, ''], 'delivered'],
    ['slack', [200, { ok: false, error: 'internal_error' }], 'unknown'],
    ['slack', [200, { ok: false, error: 'fatal_error' }], 'unknown'],
    ['slack', [200, { ok: false, error: 'service_unavailable' }], 'retry'],
    ['slack', [200, { ok: false, error: 'invalid_auth' }], 'rejected'],
    ['webex', [423, ''], 'retry'],
    ['wechat', [200, { errcode: -1 }], 'retry'],
    ['wechat', [200, { errcode: 45_009 }], 'retry'],
    ['wechat', [200, { errcode: 81_013 }], 'rejected'],
    ['pushover', [429, { status: 0 }], 'rejected'],
    ['pushover', [200, { status: 0 }], 'rejected'],
    ['telegram', [400, { description: 'Bad Request: chat not found' }], 'rejected'],
  ] as const)('of %s, %j, means %s', async (service, reply, verdict) => {
    const { result, posts } = await send(service, '', [reply]);
    expect([result.result, posts.length]).toEqual([verdict, 1]);
  });
});

test.each([
  ['discord', "title: '', message: ' '", 'embeds.0.description'],
  ['msteams', "summary: '', text: ''", 'text'],
  ['telegram', "message: '<b>{{ .CommonLabels.none }}</b>'", 'text'],
  ['webex', "message: ' '", 'markdown'],
  ['wechat', "message: '{{ .CommonLabels.none }}'", 'text.content'],
] as const)('an empty message, which %s refuses, names the alerts', async (service, keys, path) => {
  const { result, bodies } = await send(service, keys);
  expect(textAt(bodies[0], path)).toContain('[FIRING] HighCpu');
  expect(result.detail).toMatch(/empty \w+ replaced/);
});

describe('an echo that is not read whole', () => {
  const echo = { text: 'x'.repeat(9_000_000) };

  test.each([
    ['rocketchat', { ts: 1, message: echo, success: true }],
    ['telegram', { ok: true, result: echo }],
  ] as const)('of %s is a delivery', async (service, body) => {
    expect((await send(service, '', [[200, body]])).result.result).toBe('delivered');
  });

  test('of Slack still gives the receipt', async () => {
    const body = { ok: true, channel: 'C1', ts: '1.0', message: echo };
    const { result } = await send('slack', 'update_message: true', [[200, body]]);
    expect(result).toMatchObject({ result: 'delivered', receipt: { channel: 'C1', ts: '1.0' } });
  });

  test('counts as unreadable, which limits the copies, if its start says nothing', () => {
    const answer = { status: 200, detail: '', body: '{"o', isWhole: false, headers: new Map() };
    expect(classifyCutOff(answer, /"ok":true/)).toMatchObject({
      result: 'unknown',
      status: UNREADABLE_STATUS,
    });
  });
});

describe('an update of a Slack message', () => {
  const receipt = { channel: 'C1', ts: '1.0' };

  test.each(['message_not_found', 'edit_window_closed', 'cant_update_message'])(
    'that gets %s posts a new one',
    async (error) => {
      const replies = [[200, { ok: false, error }]] as const;
      const { result, posts, bodies } = await send(
        'slack',
        'update_message: true, channel: ops',
        replies,
        { receipt },
      );
      expect(posts.map(({ url }) => url)).toEqual([
        'https://slack.example.com/api/chat.update',
        'https://slack.example.com/api/chat.postMessage',
      ]);
      expect(bodies).toMatchObject([receipt, { channel: 'ops' }]);
      expect(bodies[1]).not.toHaveProperty('ts');
      expect(result).toMatchObject({ result: 'delivered', receipt: { channel: 'C2', ts: '2.0' } });
    },
  );

  test('has at most 4,000 bytes of text', async () => {
    const keys = `update_message: true, message_text: ${LIST}`;
    const { bodies } = await send('slack', keys, [], { receipt, ...storm(20) });
    expect(bytes(textAt(bodies[0], 'text').replace(/[<>]/g, '&lt;'))).toBeLessThanOrEqual(4_000);
  });
});

describe('Telegram', () => {
  const refusal = (description: string, parameters = {}): Reply => [
    400,
    { ok: false, description, parameters },
  ];

  test.each([
    ['HTML', '<a href="http://a.example.com/long">{{ .Labels.pod }}</a> &lt;'],
    ['MarkdownV2', '[a\\.b](http://a.example.com/{{ .Labels.pod }}) *c*'],
  ])('gets %s whose text fits once it is parsed', async (mode, each) => {
    const keys = `parse_mode: ${mode}, message: '{{ range .Alerts }}${each}{{ end }}'`;
    const { result, bodies } = await send('telegram', keys, [], storm(300));
    expect(bodies).toMatchObject([{ parse_mode: mode }]);
    expect(textAt(bodies[0], 'text').length).toBeGreaterThan(8_000);
    expect(result.detail).not.toContain('adjusted');
  });

  test.each([
    ['HTML', '<b>a &lt; b&#39;s <a href="http://a">link</a><br>c', "a < b's link (http://a)\nc"],
    ['Markdown', '*node_load1 high', '*node_load1 high'],
    ['MarkdownV2', 'a\\.b web-1 C:\\dir', 'a.b web-1 C:\\dir'],
  ])('gets %s that it refuses as plain text', async (mode, message, text) => {
    const replies = [refusal("Bad Request: can't parse entities")];
    const { result, bodies } = await send(
      'telegram',
      `parse_mode: ${mode}, message: '${message}'`,
      replies,
    );
    expect(bodies[1]).toEqual({ chat_id: '-5', disable_web_page_preview: 'true', text });
    expect(result).toMatchObject({
      result: 'delivered',
      detail: expect.stringContaining('plain text'),
    });
  });

  test('gets the mark of a duplicate as valid markup', async () => {
    const others = { notification: notification({ uncertain: true }) };
    const { bodies } = await send('telegram', 'parse_mode: MarkdownV2, message: a', [], others);
    expect(bodies).toMatchObject([{ text: '\\[possible duplicate\\] a' }]);
  });

  test('is followed to the supergroup, and out of a deleted topic', async () => {
    const { result, bodies } = await send('telegram', 'message_thread_id: 9', [
      refusal('group chat was upgraded to a supergroup chat', { migrate_to_chat_id: -1_005 }),
      refusal('Bad Request: message thread not found'),
    ]);
    expect(bodies[2]).toMatchObject({ chat_id: '-1005', parse_mode: 'HTML' });
    expect(bodies[2]).not.toHaveProperty('message_thread_id');
    expect(result).toMatchObject({
      result: 'delivered',
      detail: expect.stringContaining('chat_id: -1005'),
    });
  });
});

test('Discord is asked to confirm, and gets the message without a name that it refuses', async () => {
  const replies = [[400, { username: ['Username cannot contain "clyde"'] }]] as const;
  const { result, posts, bodies } = await send(
    'discord',
    `username: clyde${'x'.repeat(80)}`,
    replies,
  );
  expect(posts[0]?.url).toBe('https://a.example.com/hook?thread_id=5&wait=true');
  expect(textAt(bodies[0], 'username')).toHaveLength(80);
  expect(bodies[1]).not.toHaveProperty('username');
  expect(result).toMatchObject({
    result: 'delivered',
    detail: expect.stringContaining('"ok":true'),
  });
});

test('Rocket.Chat gets no link that is not a URL, and no empty field', async () => {
  const keys = `title_link: 'see the wiki', actions: [{text: go, url: wiki}], fields: [{title: a, value: '{{ "" }}'}]`;
  const { result, posts } = await send('rocketchat', keys);
  expect(posts[0]?.body).not.toMatch(/wiki|fields/);
  expect(result.detail).toMatch(/empty field left out, title_link left out/);
});

describe('the token of WeChat', () => {
  test.each([40_001, 40_014, 42_001])('is asked for again after the code %d', async (errcode) => {
    const first = await send('wechat', '', [[200, { errcode }]]);
    const second = await send('wechat', '');
    expect([first.result.result, second.result.result]).toEqual(['retry', 'delivered']);
    expect(second.requests[0]?.url).toContain('gettoken');
  });

  test('is asked for again when the system is busy', async () => {
    const answer = () => ({ status: 200, body: '{"errcode":-1}' });
    const { result } = await sendThrough('wechat', '{api_secret: busy, corp_id: c}', answer);
    expect(result.result).toBe('retry');
  });
});

describe('Pushover', () => {
  test.each([
    [`url_title: ${'x'.repeat(101)}`, { url_title: `${'x'.repeat(99)}…` }],
    ['priority: critical', { priority: '0' }],
    ['retry: 10s, expire: 24h', { priority: '2', retry: '30', expire: '10800' }],
  ])('gets values that it takes for %s', async (keys, sent) => {
    const { result, bodies } = await send('pushover', keys);
    expect(bodies).toMatchObject([sent]);
    expect(result.detail).toMatch(/^adjusted/);
  });

  test('gets the next attempt after five seconds', async () => {
    const { result } = await send('pushover', '', [[500, '']]);
    expect(result).toMatchObject({ result: 'retry', retryAfterMs: 5_000 });
  });

  /** A paced integration whose attempts end, and whose timers fire, when the test says so. */
  function held() {
    const ends: (() => void)[] = [];
    const timers: { readonly ms: number; readonly fire: () => void }[] = [];
    const integration = withPacing({
      ...(pushover as Integration<unknown>),
      send: () =>
        new Promise<DeliveryResult>((resolve) => {
          ends.push(() => resolve({ result: 'delivered', status: 200, detail: '' }));
        }),
    });
    const after = (ms: number, fire: () => void) => {
      timers.push({ ms, fire });
      return () => undefined;
    };
    const start = (uncertain = false, signal = new Canceller()) => {
      const delivery = { try: 2, notification: notification({ uncertain }) } as Delivery;
      return integration.send(
        delivery,
        {},
        { clock: { after } } as unknown as AttemptContext,
        signal,
      );
    };
    return { ends, timers, start };
  }
  const settled = () => new Promise(setImmediate);

  test('gets two requests at once, and a cancelled attempt leaves the queue', async () => {
    const { ends, start } = held();
    const signal = new Canceller();
    const attempts = [start(), start(), start(false, signal), start(), start()];
    await settled();
    expect(ends).toHaveLength(2);
    signal.abort();
    expect(await attempts[2]).toMatchObject({ result: 'retry' });
    for (const [i, count] of [3, 4, 4].entries()) {
      ends[i]?.();
      await settled();
      expect(ends).toHaveLength(count);
    }
  });

  test('gets a request of unknown outcome again after five seconds', async () => {
    const { ends, timers, start } = held();
    void start(true);
    await settled();
    expect([ends.length, timers[0]?.ms]).toEqual([0, 5_000]);
    timers[0]?.fire();
    await settled();
    expect(ends).toHaveLength(1);
  });
});

test('a configuration gets a warning for each service that ends', () => {
  const source = `route: {receiver: team}
global: {opsgenie_api_key: k, opsgenie_api_url: 'https://api.atlassian.com/jsm/ops/integration/'}
receivers:
- name: team
  msteams_configs: [{webhook_url_file: /run/teams}]
  msteamsv2_configs: [{${HOOK}}]
  opsgenie_configs: [{}, {api_url: 'https://api.eu.opsgenie.com/'}]
`;
  expect(warningsOf(source)).toEqual([
    expect.stringMatching(
      /:5:\d+: receivers\[0\].msteams_configs\[0\]: .*delivers nothing.*msteamsv2_configs/,
    ),
    expect.stringMatching(
      /:7:\d+: receivers\[0\].opsgenie_configs\[1\]: Opsgenie ends on 2027-04-05/,
    ),
  ]);
});
