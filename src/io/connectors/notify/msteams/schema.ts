/** The settings of `msteams_configs`, as Alertmanager 0.34 has them. */

import {
  CONNECTOR_REMEDY,
  CONNECTORS_ENDED,
  connectorWarning,
} from '#base/lib/net/teams-connectors.ts';
import {
  checkWebhookUrl,
  integrationSchema,
  isGiven,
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
  warning: ({ webhook_url: url }) =>
    isGiven(url)
      ? connectorWarning(url)
      : {
          message: `if webhook_url_file has the URL of a connector, this channel delivers nothing: ${CONNECTORS_ENDED}`,
          hint: CONNECTOR_REMEDY,
        },
  hints: {
    webhook_url: {
      title: 'Webhook URL',
      help: 'The URL of an Office 365 connector no longer works.',
    },
  },
});
