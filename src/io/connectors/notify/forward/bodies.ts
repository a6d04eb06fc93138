/**
 * Encodes forwarded alerts as bodies for `POST /api/v2/alerts`.
 *
 * Labels are sent unchanged, and annotations are sent fully rendered. `endsAt` of a firing alert is computed each time
 * a body is built, so a retry never sends an `endsAt` that has already passed.
 */

import { alertLink } from '#base/lib/alert-link.ts';
import type { ForwardedAlert, Forwarding } from '#base/ports/notifier.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import { withMark, withSender, withVia } from '#commands/input/senders.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { labelsObject } from '#views/views.ts';

/** The maximum number of characters in a body, unless a single alert is larger. Reverse proxies usually allow 1 MiB. */
const BODY_LENGTH_MAX = 300_000;
/**
 * A longer generator URL is replaced. The target would truncate a much longer URL, and lose the marks that are appended
 * to it.
 */
const URL_LENGTH_MAX = 32_768;

export type Origin = Omit<Forwarding, 'confirm'>;

/** The parts of an alert that may be simplified if the target rejects the alert. */
export interface Details {
  readonly annotations: Readonly<Record<string, string>>;
  readonly generatorURL: string;
}

export interface EncodedAlert {
  readonly alert: ForwardedAlert;
  readonly details: Details;
  /** The JSON of the alert without its times and without the closing brace. */
  readonly json: string;
}

/** The alerts of one request. */
export type Batch = readonly EncodedAlert[];

export function* batchesOf(origin: Origin): Interruptible<readonly Batch[]> {
  const batches: EncodedAlert[][] = [];
  let length = Infinity;
  for (const alert of origin.alerts) {
    const own = alert.value === null ? acceptedUrl(alert.generatorUrl) : null;
    const encoded = encodeAlert(alert, {
      annotations: alertTexts(alert),
      generatorURL: own === null ? linkToSender(alert, origin) : withMarks(own, alert, origin),
    });
    length += encoded.json.length;
    if (length > BODY_LENGTH_MAX) {
      batches.push([]);
      length = encoded.json.length;
    }
    batches.at(-1)?.push(encoded);
    yield;
  }
  return batches;
}

export function encodeAlert(alert: ForwardedAlert, details: Details): EncodedAlert {
  const json = JSON.stringify({ labels: labelsObject(alert.labels), ...details }).slice(0, -1);
  return { alert, details, json };
}

export function bodyOf(batch: Batch, now: number): Uint8Array {
  return Buffer.from(`[${batch.map((each) => jsonOf(each, now)).join(',')}]`);
}

function jsonOf({ alert, json }: EncodedAlert, now: number): string {
  // The times of a pushed alert come from its sender's clock. They are clamped, because a target rejects an alert that
  // ends before it starts.
  const endsAt = alert.resolved ? Math.min(alert.endsAt, now) : now + alert.livesMs;
  const time = (at: number): string => new Date(at).toISOString();
  return `${json},"startsAt":"${time(Math.min(alert.startsAt, endsAt))}","endsAt":"${time(endsAt)}"}`;
}

/**
 * Returns a generator URL that links to the alert's page on this cluster. If Go cannot parse the external URL, the link
 * is only a path.
 */
export function linkToSender(alert: ForwardedAlert, origin: Origin): string {
  const { fingerprint } = alert;
  const link = acceptedUrl(alertLink(origin.externalUrl, fingerprint));
  return withMarks(link ?? alertLink('', fingerprint), alert, origin);
}

function withMarks(link: string, alert: ForwardedAlert, { clusterId, sender }: Origin): string {
  let url = (alert.higher ?? []).reduce(
    (marked, severity) => withMark(marked, 'below', severity),
    withVia(link, clusterId),
  );
  const { series = null, value = null } = alert.handOver ?? {};
  if (series !== null) url = withMark(url, 'series', series);
  if (value !== null) url = withMark(url, 'value', String(value));
  if (alert.waitMs !== undefined) url = withMark(url, 'wait', String(alert.waitMs));
  if (alert.unrecovered !== undefined) url = withMark(url, 'ended', alert.unrecovered);
  return withSender(url, sender);
}

/** The characters that Go allows in a host with its port. JavaScript also allows braces and backticks. */
const GO_HOST = /^[\w.~!$&'"()*+,;=:[\]-]+$/;
const BROKEN_ESCAPE = /%(?![0-9a-f]{2})/i;

/**
 * Returns the URL in a form that Go can parse, or null. Alertmanager rejects a whole body if Go cannot parse one URL in
 * it.
 */
function acceptedUrl(text: string): string | null {
  const url = text.length > URL_LENGTH_MAX ? null : URL.parse(text);
  if (url === null || !GO_HOST.test(url.host) || BROKEN_ESCAPE.test(url.href)) return null;
  // Without a path, Go would read the fragment with the marks as a part of the host.
  if (url.pathname === '') url.pathname = '/';
  return url.href;
}
