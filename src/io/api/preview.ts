/**
 * The API schemas for the preview of a check, which shows what the check would have done with the recorded readings.
 */

import { z } from 'zod';
import { json, type Operation } from './operation.ts';
import { labels, optionalTime, time } from './common-schemas.ts';

/** The path of the preview, relative to the root of the API. */
export const PREVIEW_PATH = '/preview';

const point = z.union([z.string(), z.int().min(0)]);

const item = z.record(z.string(), z.unknown());
const lacking = z
  .array(item)
  .optional()
  .describe(
    'Definitions to assume, if the routes of the check name a definition that does not exist yet.',
  );

export const previewRequestSchema = z.strictObject({
  check: item.describe('One item of the section `checks`. It replaces a check of the same name.'),
  from: point.describe('A point of the log: an index, a time, or an age such as -12h.'),
  to: point.nullish().describe('Default: now.'),
  receivers: lacking,
  time_intervals: lacking,
});

export const previewSchema = z.object({
  series: z.number().describe('How many series the check selected in the range.'),
  alerts: z
    .array(
      z.object({
        labels,
        value: z
          .number()
          .nullable()
          .describe('The value at which the alert fired. Null for `missing`.'),
        startsAt: time,
        endsAt: optionalTime.describe('Null if the alert still fires at the end of the range.'),
      }),
    )
    .describe('One item for each time that an alert fired, the oldest first.'),
  notifications: z
    .record(z.string(), z.number())
    .describe('The number of notifications for each receiver or person that would have got any.'),
  from: time.describe('The beginning of the range that was covered.'),
  to: time.describe('The end of the range that was covered.'),
  truncated: z
    .boolean()
    .describe('True if a limit was reached, so that the preview ends early, at `to`.'),
  warnings: z.array(z.string()).describe('Explanations of what the preview could not cover.'),
});

export type Preview = z.infer<typeof previewSchema>;

export const PREVIEW_OPERATIONS: readonly Operation[] = [
  {
    method: 'POST',
    path: PREVIEW_PATH,
    scope: 'read',
    summary: 'The alerts and notifications that a check would have caused. It changes nothing.',
    body: json(previewRequestSchema),
    answer: json(previewSchema),
  },
];
