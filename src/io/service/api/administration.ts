/** The API schemas for pushing readings, and for the configuration, the members and the audit log. */

import { z } from 'zod';
import type { AuditAction } from '#commands/cluster/audit-actions.ts';
import { ROLES, SCOPES } from '#commands/cluster/roles.ts';
import { BACKUP_KEY_FILE, BACKUP_KEY_HEADER } from './backup-key.ts';
import { actorSchema, optionalTime, trueOrAbsent } from './common-schemas.ts';
import {
  AT_ANY_TIME,
  inHeader,
  inPath,
  inQuery,
  json,
  limitParameter,
  required,
  type Operations,
} from './operation.ts';

export type { AuditAction };

const readingSchema = z.object({
  series: z.string(),
  value: z.number(),
  time: z
    .union([z.number(), z.string()])
    .optional()
    .describe('Seconds since 1970, or RFC 3339. If absent or -1, the time is now.'),
});

const scopes = z
  .array(z.enum(SCOPES))
  .readonly()
  .describe('The scopes of the client, including the scopes that they imply.');

const person = z
  .string()
  .nullable()
  .describe(
    "The person of the account, or the person whose `email` is the signed-in user's verified address, or whose `login` is the user of the password. Null if there is no such person.",
  );

const teams = z
  .array(z.string())
  .readonly()
  .optional()
  .describe('The teams that the client is a member of. Absent if the cluster has no teams.');

export const meSchema = z.object({
  name: z.string().describe('The name under which the audit records the client.'),
  scopes,
  person,
  teams,
});

export type MeAnswer = z.infer<typeof meSchema>;

/** The answer of `GET /login/methods`, which tells the web interface which ways to sign in it can offer. */
export interface SignInMethods extends Readonly<Record<'oidc' | 'password' | 'token', boolean>> {
  /** Present with `--accounts`. `needsAdmin` is true if no account with the role `admin` has a password. */
  readonly accounts?: { readonly needsAdmin: boolean };
  /** Present with `proxy_auth`. `problem` says why the headers of this request are not believed, or is null. */
  readonly proxy?: { readonly problem: string | null };
}

export const accessSchema = z.object({
  actor: actorSchema.describe('The authenticated identity of the client.'),
  scopes,
  teams,
  hasAccounts: trueOrAbsent.describe(
    'Present if this member accepts accounts, as it does with `--accounts`.',
  ),
  role: z.enum(ROLES).optional().describe('Present if the client has signed in with an account.'),
  signedIn: z
    .object({ by: z.enum(['oidc', 'proxy', 'password', 'account']), person })
    .optional()
    .describe(
      "Present if the client has signed in with `oidc` or `proxy_auth`, or with an account. `password` means basic authentication with an account, or with a person's `login`.",
    ),
  matchedPerson: z
    .string()
    .optional()
    .describe(
      "For a user of `basic_auth_users` who is nobody's `login`: the person with the user's name or e-mail address. The routes below `/me` serve that person.",
    ),
});

export type AccessAnswer = z.infer<typeof accessSchema>;

export const observationsSchema = z.union([
  z.array(readingSchema),
  z.object({ readings: z.array(readingSchema) }),
]);

export const observedSchema = z.object({
  index: z.number().describe('Log index of the last entry with these readings.'),
  at: z.number().describe('Log time in epoch milliseconds.'),
  count: z.number().describe('The number of readings that are evaluated.'),
  late: z.number().optional().describe('The number of readings that are too old to be evaluated.'),
  otherShard: z
    .number()
    .optional()
    .describe('The number of readings that were dropped because other shards own their series.'),
});

export type ObservedAnswer = z.infer<typeof observedSchema>;

export const configSchema = z.object({
  index: z.number().nullable(),
  origin: z.string().nullable().describe('The file that the configuration was read from.'),
  original: z.string().describe('The applied configuration as it was written, without secrets.'),
});

export type ConfigAnswer = z.infer<typeof configSchema>;

export const configurationsSchema = z.lazy(() =>
  z
    .array(
      z.object({
        index: z
          .number()
          .describe(
            'The log index at which the configuration was applied. `config?at=INDEX` returns its text.',
          ),
        at: optionalTime,
        origin: z.string().describe('The file that the configuration was read from.'),
        actor: actorSchema
          .nullable()
          .describe('Who applied the configuration, or null if that is unknown.'),
        definitions: z
          .array(
            z.object({
              index: z.number(),
              at: optionalTime,
              kind: z.string(),
              name: z.string(),
              change: z.enum(['created', 'changed', 'deleted']),
              actor: actorSchema.nullable(),
            }),
          )
          .optional()
          .describe(
            'The definitions that the API changed while this configuration was in force, newest first. Absent if there are none.',
          ),
      }),
    )
    .readonly(),
);

export type ConfigurationsAnswer = z.infer<typeof configurationsSchema>;

export const transferSchema = z.object({
  to: z
    .string()
    .nullable()
    .describe('The name or node id of the new leader. With null, the current leader chooses.'),
});

export const doneSchema = z.object({ ok: z.literal(true) });

export type DoneAnswer = z.infer<typeof doneSchema>;

export const finalizedSchema = doneSchema.extend({
  changed: z.boolean().describe('False if there was no upgrade to finalize.'),
  reducerVersion: z.number().describe('The reducer version that is now in force.'),
});

export type FinalizedAnswer = z.infer<typeof finalizedSchema>;

export const auditSchema = z.lazy(() =>
  z.object({
    recording: z
      .boolean()
      .describe(
        'Whether actions are being recorded. It is false only with `at`, for a time before reducer version 3, which introduced the audit log.',
      ),
    events: z
      .array(
        z.object({
          id: z.number(),
          index: z.number(),
          at: optionalTime,
          action: z.string(),
          subject: z.string(),
          detail: z.string(),
          actor: actorSchema.nullable(),
          createdBy: z
            .string()
            .nullable()
            .describe('The author of the silence, as given by the client.'),
          rename: z
            .object({ from: z.string(), to: z.string() })
            .optional()
            .describe(
              'Present in the deletion and the creation that make up a rename: their subjects.',
            ),
        }),
      )
      .readonly(),
    next: z
      .number()
      .nullable()
      .describe('Pass this as `before` to get the next older events. Null if there are none.'),
  }),
);

export type AuditAnswer = z.infer<typeof auditSchema>;

export const ADMINISTRATION_OPERATIONS = {
  observe: {
    method: 'POST',
    path: '/observations',
    scope: 'push',
    hasLargeBody: true,
    carriesAlerts: true,
    summary:
      'Pushes readings, and responds once they are committed. If one reading is malformed, none is committed.',
    body: { ...json(observationsSchema), 'text/plain': z.string().describe('Carbon lines.') },
    answer: json(observedSchema),
  },
  config: {
    method: 'GET',
    path: '/config',
    scope: 'read',
    hasPast: true,
    summary: 'The applied configuration, without secrets.',
    answer: json(configSchema),
  },
  configurations: {
    method: 'GET',
    path: '/configurations',
    scope: 'read',
    needs: 'state',
    skipsReadLimit: true,
    hasPast: true,
    summary: 'The applied configurations, newest first, and who applied them.',
    answer: json(configurationsSchema),
  },
  removeMember: {
    method: 'DELETE',
    path: '/members/{node}',
    scope: 'admin',
    summary: 'Removes a member permanently.',
    parameters: [inPath('node', 'A member name, or a node id if the name is ambiguous.')],
    answer: json(doneSchema),
  },
  transferLeadership: {
    method: 'POST',
    path: '/leader',
    scope: 'admin',
    summary: 'Transfers leadership.',
    body: json(transferSchema),
    answer: json(doneSchema),
  },
  finalize: {
    method: 'POST',
    path: '/finalize',
    scope: 'admin',
    summary: 'Finalizes an upgrade: members can no longer go back to their earlier release.',
    answer: json(finalizedSchema),
  },
  backup: {
    method: 'GET',
    path: '/backup',
    scope: 'admin',
    skipsReadLimit: true,
    summary: 'Downloads the state of this node as one file. Only for clients on the same machine.',
    parameters: [
      required(
        inHeader(
          BACKUP_KEY_HEADER,
          `The content of ${BACKUP_KEY_FILE} in the data directory of the node.`,
        ),
      ),
    ],
    answer: { 'application/octet-stream': null },
  },
  audit: {
    method: 'GET',
    path: '/audit',
    scope: 'admin',
    hasPast: true,
    summary: 'The audit log of user actions, newest first.',
    parameters: [
      limitParameter('Maximum number of events (default: 100).'),
      inQuery('before', 'Lists only the events before the event with this id.', z.int().min(1)),
    ],
    answer: json(auditSchema),
  },
  access: {
    method: 'GET',
    path: '/access',
    scope: 'read',
    ...AT_ANY_TIME,
    summary: 'The identity and scopes of the client.',
    answer: json(accessSchema),
  },
  me: {
    method: 'GET',
    path: '/me',
    scope: 'any',
    ...AT_ANY_TIME,
    summary: 'The name, the scopes and the person of the client.',
    answer: json(meSchema),
  },
  openApi: {
    method: 'GET',
    path: '/openapi.json',
    scope: 'read',
    ...AT_ANY_TIME,
    summary: 'The OpenAPI description of this API.',
    answer: json(z.object({ openapi: z.string() }).loose()),
  },
} as const satisfies Operations;
