/** The settings of `slack_configs`, as Alertmanager 0.35 has them, and the keys for buttons. */

import { bad, good } from '#base/lib/parsed.ts';
import {
  exclusive,
  fields,
  flag,
  list,
  maps,
  maybe,
  refuse,
  secret,
  text,
  url,
} from '#base/schema/fields.ts';
import type { GlobalSettings } from '#base/schema/global.ts';
import type { HttpConfig } from '#base/schema/http-config.ts';
import { addKey, requireHereOrGlobal } from '#base/schema/missing-keys.ts';
import { LIMITS } from '#commands/limits.ts';
import {
  answerKeys,
  attachmentField,
  buttonHints,
  checkAnswerKeys,
  integrationSchema,
  isGiven,
  plainText,
  template,
} from '../integration-schema.ts';

export const DEFAULT_TEXT = '{{ template "slack.default.text" . }}';

/** The only method of Slack whose messages can be updated later. */
const POST_MESSAGE = 'https://slack.com/api/chat.postMessage';

const confirmation = fields({
  text: template,
  title: template,
  ok_text: template,
  dismiss_text: template,
}).superRefine((given, context) => {
  if (!isGiven(given.text)) refuse(context, [], 'has no text', addKey('text', 'TEXT'));
});

const action = fields({
  type: template,
  text: template,
  url: template,
  style: template,
  name: template,
  value: template,
  confirm: maybe(confirmation),
}).superRefine((given, context) => {
  for (const key of ['type', 'text'] as const) {
    if (!isGiven(given[key])) refuse(context, [], `has no ${key}`, addKey(key, 'TEXT'));
  }
  if (isGiven(given.url, given.name)) return;
  refuse(context, [], 'has neither url nor name', addKey('url', "'https://…'"));
});

export const slackSchema = integrationSchema({
  type: 'slack',
  sendResolved: false,
  hasTimeout: true,
  keys: {
    api_url: secret(maybe(url)),
    api_url_file: plainText,
    app_token: secret(plainText),
    app_token_file: plainText,
    app_url: maybe(url),
    channel: template,
    username: template,
    color: template,
    title: template,
    title_link: template,
    pretext: template,
    text: template,
    message_text: template,
    fields: maybe(maps(attachmentField)),
    short_fields: maybe(flag),
    footer: template,
    fallback: template,
    callback_id: template,
    icon_emoji: template,
    icon_url: template,
    image_url: template,
    thumb_url: template,
    link_names: maybe(flag),
    mrkdwn_in: maybe(list(text(LIMITS.labelValue), '')),
    actions: maybe(maps(action)),
    update_message: maybe(flag),
    post_updates_to_thread: maybe(flag),
    ...answerKeys,
    socket_token: secret(plainText),
    socket_token_file: plainText,
  },
  defaults: {
    username: '{{ template "slack.default.username" . }}',
    color: '{{ template "slack.default.color" . }}',
    title: '{{ template "slack.default.title" . }}',
    title_link: '{{ template "slack.default.titlelink" . }}',
    pretext: '{{ template "slack.default.pretext" . }}',
    text: DEFAULT_TEXT,
    footer: '{{ template "slack.default.footer" . }}',
    fallback: '{{ template "slack.default.fallback" . }}',
    callback_id: '{{ template "slack.default.callbackid" . }}',
    icon_emoji: '{{ template "slack.default.iconemoji" . }}',
    icon_url: '{{ template "slack.default.iconurl" . }}',
    short_fields: false,
    link_names: false,
    update_message: false,
  },
  check: (given, context) => {
    checkAnswerKeys(given, context);
    exclusive(context, given, ['api_url', 'api_url_file']);
    exclusive(context, given, ['app_token', 'app_token_file']);
    exclusive(context, given, ['socket_token', 'socket_token_file']);
    if (given.interactive === true && !isGiven(given.socket_token, given.socket_token_file)) {
      const fix = "add socket_token_file with the Slack app's app-level token (xapp-…)";
      refuse(context, ['interactive'], 'interactive needs a socket_token', fix);
    }
    // Slack calls the token for sockets an app-level token, so it is easily mistaken for `app_token`.
    if (given.socket_token?.startsWith('xox') === true) {
      const fix = "put the bot's token (xoxb-…) into app_token, and the xapp-… token here";
      refuse(context, ['socket_token'], 'is not an app-level token', fix);
    }
    const hasUrl = isGiven(given.api_url, given.api_url_file);
    if (hasUrl && isGiven(given.app_token, given.app_token_file)) {
      const message = 'at most one of api_url & app_token must be configured';
      refuse(context, ['app_token'], message, 'keep one of them');
    }
  },
  fromGlobal: (given, global) => {
    const http = given.http_config ?? global.http_config ?? {};
    const target = targetOf(given, global);
    const hasToken = isGiven(target.app_token, target.app_token_file);
    if (given.interactive === true && !hasToken) {
      return bad(
        "interactive needs the bot's token, because a message of an incoming webhook cannot be edited",
        "set app_token_file to a file with the bot's token (xoxb-…), in place of api_url",
      );
    }
    if (given.interactive === true && !isGiven(given.channel)) {
      return bad('interactive needs a channel', addKey('channel', "'#NAME'"));
    }
    if (!hasToken && !isGiven(target.api_url, target.api_url_file)) {
      return bad(
        'no Slack API URL nor App token set either inline or in a file',
        requireHereOrGlobal('api_url', 'slack_api_url'),
      );
    }
    if (hasToken && http.authorization !== undefined) {
      const message = "http authorization can't be set when using Slack App tokens";
      return bad(message, 'keep the app token or http_config.authorization');
    }
    const url = hasToken ? target.app_url : target.api_url;
    // With an app token, any host is allowed, because the API may be elsewhere, as on GovSlack.
    const canUpdate = hasToken ? url?.endsWith('/chat.postMessage') : url === POST_MESSAGE;
    for (const key of ['update_message', 'post_updates_to_thread'] as const) {
      if (given[key] !== true || canUpdate === true) continue;
      return bad(`${key} needs the URL ${POST_MESSAGE}`, 'add an app_token, or remove it');
    }
    return good(target);
  },
  hints: {
    api_url: {
      title: 'Webhook URL',
      help: 'The URL of an incoming webhook. For a bot token or buttons, see More.',
    },
    channel: { title: 'Slack channel', placeholder: 'e.g. #alerts' },
    app_token: {
      title: 'Bot token',
      help: 'In place of the webhook URL. It begins with xoxb-.',
      isFolded: true,
    },
    interactive: { ...buttonHints.interactive, isFolded: true },
    known_people_only: buttonHints.known_people_only,
    socket_token: {
      title: 'App-level token',
      help: 'Buttons need this token, the bot token and the Slack channel. It begins with xapp-.',
      isFolded: true,
    },
  },
});

export type SlackSettings = ReturnType<typeof slackSchema.stored.parse>;

interface Target {
  readonly api_url?: string | undefined;
  readonly api_url_file?: string | undefined;
  readonly app_token?: string | undefined;
  readonly app_token_file?: string | undefined;
  readonly app_url?: string | undefined;
}

/**
 * Combines the item's token and URL with the values in `global`. A token takes precedence over a webhook URL, so the
 * global token is used only if the item has no token, `api_url` or authorization of its own.
 */
function targetOf(
  given: Target & { readonly http_config: HttpConfig | undefined },
  global: GlobalSettings,
): Target {
  const { api_url, api_url_file, app_token, app_token_file, http_config: http } = given;
  const hasLogin = isGiven(app_token, app_token_file, api_url) || http?.authorization !== undefined;
  const hasUrl = isGiven(api_url, api_url_file);
  return {
    app_url: given.app_url ?? global.slack_app_url,
    app_token: hasLogin ? app_token : global.slack_app_token,
    app_token_file: hasLogin ? app_token_file : global.slack_app_token_file,
    api_url: hasUrl ? api_url : global.slack_api_url,
    api_url_file: hasUrl ? api_url_file : global.slack_api_url_file,
  };
}
