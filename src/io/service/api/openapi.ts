/**
 * Generates the OpenAPI document of Tocsin's own API from the list of operations and their schemas.
 *
 * The document matches the server, because the server's routes and response types come from the same list and schemas.
 * Clients must expect new fields in responses at any time.
 */

import { z } from 'zod';
import { auditSchema, configSchema, observedSchema } from './administration.ts';
import { actorSchema } from './common-schemas.ts';
import { checkStatusSchema, ITEM_SCHEMAS } from './definitions.ts';
import { evaluationSchema } from './evaluations.ts';
import { appliedEventSchema, reloadEventSchema } from './events.ts';
import { readingsSchema, timelineLineSchema, toolLineSchema } from './history.ts';
import { explainedAlertSchema, explanationSchema, notificationSchema } from './notifications.ts';
import { TOCSIN_API, type Bodies, type Operation, type Parameter } from './operation.ts';
import { AT, OPERATIONS } from './operations.ts';
import { PROBLEM_JSON, problemSchema } from './problems.ts';
import { sendersSchema } from './senders.ts';
import { attentionSchema, memberSchema, membersSchema, nodeStatusSchema } from './status.ts';
import { storiesSchema } from './stories.ts';

/** Schemas that get a name in the document; the others are inline. */
const NAMED = {
  Actor: actorSchema,
  AppliedEvent: appliedEventSchema,
  Attention: attentionSchema,
  Audit: auditSchema,
  Check: ITEM_SCHEMAS.checks,
  CheckStatus: checkStatusSchema,
  Config: configSchema,
  EscalationDefinition: ITEM_SCHEMAS.escalations,
  Evaluation: evaluationSchema,
  ExplainedAlert: explainedAlertSchema,
  Explanation: explanationSchema,
  Heartbeat: ITEM_SCHEMAS.heartbeats,
  Member: memberSchema,
  Members: membersSchema,
  Monitor: ITEM_SCHEMAS.monitors,
  NodeStatus: nodeStatusSchema,
  Notification: notificationSchema,
  Observed: observedSchema,
  PersonDefinition: ITEM_SCHEMAS.people,
  Problem: problemSchema,
  Readings: readingsSchema,
  Receiver: ITEM_SCHEMAS.receivers,
  ReloadEvent: reloadEventSchema,
  ScheduleDefinition: ITEM_SCHEMAS.schedules,
  Senders: sendersSchema,
  Stories: storiesSchema,
  TimeInterval: ITEM_SCHEMAS.time_intervals,
  TimelineLine: timelineLineSchema,
  ToolLine: toolLineSchema,
} as const;

type Json = Readonly<Record<string, unknown>>;

/** Returns the OpenAPI document. `prefix` is the value of `--http-prefix`. */
export function openApiDocument(version: string, prefix: string): Json {
  const registry = z.registry<{ id: string }>();
  for (const [id, schema] of Object.entries(NAMED)) registry.add(schema, { id });
  const inline = new Map<z.ZodType, string>();
  for (const schema of OPERATIONS.flatMap(schemasOf)) {
    if (registry.has(schema) || inline.has(schema)) continue;
    inline.set(schema, `inline${inline.size}`);
    registry.add(schema, { id: `inline${inline.size - 1}` });
  }
  const { schemas } = z.toJSONSchema(registry, {
    uri: (id) => `#/components/schemas/${id}`,
    override: ({ jsonSchema }) => {
      delete jsonSchema.readOnly;
      if (jsonSchema.additionalProperties === false) delete jsonSchema.additionalProperties;
    },
  });
  const bare = (id: string): Json => {
    const { $id: _, $schema: __, ...schema } = schemas[id] ?? {};
    // The schema of one operation can be part of another schema. It has no name, so it is written out there too.
    return JSON.parse(JSON.stringify(schema), (_key, value: unknown) => {
      const inner = /inline\d+$/.exec((value as { readonly $ref?: string } | null)?.$ref ?? '');
      return inner === null ? value : bare(inner[0]);
    }) as Json;
  };
  const schemaOf = (schema: z.ZodType): Json => {
    const id = inline.get(schema);
    return id === undefined
      ? { $ref: `#/components/schemas/${registry.get(schema)?.id ?? ''}` }
      : bare(id);
  };
  const paths: Record<string, Record<string, Json>> = {};
  for (const operation of OPERATIONS) {
    const path = (paths[TOCSIN_API + operation.path] ??= {});
    path[operation.method.toLowerCase()] = operationJson(operation, schemaOf);
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Tocsin',
      version,
      description:
        "Tocsin's own API. Alertmanager's API v2 is served under /api/v2, as Alertmanager documents it.",
    },
    servers: [{ url: prefix === '' ? '/' : prefix }],
    paths,
    components: {
      schemas: Object.fromEntries(Object.keys(NAMED).map((id) => [id, bare(id)])),
    },
  };
}

function parametersOf({ hasPast = false, parameters = [] }: Operation): readonly Parameter[] {
  return hasPast ? [...parameters, AT] : parameters;
}

function schemasOf(operation: Operation): readonly z.ZodType[] {
  const { answer, body = {} } = operation;
  const bodies = [...Object.values(answer), ...Object.values(body)];
  return [
    ...bodies.filter((each) => each !== null),
    ...parametersOf(operation).map(({ schema }) => schema),
  ];
}

function operationJson(operation: Operation, schemaOf: (schema: z.ZodType) => Json): Json {
  const { answer, body, method, path, scope, summary } = operation;
  const parameters = parametersOf(operation);
  const content = (bodies: Bodies): Json =>
    Object.fromEntries(
      Object.entries(bodies).map(([type, schema]) => [
        type,
        schema === null ? {} : { schema: schemaOf(schema) },
      ]),
    );
  return {
    operationId: `${method.toLowerCase()}${path.replaceAll(/\W+(\w?)/g, (_, letter: string) => letter.toUpperCase())}`,
    summary,
    description:
      scope === 'public'
        ? 'Requires no credential.'
        : `Requires a credential with ${scope === 'any' ? 'any scope' : `the scope \`${scope}\``} if authentication is enabled.`,
    ...(parameters.length === 0
      ? {}
      : {
          parameters: parameters.map(({ schema, ...parameter }) => ({
            ...parameter,
            schema: schemaOf(schema),
          })),
        }),
    ...(body === undefined ? {} : { requestBody: { required: true, content: content(body) } }),
    responses: {
      200: { description: 'Done.', content: content(answer) },
      ...(operation.creates && { 201: { description: 'Created.', content: content(answer) } }),
      ...(operation.canWait && { 202: { description: 'Waiting.', content: content(answer) } }),
      default: {
        description: 'The request failed, or its outcome is unknown; the body gives the reason.',
        content: content({ [PROBLEM_JSON]: problemSchema }),
      },
    },
  };
}
