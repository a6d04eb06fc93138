/**
 * Sends notifications to an alert source of incident.io, with the same body as a webhook. The service identifies an
 * incident by the group key.
 */

import { httpIntegration, classifyByStatus, readUrl } from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { runInSlices } from '../../lib/long-work.ts';
import { limitedPayload } from '../webhook/limited-payload.ts';
import { incidentioSchema } from './schema.ts';

const BYTES_MAX = 512 * 1024;

export const incidentio = httpIntegration({
  schema: incidentioSchema,
  repeatability: 'same-id',
  url: (settings) => readUrl('url', settings.url, settings.url_file),
  message: async (delivery, settings, texts) => {
    const { alert_source_token: inline, alert_source_token_file: file } = settings;
    const token = await readSecret('alert_source_token', inline, file);
    const limits = { alertsMax: settings.max_alerts, bytesMax: BYTES_MAX, version: '1' };
    return {
      headers: {
        'content-type': 'application/json',
        'idempotency-key': delivery.idempotencyKey,
        ...(token === '' ? {} : { authorization: `Bearer ${token}` }),
      },
      body: await runInSlices(limitedPayload(delivery.notification, texts, limits)),
      secrets: [token],
    };
  },
  classify: classifyByStatus,
});
