/** The schema of what the graph of an incident shows. The readings themselves come from `GET /readings`. */

import { z } from 'zod';
import { optionalTime, time } from './common-schemas.ts';

export const incidentGraphSchema = z.object({
  check: z.string().describe('The name of the first check that fired. The graph shows its series.'),
  breach: z
    .string()
    .describe(
      'The value and the threshold of the first alert, in words. Empty if they are unknown.',
    ),
  from: time.describe('The start of the range to draw, some time before the incident.'),
  to: optionalTime.describe('The end of the range to draw. Null while an alert fires.'),
  firedAt: time.describe('When the check first fired.'),
  endedAt: optionalTime.describe(
    'When the last alert of the check ended. Null while such an alert fires, and if its end is unknown.',
  ),
  keptFrom: optionalTime.describe(
    "The start of this member's log, which has no earlier readings. Null if the log begins before `firedAt`.",
  ),
  series: z
    .array(
      z.object({
        name: z.string(),
        value: z.number().nullable().describe('The reading with which the alert fired, if known.'),
      }),
    )
    .readonly()
    .describe('Up to five series, in the order in which their alerts fired.'),
  hasMoreSeries: z.boolean(),
  lines: z
    .array(
      z.object({ value: z.number(), title: z.string(), tone: z.enum(['bad', 'warn', 'good']) }),
    )
    .readonly()
    .describe(
      'The last thresholds of the incident, and any former thresholds at which its alerts fired. Empty if the check compares a value in another unit, such as a rate.',
    ),
});

export type IncidentGraph = z.infer<typeof incidentGraphSchema>;
