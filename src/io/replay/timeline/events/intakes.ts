/** The timeline events of intakes: a sender says something about an alert, or a request of the sender is refused. */

import { z } from 'zod';
import { effectText } from '#base/lib/text/intake-effect.ts';
import { isWarning, refusalText } from '#base/lib/text/refusal-text.ts';
import {
  INTAKE_ACTIONS,
  INTAKE_FORMATS,
  INTAKE_ID_LABEL,
  INTAKE_LABEL,
} from '#commands/input/intakes.ts';
import type { Labels } from '#commands/labels.ts';
import { openAlertKey } from '#state/config/intakes.ts';
import { INTAKE_EFFECTS } from '#state/tables/intakes.ts';
import { defineEvent } from '../event-definition.ts';
import { labelsField, storedAs } from '../event-fields.ts';

/** Returns `labels`. If they are empty, returns the labels that an alert with this id usually has. */
function labelsOr(labels: Labels, intake: string, id: string): Labels {
  return labels.length > 0
    ? labels
    : ['alertname', intake, INTAKE_LABEL, intake, INTAKE_ID_LABEL, id];
}

export const event = defineEvent(
  'intakeEvent',
  {
    intake: z.string(),
    format: z.enum(INTAKE_FORMATS),
    action: z.enum(INTAKE_ACTIONS),
    id: z.string(),
    /** What the event has done; null if the state is unknown. */
    effect: z.enum(INTAKE_EFFECTS).nullable(),
    labels: labelsField,
    fingerprint: storedAs<never>(z.string()),
  },
  {
    stage: 'input',
    subject: ({ intake }) => intake,
    concerns: ({ id, intake, labels }, alerts) =>
      alerts.selectWithAlias(labels, openAlertKey(intake, id)),
    label: () => 'received',
    text: ({ action, effect, format, id }) =>
      `${action} for ${JSON.stringify(id)} (${format})${effect === null ? '' : `: it ${effectText({ action, effect })}`}`,
    shortText: ({ action, effect, id }) =>
      `${effect ? effectText({ action, effect }) : `sent the event “${action}”`} (ID ${id})`,
    fromTransition: {
      intakeEvent: ({ kind, labels, ...taken }, { at, index }) => [
        { index, at, what: kind, ...taken, labels: labelsOr(labels, taken.intake, taken.id) },
      ],
    },
    fromCommand: {
      intake: ({ events, format, intake }, position) =>
        events.map(({ action, id, labels }) => ({
          ...position,
          what: 'intakeEvent',
          intake,
          format,
          action,
          id,
          effect: null,
          labels: labelsOr(labels, intake, id),
        })),
    },
  },
);

export const refusal = defineEvent(
  'intakeRefusal',
  { intake: z.string(), format: z.enum(INTAKE_FORMATS), reason: z.string() },
  {
    stage: 'input',
    subject: ({ intake }) => intake,
    concerns: ({ intake }, alerts) =>
      alerts.select(['alertname', intake, INTAKE_LABEL, intake]) ||
      alerts.isMatchedBy([{ name: INTAKE_LABEL, op: '=', value: intake }]),
    label: ({ reason }) => (isWarning(reason) ? 'warning' : 'refused'),
    text: ({ format, reason }) =>
      `a request was ${isWarning(reason) ? `${reason} (${format})` : `refused (${format}): ${reason}`}`,
    shortText: ({ reason }) => `sent a request that Tocsin ${refusalText(reason)}`,
    fromTransition: {
      intakeRefusal: ({ kind, ...refused }, position) => [{ ...position, what: kind, ...refused }],
    },
    fromCommand: {
      intake: ({ format, intake, refusal: reason }, position) =>
        reason === undefined
          ? []
          : [{ ...position, what: 'intakeRefusal', intake, format, reason }],
    },
  },
);
