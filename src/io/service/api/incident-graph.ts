/** The schema of what the graph of an incident shows. The readings themselves come from `GET /readings`. */

import { z } from 'zod';
import { time } from './common-schemas.ts';

export const incidentGraphSchema = z.object({
  from: time,
  to: time.nullable().describe('Null while an alert fires.'),
  series: z
    .array(
      z.object({
        name: z.string(),
        value: z.number().nullable().describe('The reading at which the alert fired.'),
      }),
    )
    .describe('Up to five series.'),
});

export type IncidentGraph = z.infer<typeof incidentGraphSchema>;
