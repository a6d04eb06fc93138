/**
 * Warns of settings of Twilio and forwarding integrations that are valid but would reach nobody. No warning quotes a
 * setting, because it may be a secret.
 */

import type { Advice } from '#base/lib/text/form-messages.ts';
import { lengthProblem } from '#base/lib/text/pasted-number.ts';
import { NUMBER_KEYS } from '#base/schema/providers.ts';
import { scalarText, isFields, type Path, type Value } from '#base/schema/tree.ts';
import { phoneNumber } from '#fold/alerting/reload/phone-number.ts';
import type { Reader } from '../reader.ts';

/** Records the warnings for one integration. `item` must be a valid item of `<type>_configs`. */
export function warnOfIntegration(reader: Reader, type: string, item: Value, path: Path): void {
  if (!isFields(item)) return;
  const warn = (key: string, message: string, hint: Advice): void =>
    reader.warning([...path, key], message, hint);
  if (type === 'twilio') {
    const from = scalarText(item['from']);
    const to = phoneNumber(scalarText(item['to']));
    if (/^[\d -]{9,}$/.test(from)) {
      warn(
        'from',
        'is too long for a short code, and has no country code',
        'write it with + and its country code',
      );
    }
    for (const key of NUMBER_KEYS) {
      const number = phoneNumber(scalarText(item[key]));
      const problem = number && lengthProblem(number);
      if (problem) warn(key, problem, 'look for a missing or a doubled digit');
    }
    if (to !== null && to === phoneNumber(from)) {
      warn('to', 'is the same number as from, which Twilio refuses', {
        hint: 'write your number at Twilio as from, and the phone to notify as to',
        inForm: { message: 'is the same number as the sender, which Twilio refuses', hint: '' },
      });
    }
    if (scalarText(item['api_url']).includes('/2010-04-01')) {
      warn(
        'api_url',
        "has the path of Twilio's API, which Tocsin appends again",
        'remove /2010-04-01 and what follows it',
      );
    }
  } else if (type === 'forward' && Array.isArray(item['urls'])) {
    const urls = (item['urls'] as readonly Value[]).map((url) =>
      scalarText(url).replace(/\/+$/, ''),
    );
    if (new Set(urls).size < urls.length)
      warn('urls', 'has the same URL twice', 'list each member once');
    if (urls.some((url) => /\/api\/v1(?:\/alerts)?$|\/#/.test(url))) {
      warn(
        'urls',
        'has a URL that is not the base URL of an Alertmanager',
        'remove /api/v1 or /# and what follows it',
      );
    }
  }
}
