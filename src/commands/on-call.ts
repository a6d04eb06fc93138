/** The parts of the configuration that say who is on call, and in which order people are notified. */

import { LIMITS } from './limits.ts';
import { list, optional, record, span, text, time, type TypeOf } from './schema.ts';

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

const stepSchema = record({
  /** Schedules, people and receivers. */
  notify: list(name, NAMES_PER_STEP_MAX),
  /** Null for the `repeat_interval` of the route. */
  waitMs: optional(span),
});

export const escalationPolicySchema = record({ name, steps: list(stepSchema, STEPS_MAX) });

export type EscalationPolicy = TypeOf<typeof escalationPolicySchema>;
