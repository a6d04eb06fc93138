/** Works out which channels need only their destination, because `global` has their provider. */

import { pushoverSchema } from '../notify/pushover/schema.ts';
import { twilioSchema } from '../notify/twilio/schema.ts';
import type { IntegrationSchema } from '../notify/integration.ts';
import type { Providers } from '../ports/forms.ts';
import { withProvider, type ProviderSettings } from '../schema/providers.ts';
import { treeOf } from './definitions/tree.ts';

/** A made-up destination, with which a channel is validated. Nothing is sent to it. */
const PHONE = '+15005550009';

/** The result has no secret, so every client may see it. */
export function providersIn(global: ProviderSettings): Providers {
  const isValid = ({ item, type }: IntegrationSchema<unknown>, channel: object): boolean =>
    item.safeParse(withProvider(type, treeOf(channel), global)).success;
  const providerOf = (schema: IntegrationSchema<unknown>, channel: object) =>
    isValid(schema, channel)
      ? { takesAnswers: isValid(schema, { ...channel, interactive: true }) }
      : null;
  // The origin and the path leave out a password or a token that the URL may contain.
  const ntfy = URL.parse(global.ntfy_api_url ?? '');
  return {
    sms: providerOf(twilioSchema, { to: PHONE }),
    call: providerOf(twilioSchema, { to: PHONE, type: 'call' }),
    pushover: providerOf(pushoverSchema, { user_key: 'user' }),
    ntfy: ntfy && { url: ntfy.origin + ntfy.pathname },
  };
}
