/** The settings of `forward_configs`, which Alertmanager does not have. */

import { list, maybe, refuse, url } from '#base/schema/fields.ts';
import { addKey } from '#base/schema/missing-keys.ts';
import { FORWARD } from '#fold/alerting/notifications/forwards.ts';
import { integrationSchema } from '../integration-schema.ts';

/** The maximum number of URLs. All of them can then be tried within the shortest lease of a forwarded alert. */
const URLS_MAX = 7;

export const forwardSchema = integrationSchema({
  type: FORWARD,
  sendResolved: true,
  plainKeys: ['urls'],
  hasTimeout: true,
  keys: { urls: maybe(list(url)) },
  defaults: { urls: [] },
  check: ({ urls = [] }, context) => {
    if (urls.length === 0) {
      refuse(
        context,
        [],
        'has no urls',
        addKey('urls', "['http://host:9093'], one for each member"),
      );
    }
    if (urls.length > URLS_MAX) {
      refuse(context, ['urls'], `has over ${URLS_MAX} URLs`, 'list the members of one cluster');
    }
  },
  hints: {
    urls: {
      title: 'URLs',
      noun: 'URL',
      help: 'One URL for each member of that cluster.',
      placeholder: 'e.g. http://host:9093',
      proposal: [''],
    },
  },
});

export type ForwardSettings = ReturnType<typeof forwardSchema.stored.parse>;
