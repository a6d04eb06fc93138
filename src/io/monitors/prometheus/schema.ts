/** The settings of a `prometheus` monitor, in the file and as they are stored. */

import type { z } from 'zod';
import { MINUTE_MS } from '../../lib/time/durations.ts';
import { duration, fields, maybe, url } from '../../schema/fields.ts';
import type { MonitorSchema } from '../monitor-type.ts';

const prometheusFields = fields({ url, interval: maybe(duration), timeout: maybe(duration) });

export const prometheusSchema: MonitorSchema<z.infer<typeof prometheusFields>> = {
  fields: prometheusFields,
  example: '{url: …, rule_files: […]}',
  defaultIntervalMs: MINUTE_MS,
  settingsOf: (given) => ({ url: [given.url] }),
};
