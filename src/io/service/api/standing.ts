/** The API schema for how an alert stands. */

import { z } from 'zod';
import { ackSchema } from './acks.ts';

/** The ways in which an alert can stand. An earlier kind needs a person's attention more than a later kind. */
export const STANDING_KINDS = [
  'open',
  'held',
  'inhibited',
  'muted',
  'silenced',
  'acknowledged',
  'over',
] as const;

export const standingSchema = z.object({
  kind: z
    .enum(STANDING_KINDS)
    .describe(
      'An acknowledged or held alert has that kind even if it is muted too. `muted` stands for a time interval.',
    ),
  muting: z
    .enum(['silenced', 'inhibited', 'muted'])
    .optional()
    .describe('What mutes the alert, also if it is acknowledged or held.'),
  ack: ackSchema
    .omit({ fingerprint: true, labels: true, suspended: true })
    .optional()
    .describe('Present if the alert is acknowledged or held.'),
});

export type StandingAnswer = z.infer<typeof standingSchema>;
