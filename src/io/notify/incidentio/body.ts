/**
 * The body for incident.io, within its size.
 *
 * Promise: a body that fits is that of a webhook. A larger one has as many alerts as fit: first one
 * of each name, and firing ones before resolved ones. `truncatedAlerts` counts the others.
 */

import type { Labels } from '../../../commands/labels.ts';
import type { Notification, NotifiedAlert } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/steps.ts';
import { cutText, valueLengthFor } from '../../lib/cut-labels.ts';
import { byPriority } from '../alert-priority.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { alertData, templateDataInSteps } from '../template-data.ts';
import { webhookPayload } from '../webhook/payload.ts';

const BYTES_MAX = 512 * 1024;
const ROOM = { mayGrow: (bytes: number): boolean => bytes <= BYTES_MAX };
const VERSION = '1';

/** More never fit: the keys and times of an alert take over 128 bytes. */
const ALERTS_MAX = BYTES_MAX / 128;

/**
 * Characters of the labels, and of the annotations, of an alert in a body that is too large. Six
 * such texts fit beside the key of the group when each character is escaped.
 */
const TEXT_MAX = 12 * 1024;

/** Characters of a value that is cut, which ends in a mark and a hash. */
const VALUE_MIN = 32;

/** `alertsMax` 0 asks for all alerts. */
export function* incidentioBody(
  notification: Notification,
  { adjustments, data }: NotificationTexts,
  alertsMax: number,
): Steps<Buffer> {
  const whole = yield* webhookPayload(notification, data, alertsMax, ROOM, VERSION);
  if (whole.length <= BYTES_MAX) return whole;
  const { alerts: all } = notification;
  const wanted = alertsMax === 0 ? all : all.slice(0, alertsMax);
  const first: NotifiedAlert[] = [];
  for (const alert of (yield* byPriority(wanted)).slice(0, ALERTS_MAX)) {
    first.push(shortened(alert, data.ExternalURL, adjustments));
    yield;
  }
  const short = {
    ...notification,
    groupLabels: cutValues(notification.groupLabels, adjustments),
    // The others are only counted.
    alerts: first.concat(all.slice(first.length)),
  };
  const shortData = yield* templateDataInSteps(short, data.ExternalURL, first);
  let [fitting, tooMany] = [1, first.length + 1];
  while (tooMany - fitting > 1) {
    const count = (fitting + tooMany) >>> 1;
    const { length } = yield* webhookPayload(short, shortData, count, ROOM, VERSION);
    if (length <= BYTES_MAX) fitting = count;
    else tooMany = count;
  }
  if (fitting < wanted.length) {
    adjustments.add(`${wanted.length - fitting} of ${wanted.length} alerts left out`);
  }
  return yield* webhookPayload(short, shortData, fitting, ROOM, VERSION);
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
