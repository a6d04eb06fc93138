/** The history of one alert, as `tocsin explain` and the history API of a node show it. */

import { z } from 'zod';
import { evaluationSchema } from './evaluations.ts';
import { explanationSchema } from './notifications.ts';
import { labels, optionalTime, time } from './words.ts';

const latencySchema = z
  .object({
    forMs: z.number().describe('The `for` of its check.'),
    deferredMs: z.number().default(0).describe('Its alert was deferred for lack of capacity.'),
    groupMs: z
      .number()
      .describe('`group_wait`, or the next tick of a group that was notified before.'),
    mutedMs: z.number().describe('A silence, an inhibition or a time interval.'),
    routingMs: z.number().describe('No route led there, or a reload gave up what was owed.'),
    queueMs: z.number().describe('Between the decision and the first attempt.'),
    receiverMs: z.number().describe('From the first attempt until the receiver had it.'),
    leaderMs: z.number().describe('Nobody led. This time is in none of the others.'),
  })
  .describe('From the breach, or from when it was pushed, until the receiver was notified.');

export type Latency = z.infer<typeof latencySchema>;

export const waitsForSchema = z
  .enum(['readings', 'cooldown'])
  .describe('What keeps it pending, unless that is the time of `for`.');

export type WaitsFor = z.infer<typeof waitsForSchema>;

export const STORY_EVENTS = [
  'breach',
  'recovered',
  'deferred',
  'firing',
  'resolved',
  'flapped',
  'notified',
  'not reached',
  'no answer',
  'unconfirmed',
  'refused',
  'owed',
  'held back',
  'silence',
  'given up',
  'config',
  'no leader',
  'lost',
  'not known',
  'rule',
  'acknowledged',
  'escalation',
  'held',
] as const;

const storyLineSchema = z.object({
  what: z.enum(STORY_EVENTS),
  at: time,
  index: z.number().describe('Log index of the first event.'),
  until: time.describe('Of the last event, where several alike are one line.'),
  untilIndex: z.number(),
  times: z.number(),
  receiver: z.string().describe('Empty where the line is about none.'),
  text: z.string(),
  latency: latencySchema.nullable().describe('Of the first notification of a firing alert.'),
});

export type StoryLine = z.infer<typeof storyLineSchema>;

const storySchema = z.object({
  fingerprint: z.string(),
  labels,
  annotations: labels,
  generatorUrl: z.string(),
  check: z.string().nullable().describe('Null for a pushed alert.'),
  firings: z.number().describe('How often it began to fire in the range.'),
  firedAt: optionalTime.describe(
    'The first of them; null where it fired before the range, or never.',
  ),
  lastFiredAt: optionalTime,
  resolvedAt: optionalTime.describe('The last end; null while it fires.'),
  replacedBy: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('The fingerprints of its successors, if its last end was an edit and no recovery.'),
  state: z
    .enum(['pending', 'firing', 'resolved'])
    .describe('`pending` until it has fired; see `breach`.'),
  breach: z
    .object({
      state: z.enum(['pending', 'deferred', 'ended']),
      firesAt: optionalTime.describe('Of a pending one, if it lasts.'),
      waitsFor: waitsForSchema.optional(),
      endedAt: optionalTime.describe('Null also where a reload has ended it.'),
      limit: z
        .enum(['max_alerts', 'memory'])
        .nullable()
        .describe('What defers or deferred its alert.'),
    })
    .nullable()
    .describe(
      'Its last breach, if that has not fired by the end of the range; null also where that is not known.',
    ),
  whenFired: evaluationSchema
    .optional()
    .describe('Of an expression check: its values when it last fired in the range.'),
  atEnd: evaluationSchema
    .optional()
    .describe('The same at the end of the range, if it did not fire in it or is pending again.'),
  receivers: z.array(z.string()).readonly().describe('To whom its routes lead at the end.'),
  lines: z.array(storyLineSchema).readonly(),
  whyNot: z
    .object({
      receiver: z.string(),
      stage: z
        .enum([
          'notified',
          'not firing',
          'no route',
          'muted',
          'given up',
          'receiver',
          'no leader',
          'waiting',
          'not known',
          'escalation',
        ])
        .describe('The first stage that stopped it; `notified` where nothing did.'),
      kind: z.string().optional().describe('The `kind` of its blocker, as in `GET explain`.'),
      text: z.string(),
    })
    .nullable()
    .describe('Only where it was asked for.'),
});

export type Story = z.infer<typeof storySchema>;

export const storiesSchema = z.object({
  schema: z.literal('tocsin.explain/1'),
  alert: z.string().describe('What was asked for.'),
  from: z
    .object({ index: z.number(), at: optionalTime })
    .describe('The first entry that was read.'),
  to: z.object({ index: z.number(), at: optionalTime }),
  stories: z.array(storySchema).readonly(),
  checks: explanationSchema.shape.checks
    .optional()
    .describe('Without a story: the checks of that name at the end of the range.'),
  hint: z.string().optional().describe('Without a story: what is known of the name.'),
  more: z.number().describe('Alerts that match as well and are left out.'),
  unknown: z.array(z.string()).readonly().describe('Parts of the range that are not known.'),
});

export type Stories = z.infer<typeof storiesSchema>;
