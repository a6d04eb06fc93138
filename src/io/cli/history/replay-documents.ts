/** The schemas of the JSON documents that `tocsin replay` and `tocsin log` print. */

import { z } from 'zod';
import { EVENT_SCHEMAS } from '#replay/timeline/timeline-event.ts';
import { labels, optionalTime, time } from '#service/api/common-schemas.ts';

const fingerprints = z.array(z.string()).readonly();

type EventSchema = (typeof EVENT_SCHEMAS)[number];

const eventSchema = z.discriminatedUnion('what', EVENT_SCHEMAS as [EventSchema, ...EventSchema[]]);

const replaySummarySchema = z.object({
  entries: z.number(),
  readings: z.number(),
  firstIndex: z.number(),
  lastIndex: z.number(),
  lastAt: optionalTime,
  snapshotsTaken: z.array(z.number()).readonly(),
  unknown: z.array(
    z.looseObject({ cause: z.string(), from: z.number(), to: z.number().nullable() }),
  ),
  tookMs: z.number(),
  roots: z.object({ compared: z.number(), matched: z.number() }),
  differences: z.array(z.looseObject({ index: z.number(), at: time, what: z.string() })),
  damages: z.array(z.string()),
  unreadable: z.array(z.string()),
  tail: z.string().nullable(),
});

export const replaySchema = z.object({
  schema: z.literal('tocsin.replay/1'),
  moments: z.array(eventSchema),
  summary: replaySummarySchema.extend({
    journal: z
      .object({
        days: z.number().describe('The number of days that were read from the journal.'),
        leftOut: z
          .object({ breaches: z.number(), daysWithoutRoutine: z.array(z.string()).readonly() })
          .describe('The events that the timeline lacks, because the journal has left them out.'),
      })
      .optional()
      .describe('Present if the journal has answered. No root hash proves its events.'),
  }),
});

const logSummarySchema = replaySummarySchema
  .pick({ entries: true, unknown: true, damages: true, unreadable: true, tail: true })
  .extend({ unnamedReadings: z.number().describe('Readings whose series cannot be named.') });

export const commandsSchema = z.object({
  schema: z.literal('tocsin.commands/1'),
  commands: z.array(
    z.object({
      index: z.number(),
      at: optionalTime.describe('Null for the kinds `newLeader` and `membership`.'),
      kind: z.string(),
      content: z.record(z.string(), z.unknown()).describe('The fields that hold no secret.'),
    }),
  ),
  summary: logSummarySchema,
});

export const readingsSchema = z.object({
  schema: z.literal('tocsin.readings/1'),
  readings: z.array(
    z.object({
      index: z.number(),
      at: time.describe('When the reading entered the log.'),
      series: z.string(),
      value: z.number(),
      ownTime: optionalTime.describe('The time that the sender gave; null if it gave none.'),
      source: z.string().describe('`carbon`, `push`, or the name of a monitor.'),
    }),
  ),
  summary: logSummarySchema,
});

const decidedSchema = z
  .object({
    index: z.number(),
    at: time,
    until: time,
    times: z.number(),
    reason: z.string(),
  })
  .nullable();

export const againstSchema = z.object({
  schema: z.literal('tocsin.against/1'),
  differences: z.array(
    z.object({
      what: z.string(),
      at: time,
      integration: z.string(),
      group: z.string(),
      firing: fingerprints,
      resolved: fingerprints,
      alerts: z.array(z.object({ fingerprint: z.string(), labels: labels.nullable() })),
      laterMs: z.number(),
      a: decidedSchema,
      b: decidedSchema,
      instead: z.looseObject({ what: z.string(), index: z.number() }).nullable(),
    }),
  ),
  summary: z.object({
    same: z.number(),
    onlyInA: z.number(),
    onlyInB: z.number(),
    later: z.number(),
    undecided: z.number(),
    toleranceMs: z.number(),
    from: optionalTime,
    to: optionalTime,
    a: replaySummarySchema.extend({ directory: z.string() }),
    b: replaySummarySchema.extend({ directory: z.string() }),
  }),
});
