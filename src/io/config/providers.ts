/** Works out which channels need only their destination, because `global` has their provider. */

import type { Providers } from '#base/ports/forms.ts';
import type { GlobalSettings } from '#base/schema/global.ts';
import { withProvider } from '#base/schema/providers.ts';
import { INTEGRATIONS } from '#connectors/notify/registry.ts';
import { treeOf } from './definitions/tree.ts';

/** A made-up destination, with which a channel is validated. Nothing is sent to it. */
const PHONE = '+15005550009';

/** The result has no secret, so every client may see it. */
export function providersIn(global: GlobalSettings): Providers {
  const isValid = (type: string, channel: object): boolean => {
    const { item } = INTEGRATIONS.find(({ schema }) => schema.type === type)?.schema ?? {};
    return item?.safeParse(withProvider(type, treeOf(channel), global)).success === true;
  };
  // The origin and the path leave out a password or a token that the URL may contain.
  const ntfy = URL.parse(global.ntfy_api_url ?? '');
  return {
    sms: isValid('twilio', { to: PHONE }),
    call: isValid('twilio', { to: PHONE, type: 'call' }),
    pushover: isValid('pushover', { user_key: 'user' }),
    ntfy: ntfy && { url: ntfy.origin + ntfy.pathname },
    telegram: Boolean(global.telegram_bot_token) || Boolean(global.telegram_bot_token_file),
  };
}
