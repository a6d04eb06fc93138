/**
 * Sends notifications to a URL as Alertmanager's webhook does.
 *
 * Promise: all attempts of a notification carry one `Idempotency-Key`, and an attempt that may be a
 * duplicate has the header `Tocsin-Possible-Duplicate`.
 */

import { httpIntegration, judgeByStatus, KnownWhenSent, readUrl } from '../http-integration.ts';
import { goJson } from '../go-json.ts';
import { readSecretFile, UnsendableText } from '../http-settings.ts';
import { inParts } from '../long-work.ts';
import { renderedTree } from '../template-tree.ts';
import { webhookPayload } from './payload.ts';
import { webhookSchema } from './schema.ts';

export const webhook = httpIntegration({
  schema: webhookSchema,
  repeatability: 'same-id',
  url: async ({ url, url_file: file }, texts) => {
    const template = url ?? (await readSecretFile('url_file', file ?? ''));
    if (!template.includes('{{')) return readUrl('url', url, file);
    if (texts === undefined) throw new KnownWhenSent();
    const rendered = texts.exact(template).trim();
    if (URL.canParse(rendered) && /^https?:/i.test(rendered)) return new URL(rendered);
    throw new UnsendableText('url: the template gives no http or https URL');
  },
  message: async (
    { notification, idempotencyKey, try: attempt },
    settings,
    { adjustments, data, text },
    { mayGrow, omit },
  ) => {
    const room = {
      mayGrow,
      omit: (count: number): void => {
        adjustments.add(`${count} alerts left out for lack of memory`);
        omit?.(count);
      },
    };
    return {
      headers: {
        'content-type': 'application/json',
        'idempotency-key': idempotencyKey,
        'tocsin-attempt': String(attempt),
        ...(notification.uncertain ? { 'tocsin-possible-duplicate': '1' } : {}),
      },
      body:
        settings.payload === undefined
          ? await inParts(webhookPayload(notification, data, settings.max_alerts, room))
          : Buffer.from(goJson(renderedTree(settings.payload, text))),
    };
  },
  judge: judgeByStatus,
});
