/** The API schemas for forgetting series by hand. */

import { z } from 'zod';
import { labels, stringList } from './common-schemas.ts';
import { json, type Operations } from './operation.ts';

/** The most ended alerts that an answer lists. Further alerts are only counted. */
export const ENDED_LISTED_MAX = 100;

/** The status of the answer to a pattern that matches every series, unless the request has `all`. */
export const NEEDS_CONFIRMATION = 428;

export const forgetRequestSchema = z.strictObject({
  match: z
    .string()
    .optional()
    .describe(
      'The exact name of a series, or else a pattern as in a check, in which a `<capture>` counts as `*`. Give either this or `alert`.',
    ),
  alert: z
    .string()
    .optional()
    .describe(
      'The fingerprint of a firing alert that has `noDataSince`. Its own series are forgotten.',
    ),
  recursive: z
    .boolean()
    .optional()
    .describe('With `match`: also forgets every series below a path that matches, at any depth.'),
  all: z
    .boolean()
    .optional()
    .describe('Allows wildcards that match every series. Without it, such a pattern gets 428.'),
  author: z.string().describe('Who forgets the series. A signed-in user cannot choose the name.'),
});

export type ForgetRequest = z.infer<typeof forgetRequestSchema>;

export const forgottenSchema = z.object({
  series: z.number().describe('How many series were forgotten.'),
  endedCount: z.number().describe('How many firing alerts have ended.'),
  ended: z
    .array(z.object({ fingerprint: z.string(), labels }))
    .readonly()
    .describe(`At most ${ENDED_LISTED_MAX} of the alerts that have ended.`),
  warnings: stringList.describe(
    'Sentences about series that were kept, that are left below the path, or that still report.',
  ),
});

export type ForgottenAnswer = z.infer<typeof forgottenSchema>;

export const FORGETTING_OPERATIONS = {
  forgetSeries: {
    method: 'POST',
    path: '/series/forget',
    scope: 'silence',
    summary: 'Forgets series, and so ends their alerts. Answers 404 if nothing matches.',
    body: json(forgetRequestSchema),
    answer: json(forgottenSchema),
  },
} as const satisfies Operations;
