/**
 * Builds the body of a webhook, version 4, as Alertmanager 0.34 sends it.
 *
 * Any receiver of Alertmanager's webhooks can read it: it has the same keys in the same order, and Go's zero time for
 * an unknown `endsAt`.
 */

import type { TemplateAlert } from '#base/template/data.ts';
import type { OnCallData } from '#base/template/on-call-data.ts';
import type { Notification, NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { BodyReservation } from '../body-memory.ts';
import { goJsonWithList, goMap, goTime } from '../go-json.ts';
import { alertData, templateDataInterruptibly, type GroupData } from '../template-data.ts';

/** What differs in the body for incident.io. */
export interface PayloadForm {
  readonly version: string;
  readonly metadata?: unknown;
}

/**
 * Returns the body as JSON, and yields while it builds it. It has at most `alertsMax` alerts, or with 0 as many as
 * memory allows. `truncatedAlerts` counts the rest. `whole` is the group data for all alerts.
 */
export function* webhookPayload(
  notification: Notification,
  whole: GroupData,
  alertsMax: number,
  reservation: BodyReservation = { mayGrow: () => true },
  { metadata, version }: PayloadForm = { version: '4' },
): Interruptible<Buffer> {
  const { alerts: all } = notification;
  const isWhole = alertsMax === 0 || alertsMax >= all.length;
  const alerts = isWhole ? all : all.slice(0, alertsMax);
  const data = isWhole
    ? whole
    : yield* templateDataInterruptibly(notification, whole.ExternalURL, alerts);
  const first = { receiver: data.Receiver, status: data.Status };
  const last = (count: number): object => {
    if (count < alerts.length) reservation.omit?.(alerts.length - count);
    return {
      notification_reason: data.NotificationReason,
      groupLabels: goMap(data.GroupLabels),
      commonLabels: goMap(data.CommonLabels),
      commonAnnotations: goMap(data.CommonAnnotations),
      routeLabels: goMap(whole.RouteLabels),
      externalURL: data.ExternalURL,
      version,
      groupKey: notification.groupText,
      truncatedAlerts: all.length - count,
      metadata,
      tocsin:
        whole.Tocsin && onCallBody(whole.Tocsin, count < all.length ? all.slice(0, count) : null),
    };
  };
  const bodies = alertBodies(alerts, data.ExternalURL);
  return yield* goJsonWithList(first, ['alerts', bodies], last, reservation.mayGrow);
}

/**
 * Returns the `tocsin` object of the body. If the body has only `some` alerts, it lists only their acknowledgements and
 * endings, so that dropping alerts always makes it smaller.
 */
function onCallBody(data: OnCallData, some: readonly NotifiedAlert[] | null): OnCallData {
  if (some === null) return data;
  const only = (all: OnCallData['ended'] = {}): OnCallData['ended'] => {
    const kept = some.flatMap(({ fingerprint }) => {
      const value = all[fingerprint];
      return value === undefined ? [] : [[fingerprint, value] as const];
    });
    return kept.length === 0 ? undefined : Object.fromEntries(kept);
  };
  return { ...data, acknowledged: only(data.acknowledged), ended: only(data.ended) };
}

function* alertBodies(alerts: readonly NotifiedAlert[], externalUrl: string): Generator<object> {
  for (const alert of alerts) yield alertBody(alertData(alert, externalUrl));
}

function alertBody(alert: TemplateAlert) {
  return {
    status: alert.Status,
    labels: goMap(alert.Labels),
    annotations: goMap(alert.Annotations),
    startsAt: goTime(alert.StartsAt),
    endsAt: goTime(alert.EndsAt),
    generatorURL: alert.GeneratorURL,
    fingerprint: alert.Fingerprint,
  };
}
