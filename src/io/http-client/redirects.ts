/**
 * A request and the redirects that follow it.
 *
 * Promise: credentials never go to another host: with credentials, a redirect to one is not followed.
 * None is followed from TLS to plain text. A request loses its body only where the caller allows it.
 */

import type { Cancellation } from '../ports/cancellation.ts';
import type { Route } from './connection.ts';
import {
  exchange,
  type Exchanged,
  type ExchangeModules,
  type ExchangeOptions,
  type HttpRequest,
} from './exchange.ts';
import type { HttpResponse } from './response-reader.ts';

export interface RedirectRules {
  /** `follow_redirects`. */
  readonly follows: boolean;
  /** Whether the headers or the body hold a credential. */
  readonly holdsSecret: boolean;
  /** Those of 301, 302 and 303 after which a request with a body continues as a GET. */
  readonly asGet?: readonly number[];
  /** Whether the other ports of the host may get the credentials. */
  readonly trustsPorts?: boolean;
}

export interface Redirect {
  readonly response: HttpResponse;
  readonly target: URL;
}

export interface Followed {
  /** The last exchange. */
  readonly exchanged: Exchanged;
  /** Those that were answered, whether followed or not. */
  readonly redirects: readonly Redirect[];
  /** Why the last redirect was not followed, with the host of its target; or null. */
  readonly refusal: string | null;
}

/** As many as Go follows. */
const REDIRECTS_MAX = 10;

const REDIRECTS = [301, 302, 303, 307, 308];
const KEEP_THE_METHOD = [307, 308];

const LOSES_THE_BODY = ' as a GET, which would lose the body: use its URL';

/** Never rejects. */
export async function exchangeFollowing(
  first: HttpRequest,
  rules: RedirectRules,
  options: ExchangeOptions,
  modules: ExchangeModules,
  signal: Cancellation,
): Promise<Followed> {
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

function redirectOf(exchanged: Exchanged, base: URL): Redirect | null {
  if (exchanged.kind !== 'response') return null;
  const { response } = exchanged;
  const [location] = response.headers.get('location') ?? [];
  if (!REDIRECTS.includes(response.status) || location === undefined) return null;
  const target = URL.parse(location, base.href);
  return target !== null && /^https?:$/.test(target.protocol) ? { response, target } : null;
}

/** Null when the request would lose its body and may not. */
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
