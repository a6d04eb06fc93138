/**
 * Finds the steps that an escalation passed over on its way to the step that it took, and words why.
 *
 * The leader passes over a step only if the step has nobody to notify. The log does not say who was on call, and this
 * machine's time zone rules may differ from the leader's rules. So no shifts are computed here. Instead, a schedule is
 * known to have been empty if the step could have notified every person who can be on call in it.
 */

import { z } from 'zod';
import type { Config } from '#commands/config/config.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { ABSENCES, peopleOfOverride } from '#commands/on-call/overrides.ts';
import type { OnCallSchedule } from '#commands/on-call/schedules.ts';
import { directoryOf, policyOf } from '#fold/alerting/on-call/directory.ts';
import { namesText } from '#fold/alerting/on-call/schedules/names-text.ts';
import { overridesOf } from '#fold/alerting/on-call/schedules/overrides.ts';
import { serves } from '#fold/alerting/on-call/urgency.ts';
import { stepName } from '#service/queries/wording/names.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Escalation } from '#state/tables/groups.ts';
import type { EntryContext } from './event-definition.ts';

const namesField = z.array(z.string()).readonly();

export const passedOverStepSchema = z.object({
  round: z.number(),
  step: z.number(),
  emptySchedules: namesField.describe('The schedules of the step in which nobody was on call.'),
  otherSchedules: namesField.describe(
    "The other schedules of the step. In each, either nobody was on call, or only people without a channel for the policy's urgency.",
  ),
  withoutChannel: namesField.describe(
    "The people and receivers that the step names directly. They had no channel for the policy's urgency.",
  ),
});

export type PassedOverStep = z.infer<typeof passedOverStepSchema>;

type StepPosition = Pick<Escalation, 'round' | 'step'>;

/**
 * Returns the steps between `previous` and the step that the escalation `taken` has just taken. Returns no steps if the
 * configuration under which the leader decided is not known.
 */
export function passedOverSteps(
  previous: StepPosition,
  taken: Pick<Escalation, 'name' | 'round' | 'step'>,
  { after, before }: EntryContext,
): readonly PassedOverStep[] {
  if (before === null || after === null || before.config !== after.config) return [];
  const { config } = configOf(after).command;
  const policy = policyOf(config, taken.name);
  if (policy === undefined) return [];
  const rounds = [...new Set([previous.round, taken.round])];
  return rounds.flatMap((round) =>
    policy.steps.flatMap(({ notify }, i) => {
      const position = { round, step: i + 1 };
      if (!isBefore(previous, position) || !isBefore(position, taken)) return [];
      const schedules = notify.flatMap((name) => directoryOf(config).schedules.get(name) ?? []);
      const emptySchedules = schedules
        .filter((each) => canNotifyEverybody(after, policy, each))
        .map(({ name }) => name);
      return {
        ...position,
        emptySchedules,
        otherSchedules: schedules
          .map(({ name }) => name)
          .filter((name) => !emptySchedules.includes(name)),
        withoutChannel: notify.filter((name) => !directoryOf(config).schedules.has(name)),
      };
    }),
  );
}

function isBefore(a: StepPosition, b: StepPosition): boolean {
  return (a.round - b.round || a.step - b.step) < 0;
}

/** Whether the policy has a channel for every person in the rotations and overrides of the schedule, and for every cover. */
function canNotifyEverybody(
  state: State,
  policy: EscalationPolicy,
  schedule: OnCallSchedule,
): boolean {
  const { config } = configOf(state).command;
  const substitutes = [schedule.name, ABSENCES]
    .flatMap((key) => overridesOf(state, key))
    .flatMap(peopleOfOverride);
  return ![...peopleInRotations(schedule), ...substitutes].some((name) =>
    lacksChannel(config, policy, name),
  );
}

/** Caches {@link peopleInRotations}, because every escalation in a gap asks for the same schedule. */
const peopleBySchedule = new WeakMap<OnCallSchedule, ReadonlySet<string>>();

function peopleInRotations(schedule: OnCallSchedule): ReadonlySet<string> {
  const names =
    peopleBySchedule.get(schedule) ??
    new Set(schedule.rotations.flatMap(({ people }) => people.flat()));
  peopleBySchedule.set(schedule, names);
  return names;
}

/** Returns false for a person who was removed from the configuration, because that person is never on call. */
function lacksChannel(config: Config, policy: EscalationPolicy, name: string): boolean {
  const person = routingOf(config).receivers.get(name);
  return person !== undefined && !person.integrations.some((each) => serves(each, policy));
}

/** Returns for example `step 1 was passed over because nobody was on call in primary`. */
export function passedOverText(passedOver: PassedOverStep): string {
  const { emptySchedules, otherSchedules, withoutChannel } = passedOver;
  const reasons = [
    emptySchedules.length > 0 && `nobody was on call in ${emptySchedules.join(' or ')}`,
    otherSchedules.length > 0 &&
      `nobody with a channel for this urgency was on call in ${otherSchedules.join(' or ')}`,
    withoutChannel.length > 0 && `${namesText(withoutChannel)} had no channel for this urgency`,
  ];
  return `${stepName(passedOver)} was passed over because ${reasons.filter(Boolean).join(', and ')}`;
}
