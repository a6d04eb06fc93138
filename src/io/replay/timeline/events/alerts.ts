/** The timeline events for an alert that fires, resolves, or is dropped from its group. */

import { z } from 'zod';
import { ENDING_WORDS, ENDINGS_BY_CAUSE } from '#base/lib/text/endings.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { valueOf } from '#fold/alerting/alerts/values.ts';
import { ID_ANNOTATION } from '#fold/sources/conditions/composites.ts';
import { comparedValueText, thresholdText } from '#service/queries/checks/formula-text.ts';
import { replacementOf } from '#service/queries/why-not/replacement.ts';
import { endCauseText, replacedText, unrecoveredIn } from '#service/queries/wording/endings.ts';
import { alertName, alertsText } from '#service/queries/wording/names.ts';
import { authorName, firedSentence, worded } from '#service/queries/wording/sentences.ts';
import { isShortOfRecover } from '#state/match/checks.ts';
import type { Alert as AlertRow, AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { ResolvedCause } from '#state/transitions.ts';
import { checkOfAlert, levelsOf } from '#views/conditions/check-of-alert.ts';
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

type FiringFields = z.input<z.ZodObject<typeof FIRING_FIELDS>>;

export const firing = defineEvent('firing', FIRING_FIELDS, {
  ...ABOUT_ALERT,
  stage: 'alert',
  lineKind: 'firing',
  label: () => 'fired',
  sentence(event, { isAgain = false, name = 'it', state }) {
    const { check, hasRisen, intake, isPage, replaces } = event;
    const fired = firedSentence(isAgain, name);
    // The event `page` follows, and says who has paged whom.
    if (isPage) return { ...worded(`${fired} as a page by hand`), isDetail: true };
    if (replaces !== undefined) {
      const details = `in place of ${alertsText(replaces, state)}`;
      const sentence = hasRisen
        ? `${name} fired after a rise of the severity`
        : `an edit gave ${name} new labels`;
      return { ...worded(sentence, { details }), isIrregular: true };
    }
    // The breach of a check has a line of its own, which shows the reading.
    const isOfCheck = check !== null && intake === undefined;
    return isOfCheck
      ? worded(fired + sustainedText(event, state))
      : worded(fired, { details: originText(event) });
  },
  text: (event) => originText(event) + summarySuffix(event),
  shortText: (event) =>
    (event.intake && !event.replaces ? 'opened by its sender' : originText(event)) +
    shortSummarySuffix(event),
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

/**
 * Whether an edit has only given a firing alert other labels, so that its firing continues. Any other `firing` event
 * begins a firing: also the return from a dip, and a rise of the severity. All counts of firings follow this rule.
 */
export function continuesFiring({ hasRisen, replaces }: FiringFields): boolean {
  return replaces !== undefined && !hasRisen;
}

/** Explains a firing at a value that only `recover` has kept in breach. Returns the empty string for any other firing. */
function sustainedText({ labels, value }: FiringFields, state: AlertingState | null): string {
  const found = checkOfAlert(state?.config?.command.config, labels);
  const threshold = (found && levelsOf(found.check)[found.level]?.threshold) ?? null;
  if (threshold === null || value === null || !isShortOfRecover(threshold, value)) return '';
  const shown = comparedValueText(value, threshold);
  return `, although ${shown} is not ${thresholdText(threshold)}: a pending breach lasts until the value passes \`recover\``;
}

/** Says what has made an alert fire. */
function originText(event: FiringFields & { readonly at: number }): string {
  const { at, check, generatorUrl, intake, isPage, pushedBy, replaces, startsAt, value } = event;
  if (isPage) return 'a page by hand';
  if (replaces !== undefined)
    return `in place of ${alertsText(replaces, null)}, after ${event.hasRisen ? 'a rise of the severity' : 'an edit'}`;
  if (intake !== undefined)
    return `opened through the intake ${intake.name} with the id ${JSON.stringify(intake.id)}`;
  if (value !== null) return `value ${numberText(value)}`;
  // An alert that was not pushed has a generator URL only if it comes from a Prometheus rule.
  if (check !== null) return generatorUrl === '' ? 'no reading' : 'a result of its rule';
  const began = startsAt !== 0 && startsAt < at ? `; it began at ${timeText(startsAt)}` : '';
  return `pushed by ${pushedBy ?? 'somebody'}${began}`;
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
    lineKind: 'resolved',
    sentence(event, { isPlural, name = 'it', state }) {
      const {
        cause,
        closedBy,
        fingerprint,
        forgottenBy,
        hasRisen,
        intake,
        replacedBy = [],
      } = event;
      const irregular = (sentence: string, details = '') =>
        ({ ...worded(sentence, { details }), isIrregular: true }) as const;
      if (closedBy !== undefined) return irregular(endCauseText(event, name));
      if (cause === 'replaced') {
        const sentence = `${name} ${isPlural ? 'were' : 'was'} ${replacedText(hasRisen)}`;
        return irregular(sentence, `its problem goes on as ${alertsText(replacedBy, state)}`);
      }
      if (cause === 'expired' && intake === undefined)
        return irregular(
          `${name} expired without a recovery, because nothing had renewed ${isPlural ? 'them' : 'it'}`,
        );
      // To close a page by hand is its ordinary end.
      const isOrdinary = cause === 'closed' || ENDINGS_BY_CAUSE[cause] === 'resolved';
      if (isOrdinary && !forgottenBy && unrecoveredIn(state, fingerprint) === undefined)
        return worded(`${name} resolved`, { details: endCauseText(event) });
      return irregular(
        `${name} ended without a recovery: ${isPlural ? 'for each, ' : ''}${endCauseText(event)}`,
      );
    },
    text: (event) =>
      endCauseText(event) +
      actorSuffix((event.closedBy ?? event.forgottenBy)?.actor ?? undefined) +
      summarySuffix(event),
    shortText: (event) =>
      event.closedBy
        ? `by ${authorName(event.closedBy)}`
        : endCauseText(event) + shortSummarySuffix(event),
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
    lineKind: 'given up',
    sentence: ({ receiver }) =>
      worded(
        `its resolution is no longer sent to ${receiver}: a channel has not accepted it for a day`,
      ),
    fromTransition: {
      dropped: ({ kind, ...alert }, { at, index }) => [{ index, at, what: kind, ...alert }],
    },
  },
);
