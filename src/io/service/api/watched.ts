/** The API schemas for what checks watch: the instances of a check, the search for series, and pending alerts. */

import { z } from 'zod';
import { optionalTime, stringList } from './common-schemas.ts';
import { checkStatusSchema } from './definitions.ts';
import { evaluationSchema } from './evaluations.ts';
import { pendingSchema } from './notifications.ts';
import { inQuery, json, limitParameter, required, type Operations } from './operation.ts';
import { attentionSchema } from './status.ts';

const numbers = z.array(z.number()).readonly();

const pointsSchema = z.object({
  series: z.string(),
  at: numbers.describe('Milliseconds since 1970. Intervals without a reading are left out.'),
  values: numbers.describe('The last reading of each interval.'),
});

export type Points = z.infer<typeof pointsSchema>;

export const instancesSchema = z.object({
  check: z.string(),
  now: optionalTime,
  status: checkStatusSchema,
  count: z.number().describe('The total number of instances that `search` selects.'),
  instances: z
    .array(evaluationSchema)
    .readonly()
    .describe(
      'Firing instances come first, then deferred, pending and unknown instances, then the rest.',
    ),
  points: z
    .array(pointsSchema)
    .readonly()
    .describe(
      'The last hour of readings, for the most recently read series of each input of these instances.',
    ),
  problem: z.string().nullable().describe('Why the readings could not be read from the log.'),
});

export type InstancesAnswer = z.infer<typeof instancesSchema>;

export const seriesSearchSchema = z.object({
  count: z.number().describe('The total number of series that match.'),
  series: stringList.describe('The first matching series, sorted by name.'),
  watchedBy: z
    .array(stringList)
    .readonly()
    .describe('For each item of `series`, the names of up to 10 checks that match it.'),
  nearest: stringList.describe('Similar names, if none matches.'),
});

export type SeriesSearchAnswer = z.infer<typeof seriesSearchSchema>;

export const pendingListSchema = z.object({
  count: z.number().describe('The total number of matching alerts, including deferred alerts.'),
  pending: z
    .array(pendingSchema)
    .readonly()
    .describe('Deferred alerts come first, then pending alerts by `firesAt`.'),
});

export type PendingListAnswer = z.infer<typeof pendingListSchema>;

export const WATCHED_OPERATIONS = {
  attention: {
    method: 'GET',
    path: '/attention',
    scope: 'read',
    summary:
      'The troubles of this member, the channels, monitors and rules that fail, the intakes that refuse requests, and the checks that match nothing or have no value.',
    answer: json(attentionSchema),
  },
  instances: {
    method: 'GET',
    path: '/instances',
    scope: 'read',
    summary: 'The series or instances of a check, each with its values, its state and the reason.',
    parameters: [
      required(inQuery('check', 'The name of the check.')),
      inQuery(
        'position',
        'Selects among several checks with that name. The first is 0.',
        z.int().min(0),
      ),
      inQuery('search', 'Only instances whose name contains this text.'),
      inQuery('offset', 'Instances to skip, at most 10,000.', z.int().min(0)),
      limitParameter('At most 100 (default: 20).'),
      inQuery(
        'readings',
        'With `false`, the log is not read. The answer then has no points, and a plain check has a value only while it is in breach.',
        z.boolean(),
      ),
    ],
    answer: json(instancesSchema),
  },
  series: {
    method: 'GET',
    path: '/series',
    scope: 'read',
    hasPast: true,
    summary: 'Searches the names of series.',
    parameters: [
      inQuery(
        'match',
        'The exact name of a series, or a pattern as in a check, in which a `<capture>` counts as `*`.',
      ),
      inQuery(
        'patternOnly',
        'With `true`, `match` is only read as a pattern, as a check would read it.',
      ),
      inQuery('search', 'A string that the name must contain, ignoring case.'),
      limitParameter('At most 1,000 (default: 100).'),
    ],
    answer: json(seriesSearchSchema),
  },
  pending: {
    method: 'GET',
    path: '/pending',
    scope: 'read',
    hasPast: true,
    summary: 'The pending and the deferred alerts, which API v2 does not list.',
    parameters: [
      inQuery('filter', 'A matcher on labels; may be repeated.', z.array(z.string())),
      limitParameter('At most 1,000 (default: 100).'),
    ],
    answer: json(pendingListSchema),
  },
} as const satisfies Operations;
