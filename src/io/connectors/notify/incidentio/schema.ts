/** The settings of `incidentio_configs`, as Alertmanager 0.35 has them. */

import {
  exclusive,
  maybe,
  record,
  refuse,
  secret,
  templated,
  url,
  whole,
} from '#base/schema/fields.ts';
import { requireKey } from '#base/schema/missing-keys.ts';
import { integrationSchema, plainText, isGiven } from '../integration-schema.ts';

export const incidentioSchema = integrationSchema({
  type: 'incidentio',
  sendResolved: true,
  hasTimeout: true,
  keys: {
    url: maybe(url),
    url_file: plainText,
    alert_source_token: secret(plainText),
    alert_source_token_file: plainText,
    max_alerts: maybe(whole(0, Number.MAX_SAFE_INTEGER)),
    metadata: maybe(record(templated, '')),
  },
  defaults: { max_alerts: 0 },
  check: (given, context) => {
    exclusive(context, given, ['url', 'url_file']);
    exclusive(context, given, ['alert_source_token', 'alert_source_token_file']);
    if (!isGiven(given.url, given.url_file)) {
      const message = 'one of url or url_file must be configured';
      refuse(
        context,
        [],
        message,
        requireKey('url', "'https://api.incident.io/v2/alert_events/…'"),
      );
    }
    const hasToken = isGiven(given.alert_source_token, given.alert_source_token_file);
    const hasAuthorization = given.http_config?.authorization !== undefined;
    if (hasToken && hasAuthorization) {
      const message = 'cannot specify alert_source_token with http_config.authorization';
      refuse(context, ['alert_source_token'], message, 'keep one of them');
    } else if (!hasToken && given.http_config !== undefined && !hasAuthorization) {
      // This applies only if the item has its own `http_config`. Otherwise the `http_config` of `global` may hold the
      // credentials.
      const message =
        'at least one of alert_source_token, alert_source_token_file or http_config.authorization must be configured';
      refuse(context, [], message, requireKey('alert_source_token', 'TOKEN'));
    }
  },
  hints: {
    url: { title: 'URL of the alert source' },
    alert_source_token: { title: 'Token of the alert source' },
  },
});
