/** The preview of a message: what the receiver gets, without secrets. */

import { describe, expect, it } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { previewMessage } from '../../../../src/io/connectors/notify/message-preview.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { patientClock as clock } from '../../../support/patient-clock.ts';
import { Scenario } from '../../../support/scenario.ts';
import { configOf } from '../../config/reading.ts';

const { byType: notifiers } = createNotifiers({ version: '1' }, { clock, zones: timeZones });

/** A scenario whose one receiver has this configuration, and the notification for it. */
function sent(integration: string, ...answers: readonly number[]) {
  const source = `
route: {receiver: team, group_wait: 0s}
receivers: [{name: team, ${integration}}]
`;
  const integrationTypes = [...notifiers.keys()];
  const scenario = new Scenario({ config: configOf(source), integrationTypes }).answers(
    'team',
    ...answers,
  );
  scenario.push({ alertname: 'Down', host: 'a' }, { until: '23:00:00' }).at('0:01');
  const [id = ''] = Object.values(scenario.state.notifications.directories)
    .flatMap((directory) => Object.values(directory))
    .flatMap(({ keys }) => keys);
  const options = { id, clusterId: 'c', externalUrl: 'http://tocsin.example' };
  return previewMessage(options, { state: scenario.state, notifiers });
}

describe('the message of a notification', () => {
  it('that is owed is the text that will be sent, without secrets', async () => {
    const webhook = `webhook_configs: [{url: 'https://hooks.example/T0PS3CRET/x'}]`;
    const message = await sent(webhook, 503, 503, 503);
    expect(message).toMatchObject({ isExact: true, missing: 0, problem: null });
    expect(message?.messages).toMatchObject([{ to: 'hooks.example' }]);
    expect(message?.messages[0]?.text).toContain('"alertname": "Down"');
    expect(JSON.stringify(message)).not.toContain('T0PS3CRET');
  });

  it('that was delivered is made from the current state of its alerts, and says so', async () => {
    const slack = `slack_configs: [{api_url: 'https://slack.example/services/S3CR3TS3CR3T', channel: ops}]`;
    const message = await sent(slack);
    expect(message).toMatchObject({ isExact: false, missing: 0, problem: null });
    expect(message?.messages[0]?.text).toContain('[FIRING:1]');
  });

  it('that is large is cut before it is parsed', async () => {
    const payload = `{text: '${'{{ "<" | printf "%1000s" }}'.repeat(300)}'}`;
    const message = await sent(
      `webhook_configs: [{url: 'https://a.example', payload: ${payload}}]`,
    );
    expect(message?.messages[0]?.text.slice(0, 12)).toBe('{"text":"   ');
    expect(message?.messages[0]?.text).toHaveLength(64 * 1024);
  });

  const HOOK = "webhook_url: 'http://127.0.0.1:9/hook'";
  const API = "api_url: 'http://127.0.0.1:9/'";

  it.each(
    Object.entries({
      discord: HOOK,
      email: "to: a@example.com, from: t@example.com, smarthost: '127.0.0.1:9'",
      incidentio: "url: 'http://127.0.0.1:9/', alert_source_token: S3CR3T",
      jira: "api_url: 'http://127.0.0.1:9/rest/api/3', project: P, issue_type: T",
      mattermost: HOOK,
      msteams: HOOK,
      msteamsv2: HOOK,
      ntfy: `${API}, topic: S3CR3T`,
      opsgenie: `${API}, api_key: S3CR3T`,
      pagerduty: 'routing_key: S3CR3T',
      pushover: 'user_key: S3CR3T, token: S3CR3T',
      rocketchat: `${API}, token: S3CR3T, token_id: S3CR3T`,
      slack: "api_url: 'http://127.0.0.1:9/S3CR3T'",
      sns: `${API}, topic_arn: arn`,
      telegram: `${API}, bot_token: '1:S3CR3T', chat_id: 1`,
      twilio: `${API}, account_sid: AC${'0'.repeat(32)}, auth_token: S3CR3T, from: Ops, to: +15550100`,
      victorops: `${API}, api_key: S3CR3T, routing_key: r`,
      webex: `${API}, room_id: r, http_config: {authorization: {credentials: S3CR3T}}`,
      webhook: "url: 'http://127.0.0.1:9/'",
      wechat: `${API}, api_secret: S3CR3T, corp_id: c`,
    }),
  )('to %s has a title or a text for people', async (type, keys) => {
    const message = await sent(`${type}_configs: [{${keys}}]`);
    const { text = '', title = '' } = message?.messages[0]?.readable ?? {};
    expect(title + text).toContain('Down');
    expect(title + text).not.toMatch(/[{}]|\\n|%20/);
    // Their default text is empty.
    expect(text === '').toBe(type === 'slack' || type === 'rocketchat');
    expect(JSON.stringify(message)).not.toContain('S3CR3T');
  });

  it('is the text of a mail', async () => {
    const mail = `email_configs: [{to: a@example.com, from: t@example.com, smarthost: 'mail.example:25'}]`;
    const message = await sent(mail);
    expect(message?.messages).toMatchObject([{ to: 'a@example.com' }]);
    expect(message?.messages[0]?.text).toMatch(/^Subject: \[FIRING:1\]/);
    expect(message?.messages[0]?.text).not.toMatch(/<\w/);
  });
});
