/**
 * The data of a notification for templates and payloads: `template.Data` of Alertmanager 0.34, with
 * Go's names, since templates of users name these fields.
 *
 * Promise: all integrations describe a notification in the same way. Unknown values have Go's zero
 * value. An alert is described only when it is needed, because the descriptions of a group can be
 * many times as large as its state.
 */

import { byAlertLabels } from '../../projections/alerts/alert-order.ts';
import type { Notification, NotifiedAlert } from '../../projections/state.ts';
import { finished, sorted, type Steps } from '../../projections/store/steps.ts';
import { labelsObject } from '../../projections/views.ts';
import { alertLink } from '../lib/alert-link.ts';
import { alertTexts, type Spend } from '../template/alert-texts.ts';
import {
  alertOfFields,
  exactDataValue,
  keyValues,
  timeOf,
  type AlertStatus,
  type KeyValues,
  type TemplateAlert,
  type TemplateData,
} from '../template/data.ts';
import type { OnCallData } from '../template/on-call-data.ts';
import type { GoValue } from '../template/values.ts';

/** What is said about the alerts of a notification together. */
export type GroupData = Omit<TemplateData, 'Alerts'>;

/** The notification with its alerts in the order of messages. The state has them as they were decided. */
export function* withSortedAlerts(notification: Notification): Steps<Notification> {
  const alerts = yield* sorted(notification.alerts, (a, b) => byAlertLabels(a.labels, b.labels));
  return { ...notification, alerts };
}

/** The data of a notification that shows `alerts` of it: all unless given. */
export function templateData(
  notification: Notification,
  externalUrl: string,
  alerts: readonly NotifiedAlert[] = notification.alerts,
): GroupData {
  return finished(templateDataInSteps(notification, externalUrl, alerts));
}

/** The same in steps, for groups of thousands. */
export function* templateDataInSteps(
  notification: Notification,
  externalUrl: string,
  alerts: readonly NotifiedAlert[] = notification.alerts,
): Steps<GroupData> {
  return {
    Receiver: quoted(notification.receiver),
    Status: alerts.every(({ resolved }) => resolved) ? 'resolved' : 'firing',
    NotificationReason: notification.reason,
    GroupLabels: labelsObject(notification.groupLabels),
    CommonLabels: yield* inCommon(alerts, ({ labels }) => labelsObject(labels)),
    CommonAnnotations: yield* inCommon(alerts, alertTexts),
    // They are templates, so `notificationTexts` fills them in.
    RouteLabels: {},
    ExternalURL: externalUrl,
  };
}

/** Undefined for a notification that is as in Alertmanager. */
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
 * Only the alert of a check has a value, and its source is this cluster. A forwarded alert that links to its page on a
 * shard gets its page here too, because only here does a silence or an acknowledgement stop its notifications.
 */
function sourceOf(
  { fingerprint, generatorUrl, value }: NotifiedAlert,
  externalUrl: string,
): string {
  const isOwn = value !== null || generatorUrl.includes(`#/alerts/${fingerprint}?tocsin-via=`);
  return isOwn ? alertLink(externalUrl, fingerprint) : generatorUrl;
}

/** The end of a firing alert is a guess of its sender. */
function endOf({ endsAt, resolved }: NotifiedAlert): number {
  return resolved ? endsAt : 0;
}

/** The dot of templates. Labels and annotations cost steps when they are first read. */
export function templateValue(
  data: GroupData,
  alerts: readonly NotifiedAlert[],
  spend: Spend,
): GoValue {
  return exactDataValue(
    data,
    alerts.map((alert) => alertOfFields(new AlertFields(alert, data.ExternalURL, spend))),
  );
}

/** Steps to make a map, and one more for each name and value. */
const MAP_STEPS = 4;

/** The fields of {@link alertData}, each made when a template reads it. */
class AlertFields {
  readonly #alert: NotifiedAlert;
  readonly #externalUrl: string;
  readonly #spend: Spend;
  #labels: GoValue = null;
  #annotations: GoValue = null;

  constructor(alert: NotifiedAlert, externalUrl: string, spend: Spend) {
    this.#alert = alert;
    this.#externalUrl = externalUrl;
    this.#spend = spend;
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
    return sourceOf(this.#alert, this.#externalUrl);
  }

  get Fingerprint(): GoValue {
    return this.#alert.fingerprint;
  }
}

/** The entries that are equal in all alerts. */
function* inCommon(
  alerts: readonly NotifiedAlert[],
  of: (alert: NotifiedAlert) => KeyValues,
): Steps<KeyValues> {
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

/** As Go's `regexp.QuoteMeta`. */
function quoted(receiver: string): string {
  return receiver.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&');
}
