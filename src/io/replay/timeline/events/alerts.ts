/** The timeline events for an alert that fires, resolves, or is dropped from its group. */

import { z } from 'zod';
import { ENDING_WORDS, ENDINGS_BY_CAUSE } from '#base/lib/text/endings.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import type { ForgottenBy } from '#commands/input/series.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import type { ClosedBy } from '#commands/on-call/pages.ts';
import { valueOf } from '#fold/alerting/alerts/values.ts';
import { ID_ANNOTATION } from '#fold/sources/conditions/composites.ts';
import { replacementOf } from '#service/queries/why-not/replacement.ts';
import { alertName } from '#service/queries/wording/names.ts';
import { actionSentence, authorName } from '#service/queries/wording/sentences.ts';
import type { Alert as AlertRow } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { ResolvedCause } from '#state/transitions.ts';
import { defineEvent, type SelectedAlerts } from '../event-definition.ts';
import { actorField, actorSuffix, labelsField, openEnum, timeField } from '../event-fields.ts';

const ALERT_FIELDS = { fingerprint: z.string(), labels: labelsField };

interface Alert {
  readonly fingerprint: string;
  readonly labels: Labels;
}

const INTAKE_FIELDS = {
  /** Present if an intake has opened the alert. `id` is the sender's id of the alert. */
  intake: z.object({ name: z.string(), id: z.string(), summary: z.string() }).optional(),
  /** Present if the sender of an intake has raised the severity, so that one alert replaces the other. */
  hasRisen: z.literal(true).optional(),
};

type OfIntake = z.infer<z.ZodObject<typeof INTAKE_FIELDS>>;

function intakeOf(row: AlertRow | undefined): Pick<OfIntake, 'intake'> {
  if (row?.origin?.kind !== 'intake') return {};
  const { check: name, intakeId: id = '' } = row.origin;
  return { intake: { name, id, summary: labelValue(row.annotations, 'summary') } };
}

/** Quotes the summary of an intake's alert, because the labels of such an alert rarely say what is wrong. */
function summarySuffix({ intake }: OfIntake): string {
  return intake === undefined || intake.summary === '' ? '' : `: ${JSON.stringify(intake.summary)}`;
}

/** The tab Events shows the summary in place of an `alertname` that is only the name of the intake. */
function shortSummarySuffix(event: Alert & OfIntake): string {
  return labelValue(event.labels, 'alertname') === event.intake?.name ? '' : summarySuffix(event);
}

const ABOUT_ALERT = {
  subject: ({ labels }: Alert) => alertName(labels),
  concerns: ({ fingerprint, labels }: Alert, alerts: SelectedAlerts) =>
    alerts.select(labels, fingerprint),
};

const FIRING_FIELDS = {
  ...ALERT_FIELDS,
  /** The name of the alert's check; null for a pushed alert. */
  check: z.string().nullable(),
  /** The reading that began the breach. Null for a pushed alert, and for an alert about missing readings. */
  value: z.number().nullable(),
  /** The client that pushed the alert; null for the alert of a check. */
  pushedBy: z.string().nullable(),
  /** Present if the alert is a page by hand. A `page` event follows, which names the author. */
  isPage: z.literal(true).optional(),
  /** When the alert started, according to its source. */
  startsAt: timeField,
  /** If the event has a `value`, the annotations are templates that are not rendered yet. */
  annotations: labelsField,
  generatorUrl: z.string(),
  /**
   * The fingerprints of the alerts that this alert succeeds after an edit of the configuration, or after a rise of the
   * severity. Absent if it reports a new problem.
   */
  replaces: z.array(z.string()).readonly().optional(),
  ...INTAKE_FIELDS,
};

export const firing = defineEvent('firing', FIRING_FIELDS, {
  ...ABOUT_ALERT,
  stage: 'alert',
  label: () => 'fired',
  text: (event) => firedText(event) + summarySuffix(event),
  shortText: (event) => firedText(event) + shortSummarySuffix(event),
  fromTransition: {
    firing(alert, { at, index }, { after }) {
      const { annotations, check, fingerprint, generatorUrl, labels, pushedBy, startsAt } = alert;
      const row = after === null ? undefined : get(after.alerts, fingerprint);
      const replaces = row?.replaces;
      // The fields are copied by name, because a rest pattern is slow in a storm.
      const event = {
        index,
        at,
        what: alert.kind,
        fingerprint,
        labels,
        startsAt,
        annotations,
        generatorUrl,
        check,
        value: alert.value,
        pushedBy,
        ...(replaces && { replaces }),
      };
      if (after !== null && row?.origin?.kind === 'intake') {
        const { hasRisen } = replacementOf(after, get(after.alerts, replaces?.[0] ?? ''));
        // The row has the texts at the end of the entry, and a later event of the entry may have changed them.
        const fired = { ...row, annotations: alert.annotations };
        return [Object.assign(event, intakeOf(fired), hasRisen && { hasRisen })];
      }
      if (row?.page !== undefined) return [{ ...event, isPage: true }];
      if (alert.value !== null || alert.check === null || after === null) return [event];
      // Readers render the annotations with `value`. This event has no value, so render them here, while the state is
      // at hand.
      const value = row === undefined ? null : valueOf(after, row);
      const texts = alertTexts({ ...alert, value });
      return [{ ...event, annotations: Object.entries(texts).flat() }];
    },
  },
});

function firedText(event: z.input<z.ZodObject<typeof FIRING_FIELDS>>): string {
  const { check, generatorUrl, hasRisen, intake, isPage, pushedBy, replaces, value } = event;
  if (isPage) return 'a page by hand';
  if (replaces !== undefined) {
    const former = listText(replaces.slice(0, 1), replaces.length);
    return `in place of ${former}, after ${hasRisen ? 'a rise of the severity' : 'an edit'}`;
  }
  if (intake !== undefined) return 'opened by its sender';
  if (value !== null) return `value ${numberText(value)}`;
  // An alert that was not pushed has a generator URL only if it comes from a Prometheus rule.
  if (check !== null) return generatorUrl === '' ? 'no reading' : 'a result of its rule';
  return pushedBy === null ? 'pushed' : `pushed by ${pushedBy}`;
}

const CAUSES: Readonly<Record<ResolvedCause, string>> = {
  recovered: 'recovered',
  pushed: 'its sender resolved it',
  expired: 'it expired: no push or rule renewed it before its end time',
  closed: 'the page was closed',
  'page expired': 'nobody closed the page before it expired',
  'check changed': 'its check has changed',
  replaced: 'it has not recovered: an edit has replaced it with an alert that has other labels',
  'series forgotten': 'its series had no reading for series_expiry and was forgotten',
  released: 'it was handed over to another shard, so no resolution is notified',
};

const CAUSES_AT_INTAKE: Readonly<Partial<Record<ResolvedCause, string>>> = {
  pushed: 'its sender closed it',
  expired:
    'it expired, because no trigger came for close_after, or its sender closed it without a recovery',
  'check changed': 'its intake was removed',
  replaced: 'it has not recovered: its intake was renamed, and a successor replaces it',
};

/** Says why the alert of an intake has ended. Returns undefined for any other alert, and for a close by hand. */
function endAtIntakeText(event: OfIntake & { readonly cause: ResolvedCause }): string | undefined {
  if (event.hasRisen)
    return 'it has not recovered: its severity has risen, and a successor replaces it';
  return event.intake && CAUSES_AT_INTAKE[event.cause];
}

/** Says why an alert has ended, unless a person has closed it. */
export function causeText(
  event: OfIntake & {
    readonly cause: ResolvedCause;
    readonly forgottenBy?: ForgottenBy | undefined;
  },
): string {
  if (event.forgottenBy) return actionSentence(event.forgottenBy, 'forgot its series');
  return endAtIntakeText(event) ?? CAUSES[event.cause];
}

function closedText({ actor, author }: ClosedBy): string {
  return `${author || 'somebody'} closed it by hand${actorSuffix(actor ?? undefined)}`;
}

export const resolved = defineEvent(
  'resolved',
  {
    ...ALERT_FIELDS,
    cause: openEnum<ResolvedCause>(),
    /** The client that pushed the resolution, or the intake whose sender closed the alert; null for every other cause. */
    pushedBy: z.string().nullable(),
    /** The alert's last `$value`. Only present for an expression check. */
    value: z.number().optional(),
    /**
     * The alert's last annotations, rendered. Only present if its check was defined through the API of Hosted Graphite.
     */
    annotations: labelsField.optional(),
    /** The fingerprints of the alert's successors. Only present if the cause is `replaced`. */
    replacedBy: z.array(z.string()).readonly().optional(),
    /** Present if a person has ended the alert by forgetting its series. */
    forgottenBy: z.object({ author: z.string(), actor: actorField }).optional(),
    /** Present if a person has closed the alert of an intake. */
    closedBy: z.object({ author: z.string(), actor: actorField }).optional(),
    ...INTAKE_FIELDS,
  },
  {
    ...ABOUT_ALERT,
    stage: 'alert',
    label({ cause, forgottenBy }) {
      if (cause === 'replaced') return cause;
      return ENDING_WORDS[forgottenBy ? 'forgotten' : ENDINGS_BY_CAUSE[cause]];
    },
    text: (event) =>
      (event.closedBy ? closedText(event.closedBy) : causeText(event)) +
      actorSuffix(event.forgottenBy?.actor ?? undefined) +
      summarySuffix(event),
    shortText: (event) =>
      event.closedBy
        ? `by ${authorName(event.closedBy)}`
        : causeText(event) + shortSummarySuffix(event),
    fromTransition: {
      resolved({ kind, ...alert }, { at, index }, { after }) {
        const event = { index, at, what: kind, ...alert };
        const row = after === null ? undefined : get(after.alerts, alert.fingerprint);
        if (after !== null && row?.origin?.kind === 'intake') {
          const { hasRisen } = replacementOf(after, row);
          const isRise = hasRisen && alert.cause === 'replaced';
          return [{ ...event, ...intakeOf(row), ...(isRise && { hasRisen }) }];
        }
        if (row?.origin?.kind !== 'expression') return [event];
        const { value } = row.origin;
        if (labelValue(row.annotations, ID_ANNOTATION) === '') return [{ ...event, value }];
        const annotations = Object.entries(alertTexts({ ...row, value })).flat();
        return [{ ...event, value, annotations }];
      },
    },
  },
);

/** A resolved alert was removed from a group although one of the integrations never accepted the resolution. */
export const dropped = defineEvent(
  'dropped',
  { ...ALERT_FIELDS, group: z.string(), receiver: z.string() },
  {
    ...ABOUT_ALERT,
    stage: 'discard',
    label: () => 'given up',
    text: droppedText,
    fromTransition: {
      dropped: ({ kind, ...alert }, { at, index }) => [{ index, at, what: kind, ...alert }],
    },
  },
);

export function droppedText({ receiver }: { readonly receiver: string }): string {
  return `its resolution is no longer sent to ${receiver}: a channel has not accepted it for a day`;
}
