/** The settings of `msteams_configs`, as Alertmanager 0.34 has them. */

import {
  checkWebhookUrl,
  integrationSchema,
  template,
  webhookUrlKeys,
} from '../integration-schema.ts';

export const msteamsSchema = integrationSchema({
  type: 'msteams',
  sendResolved: true,
  keys: {
    ...webhookUrlKeys,
    title: template,
    summary: template,
    text: template,
  },
  defaults: {
    title: '{{ template "msteams.default.title" . }}',
    summary: '{{ template "msteams.default.summary" . }}',
    text: '{{ template "msteams.default.text" . }}',
  },
  check: checkWebhookUrl,
  warning: () => ({
    message: 'Microsoft is retiring the Office 365 connectors of Teams',
    hint: 'create a workflow in Teams, and use its URL in msteamsv2_configs',
  }),
  hints: { webhook_url: { title: 'Webhook URL', help: 'The URL of an Office 365 connector.' } },
});
