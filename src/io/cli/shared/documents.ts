/**
 * The schemas of the JSON documents that the subcommands print with `-o json`. Each document names its schema and
 * version, such as `tocsin.alerts/1`. `docs/schema` has the same schemas as JSON Schema.
 *
 * Within one version, fields may be added, but never change their meaning. The changelog announces each removed field.
 */

import { z } from 'zod';
import { ackSchema } from '#service/api/acks.ts';
import { finalizedSchema } from '#service/api/administration.ts';
import { alertSchema, silenceSchema } from '#service/api/alertmanager.ts';
import { calendarLinkSchema } from '#service/api/calendar-links.ts';
import { optionalTime, time } from '#service/api/common-schemas.ts';
import { listedDefinitionSchema } from '#service/api/definitions.ts';
import { incidentDocumentSchema } from '#service/api/incident.ts';
import { incidentRowSchema } from '#service/api/incidents.ts';
import { noiseRow } from '#service/api/noise.ts';
import { messageSchema, pendingSchema } from '#service/api/notifications.ts';
import {
  accountSchema,
  createdTokenSchema,
  invitationSchema,
  tokenSchema,
} from '#service/api/people/accounts.ts';
import { ownOverviewSchema } from '#service/api/people/me.ts';
import { signedInUserSchema } from '#service/api/people/sessions.ts';
import { planSchema } from '#service/api/plan.ts';
import { previewSchema } from '#service/api/preview.ts';
import { receiverTestedSchema } from '#service/api/receivers.ts';
import { definitionChangeSchema, reportSchema } from '#service/api/report.ts';
import { reviewSchema } from '#service/api/review.ts';
import { absenceSchema, onCallNowSchema, shiftSchema } from '#service/api/schedules.ts';
import { memberSchema } from '#service/api/status.ts';
import { storiesSchema } from '#service/api/stories.ts';
import { whatIfSchema } from '#service/api/what-if.ts';
import {
  againstSchema,
  commandsSchema,
  readingsSchema,
  replaySchema,
} from '../history/replay-documents.ts';
import { listSchemaName } from './list-schema.ts';

const damage = z
  .array(
    z.object({ fault: z.string(), pages: z.number(), examples: z.array(z.string()).readonly() }),
  )
  .readonly();

const snapshotState = z.enum(['good', 'damaged', 'unreadable', 'newer', 'lost']);

/**
 * The schema of one row, for each kind of list. A list's document has the rows in a field with the name of the list.
 */
const ROWS = {
  alerts: alertSchema.extend({ ack: ackSchema.optional().describe('With --acked.') }),
  pending: pendingSchema,
  silences: silenceSchema,
  schedules: onCallNowSchema,
  shifts: shiftSchema,
  absences: absenceSchema,
  links: calendarLinkSchema,
  accounts: accountSchema,
  tokens: tokenSchema,
  sessions: signedInUserSchema,
  definitions: listedDefinitionSchema,
  members: memberSchema.unwrap().omit({ fitness: true }),
  replicas: z.object({
    name: z.string().nullable(),
    nodeId: z.string().optional(),
    clusterId: z.string().optional(),
    firstIndex: z.number().optional(),
    appliedIndex: z.number().optional(),
    url: z.string(),
    state: z.enum(['good', 'differs', 'damaged', 'no answer', 'not compared']),
    problem: z.string().nullable().describe('Why the state is not `good`.'),
    hashes: z.array(z.object({ index: z.number(), root: z.string(), chain: z.string() })),
  }),
  channels: ownOverviewSchema
    .unwrap()
    .shape.integrations.unwrap()
    .element.extend({ number: z.number() }),
  deliveries: receiverTestedSchema.unwrap().shape.sent.unwrap().element,
  configurations: z.object({
    number: z.number(),
    index: z.number(),
    at: time,
    by: z.string(),
    origin: z.string(),
    changes: z.array(z.string()).readonly(),
    sameAs: z.number().nullable().describe('The number of the first one with the same text.'),
    definitions: z
      .array(
        definitionChangeSchema.extend({
          effectUnknown: z.literal(true).optional(),
          replaced: z
            .record(z.string(), z.unknown())
            .optional()
            .describe(
              'The definition of the API, without secrets, if the file has replaced it with a different one.',
            ),
        }),
      )
      .optional()
      .describe('What it took over from the API, and what the API changed while it was in force.'),
  }),
  routes: z.object({
    receiver: z.string(),
    matchers: z.array(z.string()).readonly(),
    groupWait: z.string(),
    groupInterval: z.string(),
    repeatInterval: z.string(),
    escalation: z.string().optional().describe('The policy, if the route has one.'),
    group: z.string().optional().describe('Of the alert that was asked about.'),
  }),
  receivers: z.object({
    receiver: z.string(),
    alerts: z.number(),
    groups: z.number(),
    notifications: z
      .number()
      .describe('Messages at first, if all of the alerts began to fire now.'),
    withheld: z.number().describe('Alerts that an inhibition or a time interval holds back now.'),
  }),
  snapshots: z.object({
    index: z.number(),
    state: snapshotState,
    term: z.number().nullable(),
    at: z.number().nullable().describe('Milliseconds since 1970.'),
    chunks: z.number().nullable(),
    damagedChunks: z.number(),
    bytes: z.number().nullable(),
    newBytes: z.number().nullable(),
    root: z.string().nullable(),
    damage,
  }),
  verified: z.object({
    index: z.number(),
    state: snapshotState,
    at: z.number().nullable(),
    chunks: z.number().nullable(),
    damagedChunks: z.number(),
    damage,
    problems: z
      .array(z.string())
      .readonly()
      .default([])
      .describe('A sentence for each page that cannot be read, or for the manifest.'),
  }),
  values: z
    .object({
      value: z.string(),
      isNow: z.boolean().describe('Whether it is in force at the end of the range.'),
      firings: z.number(),
      delivered: z.record(z.string(), z.number()).describe('Notifications by receiver.'),
      notFired: z.number().describe('Breaches that ended before they had lasted for `for`.'),
      longestMs: z.number().describe('The longest of them.'),
      endedDeferred: z
        .number()
        .default(0)
        .describe('Breaches that had lasted, and ended while their alerts were deferred.'),
      delayMs: z
        .number()
        .nullable()
        .describe('Median from a breach to its first notification; null without one.'),
    })
    .describe('What `tocsin tune` tried.'),
  incidents: incidentRowSchema,
  noise: noiseRow,
  changes: z.object({
    change: z.enum(['added', 'removed', 'changed', 'unreadable']),
    table: z.string(),
    key: z.string(),
    pages: z.number().optional(),
    before: z.unknown().optional(),
    after: z.unknown().optional(),
  }),
} as const;

export type ListName = keyof typeof ROWS;
export type ListRow<Name extends ListName> = z.infer<(typeof ROWS)[Name]>;

const problem = z.looseObject({ message: z.string() });

const LISTS = Object.fromEntries(
  Object.entries(ROWS).map(([name, row]) => [
    name,
    z.object({ schema: z.literal(listSchemaName(name)), [name]: z.array(row) }),
  ]),
);

/** The keys of an answer that only a form needs. The command line prints the sentences alone. */
const FOR_FORMS = { warningParts: true } as const;
const warnings = z.array(z.string()).describe('The sentence of each warning.');

/** The schema of every document, keyed by the NAME in `tocsin.NAME/VERSION`. */
export const DOCUMENTS: Readonly<Record<string, z.ZodType>> = {
  ...LISTS,
  explain: storiesSchema,
  replay: replaySchema,
  against: againstSchema,
  commands: commandsSchema,
  readings: readingsSchema,
  incident: incidentDocumentSchema,
  plan: planSchema,
  report: reportSchema,
  review: reviewSchema,
  whatif: whatIfSchema,
  verify: z.object({
    schema: z.literal('tocsin.verify/1'),
    isOneRecord: z.boolean(),
    clusterIds: z.array(z.string()),
    common: z.object({ from: z.number(), to: z.number(), chain: z.string() }).nullable(),
    stores: z.array(
      z.looseObject({
        directory: z.string(),
        firstIndex: z.number(),
        lastIndex: z.number(),
        lastAt: optionalTime,
        snapshots: z.number(),
        chain: z.string().nullable(),
        partsAt: z.number().nullable(),
        isUncommitted: z.boolean(),
        damages: z.array(z.string()),
        missing: z.array(z.array(z.number())),
        journal: z
          .object({
            files: z.number(),
            comparedEntries: z.number(),
            differences: z.array(z.string()),
            damages: z.array(z.string()),
          })
          .optional(),
      }),
    ),
    snapshots: z.array(
      z.object({
        index: z.number(),
        at: optionalTime,
        roots: z.array(z.object({ root: z.string(), directories: z.array(z.string()) })),
      }),
    ),
  }),
  message: messageSchema.unwrap().extend({
    schema: z.literal('tocsin.message/1'),
    notification: z.string(),
    at: time.describe('When it was decided.'),
    onCall: z
      .string()
      .optional()
      .describe('Its recipient, step, fallback or digest, and who had acknowledged, in words.'),
  }),
  check: z.object({
    schema: z.literal('tocsin.check/1'),
    file: z.string(),
    ok: z.boolean(),
    summary: z.string().nullable(),
    problems: z.array(problem),
    warnings: z.array(problem),
  }),
  snapshot: z.object({
    schema: z.literal('tocsin.snapshot/1'),
    snapshot: z.looseObject({
      index: z.number(),
      at: z.number(),
      root: z.string(),
      shown: z
        .object({ tables: z.array(z.string()), where: z.string().nullable() })
        .optional()
        .describe('What --table and --where selected; absent where everything is shown.'),
    }),
    state: z
      .record(z.string(), z.unknown())
      .describe('Rows by table and key, as this build stores them.'),
  }),
  preview: previewSchema.pick({ series: true, alerts: true, notifications: true }).extend({
    schema: z.literal('tocsin.preview/1'),
    checks: z
      .array(
        previewSchema.omit(FOR_FORMS).extend({ name: z.string(), alerts: z.number(), warnings }),
      )
      .describe('Each check of the file; the other fields are their sums.'),
  }),
  invitation: invitationSchema.omit(FOR_FORMS).extend({
    schema: z.literal('tocsin.invitation/1'),
    person: z.string(),
    warnings,
  }),
  token: createdTokenSchema.extend({ schema: z.literal('tocsin.token/1') }),
  finalize: finalizedSchema.extend({ schema: z.literal('tocsin.finalize/1') }),
  status: z.looseObject({
    schema: z.literal('tocsin.status/1'),
    name: z.string(),
    role: z.string(),
  }),
};
