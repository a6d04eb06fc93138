/** Folds away the fields of a channel that a provider in `global` supplies, so that the form asks for the destination. */

import type { FormField, Providers } from '#base/ports/forms.ts';
import { providedKeysOf } from '#base/schema/providers.ts';

const HELP =
  'Leave this empty to use global of the configuration file. A channel with its own URL or credentials inherits nothing.';

export function withProviderFields(form: FormField, providers: Providers): FormField {
  const { ntfy, pushover, sms } = providers;
  const byType = Object.entries({ ntfy, pushover, twilio: sms });
  const fields = form.fields?.map((list): FormField => {
    const [type, provider] = byType.find(([each]) => list.key === `${each}_configs`) ?? [];
    if (type === undefined || !provider || list.item?.fields === undefined) return list;
    const provided = providedKeysOf(type);
    const folded = (field: FormField): FormField => {
      if (!provided.includes(field.key ?? '')) return field;
      const { isMain: _isMain, ...rest } = field;
      const isServer = field.key === 'api_url';
      const placeholder = isServer && provider !== true ? provider.url : 'from global';
      return { ...rest, placeholder, ...(isServer && { help: HELP }) };
    };
    return { ...list, item: { ...list.item, fields: list.item.fields.map(folded) } };
  });
  return fields === undefined ? form : { ...form, fields };
}
