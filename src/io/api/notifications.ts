/**
 * Answers about notifications, their recipients and their reasons: `GET notifications` and `GET
 * explain`.
 */

import { z } from 'zod';
import { checkStatusSchema } from './definitions.ts';
import { evaluationSchema, limitsSchema } from './evaluations.ts';
import { inPath, inQuery, json, limitParameter, required, type Operation } from './operation.ts';
import { labels, optionalTime } from './words.ts';

const fingerprints = z.array(z.string()).readonly();

export const NOTIFICATION_STATUSES = [
  'owed',
  'trying',
  'delivered',
  'rejected',
  'replaced',
  'unconfirmed',
] as const;

export const notificationSchema = z.object({
  id: z.string(),
  status: z
    .enum(NOTIFICATION_STATUSES)
    .describe(
      '`unconfirmed`: a service has accepted it, and has not reported that it reached somebody.',
    ),
  reason: z.string(),
  receiver: z.string(),
  integration: z.string(),
  group: z.string(),
  groupLabels: labels,
  firing: fingerprints,
  resolved: fingerprints,
  index: z.number().describe('Log index of the decision.'),
  decidedAt: optionalTime,
  tries: z.number(),
  uncertain: z
    .boolean()
    .describe('True when an attempt ended unknown: it may have arrived more than once.'),
  node: z.string().describe('The node of the last attempt.'),
  lastResult: z.string(),
  lastAt: optionalTime,
  nextTryAt: optionalTime,
  attempts: z
    .array(
      z.object({
        startedAt: optionalTime,
        tookMs: z.number().describe('What its sender measured; 0 where the outcome is not known.'),
        node: z.string(),
        result: z.string(),
      }),
    )
    .readonly()
    .describe(
      'The last attempts that ended, at most 10, the oldest first. Empty before reducer version 5.',
    ),
  onCall: z
    .object({
      escalation: z.string().optional(),
      round: z.number().optional(),
      step: z.number().optional(),
      schedule: z.string().optional(),
      person: z.string().optional(),
      fallbackFor: z.string().optional(),
      digest: z.object({ groups: z.number(), firing: z.number(), resolved: z.number() }).optional(),
    })
    .optional()
    .describe('Its step, fallback or digest, as in the key `tocsin` of a webhook.'),
});

export type NotificationAnswer = z.infer<typeof notificationSchema>;

export const messageSchema = z.object({
  messages: z
    .array(
      z.object({
        to: z.string().describe('The host, or the addresses.'),
        text: z.string().describe('The body without secrets, cut where it is long.'),
        readable: z
          .object({ title: z.string(), text: z.string() })
          .describe(
            'What its reader sees; for a body of data, its alerts in words. Either may be empty.',
          ),
      }),
    )
    .readonly(),
  isExact: z
    .boolean()
    .describe('False when it is made of the alerts as they are now, not as they were notified.'),
  missing: z.number().describe('Alerts of the notification that are forgotten.'),
  problem: z.string().nullable().describe('Why there is no message; null when there is one.'),
});

export type MessageAnswer = z.infer<typeof messageSchema>;

export const integrationSchema = z.object({
  integration: z.string().describe('Its key, such as team/webhook[0].'),
  receiver: z.string(),
  type: z.string(),
  delivered: z.number().describe('Notifications of the last 24 hours that arrived.'),
  rejected: z.number().describe('Notifications of the last 24 hours that the receiver refused.'),
  unconfirmed: z
    .number()
    .optional()
    .describe(
      'Notifications of the last 24 hours that a service has accepted and not confirmed; absent without any.',
    ),
  uncertain: z.number().describe('Those that may have arrived more than once.'),
  owed: z.number().describe('Notifications that are decided and not delivered.'),
  medianMs: z.number().nullable().describe('Median duration of delivered attempts.'),
  slowestMs: z.number().nullable(),
  failures: z.number().describe('Attempts that failed since the last one that succeeded.'),
  failingSince: optionalTime,
  lastResult: z.string().describe('The outcome of the last failed attempt.'),
  nextTryAt: optionalTime,
});

export type IntegrationAnswer = z.infer<typeof integrationSchema>;

const originKind = z
  .enum(['check', 'expression', 'heartbeat', 'rule', 'sender'])
  .describe('What raises it; `check` is a plain check.');

const evaluation = evaluationSchema
  .optional()
  .describe('Of an expression check: the present values of its instance.');

const groupSchema = z.object({
  group: z.string(),
  receiver: z.string(),
  route: z.number(),
  routeMatchers: z.string().describe('Those of the routes from the root to this one.'),
  labels,
  integrations: z.array(z.string()).readonly().describe('Keys of those of its receiver.'),
  mutedBy: z.array(z.string()).readonly().describe('Time intervals that mute its route now.'),
  since: optionalTime.describe('When the group was created; a reload may create it anew.'),
  nextFlush: optionalTime,
  last: z
    .object({
      index: z.number(),
      at: optionalTime,
      mutedBy: z.array(z.string()).readonly().describe('Causes that withheld this alert.'),
      verdicts: z
        .array(z.object({ integration: z.string(), notify: z.boolean(), reason: z.string() }))
        .readonly(),
    })
    .nullable()
    .describe('The last decision about the group.'),
  told: z
    .array(
      z.object({
        integration: z.string(),
        at: optionalTime,
        repeatsAt: optionalTime.describe('From when it is repeated although nothing is new.'),
        notification: z.string().nullable(),
        asFiring: z.boolean(),
        asResolved: z.boolean(),
        delivery: z
          .enum(['unconfirmed', 'undelivered'])
          .optional()
          .describe(
            'Present if a service has only accepted the notification, and the alert is not known to have reached anybody.',
          ),
      }),
    )
    .readonly()
    .describe('What each integration was last notified of.'),
  owed: z.array(z.object({ integration: z.string(), notification: z.string() })).readonly(),
  blocker: z
    .object({
      kind: z
        .string()
        .describe(
          '`notified`, or what keeps the alert from the receiver: `muted`, `no integrations`, `withheld`, `group wait`, `queued`, `unconfirmed`, `failed` or `refused`. Later releases may add kinds.',
        ),
      stage: z.string().describe('As `tocsin explain --why-not` has it.'),
      text: z.string(),
      notified: z
        .array(z.string())
        .readonly()
        .describe('Keys of the integrations of the receiver that have got the alert.'),
    })
    .optional()
    .describe(
      'Why the receiver has not been notified of the alert; absent once the alert is resolved.',
    ),
  further: z
    .array(z.string())
    .readonly()
    .optional()
    .describe(
      'Keys of the integrations of other people and receivers that steps or fallbacks have reached.',
    ),
  policy: z.string().optional().describe('The `escalation` of its route.'),
  escalation: z
    .object({
      name: z.string(),
      round: z.number(),
      step: z.number().describe('The last one taken.'),
      nextAt: optionalTime,
      notified: z
        .array(z.string())
        .readonly()
        .optional()
        .describe('The people and receivers that a confirmed delivery has reached.'),
      tried: z
        .array(z.string())
        .readonly()
        .optional()
        .describe(
          'The people and receivers whose notifications have failed or are not confirmed yet.',
        ),
      reached: z
        .array(
          z.object({
            integration: z.string(),
            receiver: z.string().describe('The person or receiver.'),
            round: z.number(),
            step: z.number(),
            schedule: z.string().nullable().describe('Through which the step named the person.'),
            status: z
              .enum(['waiting', 'notified', 'refused', 'tried'])
              .describe('`notified` needs a confirmed delivery; until then it is `tried`.'),
            dueAt: optionalTime.describe('When its `after` has passed.'),
            isOffCall: z
              .boolean()
              .optional()
              .describe(
                'True if the person is no longer on call or in the policy, and gets only resolutions.',
              ),
          }),
        )
        .readonly(),
    })
    .optional()
    .describe('Absent while none runs.'),
  pausedEscalation: z
    .object({
      name: z.string(),
      round: z.number(),
      step: z.number().describe('The last one taken.'),
      cause: z.enum(['resolved', 'inhibited']),
      since: optionalTime,
      until: optionalTime.describe('It ends unless an alert is open again by then.'),
    })
    .optional()
    .describe('In place of `escalation` while that is paused.'),
});

export type ExplainedGroup = z.infer<typeof groupSchema>;

export const explainedAlertSchema = z.object({
  fingerprint: z.string(),
  labels,
  annotations: labels,
  state: z.enum(['firing', 'resolved']),
  replacedBy: fingerprints
    .optional()
    .describe(
      'Present while its problem goes on in these alerts, by which an edit has replaced it.',
    ),
  startsAt: optionalTime,
  endsAt: optionalTime,
  updatedAt: optionalTime,
  clockOffsetMs: z
    .number()
    .describe('How far the clock by which it starts and ends was ahead of log time.'),
  stale: z.string().optional().describe('Why nothing confirms this alert of a rule any more.'),
  held: z
    .string()
    .optional()
    .describe('Why a forwarded alert fires although it was not refreshed.'),
  origin: z
    .object({
      check: z.string(),
      kind: originKind.optional(),
      series: z.string().describe('Empty if it is not about one series.'),
      value: z.number(),
      text: z
        .string()
        .optional()
        .describe('Its present condition in words; absent for a plain check.'),
      evaluation,
      limits: limitsSchema
        .nullable()
        .describe('Taken from the check as currently configured; null if it was removed.'),
    })
    .nullable()
    .describe('Its check and its newest reading in breach; null when it was pushed.'),
  silencedBy: z.array(z.string()).readonly(),
  inhibitedBy: fingerprints,
  inhibitors: z
    .array(z.object({ fingerprint: z.string(), labels }))
    .readonly()
    .describe('The alerts of `inhibitedBy`.'),
  mutedBy: z.array(z.string()).readonly(),
  ack: z
    .object({ author: z.string(), comment: z.string(), at: optionalTime, expiresAt: optionalTime })
    .optional()
    .describe('Absent unless it is acknowledged.'),
  groups: z.array(groupSchema).readonly(),
  notifications: z.array(notificationSchema).readonly(),
});

export type ExplainedAlert = z.infer<typeof explainedAlertSchema>;

export const pendingSchema = z.object({
  fingerprint: z.string().describe('The fingerprint of the alert that it becomes.'),
  text: z.string().describe('Its state in words: `pending, fires at …`.'),
  check: z.string(),
  kind: originKind.optional(),
  series: z.string().describe('Empty if it is not about one series.'),
  labels,
  evaluation,
  limits: limitsSchema.nullable().optional().describe('Of a plain check, in an explanation.'),
  state: z.enum(['pending', 'deferred']),
  value: z.number(),
  since: optionalTime,
  firesAt: optionalTime,
  limit: z
    .enum(['max_alerts', 'memory'])
    .optional()
    .describe('For a deferred breach: the limit that defers its alert.'),
});

export type PendingAlert = z.infer<typeof pendingSchema>;

export const explanationSchema = z.object({
  index: z.number().describe('Log index up to which this is true.'),
  term: z.number(),
  now: optionalTime,
  alerts: z.array(explainedAlertSchema).readonly(),
  pending: z
    .array(pendingSchema)
    .readonly()
    .describe(
      'Breaches whose `for` has not elapsed, or whose alerts are deferred: nobody is notified of them yet.',
    ),
  checks: z
    .array(
      z.object({
        name: z.string(),
        status: checkStatusSchema,
        text: z.string().describe('What it watches, or that it matches nothing.'),
        instances: z
          .array(evaluationSchema)
          .readonly()
          .describe('The first 10 that match and have no pending or firing alert.'),
      }),
    )
    .readonly()
    .optional()
    .describe('The checks that a matcher `alertname="…"` names, at most 10.'),
  hint: z
    .string()
    .optional()
    .describe('If nothing was found: what has that name, or that nothing has.'),
  truncated: z.boolean().describe('True when more matched than are shown.'),
  memory: z
    .object({
      alertsSince: optionalTime,
      notificationsSince: optionalTime,
      notKnown: z.string(),
      ask: z.string().describe('The command that reads the rest from the log.'),
    })
    .describe('What may have happened and is not in this answer.'),
});

export type ExplanationAnswer = z.infer<typeof explanationSchema>;

export const NOTIFICATION_OPERATIONS: readonly Operation[] = [
  {
    method: 'GET',
    path: '/notifications',
    scope: 'read',
    hasPast: true,
    summary: 'Notifications and their outcomes, newest decision first.',
    parameters: [
      inQuery(
        'status',
        `Only those with one of these statuses: ${NOTIFICATION_STATUSES.join(', ')}.`,
      ),
      inQuery(
        'integration',
        'Only those for the integration with this key, such as team/webhook[0].',
      ),
      limitParameter('Maximum number of events (default: 100).'),
    ],
    answer: json(z.array(notificationSchema)),
  },
  {
    method: 'GET',
    path: '/notifications/{id}/message',
    scope: 'read',
    hasPast: true,
    summary: 'The message that the receiver of a notification gets.',
    parameters: [inPath('id', 'The id of a notification, such as 1234.0.')],
    answer: json(messageSchema),
  },
  {
    method: 'GET',
    path: '/integrations',
    scope: 'read',
    hasPast: true,
    summary: 'Delivery statistics of each integration for the last 24 hours; failing ones first.',
    answer: json(z.array(integrationSchema)),
  },
  {
    method: 'GET',
    path: '/explain',
    scope: 'read',
    hasPast: true,
    summary: 'Why somebody was or was not notified of an alert.',
    parameters: [required(inQuery('alert', 'A fingerprint, or matchers on labels.'))],
    answer: json(explanationSchema),
  },
];
