/**
 * One request to a receiver, nearly always a POST, and its outcome.
 *
 * Promise: `sent` is false only when no byte of the request was sent, so that the receiver cannot
 * have accepted it. A redirect is followed when it keeps the method (307, 308) or points to the
 * result (303); after 301 and 302 a POST would become a GET, and the notification would be lost.
 */

import type { Cancellation } from '../ports/cancellation.ts';
import type { Exchanged, ExchangeModules, ExchangeOptions } from '../http-client/exchange.ts';
import type { Headers } from '../http-client/head.ts';
import { exchangeFollowing, type Redirect } from '../http-client/redirects.ts';
import type { HttpResponse } from '../http-client/response-reader.ts';
import type { HttpSettings } from '../http-client/settings.ts';
import type { Confirmation } from '../ports/notifier.ts';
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
  /** Whether it is only a query, whose answer is needed whole. */
  readonly isQuestion: boolean;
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
      /** The body as it came, with secrets if it has any, up to {@link ANSWER_BYTES}. */
      readonly body: string;
      /** By names in lower case. */
      readonly headers: ReadonlyMap<string, readonly string[]>;
      /** Present when the receiver has said by a 303 that it took the request. */
      readonly isTaken?: true;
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
  sent: Post,
  { route }: Pick<HttpSettings, 'route'>,
  modules: ExchangeModules,
  signal: Cancellation,
): Promise<Posted> {
  const { url, method, body, confirm, privateHeaders, secrets, isQuestion } = sent;
  const { least, perByteSent, most } = ANSWER_BYTES;
  const options: ExchangeOptions = {
    route,
    bodyBytesMax: Math.min(most, least + perByteSent * (body?.length ?? 0)),
    restMsMax: isQuestion ? Infinity : REST_MS_MAX,
    confirm,
  };
  const { exchanged, redirects, refusal } = await exchangeFollowing(
    { url, method, headers: Object.assign({}, privateHeaders, sent.headers), body },
    {
      follows: sent.followRedirects,
      holdsSecret: sent.holdsSecret || Object.keys(privateHeaders).length > 0,
      asGet: isQuestion ? [] : [SEE_OTHER],
    },
    options,
    modules,
    signal,
  );
  const posted = postedOf(exchanged, secrets, modules);
  if (redirects.length === 0) return posted;
  const seeOther = redirects.findIndex(({ response }) => response.status === SEE_OTHER);
  if (seeOther >= 0 && method !== 'GET' && !isQuestion) {
    return afterSeeOther(redirects.slice(seeOther), posted, sent, modules);
  }
  // A receiver that redirects was reached, whatever the next connection does.
  if (posted.kind === 'unanswered') return { ...posted, connected: true };
  return refusal === null ? posted : { ...posted, detail: blankOut(refusal, secrets) };
}

/**
 * A 303 says that the request was handled, whatever the page behind it does, and a repeat would be a
 * duplicate. Only a login proxy says it without having passed the request on.
 */
function afterSeeOther(
  redirects: readonly Redirect[],
  last: Posted,
  { url, secrets }: Post,
  modules: ExchangeModules,
): Posted {
  const { response, target } = redirects[0] as Redirect;
  const status = last.kind === 'answered' ? last.status : 0;
  const isLogin =
    status === 401 || status === 403 || redirects.some((each) => isLoginPage(each.target, url));
  if (!isLogin && last.kind === 'answered' && status < 300) return { ...last, isTaken: true };
  const answer = answerOf(response, secrets, modules);
  const host = blankOut(target.host, secrets);
  return isLogin
    ? { ...answer, detail: `redirects to a login at ${host}: give http_config the credentials` }
    : { ...answer, detail: `taken; its result is at ${host}`, isTaken: true };
}

const LOGIN_PATH = /\/(?:log[-_]?[io]n|sign[-_]?in|sso|auth|authorize|oauth2?)(?:[/.]|$)/i;

/** By its name, unless the receiver has such a name too, or because it is told to return to `home`. */
function isLoginPage({ pathname, searchParams }: URL, home: URL): boolean {
  const isHome = (value: string): boolean =>
    /^(?:https?:)?\//.test(value) && URL.parse(value, home.href)?.pathname === home.pathname;
  const isNamed = LOGIN_PATH.test(pathname) && !LOGIN_PATH.test(home.pathname);
  return isNamed || [...searchParams.values()].some(isHome);
}

/** Characters kept of a response body: enough to see what the receiver rejects. */
const DETAIL_LENGTH_MAX = 512;

/** What is read of an answer. Some receivers repeat the message in it, escaped and more than once. */
const ANSWER_BYTES = { least: 1024 * 1024, perByteSent: 8, most: 8 * 1024 * 1024 };

const SEE_OTHER = 303;

/** Characters kept of data that is not an HTTP response. */
const UNREADABLE_LENGTH_MAX = 80;

/** How long a response may take once its status is known: the rest is only shown in logs. */
const REST_MS_MAX = 2_000;

const decoder = new TextDecoder();

function postedOf(
  exchanged: Exchanged,
  secrets: readonly string[],
  modules: ExchangeModules,
): Posted {
  switch (exchanged.kind) {
    case 'response':
      return answerOf(exchanged.response, secrets, modules);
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

function answerOf(
  { status, body, headers, isWhole }: HttpResponse,
  secrets: readonly string[],
  { clock }: ExchangeModules,
): Extract<Posted, { readonly kind: 'answered' }> {
  const text = decoder.decode(body);
  return {
    kind: 'answered',
    status,
    detail: detailOf(text, isWhole, secrets),
    body: text,
    headers,
    isWhole,
    retryAfterMs: retryAfterMs(headers, clock.now()),
  };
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
