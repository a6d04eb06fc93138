/**
 * Finds a channel that has its own credentials and no URL, while `global` names another server for its type. The author
 * may mean that server or the public service. A wrong guess would send the credentials and the pages to a stranger, so
 * such a channel is refused.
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

/** Returns the problem of one channel as it was written, or null if its server is clear. */
export function unclearServerProblem(
  type: string,
  written: Value,
  global: ProviderSettings,
): SettingsWarning | null {
  if (!Object.hasOwn(PUBLIC_URLS, type)) return null;
  const key = `${type as ProviderType}_api_url` as const;
  const ofGlobal = URL.parse(global[key] ?? '');
  const channel = withProvider(type, written, global);
  if (ofGlobal === null || !isFields(channel) || scalarText(channel['api_url']) !== '') return null;
  // `linkOf` leaves out a password or a token that a URL may contain.
  const used = linkOf(new URL(PUBLIC_URLS[type as ProviderType]));
  const named = linkOf(ofGlobal);
  if (used === named) return null;
  return {
    message: `has its own credentials or http_config, but no api_url, so its server could be ${named}, which is ${key} in global, or ${used}`,
    hint: 'add api_url to the channel, with the server that you mean',
    inForm: {
      message: `has its own credentials or HTTP settings, but names no server`,
      hint: `enter the server that you mean, such as ${named} or ${used}`,
    },
  };
}
