/** The schema of the incident report that `tocsin report -o json` prints. */

import { z } from 'zod';
import { labels, optionalTime, stringList, time } from './common-schemas.ts';
import { noiseRow } from './noise.ts';
import { unrecoveredSchema } from './stories.ts';

/** A change of a definition, as listed in reports and in the history of configurations. */
export const definitionChangeSchema = z.object({
  index: z.number(),
  at: time,
  by: z.string(),
  kind: z.string(),
  name: z.string(),
  change: z.string().describe('As in the event `definition` of the timeline.'),
  changes: stringList,
});

const span = z.object({
  from: optionalTime,
  to: optionalTime.describe('Null if it lasted beyond the end of the range.'),
});

export const reportSchema = z.object({
  schema: z.literal('tocsin.report/1'),
  title: z.string(),
  notes: z
    .string()
    .nullable()
    .optional()
    .describe('What people wrote about the incident, as in the file of --notes.'),
  build: z.string().describe('The version of Tocsin that wrote the report.'),
  clusterId: z.string(),
  range: z.object({
    from: optionalTime,
    to: optionalTime,
    firstIndex: z.number(),
    lastIndex: z.number(),
    entries: z.number().describe('The number of log entries that hold a command.'),
    readings: z.number(),
  }),
  leaders: z.array(span.extend({ node: z.string() })),
  leaderless: z.array(span),
  gaps: z.array(span).describe('The periods in which no node received readings.'),
  lost: z
    .array(span.extend({ node: z.string(), count: z.number() }))
    .describe('Readings that a member received but that are not in the log.'),
  configurationInForce: z
    .object({ index: z.number(), at: time, origin: z.string() })
    .nullable()
    .optional()
    .describe('The configuration that was in force at the start of the range.'),
  configurations: z.array(
    z.object({
      index: z.number(),
      at: time,
      by: z.string(),
      origin: z.string(),
      changes: stringList,
      diff: stringList.describe(
        'The difference between the old and the new file, without secrets.',
      ),
    }),
  ),
  definitions: z
    .array(definitionChangeSchema)
    .optional()
    .describe('The changes to definitions through the API. Absent if there are none.'),
  moreDefinitions: z
    .number()
    .optional()
    .describe('The number of further changes that `definitions` leaves out.'),
  silences: z.array(
    span.extend({
      id: z.string(),
      matchers: stringList,
      createdBy: z.string(),
      comment: z.string(),
      ending: z
        .string()
        .describe('How the silence ended. Empty if it did not end within the range.'),
    }),
  ),
  alerts: z.array(
    z.object({
      fingerprint: z.string(),
      labels,
      summary: z.string().optional().describe('Only for the alert of an intake: its last summary.'),
      pending: z.array(span),
      firing: z.array(
        span.extend({
          replaces: stringList
            .optional()
            .describe(
              'The alerts that this alert replaced after an edit or a rise of the severity.',
            ),
          replacedBy: stringList
            .optional()
            .describe(
              'The successors of the alert, if an edit or a rise of the severity ended it.',
            ),
        }),
      ),
      isCarried: z
        .boolean()
        .describe('True if the alert was already firing at the start of the range.'),
    }),
  ),
  notifications: z
    .array(
      z.object({
        integration: z.string(),
        receiver: z.string(),
        reason: z.string(),
        firing: stringList,
        resolved: stringList,
        index: z.number(),
        decidedAt: optionalTime,
        attempts: z.array(z.object({ at: time, result: z.string(), detail: z.string() })),
        moreAttempts: z
          .number()
          .optional()
          .describe('The number of earlier attempts that `attempts` leaves out.'),
        unrecovered: z
          .record(z.string(), unrecoveredSchema)
          .optional()
          .describe('How alerts in `resolved` have ended without a recovery, by fingerprint.'),
        moreAlerts: z
          .number()
          .optional()
          .describe('The number of further alerts that `firing` and `resolved` leave out.'),
        result: z.enum(['delivered', 'waiting', 'refused', 'given up', 'unconfirmed']),
        endedAt: optionalTime,
        detail: z.string(),
        isUncertain: z
          .boolean()
          .describe('True if the receiver may have got the message more than once.'),
      }),
    )
    .describe('One item for each message that was sent or should have been sent.'),
  onCall: z
    .array(
      z.object({
        at: time,
        index: z.number(),
        what: z.string().describe('The kind of the timeline event, such as `ack` or `step`.'),
        people: stringList.describe(
          'The author, or the people and receivers that a step has tried.',
        ),
        reached: stringList
          .optional()
          .describe(
            'The people and receivers that a step has reached with a confirmed delivery. Absent if there are none.',
          ),
        alerts: stringList.describe('At most 100.'),
        moreAlerts: z
          .number()
          .optional()
          .describe('The number of further alerts that `alerts` leaves out.'),
        text: z.string(),
      }),
    )
    .optional()
    .describe('Acknowledgements and escalation steps. Absent if there are none.'),
  withheld: z.array(
    z.object({
      integration: z.string(),
      receiver: z.string(),
      cause: z.string(),
      why: z.string(),
      alerts: stringList,
      index: z.number(),
      from: time,
      until: time,
      times: z.number().describe('The number of decisions in which this cause muted the alerts.'),
      notifications: z
        .number()
        .optional()
        .describe(
          'How many of these decisions would have notified, because an alert was new or `repeat_interval` had passed.',
        ),
    }),
  ),
  deferred: z
    .array(
      span.extend({
        fingerprint: z.string(),
        labels,
        limit: z.enum(['max_alerts', 'memory']),
        isCarried: z.boolean().describe('True if the alert was already deferred at `from`.'),
        ending: z.enum(['waiting', 'fired', 'recovered', 'check changed', 'not known']),
      }),
    )
    .optional()
    .describe('Alerts of checks that were deferred.'),
  moreDeferred: z
    .number()
    .optional()
    .describe('The number of further deferred alerts that `deferred` leaves out.'),
  reachingNobody: z
    .array(span.extend({ fingerprint: z.string(), receiver: z.string(), why: z.string() }))
    .optional()
    .describe(
      'The periods in which an alert fired, and no channel or policy would notify anybody. Alerts that are muted or dropped on purpose are left out.',
    ),
  stories: z
    .array(z.looseObject({ fingerprint: z.string() }))
    .describe('The history of each alert, in the format of `tocsin.explain/1`.'),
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
        problem: z.string().nullable().describe('Why the comparison could not be made, or null.'),
      }),
    )
    .nullable()
    .describe('Notifications with and without each change; null without `--what-if`.'),
  noise: z.array(noiseRow).describe('The noise statistics, by `alertname`.'),
  omissions: stringList
    .optional()
    .describe('One sentence for each list that has reached its limit. Absent if none has.'),
  proof: z
    .object({ index: z.number(), chain: z.string(), root: z.string() })
    .describe('The hashes of the log and the state after the last entry.'),
});
