/**
 * Builds the data that templates and payloads see for a notification. It is `template.Data` of Alertmanager 0.34, with
 * Go's field names, because users' templates refer to them. All integrations use it.
 *
 * An unknown value is Go's zero value. An alert's fields are computed only when they are read, because the data of a
 * whole group can be many times as large as its state.
 */

import { alertLink } from '#base/lib/alert-link.ts';
import { isOfIntake } from '#base/lib/text/alert-places.ts';
import { describeBreach } from '#base/lib/text/breach-text.ts';
import { listText, oneLine } from '#base/lib/text/message-words.ts';
import type { DescribedAlert } from '#base/lib/text/problem-text.ts';
import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { readerZone, timeText } from '#base/lib/text/reader-time.ts';
import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { alertTexts, type Spend } from '#base/template/alert-texts.ts';
import {
  alertOfFields,
  alertsValue,
  exactDataValue,
  keyValues,
  timeOf,
  type AlertStatus,
  type KeyValues,
  type TemplateAlert,
  type TemplateData,
} from '#base/template/data.ts';
import type { OnCallData } from '#base/template/on-call-data.ts';
import { summaryValue, type Frame, type SummaryTexts } from '#base/template/summary-data.ts';
import type { GoStruct, GoValue } from '#base/template/values.ts';
import type { Config } from '#commands/config/config.ts';
import type { Notification, NotifiedAlert } from '#state/state.ts';
import {
  runToCompletion,
  sortInterruptibly,
  type Interruptible,
} from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { ShiftNotice } from '#state/tables/notifications.ts';
import { byAlertLabels } from '#views/alert-order.ts';
import { NoDataFinder } from '#views/census/no-data.ts';
import { silentMembersOf, type SilentMembers } from '#views/census/silent-members.ts';
import { noticeText, type ShiftReader } from '#views/shift-notice-text.ts';
import { labelsObject } from '#views/views.ts';
import { withFailureCause } from './failure-causes.ts';

/** The summary of a notification, which `summary/summary.ts` builds. */
export interface Summary extends SummaryTexts {
  /** The alerts whose labels and annotations a long message lists, in the order in which the summary names them. */
  readonly alerts: readonly NotifiedAlert[];
  /** Returns the address of an alert's incident. Absent if the message is about no incident. */
  readonly incidentOf?: (alert: NotifiedAlert) => string;
}

/** The template data about the group as a whole, without the list of alerts. */
export type GroupData = Omit<TemplateData, 'Alerts'>;

/**
 * Returns the notification with its alerts sorted as messages list them. The state keeps them in the order of the
 * decision.
 */
export function* withSortedAlerts(notification: Notification): Interruptible<Notification> {
  const alerts = yield* sortInterruptibly(notification.alerts, (a, b) =>
    byAlertLabels(a.labels, b.labels),
  );
  return { ...notification, alerts };
}

/**
 * Returns the notification with words added to each alert of a check: its value and its threshold, and what has happened
 * to its series. The alert of `delivery_failures` gets its cause.
 */
export function* withBreaches(
  delivery: Pick<Delivery, 'notification' | 'seriesId' | 'state'>,
  config: Config,
): Interruptible<Notification> {
  const { notification, seriesId } = delivery;
  const { decidedAt } = notification;
  const state = delivery.state?.();
  const zone = readerZone(state, notification.onCall);
  const noData = state && new NoDataFinder(state, decidedAt, seriesId);
  const alerts: DescribedAlert[] = [];
  for (const alert of notification.alerts) {
    const breach = describeBreach(config, alert);
    const row = state && get(state.alerts, alert.fingerprint);
    const missing = row && noData && !alert.resolved ? yield* noData.of(row) : null;
    const forgottenBy = alert.resolved ? row?.forgottenBy : undefined;
    const mayHaveData = row !== undefined && state !== undefined && !alert.resolved && !missing;
    const members = mayHaveData ? yield* silentMembersOf(state, row, decidedAt) : null;
    const silentMembers = members && silentMembersText(members, decidedAt, zone);
    const silence = missing
      ? `No data since ${timeText(missing.since, decidedAt, zone)}`
      : silentMembers;
    const note = forgottenBy
      ? `Ended by ${oneLine(forgottenBy.author)}, who told Tocsin to forget its series. The problem may remain.`
      : silence && `${silence}.`;
    alerts.push({
      ...(state === undefined ? alert : withFailureCause(alert, state)),
      ...(breach && { breach }),
      ...(missing && { noDataSince: missing.since }),
      ...(silentMembers && { silentMembers }),
      ...(note && { note }),
    });
    yield;
  }
  return { ...notification, alerts };
}

function silentMembersText(
  { count, names, since }: SilentMembers,
  now: number,
  zone: string,
): string {
  const shown = names.map((name) => oneLine(name));
  return `No data from ${listText(shown, count)} since ${timeText(since, now, zone)}`;
}

/** Returns a shift notice whose text ends with `postscript`, unless that sentence is empty. It is worded for `reader`. */
export function withShiftPostscript(
  notification: Notification,
  postscript: string,
  reader: ShiftReader | undefined,
): Notification {
  const { onCall } = notification;
  if (onCall?.shift === undefined) return notification;
  const shift: WordedShiftNotice = { ...onCall.shift, postscript, reader };
  return { ...notification, onCall: { ...onCall, shift } };
}

/** A shift notice as it is sent. The state never has the postscript. */
interface WordedShiftNotice extends ShiftNotice {
  readonly postscript?: string;
  readonly reader?: ShiftReader | undefined;
}

function shiftText(shift: WordedShiftNotice, person?: string, schedule?: string): string {
  const text = noticeText(shift, person, schedule, shift.reader);
  return shift.postscript ? `${text}${text.includes('\n') ? '\n' : ' '}${shift.postscript}` : text;
}

/** Returns the group data of a notification. Pass `alerts` if the message shows only some of its alerts. */
export function templateData(
  notification: Notification,
  externalUrl: string,
  alerts: readonly NotifiedAlert[] = notification.alerts,
): GroupData {
  return runToCompletion(templateDataInterruptibly(notification, externalUrl, alerts));
}

/** Like {@link templateData}, but yields, because a group may have thousands of alerts. */
export function* templateDataInterruptibly(
  notification: Notification,
  externalUrl: string,
  alerts: readonly NotifiedAlert[] = notification.alerts,
): Interruptible<GroupData> {
  return {
    // Alertmanager escapes the name too.
    Receiver: quoteMeta(notification.receiver),
    Status: alerts.every(({ resolved }) => resolved) ? 'resolved' : 'firing',
    NotificationReason: notification.reason,
    GroupLabels: labelsObject(notification.groupLabels),
    CommonLabels: yield* inCommon(alerts, ({ labels }) => labelsObject(labels)),
    CommonAnnotations: yield* inCommon(alerts, alertTexts),
    // Route labels are templates themselves, so `notificationTexts` renders them later.
    RouteLabels: {},
    ExternalURL: externalUrl,
    ...noticeFields(notification),
  };
}

/**
 * A shift notice has no alerts. So that a template which was written for alerts still says something, the notice has
 * the common labels and annotations that such templates usually show.
 */
function noticeFields({ onCall = {} }: Notification): Partial<GroupData> {
  const { person, schedule = '', shift } = onCall;
  if (shift === undefined) return {};
  const text = shiftText(shift, person, schedule);
  const labels = labelsObject(['alertname', 'TocsinShiftNotice', 'schedule', schedule]);
  return {
    GroupLabels: labels,
    CommonLabels: labels,
    CommonAnnotations: labelsObject(['summary', text]),
  };
}

/** Returns the data for `.Tocsin` in templates, or undefined if the notification uses no on-call feature. */
export function onCallData(
  { onCall }: Notification,
  ackURL: string | undefined,
): OnCallData | undefined {
  if (onCall === undefined) return undefined;
  const { escalation, round, step, schedule, person, acknowledged = [], fallbackFor } = onCall;
  return {
    escalation,
    round,
    step,
    schedule,
    person,
    ackURL,
    acknowledged: acknowledged.length === 0 ? undefined : Object.fromEntries(acknowledged),
    fallbackFor,
    digest: onCall.digest && {
      groups: onCall.digest.groups,
      firing: onCall.digest.firing,
      resolved: onCall.digest.resolved,
    },
    shift: onCall.shift && {
      kind: onCall.shift.kind,
      startsAt: new Date(onCall.shift.period.start.at).toISOString(),
      endsAt: onCall.shift.period.end && new Date(onCall.shift.period.end.at).toISOString(),
      text: shiftText(onCall.shift, person, schedule),
    },
    heldUntil:
      onCall.heldUntil === undefined ? undefined : new Date(onCall.heldUntil).toISOString(),
    urgency: onCall.isQuiet === true ? 'low' : undefined,
  };
}

export function alertData(alert: NotifiedAlert, externalUrl: string): TemplateAlert {
  return {
    Status: statusOf(alert),
    Labels: labelsObject(alert.labels),
    Annotations: alertTexts(alert),
    StartsAt: alert.startsAt,
    EndsAt: endOf(alert),
    GeneratorURL: sourceOf(alert, externalUrl),
    Fingerprint: alert.fingerprint,
  };
}

function statusOf({ resolved }: NotifiedAlert): AlertStatus {
  return resolved ? 'resolved' : 'firing';
}

/**
 * Returns the generator URL of an alert.
 *
 * The alert of a check, which is the only kind with a value, links to its page on this cluster. So does a forwarded
 * alert that links to its page on a shard, because only a silence or an acknowledgement on this cluster stops its
 * notifications. So does the alert of an intake whose sender has given no URL.
 *
 * With `incidentOf`, these alerts link to their incident instead, and so does a page that adds a responder.
 */
function sourceOf(
  alert: NotifiedAlert,
  externalUrl: string,
  incidentOf?: Summary['incidentOf'],
): string {
  const { fingerprint, generatorUrl, labels, value } = alert;
  const isOwn = value !== null || generatorUrl.includes(`#/alerts/${fingerprint}?tocsin-via=`);
  const lacksUrl = generatorUrl === '' && isOfIntake(labels);
  const isResponder = generatorUrl === '' && incidentOfRequest(labels) !== null;
  if (incidentOf && (isOwn || lacksUrl || isResponder))
    return `${externalUrl.replace(/\/$/, '')}/#/incidents/${incidentOf(alert)}`;
  return isOwn || lacksUrl ? alertLink(externalUrl, fingerprint) : generatorUrl;
}

/** Returns 0 for a firing alert, because its `endsAt` is only its sender's estimate. */
function endOf({ endsAt, resolved }: NotifiedAlert): number {
  return resolved ? endsAt : 0;
}

/**
 * Returns the dot (the root value) of templates. Labels and annotations are charged to the template's budget, through
 * `spend`, when they are first read. `escape` is applied to the texts of the summary.
 */
export function templateValue(
  data: GroupData,
  alerts: readonly NotifiedAlert[],
  spend: Spend,
  summary?: Summary,
  escape?: (text: string) => string,
  frame?: Frame,
): GoValue {
  const valuesOf = (
    list: readonly NotifiedAlert[],
    incidentOf?: Summary['incidentOf'],
  ): readonly GoStruct[] =>
    list.map((alert) => alertOfFields(new AlertFields(alert, data.ExternalURL, spend, incidentOf)));
  // If the message shows only some alerts of its group, the summary lists no more alerts than that.
  const listed = (): GoValue =>
    alertsValue(valuesOf(summary?.alerts.slice(0, alerts.length) ?? [], summary?.incidentOf));
  return exactDataValue(
    data,
    valuesOf(alerts),
    summary && summaryValue(summary, listed, escape, frame),
  );
}

/** The cost of building a map, in units of the template's budget. Each name and each value costs one more. */
const MAP_STEPS = 4;

/** The fields of {@link alertData}, with `Breach`, `Instance` and `Note`. Each is computed only when a template reads it. */
class AlertFields {
  readonly #alert: DescribedAlert;
  readonly #externalUrl: string;
  readonly #spend: Spend;
  readonly #incidentOf: Summary['incidentOf'];
  #labels: GoValue = null;
  #annotations: GoValue = null;

  constructor(
    alert: NotifiedAlert,
    externalUrl: string,
    spend: Spend,
    incidentOf: Summary['incidentOf'],
  ) {
    this.#alert = alert;
    this.#externalUrl = externalUrl;
    this.#spend = spend;
    this.#incidentOf = incidentOf;
  }

  get Status(): GoValue {
    return statusOf(this.#alert);
  }

  get Labels(): GoValue {
    if (this.#labels === null) this.#spend(MAP_STEPS + this.#alert.labels.length);
    return (this.#labels ??= keyValues(labelsObject(this.#alert.labels)));
  }

  get Annotations(): GoValue {
    if (this.#annotations === null) this.#spend(MAP_STEPS + this.#alert.annotations.length);
    return (this.#annotations ??= keyValues(alertTexts(this.#alert, this.#spend)));
  }

  get StartsAt(): GoValue {
    return timeOf(this.#alert.startsAt);
  }

  get EndsAt(): GoValue {
    return timeOf(endOf(this.#alert));
  }

  get GeneratorURL(): GoValue {
    return sourceOf(this.#alert, this.#externalUrl, this.#incidentOf);
  }

  get Fingerprint(): GoValue {
    return this.#alert.fingerprint;
  }

  get Breach(): GoValue {
    return this.#alert.breach?.text ?? '';
  }

  get Instance(): GoValue {
    return this.#alert.breach?.instance ?? '';
  }

  get Note(): GoValue {
    return this.#alert.note ?? '';
  }
}

/** Returns the labels or annotations that have the same value in all alerts. */
function* inCommon(
  alerts: readonly NotifiedAlert[],
  of: (alert: NotifiedAlert) => KeyValues,
): Interruptible<KeyValues> {
  const first = alerts[0] === undefined ? labelsObject([]) : of(alerts[0]);
  if (alerts.length <= 1) return first;
  let names = Object.keys(first);
  for (const [i, alert] of alerts.entries()) {
    const values = i === 0 ? first : of(alert);
    names = names.filter((name) => values[name] === first[name]);
    if (names.length === 0) break;
    yield;
  }
  return labelsObject(names.flatMap((name) => [name, first[name] as string]));
}
