/** The API schemas for acknowledgements, notes and reassignments of alerts, and for running escalations. */

import { z } from 'zod';
import { labels, optionalTime, stringList, time, trueOrAbsent } from './common-schemas.ts';
import { inPath, inQuery, json, type Operations } from './operation.ts';
import { selectionSchema } from './selection.ts';

/** The maximum number of alerts that one request may acknowledge. */
export const ACKS_PER_REQUEST = 100_000;

/** The maximum number of alerts that get a note in one request. */
export const NOTED_PER_REQUEST = 10_000;

/** The fields of a statement, for each answer and each timeline event that has one. */
export const STATEMENT = { author: z.string(), comment: z.string() };
export const NOTE_STATEMENT = { author: z.string(), text: z.string() };

export const ackSchema = z.object({
  fingerprint: z.string(),
  labels,
  ...STATEMENT,
  at: time,
  expiresAt: optionalTime.describe('Null if the acknowledgement lasts until the alert resolves.'),
  held: trueOrAbsent.describe(
    'Present if `ack_hold` has acknowledged the alert in the name of `author`. `expiresAt` is then the end of the hold.',
  ),
  suspended: trueOrAbsent.describe(
    'Present if the alert has resolved, and the acknowledgement applies again if the alert soon returns.',
  ),
});

export type AckAnswer = z.infer<typeof ackSchema>;

export const ackRequestSchema = selectionSchema.extend({
  author: z
    .string()
    .optional()
    .describe('Required, except from a signed-in user, who is always the author.'),
  comment: z.string().optional().describe('It becomes a note of each alert.'),
  duration: z
    .string()
    .optional()
    .describe(
      'How long the acknowledgement lasts, such as 2h. Default: the shortest `ack_timeout` among the policies of each alert.',
    ),
  take: z
    .boolean()
    .optional()
    .describe(
      'With `true`, the author also takes over the alerts that somebody else has acknowledged, and their holds.',
    ),
});

export type AckRequest = z.infer<typeof ackRequestSchema>;

export const unackRequestSchema = selectionSchema.extend({
  acknowledgedBy: z.string().describe('Only the acknowledgements of this author end.'),
});

export const escalateRequestSchema = selectionSchema.extend({
  filter: z
    .string()
    .optional()
    .describe(
      'Matchers such as {a="b"}. They select among the alerts that fire now or have just resolved.',
    ),
  author: ackRequestSchema.shape.author,
  comment: ackRequestSchema.shape.comment,
});

export const noteSchema = z.object({ at: time, ...NOTE_STATEMENT });

const TIME_HINT = 'write a time such as 2026-01-05T03:00:00Z';
const givenTime = z.iso.datetime({ offset: true, error: TIME_HINT });
const INCIDENT_ERROR = { error: `${TIME_HINT}, or the id of an incident` };
const incidentId = z
  .string()
  .regex(/^\d{8}-\d{4}-[\da-f]{16}$/, { ...INCIDENT_ERROR, abort: true });

export const noteRequestSchema = selectionSchema.extend({
  author: ackRequestSchema.shape.author,
  filter: z
    .string()
    .optional()
    .describe(
      'Matchers such as {a="b"}. If no such alert fires or has just resolved, they select the newest firing, and the firings that went on at the same time.',
    ),
  incident: z
    .union([givenTime, z.iso.datetime({ offset: true, precision: -1 }), incidentId], INCIDENT_ERROR)
    .optional()
    .describe(
      'The id of an incident, in place of `alerts` and `filter`. Or, together with one of them, a time at which the alert fired, such as `startedAt` of a firing. A start selects only the firings with that start. Default: the newest firing.',
    ),
  text: z.string().describe('At most 1,024 characters.'),
  withTitles: z
    .boolean()
    .optional()
    .describe('Adds `titles` to the response, if the client has the scope `read`.'),
});

export type NoteRequest = z.infer<typeof noteRequestSchema>;

const amendedFirings = z.array(z.object({ fingerprint: z.string(), startedAt: time }));

const titles = z
  .array(z.object({ fingerprint: z.string(), title: z.string(), isFiring: z.boolean() }))
  .optional()
  .describe('With `withTitles`: the title of each alert, and whether its firing still goes on.');

export type NoteTitles = z.infer<typeof titles>;

export const noteAnswerSchema = z.object({
  noted: stringList.describe('The fingerprints of the alerts that have the note.'),
  incidents: amendedFirings
    .optional()
    .describe('The past firings that have got the note, if there are any.'),
  titles,
});

export const withdrawalRequestSchema = noteRequestSchema.extend({
  text: z
    .string()
    .describe(
      'The whole text of the note. Without `incident`, the newest firing with such a note loses it.',
    ),
  at: givenTime
    .optional()
    .describe('When the note was written. It tells apart notes with the same text.'),
});

export const withdrawalAnswerSchema = z.object({
  incidents: amendedFirings.describe('The firings that have lost the note.'),
  titles,
});

export const reassignRequestSchema = selectionSchema.extend({
  author: ackRequestSchema.shape.author,
  to: z.string().describe('The name of a policy.'),
  comment: ackRequestSchema.shape.comment,
});

export type ReassignRequest = z.infer<typeof reassignRequestSchema>;

export const reassignAnswerSchema = z.object({
  reassigned: stringList.describe('The fingerprints of the alerts.'),
  to: z.string(),
  notifies: stringList.describe(
    'The people and receivers that are notified now, by the first step and by any step that follows without a wait.',
  ),
});

export type ReassignAnswer = z.infer<typeof reassignAnswerSchema>;

export const escalationSchema = z.lazy(() =>
  z.object({
    group: z.string().describe('The group key, as in a webhook.'),
    groupLabels: labels,
    escalation: z.string().describe('The name of the policy.'),
    urgency: z.literal('low').optional().describe('Present if the policy has low urgency.'),
    round: z.number(),
    step: z
      .number()
      .describe(
        'The last step that was taken, from 1. It is 0 if an edit has removed all the steps taken.',
      ),
    nextAt: time.describe('When the next step is due.'),
    notified: stringList.describe(
      'The people and receivers that a confirmed delivery has reached.',
    ),
    tried: stringList
      .optional()
      .describe(
        'The people and receivers whose notifications have failed or are not confirmed yet. Absent if there are none.',
      ),
    alerts: stringList
      .optional()
      .describe(
        'The fingerprints of the alerts that are being escalated. Present only if the query has `group` or `alerts`, or the body has `group` or `incident`.',
      ),
  }),
);

export type EscalationAnswer = z.infer<typeof escalationSchema>;

export const ACK_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/acks',
    scope: 'read',
    hasPast: true,
    summary: 'Lists the acknowledgements in force, newest first.',
    parameters: [
      inQuery(
        'suspended',
        'With `true`, also lists the suspended acknowledgements of alerts that have just resolved.',
      ),
    ],
    answer: json(z.array(ackSchema)),
  },
  create: {
    method: 'POST',
    path: '/acks',
    scope: 'silence',
    summary:
      'Acknowledges firing alerts, and returns their acknowledgements. An alert that somebody else has acknowledged by hand keeps that author, unless `take` is true.',
    body: json(ackRequestSchema),
    answer: json(z.array(ackSchema)),
  },
  delete: {
    method: 'DELETE',
    path: '/acks/{fingerprint}',
    scope: 'silence',
    summary: 'Ends the acknowledgement of an alert, also if it is suspended, and returns it.',
    parameters: [inPath('fingerprint', 'The fingerprint of the alert.')],
    answer: json(z.array(ackSchema)),
  },
  withdraw: {
    method: 'POST',
    path: '/acks/withdraw',
    scope: 'silence',
    summary: "Ends one author's acknowledgements of the selected alerts, and returns them.",
    body: json(unackRequestSchema),
    answer: json(z.array(ackSchema)),
  },
  listEscalations: {
    method: 'GET',
    path: '/escalations',
    scope: 'read',
    hasPast: true,
    summary: 'Lists the running escalations, ordered by the time of their next step.',
    parameters: [
      inQuery(
        'group',
        'Lists only the escalations with this group key, and includes their `alerts`.',
      ),
      inQuery('fingerprint', 'Lists only the escalations of the groups of this alert.'),
      inQuery('alerts', 'If `true`, includes the `alerts` of each escalation.'),
    ],
    answer: json(z.array(escalationSchema)),
  },
  escalate: {
    method: 'POST',
    path: '/escalations/next',
    scope: 'silence',
    summary:
      'Takes the next escalation step of firing alerts now, ends their acknowledgements, and returns their escalations. An alert that has just resolved takes the step if it fires again.',
    body: json(escalateRequestSchema),
    answer: json(z.array(escalationSchema)),
  },
  note: {
    method: 'POST',
    path: '/alerts/notes',
    scope: 'silence',
    summary: 'Adds a note to an incident, or to a firing of some alerts. A note pages nobody.',
    body: json(noteRequestSchema),
    answer: json(noteAnswerSchema),
  },
  withdrawNote: {
    method: 'POST',
    path: '/alerts/notes/withdraw',
    scope: 'silence',
    summary:
      'Withdraws a note, so that pages and views leave it out. Only its author or a client with the scope `admin` can do that.',
    body: json(withdrawalRequestSchema),
    answer: json(withdrawalAnswerSchema),
  },
  reassign: {
    method: 'POST',
    path: '/alerts/reassign',
    scope: 'silence',
    summary:
      'Gives firing alerts to another policy, and takes its first step now. The status is 409 if an alert is silenced, if it is inhibited by an alert that is not selected, or if the policy can wake nobody or has a lower urgency.',
    body: json(reassignRequestSchema),
    answer: json(reassignAnswerSchema),
  },
} as const satisfies Operations;
