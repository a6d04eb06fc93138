/**
 * The schema of the document that `tocsin what-if` and related commands print.
 *
 * Side A is what happened, and side B is what would have happened with the change. The key `pages` lists the
 * notifications that differ.
 */

import { z } from 'zod';
import { labels, optionalTime, time } from './common-schemas.ts';

const latency = z
  .object({
    forMs: z.number().describe('Time spent waiting for the `for` of the check.'),
    deferredMs: z.number().default(0).describe('Time for which the alert was deferred.'),
    groupMs: z
      .number()
      .describe(
        'Time from the firing until the decision: `group_wait`, `group_interval`, and any time for which the alert was muted.',
      ),
    leaderMs: z.number().describe('Time without a leader. It is not counted in any other key.'),
    queueMs: z.number().describe('Time between the decision and the first attempt.'),
    receiverMs: z
      .number()
      .describe('Time from the first attempt until the receiver accepted the notification.'),
  })
  .describe(
    'How the time from the breach, or from the push of the alert, until the delivery was spent.',
  );

const names = z.array(z.string());

const notification = z
  .object({
    group: z.string().default(''),
    firing: names.default([]).describe('The firing alerts in the notification of this side.'),
    resolved: names.default([]),
    unrecovered: names
      .optional()
      .describe('The alerts in `resolved` that have ended without a recovery.'),
    only: z
      .object({ firing: names, resolved: names })
      .nullable()
      .default(null)
      .describe(
        'The alerts, with all labels, that the notification of the other side lacks. Null if the other side has no notification.',
      ),
    decidedIndex: z
      .number()
      .describe(
        'The log index of the first decision. In B, it is the index of the recorded entry before that decision.',
      ),
    decidedAt: time,
    deliveredAt: optionalTime.describe('Null if the notification was never delivered.'),
    deliveredFrom: optionalTime.describe(
      'The earliest possible time of delivery, if it is unknown when the receiver recovered.',
    ),
    tries: z.number(),
    reason: z.string(),
    through: z
      .string()
      .optional()
      .describe('The escalation step, fallback or digest of the notification, in words.'),
    uncertain: z.boolean().describe('True if the notification may have been delivered before.'),
    modelled: z
      .boolean()
      .describe('True if the decision or the delivery comes from a model, and was not recorded.'),
    text: labels.describe('The annotations of the first alert, as the receiver gets them.'),
    latency: latency
      .nullable()
      .describe('Set for the first notification of a firing alert, and null otherwise.'),
  })
  .nullable();

export const whatIfSchema = z.object({
  schema: z.literal('tocsin.whatif/1'),
  build: z.string().describe('The version of Tocsin that computed the document.'),
  node: z.string().describe('The version of Node.js, which has the rules of time zones.'),
  tz: z.string(),
  a: z
    .object({
      directory: z.string(),
      clusterId: z.string().nullable(),
      from: optionalTime,
      to: optionalTime,
      firstIndex: z.number(),
      lastIndex: z.number(),
      chain: z.string().nullable(),
    })
    .describe('Side A: the recording of what happened.'),
  change: z
    .array(z.object({ kind: z.string(), target: z.string(), text: z.string() }))
    .describe('The changes that side B makes to side A.'),
  proof: z.object({
    nullRoots: z.object({ compared: z.number(), matched: z.number() }),
    firstDifference: z
      .object({ index: z.number(), at: time, group: z.string(), why: z.string() })
      .nullable(),
    rootB: z
      .string()
      .nullable()
      .describe(
        'The hash of the final state of B. It is the same on every member. It is null if series were left out.',
      ),
    seriesLeftOut: z
      .number()
      .optional()
      .describe(
        'The number of series whose readings were left out, because they affect no alert on either side. If present, states were not compared with later snapshots.',
      ),
  }),
  outcomes: z.object({
    model: z.enum(['recorded', 'ideal', 'down']),
    kept: z
      .number()
      .describe('The number of notifications whose recorded outcome also applies to B.'),
    modelled: z.number().describe('The number of attempts whose outcome came from a model.'),
    assumed: z
      .number()
      .describe('How many of the modelled attempts went to channels without any recorded attempt.'),
  }),
  receivers: z.array(
    z.object({
      name: z.string(),
      a: z.number(),
      b: z.number(),
      onlyA: z.number(),
      onlyB: z.number(),
      earlierB: z.number(),
      laterB: z.number(),
    }),
  ),
  people: z
    .array(
      z.object({
        name: z.string(),
        a: z.number(),
        b: z.number(),
        nightA: z.number(),
        nightB: z.number(),
      }),
    )
    .optional()
    .describe(
      'How often each person is paged on each side, in total and between 22:00 and 7:00. Absent if nobody is paged.',
    ),
  pages: z.array(
    z.object({
      what: z.enum([
        'only A',
        'only B',
        'earlier B',
        'later B',
        'other alerts',
        'never sent A',
        'never sent B',
      ]),
      at: time,
      integration: z.string(),
      group: z.string(),
      firing: names.describe(
        'The firing alerts of the notification in A, or in B if A has no notification.',
      ),
      resolved: names,
      a: notification,
      b: notification,
      deltaMs: z.number().nullable(),
      carried: z
        .boolean()
        .describe(
          'True if one of the alerts was already firing when B began, so that it fires in B regardless of the change.',
        ),
      because: z.array(
        z.object({
          stage: z.enum(['check', 'route', 'mute', 'group', 'receiver']),
          a: z.string().nullable(),
          b: z.string().nullable(),
        }),
      ),
    }),
  ),
  lost: z
    .array(z.object({ at: time, integration: z.string(), firing: z.array(z.string()) }))
    .describe(
      'Notifications of A about lost alerts. An alert is lost if B notifies nobody of it, or if it may have woken somebody in A and may wake nobody in B.',
    ),
  lostIncidents: z
    .array(
      z.object({
        at: time.describe('When A first sent a notification that B lacks.'),
        group: z.string(),
        alerts: names.describe('The names of the first lost alerts.'),
        alertCount: z.number(),
        receivers: names.describe('The people and receivers who lose the alerts.'),
        hasWoken: z.boolean().describe('Whether A paged a person or a paging service.'),
        isStillNotified: z
          .boolean()
          .describe('Whether B still sends some notification, such as to a chat.'),
      }),
    )
    .default([])
    .describe(
      'The lost alerts, in time order. Alerts that fired together in one group are one incident.',
    ),
  reactions: z
    .number()
    .describe('Requests of users within five minutes after a notification that only A has.'),
  deferred: z
    .array(z.object({ limit: z.enum(['max_alerts', 'memory']), alerts: z.number() }))
    .default([])
    .describe(
      'The alerts that only B defers. For the limit `memory`, a real leader might have granted more capacity.',
    ),
  orphans: z.array(z.string()).describe('Requests about notifications that B does not have.'),
  unknown: z.array(z.string()).describe('What the comparison cannot know.'),
});

export type WhatIfDocument = z.infer<typeof whatIfSchema>;
