/** The parts of Opsgenie's answers that the importer reads. Opsgenie omits empty fields, or sends them as null. */

import { z } from 'zod';
import { SECOND_MS } from '#base/lib/time/durations.ts';
import { audited } from '../fields.ts';

const orElse = <T>(schema: z.ZodType<T>, fallback: T): z.ZodType<T> =>
  schema.nullish().transform((value) => value ?? fallback);

export const listOf = <T>(item: z.ZodType<T>): z.ZodType<T[]> => orElse(z.array(item), []);

const text = orElse(z.string(), '');
const number = orElse(z.coerce.number(), 0);
const flag = orElse(z.boolean(), false);
const enabled = orElse(z.boolean(), true);

/** An instant in epoch milliseconds. It is cut to whole seconds, because Tocsin's rotations have no finer times. */
const instant = z
  .string()
  .transform((written) => Math.floor(Date.parse(written) / SECOND_MS) * SECOND_MS)
  .pipe(z.number());

/** Names a user, a team, a schedule or an escalation. The type `none` names nobody. */
const Reference = z
  .object({ type: text, id: text, name: text, username: text })
  .transform(({ type, id, name, username }) => ({ type, id, name: username || name || id }));
export type Reference = z.output<typeof Reference>;

const Delay = z.object({ timeAmount: number, timeUnit: text }).nullish();

const Window = z.object({
  startDay: text,
  startHour: number,
  startMin: number,
  endDay: text,
  endHour: number,
  endMin: number,
});

/** Is read as the list of its windows, which is empty if there is no restriction. A daily window has no days. */
const TimeRestriction = z
  .object({
    restriction: Window.nullish(),
    restrictions: z.union([listOf(Window), Window]).optional(),
  })
  .nullish()
  .transform((given) => [given?.restriction ?? given?.restrictions ?? []].flat());
export type Window = z.output<typeof Window>;

const Criterion = z.object({
  field: text,
  key: text,
  not: flag,
  operation: text,
  expectedValue: orElse(z.coerce.string(), ''),
});
export type Criterion = z.output<typeof Criterion>;

/** Is read as a list of alternatives. An alert matches if it meets every criterion of one alternative. */
const Criteria = z
  .object({ type: text, conditions: listOf(Criterion) })
  .nullish()
  .transform((given): Criterion[][] => {
    if (!given || given.type === 'match-all' || given.conditions.length === 0) return [[]];
    return given.type === 'match-any-condition'
      ? given.conditions.map((criterion) => [criterion])
      : [given.conditions];
  });

export const User = audited(
  'a user',
  z.object({
    id: z.string(),
    username: text,
    fullName: text,
    blocked: flag,
    role: z.union([z.string(), Reference.transform(({ name }) => name)]).nullish(),
  }),
  'verified timeZone locale userAddress skypeUsername tags details userContacts',
);

export const Contact = audited(
  'a contact method',
  z
    .object({
      method: text,
      contactMethod: text,
      to: text,
      enabled,
      status: z.object({ enabled }).nullish(),
    })
    .transform((contact) => ({
      method: contact.method || contact.contactMethod,
      to: contact.to,
      enabled: contact.enabled && contact.status?.enabled !== false,
    })),
  'disabledReason applyOrder',
);

export const NotificationStep = audited(
  'a notification step',
  z.object({ contact: Contact.nullish(), sendAfter: Delay, enabled }),
  '_parent',
);

export const NotificationRule = audited(
  'a notification rule',
  z.object({
    id: text,
    name: text,
    actionType: text,
    order: number,
    enabled,
    criteria: Criteria,
    timeRestriction: TimeRestriction,
    notificationTime: listOf(text),
    /** The schedules for which a rule sends reminders. Empty for all schedules. */
    schedules: listOf(z.unknown()),
    repeat: z.object({ loopAfter: number, enabled }).nullish(),
    steps: z.array(NotificationStep).nullish(),
  }),
  '_parent order',
);

export const Team = audited(
  'a team',
  z.object({
    id: z.string(),
    name: text,
    members: z.array(z.object({ user: Reference, role: text })).nullish(),
  }),
  'links',
);

export const RoutingRule = audited(
  'a routing rule',
  z.object({
    name: text,
    isDefault: flag,
    order: number,
    criteria: Criteria,
    timeRestriction: TimeRestriction,
    timezone: text,
    notify: Reference.nullish(),
  }),
  '_parent order teamId',
);

export const Schedule = audited(
  'a schedule',
  z.object({
    id: z.string(),
    name: text,
    timezone: text,
    enabled,
    ownerTeam: Reference.nullish(),
    rotations: listOf(
      z.object({
        id: text,
        startDate: instant,
        endDate: instant.nullish(),
        type: text,
        length: number,
        participants: listOf(Reference),
        timeRestriction: TimeRestriction,
      }),
    ),
  }),
  '_parent',
);

export const TimelinePeriod = z.object({
  startDate: instant,
  endDate: instant,
  type: text,
  recipient: Reference.nullish(),
});

export const Timeline = z.object({
  endDate: instant.nullish(),
  finalTimeline: z.object({ rotations: listOf(z.object({ periods: listOf(TimelinePeriod) })) }),
});

export const Override = audited(
  'an override',
  z.object({
    user: Reference.nullish(),
    startDate: instant,
    endDate: instant,
    rotations: listOf(Reference),
  }),
  '_parent alias',
);

export const Forwarding = z.object({
  fromUser: Reference,
  toUser: Reference,
  endDate: instant.nullish(),
});

export const Escalation = audited(
  'an escalation',
  z.object({
    id: z.string(),
    name: text,
    ownerTeam: Reference.nullish(),
    rules: listOf(
      z.object({ condition: text, notifyType: text, delay: Delay, recipient: Reference.nullish() }),
    ),
    repeat: z
      .object({
        waitInterval: number,
        count: number,
        resetRecipientStates: flag,
        closeAlertAfterAll: flag,
      })
      .nullish(),
  }),
);

export const Integration = audited(
  'an integration',
  z.object({
    id: text,
    name: text,
    type: text,
    enabled,
    apiKey: text,
    emailAddress: text,
    teamId: text,
    ownerTeam: Reference.nullish(),
    assignedTeam: Reference.nullish(),
    responders: listOf(Reference),
    recipients: listOf(Reference),
    ignoreRespondersFromPayload: flag,
    ignoreTeamsFromPayload: flag,
    suppressNotifications: flag,
    isAdvanced: flag,
    priority: text,
    tags: listOf(z.string()),
  }),
  `_readOnly isGlobal feature-type featureType version emailUsername ignoreRecipientsFromPayload
  allowReadAccess allowWriteAccess allowDeleteAccess allowConfigurationAccess`,
);

export const Heartbeat = audited(
  'a heartbeat',
  z.object({
    name: z.string(),
    enabled,
    interval: number,
    intervalUnit: text,
    ownerTeam: Reference.nullish(),
    alertMessage: text,
    alertPriority: text,
    alertTags: listOf(z.string()),
  }),
  'expired lastPingTime',
);

/** The list of maintenance windows does not show their rules. */
export const Maintenance = z.object({
  id: text,
  description: text,
  status: text,
  time: z.object({ startDate: instant.nullish(), endDate: instant.nullish() }).nullish(),
  rules: listOf(z.object({ state: text, entity: Reference })),
});

/** An alert policy or a notification policy. The importer only reports these. */
export const Setting = z.object({ id: text, name: text, enabled });
