/** The schema of the document that `tocsin plan -o json` prints. */

import { z } from 'zod';
import { labels, time } from './common-schemas.ts';
import { whatIfSchema } from './what-if.ts';

const sentences = z.array(z.string()).readonly();

const firingAlert = z.object({
  alert: z.string(),
  labels,
  effect: z.string().describe('What would happen to the alert, in words.'),
  isLost: z.boolean().describe('True if the alert wakes somebody now, and would wake nobody.'),
});

const history = whatIfSchema.pick({ receivers: true, lostIncidents: true }).extend({
  from: time,
  to: time,
  people: whatIfSchema.shape.people
    .unwrap()
    .describe('How often each person is paged, in total and between 22:00 and 7:00.'),
  newIncidents: whatIfSchema.shape.lostIncidents.describe(
    'The incidents that would have woken somebody only with the edits. `receivers` has who would have been notified.',
  ),
  differences: z.number().describe('The number of notifications that would differ.'),
});

export const planSchema = z.object({
  schema: z.literal('tocsin.plan/1'),
  verdict: z
    .enum(['refused', 'lost', 'warnings', 'incomplete', 'ok'])
    .describe('The first that applies. `warnings` occurs only with `--strict`.'),
  summary: z.string().describe('The verdict as a sentence.'),
  file: z.string(),
  kind: z.enum(['configuration', 'definitions']),
  base: z.string().nullable().describe('The file of `--base`, or null.'),
  edits: sentences,
  refusals: sentences.describe(
    'Why a reload, or `tocsin definition apply`, would refuse the file.',
  ),
  warnings: z
    .array(
      z.object({
        text: z.string(),
        isNew: z.boolean().describe('False if the file has this warning without the edits too.'),
      }),
    )
    .readonly(),
  checksLosingSeries: sentences.describe(
    'The names of the checks that page and have series now, and that would get a pattern which matches no series.',
  ),
  firing: z
    .object({
      count: z.number(),
      changed: z
        .array(firingAlert)
        .readonly()
        .describe('The first 1,000 alerts that would be affected, lost alerts first.'),
      changedCount: z.number(),
      lostCount: z.number(),
    })
    .nullable()
    .describe('The alerts that fire now. Null if the file is refused.'),
  history: history
    .nullable()
    .describe(
      'The replay of the range. In each pair of counts, `a` is what happened, and `b` is with the edits. Null if nothing was replayed.',
    ),
  incomplete: sentences.describe('Why the answer is incomplete.'),
  notes: sentences,
});

export type PlanDocument = z.infer<typeof planSchema>;
