/** The timeline events for a breach that begins, that ends before its alert fires, or whose alert is deferred. */

import { z } from 'zod';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Check } from '#commands/config/config.ts';
import { labelValue } from '#commands/labels.ts';
import { waitsForSchema } from '#service/api/stories.ts';
import { deferredText } from '#service/queries/wording/waiting.ts';
import { alertLabels } from '#state/match/checks.ts';
import type { PendingChanged } from '#state/transitions.ts';
import { checkOfAlert } from '#views/conditions/check-of-alert.ts';
import { breachWords, readingText } from '../../checks/breach-words.ts';
import { ABOUT_LABELS, defineEvent } from '../event-definition.ts';
import { labelsField, storedAs, timeField } from '../event-fields.ts';

const BREACH_FIELDS = {
  check: z.string(),
  /** The name of the series; empty if the alert has no label `series`. */
  series: z.string(),
  /** The labels that the alert will have if it fires. */
  labels: labelsField,
  /** Only the JSON has this field. Computing a fingerprint takes microseconds, and most breaches are never shown. */
  fingerprint: storedAs<never>(z.string()),
};

const ABOUT_BREACH = { ...ABOUT_LABELS, stage: 'alert' } as const;

function breachFields({ check, series }: { readonly check: Check; readonly series: string }) {
  return { check: check.name, series, labels: alertLabels(check, series) };
}

function pendingFields({ check, labels }: PendingChanged) {
  return { check, series: labelValue(labels, 'series'), labels };
}

export const breach = defineEvent(
  'breach',
  {
    ...BREACH_FIELDS,
    /** The reading that is in breach; null if the breach is that readings are missing. */
    value: z.number().nullable(),
    /** The condition as text, such as `above 90`. */
    condition: z.string(),
    /** When the alert will fire if the breach lasts. 0 if that depends on further readings. */
    firesAt: timeField,
    waitsFor: waitsForSchema.optional(),
    /** Present if the breach began on another shard, which has handed it over. */
    isTakenOver: z.literal(true).optional(),
  },
  {
    ...ABOUT_BREACH,
    mergeKey: ({ condition }) => [condition],
    text(event) {
      const { at, firesAt, waitsFor } = event;
      const reading = readingText(event);
      if (event.isTakenOver) return `${reading}; taken over from another shard`;
      if (waitsFor === 'readings') return `${reading}; fires if enough readings are in breach`;
      const after = waitsFor === 'cooldown' ? ', after its cooldown,' : '';
      return firesAt > at
        ? `${reading}; fires at ${timeText(firesAt)}${after} if it lasts`
        : reading;
    },
    fromTransition: {
      breach(began, { at, index }) {
        const { check, firesAt, isTakenOver, value } = began;
        const words = breachWords({ check, level: 0 }, value);
        const takenOver = isTakenOver && { isTakenOver };
        return [
          { index, at, what: 'breach', ...breachFields(began), ...words, ...takenOver, firesAt },
        ];
      },
      alertPending(began, { at, index }, { after }) {
        const found = checkOfAlert(after?.config?.command.config, began.labels);
        const words = breachWords(found, began.value);
        const firesAt = began.firesAt ?? 0;
        const event = {
          index,
          at,
          what: 'breach',
          ...pendingFields(began),
          ...words,
          ...(began.isTakenOver && { isTakenOver: began.isTakenOver }),
          firesAt,
        } as const;
        if (found === undefined) return [event];
        if (began.firesAt === null) return [{ ...event, waitsFor: 'readings' }];
        return [firesAt > at + found.check.forMs ? { ...event, waitsFor: 'cooldown' } : event];
      },
    },
  },
);

/** A breach ended before its alert fired. */
export const recovered = defineEvent(
  'recovered',
  {
    ...BREACH_FIELDS,
    /** Present if a reload ended the breach. */
    isByReload: z.literal(true).optional(),
  },
  {
    ...ABOUT_BREACH,
    text: ({ isByReload }) => `before it fired${isByReload ? ': its check has changed' : ''}`,
    fromTransition: {
      recovered(ended, { at, index }, { after, before }) {
        const event = { index, at, what: 'recovered', ...breachFields(ended) } as const;
        return [before?.config === after?.config ? event : { ...event, isByReload: true }];
      },
      alertCleared(ended, { at, index }, { after, before }) {
        const event = { index, at, what: 'recovered', ...pendingFields(ended) } as const;
        return [before?.config === after?.config ? event : { ...event, isByReload: true }];
      },
    },
  },
);

/** A breach has lasted for `for`, but its alert cannot fire until the state has capacity for it. */
export const deferred = defineEvent(
  'deferred',
  { ...BREACH_FIELDS, limit: z.enum(['max_alerts', 'memory']) },
  {
    ...ABOUT_BREACH,
    text: deferredText,
    fromTransition: {
      deferred: (waiting, { at, index }) => [
        { index, at, what: 'deferred', ...breachFields(waiting), limit: waiting.limit },
      ],
      alertDeferred: (waiting, { at, index }) => [
        { index, at, what: 'deferred', ...pendingFields(waiting), limit: waiting.limit },
      ],
    },
  },
);
