/** The value and the threshold of a check in the default message of every integration. */

import { describe, expect, test } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { describeBreach } from '../../../../src/io/base/lib/text/breach-text.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import type { NotifiedAlert } from '../../../../src/projections/fold/state/state.ts';
import { alert, notification } from './notifications.ts';
import { sendThrough } from './send-through.ts';

const read = readConfig(
  `route: {receiver: team}
receivers: [{name: team}]
checks:
  - {name: HighCpu, series: 'servers.*.cpu', above: 90, recover: 80}
  - {name: Cold, series: 'rooms.*', outside: [10, 30]}
  - {name: Silent, series: 'jobs.*', missing: 10m}
  - {name: Slow, series: 'jobs.*', missing: 10m, keep_firing_for: 1m}
  - {name: Idle, series: 'jobs.*', below: 5, no_data: fire}
  - {name: Stuck, series: 'jobs.*', when: 'max(series, 5m) < 1'}
  - name: Errors
    series: {bad: 'web.<dc>.errors', all: 'web.<dc>.requests'}
    value: bad / all
    above: {warning: 0.05, critical: 0.2}
`,
  { file: 'c.yml' },
);
if (!read.ok) throw new Error(JSON.stringify(read.problems));
const { config } = read.command;

const cpu = (host: string, others: Partial<NotifiedAlert> = {}): NotifiedAlert =>
  alert({ alertname: 'HighCpu', series: `servers.${host}.cpu` }, { value: 97.31234, ...others });

describe('the sentence about a breach', () => {
  test.each([
    ['HighCpu', 97.31234, false, 'Value 97.31 is above the threshold 90'],
    ['HighCpu', 90.000012, false, 'Value 90.00001 is above the threshold 90'],
    ['HighCpu', 85, false, 'Last value 85 (fires above 90, recovers at 80)'],
    ['HighCpu', 97, true, 'Value 97 was above the threshold 90'],
    ['HighCpu', 42, true, 'Last value 42 (fires above 90)'],
    ['Cold', 4, false, 'Value 4 is outside the range 10 to 30'],
    ['Silent', 0, false, 'No reading for at least 10m'],
    ['Slow', 0, true, 'Had no reading for at least 10m'],
    ['Idle', 0, false, 'Value is 0 or unknown (fires below 5, or without data)'],
    ['Idle', 9, false, 'Last value 9 (fires below 5, or without data)'],
    ['Stuck', 0, false, 'Fires when max(series, 5m) < 1'],
  ])('of %s at %d (resolved: %s) is "%s"', (alertname, value, resolved, text) => {
    const each = alert({ alertname, series: 'a.b' }, { value, resolved });
    expect(describeBreach(config, each)).toMatchObject({ instance: 'a.b', text });
  });

  test('has the threshold of the level, and names the captures', () => {
    const each = alert({ alertname: 'Errors', dc: 'eu', severity: 'critical' }, { value: 1 / 3 });
    expect(describeBreach(config, each)).toEqual({
      instance: 'dc=eu',
      value: 1 / 3,
      text: 'Value 0.3333 is above the threshold 0.2, computed as bad / all',
    });
  });
});

const HOOK = "{webhook_url: 'https://a.example.com/hook'}";
const SLACK = "{api_url: 'https://a.example.com/hook'}";
const OK = JSON.stringify({ ok: true, success: true, errcode: 0, access_token: 't', issues: [] });

async function sent(type: string, item: string, alerts: readonly NotifiedAlert[], isKnown = true) {
  const delivery = { notification: notification({ alerts }), ...(isKnown && { config }) };
  const { requests } = await sendThrough(type, item, () => ({ status: 200, body: OK }), delivery);
  const { body = '' } = requests.at(-1) ?? {};
  return body.startsWith('{') ? body : [...new URLSearchParams(body).values()].join('\n');
}

const ITEMS = Object.entries({
  discord: HOOK,
  msteamsv2: HOOK,
  ntfy: "{api_url: 'https://a.example.com', topic: t}",
  opsgenie: '{api_key: secret}',
  pagerduty: '{routing_key: secret}',
  rocketchat: '{token: secret, token_id: secret}',
  slack: SLACK,
  telegram: "{bot_token: '1:secret', chat_id: 1}",
  twilio: `{account_sid: AC${'0'.repeat(32)}, auth_token: secret, from: '+15550100', to: '+15550101'}`,
});

describe('a default message', () => {
  test.each(ITEMS)('of %s has the summary of a page by hand', async (type, item) => {
    const annotations = labelsFrom([['summary', 'Checkout is down']]);
    const page = alert({ alertname: 'TocsinPage', to: 'ana' }, { annotations });
    expect(await sent(type, item, [page])).toContain('Checkout is down');
  });

  test.each(ITEMS)('of %s has the value only for a check without a summary', async (type, item) => {
    expect(await sent(type, item, [cpu('a')])).toContain('Value 97.31 is above the threshold 90');
    const annotations = labelsFrom([['summary', 'too hot']]);
    const summarized = await sent(type, item, [cpu('a', { annotations })]);
    expect(summarized).toContain('too hot');
    expect(summarized).not.toContain('threshold');
    // A client may push an alert with the labels of a check.
    const pushed = [cpu('a', { value: null })];
    expect(await sent(type, item, pushed)).toBe(await sent(type, item, pushed, false));
  });

  test('of Slack lists 20 alerts, the firing alerts first, and mentions nobody', async () => {
    const textOf = async (alerts: readonly NotifiedAlert[]): Promise<readonly string[]> =>
      JSON.parse(await sent('slack', SLACK, alerts)).attachments[0].text.split('\n');
    expect(await textOf([cpu('a', { resolved: true }), cpu('x<!here>')])).toEqual([
      'servers.x&lt;!here&gt;.cpu: Value 97.31 is above the threshold 90',
      'Resolved: servers.a.cpu: Value 97.31 was above the threshold 90',
    ]);
    const many = await textOf(Array.from({ length: 50 }, (_, i) => cpu(`h${i}`)));
    expect(many.slice(20)).toEqual(['and more: 50 alerts in all']);
  });

  test('leaves the JSON of an alert as it is', async () => {
    const webhook = "{url: 'https://a.example.com/', payload: {all: '{{ toJson .Alerts }}'}}";
    for (const item of [webhook, "{url: 'https://a.example.com/'}"])
      expect(await sent('webhook', item, [cpu('a')])).toBe(
        await sent('webhook', item, [cpu('a')], false),
      );
  });
});
