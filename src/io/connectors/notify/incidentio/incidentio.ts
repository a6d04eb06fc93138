/**
 * Sends notifications to an alert source of incident.io, with the body of a webhook and its `metadata`. The service
 * identifies an incident by the group key.
 */

import { runInSlices } from '#base/lib/long-work.ts';
import { inUnits } from '#base/lib/text/truncate.ts';
import { goMap } from '../go-json.ts';
import { bearerHeader, classifyByStatus, httpIntegration, readUrl } from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { cutText } from '../text-limits.ts';
import { limitedPayload } from '../webhook/limited-payload.ts';
import { incidentioSchema } from './schema.ts';

const BYTES_MAX = 512 * 1024;

/** The most characters of all values of `metadata` together, so that the body still has space for an alert. */
const METADATA_MAX = 32 * 1024;

export const incidentio = httpIntegration({
  schema: incidentioSchema,
  repeatability: 'same-id',
  url: (settings) => readUrl('url', settings.url, settings.url_file),
  message: async (delivery, settings, texts) => {
    const { alert_source_token: inline, alert_source_token_file: file } = settings;
    const token = await readSecret('alert_source_token', inline, file);
    const form = { version: '1', metadata: metadataOf(settings.metadata ?? {}, texts) };
    const limits = { alertsMax: settings.max_alerts, bytesMax: BYTES_MAX, form };
    return {
      headers: {
        'content-type': 'application/json',
        'idempotency-key': delivery.idempotencyKey,
        ...bearerHeader(token),
      },
      body: await runInSlices(limitedPayload(delivery.notification, texts, limits)),
      secrets: [token],
    };
  },
  classify: classifyByStatus,
});

/** Renders the values of `metadata`. Returns undefined if there are none. A value whose template fails is empty. */
function metadataOf(
  templates: Readonly<Record<string, string>>,
  texts: NotificationTexts,
): unknown {
  const all = Object.entries(templates);
  if (all.length === 0) return undefined;
  const limit = inUnits(Math.floor(METADATA_MAX / all.length));
  const values = all.map(
    ([key, each]) => [key, cutText(texts, 'metadata', texts.text(each, ''), limit)] as const,
  );
  return goMap(Object.fromEntries(values));
}
