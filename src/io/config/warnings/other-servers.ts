/**
 * Warns of a channel that has its own credentials and no URL, while `global` names another server for its type. Such a
 * channel inherits nothing, so its credentials and its pages go to the public service. That is usually a mistake, but
 * it is not refused, because the channel may be meant for the public service.
 */

import { linkOf } from '#base/lib/replica-urls.ts';
import {
  PUBLIC_URLS,
  withProvider,
  type ProviderSettings,
  type ProviderType,
} from '#base/schema/providers.ts';
import { isFields, scalarText, type Value } from '#base/schema/tree.ts';
import type { SettingsWarning } from '#connectors/notify/integration.ts';

const CAUSE = 'has its own credentials or http_config, but no api_url';

/** Returns the warning for one channel as it was written, or null if the channel needs none. */
export function otherServerWarning(
  type: string,
  written: Value,
  global: ProviderSettings,
): SettingsWarning | null {
  if (!Object.hasOwn(PUBLIC_URLS, type)) return null;
  const key = `${type as ProviderType}_api_url` as const;
  const [ofGlobal, channel] = [URL.parse(global[key] ?? ''), withProvider(type, written, global)];
  if (ofGlobal === null || !isFields(channel) || scalarText(channel['api_url']) !== '') return null;
  // `linkOf` leaves out a password or a token that a URL may contain.
  const [used, named] = [linkOf(new URL(PUBLIC_URLS[type as ProviderType])), linkOf(ofGlobal)];
  if (used === named) return null;
  const effect = `so it sends its credentials and its messages to ${used}, and not to ${named}`;
  return {
    message: `${CAUSE}, ${effect}, which is ${key} in global`,
    hint: `add api_url: ${named} to the channel, or api_url: ${used} if you mean that server`,
    inForm: {
      message: `has its own credentials or HTTP settings, but names no server, ${effect}`,
      hint: 'enter the server that you mean',
    },
  };
}

/** Whether a warning about the configuration file comes from {@link otherServerWarning}. */
export function isOtherServerWarning(line: string): boolean {
  return line.includes(CAUSE);
}
