/** The settings of `discord_configs`, as Alertmanager 0.34 has them. */

import {
  checkWebhookUrl,
  integrationSchema,
  plainText,
  template,
  webhookUrlKeys,
} from '../integration-schema.ts';

export const discordSchema = integrationSchema({
  type: 'discord',
  sendResolved: true,
  keys: {
    ...webhookUrlKeys,
    content: template,
    title: template,
    message: template,
    username: plainText,
    avatar_url: plainText,
  },
  defaults: {
    content: '{{ template "discord.default.content" . }}',
    title: '{{ template "discord.default.title" . }}',
    message: '{{ template "discord.default.message" . }}',
  },
  check: checkWebhookUrl,
  hints: {
    webhook_url: { title: 'Webhook URL', help: 'From the settings of the Discord channel.' },
  },
});
