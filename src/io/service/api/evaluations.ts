/**
 * The API schema for the evaluation of one instance of a check: its state and the values behind it. The list of
 * instances and `explain` both use it.
 */

import { z } from 'zod';
import { labels, optionalTime, stringList } from './common-schemas.ts';

const value = z.number().nullable();

export const limitsSchema = z.object({
  low: value.describe('A value below this starts a breach.'),
  high: value.describe('A value above this starts a breach.'),
  recoverLow: value.describe('A breach of `low` lasts until the value is at least this.'),
  recoverHigh: value.describe('A breach of `high` lasts until the value is at most this.'),
});

export type Limits = z.infer<typeof limitsSchema>;

/**
 * The states of an instance, most urgent first. `no-data` covers every unknown instance, whether it has no value or has
 * not been evaluated.
 */
const INSTANCE_STATES = ['firing', 'deferred', 'pending', 'no-data', 'ok'] as const;

const instanceStateSchema = z.enum(INSTANCE_STATES);

const termsSchema = z.array(z.object({ text: z.string(), value })).readonly();

export type InstanceState = z.infer<typeof instanceStateSchema>;

const readingSchema = z.object({
  series: z.string(),
  value: value.describe('The newest reading, even if it is stale. Null if none is known.'),
  readAt: optionalTime,
  isInStep: z
    .boolean()
    .optional()
    .describe(
      'Whether the series has a value in the newest closed step. Absent if there is no step.',
    ),
  isStale: z
    .boolean()
    .describe(
      'Whether the reading is older than `stale_after`. The series then counts as having no value.',
    ),
  windows: termsSchema.describe('The values of the window functions over this series.'),
});

const inputSchema = z.object({
  name: z
    .string()
    .describe('The name of the input. It is `series` if the check has a single pattern.'),
  pattern: z.string(),
  series: z.number().describe('How many series this input has in this instance.'),
  seriesInStep: z
    .number()
    .optional()
    .describe(
      'How many of the series have a value in the newest closed step. Absent if there is no step.',
    ),
  readings: z
    .array(readingSchema)
    .readonly()
    .describe('The readings of the 5 most recently read series, newest first.'),
});

const levelSchema = z.object({
  severity: z.string().nullable().describe('Null in a check without levels.'),
  threshold: z
    .string()
    .describe('The threshold in words, such as `above 0.05`. Empty if only `when` decides.'),
  limits: limitsSchema.nullable(),
  fingerprint: z.string().describe('The fingerprint of the alert of this level.'),
  labels,
  state: instanceStateSchema,
  since: optionalTime.describe('When the level last became pending. Null if it is not in breach.'),
  firesAt: optionalTime.describe(
    'When a pending level will fire. Null if that depends on further readings.',
  ),
  text: z.string().describe('The reason for `state`, in words.'),
  reason: z.string().optional().describe('`text` without its first words, which name the state.'),
});

export const unknownSchema = z.object({
  cause: z
    .enum(['not-evaluated', 'no-value'])
    .describe(
      '`not-evaluated` means that the instance has not been evaluated since the check was created or edited.',
    ),
  reason: z.string(),
});

export const evaluationSchema = z.lazy(() =>
  z.object({
    check: z.string(),
    name: z
      .string()
      .describe(
        'The name of the instance: its series, or its captures such as `dc=eu`. Empty if there are no captures.',
      ),
    state: instanceStateSchema.describe('The most urgent state among the levels.'),
    text: z.string().describe('The reason for `state`, in words.'),
    unknown: unknownSchema.optional().describe('Present if, and only if, `state` is `no-data`.'),
    value: value.describe('The value that is compared with the threshold. Null if there is none.'),
    readAt: optionalTime.describe('The time of the newest reading of any input.'),
    when: z
      .boolean()
      .nullable()
      .describe('The result of `when`. Null if the check has no `when`, or if it has no value.'),
    terms: termsSchema.describe(
      'The value of each function in the expressions, innermost first, followed by `value` and `when`.',
    ),
    step: z
      .object({
        endsAt: z.string().describe("The end of the step, in the senders' time."),
        durationMs: z.number(),
        waitsUntil: z
          .string()
          .optional()
          .describe(
            'Present if all series are silent: until then, the next step waits for a stalled relay.',
          ),
        waitsFor: stringList.describe('The inputs for which the next step waits.'),
      })
      .optional()
      .describe(
        'The newest closed step, to which the values belong. Absent if the check has no steps, or has had no point.',
      ),
    inputs: z.array(inputSchema).readonly(),
    levels: z
      .array(levelSchema)
      .readonly()
      .describe('The levels of the check, with the highest last.'),
  }),
);

export type EvaluationAnswer = z.infer<typeof evaluationSchema>;
