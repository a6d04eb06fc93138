/** The settings of `pagerduty_configs`, as Alertmanager 0.34 has them. */

import { good } from '#base/lib/parsed.ts';
import {
  exclusive,
  fields,
  maps,
  maybe,
  refuse,
  secret,
  textTrees,
  url,
} from '#base/schema/fields.ts';
import { addKey } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, plainText, template } from '../integration-schema.ts';

const image = fields({ src: template, alt: template, href: template });
const link = fields({ href: template, text: template });

export const pagerdutySchema = integrationSchema({
  type: 'pagerduty',
  sendResolved: true,
  hasTimeout: true,
  keys: {
    routing_key: secret(template),
    routing_key_file: plainText,
    service_key: secret(template),
    service_key_file: plainText,
    url: maybe(url),
    client: template,
    client_url: template,
    description: template,
    details: maybe(textTrees),
    images: maybe(maps(image)),
    links: maybe(maps(link)),
    source: template,
    severity: template,
    class: template,
    component: template,
    group: template,
  },
  defaults: {
    client: '{{ template "pagerduty.default.client" . }}',
    client_url: '{{ template "pagerduty.default.clientURL" . }}',
    description: '{{ template "pagerduty.default.description" . }}',
  },
  check: (given, context) => {
    exclusive(context, given, ['routing_key', 'routing_key_file']);
    exclusive(context, given, ['service_key', 'service_key_file']);
    if (isGiven(given.routing_key, given.routing_key_file)) return;
    if (isGiven(given.service_key, given.service_key_file)) return;
    refuse(context, [], 'missing service or routing key', addKey('routing_key', 'KEY'));
  },
  fromGlobal: (_, global) => good({ url: global.pagerduty_url }),
  hints: {
    routing_key: { title: 'Integration key', help: 'From an integration of Events API v2.' },
  },
});
