/** Each type of channel tells an end without a recovery from a recovery. The messages are only rendered, and nothing is sent. */

import { describe, expect, it } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { Delivery } from '../../../../src/io/base/ports/notifier.ts';
import { endedAlertsOf } from '../../../../src/io/connectors/notify/ended-alerts.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { INTEGRATIONS } from '../../../../src/io/connectors/notify/registry.ts';
import { integrationAt } from '../../../../src/io/daemon/node/delivery/integrations.ts';
import type { Notification, State } from '../../../../src/projections/fold/state/state.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import { edited, modelOf } from '../../../projections/reload/site.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { Scenario } from '../../../support/scenario.ts';

const URL = "'http://127.0.0.1:1/'";
const CHANNELS: Readonly<Record<string, string>> = {
  discord: `webhook_url: ${URL}`,
  email: "to: a@example.com, from: b@example.com, smarthost: '127.0.0.1:1'",
  forward: `urls: [${URL}]`,
  incidentio: `url: ${URL}, alert_source_token: secret`,
  jira: `api_url: ${URL}, project: OPS, issue_type: Bug`,
  mattermost: `webhook_url: ${URL}`,
  msteams: `webhook_url: ${URL}`,
  msteamsv2: `webhook_url: ${URL}`,
  ntfy: `api_url: ${URL}, topic: ops`,
  opsgenie: `api_url: ${URL}, api_key: secret`,
  pagerduty: `url: ${URL}, routing_key: secret`,
  pushover: `api_url: ${URL}, user_key: secret, token: secret`,
  rocketchat: `api_url: ${URL}, token: secret, token_id: secret`,
  slack: `api_url: ${URL}`,
  sns: `api_url: ${URL}, topic_arn: 'arn:aws:sns:eu-west-1:1:ops', sigv4: {region: eu-west-1, access_key: a, secret_key: b}`,
  telegram: `api_url: ${URL}, bot_token: '1:secret', chat_id: 1`,
  twilio: `api_url: ${URL}, account_sid: AC${'0'.repeat(32)}, auth_token: secret, from: '+15550100', to: '+15550101'`,
  victorops: `api_url: ${URL}, api_key: secret, routing_key: ops`,
  webex: `api_url: ${URL}, room_id: ops, http_config: {authorization: {credentials: secret}}`,
  webhook: `url: ${URL}`,
  wechat: `api_url: ${URL}, api_secret: secret, corp_id: corp`,
};
const TYPES = INTEGRATIONS.map(({ schema }) => schema.type);
const CHECK = 'checks: [{name: High, series: load, above: 1}]';
const A = { alertname: 'A' };

const fileOf = (type: string, more = CHECK): string => `
route: {receiver: all, group_wait: 0s, group_interval: 1m}
receivers: [{name: all, ${type}_configs: [{${CHANNELS[type]}, send_resolved: true}]}]
${more}`;

/** Plays a history with `file`, and returns the body of its last notification. */
async function lastMessage(file: string, play: (scenario: Scenario) => unknown): Promise<string> {
  const scenario = new Scenario({ config: modelOf(file), integrationTypes: TYPES });
  let last: readonly [id: string, notification: Notification | undefined, state: State] | undefined;
  scenario.notifications.push = ({ id }) => {
    last = [id, get(scenario.state.notifications, id), scenario.state];
    return 0;
  };
  play(scenario);
  const [id, notification, state] = last ?? [];
  if (!id || !notification || !state) throw new Error('nothing was notified');
  const { settings = '', type = '' } = integrationAt(state, notification.integration) ?? {};
  const notifiers = createNotifiers({ version: '1' }, { clock: patientClock, zones: timeZones });
  const messages = await notifiers.byType.get(type)?.render?.({
    id,
    notification,
    settings,
    state: () => state,
    config: modelOf(file),
    try: 1,
    idempotencyKey: `cluster/${id}`,
    externalUrl: 'http://n1',
    confirm: () => Promise.resolve({ isFresh: () => true }),
  });
  return (messages ?? []).map(({ readable, text }) => text || readable.title).join('\n');
}

const breach = (scenario: Scenario): Scenario => scenario.reading('load', 2).at('0:30');
const forgotten = (scenario: Scenario): Scenario => breach(scenario).forgets('load').at('2:00');
const expired = (scenario: Scenario): Scenario => scenario.push(A).at('7:00');
const SAYS_EXPIRED = /EXPIRED|no longer reported|": ?"expired"|tocsin-ended=expired/;
const LOOKS_RECOVERED = /RESOLVED|"good"|"green"|68B90F|2DC72D|3066993|white_check_mark/i;

describe.each(TYPES)('%s', (type) => {
  it('says that the alert of a forgotten series, or a pushed alert, has expired', async () => {
    for (const play of [forgotten, expired]) {
      const message = await lastMessage(fileOf(type), play);
      expect(message).toMatch(SAYS_EXPIRED);
      // These fields belong to the format of the service.
      const text = message.replaceAll(/"(num_)?resolved"|alerts resolved|Status\W+resolved/g, '');
      expect(text).not.toMatch(LOOKS_RECOVERED);
    }
  });

  it('does not say that of a recovery', async () => {
    const message = await lastMessage(fileOf(type), (scenario) =>
      breach(scenario).reading('load', 0).at('2:00'),
    );
    expect(message).not.toBe('');
    expect(message).not.toMatch(SAYS_EXPIRED);
  });
});

it.each([
  ['pagerduty', /"event_action": ?"resolve"/],
  ['victorops', /"message_type": ?"RECOVERY"/],
  ['incidentio', /"status": ?"resolved"/],
])('%s still resolves its incident', async (type, resolution) => {
  expect(await lastMessage(fileOf(type), forgotten)).toMatch(resolution);
});

it.each(['webhook', 'slack', 'pagerduty'])(
  "%s keeps Alertmanager's notification if the file has only Alertmanager's keys",
  async (type) => {
    const message = await lastMessage(fileOf(type, ''), expired);
    expect(message).toMatch(/resolved/i);
    expect(message).not.toMatch(/expired|"tocsin"/i);
  },
);

it("a title of the user's own that calls __subject does not say RESOLVED", async () => {
  const title = `title: 'Ops {{ template "__subject" . }}', send_resolved`;
  const file = edited(fileOf('slack'), ['send_resolved', title]);
  expect(await lastMessage(file, forgotten)).toContain('Ops [ENDED]');
});

describe('a webhook', () => {
  const file = fileOf('webhook');

  it.each<[string, (scenario: Scenario) => unknown]>([
    ['expired', forgotten],
    [
      'edited',
      (scenario) =>
        breach(scenario)
          .config(modelOf(fileOf('webhook', '')))
          .at('2:00'),
    ],
    [
      'forgotten',
      (scenario) => {
        const byHand = { author: 'ana', actor: null, generation: 0, subject: 'load' };
        const command = {
          kind: 'forgetSeries',
          ids: Int32Array.of(0),
          knownUntil: 0,
          byHand,
        } as const;
        breach(scenario).append(command).at('2:00');
      },
    ],
  ])('gets the cause %s under tocsin', async (cause, play) => {
    const { alerts, status, tocsin } = JSON.parse(await lastMessage(file, play));
    expect([status, tocsin]).toEqual(['resolved', { ended: { [alerts[0].fingerprint]: cause } }]);
  });

  it('lists only the ended alerts that its body has', async () => {
    const short = edited(file, ['send_resolved', 'max_alerts: 2, send_resolved']);
    const { alerts, tocsin } = JSON.parse(
      await lastMessage(short, (scenario) => {
        scenario.push(A, { until: '1:00:00' }).push({ alertname: 'B' });
        scenario.push({ alertname: 'C' }).at('7:00');
      }),
    );
    expect(tocsin).toEqual({ ended: { [alerts[1].fingerprint]: 'expired' } });
  });

  it('has the cause in a payload of its own', async () => {
    const payload = "payload: {why: '{{ range .Tocsin.Ended }}{{ . }}{{ end }}'}, send_resolved";
    const message = await lastMessage(edited(file, ['send_resolved', payload]), forgotten);
    expect(JSON.parse(message)).toEqual({ why: 'expired' });
  });
});

it('a page says that the sender no longer reports its alert', async () => {
  const file = `
route: {receiver: nobody, group_wait: 0s, escalation: ops}
receivers: [{name: nobody}]
people: [{name: ana, ntfy_configs: [{${CHANNELS['ntfy']}}]}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 10m}, {notify: [ana], wait: 10m}]}]`;
  const pageBy = (clock: string) => lastMessage(file, (scenario) => scenario.push(A).at(clock));
  expect(await pageBy('1:00')).not.toContain('no longer');
  expect(await pageBy('11:00')).toContain(
    'The sender no longer reports this, but has reported no recovery.',
  );
});

it('the search for endings can pause at each alert, also at an alert that it leaves out', () => {
  const { state } = new Scenario({ config: modelOf(fileOf('slack', '')), integrationTypes: TYPES });
  const alerts = ['a', 'b', 'c'].map((fingerprint) => ({ fingerprint, resolved: true }));
  const notification = { alerts } as unknown as Delivery['notification'];
  expect([...endedAlertsOf({ notification, state: () => state })]).toHaveLength(alerts.length);
});
