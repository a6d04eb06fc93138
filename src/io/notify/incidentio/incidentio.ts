/**
 * Sends notifications to an alert source of incident.io, in the body of a webhook. The receiver knows an
 * incident by the key of its group.
 */

import type { Delivery } from '../../ports.ts';
import { httpIntegration, judgeByStatus, readUrl } from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { inParts } from '../long-work.ts';
import type { GroupData } from '../template-data.ts';
import { webhookPayload } from '../webhook/payload.ts';
import { incidentioSchema } from './schema.ts';

/** Bytes of a request; what is larger is sent with its first alert alone. */
const BODY_BYTES_MAX = 512 * 1024;

export const incidentio = httpIntegration({
  schema: incidentioSchema,
  repeatability: 'same-id',
  url: (settings) => readUrl('url', settings.url, settings.url_file),
  message: async (delivery, settings, { data }) => {
    const { alert_source_token: inline, alert_source_token_file: file } = settings;
    const token = await readSecret('alert_source_token', inline, file);
    return {
      headers: {
        'content-type': 'application/json',
        'idempotency-key': delivery.idempotencyKey,
        ...(token === '' ? {} : { authorization: `Bearer ${token}` }),
      },
      body: await bodyOf(delivery, data, settings.max_alerts),
      secrets: [token],
    };
  },
  judge: judgeByStatus,
});

async function bodyOf(
  { notification }: Delivery,
  data: GroupData,
  alertsMax: number,
): Promise<Buffer> {
  const room = { mayGrow: (bytes: number) => bytes <= BODY_BYTES_MAX };
  const whole = await inParts(webhookPayload(notification, data, alertsMax, room, '1'));
  if (whole.length <= BODY_BYTES_MAX) return whole;
  return inParts(webhookPayload(notification, data, 1, room, '1'));
}
