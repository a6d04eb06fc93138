/** The definitions of the configuration, each with its status, and the changes of those that the API owns. */

import { z } from 'zod';
import { DEFINITION_KINDS, type DefinitionKind } from '../../commands/definitions.ts';
import { unknownSchema } from './evaluations.ts';
import { inHeader, inPath, inQuery, json, type Operation } from './operation.ts';
import { optionalTime } from './words.ts';

export { DEFINITION_KINDS, type DefinitionKind };

const unmatchedSchema = z.object({
  input: z.string().describe('`series` for a single pattern.'),
  pattern: z.string(),
  nearest: z
    .array(z.string())
    .readonly()
    .describe('Up to 3 similar series names; in a list only for the first 20 such patterns.'),
  isExcluded: z
    .literal(true)
    .optional()
    .describe('The pattern has series, and `exclude` leaves all of them out.'),
});

export type UnmatchedInput = z.infer<typeof unmatchedSchema>;

export const checkStatusSchema = z.object({
  series: z.number().describe('Series that it matches.'),
  pending: z.number().describe('Its pending alerts, deferred ones included.'),
  firing: z.number(),
  unmatched: z
    .array(unmatchedSchema)
    .readonly()
    .optional()
    .describe('Its patterns that match no series; absent without any.'),
  unknown: unknownSchema
    .extend({
      count: z
        .number()
        .describe('Instances without an alert that have no value, or were not evaluated.'),
      of: z.number().describe('All instances of the check.'),
      instance: z
        .string()
        .describe('The name of the instance that `cause` and `reason` are about.'),
    })
    .optional()
    .describe('Its unknown instances; absent without any, and if no pattern matches a series.'),
});

export type CheckStatus = z.infer<typeof checkStatusSchema>;

const pingSchema = z.object({
  at: z.string().describe('RFC 3339.'),
  kind: z.enum(['success', 'fail', 'start', 'log']),
  exitStatus: z.number().nullable(),
  runId: z.string().nullable().describe('The query parameter `rid`.'),
  durationMs: z.number().nullable().describe('For a success or a failure whose start is known.'),
  output: z.string().describe('The end of the body.'),
});

export type PingAnswer = z.infer<typeof pingSchema>;

export const heartbeatStatusSchema = z.looseObject({
  state: z.enum(['new', 'up', 'down']),
  lastPingAt: optionalTime,
  dueAt: optionalTime,
  firesAt: optionalTime.optional().describe('When its alert fires unless a ping comes first.'),
  startedAt: optionalTime.optional().describe('The start of the newest run, until it ends.'),
  reason: z.enum(['late', 'failed', 'overrun']).nullable().optional(),
  pings: z
    .array(pingSchema)
    .readonly()
    .optional()
    .describe(
      'Its last 20 pings, the newest first. Absent without any, and in the list of all heartbeats.',
    ),
});

export const monitorStatusSchema = z.looseObject({
  members: z.array(z.string()).readonly().describe('Names of the members that poll it.'),
  problem: z.string().nullable().describe('Why the last poll failed; null when it did not.'),
  lastPollAt: optionalTime.optional(),
  failingSince: optionalTime.optional(),
});

const itemOf = <Status extends z.ZodType>(status: Status) =>
  z.object({
    name: z.string(),
    owner: z.enum(['file', 'api']),
    version: z.number().describe('Log index of the entry that applied it.'),
    definition: z
      .record(z.string(), z.unknown())
      .describe('The item of the configuration as it was written; secrets are `<secret>`.'),
    status,
    warnings: z.array(z.string()).optional().describe('Only from `PUT`; absent without any.'),
  });

export const ITEM_SCHEMAS = {
  checks: itemOf(checkStatusSchema),
  heartbeats: itemOf(heartbeatStatusSchema),
  monitors: itemOf(monitorStatusSchema),
  receivers: itemOf(z.object({})),
  time_intervals: itemOf(z.object({})),
} as const satisfies Record<DefinitionKind, z.ZodType>;

/** A row of `tocsin definition ls`. */
export const listedDefinitionSchema = itemOf(z.record(z.string(), z.unknown())).extend({
  kind: z.enum(DEFINITION_KINDS),
});

export type DefinitionItem<Kind extends DefinitionKind = DefinitionKind> = z.infer<
  (typeof ITEM_SCHEMAS)[Kind]
>;

const NAME = inPath('name', 'Percent-encoded.');
const IF_MATCH = inHeader(
  'If-Match',
  'The version that it must have, as its `ETag` gives it; else 412.',
);

/** Receivers and monitors make members call an address. */
const scopeOf = (kind: DefinitionKind): Operation['scope'] =>
  kind === 'receivers' || kind === 'monitors' ? 'admin' : 'define';

const operationsOf = (kind: DefinitionKind): readonly Operation[] => [
  {
    method: 'GET',
    path: `/${kind}`,
    scope: 'read',
    summary: `The \`${kind}\` of the configuration, each with its status.`,
    answer: json(z.array(ITEM_SCHEMAS[kind])),
  },
  {
    method: 'GET',
    path: `/${kind}/{name}`,
    scope: 'read',
    summary:
      kind === 'checks' ? 'One of them; the first, if several have the name.' : 'One of them.',
    parameters: [NAME],
    answer: json(ITEM_SCHEMAS[kind]),
  },
  {
    method: 'PUT',
    path: `/${kind}/{name}`,
    scope: scopeOf(kind),
    summary: 'Creates or replaces one that the API owns.',
    parameters: [
      NAME,
      IF_MATCH,
      inHeader('If-None-Match', '`*`: the name must be free; else 412.'),
      inQuery('onlyIfChanged', 'Keeps the version if nothing differs.', z.boolean()),
    ],
    body: json(z.record(z.string(), z.unknown())),
    answer: json(ITEM_SCHEMAS[kind]),
    creates: true,
  },
  {
    method: 'DELETE',
    path: `/${kind}/{name}`,
    scope: scopeOf(kind),
    summary: 'Deletes one that the API owns.',
    parameters: [NAME, IF_MATCH],
    answer: json(z.object({ ok: z.literal(true) })),
  },
];

export const DEFINITION_OPERATIONS: readonly Operation[] = [
  ...DEFINITION_KINDS.flatMap(operationsOf),
  {
    method: 'GET',
    path: '/definitions',
    scope: 'read',
    summary:
      'All that the API owns, as sections of the configuration file; secrets are `<secret>`.',
    answer: { 'application/yaml': null },
  },
];
