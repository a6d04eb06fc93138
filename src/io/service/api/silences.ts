/**
 * The API schemas for silences: which alerts they match, which notifications they have muted, and what a new silence
 * would mute.
 */

import { z } from 'zod';
import { matcherSchema, silenceSchema } from './alertmanager.ts';
import { labels, optionalTime, stringList, time } from './common-schemas.ts';
import { inPath, inQuery, json, required, type Operations } from './operation.ts';

const withheldSchema = z.object({
  alerts: z.number().describe('The number of alerts that the silence has muted so far.'),
  decisions: z.number().describe('The number of decisions in which the silence muted an alert.'),
  notifications: z
    .number()
    .nullable()
    .describe(
      'The number of notifications that were not sent: one per channel when an alert is new, and one per repeat. Null if counting began late.',
    ),
  firstAt: optionalTime,
  lastAt: optionalTime,
});

export const listedSilenceSchema = silenceSchema.extend({
  matching: z
    .number()
    .nullable()
    .describe('The number of firing alerts that the silence matches now. Null if it has expired.'),
  withheld: withheldSchema
    .nullable()
    .describe(
      'What the silence has muted. Null only with `at`, for a time before reducer version 5, which introduced the counts.',
    ),
});

export type ListedSilence = z.infer<typeof listedSilenceSchema>;

const matchedAlertSchema = z.object({
  fingerprint: z.string(),
  labels,
  startsAt: time,
  receivers: stringList,
  silencedBy: stringList.describe('The silences that already mute this alert.'),
});

export type MatchedAlert = z.infer<typeof matchedAlertSchema>;

export const silenceDetailsSchema = listedSilenceSchema.extend({
  alerts: z
    .array(matchedAlertSchema)
    .readonly()
    .describe('The firing alerts that the silence matches now, newest first, at most 100.'),
  latest: z
    .array(
      z.object({
        fingerprint: z.string(),
        labels: z.string().describe('The labels of the alert as one string, possibly truncated.'),
        firstAt: time,
        lastAt: time,
      }),
    )
    .readonly()
    .describe('The alerts that the silence muted most recently, at most 20.'),
});

export type SilenceDetails = z.infer<typeof silenceDetailsSchema>;

export const silencePreviewSchema = z.lazy(() =>
  z.object({
    index: z.number().describe('The log index of the state that this answer describes.'),
    matchers: z
      .array(matcherSchema)
      .readonly()
      .describe('The matchers that were parsed from `filter`.'),
    problem: z
      .string()
      .nullable()
      .describe('Why a silence with these matchers would be refused; null when it would not.'),
    firing: z.number().describe('The number of all firing alerts.'),
    matching: z.number().describe('The number of firing alerts that match.'),
    silenced: z.number().describe('The number of matching alerts that are already silenced.'),
    receivers: z
      .array(z.object({ name: z.string(), alerts: z.number() }))
      .readonly()
      .describe(
        'The receivers that would no longer be notified, each with its number of matching alerts.',
      ),
    teams: z
      .array(z.object({ name: z.string(), alerts: z.number() }))
      .readonly()
      .optional()
      .describe(
        'The teams of the matching alerts, each with its number of alerts. Absent if there are none.',
      ),
    alerts: z
      .array(matchedAlertSchema)
      .readonly()
      .describe('Alerts that match, at most 100, the latest first.'),
  }),
);

export type SilencePreview = z.infer<typeof silencePreviewSchema>;

export const SILENCE_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/silences',
    scope: 'read',
    hasPast: true,
    summary: 'Silences with what they match now and what they have muted so far.',
    answer: json(z.array(listedSilenceSchema)),
  },
  preview: {
    method: 'GET',
    path: '/silences/preview',
    scope: 'read',
    hasPast: true,
    summary: 'Which firing alerts a silence with these matchers would mute.',
    parameters: [
      required(inQuery('filter', 'A matcher, or several in braces; may be given more than once.')),
    ],
    answer: json(silencePreviewSchema),
  },
  get: {
    method: 'GET',
    path: '/silences/{id}',
    scope: 'read',
    hasPast: true,
    summary:
      'One silence, with the alerts that it matches and the alerts that it muted most recently.',
    parameters: [inPath('id', 'The id of a silence.')],
    answer: json(silenceDetailsSchema),
  },
} as const satisfies Operations;
