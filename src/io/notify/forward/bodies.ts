/**
 * Forwarded alerts as bodies of `POST /api/v2/alerts`.
 *
 * Promise: labels are unchanged and annotations are final. The end of a firing alert counts from the moment at which a
 * body is made, so a later try never carries an end that has passed.
 */

import { withMark, withSender, withVia } from '../../../commands/senders.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { labelsObject } from '../../../projections/views.ts';
import { alertLink } from '../../lib/alert-link.ts';
import type { ForwardedAlert, Forwarding } from '../../ports/notifier.ts';
import { alertTexts } from '../../template/alert-texts.ts';

/** Characters of a body, unless one alert has more. The usual limit of a reverse proxy is 1 MiB. */
const BODY_LENGTH_MAX = 300_000;
/** A target would cut the marks off a much longer URL. */
const URL_LENGTH_MAX = 32_768;

export type Body = (now: number) => Uint8Array;

type Origin = Omit<Forwarding, 'confirm'>;

interface Prepared {
  readonly alert: ForwardedAlert;
  /** Its JSON without the times and the closing brace. */
  readonly start: string;
}

export function* bodiesOf(origin: Origin): Steps<readonly Body[]> {
  const parts: Prepared[][] = [];
  let length = Infinity;
  for (const alert of origin.alerts) {
    const start = JSON.stringify({
      labels: labelsObject(alert.labels),
      annotations: alertTexts(alert),
      generatorURL: generatorUrlOf(alert, origin),
    }).slice(0, -1);
    length += start.length;
    if (length > BODY_LENGTH_MAX) {
      parts.push([]);
      length = start.length;
    }
    parts.at(-1)?.push({ alert, start });
    yield;
  }
  return parts.map(
    (part) => (now) => Buffer.from(`[${part.map((each) => jsonOf(each, now)).join(',')}]`),
  );
}

function jsonOf({ alert, start }: Prepared, now: number): string {
  // The times of a pushed alert are by its client's clock, and a target refuses an end before the start.
  const endsAt = alert.resolved ? Math.min(alert.endsAt, now) : now + alert.livesMs;
  const time = (at: number): string => new Date(at).toISOString();
  return `${start},"startsAt":"${time(Math.min(alert.startsAt, endsAt))}","endsAt":"${time(endsAt)}"}`;
}

function generatorUrlOf(alert: ForwardedAlert, { clusterId, externalUrl, sender }: Origin): string {
  const own = alert.value === null ? acceptedUrl(alert.generatorUrl) : null;
  let url = (alert.higher ?? []).reduce(
    (marked, severity) => withMark(marked, 'below', severity),
    withVia(own ?? alertLink(externalUrl, alert.fingerprint), clusterId),
  );
  const { series = null, value = null } = alert.handOver ?? {};
  if (series !== null) url = withMark(url, 'series', series);
  if (value !== null) url = withMark(url, 'value', String(value));
  if (alert.waitMs !== undefined) url = withMark(url, 'wait', String(alert.waitMs));
  return withSender(url, sender);
}

/** Alertmanager refuses a whole body for one URL that Go cannot parse. */
function acceptedUrl(text: string): string | null {
  const url = text.length > URL_LENGTH_MAX ? null : URL.parse(text);
  if (url === null || url.host === '' || /%(?![0-9a-f]{2})/i.test(url.href)) return null;
  return url.href;
}
