/** The values behind the state of one instance of a check, as the list of instances and `explain` show them. */

import { z } from 'zod';
import { labels, optionalTime } from './words.ts';

const value = z.number().nullable();

export const limitsSchema = z.object({
  low: value.describe('In breach under this.'),
  high: value.describe('In breach over this.'),
  recoverLow: value.describe('In breach until the value is at least this.'),
  recoverHigh: value.describe('In breach until the value is at most this.'),
});

export type Limits = z.infer<typeof limitsSchema>;

/** The most urgent is first. `no-data` is every unknown instance: it has no value, or was not evaluated. */
const INSTANCE_STATES = ['firing', 'deferred', 'pending', 'no-data', 'ok'] as const;

const instanceStateSchema = z.enum(INSTANCE_STATES);

const termsSchema = z.array(z.object({ text: z.string(), value })).readonly();

export type InstanceState = z.infer<typeof instanceStateSchema>;

const readingSchema = z.object({
  series: z.string(),
  value: value.describe('The newest reading, also a stale one; null if none is known.'),
  readAt: optionalTime,
  isStale: z.boolean().describe('Whether it is older than `stale_after`, and so has no value.'),
  windows: termsSchema.describe('The functions over time of this series.'),
});

const inputSchema = z.object({
  name: z.string().describe('`series` for a single pattern.'),
  pattern: z.string(),
  series: z.number().describe('The number of its series in this instance.'),
  readings: z
    .array(readingSchema)
    .readonly()
    .describe('Of the 5 series that were read last, the newest first.'),
});

const levelSchema = z.object({
  severity: z.string().nullable().describe('Null in a check without levels.'),
  threshold: z.string().describe('In words, such as `above 0.05`; empty if `when` alone decides.'),
  limits: limitsSchema.nullable(),
  fingerprint: z.string().describe('Of its alert.'),
  labels,
  state: instanceStateSchema,
  since: optionalTime.describe('When it last became pending; null without a breach.'),
  firesAt: optionalTime.describe('Of a pending one; null if that depends on further readings.'),
  text: z.string().describe('Why it has this state.'),
});

export const unknownSchema = z.object({
  cause: z
    .enum(['not-evaluated', 'no-value'])
    .describe('`not-evaluated`: the check has not evaluated it since it was created or edited.'),
  reason: z.string(),
});

export const evaluationSchema = z.object({
  check: z.string(),
  name: z.string().describe('Its series, or its captures as `dc=eu`; empty without captures.'),
  state: instanceStateSchema.describe('The most urgent one of its levels.'),
  text: z.string().describe('Why it has this state.'),
  unknown: unknownSchema.optional().describe('Present exactly if its state is `no-data`.'),
  value: value.describe('What the threshold judges; null for no value.'),
  readAt: optionalTime.describe('The newest reading of any input.'),
  when: z.boolean().nullable().describe('Null without `when`, or if that has no value.'),
  terms: termsSchema.describe(
    'The functions of its expressions, inner ones first, then `value` and `when`.',
  ),
  inputs: z.array(inputSchema).readonly(),
  levels: z.array(levelSchema).readonly().describe('The highest is last.'),
});

export type EvaluationAnswer = z.infer<typeof evaluationSchema>;
