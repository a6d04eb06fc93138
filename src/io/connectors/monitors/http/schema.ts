/** The settings of an `http` monitor, in the file and as they are stored. */

import { z } from 'zod';
import { bad, good } from '#base/lib/parsed.ts';
import { SECOND_MS } from '#base/lib/time/durations.ts';
import { duration, fields, leaf, list, listOr, maybe, url, whole } from '#base/schema/fields.ts';
import { httpConfig, storedHttpConfig } from '#base/schema/http-config.ts';
import type { MonitorSchema } from '../monitor-type.ts';

const method = leaf((text) =>
  /^(GET|HEAD|POST|OPTIONS)$/.test(text)
    ? good(text)
    : bad(`"${text}" is not a method for a check`, 'GET, HEAD, POST or OPTIONS'),
);

const status = whole(100, 599);

const httpFields = fields({
  url,
  interval: maybe(duration),
  timeout: maybe(duration),
  method: maybe(method),
  expect_status: maybe(
    listOr(
      list(status),
      status.transform((code) => [code]),
    ),
  ),
  http_config: maybe(httpConfig),
});

export const storedSettings = z.object({
  url: z.string(),
  method: z.string(),
  /** The statuses that count as healthy. If empty, any 2xx status does. */
  expect_status: z.array(z.number()).readonly(),
  http_config: storedHttpConfig,
});

export const httpSchema: MonitorSchema<z.infer<typeof httpFields>> = {
  fields: httpFields,
  example: '{url: …}',
  defaultIntervalMs: 15 * SECOND_MS,
  canPollFromAll: true,
  settingsOf: (given): z.input<typeof storedSettings> => ({
    url: given.url,
    method: given.method ?? 'GET',
    expect_status: given.expect_status ?? [],
    http_config: given.http_config,
  }),
};
