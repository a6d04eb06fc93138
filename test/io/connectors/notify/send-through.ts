/**
 * Sends one notification through an integration from a configuration file, to a sink that replaces
 * the provider.
 */

import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type {
  Delivery,
  DeliveryResult,
  MessageStatus,
} from '../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { notification } from './notifications.ts';
import { startSink, type Answer, type SunkRequest } from './sink.ts';

interface Sent {
  readonly result: DeliveryResult;
  readonly requests: readonly SunkRequest[];
  /** Asks for the status of a message that was only accepted. */
  readonly poll: () => Promise<MessageStatus | undefined>;
}

export async function sendThrough(
  type: string,
  item: string,
  answer: Answer,
  others: Partial<Delivery> = {},
  /** Further keys of `http_config`. */
  moreHttp = '',
): Promise<Sent> {
  const { requests, proxyUrl } = await startSink(answer);
  const token = type === 'webex' ? 'authorization: {credentials: a-planted-secret}, ' : '';
  const http = `http_config: {${moreHttp}${token}proxy_url: '${proxyUrl}', tls_config: {insecure_skip_verify: true}}`;
  const source = `route: {receiver: team}
receivers:
- name: team
  ${type}_configs: [${item.replace(/\}$/, `, ${http}}`)}]
`;
  const read = readConfig(source, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const notifiers = createNotifiers(
    { version: '0.1.0' },
    { clock: patientClock, zones: timeZones },
  );
  const delivery = {
    id: '7.0',
    notification: notification(),
    try: 1,
    idempotencyKey: 'cluster/7.0',
    settings: read.command.config.receivers[0]?.integrations[0]?.settings ?? '',
    externalUrl: 'http://tocsin.example.com',
    confirm: async () => ({ isFresh: () => true }),
    ...others,
  };
  const result = await notifiers.byType.get(type)?.send(delivery, new AbortController().signal);
  if (result === undefined) throw new Error(`this build has no ${type}`);
  const message = {
    integration: 'team',
    settings: delivery.settings,
    receipt: result.receipt ?? {},
  };
  const poll = async () =>
    notifiers.byType.get(type)?.poll?.(message, new AbortController().signal);
  return { result, requests, poll };
}
