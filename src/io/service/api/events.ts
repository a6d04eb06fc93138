/** The API schemas for the event stream, `GET /tocsin/v1/events`. */

import { z } from 'zod';
import { stringList, trueOrAbsent } from './common-schemas.ts';
import { AT_ANY_TIME, inHeader, inQuery, type Operations } from './operation.ts';
import { troublesSchema } from './status.ts';

const changedKeys = (what: string) =>
  stringList
    .nullable()
    .describe(
      `${what} that changed. Null if there are too many; the client must then fetch the list again.`,
    );

export const changedSchema = z.lazy(() =>
  z.object({
    alerts: changedKeys('Fingerprints of alerts'),
    silences: changedKeys('Ids of silences'),
    notifications: changedKeys('Ids of notifications'),
    pending: z.boolean().describe('Whether pending or deferred alerts began, ended or changed.'),
    acks: z
      .boolean()
      .describe('Whether acknowledgements began, ended or changed. `alerts` names their alerts.'),
    escalations: z.boolean().describe('Whether escalations began, ended or took a step.'),
    overrides: z.boolean().describe('Whether overrides of schedules were added or removed.'),
    intakes: trueOrAbsent.describe(
      'Present if the status of an intake changed, as with each of its events.',
    ),
    members: z
      .boolean()
      .describe('Whether members, their roles, their health or the leader changed.'),
    config: z.boolean().describe('Whether another configuration is applied.'),
  }),
);

const eventLineSchema = z.object({
  index: z.number(),
  at: z.number().describe('Milliseconds since 1970.'),
  what: z.string(),
  who: z.string(),
  detail: z.string(),
});

/** The data of `event: applied`. Its `id:` is the index. */
export const appliedEventSchema = z.lazy(() =>
  z
    .object({
      index: z.number().describe('The last applied log index; the same on every member.'),
      term: z.number(),
      at: z.number().describe('Log time of the last entry, in milliseconds since 1970.'),
      member: z.string().describe('The name of the member that answers.'),
      clusterId: z.string(),
      leader: z
        .string()
        .nullable()
        .describe('The name of the leader. Null while no leader is known.'),
      down: stringList.describe('Names of the members that are down.'),
      troubles: troublesSchema,
      alerts: z
        .number()
        .describe(
          'The number of alerts in the state. The next three keys count the rows of their tables in the same way.',
        ),
      groups: z.number(),
      silences: z.number(),
      notifications: z.number(),
      failing: z.number().describe('The number of channels whose last attempts have failed.'),
      deferred: z.number().describe('The number of alerts that are deferred for lack of capacity.'),
      shard: z
        .object({ name: z.string(), notifyingUrl: z.string() })
        .optional()
        .describe(
          'Present only on a shard that forwards its alerts. It has the name of the shard, and the URL of a member of the notifying cluster.',
        ),
      changed: changedSchema.describe(
        'What has changed. A change of muting that is caused by time or by inhibition is reported a few seconds later, and only on an open stream.',
      ),
      events: z
        .array(eventLineSchema)
        .readonly()
        .describe('Timeline events, as `tocsin replay` prints them.'),
      omitted: z.number().describe('The number of events omitted from `events`.'),
    })
    .describe('The data of an event `applied` of the event stream.'),
);

/** The data of `event: reload`, which tells the client to fetch everything again. */
export const reloadEventSchema = z
  .object({ index: z.number(), why: z.string() })
  .describe('The data of an event `reload`: the client must fetch its state again.');

export type Changed = z.infer<typeof changedSchema>;
export type EventLine = z.infer<typeof eventLineSchema>;
export type AppliedEvent = z.infer<typeof appliedEventSchema>;
export type ReloadEvent = z.infer<typeof reloadEventSchema>;

export const EVENT_OPERATIONS = {
  stream: {
    method: 'GET',
    path: '/events',
    scope: 'read',
    ...AT_ANY_TIME,
    summary:
      'A stream of server-sent events, whose ids are log indexes. `applied` has an AppliedEvent, and comes after each ' +
      'change and every five seconds. `reload` has a ReloadEvent, and comes if the client has missed changes.',
    parameters: [
      inQuery('after', 'The id of the last event received, from any member.', z.int().min(0)),
      inHeader(
        'Last-Event-ID',
        'The same as `after`. Browsers send this header when they reconnect.',
        z.int().min(0),
      ),
    ],
    answer: { 'text/event-stream': null },
  },
} as const satisfies Operations;
