/**
 * Builds the webhook body for a receiver with a size limit.
 *
 * A body that fits is not changed. Otherwise it gets as many alerts as fit, preferring one of each alert name, and
 * firing over resolved alerts. `truncatedAlerts` is the number of alerts left out.
 */

import { cutText, valueLengthFor } from '#base/lib/text/cut-labels.ts';
import type { Labels } from '#commands/labels.ts';
import type { Notification, NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { byPriority } from '../alert-priority.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { alertData, templateDataInterruptibly } from '../template-data.ts';
import { webhookPayload, type PayloadForm } from './payload.ts';

export interface PayloadLimits {
  /** The maximum number of alerts, or 0 for no limit. */
  readonly alertsMax: number;
  /** The maximum size of the body. At least one alert is always sent, so a very small limit may be exceeded. */
  readonly bytesMax: number;
  readonly form: PayloadForm;
}

/** A lower bound on the size of one alert in the body: its keys and times alone take more. */
const ALERT_BYTES_MIN = 128;

/**
 * In a body that is too large, the labels of each alert are truncated to this many characters in all, and so are its
 * annotations. Six lists of this size fit into 512 KB even if every character is escaped.
 */
const TEXT_MAX = 12 * 1024;

/** A value is not truncated below this length, because it must hold the marker and the hash. */
const VALUE_MIN = 32;

export function* limitedPayload(
  notification: Notification,
  { adjustments, data }: Pick<NotificationTexts, 'adjustments' | 'data'>,
  { alertsMax, bytesMax, form }: PayloadLimits,
): Interruptible<Buffer> {
  const reservation = { mayGrow: (bytes: number): boolean => bytes <= bytesMax };
  const whole = yield* webhookPayload(notification, data, alertsMax, reservation, form);
  if (whole.length <= bytesMax) return whole;
  const { alerts: all } = notification;
  const wanted = alertsMax === 0 ? all : all.slice(0, alertsMax);
  const first: NotifiedAlert[] = [];
  for (const alert of (yield* byPriority(wanted)).slice(0, Math.ceil(bytesMax / ALERT_BYTES_MIN))) {
    first.push(shortenAlert(alert, data.ExternalURL, adjustments));
    yield;
  }
  const short = {
    ...notification,
    groupLabels: cutValues(notification.groupLabels, adjustments),
    // The alerts after `first` are never written. They are here only so that `truncatedAlerts` counts them.
    alerts: first.concat(all.slice(first.length)),
  };
  const shortData = {
    ...(yield* templateDataInterruptibly(short, data.ExternalURL, first)),
    Tocsin: data.Tocsin,
  };
  let fitting = 1;
  let tooMany = first.length + 1;
  while (tooMany - fitting > 1) {
    const count = (fitting + tooMany) >>> 1;
    const { length } = yield* webhookPayload(short, shortData, count, reservation, form);
    if (length <= bytesMax) fitting = count;
    else tooMany = count;
  }
  if (fitting < wanted.length) {
    adjustments.add(`${wanted.length - fitting} of ${wanted.length} alerts left out`);
  }
  return yield* webhookPayload(short, shortData, fitting, reservation, form);
}

function shortenAlert(
  alert: NotifiedAlert,
  externalUrl: string,
  adjustments: Set<string>,
): NotifiedAlert {
  // Render the annotations first. A check's annotations are templates, and truncating a template would break it.
  const { Annotations: annotations, GeneratorURL: url } = alertData(alert, externalUrl);
  return {
    ...alert,
    labels: cutValues(alert.labels, adjustments),
    annotations: cutValues(Object.entries(annotations).flat(), adjustments),
    generatorUrl: cutText(url, TEXT_MAX),
    value: null,
  };
}

function cutValues(list: Labels, adjustments: Set<string>): Labels {
  const lengthMax = Math.max(VALUE_MIN, valueLengthFor(list, TEXT_MAX));
  if (lengthMax === Infinity) return list;
  adjustments.add('long labels and annotations cut');
  return list.map((text, i) => (i % 2 === 0 ? text : cutText(text, lengthMax)));
}
