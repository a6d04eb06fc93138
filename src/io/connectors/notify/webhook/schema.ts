/**
 * The settings of `webhook_configs`.
 *
 * The schema for the file and the schema for the stored settings are derived from the same keys. The stored keys are
 * part of the log, so they must never change, and a new key needs a default.
 */

import { z } from 'zod';
import { good } from '#base/lib/parsed.ts';
import {
  exclusive,
  fields,
  flag,
  goDuration,
  maybe,
  refuse,
  secret,
  storedForm,
  templatedUrl,
  text,
  textTree,
  whole,
  type TextTree,
} from '#base/schema/fields.ts';
import { httpConfig, type HttpConfig } from '#base/schema/http-config.ts';
import { requireKey } from '#base/schema/missing-keys.ts';
import { LIMITS } from '#commands/limits.ts';
import type { IntegrationSchema } from '../integration.ts';

/** The settings as the log stores them. */
export interface WebhookSettings {
  /** The configuration command stores exactly one of `url` and `url_file`. */
  readonly url?: string | undefined;
  readonly url_file?: string | undefined;
  /** The maximum number of alerts in one request, or 0 for no limit. */
  readonly max_alerts: number;
  /** The configured `timeout`, or 0 for the default. */
  readonly timeout_ms: number;
  /** The item's `http_config`, or else the one in `global`, or else `{}`. */
  readonly http_config: HttpConfig;
  /** A tree of templates that is rendered and sent in place of Alertmanager's usual body. */
  readonly payload?: TextTree | undefined;
}

/** The URL is a secret, because the path of a webhook often serves as its password. */
const url = secret(maybe(templatedUrl));
const urlFile = maybe(text(LIMITS.labelValue));
const payload = maybe(textTree);
const maxAlerts = whole(0, Number.MAX_SAFE_INTEGER);

const file = fields({
  send_resolved: maybe(flag),
  http_config: maybe(httpConfig),
  url,
  url_file: urlFile,
  max_alerts: maybe(maxAlerts),
  payload,
  timeout: maybe(goDuration),
}).superRefine((given, context) => {
  exclusive(context, given, ['url', 'url_file']);
  if (given.url !== undefined || (given.url_file ?? '') !== '') return;
  refuse(context, [], 'has neither url nor url_file', requireKey('url', "'http://host:8080/path'"));
});

export const webhookSchema: IntegrationSchema<WebhookSettings> = {
  type: 'webhook',
  sendResolved: true,
  plainKeys: ['url_file'],
  item: file.transform((given) => ({
    sendResolved: given.send_resolved,
    settings: (global) =>
      good({
        ...(given.url === undefined ? { url_file: given.url_file ?? '' } : { url: given.url }),
        max_alerts: given.max_alerts ?? 0,
        timeout_ms: given.timeout ?? 0,
        http_config: given.http_config ?? global.http_config ?? {},
        ...(given.payload === undefined ? {} : { payload: given.payload }),
      }),
  })),
  stored: z.object({
    url: storedForm(url),
    url_file: storedForm(urlFile),
    max_alerts: storedForm(maxAlerts).default(0),
    timeout_ms: storedForm(goDuration),
    http_config: storedForm(httpConfig),
    payload: storedForm(payload),
  }),
  hints: { url: { title: 'URL', help: "Gets a POST with Alertmanager's JSON." } },
};
