/** Writes schedules and escalation policies as redacted items of a file, and redacts the rows of watched schedules. */

import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { renamedTurn, type OnCallSchedule } from '#commands/on-call/schedules.ts';
import type { ScheduleWatch } from '#state/tables/on-call/schedule-watches.ts';
import { policyKeys, scheduleKeys } from '../../file-keys.ts';
import type { Context } from './context.ts';
import {
  COMPARISON,
  escalation,
  interval,
  OVERRIDE_PEOPLE,
  overridesKey,
  PERIOD,
  person,
  receiver,
  schedule,
  STORED_OVERRIDE,
} from './fields.ts';
import { each, keep, redact, type Redactors } from './redactors.ts';

const SCHEDULE = {
  name: schedule,
  zone: keep,
  announce: { receiver },
  backsUp: schedule,
  rotations: {
    people: (turns, context) =>
      turns.map((turn) => renamedTurn(turn, (name) => person(name, context))),
    muteIntervals: each(interval),
    activeIntervals: each(interval),
  },
} satisfies Redactors<OnCallSchedule>;

const TIME_INTERVAL = { name: interval, parts: { zone: keep } };

export const SCHEDULE_WATCH: Redactors<ScheduleWatch> = {
  untold: {
    config: { schedules: SCHEDULE, timeIntervals: TIME_INTERVAL, people: each(person) },
    overrides: { key: overridesKey, list: STORED_OVERRIDE },
    comparison: COMPARISON,
  },
  announced: { person: person },
  changes: { id: keep, ...OVERRIDE_PEOPLE, away: person },
  notices: keep,
  duty: { people: each(person), told: each(person) },
  gap: { period: PERIOD },
  beforeEdit: {
    zone: keep,
    rotations: SCHEDULE.rotations,
    timeIntervals: TIME_INTERVAL,
  },
};

const POLICY: Redactors<EscalationPolicy> = { name: escalation, steps: { notify: each(receiver) } };

export function scheduleOf(model: OnCallSchedule, context: Context): object {
  return scheduleKeys(redact(model, SCHEDULE, context));
}

export function policyOf(model: EscalationPolicy, context: Context): object {
  return policyKeys(redact(model, POLICY, context));
}
