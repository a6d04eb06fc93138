/**
 * Identifies the destination of an integration: the settings that select a phone, a mailbox, a channel or a service.
 * Message templates, timeouts, and credentials that only authenticate are not part of it. A secret that is read from a
 * file is identified by its path.
 */

import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Integration } from '#commands/config/config.ts';
import { settingsOf } from '#state/config/settings.ts';
import { phoneNumber } from './phone-number.ts';

/**
 * Returns the type and the destination of an integration as one string, which may contain secrets. For a type that
 * this build does not know, all settings count.
 */
export function destinationOf({ settings, type }: Pick<Integration, 'settings' | 'type'>): string {
  const keys = channelTraits(type)?.destinationKeys;
  if (keys === undefined) return `${type} ${settings}`;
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

/** Whether the integration with this key keeps one incident for each group key. */
export function keepsIncidents(key: string): boolean {
  const type = key.slice(key.lastIndexOf('/') + 1, key.lastIndexOf('['));
  return channelTraits(type)?.keepsIncidents === true;
}
