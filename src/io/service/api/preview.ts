/**
 * The API schemas for the preview of a check, which shows what the check would have done with the recorded readings.
 */

import { z } from 'zod';
import { REFERRED_KINDS, type ReferredKind } from '#commands/config/definitions.ts';
import { labels, optionalTime, stringList, time } from './common-schemas.ts';
import { readingsSchema } from './history.ts';
import { json, type Operations } from './operation.ts';
import { messageList } from './problems.ts';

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
const assumed = Object.fromEntries(REFERRED_KINDS.map((kind) => [kind, lacking]));

export const previewRequestSchema = z.strictObject({
  check: item.describe('One item of the section `checks`. It replaces a check of the same name.'),
  from: point.describe('A point of the log: an index, a time, or an age such as -12h.'),
  to: point.nullish().describe('Default: now.'),
  plot: z.boolean().optional().describe('With true, the answer has `plot`.'),
  ...(assumed as Record<ReferredKind, typeof lacking>),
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
    .describe(
      'True if a limit was reached, so that the preview covers only the part between `from` and `to`.',
    ),
  warningParts: messageList(
    'Likely mistakes in the check, and explanations of what the preview could not cover.',
  ),
});

const plotSchema = z
  .object({
    instances: z.number().describe('How many instances the check had in the range.'),
    fired: stringList.describe('The names of the plotted instances that fired.'),
    series: stringList.describe('The first 6 series that the plotted instances read.'),
    values: z
      .array(readingsSchema)
      .readonly()
      .describe(
        'The values of each plotted instance, whose name is in `series`. Empty unless the check computes a value and has a threshold.',
      ),
  })
  .describe('Up to 6 instances of the check. The instances that fired come first.');

export type PreviewPlot = z.infer<typeof plotSchema>;

const plottedPreviewSchema = previewSchema.extend({ plot: plotSchema.optional() });

export type Preview = z.infer<typeof plottedPreviewSchema>;

export const PREVIEW_OPERATIONS = {
  check: {
    method: 'POST',
    path: PREVIEW_PATH,
    scope: 'read',
    hasLargeBody: true,
    catchUp: 'if-possible',
    summary: 'The alerts and notifications that a check would have caused. It changes nothing.',
    body: json(previewRequestSchema),
    answer: json(plottedPreviewSchema),
  },
} as const satisfies Operations;
