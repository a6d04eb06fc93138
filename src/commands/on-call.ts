/**
 * Defines the models of on-call schedules and escalation policies. Also defines the commands that create and revoke a
 * secret link to the calendar of a schedule.
 */

import { actorField } from './actor.ts';
import { LIMITS } from './limits.ts';
import {
  list,
  optional,
  record,
  span,
  text,
  time,
  type WithOptional,
  type TypeOf,
} from './schema.ts';

export const SCHEDULES_MAX = 4_096;
export const ROTATIONS_MAX = 256;
export const ESCALATIONS_MAX = 4_096;
export const STEPS_MAX = 64;
/** The maximum number of schedules, people and receivers that one escalation step names. */
export const NAMES_PER_STEP_MAX = 64;

const name = text(LIMITS.name);
const names = list(name, 4_096);

/**
 * `start` and `end` are local times in the schedule's time zone. Each is stored as if it were UTC: 09:00 local time is
 * stored as the epoch milliseconds of 09:00 UTC.
 */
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
  /** An IANA time zone. */
  zone: name,
  /** At any time, the first rotation that has somebody on call decides who is on call. */
  rotations: list(rotationSchema, ROTATIONS_MAX),
});

export type OnCallSchedule = TypeOf<typeof onCallScheduleSchema>;

/** The maximum number of calendar links in the whole cluster. */
export const CALENDAR_LINKS_MAX = 10_000;
export const CALENDAR_LINK_COMMENT_MAX = 256;

/** The id of a link is a hash of its token. The token itself never enters the log. */
const calendarLinkId = text(64);

export const calendarLinkSchema = record({
  id: calendarLinkId,
  schedule: name,
  /** The person whose shifts the calendar shows. Null if it shows the shifts of all people. */
  person: optional(name),
  author: name,
  comment: text(CALENDAR_LINK_COMMENT_MAX),
  actor: actorField,
});

/** The member that receives the request appends this command. The same holds for {@link RevokeCalendarLink}. */
export type CreateCalendarLink = { readonly kind: 'calendarLink' } & WithOptional<
  typeof calendarLinkSchema,
  'actor'
>;

export const revokeCalendarLinkSchema = record({ id: calendarLinkId, actor: actorField });

export type RevokeCalendarLink = { readonly kind: 'revokeCalendarLink' } & WithOptional<
  typeof revokeCalendarLinkSchema,
  'actor'
>;

const stepSchema = record({
  /** The names of the schedules, people and receivers that the step notifies. */
  notify: list(name, NAMES_PER_STEP_MAX),
  /** How long to wait before the next step. Null means the `repeat_interval` of the route. */
  waitMs: optional(span),
});

export const RESUME_WITHIN_MS_DEFAULT = 30 * 60_000;

export const escalationPolicySchema = record(
  { name, steps: list(stepSchema, STEPS_MAX) },
  {
    /** How long a paused escalation can still resume. If absent, {@link RESUME_WITHIN_MS_DEFAULT} applies. */
    resumeWithinMs: span,
  },
);

export type EscalationPolicy = TypeOf<typeof escalationPolicySchema>;
