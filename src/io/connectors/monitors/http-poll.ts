/**
 * Sends the HTTP request of a polling monitor.
 *
 * `http_config` has the same meaning as for a receiver. The body is read only up to a limit. Error messages name the
 * host, but never the path or credentials.
 */

import { basicAuthorization, credentialsOf, type Route } from '#base/http-client/connection.ts';
import { logIn } from '#base/http-client/oauth2.ts';
import { exchangeFollowing } from '#base/http-client/redirects.ts';
import type { Clock } from '#base/ports/system.ts';
import type { HttpConfig } from '#base/schema/http-config.ts';

export interface HttpPoll {
  readonly url: string;
  readonly method: string;
  readonly userAgent: string;
  readonly http: HttpConfig;
  readonly followsRedirects: boolean;
  /** Form fields, sent as `application/x-www-form-urlencoded`. */
  readonly form?: URLSearchParams;
  /** Reading stops once the body is longer than this. The caller decides whether that is an error. */
  readonly bodyBytesMax: number;
  readonly onCertificates?: Route['onCertificates'];
}

export interface PollResponse {
  readonly status: number;
  readonly body: Buffer;
  /** True if the body ended prematurely. A body that was cut at `bodyBytesMax` does not count as broken. */
  readonly isBroken: boolean;
  /** Why a redirect was not followed, or null. */
  readonly refusal: string | null;
  /** The secrets of `http_config`, which the body may quote. */
  readonly secrets: readonly string[];
}

/** Sends the request. Rejects with an error whose message is safe for logs. */
export async function sendPoll(
  poll: HttpPoll,
  modules: { readonly clock: Clock },
  signal: AbortSignal,
): Promise<PollResponse> {
  const url = new URL(poll.url);
  const pair = credentialsOf(url);
  const { bodyBytesMax, form, method, onCertificates } = poll;
  const http = await logIn(poll.http, modules, signal);
  const headers = {
    'user-agent': poll.userAgent,
    ...(pair === null ? {} : { authorization: basicAuthorization(...pair) }),
    ...http.headers,
    ...(form === undefined ? {} : { 'content-type': FORM }),
  };
  const body = form === undefined ? null : Buffer.from(form.toString());
  const route = onCertificates === undefined ? http.route : { ...http.route, onCertificates };
  const options = { route, bodyBytesMax, restMsMax: Infinity };
  const rules = {
    follows: poll.followsRedirects,
    holdsSecret: pair !== null || Object.keys(http.headers).length > 0,
    // A POST form must not continue as a GET after a redirect, because it would lose its fields.
    asGet: form === undefined ? [301, 302, 303] : [],
  };
  const request = { url, method, headers, body };
  const { exchanged, refusal } = await exchangeFollowing(request, rules, options, modules, signal);
  switch (exchanged.kind) {
    case 'response': {
      const { body: read, isWhole, status } = exchanged.response;
      if (status === 401) http.forgetToken?.();
      const isBroken = !isWhole && read.length <= bodyBytesMax;
      return { status, body: read, isBroken, refusal, secrets: http.secrets };
    }
    case 'unreadable':
      throw new Error(`${url.host}: response is not HTTP`);
    case 'no-response':
    case 'not-sent':
      throw new Error(`${url.host}: ${exchanged.problem}`);
  }
}

const FORM = 'application/x-www-form-urlencoded';
