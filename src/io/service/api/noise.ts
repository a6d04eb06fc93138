/**
 * The schema of one row of `tocsin noise`, which reports also use: how often a set of alerts fired, flapped and
 * notified.
 */

import { z } from 'zod';

export const noiseRow = z.object({
  by: z.record(z.string(), z.string()).describe('The value of each dimension of `--group-by`.'),
  firings: z.number(),
  medianMs: z.number().nullable().describe('The median duration of a firing.'),
  flaps: z.number(),
  quietForMs: z
    .number()
    .nullable()
    .describe('The `for` with which the alerts that flapped would not have fired.'),
  notified: z.number(),
  failed: z.number(),
  uncertain: z.number(),
  needless: z.number(),
  asleep: z.number(),
  pages: z
    .number()
    .optional()
    .describe(
      'The number of decisions that notified a person of a firing alert. This key and the next three are absent if the range has no people and no acknowledgements.',
    ),
  nightPages: z.number().optional(),
  acks: z.number().optional().describe('Firings that were acknowledged.'),
  ackMedianMs: z
    .number()
    .nullable()
    .optional()
    .describe('The median time from firing to the acknowledgement.'),
});
