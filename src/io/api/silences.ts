/**
 * Answers about silences: which alerts they match, which notifications they withheld, and which
 * ones a new silence would withhold.
 */

import { z } from 'zod';
import { inPath, inQuery, json, required, type Operation } from './operation.ts';
import { matcherSchema, silenceSchema } from './alertmanager.ts';
import { labels, optionalTime, time } from './words.ts';

const withheldSchema = z.object({
  alerts: z.number().describe('Alerts that it has withheld so far.'),
  decisions: z.number().describe('Decisions about groups in which it withheld an alert.'),
  notifications: z
    .number()
    .nullable()
    .describe(
      'One for each integration when a withheld alert is new to it, and one for each repeat; null where counting began late.',
    ),
  firstAt: optionalTime,
  lastAt: optionalTime,
});

export const listedSilenceSchema = silenceSchema.extend({
  matching: z
    .number()
    .nullable()
    .describe('Firing alerts that it matches now; null for one that has expired.'),
  withheld: withheldSchema.nullable().describe('Null before reducer version 5: nobody counts.'),
});

export type ListedSilence = z.infer<typeof listedSilenceSchema>;

const matchedAlertSchema = z.object({
  fingerprint: z.string(),
  labels,
  startsAt: time,
  receivers: z.array(z.string()).readonly(),
  silencedBy: z.array(z.string()).readonly().describe('Silences that withhold it already.'),
});

export type MatchedAlert = z.infer<typeof matchedAlertSchema>;

export const silenceDetailsSchema = listedSilenceSchema.extend({
  alerts: z
    .array(matchedAlertSchema)
    .readonly()
    .describe('Firing alerts that it matches now, at most 100, the latest first.'),
  latest: z
    .array(
      z.object({
        fingerprint: z.string(),
        labels: z.string().describe('Its labels as text, cut.'),
        firstAt: time,
        lastAt: time,
      }),
    )
    .readonly()
    .describe('Alerts that it withheld last, at most 20.'),
});

export type SilenceDetails = z.infer<typeof silenceDetailsSchema>;

export const silencePreviewSchema = z.object({
  index: z.number().describe('Log index up to which this is true.'),
  matchers: z.array(matcherSchema).readonly().describe('The filter as it was read.'),
  problem: z
    .string()
    .nullable()
    .describe('Why a silence with these matchers would be refused; null when it would not.'),
  firing: z.number().describe('All firing alerts.'),
  matching: z.number().describe('Those that match.'),
  silenced: z.number().describe('Those of them that are silenced already.'),
  receivers: z
    .array(z.object({ name: z.string(), alerts: z.number() }))
    .readonly()
    .describe('Who would no longer be notified, of how many alerts.'),
  alerts: z
    .array(matchedAlertSchema)
    .readonly()
    .describe('Alerts that match, at most 100, the latest first.'),
});

export type SilencePreview = z.infer<typeof silencePreviewSchema>;

export const SILENCE_OPERATIONS: readonly Operation[] = [
  {
    method: 'GET',
    path: '/silences',
    scope: 'read',
    hasPast: true,
    summary: 'Silences with what they match now and what they have withheld so far.',
    answer: json(z.array(listedSilenceSchema)),
  },
  {
    method: 'GET',
    path: '/silences/preview',
    scope: 'read',
    hasPast: true,
    summary: 'Which firing alerts a silence with these matchers would withhold.',
    parameters: [
      required(inQuery('filter', 'A matcher, or several in braces; may be given more than once.')),
    ],
    answer: json(silencePreviewSchema),
  },
  {
    method: 'GET',
    path: '/silences/{id}',
    scope: 'read',
    hasPast: true,
    summary: 'One silence, with the alerts that it matches and the last ones that it withheld.',
    parameters: [inPath('id', 'The id of a silence.')],
    answer: json(silenceDetailsSchema),
  },
];
