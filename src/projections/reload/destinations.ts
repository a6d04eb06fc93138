/**
 * Identifies the destination of an integration: the settings that select a phone, a mailbox, a channel or a service.
 * Message templates, timeouts, and credentials that only authenticate are not part of it. A secret that is read from a
 * file is identified by its path.
 *
 * The fold depends on these lists. Changing the list of a released integration type needs a new fold rule.
 */

import type { Integration } from '../../commands/config/config.ts';
import { settingsOf } from '../config/settings.ts';
import { phoneNumber } from './phone-number.ts';

/** For each integration type, the settings that make up the destination. Each setting includes its `_file` variant. */
export const DESTINATION_KEYS: Readonly<Record<string, readonly string[]>> = {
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
  // The payload counts too, because behind a gateway with a single URL it selects the recipient.
  webhook: ['url', 'payload'],
  wechat: ['corp_id', 'to_user', 'to_party', 'to_tag'],
};

export function destinationKeysOfType(type: string): readonly string[] {
  return (Object.hasOwn(DESTINATION_KEYS, type) ? DESTINATION_KEYS[type] : undefined) ?? [];
}

/**
 * Returns the type and the destination of an integration as one string, which may contain secrets. For a type that is
 * not listed above, all settings count.
 */
export function destinationOf({ settings, type }: Pick<Integration, 'settings' | 'type'>): string {
  const keys = destinationKeysOfType(type);
  if (keys.length === 0) return `${type} ${settings}`;
  const values = settingsOf({ settings });
  const parts = keys.flatMap((key) => [plainForm(type, key, values[key]), values[`${key}_file`]]);
  return `${type} ${JSON.stringify(parts)}`;
}

/** Normalizes a phone number or the base URL of a service, so that different spellings compare equal. */
function plainForm(type: string, key: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (type === 'twilio' && key === 'to') return phoneNumber(value) ?? value;
  return key === 'api_url' && value.endsWith('/') ? value.slice(0, -1) : value;
}

/** The integration types whose services keep one incident for each group key. */
export const INCIDENT_TYPES: readonly string[] = [
  'incidentio',
  'jira',
  'opsgenie',
  'pagerduty',
  'victorops',
];

/** Whether the integration with this key is of one of the {@link INCIDENT_TYPES}. */
export function keepsIncidents(key: string): boolean {
  return INCIDENT_TYPES.includes(key.slice(key.lastIndexOf('/') + 1, key.lastIndexOf('[')));
}
