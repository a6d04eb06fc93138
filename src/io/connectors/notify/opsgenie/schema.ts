/** The settings of `opsgenie_configs`, as Alertmanager 0.34 has them. */

import { bad, good } from '#base/lib/parsed.ts';
import {
  exclusive,
  fields,
  flag,
  list,
  maybe,
  record,
  refuse,
  secret,
  templated,
  url,
} from '#base/schema/fields.ts';
import { addKey, requireHereOrGlobal } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, plainText, template } from '../integration-schema.ts';

const TYPES = ['team', 'teams', 'user', 'escalation', 'schedule'];

const responder = fields({
  id: template,
  name: template,
  username: template,
  type: template,
}).superRefine(({ id, name, username, type = '' }, context) => {
  if (!isGiven(id, name, username)) {
    refuse(context, [], 'has neither id, name nor username', addKey('name', 'NAME'));
  }
  if (type.includes('{{') || TYPES.includes(type.toLowerCase())) return;
  refuse(context, type === '' ? [] : ['type'], 'has no valid type', `one of ${TYPES.join(', ')}`);
});

export const opsgenieSchema = integrationSchema({
  type: 'opsgenie',
  sendResolved: true,
  keys: {
    api_key: secret(template),
    api_key_file: plainText,
    api_url: maybe(url),
    message: template,
    description: template,
    source: template,
    details: maybe(record(templated, '')),
    entity: template,
    responders: maybe(list(responder)),
    actions: template,
    tags: template,
    note: template,
    priority: template,
    update_alerts: maybe(flag),
  },
  defaults: {
    message: '{{ template "opsgenie.default.message" . }}',
    description: '{{ template "opsgenie.default.description" . }}',
    source: '{{ template "opsgenie.default.source" . }}',
    update_alerts: false,
  },
  check: (given, context) => exclusive(context, given, ['api_key', 'api_key_file']),
  // No warning for Jira Service Management, which has the same API and is not being shut down.
  warning: ({ api_url: api = '' }) =>
    api.includes('/jsm/ops/')
      ? null
      : {
          message: 'Opsgenie ends on 2027-04-05',
          hint: 'for Jira Service Management set api_url: https://api.atlassian.com/jsm/ops/integration/',
        },
  fromGlobal: (given, global) => {
    const api_url = global.opsgenie_api_url;
    if (isGiven(given.api_key, given.api_key_file)) return good({ api_url });
    const { opsgenie_api_key: api_key, opsgenie_api_key_file: api_key_file } = global;
    if (isGiven(api_key, api_key_file)) return good({ api_url, api_key, api_key_file });
    return bad(
      'no OpsGenie API key set either inline or in a file',
      requireHereOrGlobal('api_key', 'opsgenie_api_key'),
    );
  },
  hints: { api_key: { title: 'API key' } },
});
