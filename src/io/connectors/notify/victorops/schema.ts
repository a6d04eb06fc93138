/** The settings of `victorops_configs`, as Alertmanager 0.34 has them. */

import { bad, good } from '#base/lib/parsed.ts';
import { exclusive, maybe, record, refuse, secret, templated, url } from '#base/schema/fields.ts';
import { addKey, requireHereOrGlobal } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, plainText, template } from '../integration-schema.ts';

const RESERVED = [
  'routing_key',
  'message_type',
  'state_message',
  'entity_display_name',
  'monitoring_tool',
  'entity_id',
  'entity_state',
];

export const victoropsSchema = integrationSchema({
  type: 'victorops',
  sendResolved: true,
  keys: {
    api_key: secret(plainText),
    api_key_file: plainText,
    api_url: maybe(url),
    routing_key: secret(template),
    message_type: template,
    state_message: template,
    entity_display_name: template,
    monitoring_tool: template,
    custom_fields: maybe(record(templated, '')),
  },
  defaults: {
    message_type: 'CRITICAL',
    state_message: '{{ template "victorops.default.state_message" . }}',
    entity_display_name: '{{ template "victorops.default.entity_display_name" . }}',
    monitoring_tool: '{{ template "victorops.default.monitoring_tool" . }}',
  },
  check: (given, context) => {
    exclusive(context, given, ['api_key', 'api_key_file']);
    if (!isGiven(given.routing_key)) {
      refuse(context, [], 'missing routing key', addKey('routing_key', 'KEY'));
    }
    for (const key of Object.keys(given.custom_fields ?? {})) {
      if (!RESERVED.includes(key)) continue;
      refuse(context, ['custom_fields', key], 'is a field of every message', 'use another name');
    }
  },
  fromGlobal: (given, global) => {
    const api_url = global.victorops_api_url;
    if (isGiven(given.api_key, given.api_key_file)) return good({ api_url });
    const { victorops_api_key: api_key, victorops_api_key_file: api_key_file } = global;
    if (isGiven(api_key, api_key_file)) return good({ api_url, api_key, api_key_file });
    return bad(
      'no VictorOps API key set either inline or in a file',
      requireHereOrGlobal('api_key', 'victorops_api_key'),
    );
  },
  hints: { api_key: { title: 'API key' }, routing_key: { title: 'Routing key' } },
});
