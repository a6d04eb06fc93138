/**
 * Pins the traits of the released channel types that the fold and the pacing of attempts read. The fold hashes settings
 * in the order of these lists, so another value or another order needs a fold rule.
 */

import { expect, it } from 'vitest';
import {
  CHANNEL_TYPES,
  channelTraits,
  type ChannelTraits,
} from '../../src/commands/config/channel-traits.ts';
import { INTEGRATIONS } from '../../src/io/connectors/notify/registry.ts';

const RELEASED_TYPES =
  `discord email forward incidentio jira mattermost msteams msteamsv2 ntfy opsgenie pagerduty
  pushover rocketchat slack sns telegram twilio victorops webex webhook wechat`.split(/\s+/);

/** Returns the value of a trait for each released type that has the trait. */
function byType(trait: keyof ChannelTraits): object {
  const entries = RELEASED_TYPES.map((type) => [type, channelTraits(type)?.[trait]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

it('each row of the table has a line in the registry', () => {
  expect(INTEGRATIONS.map(({ schema }) => schema.type).toSorted()).toEqual(
    CHANNEL_TYPES.toSorted(),
  );
});

it('a type with login keys names one of them as its token', () => {
  for (const type of CHANNEL_TYPES) {
    const { loginKeys = [undefined], tokenKey } = channelTraits(type) ?? {};
    expect(loginKeys).toContain(tokenKey);
  }
});

it('a type that this build does not know has no traits', () => {
  expect(['unknown', 'constructor'].map(channelTraits)).toEqual([undefined, undefined]);
});

it('the settings that make up a destination', () => {
  expect(byType('destinationKeys')).toEqual({
    discord: ['webhook_url'],
    email: ['to'],
    forward: ['urls'],
    incidentio: ['url'],
    jira: ['api_url', 'project'],
    mattermost: ['webhook_url', 'channel'],
    msteams: ['webhook_url'],
    msteamsv2: ['webhook_url'],
    ntfy: ['api_url', 'topic'],
    opsgenie: ['api_url', 'api_key', 'responders'],
    pagerduty: ['url', 'routing_key', 'service_key'],
    pushover: ['user_key', 'device'],
    rocketchat: ['api_url', 'channel'],
    slack: ['api_url', 'channel'],
    sns: ['topic_arn', 'target_arn', 'phone_number'],
    telegram: ['chat_id', 'message_thread_id'],
    twilio: ['to', 'type'],
    victorops: ['api_url', 'api_key', 'routing_key'],
    webex: ['room_id'],
    webhook: ['url', 'payload'],
    wechat: ['corp_id', 'to_user', 'to_party', 'to_tag'],
  });
});

it('the settings with which a channel logs in', () => {
  expect(byType('loginKeys')).toEqual({
    ntfy: ['api_url', 'token', 'http_config'],
    pushover: ['api_url', 'token'],
    slack: ['api_url', 'app_url', 'app_token', 'http_config'],
    telegram: ['api_url', 'bot_token'],
    twilio: ['api_url', 'account_sid', 'auth_token', 'api_key_sid', 'api_key_secret'],
  });
});

it('the types that keep incidents', () => {
  expect(Object.keys(byType('keepsIncidents'))).toEqual([
    'incidentio',
    'jira',
    'opsgenie',
    'pagerduty',
    'victorops',
  ]);
});

it('the settings to which a rate limit applies', () => {
  expect(byType('rateLimitKeys')).toEqual({
    ntfy: ['api_url'],
    twilio: ['api_url', 'account_sid'],
    telegram: ['api_url', 'bot_token', 'bot_token_file'],
    slack: ['api_url', 'api_url_file', 'app_token', 'app_token_file'],
    pushover: ['token', 'token_file'],
    pagerduty: ['routing_key', 'routing_key_file', 'service_key', 'service_key_file'],
    opsgenie: ['api_key', 'api_key_file'],
    rocketchat: ['api_url', 'token_id', 'token_id_file'],
    wechat: ['api_url', 'corp_id'],
    webex: ['api_url', 'http_config'],
    discord: ['webhook_url', 'webhook_url_file'],
    mattermost: ['webhook_url', 'webhook_url_file'],
    msteams: ['webhook_url', 'webhook_url_file'],
    msteamsv2: ['webhook_url', 'webhook_url_file'],
  });
});

it('the most concurrent attempts', () => {
  expect(byType('concurrentMax')).toEqual({ ntfy: 8, pushover: 2 });
});
