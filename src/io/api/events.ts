/** The events of the event stream: `GET /tocsin/v1/events`. */

import { z } from 'zod';
import { inHeader, inQuery, type Operation } from './operation.ts';

const changedKeys = (what: string) =>
  z
    .array(z.string())
    .readonly()
    .nullable()
    .describe(`${what} that changed; null where they are too many to name: read the list again.`);

export const changedSchema = z.object({
  alerts: changedKeys('Fingerprints of alerts'),
  silences: changedKeys('Ids of silences'),
  notifications: changedKeys('Ids of notifications'),
  pending: z.boolean().describe('Whether pending or deferred alerts began, ended or changed.'),
  acks: z.boolean().describe('Whether acknowledgements began, ended or changed.'),
  escalations: z.boolean().describe('Whether escalations began, ended or took a step.'),
  overrides: z.boolean().describe('Whether overrides of schedules were added or removed.'),
  members: z
    .boolean()
    .describe('Whether members, their roles, their health or the leader changed.'),
  config: z.boolean().describe('Whether another configuration is applied.'),
});

const eventLineSchema = z.object({
  index: z.number(),
  at: z.number().describe('Milliseconds since 1970.'),
  what: z.string(),
  who: z.string(),
  detail: z.string(),
});

/** The data of `event: applied`. Its `id:` is the index. */
export const appliedEventSchema = z
  .object({
    index: z.number().describe('The last applied log index; the same on every member.'),
    term: z.number(),
    at: z.number().describe('Log time of the last entry, in milliseconds since 1970.'),
    member: z.string().describe('The name of the member that answers.'),
    clusterId: z.string(),
    leader: z.string().nullable().describe('Null while none is known.'),
    down: z.array(z.string()).readonly().describe('Names of the members that are down.'),
    alerts: z.number().describe('Rows of the state, as are the next three.'),
    groups: z.number(),
    silences: z.number(),
    notifications: z.number(),
    failing: z.number().describe('Integrations whose last attempts have failed.'),
    deferred: z.number().describe('Alerts that are deferred for lack of capacity.'),
    shard: z
      .object({ name: z.string(), notifyingUrl: z.string() })
      .optional()
      .describe(
        'Only on a shard that forwards its alerts: its name, and a member of the notifying cluster.',
      ),
    changed: changedSchema.describe(
      'Changes of muting by time or inhibition follow some seconds later, and only on an open stream.',
    ),
    events: z
      .array(eventLineSchema)
      .readonly()
      .describe('Timeline events, as `tocsin replay` prints them.'),
    omitted: z.number().describe('The number of events omitted from `events`.'),
  })
  .describe('The data of an event `applied` of the event stream.');

/** The data of `event: reload`: the client must read everything again. */
export const reloadEventSchema = z
  .object({ index: z.number(), why: z.string() })
  .describe('The data of an event `reload`: the client must fetch its state again.');

export type Changed = z.infer<typeof changedSchema>;
export type EventLine = z.infer<typeof eventLineSchema>;
export type AppliedEvent = z.infer<typeof appliedEventSchema>;
export type ReloadEvent = z.infer<typeof reloadEventSchema>;

export const EVENT_OPERATIONS: readonly Operation[] = [
  {
    method: 'GET',
    path: '/events',
    scope: 'read',
    summary:
      'Server-sent events: `applied` with an AppliedEvent when something changed and every five ' +
      'seconds, `reload` with a ReloadEvent where changes are missing. Their id is the log index.',
    parameters: [
      inQuery('after', 'The id of the last event received, from any member.', z.int().min(0)),
      inHeader(
        'Last-Event-ID',
        'The same, as browsers send it when they reconnect.',
        z.int().min(0),
      ),
    ],
    answer: { 'text/event-stream': null },
  },
];
