/** The settings of `webex_configs`, as Alertmanager 0.34 has them. */

import { good } from '#base/lib/parsed.ts';
import { maybe, refuse, url } from '#base/schema/fields.ts';
import { addKey } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, template } from '../integration-schema.ts';

export const webexSchema = integrationSchema({
  type: 'webex',
  sendResolved: true,
  keys: { api_url: maybe(url), room_id: template, message: template },
  defaults: { message: '{{ template "webex.default.message" . }}' },
  check: (given, context) => {
    if (!isGiven(given.room_id)) {
      refuse(context, [], 'missing room_id on webex_config', addKey('room_id', 'ROOM'));
    }
    if (given.http_config?.authorization === undefined) {
      const message = 'missing webex_configs.http_config.authorization';
      refuse(context, [], message, 'add http_config: {authorization: {credentials: TOKEN}}');
    }
  },
  fromGlobal: (_, global) => good({ api_url: global.webex_api_url }),
  hints: {
    room_id: { title: 'Room ID' },
    http_config: {
      title: 'Login',
      keys: { authorization: { title: 'Bot', keys: { credentials: { title: 'Bot token' } } } },
    },
  },
});
