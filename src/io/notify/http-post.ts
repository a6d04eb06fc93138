/**
 * One request to a receiver, nearly always a POST, and its outcome.
 *
 * Promise: `sent` is false only when no byte of the request was sent, so that the receiver cannot
 * have accepted it. A redirect is followed when it keeps the method (307, 308); any other would
 * turn a POST into a GET, and the notification would be lost. Credentials never go to another host:
 * with credentials, a redirect to one is not followed.
 */

import type { Cancellation } from '../cancellation.ts';
import {
  exchange,
  type Exchanged,
  type ExchangeModules,
  type ExchangeOptions,
} from '../http-client/exchange.ts';
import type { Headers } from '../http-client/head.ts';
import type { HttpSettings } from '../http-client/settings.ts';
import type { Clock, Confirmation } from '../ports.ts';
import { blankOut, blankOutCut, printable, redactionMargin } from './redaction.ts';
import { retryAfterMs } from './retry-after.ts';

export interface Post {
  readonly url: URL;
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly body: Uint8Array | null;
  readonly headers: Headers;
  /** Only for the host of `url`. */
  readonly privateHeaders: Headers;
  /** Whether `headers` or `body` may hold a credential, such as the key of an API. */
  readonly holdsSecret: boolean;
  readonly followRedirects: boolean;
  /** Texts that no detail may show. */
  readonly secrets: readonly string[];
  readonly confirm: () => Promise<Confirmation>;
}

export type Posted =
  /** There was a response; `detail` is the start of its body, without secrets and control characters. */
  | {
      readonly kind: 'answered';
      readonly status: number;
      readonly detail: string;
      /** The body as it came, with secrets if it has any, up to {@link BODY_BYTES_MAX}. */
      readonly body: string;
      /** Whether all of the body was read. */
      readonly isWhole: boolean;
      /** The Retry-After of the receiver; undefined without one. */
      readonly retryAfterMs: number | undefined;
    }
  /**
   * The receiver may have accepted it, and its response is not HTTP; `detail` is the start of that.
   */
  | { readonly kind: 'unreadable'; readonly detail: string }
  | {
      readonly kind: 'unanswered';
      readonly sent: boolean;
      /** Whether a connection was made. */
      readonly connected: boolean;
      readonly problem: string;
    };

/** Sends it. Never rejects. */
export async function post(
  first: Post,
  { route }: Pick<HttpSettings, 'route'>,
  modules: ExchangeModules,
  signal: Cancellation,
): Promise<Posted> {
  const { body, confirm, method, secrets } = first;
  const options: ExchangeOptions = {
    route,
    bodyBytesMax: Math.max(BODY_BYTES_MAX, detailMargin(secrets)),
    restMsMax: REST_MS_MAX,
    confirm,
  };
  let { url } = first;
  for (let hops = 0; ; hops++) {
    const isHome = url === first.url || isSameHost(url, first.url);
    const headers = Object.assign({}, isHome ? first.privateHeaders : {}, first.headers);
    const request = { url, method, headers, body };
    const exchanged = await exchange(request, options, modules, signal);
    const target =
      first.followRedirects && hops < REDIRECTS_MAX ? redirectOf(exchanged, url) : null;
    if (target === null) return reachedBy(hops, postedOf(exchanged, secrets, modules));
    const refusal = refusalOf(target, first, route);
    if (refusal !== null) return { ...postedOf(exchanged, secrets, modules), ...refusal };
    url = target;
  }
}

/** As many as Go follows. */
const REDIRECTS_MAX = 10;

/** Of the body of a response: enough to see what the receiver refuses. */
const DETAIL_LENGTH_MAX = 512;

/** Slack and Telegram repeat the message in their answer, behind what identifies it. */
const BODY_BYTES_MAX = 64 * 1024;

/** Of what was received instead of a response. */
const UNREADABLE_LENGTH_MAX = 80;

/** How long a response may take once its status is known: the rest is only shown in logs. */
const REST_MS_MAX = 2_000;

const decoder = new TextDecoder();

function postedOf(
  exchanged: Exchanged,
  secrets: readonly string[],
  { clock }: { readonly clock: Clock },
): Posted {
  switch (exchanged.kind) {
    case 'response': {
      const { status, body, headers, isWhole } = exchanged.response;
      const text = decoder.decode(body);
      return {
        kind: 'answered',
        status,
        detail: detailOf(text, isWhole, secrets),
        body: text,
        isWhole,
        retryAfterMs: retryAfterMs(headers, clock.now()),
      };
    }
    case 'unreadable': {
      const safe = blankOutCut(exchanged.text, secrets);
      return { kind: 'unreadable', detail: printable(safe.slice(0, UNREADABLE_LENGTH_MAX)) };
    }
    case 'no-response':
      return { kind: 'unanswered', sent: true, connected: true, problem: exchanged.problem };
    case 'not-sent': {
      const { connected, problem } = exchanged;
      return { kind: 'unanswered', sent: false, connected, problem };
    }
  }
}

/** The start of a body, without secrets and control characters. */
function detailOf(body: string, isWhole: boolean, secrets: readonly string[]): string {
  if (body === '') return '';
  // Only the start is looked through, and a secret that begins in it ends in the margin.
  const start = body.slice(0, detailMargin(secrets));
  const isCut = !isWhole || start.length < body.length;
  const safe = isCut ? blankOutCut(start, secrets) : blankOut(start, secrets);
  return printable(safe.slice(0, DETAIL_LENGTH_MAX));
}

function detailMargin(secrets: readonly string[]): number {
  return DETAIL_LENGTH_MAX + redactionMargin(secrets);
}

/** A receiver that redirects was reached, whatever the next connection does. */
function reachedBy(hops: number, posted: Posted): Posted {
  return posted.kind === 'unanswered' && hops > 0 ? { ...posted, connected: true } : posted;
}

/** The target of a redirect that keeps the method, or null. */
function redirectOf(exchanged: Exchanged, base: URL): URL | null {
  if (exchanged.kind !== 'response') return null;
  const { status, headers } = exchanged.response;
  const [location] = headers.get('location') ?? [];
  if ((status !== 307 && status !== 308) || location === undefined) return null;
  if (!URL.canParse(location, base.href)) return null;
  const target = new URL(location, base.href);
  return target.protocol === 'http:' || target.protocol === 'https:' ? target : null;
}

/** Why a redirect is not followed, or null. */
function refusalOf(
  target: URL,
  { url, holdsSecret, privateHeaders, secrets }: Post,
  { tls }: HttpSettings['route'],
): { readonly detail: string } | null {
  const to = blankOut(target.host, secrets);
  if (url.protocol === 'https:' && target.protocol === 'http:') {
    return { detail: `redirects to ${to} without TLS, which is not followed` };
  }
  const hasCredentials =
    holdsSecret || Object.keys(privateHeaders).length > 0 || tls.cert !== undefined;
  if (!hasCredentials || isSameHost(target, url)) return null;
  return { detail: `redirects to ${to}, which is not followed with credentials: use its URL` };
}

/** Whether `target` may receive the credentials for `home`: the same host, or the same with TLS. */
function isSameHost(target: URL, home: URL): boolean {
  const isUpgrade =
    target.hostname === home.hostname &&
    `${home.protocol}${home.port}` === 'http:' &&
    `${target.protocol}${target.port}` === 'https:';
  return target.origin === home.origin || isUpgrade;
}
