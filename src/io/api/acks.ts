/** Acknowledgements of alerts, and the escalations that run. */

import { z } from 'zod';
import { inPath, inQuery, json, type Operation } from './operation.ts';
import { labels, optionalTime, time } from './words.ts';

/** Alerts that one request may acknowledge. */
export const ACKS_PER_REQUEST = 100_000;

export const ackSchema = z.object({
  fingerprint: z.string(),
  labels,
  author: z.string(),
  comment: z.string(),
  at: time,
  expiresAt: optionalTime.describe('Null if it lasts until the alert resolves.'),
});

export type AckAnswer = z.infer<typeof ackSchema>;

export const ackRequestSchema = z.object({
  alerts: z.array(z.string()).readonly().optional().describe('Fingerprints. Give this or filter.'),
  filter: z.string().optional().describe('Matchers, such as {a="b"}: the alerts that fire now.'),
  author: z.string(),
  comment: z.string().optional(),
  duration: z.string().optional().describe('Such as 2h; by default ack_timeout.'),
});

export type AckRequest = z.infer<typeof ackRequestSchema>;

export const escalationSchema = z.object({
  group: z.string().describe('The group key, as in a webhook.'),
  groupLabels: labels,
  escalation: z.string().describe('The name of the policy.'),
  round: z.number(),
  step: z.number().describe('The last step that was taken, from 1.'),
  nextAt: time.describe('When the next step is due.'),
  notified: z
    .array(z.string())
    .readonly()
    .describe('The people and receivers that a confirmed delivery has reached.'),
  tried: z
    .array(z.string())
    .readonly()
    .optional()
    .describe(
      'The people and receivers whose notifications have failed or are not confirmed yet; absent without any.',
    ),
  alerts: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('Fingerprints of its open alerts; only with `group`.'),
});

export type EscalationAnswer = z.infer<typeof escalationSchema>;

export const ACK_OPERATIONS: readonly Operation[] = [
  {
    method: 'GET',
    path: '/acks',
    scope: 'read',
    hasPast: true,
    summary: 'The acknowledgements in force, the latest first.',
    answer: json(z.array(ackSchema)),
  },
  {
    method: 'POST',
    path: '/acks',
    scope: 'silence',
    summary:
      'Acknowledges firing alerts, and returns what is then in force for them: the first author keeps an alert.',
    body: json(ackRequestSchema),
    answer: json(z.array(ackSchema)),
  },
  {
    method: 'DELETE',
    path: '/acks/{fingerprint}',
    scope: 'silence',
    summary: 'Ends the acknowledgement of an alert, and returns it.',
    parameters: [inPath('fingerprint', 'The fingerprint of the alert.')],
    answer: json(z.array(ackSchema)),
  },
  {
    method: 'GET',
    path: '/escalations',
    scope: 'read',
    hasPast: true,
    summary: 'The escalations that run, by the time of their next step.',
    parameters: [inQuery('group', 'Only those with this group key, each with its `alerts`.')],
    answer: json(z.array(escalationSchema)),
  },
];
