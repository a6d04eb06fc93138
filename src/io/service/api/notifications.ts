/** The API schemas for notifications, for the delivery statistics of integrations, and for `GET explain`. */

import { z } from 'zod';
import { STATEMENT } from './acks.ts';
import { labels, optionalTime, stringList, trueOrAbsent } from './common-schemas.ts';
import { checkStatusSchema } from './definitions.ts';
import { evaluationSchema, limitsSchema } from './evaluations.ts';
import { inPath, inQuery, json, limitParameter, required, type Operations } from './operation.ts';

export const NOTIFICATION_STATUSES = [
  'owed',
  'trying',
  'delivered',
  'rejected',
  'replaced',
  'unconfirmed',
] as const;

export const notificationSchema = z.lazy(() =>
  z.object({
    id: z.string(),
    status: z
      .enum(NOTIFICATION_STATUSES)
      .describe(
        '`unconfirmed` means that a service has accepted the notification, but has not reported that it reached anybody.',
      ),
    reason: z.string(),
    receiver: z.string(),
    integration: z.string(),
    group: z.string(),
    groupLabels: labels,
    firing: stringList,
    resolved: stringList,
    endings: z
      .object({ resolved: z.number(), closed: z.number(), expired: z.number(), ended: z.number() })
      .partial()
      .optional()
      .describe(
        'Counts the alerts in `resolved` by how they have ended. `ended` also counts the alerts whose ending the node no longer knows. Absent if all are known to have recovered.',
      ),
    index: z.number().describe('Log index of the decision.'),
    decidedAt: optionalTime,
    tries: z.number(),
    uncertain: z
      .boolean()
      .describe(
        'True if an attempt had an unknown outcome, so the notification may have arrived more than once.',
      ),
    node: z.string().describe('The node that made the last attempt.'),
    lastResult: z.string(),
    lastAt: optionalTime,
    nextTryAt: optionalTime,
    attempts: z
      .array(
        z.object({
          startedAt: optionalTime,
          tookMs: z
            .number()
            .describe('The duration of the attempt, or 0 if its outcome is unknown.'),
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
        heldUntil: z.string().optional(),
        urgency: z.literal('low').optional(),
        digest: z
          .object({ groups: z.number(), firing: z.number(), resolved: z.number() })
          .optional(),
      })
      .optional()
      .describe(
        'The escalation step, fallback or digest of the notification, as in the key `tocsin` of a webhook.',
      ),
    waitsUntil: optionalTime
      .optional()
      .describe(
        'Present if the notification was beyond its allowance: until when it waits for a bundle at most.',
      ),
    bundle: z
      .string()
      .optional()
      .describe('The id of the bundle that carried the notification in its last attempt.'),
    carries: z
      .number()
      .optional()
      .describe('For a bundle, the number of notifications that it carries.'),
    unnamed: stringList
      .optional()
      .describe(
        'For a bundle, the alerts that it only counts. `firing` has the alerts that it names.',
      ),
  }),
);

export type NotificationAnswer = z.infer<typeof notificationSchema>;

export const messageSchema = z.lazy(() =>
  z.object({
    messages: z
      .array(
        z.object({
          to: z.string().describe('The host that gets the request, or the recipients of a mail.'),
          text: z.string().describe('The body, without secrets. A long body is truncated.'),
          readable: z
            .object({ title: z.string(), text: z.string() })
            .describe(
              'The title and text that a person sees; either may be empty. If the body is only data, they describe its alerts.',
            ),
        }),
      )
      .readonly(),
    isExact: z
      .boolean()
      .describe(
        'False if the message was built from the alerts as they are now, and not as they were notified.',
      ),
    missing: z
      .number()
      .describe('The number of alerts of the notification that the state no longer holds.'),
    problem: z
      .string()
      .nullable()
      .describe('Why no message could be rendered, or null if one was.'),
  }),
);

export type MessageAnswer = z.infer<typeof messageSchema>;

export const integrationSchema = z.lazy(() =>
  z.object({
    integration: z.string().describe('The key of the channel, such as team/webhook[0].'),
    receiver: z.string(),
    type: z.string(),
    delivered: z
      .number()
      .describe('The number of notifications that were delivered in the last 24 hours.'),
    rejected: z
      .number()
      .describe('The number of notifications that the receiver rejected in the last 24 hours.'),
    unconfirmed: z
      .number()
      .optional()
      .describe(
        'The number of notifications of the last 24 hours that a service has accepted but not confirmed. Absent if there are none.',
      ),
    uncertain: z
      .number()
      .describe('The number of notifications that may have arrived more than once.'),
    owed: z.number().describe('The number of notifications that are waiting to be delivered.'),
    medianMs: z.number().nullable().describe('Median duration of delivered attempts.'),
    slowestMs: z.number().nullable(),
    failures: z
      .number()
      .describe('The number of attempts that have failed since the last successful attempt.'),
    failingSince: optionalTime,
    lastResult: z.string().describe('The outcome of the last failed attempt.'),
    nextTryAt: optionalTime,
  }),
);

export type IntegrationAnswer = z.infer<typeof integrationSchema>;

const originKind = z
  .enum(['check', 'expression', 'heartbeat', 'rule', 'sender', 'schedule', 'intake', 'trouble'])
  .describe('The kind of source that raises the alert. `check` means a plain check.');

const evaluation = evaluationSchema
  .optional()
  .describe('For an expression check, the current values of the instance.');

const groupSchema = z.lazy(() =>
  z.object({
    group: z.string(),
    receiver: z.string(),
    route: z.number(),
    routeMatchers: z.string().describe('The matchers of all routes from the root to this route.'),
    labels,
    integrations: stringList.describe('The keys of the channels of the receiver.'),
    mutedBy: stringList.describe('The time intervals that currently mute the route.'),
    since: optionalTime.describe('When the group was created; a reload may create it anew.'),
    nextFlush: optionalTime,
    last: z
      .object({
        index: z.number(),
        at: optionalTime,
        mutedBy: stringList.describe('Causes that muted this alert.'),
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
          repeatsAt: optionalTime.describe(
            'The time from which the notification is repeated even if nothing has changed.',
          ),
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
      .describe('What each channel was last notified of.'),
    owed: z.array(z.object({ integration: z.string(), notification: z.string() })).readonly(),
    blocker: z
      .object({
        kind: z
          .string()
          .describe(
            '`notified`, or what keeps the alert from the receiver: `muted`, `no integrations`, `withheld`, `group wait`, `queued`, `unconfirmed`, `failed` or `refused`. Later releases may add kinds.',
          ),
        stage: z.string().describe('The stage, as `tocsin explain --why-not` names it.'),
        text: z.string(),
        shortText: z.string().describe('The text without ids, as the web interface shows it.'),
        notified: stringList.describe(
          'The keys of the channels of the receiver that have been notified of the alert.',
        ),
      })
      .optional()
      .describe(
        'Why the receiver has not been notified of the alert; absent once the alert is resolved.',
      ),
    further: stringList
      .optional()
      .describe(
        'Keys of the channels of other people and receivers that steps or fallbacks have reached.',
      ),
    policy: z.string().optional().describe('The policy of the route.'),
    escalation: z
      .object({
        name: z.string(),
        round: z.number(),
        step: z.number().describe('The last step that was taken.'),
        nextAt: optionalTime,
        notified: stringList
          .optional()
          .describe('The people and receivers that a confirmed delivery has reached.'),
        tried: stringList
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
              schedule: z
                .string()
                .nullable()
                .describe('The schedule through which the step named the person, or null.'),
              status: z
                .enum(['waiting', 'notified', 'refused', 'tried'])
                .describe(
                  '`notified` requires a confirmed delivery. Until then the status is `tried`.',
                ),
              dueAt: optionalTime.describe('When the `after` delay of the channel ends.'),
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
      .describe('The running escalation of the group. Absent if there is none.'),
    pausedEscalation: z
      .object({
        name: z.string(),
        round: z.number(),
        step: z.number().describe('The last step that was taken.'),
        cause: z.enum(['resolved', 'inhibited']),
        since: optionalTime,
        until: optionalTime.describe(
          'The escalation ends at this time, unless an alert needs escalating again before then.',
        ),
      })
      .optional()
      .describe('Replaces `escalation` while the escalation is paused.'),
  }),
);

export type ExplainedGroup = z.infer<typeof groupSchema>;

export const explainedAlertSchema = z.lazy(() =>
  z.object({
    fingerprint: z.string(),
    labels,
    annotations: labels,
    state: z.enum(['firing', 'resolved']),
    replacedBy: stringList
      .optional()
      .describe(
        'The alerts with which an edit or a rise of the severity has replaced this alert. Present while its problem continues in them.',
      ),
    hasRisen: trueOrAbsent.describe(
      'Present if the sender of an intake has replaced the alert by raising its severity.',
    ),
    startsAt: optionalTime,
    endsAt: optionalTime,
    updatedAt: optionalTime,
    clockOffsetMs: z
      .number()
      .describe('How far the clock of `startsAt` and `endsAt` was ahead of log time.'),
    page: z
      .object({ to: z.string(), author: z.string() })
      .optional()
      .describe('Present if the alert is an open page by hand: the paged name, and who paged.'),
    stale: z
      .string()
      .optional()
      .describe('For the alert of a Prometheus rule: why no recent evaluation confirms it.'),
    noDataSince: optionalTime
      .optional()
      .describe('Present if the series of the alert have had no reading for `stale_after`.'),
    held: z
      .string()
      .optional()
      .describe('Why a forwarded alert fires although it was not refreshed.'),
    origin: z
      .object({
        check: z.string(),
        kind: originKind.optional(),
        series: z.string().describe('Empty if the alert is not about a single series.'),
        value: z.number(),
        text: z
          .string()
          .optional()
          .describe('The current condition in words. Absent for a plain check.'),
        evaluation,
        limits: limitsSchema
          .nullable()
          .describe('Taken from the check as currently configured; null if it was removed.'),
      })
      .nullable()
      .describe(
        'The check that raised the alert, and its newest reading in breach. Null for a pushed alert.',
      ),
    silencedBy: stringList,
    inhibitedBy: stringList,
    inhibitors: z
      .array(z.object({ fingerprint: z.string(), labels }))
      .readonly()
      .describe('The alerts of `inhibitedBy`.'),
    mutedBy: stringList,
    ack: z
      .object({
        ...STATEMENT,
        at: optionalTime,
        expiresAt: optionalTime,
        held: trueOrAbsent,
      })
      .optional()
      .describe('The acknowledgement of the alert. Absent if there is none.'),
    groups: z.array(groupSchema).readonly(),
    notifications: z.array(notificationSchema).readonly(),
  }),
);

export type ExplainedAlert = z.infer<typeof explainedAlertSchema>;

export const pendingSchema = z.lazy(() =>
  z.object({
    fingerprint: z.string().describe('The fingerprint that the alert will have when it fires.'),
    text: z.string().describe('The state in words, such as `pending, fires at …`.'),
    check: z.string(),
    kind: originKind.optional(),
    series: z.string().describe('Empty if the alert is not about a single series.'),
    labels,
    evaluation,
    limits: limitsSchema
      .nullable()
      .optional()
      .describe('The thresholds of a plain check. Present only in an explanation.'),
    state: z.enum(['pending', 'deferred']),
    value: z.number(),
    since: optionalTime,
    firesAt: optionalTime,
    limit: z
      .enum(['max_alerts', 'memory'])
      .optional()
      .describe('For a deferred breach: the limit that defers its alert.'),
  }),
);

export type PendingAlert = z.infer<typeof pendingSchema>;

export const explanationSchema = z.object({
  index: z.number().describe('The log index of the state that this answer describes.'),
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
        text: z.string().describe('What the check watches, or that it matches nothing.'),
        instances: z
          .array(evaluationSchema)
          .readonly()
          .describe('The first 10 matching instances that have no pending or firing alert.'),
      }),
    )
    .readonly()
    .optional()
    .describe('The checks that a matcher `alertname="…"` names, at most 10.'),
  hint: z
    .string()
    .optional()
    .describe('Present if no alert was found. It says what else has that name, if anything.'),
  truncated: z.boolean().describe('True if more alerts matched than are shown.'),
  memory: z
    .object({
      alertsSince: optionalTime,
      notificationsSince: optionalTime,
      notKnown: z.string(),
      ask: z.string().describe('The command that reads the earlier history from the log.'),
    })
    .describe('How far back the state reaches. Anything earlier is missing from this answer.'),
});

export type ExplanationAnswer = z.infer<typeof explanationSchema>;

export const NOTIFICATION_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/notifications',
    scope: 'read',
    hasPast: true,
    summary: 'Notifications and their outcomes, newest decision first.',
    parameters: [
      inQuery(
        'status',
        `Lists only the notifications with one of these statuses: ${NOTIFICATION_STATUSES.join(', ')}.`,
      ),
      inQuery(
        'integration',
        'Lists only the notifications to the channel with this key, such as team/webhook[0].',
      ),
      inQuery('receiver', 'Lists only the notifications to the receiver or person with this name.'),
      limitParameter('Maximum number of notifications (default: 100).'),
    ],
    answer: json(z.array(notificationSchema)),
  },
  message: {
    method: 'GET',
    path: '/notifications/{id}/message',
    scope: 'read',
    hasPast: true,
    summary: 'The message that the receiver of a notification gets.',
    parameters: [inPath('id', 'The id of a notification, such as 1234.0.')],
    answer: json(messageSchema),
  },
  integrations: {
    method: 'GET',
    path: '/integrations',
    scope: 'read',
    hasPast: true,
    summary: 'Delivery statistics of each channel for the last 24 hours; failing ones first.',
    answer: json(z.array(integrationSchema)),
  },
  explain: {
    method: 'GET',
    path: '/explain',
    scope: 'read',
    hasPast: true,
    summary: 'Why somebody was or was not notified of an alert.',
    parameters: [required(inQuery('alert', 'A fingerprint, or matchers on labels.'))],
    answer: json(explanationSchema),
  },
} as const satisfies Operations;
