/** The settings of `rocketchat_configs`, as Alertmanager 0.35 has them. */

import { bad, good } from '#base/lib/parsed.ts';
import { exclusive, fields, flag, maps, maybe, refuse, secret, url } from '#base/schema/fields.ts';
import { requireHereOrGlobal } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, plainText, template } from '../integration-schema.ts';

const field = fields({ title: template, value: template, short: maybe(flag) });
const action = fields({ type: template, text: template, url: template, msg: template });

export const rocketchatSchema = integrationSchema({
  type: 'rocketchat',
  sendResolved: false,
  keys: {
    api_url: maybe(url),
    token: secret(plainText),
    token_file: plainText,
    token_id: secret(plainText),
    token_id_file: plainText,
    channel: template,
    color: template,
    title: template,
    title_link: template,
    text: template,
    message_text: template,
    fields: maybe(maps(field)),
    short_fields: maybe(flag),
    emoji: template,
    icon_url: template,
    image_url: template,
    thumb_url: template,
    link_names: maybe(flag),
    actions: maybe(maps(action)),
  },
  defaults: {
    color: '{{ if eq .Status "firing" }}red{{ else }}green{{ end }}',
    emoji: '{{ template "rocketchat.default.emoji" . }}',
    icon_url: '{{ template "rocketchat.default.iconurl" . }}',
    text: '{{ template "rocketchat.default.text" . }}',
    title: '{{ template "rocketchat.default.title" . }}',
    title_link: '{{ template "rocketchat.default.titlelink" . }}',
    short_fields: false,
  },
  check: (given, context) => {
    exclusive(context, given, ['token', 'token_file']);
    exclusive(context, given, ['token_id', 'token_id_file']);
    for (const [at, { type = '' }] of (given.actions ?? []).entries()) {
      if (type === '' || type === 'button') continue;
      refuse(context, ['actions', at, 'type'], 'can only be button', 'remove it');
    }
  },
  fromGlobal: (given, global) => {
    const token = isGiven(given.token, given.token_file);
    const id = isGiven(given.token_id, given.token_id_file);
    if (!token && !isGiven(global.rocketchat_token, global.rocketchat_token_file)) {
      return bad(
        'no global Rocket.Chat Token set either inline or in a file',
        requireHereOrGlobal('token', 'rocketchat_token'),
      );
    }
    if (!id && !isGiven(global.rocketchat_token_id, global.rocketchat_token_id_file)) {
      return bad(
        'no global Rocket.Chat TokenID set either inline or in a file',
        requireHereOrGlobal('token_id', 'rocketchat_token_id'),
      );
    }
    return good({
      api_url: global.rocketchat_api_url,
      ...(token
        ? {}
        : { token: global.rocketchat_token, token_file: global.rocketchat_token_file }),
      ...(id
        ? {}
        : {
            token_id: global.rocketchat_token_id,
            token_id_file: global.rocketchat_token_id_file,
          }),
    });
  },
  hints: {
    api_url: { title: 'Server' },
    token_id: { title: 'User ID' },
    token: { title: 'Token' },
    channel: { title: 'Rocket.Chat channel', placeholder: 'e.g. #alerts' },
  },
});
