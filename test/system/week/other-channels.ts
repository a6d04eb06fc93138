/** Renders a notification for each channel that the team does not use, with its default settings. Nothing is sent. */

import type { Delivery, Notifier } from '../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../src/io/config/read.ts';

const URL = "'http://127.0.0.1:1/'";

const read = readConfig(
  `
route: {receiver: all}
receivers:
  - name: all
    discord_configs: [{webhook_url: ${URL}}]
    email_configs: [{to: a@example.com, from: b@example.com, smarthost: '127.0.0.1:1'}]
    mattermost_configs: [{webhook_url: ${URL}}]
    msteams_configs: [{webhook_url: ${URL}}]
    msteamsv2_configs: [{webhook_url: ${URL}}]
    pushover_configs: [{api_url: ${URL}, user_key: secret, token: secret}]
    rocketchat_configs: [{api_url: ${URL}, token: secret, token_id: secret}]
    slack_configs: [{api_url: ${URL}}]
    telegram_configs: [{api_url: ${URL}, bot_token: '1:secret', chat_id: 1}]
    webex_configs: [{api_url: ${URL}, room_id: r, http_config: {authorization: {credentials: secret}}}]
`,
  { file: 'tocsin.yml' },
);
if (!read.ok) throw new Error(JSON.stringify(read.problems));
const INTEGRATIONS = read.command.config.receivers[0]?.integrations ?? [];

/** Resolves to the title and the text on each channel, by the type of the integration. */
export async function onOtherChannels(
  notifiers: ReadonlyMap<string, Notifier>,
  delivery: Delivery,
): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const { settings, type } of INTEGRATIONS) {
    const [message] = (await notifiers.get(type)?.render?.({ ...delivery, settings })) ?? [];
    texts.set(type, `${message?.readable.title}\n${message?.readable.text}`);
  }
  return texts;
}
