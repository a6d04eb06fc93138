/**
 * The schemas of Alertmanager's API v2, as Tocsin's server writes it and Tocsin's clients read it. The names come from
 * Alertmanager's OpenAPI document, which is the contract.
 */

import { z } from 'zod';
import { labels, stringList, time } from './common-schemas.ts';
import { inQuery, json, type Operations } from './operation.ts';
import { selectionSchema } from './selection.ts';
import { standingSchema } from './standing.ts';

const names = z.array(z.object({ name: z.string() })).readonly();

/** An item of `GET /api/v2/alerts`. */
export const alertSchema = z.object({
  annotations: labels,
  endsAt: time,
  fingerprint: z.string(),
  receivers: names,
  startsAt: time,
  status: z.object({
    inhibitedBy: stringList,
    mutedBy: stringList,
    silencedBy: stringList,
    state: z.enum(['active', 'suppressed', 'unprocessed']),
  }),
  updatedAt: time,
  generatorURL: z.string(),
  labels,
});

/** An alert in the answer to a request with `owners=true` or `standing=true`. */
export const ownedAlertSchema = alertSchema.extend({
  policies: stringList.optional().describe('With `owners`: the policies of the alert.'),
  teams: stringList.optional().describe('With `owners`: the teams that own these policies.'),
  standing: standingSchema.optional().describe('With `standing`: how the alert stands.'),
});

export type AlertAnswer = z.infer<typeof ownedAlertSchema>;

/** An item of `GET /api/v2/alerts/groups`. */
export const alertGroupSchema = z.object({
  alerts: z.array(alertSchema).readonly(),
  labels,
  receiver: z.object({ name: z.string() }),
  routeLabels: labels,
});

/** An item of the body of `POST /api/v2/alerts`. */
export interface PostedAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** In RFC 3339. Defaults to now. */
  readonly startsAt?: string;
  /** In RFC 3339. Defaults to `resolve_timeout` from now. */
  readonly endsAt?: string;
  readonly generatorURL?: string;
}

export const matcherSchema = z.object({
  isEqual: z.boolean(),
  isRegex: z.boolean(),
  name: z.string(),
  value: z.string(),
});

/** An item of `GET /api/v2/silences`, and the answer of `GET /api/v2/silence/{id}`. */
export const silenceSchema = z.object({
  id: z.string(),
  status: z.object({ state: z.enum(['active', 'pending', 'expired']) }),
  updatedAt: time,
  annotations: labels.optional(),
  comment: z.string(),
  createdBy: z.string(),
  user: z
    .string()
    .optional()
    .describe('The authenticated user who has created or last edited the silence.'),
  endsAt: time,
  matchers: z.array(matcherSchema).readonly(),
  startsAt: time,
});

export type SilenceAnswer = z.infer<typeof silenceSchema>;

/** The answer of `POST /api/v2/silences`. */
export const silenceIdSchema = z.object({
  silenceID: z.string(),
  warnings: stringList
    .optional()
    .describe(
      'Present only if this cluster forwards alerts, because a silence does not stop forwarding.',
    ),
});

export type SilenceIdAnswer = z.infer<typeof silenceIdSchema>;

/** The answer of `GET /api/v2/status`. */
export const clusterStatusSchema = z.lazy(() =>
  z.object({
    cluster: z.object({
      name: z.string(),
      peers: z.array(z.object({ address: z.string(), name: z.string() })).readonly(),
      status: z.enum(['ready', 'settling']),
    }),
    config: z.object({ original: z.string() }),
    uptime: time,
    versionInfo: z.object({
      branch: z.string(),
      buildDate: z.string(),
      buildUser: z.string(),
      goVersion: z.string(),
      revision: z.string(),
      version: z.string(),
    }),
  }),
);

export type ClusterStatusAnswer = z.infer<typeof clusterStatusSchema>;

/** The body of `POST /api/v2/silences`. With an `id`, the request edits that silence. */
export type PostedSilence = Pick<
  SilenceAnswer,
  'annotations' | 'comment' | 'createdBy' | 'endsAt' | 'startsAt'
> & {
  readonly id?: string;
  readonly matchers: readonly (Omit<z.infer<typeof matcherSchema>, 'isEqual'> & {
    readonly isEqual?: boolean;
  })[];
};

/** The maximum number of fingerprints in one request, which makes a URL of 4 kB. */
export const ALERTS_ASKED_MAX = 200;

/** The operations of Tocsin's own API that return alerts in the format of API v2. */
export const ALERT_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/alerts',
    scope: 'read',
    hasPast: true,
    summary:
      'Firing alerts in the format of API v2: either the alerts with given fingerprints, or the most urgent unmuted alerts.',
    parameters: [
      inQuery('fingerprint', `Repeated for each alert, at most ${ALERTS_ASKED_MAX}.`),
      inQuery(
        'first',
        `Instead of fingerprints: the number of most urgent alerts, at most ${ALERTS_ASKED_MAX}.`,
        z.int().min(1),
      ),
      inQuery('filter', 'A matcher; an alert must satisfy all of them.'),
      inQuery(
        'owners',
        'If `true`, each alert also has its `policies` and `teams`. `GET /api/v2/alerts` takes this parameter too.',
      ),
      inQuery(
        'standing',
        'If `true`, each alert also has its `standing`. `GET /api/v2/alerts` takes this parameter too.',
      ),
    ],
    answer: json(z.array(ownedAlertSchema)),
  },
  preview: {
    method: 'POST',
    path: '/alerts/preview',
    scope: 'read',
    summary:
      'Lists the firing alerts that an action with this body would select now. It changes nothing.',
    body: json(selectionSchema),
    answer: json(z.array(ownedAlertSchema)),
  },
} as const satisfies Operations;
