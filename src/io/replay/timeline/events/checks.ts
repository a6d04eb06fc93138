/** Events of checks: a breach begins, ends before its alert fires, or is deferred. */

import { z } from 'zod';
import type { Check, Condition } from '../../../../commands/config.ts';
import type { Labels } from '../../../../commands/labels.ts';
import { alertLabels } from '../../../../projections/match/checks.ts';
import { durationText } from '../../../lib/time/durations.ts';
import { timeText } from '../../../lib/time/time-text.ts';
import { alertName } from '../../story/names.ts';
import { deferredText } from '../../story/waiting.ts';
import { defineEvent, type SelectedAlerts } from '../event-definition.ts';
import { labelsField, storedAs, timeField } from '../event-fields.ts';

const BREACH_FIELDS = {
  check: z.string(),
  series: z.string(),
  /** The labels of the alert that the breach may become. */
  labels: labelsField,
  /** Only JSON has it: most breaches are never shown, and a fingerprint costs microseconds. */
  fingerprint: storedAs<never>(z.string()),
};

const ABOUT_BREACH = {
  stage: 'alert',
  subject: ({ labels }: { readonly labels: Labels }) => alertName(labels),
  concerns: ({ labels }: { readonly labels: Labels }, alerts: SelectedAlerts) =>
    alerts.select(labels),
} as const;

function breachFields({ check, series }: { readonly check: Check; readonly series: string }) {
  return { check: check.name, series, labels: alertLabels(check, series) };
}

export const breach = defineEvent(
  'breach',
  {
    ...BREACH_FIELDS,
    /** The reading in breach; null when the breach is a missing reading. */
    value: z.number().nullable(),
    /** The condition as text: `above 90`. */
    condition: z.string(),
    /** When the alert fires if the breach lasts. */
    firesAt: timeField,
  },
  {
    ...ABOUT_BREACH,
    text({ at, condition, firesAt, value }) {
      const reading = value === null ? condition : `${value} is ${condition}`;
      return firesAt > at ? `${reading}; fires at ${timeText(firesAt)} if it lasts` : reading;
    },
    fromTransition: {
      breach(began, position) {
        const { check, firesAt, value } = began;
        const condition = conditionText(check.condition);
        return [{ ...position, what: 'breach', ...breachFields(began), value, condition, firesAt }];
      },
    },
  },
);

export function conditionText({ kind, low, high, missingMs }: Condition): string {
  switch (kind) {
    case 'above':
      return `above ${high}`;
    case 'below':
      return `below ${low}`;
    case 'outside':
      return `outside ${low} to ${high}`;
    case 'missing':
      return `missing for ${durationText(missingMs)}`;
  }
}

/** A breach ended before its alert fired. */
export const recovered = defineEvent('recovered', BREACH_FIELDS, {
  ...ABOUT_BREACH,
  text: () => 'before it fired',
  fromTransition: {
    recovered: (ended, position) => [{ ...position, what: 'recovered', ...breachFields(ended) }],
  },
});

/** A breach has lasted, and its alert waits for capacity. */
export const deferred = defineEvent(
  'deferred',
  { ...BREACH_FIELDS, limit: z.enum(['max_alerts', 'memory']) },
  {
    ...ABOUT_BREACH,
    text: deferredText,
    fromTransition: {
      deferred: (waiting, position) => [
        { ...position, what: 'deferred', ...breachFields(waiting), limit: waiting.limit },
      ],
    },
  },
);
