/** The settings of `msteamsv2_configs`, as Alertmanager 0.34 has them. */

import { connectorWarning } from '#base/lib/net/teams-connectors.ts';
import { good } from '#base/lib/parsed.ts';
import {
  checkWebhookUrl,
  integrationSchema,
  template,
  webhookUrlKeys,
} from '../integration-schema.ts';

export const msteamsv2Schema = integrationSchema({
  type: 'msteamsv2',
  sendResolved: true,
  keys: { ...webhookUrlKeys, title: template, text: template },
  defaults: {
    title: '{{ template "msteamsv2.default.title" . }}',
    text: '{{ template "msteamsv2.default.text" . }}',
  },
  check: checkWebhookUrl,
  warning: ({ webhook_url: url }) => connectorWarning(url),
  // This is the only integration type that merges the proxy of `global` into its own settings.
  fromGlobal: ({ http_config: own }, { http_config: { proxy_url: proxy } = {} }) =>
    good(
      own === undefined || proxy === undefined || own.proxy_url !== undefined
        ? {}
        : { http_config: { ...own, proxy_url: proxy } },
    ),
  hints: {
    webhook_url: { title: 'Webhook URL', help: 'The URL of a workflow that posts to a channel.' },
  },
});
