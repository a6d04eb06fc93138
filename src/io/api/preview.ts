/** The preview of a check: what it would have done with the recorded readings. */

import { z } from 'zod';
import { json, type Operation } from './operation.ts';
import { labels, optionalTime, time } from './words.ts';

/** Below the root of the API. */
export const PREVIEW_PATH = '/preview';

const point = z.union([z.string(), z.int().min(0)]);

const item = z.record(z.string(), z.unknown());
const lacking = z
  .array(item)
  .optional()
  .describe('For routes that name one which does not exist yet.');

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
        value: z.number().nullable().describe('When it began to fire; null for `missing`.'),
        startsAt: time,
        endsAt: optionalTime.describe('Null if it fires at the end of the range.'),
      }),
    )
    .describe('One item for each time that an alert fired, the oldest first.'),
  notifications: z
    .record(z.string(), z.number())
    .describe('By receiver or person; those without a notification are left out.'),
  from: time.describe('The beginning of the range that was covered.'),
  to: time.describe('Its end.'),
  truncated: z.boolean().describe('A limit was reached: the answer ends early, at `to`.'),
  warnings: z.array(z.string()).describe('Sentences about what the answer lacks.'),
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
