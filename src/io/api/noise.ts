/** How much noise a kind of alerts made: a row of `tocsin noise`, and of reports. */

import { z } from 'zod';

export const noiseRow = z.object({
  by: z.record(z.string(), z.string()).describe('The value of each `--by`.'),
  firings: z.number(),
  medianMs: z.number().nullable().describe('How long half of the firings lasted at most.'),
  flaps: z.number(),
  quietForMs: z
    .number()
    .nullable()
    .describe('The `for` by which what flapped would not have fired.'),
  notified: z.number(),
  failed: z.number(),
  uncertain: z.number(),
  needless: z.number(),
  asleep: z.number(),
  pages: z
    .number()
    .optional()
    .describe(
      'Decisions that told a person of a firing alert. This and the next three are absent in a range without people and acknowledgements.',
    ),
  nightPages: z.number().optional(),
  acks: z.number().optional().describe('Firings that were acknowledged.'),
  ackMedianMs: z
    .number()
    .nullable()
    .optional()
    .describe('The median time from firing to the acknowledgement.'),
});
