/**
 * The documents of `tocsin replay --what-if` and of related commands. The key `pages` lists the
 * notifications that differ.
 */

import { z } from 'zod';
import { labels, optionalTime, time } from './words.ts';

const latency = z
  .object({
    forMs: z.number().describe('The `for` of its check.'),
    deferredMs: z.number().default(0).describe('Its alert was deferred.'),
    groupMs: z.number().describe('`group_wait`, or the next tick of its group.'),
    leaderMs: z.number().describe('There was no leader. This time is in none of the others.'),
    queueMs: z.number().describe('Between the decision and the first attempt.'),
    receiverMs: z.number().describe('From the first attempt until the receiver had it.'),
  })
  .describe('From the breach, or from when it was pushed, until the notification was delivered.');

const names = z.array(z.string());

const notification = z
  .object({
    group: z.string().default(''),
    firing: names.default([]).describe('The alerts of this side.'),
    resolved: names.default([]),
    only: z
      .object({ firing: names, resolved: names })
      .nullable()
      .default(null)
      .describe(
        'Those that the notification of the other side lacks, with all labels; null where it has none.',
      ),
    decidedIndex: z
      .number()
      .describe('Log index of the first decision; in B of the recorded entry before it.'),
    decidedAt: time,
    deliveredAt: optionalTime.describe('Null when it never was.'),
    deliveredFrom: optionalTime.describe(
      'The earliest possible time of delivery, if the time of the recovery of the receiver is unknown.',
    ),
    tries: z.number(),
    reason: z.string(),
    through: z.string().optional().describe('Its step, fallback or digest, in words.'),
    uncertain: z.boolean().describe('It may have been delivered before.'),
    modelled: z.boolean().describe('Its decision or its delivery was not recorded.'),
    text: labels.describe('The annotations of its first alert, as the receiver gets them.'),
    latency: latency.nullable().describe('Of the first notification of a firing alert.'),
  })
  .nullable();

export const whatIfSchema = z.object({
  schema: z.literal('tocsin.whatif/1'),
  build: z.string().describe('The version of Tocsin that computed it.'),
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
    .describe('What happened.'),
  change: z
    .array(z.object({ kind: z.string(), target: z.string(), text: z.string() }))
    .describe('What B has differently.'),
  proof: z.object({
    nullRoots: z.object({ compared: z.number(), matched: z.number() }),
    firstDifference: z
      .object({ index: z.number(), at: time, group: z.string(), why: z.string() })
      .nullable(),
    rootB: z
      .string()
      .nullable()
      .describe('The hash of the state of B at the end: equal on every member.'),
  }),
  outcomes: z.object({
    model: z.enum(['recorded', 'ideal', 'down']),
    kept: z.number().describe('Notifications whose recorded outcome holds for B.'),
    modelled: z.number().describe('Tries that a model answered.'),
    assumed: z.number().describe('Those of them to integrations of which no try is known.'),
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
      'The pages of each person on each side, and those between 22:00 and 7:00; absent without any.',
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
      firing: names.describe('Those of A, or of B where A has no notification.'),
      resolved: names,
      a: notification,
      b: notification,
      deltaMs: z.number().nullable(),
      carried: z
        .boolean()
        .describe(
          'One of its alerts fired already when B began, and does so in B whatever changed.',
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
    .describe('Notifications of A about alerts without any notification in B.'),
  reactions: z
    .number()
    .describe('Requests of users within five minutes after a notification that only A has.'),
  deferred: z
    .array(z.object({ limit: z.enum(['max_alerts', 'memory']), alerts: z.number() }))
    .default([])
    .describe(
      'Alerts that only B defers. For `memory` a real leader may have granted more capacity.',
    ),
  orphans: z.array(z.string()).describe('Requests about notifications that B does not have.'),
  unknown: z.array(z.string()).describe('What this cannot know.'),
});

export type WhatIfDocument = z.infer<typeof whatIfSchema>;
