/** The settings of `pushover_configs`, as Alertmanager 0.34 has them, with `api_url` and the keys for answers. */

import { exclusive, flag, goDuration, maybe, refuse, secret, url } from '#base/schema/fields.ts';
import { requireKey } from '#base/schema/missing-keys.ts';
import { providerHint } from '#base/schema/providers.ts';
import {
  answerKeys,
  checkAnswerKeys,
  integrationSchema,
  isGiven,
  plainText,
  template,
} from '../integration-schema.ts';

export const pushoverSchema = integrationSchema({
  type: 'pushover',
  sendResolved: true,
  keys: {
    user_key: secret(template),
    user_key_file: plainText,
    token: secret(template),
    token_file: plainText,
    title: template,
    message: template,
    url: template,
    url_title: template,
    device: template,
    sound: template,
    priority: template,
    retry: maybe(goDuration),
    expire: maybe(goDuration),
    ttl: maybe(goDuration),
    html: maybe(flag),
    monospace: maybe(flag),
    api_url: maybe(url),
    ...answerKeys,
  },
  defaults: {
    title: '{{ template "pushover.default.title" . }}',
    message: '{{ template "pushover.default.message" . }}',
    url: '{{ template "pushover.default.url" . }}',
    priority: '{{ if eq .Status "firing" }}2{{ else }}0{{ end }}',
    retry: 60_000,
    expire: 3_600_000,
    ttl: 0,
    html: false,
    monospace: false,
  },
  check: (given, context) => {
    for (const key of ['user_key', 'token'] as const) {
      exclusive(context, given, [key, `${key}_file`]);
      if (isGiven(given[key], given[`${key}_file`])) continue;
      const hint = key === 'token' ? providerHint('pushover', key) : requireKey(key, 'KEY');
      refuse(context, [], `one of ${key} or ${key}_file must be configured`, hint);
    }
    checkAnswerKeys(given, context);
    const { interactive, priority = '2', token } = given;
    if (interactive === true && isTemplate(token)) {
      const fix = 'write the token itself, or use token_file';
      refuse(context, ['token'], 'interactive needs a token that is not a template', fix);
    }
    if (interactive === true && !isTemplate(priority) && priority.trim() !== '2') {
      const message =
        'interactive needs priority 2, because the app offers Acknowledge only at that priority';
      refuse(context, ['priority'], message, 'remove priority, or remove interactive');
    }
    if (given.html !== true || given.monospace !== true) return;
    const message = 'at most one of monospace & html must be configured';
    refuse(context, ['monospace'], message, 'keep one of them');
  },
  hints: {
    user_key: { title: 'User key' },
    token: { title: 'Application token' },
    interactive: {
      title: 'Take answers',
      help: 'Acknowledge in the Pushover app then also acknowledges the alert.',
    },
  },
});

export type PushoverSettings = ReturnType<typeof pushoverSchema.stored.parse>;

export function isTemplate(setting: string | undefined): boolean {
  return setting?.includes('{{') === true;
}
