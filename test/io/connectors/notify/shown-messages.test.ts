/** A message as the API and the tools show it. */

import { expect, it } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { notification } from './notifications.ts';

it.each([
  ['pagerduty', 'routing_key: abcdefgh, url: URL, details: {api_key: hidden-1, team: shown-1}'],
  ['opsgenie', 'api_key: abcdefgh, api_url: URL, details: {token: hidden-1, team: shown-1}'],
  ['webhook', 'url: URL, payload: {auth: {password: hidden-1}, team: shown-1}'],
])('of %s hides a value under a name such as api_key', async (type, item) => {
  const settings = item.replace('URL', "'http://127.0.0.1:9/'");
  const source = `route: {receiver: r}\nreceivers: [{name: r, ${type}_configs: [{${settings}}]}]`;
  const read = readConfig(source, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const { byType } = createNotifiers({ version: '1' }, { clock: patientClock, zones: timeZones });
  const messages = await byType.get(type)?.render?.({
    id: '7.0',
    notification: notification(),
    try: 1,
    idempotencyKey: 'cluster/7.0',
    settings: read.command.config.receivers[0]!.integrations[0]!.settings,
    externalUrl: '',
    confirm: async () => ({ isFresh: () => true }),
  });
  expect(JSON.stringify(messages)).toContain('shown-1');
  expect(JSON.stringify(messages)).not.toContain('hidden-1');
});
