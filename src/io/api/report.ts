/** An incident as a document: `tocsin report -o json`. */

import { z } from 'zod';
import { noiseRow } from './noise.ts';
import { labels, optionalTime, time } from './words.ts';

/** A change of a definition, as reports and the log of configurations list it. */
export const definitionChangeSchema = z.object({
  index: z.number(),
  at: time,
  by: z.string(),
  kind: z.string(),
  name: z.string(),
  change: z.string().describe('As in the event `definition` of the timeline.'),
  changes: z.array(z.string()).readonly(),
});

const span = z.object({
  from: optionalTime,
  to: optionalTime.describe('Null where it went on behind the range.'),
});

const fingerprints = z.array(z.string()).readonly();

export const reportSchema = z.object({
  schema: z.literal('tocsin.report/1'),
  title: z.string(),
  notes: z
    .string()
    .nullable()
    .optional()
    .describe('What people wrote about the incident, as in the file of --incident.'),
  build: z.string().describe('The version of Tocsin that wrote it.'),
  clusterId: z.string(),
  range: z.object({
    from: optionalTime,
    to: optionalTime,
    firstIndex: z.number(),
    lastIndex: z.number(),
    entries: z.number().describe('Entries with commands.'),
    readings: z.number(),
  }),
  leaders: z.array(span.extend({ node: z.string() })),
  leaderless: z.array(span),
  gaps: z.array(span).describe('When no node listened to monitors.'),
  lost: z
    .array(span.extend({ node: z.string(), count: z.number() }))
    .describe('Readings that a member got and that are not in the log.'),
  configurationInForce: z
    .object({ index: z.number(), at: time, origin: z.string() })
    .nullable()
    .optional()
    .describe('The one that was applied before the range.'),
  configurations: z.array(
    z.object({
      index: z.number(),
      at: time,
      by: z.string(),
      origin: z.string(),
      changes: z.array(z.string()).readonly(),
      diff: z.array(z.string()).readonly().describe('Of the texts, without secrets.'),
    }),
  ),
  definitions: z
    .array(definitionChangeSchema)
    .optional()
    .describe('Changes of the definitions of the API; absent without any.'),
  moreDefinitions: z.number().optional().describe('Changes beyond the limit of that list.'),
  silences: z.array(
    span.extend({
      id: z.string(),
      matchers: z.array(z.string()).readonly(),
      createdBy: z.string(),
      comment: z.string(),
      ending: z.string().describe('Empty where it did not end in the range.'),
    }),
  ),
  alerts: z.array(
    z.object({
      fingerprint: z.string(),
      labels,
      pending: z.array(span),
      firing: z.array(
        span.extend({
          replaces: fingerprints.optional().describe('The alerts that it continues after an edit.'),
          replacedBy: fingerprints
            .optional()
            .describe('Its successors, if it ended by an edit and not by a recovery.'),
        }),
      ),
      isCarried: z.boolean().describe('It fired when the range began.'),
    }),
  ),
  notifications: z
    .array(
      z.object({
        integration: z.string(),
        receiver: z.string(),
        reason: z.string(),
        firing: fingerprints,
        resolved: fingerprints,
        index: z.number(),
        decidedAt: optionalTime,
        attempts: z.array(z.object({ at: time, result: z.string(), detail: z.string() })),
        moreAttempts: z
          .number()
          .optional()
          .describe('Attempts before the last that `attempts` leaves out.'),
        moreAlerts: z
          .number()
          .optional()
          .describe('Alerts that `firing` and `resolved` leave out.'),
        result: z.enum(['delivered', 'waiting', 'refused', 'given up', 'unconfirmed']),
        endedAt: optionalTime,
        detail: z.string(),
        isUncertain: z.boolean().describe('The receiver may have got it more than once.'),
      }),
    )
    .describe('One for each message that a person got, or was to get.'),
  onCall: z
    .array(
      z.object({
        at: time,
        index: z.number(),
        what: z.enum(['ack', 'unack', 'step', 'stopped', 'paused', 'resumed', 'moved']),
        people: z
          .array(z.string())
          .readonly()
          .describe('The author, or the people and receivers that a step has tried.'),
        reached: z
          .array(z.string())
          .readonly()
          .optional()
          .describe(
            'The people and receivers that a step has reached with a confirmed delivery; absent without any.',
          ),
        alerts: fingerprints.describe('At most 100.'),
        moreAlerts: z.number().optional().describe('Alerts that `alerts` leaves out.'),
        text: z.string(),
      }),
    )
    .optional()
    .describe('Acknowledgements and steps of escalations; absent without any.'),
  withheld: z.array(
    z.object({
      integration: z.string(),
      receiver: z.string(),
      cause: z.string(),
      why: z.string(),
      alerts: fingerprints,
      index: z.number(),
      from: time,
      until: time,
      times: z.number().describe('Decisions at which it held.'),
      notifications: z
        .number()
        .optional()
        .describe(
          'Those that would have notified: an alert was new, or `repeat_interval` had passed.',
        ),
    }),
  ),
  deferred: z
    .array(
      span.extend({
        fingerprint: z.string(),
        labels,
        limit: z.enum(['max_alerts', 'memory']),
        isCarried: z.boolean().describe('It was deferred already at `from`.'),
        ending: z.enum(['waiting', 'fired', 'recovered', 'check changed', 'not known']),
      }),
    )
    .optional()
    .describe('Alerts of checks that were deferred.'),
  moreDeferred: z.number().optional().describe('Those of them that are only counted.'),
  stories: z
    .array(z.looseObject({ fingerprint: z.string() }))
    .describe('As `tocsin.explain/1` has them.'),
  without: z
    .array(
      z.object({
        kind: z.enum(['silence', 'config']),
        target: z.string(),
        at: time,
        was: z.number(),
        would: z.number(),
        onlyWas: z.number(),
        onlyWould: z.number(),
        moved: z.number(),
        problem: z.string().nullable().describe('Why there is no answer.'),
      }),
    )
    .nullable()
    .describe('Notifications with and without each change; null without `--what-if`.'),
  noise: z.array(noiseRow).describe('By `alertname`.'),
  omissions: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('One sentence for each list that has reached its limit; absent without any.'),
  proof: z
    .object({ index: z.number(), chain: z.string(), root: z.string() })
    .describe('The hashes of the log and the state after the last entry.'),
});
