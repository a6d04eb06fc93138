/** The API schema for what API v2 cannot say about a firing alert: its value, its failing deliveries, its escalation. */

import { z } from 'zod';
import { noteSchema } from './acks.ts';
import { ALERTS_ASKED_MAX } from './alertmanager.ts';
import { stringList, time, trueOrAbsent } from './common-schemas.ts';
import { inQuery, json, type Operations } from './operation.ts';

export const failingIntegrationSchema = z.object({
  integration: z.string().describe('The key of the channel, such as team/webhook[0].'),
  receiver: z.string().describe('The receiver or person.'),
  failingSince: time,
  reason: z.string().describe('The status code of the last attempt, or a few words.'),
  isIdle: z
    .boolean()
    .optional()
    .describe('True if no notification waits for the channel, so that it may work again by now.'),
});

export type FailingIntegration = z.infer<typeof failingIntegrationSchema>;

export const alertDetailsSchema = z.lazy(() =>
  z.object({
    fingerprint: z.string(),
    value: z
      .number()
      .nullable()
      .describe(
        'The newest value of a check or a Prometheus rule. Null for a pushed alert, and if no value is compared or known.',
      ),
    breach: z
      .string()
      .nullable()
      .describe('The value and the threshold in a sentence. Null unless a check raises the alert.'),
    noDataSince: time
      .optional()
      .describe(
        'Since when the series of the alert have had no reading. Present once that has lasted for `stale_after` of its check.',
      ),
    keepsReturning: trueOrAbsent.describe(
      'Present if the alert has resolved and fired again at least twice since it was acknowledged.',
    ),
    isStale: trueOrAbsent.describe(
      'Present if the Prometheus rule of the alert has had no result for four intervals, or if only its unanswered page keeps the alert from expiring.',
    ),
    job: z
      .string()
      .optional()
      .describe(
        'What is wrong with the job, in a few words. Absent unless a heartbeat raises the alert.',
      ),
    intake: z
      .string()
      .optional()
      .describe('The name of the intake through which the alert came. Absent for any other alert.'),
    canClose: trueOrAbsent.describe(
      'Present if a person can close the alert: it came through an intake, or is a page by hand.',
    ),
    failing: z
      .array(failingIntegrationSchema)
      .readonly()
      .describe('The channels that fail to deliver the alert, the longest failure first.'),
    escalation: z
      .object({
        name: z.string().describe('The name of the policy.'),
        round: z.number(),
        step: z
          .number()
          .describe(
            'The last step that was taken, from 1. It is 0 if an edit has removed all the steps taken.',
          ),
        nextAt: time.describe('When the next step is due.'),
        paging: stringList.describe(
          'The people and receivers that any escalation of high urgency has named so far, and that are still on call. It does not say that a message has arrived.',
        ),
        notifying: stringList
          .optional()
          .describe(
            'Like `paging`, for the escalations of low urgency, which send only quiet messages. Absent if there are none.',
          ),
        urgency: z.literal('low').optional().describe('Present if the policy has low urgency.'),
        next: stringList.describe(
          'The people and receivers that the next step will notify, if there are any.',
        ),
        endsAt: time
          .optional()
          .describe(
            'Present if a page by hand expires before the next step. `next` is then empty.',
          ),
      })
      .nullable()
      .describe('The running escalation of the alert. Of several, the escalation that steps next.'),
    policies: stringList
      .optional()
      .describe('The policies of the alert, also if no escalation runs. Absent if it has none.'),
    teams: stringList
      .optional()
      .describe('The teams that own the policies of the alert. Absent if there are none.'),
    unstaffed: z
      .string()
      .nullable()
      .describe(
        'The policy that cannot escalate the alert, because nobody is on call in any step. Null if a catch-all escalates the alert.',
      ),
    receiversWithoutChannel: stringList
      .optional()
      .describe('The receivers of the alert that have no channel. Absent if there are none.'),
    reachesNobody: z
      .object({
        isOnPurpose: z
          .boolean()
          .describe('Whether its route drops the alert on purpose, as a receiver `null` does.'),
        receiver: z.string().describe('The receiver of its route, which has no channel.'),
        policy: z
          .string()
          .nullable()
          .describe('The policy of its route, which has nobody to notify, or null.'),
        emptySchedule: z
          .string()
          .optional()
          .describe(
            'Present if nobody is on call in any step of the policy. It names the first schedule that the policy pages.',
          ),
        matchesNoRoute: trueOrAbsent.describe(
          'Present if the alert is dropped on purpose, and no route below the root matches it.',
        ),
        matchesNoSubscription: trueOrAbsent.describe(
          'Present if there are subscriptions, but none of them matches the alert.',
        ),
      })
      .optional()
      .describe(
        'Present if the alert is not muted, and no channel and no policy will notify it on any of its routes.',
      ),
    acknowledgedBy: z.string().nullable(),
    notes: z
      .array(noteSchema)
      .readonly()
      .optional()
      .describe('The newest 20 notes of this firing, the oldest first. Absent if there are none.'),
    isWithCatchAll: z
      .literal(true)
      .optional()
      .describe(
        'Present if the subscriptions with `otherwise` have the alert too, because its team could wake nobody, or did not answer for a whole round.',
      ),
    reassigned: z
      .object({ to: z.string(), author: z.string(), at: time })
      .optional()
      .describe('Present while the policy `to` replaces the policies of the routes.'),
  }),
);

export type AlertDetails = z.infer<typeof alertDetailsSchema>;

export const ALERT_DETAILS_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/alerts/details',
    scope: 'read',
    hasPast: true,
    summary: 'The value, the failing deliveries and the escalation of each firing alert.',
    parameters: [
      inQuery(
        'fingerprint',
        `Repeated for each alert, at most ${ALERTS_ASKED_MAX}. Default: all firing alerts.`,
      ),
      inQuery('filter', 'A matcher; an alert must satisfy all of them.'),
      inQuery(
        'paging',
        'A name, in any case: lists only the alerts whose escalation pages it now. A quiet message is no page.',
      ),
      inQuery(
        'reachesNobody',
        'If `true`, lists only the alerts that reach nobody and are not dropped on purpose.',
      ),
      inQuery('dropped', 'If `true`, lists only the alerts that their routes drop on purpose.'),
      inQuery('limit', 'The most alerts to list, up to 10000. Default: 0, which lists all alerts.'),
      inQuery('hasPolicy', 'If `true`, lists only the alerts that have a policy.'),
      inQuery('team', 'Repeated for each team: lists only the alerts of these teams.'),
      inQuery(
        'outsideTeam',
        'Repeated for each team: lists only the alerts that have teams, and none of these teams.',
      ),
    ],
    answer: json(z.array(alertDetailsSchema)),
  },
} as const satisfies Operations;
