/** The timeline events for the course of an escalation: it takes a step, pauses, resumes, moves or ends. */

import { z } from 'zod';
import { timeText } from '#base/lib/time/time-text.ts';
import type { EscalationChange } from '#commands/notifications/decisions.ts';
import { isPartOfRise } from '#service/queries/why-not/replacement.ts';
import { groupName, receiverOf, stepName } from '#service/queries/wording/names.ts';
import { worded } from '#service/queries/wording/sentences.ts';
import { get } from '#state/store/table.ts';
import type { Pause } from '#state/tables/groups.ts';
import type { EscalationEndCause } from '#state/transitions.ts';
import { defineEvent, type SelectedAlerts } from '../event-definition.ts';
import { openEnum, timeField } from '../event-fields.ts';
import {
  passedOverSteps,
  passedOverStepSchema,
  passedOverText,
  type PassedOverStep,
} from '../passed-over-steps.ts';

const ESCALATION_FIELDS = {
  group: z.string(),
  /** The name of the escalation policy. */
  escalation: z.string(),
  round: z.number(),
  step: z.number(),
  /** The fingerprints of the alerts about which the escalation has notified. */
  alerts: z.array(z.string()).readonly(),
};

type EscalationFields = z.input<z.ZodObject<typeof ESCALATION_FIELDS>>;

/** Removes the route's position from the start of a group key. The position only serves to make the key unique. */
const groupText = (key: string): string => key.replace(/^\d+ /, '');

/** Returns what all events of an escalation share. `course` returns the words that follow the name of the policy. */
function aboutEscalation<Event extends EscalationFields>(course: (event: Event) => string) {
  return {
    stage: 'decision',
    lineKind: 'escalation',
    subject: ({ escalation }: Event) => escalation,
    concerns: (event: Event, alerts: SelectedAlerts) => alerts.hasAny(event.alerts),
    sentence: (event: Event) => ({
      ...worded(`escalation ${event.escalation} ${course(event)}`),
      isDetail: true,
    }),
    text: (event: Event) => `${course(event)}; ${groupText(event.group)}`,
    shortText(event: Event) {
      const group = groupName(event.group);
      return course(event) + (group && ` (${group})`);
    },
    // The same step of two rounds, or of two firings, shares a line.
    mergeKey: (event: Event) => [event.group, event.step, 'cause' in event && event.cause],
  } as const;
}

interface Reached {
  readonly name: string;
  readonly schedule: string | null;
}

export const step = defineEvent(
  'step',
  {
    ...ESCALATION_FIELDS,
    /**
     * The people and receivers that the step tries to notify, each with the schedule in which they are on call. Only an
     * `outcome` event shows whether they were really reached.
     */
    reached: z.array(z.object({ name: z.string(), schedule: z.string().nullable() })).readonly(),
    /** The steps just before this step that had nobody to notify. Absent if the record shows none. */
    passedOver: z.array(passedOverStepSchema).readonly().optional(),
    nextAt: timeField,
  },
  {
    ...aboutEscalation(stepText),
    label: () => 'escalated',
    sentence(event, { name = 'it' }) {
      const { escalation, passedOver = [], reached, round, step } = event;
      const isFirst = round === 1 && step === 1;
      const taken = `${name} ${isFirst ? 'went' : 'escalated'} to ${reachedText(reached)}`;
      const sentence = [taken, ...passedOver.map(passedOverText)].join('; ');
      const details = `${stepName(event)} of the policy ${escalation}`;
      // The pages that follow the first step say the same.
      return { ...worded(sentence, { details }), isDetail: isFirst };
    },
    fromTransition: {
      escalated({ escalation, group, previous }, position, entry) {
        const { alerts, name, nextAt, round, step } = escalation;
        const fields = { group, escalation: name, round, step, alerts, nextAt };
        const reached = reachedByLastStep(escalation);
        const passedOver = passedOverSteps(previous, escalation, entry);
        return [
          {
            ...position,
            what: 'step',
            ...fields,
            reached,
            ...(passedOver.length > 0 && { passedOver }),
          },
        ];
      },
    },
  },
);

function reachedByLastStep({
  reached,
  round,
  step,
}: NonNullable<EscalationChange['next']>): readonly Reached[] {
  const own = reached.filter((each) => each.round === round && each.step === step);
  const schedules = new Map(
    own.map(({ integration, schedule }) => [receiverOf(integration), schedule]),
  );
  return [...schedules].map(([name, schedule]) => ({ name, schedule }));
}

/** Names the people and receivers whom a step tries to notify. */
function reachedText(reached: readonly Reached[]): string {
  const names = reached.map(({ name, schedule }) =>
    schedule === null ? name : `${name} (on call in ${schedule})`,
  );
  return names.join(', ') || 'nobody';
}

function stepText(
  event: EscalationFields & {
    readonly reached: readonly Reached[];
    readonly passedOver?: readonly PassedOverStep[] | undefined;
    readonly nextAt: number;
  },
): string {
  const taken = `${stepName(event)} tries ${reachedText(event.reached)}; next step at ${timeText(event.nextAt)}`;
  return [...(event.passedOver ?? []).map(passedOverText), taken].join('; ');
}

/** Says how far an escalation had come. `step` is 0 if a person had asked for step 1, and it was not taken yet. */
function afterStep(event: EscalationFields): string {
  return event.step === 0 ? 'before step 1' : `after ${stepName(event)}`;
}

/** An escalation has paused. `step` is the last step that it took. */
export const paused = defineEvent(
  'paused',
  {
    ...ESCALATION_FIELDS,
    cause: openEnum<Pause['cause']>(),
    /** The escalation ends at this time, unless it has resumed by then. */
    endsAt: timeField,
  },
  {
    ...aboutEscalation(pausedText),
    label: () => 'escalation paused',
    fromTransition: {
      escalationPaused({ escalation: { alerts, name, round, step }, group, pause }, position) {
        const fields = { group, escalation: name, round, step, alerts };
        return [
          { ...position, what: 'paused', ...fields, cause: pause.cause, endsAt: pause.until },
        ];
      },
    },
  },
);

function pausedText(
  event: EscalationFields & { readonly cause: Pause['cause']; readonly endsAt: number },
): string {
  const why =
    event.cause === 'inhibited' ? 'its alerts are inhibited' : 'its open alerts have ended';
  return `paused ${afterStep(event)}: ${why}; it can resume until ${timeText(event.endsAt)}`;
}

/** A paused escalation runs again; `step` is the last step that it took before the pause. */
export const resumed = defineEvent(
  'resumed',
  { ...ESCALATION_FIELDS, nextAt: timeField },
  {
    ...aboutEscalation(resumedText),
    label: () => 'escalation resumed',
    fromTransition: {
      escalationResumed({ escalation: { alerts, name, nextAt, round, step }, group }, position) {
        const fields = { group, escalation: name, round, step, alerts, nextAt };
        return [{ ...position, what: 'resumed', ...fields }];
      },
    },
  },
);

function resumedText(event: EscalationFields & { readonly nextAt: number }): string {
  return `resumed ${afterStep(event)}; next step at ${timeText(event.nextAt)}`;
}

/** A change of the configuration has moved `alerts` into the group `group`, and their escalation continues there. */
export const moved = defineEvent(
  'moved',
  { ...ESCALATION_FIELDS, formerGroup: z.string() },
  {
    ...aboutEscalation(movedText),
    label: () => 'escalation moved',
    fromTransition: {
      escalationMoved({ escalation: { alerts, name, round, step }, from, group }, position) {
        // If only the position of the route has changed, users see the same group as before, so there is no event.
        if (groupText(from) === groupText(group)) return [];
        const fields = { group, escalation: name, round, step, alerts, formerGroup: from };
        return [{ ...position, what: 'moved', ...fields }];
      },
    },
  },
);

function movedText(event: EscalationFields & { readonly formerGroup: string }): string {
  const nameOf = (key: string): string => groupName(key) || 'without labels';
  return `moved ${afterStep(event)} from the group ${nameOf(event.formerGroup)} to the group ${nameOf(event.group)}`;
}

const ESCALATION_ENDS: Readonly<Record<EscalationEndCause, string>> = {
  acknowledged: 'its alerts are acknowledged',
  resolved: 'its alerts have resolved',
  muted: 'its alerts are muted',
  reload: 'a change of the configuration has removed its policy or its group',
  reassigned: 'its alerts have gone to another policy',
};

/** An escalation has ended; `step` is the last step that it took. */
export const stopped = defineEvent(
  'stopped',
  {
    ...ESCALATION_FIELDS,
    cause: openEnum<EscalationEndCause>(),
    /** Present if the cause is `resolved`, but some of the alerts were replaced by an edit and did not recover. */
    hasReplaced: z.literal(true).optional(),
    /** Present if the cause is `resolved`, but the sender of an intake has only raised the severity of an alert. */
    hasRisen: z.literal(true).optional(),
  },
  {
    ...aboutEscalation(stoppedText),
    label: () => 'escalation ended',
    fromTransition: {
      escalationEnded(
        { cause, escalation: { alerts, name, round, step }, group },
        position,
        { after },
      ) {
        const fields = { group, escalation: name, round, step, alerts, cause };
        if (
          cause === 'resolved' &&
          after !== null &&
          alerts.some((key) => isPartOfRise(after, key))
        )
          return [{ ...position, what: 'stopped', ...fields, hasRisen: true }];
        const hasReplaced =
          cause === 'resolved' &&
          after !== null &&
          alerts.some((key) => get(after.alerts, key)?.replacedBy !== undefined);
        return [{ ...position, what: 'stopped', ...fields, ...(hasReplaced && { hasReplaced }) }];
      },
    },
  },
);

function stoppedText(
  event: EscalationFields & {
    readonly cause: EscalationEndCause;
    readonly hasReplaced?: true | undefined;
    readonly hasRisen?: true | undefined;
  },
): string {
  if (event.hasRisen) return `ended ${afterStep(event)}: the severity of its alert has risen`;
  const why = event.hasReplaced ? 'an edit has replaced its alerts' : ESCALATION_ENDS[event.cause];
  return `ended ${afterStep(event)}: ${why}`;
}
