/** The settings of a `prometheus` monitor, in the file and as they are stored. */

import { z } from 'zod';
import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import {
  duration,
  fields,
  list,
  listOr,
  maybe,
  name,
  pairs,
  text,
  url,
} from '#base/schema/fields.ts';
import { httpConfig, storedHttpConfig } from '#base/schema/http-config.ts';
import { REPLICAS_MAX } from '#commands/input/evaluation.ts';
import { labelsFrom } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { MonitorSchema, Report } from '../monitor-type.ts';

const prometheusFields = fields({
  url: listOr(
    list(url),
    url.transform((one) => [one]),
  ),
  rule_files: list(name(LIMITS.seriesName)),
  interval: maybe(duration),
  timeout: maybe(duration),
  external_labels: maybe(pairs(text(LIMITS.matchedText), '')),
  http_config: maybe(httpConfig),
});

type Given = z.infer<typeof prometheusFields>;

export const storedSettings = z.object({
  url: z.array(z.string()).readonly(),
  rule_files: z.array(z.string()).readonly(),
  /**
   * Stored as a flat list of names and values. In a map, a label named like `log_file` would be mistaken for a file
   * setting.
   */
  external_labels: z.array(z.string()).readonly(),
  http_config: storedHttpConfig,
  /**
   * The query timeout in milliseconds. If absent, each group derives one from its interval. The monitor's `timeoutMs`
   * is not used for queries.
   */
  timeout: z.number().optional(),
});

export type Settings = z.infer<typeof storedSettings>;

export const prometheusSchema: MonitorSchema<Given> = {
  fields: prometheusFields,
  example: '{url: …, rule_files: […]}',
  defaultIntervalMs: MINUTE_MS,
  defaultTimeoutMs: 10 * SECOND_MS,
  settingsOf,
};

function settingsOf(given: Given, report: Report): z.input<typeof storedSettings> {
  const { external_labels: labels = [], http_config, rule_files, timeout, url: urls } = given;
  if (urls.length === 0 || urls.length > REPLICAS_MAX) {
    report.problem(['url'], `has ${urls.length} URLs`, `list 1 to ${REPLICAS_MAX} replicas`);
  }
  if (urls.some((each) => /\/api\/v1(?:\/query)?\/?$/.test(new URL(each).pathname))) {
    report.warning(['url'], '/api/v1/query is added to the URL', 'end it before /api/v1');
  }
  if (rule_files.length === 0) {
    report.problem(['rule_files'], 'is empty', "write for example ['rules/*.yml']");
  }
  for (const [label] of labels) {
    if (label !== '' && label.length <= LIMITS.labelName) continue;
    const hint = `a name has 1 to ${LIMITS.labelName} characters`;
    report.problem(['external_labels', label], 'is not a label name', hint);
  }
  return { url: urls, rule_files, external_labels: labelsFrom(labels), http_config, timeout };
}
