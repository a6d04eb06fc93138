/**
 * Redacts the credentials of integrations, and the obstacles that are keyed by these credentials.
 *
 * Integrations that share their credentials share an obstacle, and new credentials end the obstacle. So equal
 * credentials get the same pseudonym, and different credentials get different pseudonyms.
 */

import { channelTraits } from '#commands/config/channel-traits.ts';
import { integrationKey, type Config, type Integration } from '#commands/config/config.ts';
import { obstacleKeysOf } from '#fold/alerting/notifications/obstacles.ts';
import { recipientOf } from '#fold/alerting/on-call/directory.ts';
import { hasCredentialsInFile } from '#fold/alerting/on-call/refused-pages.ts';
import { isCall } from '#fold/alerting/on-call/urgency.ts';
import { destinationOf } from '#fold/alerting/reload/destinations.ts';
import type { State } from '#state/state.ts';
import { changedTable, emptyTable, get } from '#state/store/table.ts';
import type { ObstacleRow } from '#state/tables/on-call/obstacles.ts';
import type { Pseudonyms } from './pseudonyms.ts';

/** Returns the settings that the type of an integration requires, with pseudonyms for the destination and the credentials. */
export function redactedSettingsOf(integration: Integration, names: Pseudonyms): object {
  const { type } = integration;
  const destination = names.of('destination', destinationOf(integration));
  const settings: { readonly http_config?: object; readonly type?: string } = {
    ...channelTraits(type)?.redactedSettings(destination),
    // A call has a smaller allowance than an SMS, and takes no notices.
    ...(isCall(integration) && { type: 'call', from: '+15550000000' }),
  };
  // E-mail has no obstacles.
  if (type === 'email') return settings;
  const login = names.of('login', obstacleKeysOf(integration).get('invalid-credentials') ?? '');
  const key = channelTraits(type)?.tokenKey;
  // For a type without `loginKeys`, all settings count as credentials. So any common key can hold the pseudonym.
  if (key === undefined)
    return {
      ...settings,
      http_config: { ...settings.http_config, tls_config: { server_name: login } },
    };
  // A reload tries refused credentials again if they are in a file.
  const token = hasCredentialsInFile(integration)
    ? { [key]: undefined, [`${key}_file`]: login }
    : { [key]: login };
  // Slack's `api_url` counts as credentials, and cannot be combined with a token.
  return type === 'slack' ? { channel: destination, ...token } : { ...settings, ...token };
}

/** Returns the table `obstacles` with the keys that its rows have under the redacted configuration `config`. */
export function redactObstacles(
  obstacles: State['obstacles'],
  { config, names, state }: { config: Config | null; names: Pseudonyms; state: State },
): State['obstacles'] {
  const rows = new Map<string, ObstacleRow>();
  for (const { integrations, name } of state.config?.command.config.receivers ?? []) {
    for (const original of integrations) {
      const redacted =
        config && recipientOf(config, names.integration(integrationKey(name, original)));
      if (!redacted) continue;
      for (const [obstacle, key] of obstacleKeysOf(original)) {
        const row = get(obstacles, key);
        const redactedKey = obstacleKeysOf(redacted.integration).get(obstacle);
        if (row !== undefined && redactedKey !== undefined) rows.set(redactedKey, row);
      }
    }
  }
  return changedTable(emptyTable<ObstacleRow>(), [...rows]);
}
