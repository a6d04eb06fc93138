/**
 * Sends an HTTP request and follows its redirects.
 *
 * A request with credentials never follows a redirect to another host. No request follows a redirect from `https` to
 * `http`. A redirect that drops the request's body is followed only if the caller allows it.
 */

import type { Cancellation } from '../ports/cancellation.ts';
import type { Route } from './connection.ts';
import {
  exchange,
  type ExchangeResult,
  type ExchangeModules,
  type ExchangeOptions,
  type HttpRequest,
} from './exchange.ts';
import type { HttpResponse } from './response-reader.ts';

export interface RedirectRules {
  /** The setting `follow_redirects`. */
  readonly follows: boolean;
  /** Whether the headers or the body hold a credential. */
  readonly holdsSecret: boolean;
  /** The statuses, among 301, 302 and 303, after which a request with a body may continue as a GET without the body. */
  readonly asGet?: readonly number[];
  /** Whether credentials may follow a redirect to another port of the same host. */
  readonly trustsPorts?: boolean;
}

export interface Redirect {
  readonly response: HttpResponse;
  readonly target: URL;
}

export interface RedirectedExchange {
  /** The last exchange. */
  readonly exchanged: ExchangeResult;
  /** Every redirect that was received, whether or not it was followed. */
  readonly redirects: readonly Redirect[];
  /** Why the last redirect was not followed, including the host that it pointed to. Null if all were followed. */
  readonly refusal: string | null;
}

/** The maximum number of redirects to follow, as in Go. */
const REDIRECTS_MAX = 10;

const REDIRECTS = [301, 302, 303, 307, 308];
const KEEP_THE_METHOD = [307, 308];

const LOSES_THE_BODY = ' as a GET, which would lose the body: use its URL';

/** Sends the request `first`, and follows redirects as far as `rules` allow. Never rejects. */
export async function exchangeFollowing(
  first: HttpRequest,
  rules: RedirectRules,
  options: ExchangeOptions,
  modules: ExchangeModules,
  signal: Cancellation,
): Promise<RedirectedExchange> {
  const redirects: Redirect[] = [];
  for (let request = first; ;) {
    const exchanged = await exchange(request, options, modules, signal);
    const redirect = redirectOf(exchanged, request.url);
    if (redirect === null) return { exchanged, redirects, refusal: null };
    redirects.push(redirect);
    const next = nextRequest(request, redirect, rules);
    const why =
      redirects.length > REDIRECTS_MAX
        ? ` after ${REDIRECTS_MAX} other redirects`
        : refusalOf(redirect.target, request.url, rules, options.route);
    if (next === null || why !== null) {
      const refusal = `redirects to ${redirect.target.host}${why ?? LOSES_THE_BODY}`;
      return { exchanged, redirects, refusal };
    }
    request = next;
  }
}

function redirectOf(exchanged: ExchangeResult, base: URL): Redirect | null {
  if (exchanged.kind !== 'response') return null;
  const { response } = exchanged;
  const [location] = response.headers.get('location') ?? [];
  if (!REDIRECTS.includes(response.status) || location === undefined) return null;
  const target = URL.parse(location, base.href);
  return target !== null && /^https?:$/.test(target.protocol) ? { response, target } : null;
}

/**
 * Returns the request to send after a redirect, or null if the redirect would drop the body and the rules forbid that.
 */
function nextRequest(
  request: HttpRequest,
  { response: { status }, target: url }: Redirect,
  { asGet = [] }: RedirectRules,
): HttpRequest | null {
  if (KEEP_THE_METHOD.includes(status) || /^(?:GET|HEAD)$/.test(request.method)) {
    return { ...request, url };
  }
  if (!asGet.includes(status)) return null;
  const { 'content-type': _type, ...headers } = request.headers;
  return { url, method: 'GET', headers, body: null };
}

function refusalOf(target: URL, from: URL, rules: RedirectRules, { tls }: Route): string | null {
  if (!rules.follows) return ' while follow_redirects is false';
  if (from.protocol === 'https:' && target.protocol === 'http:') {
    return ' without TLS, which is not followed';
  }
  if (!rules.holdsSecret && tls.cert === undefined) return null;
  const isUpgrade = from.port === '' && target.port === '';
  const isSameHost =
    target.origin === from.origin ||
    (target.hostname === from.hostname && (isUpgrade || rules.trustsPorts === true));
  return isSameHost ? null : ', which is not followed with credentials: use its URL';
}
