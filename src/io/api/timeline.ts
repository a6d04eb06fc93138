/** The events of the time line as JSON: what `tocsin replay` prints, one schema for each kind. */

import { z } from 'zod';
import { actorSchema, labels, optionalTime, time } from './words.ts';

const fingerprints = z.array(z.string()).readonly();
const actor = actorSchema.nullable();

const matcher = z.object({
  name: z.string(),
  op: z.enum(['=', '!=', '=~', '!~']),
  value: z.string(),
});

const place = {
  index: z.number(),
  at: optionalTime,
  effectUnknown: z
    .literal(true)
    .optional()
    .describe('The state is not known: whether this took effect is not known either.'),
};

const ofNotification = {
  notification: z.string(),
  integration: z.string(),
  group: z.string(),
  firing: fingerprints,
  resolved: fingerprints,
};

const decision = {
  integration: z.string(),
  reason: z.string(),
  notification: z.string().nullable(),
  group: z.string(),
  tickAt: optionalTime,
  firing: fingerprints,
  resolved: fingerprints,
  muted: z
    .array(z.object({ fingerprint: z.string(), by: z.array(z.string()).readonly() }))
    .readonly(),
};

const ofCheck = {
  check: z.string(),
  series: z.string(),
  labels,
  fingerprint: z.string(),
};

function event<What extends string, Shape extends z.ZodRawShape>(what: What, shape: Shape) {
  return z.strictObject({ ...place, what: z.literal(what), ...shape });
}

export const timelineEventSchema = z.discriminatedUnion('what', [
  event('leader', {
    node: z.string(),
    term: z.number(),
    previousAt: optionalTime,
    leaderlessMs: z.number(),
  }),
  event('gap', {
    cause: z.string(),
    quietMs: z.number(),
    missingFrom: z.number(),
    missingTo: z.number().nullable(),
    knownFrom: z.number().nullable(),
    knownAt: optionalTime,
  }),
  event('interval', { name: z.string(), state: z.enum(['begins', 'ends']) }),
  event('lost', {
    node: z.string(),
    withinMs: z.number(),
    count: z.number(),
    losses: z.array(z.object({ reason: z.string(), count: z.number() })).readonly(),
  }),
  event('config', {
    origin: z.string(),
    checks: z.number(),
    receivers: z.number(),
    routes: z.number(),
    inhibitRules: z.number(),
    timeIntervals: z.number(),
    monitors: z.number(),
    changes: z.array(z.string()).readonly().nullable(),
    actor,
  }),
  event('admin', { action: z.string(), subject: z.string(), detail: z.string(), actor }),
  event('silence', {
    id: z.string(),
    edits: z.string().nullable(),
    matchers: z.array(matcher).readonly(),
    startsAt: optionalTime,
    endsAt: optionalTime,
    createdBy: z.string(),
    comment: z.string(),
    actor,
  }),
  event('expired', {
    id: z.string(),
    cause: z.string(),
    matchers: z.array(matcher).readonly(),
    createdBy: z.string(),
    actor: actor.optional(),
  }),
  event('breach', {
    ...ofCheck,
    value: z.number().nullable(),
    condition: z.string(),
    firesAt: optionalTime,
  }),
  event('recovered', ofCheck),
  event('deferred', { ...ofCheck, limit: z.enum(['max_alerts', 'memory']) }),
  event('firing', {
    fingerprint: z.string(),
    labels,
    check: z.string().nullable(),
    value: z.number().nullable(),
    pushedBy: z.string().nullable(),
    startsAt: optionalTime,
    annotations: labels,
    generatorUrl: z.string(),
  }),
  event('resolved', {
    fingerprint: z.string(),
    labels,
    cause: z.string(),
    pushedBy: z.string().nullable(),
  }),
  event('dropped', { fingerprint: z.string(), labels, group: z.string(), receiver: z.string() }),
  event('notify', decision),
  event('withhold', decision),
  event('attempt', {
    ...ofNotification,
    try: z.number(),
    node: z.string(),
    possibleDuplicate: z.boolean(),
    key: z.string(),
  }),
  event('outcome', {
    ...ofNotification,
    try: z.number(),
    result: z.enum(['delivered', 'retry', 'rejected', 'unknown']),
    status: z.number(),
    detail: z.string(),
    tookMs: z.number(),
    nextTryAt: optionalTime,
  }),
  event('replaced', {
    ...ofNotification,
    cause: z.string(),
    replacedBy: z.string().nullable(),
  }),
  event('ignored', { command: z.string(), subject: z.string(), why: z.string() }),
  event('damage', { file: z.string(), offset: z.number(), problem: z.string() }),
  event('unreadable', { problem: z.string() }),
  event('snapshot', { root: z.string() }),
]);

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
  moments: z.array(timelineEventSchema),
  summary: replaySummarySchema,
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
