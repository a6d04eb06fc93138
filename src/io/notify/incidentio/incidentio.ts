/**
 * Sends notifications to an alert source of incident.io, in the body of a webhook. The receiver knows an
 * incident by the key of its group.
 */

import { httpIntegration, judgeByStatus, readUrl } from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { inParts } from '../long-work.ts';
import { incidentioBody } from './body.ts';
import { incidentioSchema } from './schema.ts';

export const incidentio = httpIntegration({
  schema: incidentioSchema,
  repeatability: 'same-id',
  url: (settings) => readUrl('url', settings.url, settings.url_file),
  message: async (delivery, settings, texts) => {
    const { alert_source_token: inline, alert_source_token_file: file } = settings;
    const token = await readSecret('alert_source_token', inline, file);
    return {
      headers: {
        'content-type': 'application/json',
        'idempotency-key': delivery.idempotencyKey,
        ...(token === '' ? {} : { authorization: `Bearer ${token}` }),
      },
      body: await inParts(incidentioBody(delivery.notification, texts, settings.max_alerts)),
      secrets: [token],
    };
  },
  judge: judgeByStatus,
});
