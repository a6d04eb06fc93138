/** The settings of `wechat_configs`, as Alertmanager 0.34 has them. */

import { bad, good } from '#base/lib/parsed.ts';
import { exclusive, leaf, maybe, secret, url } from '#base/schema/fields.ts';
import { requireHereOrGlobal } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, plainText, template } from '../integration-schema.ts';

const messageType = leaf((value) =>
  ['', 'text', 'markdown'].includes(value)
    ? good(value)
    : bad(`"${value}" is not a type of message`, 'must be text or markdown'),
);

export const wechatSchema = integrationSchema({
  type: 'wechat',
  sendResolved: false,
  keys: {
    api_secret: secret(plainText),
    api_secret_file: plainText,
    corp_id: plainText,
    api_url: maybe(url),
    message: template,
    to_user: template,
    to_party: template,
    to_tag: template,
    agent_id: template,
    message_type: maybe(messageType),
  },
  defaults: {
    message: '{{ template "wechat.default.message" . }}',
    to_user: '{{ template "wechat.default.to_user" . }}',
    to_party: '{{ template "wechat.default.to_party" . }}',
    to_tag: '{{ template "wechat.default.to_tag" . }}',
    agent_id: '{{ template "wechat.default.agent_id" . }}',
    message_type: 'text',
  },
  check: (given, context) => exclusive(context, given, ['api_secret', 'api_secret_file']),
  fromGlobal: (given, global) => {
    const isOwn = isGiven(given.api_secret, given.api_secret_file);
    const { wechat_api_secret: api_secret, wechat_api_secret_file: api_secret_file } = global;
    if (!isOwn && !isGiven(api_secret, api_secret_file)) {
      return bad(
        'no global Wechat Api Secret set either inline or in a file',
        requireHereOrGlobal('api_secret', 'wechat_api_secret'),
      );
    }
    const corp_id = global.wechat_api_corp_id;
    if (!isGiven(given.corp_id) && !isGiven(corp_id)) {
      return bad(
        'no global Wechat CorpID set',
        requireHereOrGlobal('corp_id', 'wechat_api_corp_id'),
      );
    }
    const secret = isOwn ? {} : { api_secret, api_secret_file };
    return good({ api_url: global.wechat_api_url, corp_id, ...secret });
  },
  hints: {
    corp_id: { title: 'Corp ID' },
    api_secret: { title: 'API secret' },
    agent_id: { title: 'Agent ID' },
    to_user: { title: 'To user' },
  },
});
