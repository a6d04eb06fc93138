/**
 * The parts of the configuration that say who is on call and in which order people are notified, and the commands that
 * create and revoke a secret link to the calendar of a schedule.
 */

import { actorField } from './actor.ts';
import { LIMITS } from './limits.ts';
import { list, optional, record, span, text, time, type Since2, type TypeOf } from './schema.ts';

export const SCHEDULES_MAX = 4_096;
export const ROTATIONS_MAX = 256;
export const ESCALATIONS_MAX = 4_096;
export const STEPS_MAX = 64;
/** Names in one step. */
export const NAMES_PER_STEP_MAX = 64;

const name = text(LIMITS.name);
const names = list(name, 4_096);

/** Its times are local ones, stored as the epoch milliseconds at which a clock in UTC shows them. */
const rotationSchema = record({
  people: names,
  start: time,
  end: optional(time),
  shiftMs: span,
  muteIntervals: names,
  activeIntervals: names,
});

export type Rotation = TypeOf<typeof rotationSchema>;

export const onCallScheduleSchema = record({
  name,
  /** An IANA zone. */
  zone: name,
  /** The first one that has somebody wins. */
  rotations: list(rotationSchema, ROTATIONS_MAX),
});

export type OnCallSchedule = TypeOf<typeof onCallScheduleSchema>;

/** In the whole cluster. */
export const CALENDAR_LINKS_MAX = 10_000;
export const CALENDAR_LINK_COMMENT_MAX = 256;

/** A hash of the link's token. The token itself never enters the log. */
const calendarLinkId = text(64);

export const calendarLinkSchema = record({
  id: calendarLinkId,
  schedule: name,
  /** Null if the calendar has the shifts of all people. */
  person: optional(name),
  author: name,
  comment: text(CALENDAR_LINK_COMMENT_MAX),
  actor: actorField,
});

/** The member that gets the request appends this command, and also the revocation. */
export type CreateCalendarLink = { readonly kind: 'calendarLink' } & Since2<
  typeof calendarLinkSchema,
  'actor'
>;

export const revokeCalendarLinkSchema = record({ id: calendarLinkId, actor: actorField });

export type RevokeCalendarLink = { readonly kind: 'revokeCalendarLink' } & Since2<
  typeof revokeCalendarLinkSchema,
  'actor'
>;

const stepSchema = record({
  /** Schedules, people and receivers. */
  notify: list(name, NAMES_PER_STEP_MAX),
  /** Null for the `repeat_interval` of the route. */
  waitMs: optional(span),
});

export const RESUME_WITHIN_MS_DEFAULT = 30 * 60_000;

export const escalationPolicySchema = record(
  { name, steps: list(stepSchema, STEPS_MAX) },
  {
    /** How long a paused escalation can resume; absent for {@link RESUME_WITHIN_MS_DEFAULT}. */
    resumeWithinMs: span,
  },
);

export type EscalationPolicy = TypeOf<typeof escalationPolicySchema>;
