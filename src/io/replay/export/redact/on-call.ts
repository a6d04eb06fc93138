/** Writes schedules and escalation policies as redacted items of a file. */

import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { renamedTurn, type OnCallSchedule } from '#commands/on-call/schedules.ts';
import { policyKeys, scheduleKeys } from '../../file-keys.ts';
import type { Context } from './context.ts';
import { escalation, interval, person, receiver, schedule } from './fields.ts';
import { each, keep, redact, type Redactors } from './redactors.ts';

const SCHEDULE: Redactors<OnCallSchedule> = {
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
};

const POLICY: Redactors<EscalationPolicy> = { name: escalation, steps: { notify: each(receiver) } };

export function scheduleOf(model: OnCallSchedule, context: Context): object {
  return scheduleKeys(redact(model, SCHEDULE, context));
}

export function policyOf(model: EscalationPolicy, context: Context): object {
  return policyKeys(redact(model, POLICY, context));
}
