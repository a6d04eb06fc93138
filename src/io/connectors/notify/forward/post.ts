/**
 * Posts a body to the URLs of a forwarding target in turn, until one accepts it. Never rejects.
 *
 * The URL that accepted the last body is tried first. A URL that hangs gets a short timeout, which leaves time for the
 * others. The result is `rejected` only if a URL rejected the body because of its alerts, or if every URL rejected it.
 */

import type { Cancellation } from '#base/ports/cancellation.ts';
import type { DeliveryResult, Posting } from '#base/ports/notifier.ts';
import {
  attemptOverHttp,
  classifyByStatus,
  type Ask,
  type HttpAnswer,
  type ResponseOutcome,
} from '../http-integration.ts';
import type { IntegrationContext } from '../integration.ts';
import type { ForwardSettings } from './schema.ts';

const TIMEOUT_MS = 10_000;
/** The timeout for a URL while another URL is left to try. */
const FAIL_OVER_MS = 3_000;

/** The statuses with which a target, or a proxy or firewall in front of it, may reject the content of a body. */
const BODY_REFUSALS = [400, 403, 413, 422];
/**
 * Matches the response of Alertmanager or Tocsin when it has dropped the alerts with invalid names and kept the others.
 */
const INVALID_NAMES = /^"?(?:invalid label set|invalid annotations|at least one label)/;
const NO_ALERTS = Buffer.from('[]');

/**
 * The index of the URL to try first. The settings object is a stable key, because unchanged settings are parsed only
 * once.
 */
const firstOf = new WeakMap<ForwardSettings, number>();

/**
 * Returns the URL of `path` below `base`. `base` may have a path prefix, and a trailing `/api/v2` or `/api/v2/alerts`
 * is ignored.
 */
export function urlBelow(base: string, path: string): URL {
  const url = new URL(base);
  url.pathname = `${url.pathname.replace(/(?:\/api\/v2(?:\/alerts)?)?\/*$/, '')}/${path.replace(/^\//, '')}`;
  return url;
}

export async function postToFirst(
  settings: ForwardSettings,
  posting: Posting,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<DeliveryResult> {
  const { urls } = settings;
  const first = firstOf.get(settings) ?? 0;
  const failures: DeliveryResult[] = [];
  for (let i = 0; i < urls.length && !signal.aborted; i++) {
    const position = (first + i) % urls.length;
    const url = urlBelow(urls[position] as string, posting.path);
    const limitMs = Math.min(
      settings.timeout_ms || TIMEOUT_MS,
      i < urls.length - 1 ? FAIL_OVER_MS : Infinity,
    );
    const result = await postTo(
      url,
      { ...settings, timeout_ms: limitMs },
      posting,
      context,
      signal,
    );
    if (result.result === 'delivered' || result.refusedAlerts !== undefined) {
      firstOf.set(settings, position);
      return result;
    }
    const detail =
      result.status > 0 ? `${url.host} answers ${result.status}: ${result.detail}` : result.detail;
    failures.push({ ...result, detail });
  }
  // Rotate the order after a total failure. Only the last URL gets the full timeout, so a slow URL must be last at some
  // point.
  firstOf.set(settings, (first + 1) % urls.length);
  const isRefused = failures.length > 0 && failures.every(({ result }) => result === 'rejected');
  return {
    // A duplicate push is harmless, so an unknown outcome is simply retried.
    result: isRefused ? 'rejected' : 'retry',
    status: failures.find(({ status }) => status > 0)?.status ?? 0,
    detail: failures.map(({ detail }) => detail).join('; '),
    ...(!signal.aborted && { connected: failures.some(({ connected }) => connected === true) }),
  };
}

async function postTo(
  url: URL,
  settings: ForwardSettings,
  { body, confirm, headers, onAnswer }: Posting,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<DeliveryResult> {
  let refusedAlerts: DeliveryResult['refusedAlerts'];
  const converse = async (ask: Ask): Promise<ResponseOutcome> => {
    const post = (bytes: Uint8Array): Promise<HttpAnswer> =>
      ask({ headers: { ...headers, 'content-type': 'application/json' }, body: bytes });
    const sent = body();
    const answer = await post(sent);
    const judgement = classify(answer);
    if (judgement.result === 'delivered') onAnswer?.(answer.body);
    if (!BODY_REFUSALS.includes(answer.status) || sent.length === NO_ALERTS.length)
      return judgement;
    if (answer.status === 400 && INVALID_NAMES.test(answer.body)) refusedAlerts = 'invalid';
    // A proxy or a TLS port can also respond with 400. The alerts are the cause only if the same URL accepts an empty
    // list.
    else if (classify(await post(NO_ALERTS)).result === 'delivered') refusedAlerts = 'all';
    // The response does not say which alerts are invalid, so every notification with an alert in this request gets this
    // detail.
    const kept =
      refusedAlerts === 'invalid' ? 'only the invalid alerts of the request are lost: ' : '';
    return { ...judgement, status: answer.status, detail: kept + answer.detail };
  };
  const attempt = { integration: url.host, settings, confirm, converse };
  const result = await attemptOverHttp(
    { ...attempt, url: () => Promise.resolve(url) },
    context,
    signal,
  );
  return refusedAlerts === undefined ? result : { ...result, refusedAlerts };
}

/**
 * Classifies a response. API v2 confirms with an empty body or with JSON, so a web page must come from another program,
 * such as a login portal.
 */
function classify(answer: HttpAnswer): ResponseOutcome {
  const result = classifyByStatus(answer);
  if (result !== 'delivered' || !/^\s*</.test(answer.body)) return { result };
  return { result: 'retry', detail: 'a web page, which is no answer of API v2; check the URL' };
}
