/**
 * The body of a webhook for a receiver that limits its size.
 *
 * Promise: a body that fits is not changed. A larger one has as many alerts as fit: first one
 * of each name, and firing ones before resolved ones. `truncatedAlerts` counts the others.
 */

import type { Labels } from '../../../commands/labels.ts';
import type { Notification, NotifiedAlert } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { cutText, valueLengthFor } from '../../lib/text/cut-labels.ts';
import { byPriority } from '../alert-priority.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { alertData, templateDataInSteps } from '../template-data.ts';
import { webhookPayload } from './payload.ts';

export interface PayloadLimits {
  /** 0 asks for all alerts. */
  readonly alertsMax: number;
  /** A body with one alert may exceed a small limit. */
  readonly bytesMax: number;
  readonly version: string;
}

/** The keys and times of an alert take more. */
const ALERT_BYTES_MIN = 128;

/**
 * Characters of the labels, and of the annotations, of an alert in a body that is too large. Six
 * such texts fit into 512 KB when each character is escaped.
 */
const TEXT_MAX = 12 * 1024;

/** Characters of a value that is cut, which ends in a mark and a hash. */
const VALUE_MIN = 32;

export function* limitedPayload(
  notification: Notification,
  { adjustments, data }: Pick<NotificationTexts, 'adjustments' | 'data'>,
  { alertsMax, bytesMax, version }: PayloadLimits,
): Steps<Buffer> {
  const room = { mayGrow: (bytes: number): boolean => bytes <= bytesMax };
  const whole = yield* webhookPayload(notification, data, alertsMax, room, version);
  if (whole.length <= bytesMax) return whole;
  const { alerts: all } = notification;
  const wanted = alertsMax === 0 ? all : all.slice(0, alertsMax);
  const first: NotifiedAlert[] = [];
  for (const alert of (yield* byPriority(wanted)).slice(0, Math.ceil(bytesMax / ALERT_BYTES_MIN))) {
    first.push(shortened(alert, data.ExternalURL, adjustments));
    yield;
  }
  const short = {
    ...notification,
    groupLabels: cutValues(notification.groupLabels, adjustments),
    // The others are only counted.
    alerts: first.concat(all.slice(first.length)),
  };
  const shortData = {
    ...(yield* templateDataInSteps(short, data.ExternalURL, first)),
    Tocsin: data.Tocsin,
  };
  let [fitting, tooMany] = [1, first.length + 1];
  while (tooMany - fitting > 1) {
    const count = (fitting + tooMany) >>> 1;
    const { length } = yield* webhookPayload(short, shortData, count, room, version);
    if (length <= bytesMax) fitting = count;
    else tooMany = count;
  }
  if (fitting < wanted.length) {
    adjustments.add(`${wanted.length - fitting} of ${wanted.length} alerts left out`);
  }
  return yield* webhookPayload(short, shortData, fitting, room, version);
}

function shortened(
  alert: NotifiedAlert,
  externalUrl: string,
  adjustments: Set<string>,
): NotifiedAlert {
  // The annotations of a check are templates, which must not be cut before they are rendered.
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
