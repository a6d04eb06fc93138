/** The API schemas for the routing tree, and for the routes that an alert with given labels would take. */

import { z } from 'zod';
import { failingIntegrationSchema } from './alert-details.ts';
import { labels, owningTeam, stringList, time, trueOrAbsent } from './common-schemas.ts';
import { inQuery, json, type Operations } from './operation.ts';
import { messageList } from './problems.ts';

/** The most routes that `GET /routing` lists, because a page shows all of them. `count` tells if there are more. */
export const ROUTES_LISTED_MAX = 2_000;

const owner = z.enum(['file', 'api']);

const matcherSchema = z.object({
  name: z.string(),
  operator: z.enum(['=', '!=', '=~', '!~']),
  value: z.string(),
});

const routeSchema = z.object({
  id: z.number().describe('Identifies the route until the configuration changes. The root is 0.'),
  parent: z.number().nullable().describe('The id of the parent route. Null for the root.'),
  ownRouteOf: z
    .string()
    .nullable()
    .describe(
      'The check, heartbeat or intake whose `routes` have this route. Null in the routing tree.',
    ),
  isOfIntake: trueOrAbsent.describe('Present if `ownRouteOf` names an intake.'),
  subscription: z
    .string()
    .optional()
    .describe('The subscription to which this route belongs. It is tried beside the routing tree.'),
  otherwise: trueOrAbsent.describe('Present if the subscription has `otherwise`.'),
  matchers: z.array(matcherSchema).readonly(),
  continue: z.boolean(),
  receiver: z.string(),
  escalation: z.string().nullable().describe('The policy, even if it is inherited.'),
  groupBy: stringList.describe('The names of labels, or `...` for all labels.'),
  groupWaitMs: z.number(),
  groupIntervalMs: z.number(),
  repeatIntervalMs: z.number(),
  muteTimeIntervals: stringList,
  activeTimeIntervals: stringList,
});

export type ListedRoute = z.infer<typeof routeSchema>;

const recipientSchema = z.object({
  name: z.string(),
  owner,
  isPerson: z.boolean(),
  integrations: stringList.describe('The type of each channel.'),
  failing: z.array(failingIntegrationSchema).readonly(),
});

export type ListedRecipient = z.infer<typeof recipientSchema>;

const policySchema = z.object({
  name: z.string(),
  owner,
  team: owningTeam,
  steps: z
    .array(
      z.object({
        notify: stringList.describe('The schedules, people and receivers that the step names.'),
        recipients: stringList.describe('The people and receivers that the step would notify now.'),
        waitMs: z.number().nullable().describe('Null means the `repeat_interval` of the route.'),
      }),
    )
    .readonly(),
});

export type ListedPolicy = z.infer<typeof policySchema>;

const routingSchema = z.object({
  count: z.number().describe('The number of all routes.'),
  routes: z
    .array(routeSchema)
    .readonly()
    .describe(
      `At most ${ROUTES_LISTED_MAX} routes, depth first: the routing tree, the subscriptions, and then the own routes of checks, heartbeats and intakes.`,
    ),
  recipients: z.array(recipientSchema).readonly().describe('All receivers and people.'),
  escalations: z.array(policySchema).readonly(),
});

export type RoutingAnswer = z.infer<typeof routingSchema>;

const takenRouteSchema = routeSchema.extend({
  group: labels.describe('The labels of the group that the alert would join.'),
  yieldedBy: stringList
    .optional()
    .describe(
      'The subscriptions with `otherwise` that match the alert too, and yield it to this subscription. Absent if there are none.',
    ),
  isBesideTeam: z
    .literal(true)
    .optional()
    .describe(
      'Present if this subscription has `otherwise`, and takes the alert only because the subscriptions to which it yields can wake nobody now, or have not answered for a whole round.',
    ),
  mutedBy: z
    .array(z.object({ kind: z.enum(['inhibition', 'interval', 'silence']), subject: z.string() }))
    .readonly()
    .describe(
      'What would mute the alert on this route now. The subject is the fingerprint of an alert, the name of a time interval, or the id of a silence.',
    ),
});

export type TakenRoute = z.infer<typeof takenRouteSchema>;

const forecastMessageSchema = z.object({
  afterMs: z.number().describe('How long from now the message would be sent.'),
  receiver: z.string().describe('The name of a person or a receiver.'),
  integration: z.string(),
  isQuiet: z.boolean().describe('Whether the message makes no sound.'),
  policy: z.string().nullable().describe('Null unless a step of a policy sends the message.'),
  step: z.number().nullable(),
});

export type ForecastMessage = z.infer<typeof forecastMessageSchema>;

const forecastSchema = z.object({
  isFiring: z.boolean().describe('Whether an alert with exactly these labels fires already.'),
  ack: z
    .object({ author: z.string(), isHeld: z.boolean() })
    .nullable()
    .describe(
      'Who has acknowledged the alert. With `isHeld`, who has acknowledged a similar alert.',
    ),
  messages: z
    .array(forecastMessageSchema)
    .readonly()
    .describe('The messages in the order of time, without reminders and repeated steps.'),
  endsAfterMs: z.number().describe('How far the forecast has looked ahead.'),
  isComplete: z
    .boolean()
    .describe('False if the forecast ends before each policy of the alert has had a whole round.'),
});

export type Forecast = z.infer<typeof forecastSchema>;

export const subscriptionDraftSchema = z.object({
  subscription: z
    .record(z.string(), z.unknown())
    .describe('The subscription, with the keys of the file. Any key may still be missing.'),
  onlyFiring: z
    .boolean()
    .optional()
    .describe('If true, the log is not read, and only the alerts that fire now count.'),
});

const offeredLabelSchema = z.object({
  name: z.string(),
  values: z.array(z.object({ value: z.string(), alerts: z.number() })),
});

export type OfferedLabel = z.infer<typeof offeredLabelSchema>;

const subscriptionPreviewSchema = z.lazy(() =>
  z.object({
    matching: z
      .number()
      .describe('How many alerts match that fire now, or began in the last 24 hours.'),
    firing: z.number().describe('How many of the matching alerts fire now.'),
    yielded: z
      .number()
      .optional()
      .describe(
        'How many further alerts match, but are yielded to other subscriptions because of `otherwise`. Absent if there are none.',
      ),
    alerts: z
      .array(
        z.object({
          fingerprint: z.string(),
          labels,
          firedAt: time.describe('When the alert last began to fire.'),
          isFiring: z.boolean(),
          isMuted: z
            .boolean()
            .describe('Whether a time interval of the subscription muted it then.'),
          paged: stringList.describe('Whom the policy would have paged first.'),
        }),
      )
      .describe('The newest of the matching alerts.'),
    paged: z
      .array(z.object({ name: z.string(), alerts: z.number() }))
      .describe('Who would have been paged first, and for how many alerts.'),
    pagedNow: stringList.describe('Whom the policy would page first now.'),
    newlyPaging: stringList
      .optional()
      .describe(
        'Up to 20 names of the firing alerts that saving the subscription would send to its policy. Absent if there are none.',
      ),
    takenOver: z
      .number()
      .optional()
      .describe(
        'How many firing alerts saving would take from subscriptions with `otherwise`. Absent if there are none.',
      ),
    losses: z
      .array(z.string())
      .describe(
        'For an edit of a saved subscription: sentences that say which firing alerts would lose their policy or receiver.',
      ),
    alwaysFiring: stringList.describe(
      'The names of matching alerts that always fire, such as Watchdog.',
    ),
    ownRouted: stringList.describe(
      'The checks, heartbeats and intakes whose alerts match, but have own routes that replace the routing tree.',
    ),
    labels: z
      .array(offeredLabelSchema)
      .describe(
        'The frequent labels of the matching alerts that fire now. Without matchers, of all firing alerts.',
      ),
    dropped: z
      .array(
        z.object({
          route: z.string().describe('The matchers of the route.'),
          exclusion: z
            .string()
            .nullable()
            .describe('The matcher that leaves its alerts out, or null if no single matcher does.'),
        }),
      )
      .describe(
        'The routes that drop matching alerts on purpose. The subscription would notify of these alerts all the same.',
      ),
    alsoPaged: z
      .array(
        z.object({
          policy: z.string(),
          subscription: z.string().nullable().describe('Null for a route of the routing tree.'),
          example: labels.describe('The labels of an alert that would page both policies.'),
        }),
      )
      .describe('The other policies that matching alerts can page.'),
    warningParts: messageList('The warnings that saving would give.'),
    unknown: stringList.describe('The parts of the last 24 hours that could not be read.'),
  }),
);

export type SubscriptionPreview = z.infer<typeof subscriptionPreviewSchema>;

const LABEL = inQuery('label', 'NAME=VALUE, repeated for each label of the alert.');

export const ROUTING_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/routing',
    scope: 'read',
    hasPast: true,
    summary: 'All routes, and the receivers, people and policies that they can notify.',
    answer: json(routingSchema),
  },
  match: {
    method: 'GET',
    path: '/routing/match',
    scope: 'read',
    hasPast: true,
    summary: 'The routes that an alert with the given labels would take. It sends nothing.',
    parameters: [LABEL],
    answer: json(z.array(takenRouteSchema)),
  },
  forecast: {
    method: 'GET',
    path: '/routing/forecast',
    scope: 'read',
    hasPast: true,
    summary:
      'Who would be notified of an alert with the given labels, and when, if nobody answered. It sends nothing.',
    parameters: [LABEL],
    answer: json(forecastSchema),
  },
  previewSubscription: {
    method: 'POST',
    path: '/subscription-preview',
    scope: 'read',
    summary:
      'The alerts of the last day that a subscription would have taken, and who would have been paged. Changes nothing.',
    body: json(subscriptionDraftSchema),
    answer: json(subscriptionPreviewSchema),
  },
} as const satisfies Operations;
