/**
 * The schema of the `global` section, which holds defaults for the settings of integrations. It has every key of
 * Alertmanager 0.34, and the keys of `providers.ts`.
 */

import type { z } from 'zod';
import { LIMITS } from '#commands/limits.ts';
import {
  duration,
  exclusive,
  fields,
  flag,
  hostPort,
  maybe,
  refuse,
  secret,
  text,
  url,
} from './fields.ts';
import { httpConfig, tlsConfig } from './http-config.ts';
import { checkProviders, PROVIDER_FIELDS } from './providers.ts';

const someText = maybe(text(LIMITS.labelValue));
const someUrl = maybe(url);

/** The defaults of `global`. The URLs are the providers' public endpoints. */
export const GLOBAL_DEFAULTS = {
  smtp_hello: 'localhost',
  smtp_require_tls: true,
  slack_app_url: 'https://slack.com/api/chat.postMessage',
  pagerduty_url: 'https://events.pagerduty.com/v2/enqueue',
  opsgenie_api_url: 'https://api.opsgenie.com/',
  wechat_api_url: 'https://qyapi.weixin.qq.com/cgi-bin/',
  victorops_api_url: 'https://alert.victorops.com/integrations/generic/20131114/alert/',
  telegram_api_url: 'https://api.telegram.org',
  webex_api_url: 'https://webexapis.com/v1/messages',
  rocketchat_api_url: 'https://open.rocket.chat/',
};

export const globalFields = fields({
  resolve_timeout: maybe(duration),
  http_config: maybe(httpConfig),
  smtp_from: someText,
  smtp_hello: someText,
  smtp_smarthost: maybe(hostPort),
  smtp_auth_username: someText,
  smtp_auth_password: secret(someText),
  smtp_auth_password_file: someText,
  smtp_auth_secret: secret(someText),
  smtp_auth_secret_file: someText,
  smtp_auth_identity: someText,
  smtp_require_tls: maybe(flag),
  smtp_tls_config: maybe(tlsConfig),
  smtp_force_implicit_tls: maybe(flag),
  slack_api_url: secret(someUrl),
  slack_api_url_file: someText,
  slack_app_token: secret(someText),
  slack_app_token_file: someText,
  slack_app_url: someUrl,
  victorops_api_key: secret(someText),
  victorops_api_key_file: someText,
  victorops_api_url: someUrl,
  pagerduty_url: someUrl,
  opsgenie_api_key: secret(someText),
  opsgenie_api_key_file: someText,
  opsgenie_api_url: someUrl,
  rocketchat_api_url: someUrl,
  rocketchat_token: secret(someText),
  rocketchat_token_file: someText,
  rocketchat_token_id: secret(someText),
  rocketchat_token_id_file: someText,
  mattermost_webhook_url: secret(someUrl),
  mattermost_webhook_url_file: someText,
  wechat_api_url: someUrl,
  wechat_api_secret: secret(someText),
  wechat_api_secret_file: someText,
  wechat_api_corp_id: someText,
  telegram_api_url: someUrl,
  telegram_bot_token: secret(someText),
  telegram_bot_token_file: someText,
  webex_api_url: someUrl,
  jira_api_url: someUrl,
  ...PROVIDER_FIELDS,
}).superRefine((given, context) => {
  for (const key of Object.keys(given)) {
    if (key.endsWith('_file')) exclusive(context, given, [key.slice(0, -'_file'.length), key]);
  }
  checkProviders(given, context);
  const slackUrl = given.slack_api_url ?? given.slack_api_url_file ?? '';
  const slackToken = given.slack_app_token ?? given.slack_app_token_file ?? '';
  // Exception: existing files set `slack_api_url` to the app URL here and put tokens in the receivers, so that URL does
  // not conflict with a token.
  const isAppUrl = given.slack_api_url === (given.slack_app_url ?? GLOBAL_DEFAULTS.slack_app_url);
  if (slackUrl !== '' && slackToken !== '' && !isAppUrl) {
    const message = 'at most one of slack_app_token & slack_api_url must be configured';
    refuse(
      context,
      ['slack_api_url'],
      message,
      'keep one of them here, and put the other at a receiver',
    );
  }
});

/** The settings of `global` with their defaults, under the key names of the file. */
export type GlobalSettings = Partial<z.infer<typeof globalFields>> & typeof GLOBAL_DEFAULTS;
