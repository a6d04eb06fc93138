/**
 * Decides what to send after a target has rejected a batch because of its alerts.
 *
 * An alert is dropped only if the target rejects its labels, or rejects it even when it is sent alone and without
 * annotations. Each replacement is a smaller batch or a simpler alert, so the number of requests is linear in the
 * number of alerts.
 */

import { cutText } from '#base/lib/text/cut-labels.ts';
import type { DeliveryResult } from '#base/ports/notifier.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import {
  encodeAlert,
  linkToSender,
  type Batch,
  type Details,
  type EncodedAlert,
  type Origin,
} from './bodies.ts';

/** The length to which each annotation of a rejected alert is truncated. */
const SHORT_ANNOTATION_LENGTH = 1_024;

/** Alertmanager responds with 400 to an invalid name, and with 422 to a generator URL that it cannot parse. */
const BAD_REQUEST = 400;
const UNPROCESSABLE = 422;

/** Returns the batches to send in place of the rejected `batch`, or an empty list if nothing can help. */
export function* replacementsOf(
  batch: Batch,
  { refusedAlerts, status }: DeliveryResult,
  origin: Origin,
): Interruptible<readonly Batch[]> {
  if (refusedAlerts === 'invalid') {
    const renamed: EncodedAlert[] = [];
    for (const each of batch) {
      const annotations = withClassicNames(each.details.annotations);
      renamed.push(encodeAlert(each.alert, { ...each.details, annotations }));
      yield;
    }
    // The whole batch is sent again, so that the next answer tells whether any alert is still refused.
    return renamed.some(({ json }, i) => json !== batch[i]?.json) ? [renamed] : [];
  }
  const [first] = batch;
  if (first === undefined || batch.length > 1) {
    const half = Math.ceil(batch.length / 2);
    return [batch.slice(0, half), batch.slice(half)];
  }
  const simpler = simplerDetails(first, status, origin)
    .map((details) => encodeAlert(first.alert, details))
    .find(({ json }) => json !== first.json);
  return simpler === undefined ? [] : [[simpler]];
}

/** Returns the simplifications to try for a single rejected alert, starting with the smallest loss of information. */
function simplerDetails(
  { alert, details }: EncodedAlert,
  status: number,
  origin: Origin,
): readonly Details[] {
  const link = linkToSender(alert, origin);
  const shortened = Object.entries(details.annotations).map(
    ([name, text]) => [name, cutText(text, SHORT_ANNOTATION_LENGTH)] as const,
  );
  return [
    ...(status === UNPROCESSABLE ? [{ ...details, generatorURL: link }] : []),
    ...(status === BAD_REQUEST
      ? [{ ...details, annotations: withClassicNames(details.annotations) }]
      : []),
    { ...details, annotations: Object.fromEntries(shortened) },
    { ...details, generatorURL: link },
    { annotations: {}, generatorURL: link },
  ];
}

/**
 * Renames annotations for Alertmanager before 0.27, which accepts only ASCII letters, digits and `_`: `runbook-url`
 * becomes `runbook_url`.
 */
function withClassicNames(annotations: Details['annotations']): Details['annotations'] {
  const taken = new Set(Object.keys(annotations));
  const renamed = Object.entries(annotations).map(([name, text], position) => {
    let classic = name.replace(/\W/gu, '_').replace(/^(?=\d|$)/, '_');
    if (classic === name) return [name, text] as const;
    while (taken.has(classic)) classic += `_${position + 1}`;
    taken.add(classic);
    return [classic, text] as const;
  });
  return Object.fromEntries(renamed);
}
