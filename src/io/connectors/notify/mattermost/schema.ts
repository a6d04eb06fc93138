/** The settings of `mattermost_configs`, as Alertmanager 0.34 has them. */

import { bad, good } from '#base/lib/parsed.ts';
import { exclusive, fields, flag, maps, maybe } from '#base/schema/fields.ts';
import { requireHereOrGlobal } from '#base/schema/missing-keys.ts';
import {
  attachmentField,
  integrationSchema,
  isGiven,
  template,
  webhookUrlKeys,
} from '../integration-schema.ts';

const attachmentKeys = {
  fallback: template,
  color: template,
  pretext: template,
  text: template,
  author_name: template,
  author_link: template,
  author_icon: template,
  title: template,
  title_link: template,
  fields: maybe(maps(attachmentField)),
  thumb_url: template,
  footer: template,
  footer_icon: template,
  image_url: template,
};

export const mattermostSchema = integrationSchema({
  type: 'mattermost',
  sendResolved: true,
  keys: {
    ...webhookUrlKeys,
    ...attachmentKeys,
    channel: template,
    username: template,
    icon_url: template,
    icon_emoji: template,
    attachments: maybe(maps(fields(attachmentKeys))),
    type: template,
    props: maybe(fields({ card: template })),
    priority: maybe(
      fields({
        priority: template,
        requested_ack: maybe(flag),
        persistent_notifications: maybe(flag),
      }),
    ),
  },
  defaults: {
    username: '{{ template "mattermost.default.username" . }}',
    color: '{{ template "mattermost.default.color" . }}',
    text: '{{ template "mattermost.default.text" . }}',
    title: '{{ template "mattermost.default.title" . }}',
    title_link: '{{ template "mattermost.default.titlelink" . }}',
    fallback: '{{ template "mattermost.default.fallback" . }}',
  },
  check: (given, context) => exclusive(context, given, ['webhook_url', 'webhook_url_file']),
  fromGlobal: (given, global) => {
    if (isGiven(given.webhook_url, given.webhook_url_file)) return good({});
    const { mattermost_webhook_url: webhook_url, mattermost_webhook_url_file: webhook_url_file } =
      global;
    if (isGiven(webhook_url, webhook_url_file)) {
      return good({ webhook_url, webhook_url_file });
    }
    return bad(
      'no global Mattermost Webhook URL set either inline or in a file',
      requireHereOrGlobal('webhook_url', 'mattermost_webhook_url'),
    );
  },
  hints: { webhook_url: { title: 'Webhook URL', help: 'The URL of an incoming webhook.' } },
});
