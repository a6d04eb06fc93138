/** The timeline events for the course of an escalation: it takes a step, pauses, resumes, moves or ends. */

import { z } from 'zod';
import { timeText } from '#base/lib/time/time-text.ts';
import type { EscalationChange } from '#commands/notifications/decisions.ts';
import { isPartOfRise } from '#service/queries/why-not/replacement.ts';
import { groupName, receiverOf, stepName } from '#service/queries/wording/names.ts';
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

const ABOUT_ESCALATION = {
  stage: 'decision',
  subject: ({ escalation }: { readonly escalation: string }) => escalation,
  concerns: (event: { readonly alerts: readonly string[] }, alerts: SelectedAlerts) =>
    alerts.hasAny(event.alerts),
} as const;

/** Removes the route's position from the start of a group key. The position only serves to make the key unique. */
const groupText = (key: string): string => key.replace(/^\d+ /, '');

/** Returns words such as ` (DiskFull)`, or the empty string for a group without labels. */
const groupSuffix = (key: string): string => groupName(key) && ` (${groupName(key)})`;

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
    ...ABOUT_ESCALATION,
    label: () => 'escalated',
    text: (event) =>
      `${stepText(event)}; next step at ${timeText(event.nextAt)}; ${groupText(event.group)}`,
    shortText: (event) =>
      `${groupName(event.group) || 'its alerts'} ${stepSentence(event)}; next step at ${timeText(event.nextAt)}`,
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

export function stepText(event: {
  readonly round: number;
  readonly step: number;
  readonly reached: readonly Reached[];
  readonly passedOver?: readonly PassedOverStep[] | undefined;
}): string {
  const taken = `${stepName(event)} tries ${reachedText(event.reached)}`;
  return [...(event.passedOver ?? []).map(passedOverText), taken].join('; ');
}

/** Says where a step has sent an alert. The words follow the name of the alert. */
export function stepSentence(event: Parameters<typeof stepText>[0]): string {
  const { passedOver = [], reached, round, step } = event;
  const taken = `${round === 1 && step === 1 ? 'went' : 'escalated'} to ${reachedText(reached)}`;
  return [taken, ...passedOver.map(passedOverText)].join('; ');
}

/** Says how far an escalation had come. `step` is 0 if a person had asked for step 1, and it was not taken yet. */
function afterStep(event: { readonly round: number; readonly step: number }): string {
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
    ...ABOUT_ESCALATION,
    label: () => 'escalation paused',
    text: (event) => `${pausedText(event)}; ${groupText(event.group)}`,
    shortText: (event) => `${pausedText(event)}${groupSuffix(event.group)}`,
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

export function pausedText(event: {
  readonly round: number;
  readonly step: number;
  readonly cause: Pause['cause'];
  readonly endsAt: number;
}): string {
  const why =
    event.cause === 'inhibited' ? 'its alerts are inhibited' : 'its open alerts have ended';
  return `paused ${afterStep(event)}: ${why}; it can resume until ${timeText(event.endsAt)}`;
}

/** A paused escalation runs again; `step` is the last step that it took before the pause. */
export const resumed = defineEvent(
  'resumed',
  { ...ESCALATION_FIELDS, nextAt: timeField },
  {
    ...ABOUT_ESCALATION,
    label: () => 'escalation resumed',
    text: (event) =>
      `${resumedText(event)}; next step at ${timeText(event.nextAt)}; ${groupText(event.group)}`,
    shortText: (event) =>
      `${resumedText(event)}; next step at ${timeText(event.nextAt)}${groupSuffix(event.group)}`,
    fromTransition: {
      escalationResumed({ escalation: { alerts, name, nextAt, round, step }, group }, position) {
        const fields = { group, escalation: name, round, step, alerts, nextAt };
        return [{ ...position, what: 'resumed', ...fields }];
      },
    },
  },
);

export function resumedText(event: { readonly round: number; readonly step: number }): string {
  return `resumed ${afterStep(event)}`;
}

/** A change of the configuration has moved `alerts` into the group `group`, and their escalation continues there. */
export const moved = defineEvent(
  'moved',
  { ...ESCALATION_FIELDS, formerGroup: z.string() },
  {
    ...ABOUT_ESCALATION,
    label: () => 'escalation moved',
    text: (event) => `${movedText(event)}; its former group was ${groupText(event.formerGroup)}`,
    shortText: (event) =>
      `moved ${afterStep(event)} to the group ${groupName(event.group)}; its former group was ${groupName(event.formerGroup)}`,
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

export function movedText(event: {
  readonly round: number;
  readonly step: number;
  readonly group: string;
}): string {
  return `moved ${afterStep(event)} to the group ${groupText(event.group)}`;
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
    ...ABOUT_ESCALATION,
    label: () => 'escalation ended',
    text: (event) => `${stoppedText(event)}; ${groupText(event.group)}`,
    shortText: (event) => `${stoppedText(event)}${groupSuffix(event.group)}`,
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

export function stoppedText(event: {
  readonly round: number;
  readonly step: number;
  readonly cause: EscalationEndCause;
  readonly hasReplaced?: true | undefined;
  readonly hasRisen?: true | undefined;
}): string {
  if (event.hasRisen) return `ended ${afterStep(event)}: the severity of its alert has risen`;
  const why = event.hasReplaced ? 'an edit has replaced its alerts' : ESCALATION_ENDS[event.cause];
  return `ended ${afterStep(event)}: ${why}`;
}
