/** The settings of `pushover_configs`, as Alertmanager 0.34 has them. */

import {
  exclusive,
  flag,
  goDuration,
  maybe,
  refuse,
  secret,
  templated,
} from '../../schema/fields.ts';
import { integrationSchema, plainText, isGiven } from '../integration-schema.ts';

const template = maybe(templated);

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
      refuse(context, [], `one of ${key} or ${key}_file must be configured`, `add ${key}: KEY`);
    }
    if (given.html !== true || given.monospace !== true) return;
    const message = 'at most one of monospace & html must be configured';
    refuse(context, ['monospace'], message, 'keep one of them');
  },
});
