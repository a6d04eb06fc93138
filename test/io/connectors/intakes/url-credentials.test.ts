/** No field of an alert has the credentials of a URL that its sender names. */

import { expect, it } from 'vitest';
import type { Received } from '../../../../src/io/connectors/intakes/translate.ts';
import { withoutUrlCredentials } from '../../../../src/io/connectors/intakes/url-credentials.ts';
import { translated } from './fixtures.ts';
import { kuma } from './kind-bodies.ts';

const url = 'https://probe:hunter2@admin.example.com/';
const webhook = (body: object): Received => ({ route: 'webhook', body });

it.each<readonly [string, Received]>([
  ['Uptime Kuma', kuma(0, true, url)(0)],
  ['a password with a space', kuma(0, true, url.replace('hunter', 'hunter '))(0)],
  ['a secret parameter', kuma(0, true, 'https://admin.example.com/?api_key=hunter2')(0)],
  ['Pingdom', webhook({ check_id: 1, current_state: 'DOWN', check_params: { full_url: url } })],
  ['UptimeRobot', webhook({ monitorURL: url, alertType: 1 })],
  ['OnCall', webhook({ alert_uid: url, title: `${url} is down`, message: url, url })],
  ['an unknown body', webhook({ target: url })],
  ['a text that is cut in the password', webhook({ msg: `${'x'.repeat(117)} ${url}` })],
  ['a list', webhook({ alerts: [{ labels: { instance: url }, annotations: { summary: url } }] })],
  ['SNS', webhook({ Type: 'Notification', Message: `{"a":"${url.replaceAll('/', '\\/')}"}` })],
  [
    'PagerDuty',
    {
      route: 'pagerduty',
      body: {
        event_action: 'trigger',
        dedup_key: url,
        payload: { summary: url, source: url, custom_details: { nested: { url } } },
        links: [{ href: `https://probes.example.com/?target=${encodeURIComponent(url)}` }],
      },
    },
  ],
  ['Opsgenie', { route: 'opsgenie', body: { alias: url, message: url, tags: [url], entity: url } }],
])('the event of %s has the host, but no credentials', (_, received) => {
  const text = JSON.stringify(translated(received).events);
  expect(text).toContain('admin.example.com');
  expect(text).not.toMatch(/probe(?!s)|hunter/);
});

it.each([
  ['postgres://app:p@ss@db-1:5432/shop', 'postgres://db-1:5432/shop'],
  ['redis://:a/b#c@cache-1', 'redis://cache-1'],
  ['https://app:1234@a/,https://token@b/', 'https://a/,https://b/'],
  [
    '[https://u:p@shop/] is down, ask ana@example.com',
    '[https://shop/] is down, ask ana@example.com',
  ],
])('%s becomes %s', (text, shown) => {
  expect(withoutUrlCredentials(text)).toBe(shown);
});

it.each([
  'https://example.com/@ana',
  'https://example.com:8443/mail?to=ana@example.com',
  'https://example.com:8443,ana@example.com',
  'https://portal.example.com#@tenant/resource',
  'http://[::1]/@ana',
  'ssh://git@example.com/shop',
])('%s stays as it is', (text) => {
  expect(withoutUrlCredentials(text)).toBe(text);
});
