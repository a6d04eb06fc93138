/**
 * Sends GET requests to a vendor's API, at the vendor's pace, and repeats a request after a temporary failure.
 *
 * Every request goes to the one address of the API, and no redirect is followed, so no other host gets the token. No
 * response and no message of this module contains the token.
 */

import { bulkhead } from 'cockatiel';
import { CONNECT_MS_MAX, type Route } from '#base/http-client/connection.ts';
import { HttpClientError } from '#base/http-client/errors.ts';
import { exchange, type ExchangeResult } from '#base/http-client/exchange.ts';
import { KeptConnections } from '#base/http-client/kept-connections.ts';
import type { HttpResponse } from '#base/http-client/response-reader.ts';
import { retryAfterMs } from '#base/http-client/retry-after.ts';
import type { ReusableConnection } from '#base/http-client/reusable-connection.ts';
import { proxyOf } from '#base/http-client/settings.ts';
import { proxyFor } from '#base/lib/net/proxy.ts';
import { counted } from '#base/lib/text/counted.ts';
import { fits, inUnits, truncate } from '#base/lib/text/truncate.ts';
import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import type { Clock } from '#base/ports/system.ts';
import { ImportFailure, type Vendor } from '../vendor.ts';
import { Pace, type Timer } from './pace.ts';
import { isSuccess, type VendorResponse } from './response.ts';
import { CONCURRENT_MAX, type Progress } from './source.ts';
import { TokenFilter } from './token.ts';

/** A larger response ends the import. A year of hourly shifts has a few megabytes. */
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;
/** An attempt fails after this time. A vendor may need many seconds to compute a year of shifts. */
const ANSWER_MS_MAX = MINUTE_MS;
/** How often a request may fail before the import gives up. An address that has never answered is probably mistyped. */
const FAILURES_MAX = { usual: 5, neverAnswered: 2 };
/** How often the vendor may refuse one request with 429 before the import gives up. */
const THROTTLINGS_MAX = 12;
/** If the vendor asks for a longer pause, the import ends and tells the user when to try again. */
const PAUSE_MS_MAX = 15 * MINUTE_MS;
/** The most of a vendor's error message that is shown. */
const REASON_LIMIT = inUnits(300);

export interface VendorAccess {
  readonly vendor: Vendor;
  /** The result of `apiUrlOf`. */
  readonly apiUrl: string;
  readonly token: string;
  readonly progress: Progress;
  /** Gives the time of the fetch, and the time limits of connections and responses. */
  readonly clock: Clock;
  readonly timer: Timer;
}

/** An attempt that may succeed if it is repeated. */
interface Setback {
  /** Follows the request in a message, as in "answered 503". */
  readonly problem: string;
  readonly isThrottled?: boolean;
  /** The pause that the vendor asks for, if any. */
  readonly pauseMs?: number | undefined;
  /** The response, if its status is 500. */
  readonly serverError?: VendorResponse;
}

/** The vendor has answered the last attempt with 500, as it does for good if one of its items is broken. */
export class ServerFailure extends ImportFailure {
  readonly answer: VendorResponse;

  constructor(message: string, answer: VendorResponse) {
    super(message, true);
    this.answer = answer;
  }
}

export class VendorClient {
  readonly #access: VendorAccess;
  readonly #filter: TokenFilter;
  readonly #pace: Pace;
  readonly #slots = bulkhead(CONCURRENT_MAX, Infinity);
  readonly #connections: KeptConnections<ReusableConnection>;
  readonly #closed = new AbortController();
  readonly #route: Route = {
    tls: {},
    proxy: proxyOf({ proxy_from_environment: true }),
    connectMsMax: CONNECT_MS_MAX,
  };
  #hasAnswered = false;
  #hasSucceeded = false;
  #hasExplainedPace = false;

  constructor(access: VendorAccess) {
    this.#access = access;
    this.#filter = new TokenFilter(access.token);
    this.#pace = new Pace(access.vendor.requestsPerMinute, access.timer);
    this.#connections = new KeptConnections(access);
  }

  /** Returns the vendor's final response, which may be a refusal. Rejects with {@link ImportFailure} if there is none. */
  get(request: string): Promise<VendorResponse> {
    return this.#slots.execute(() => this.#getWithRetries(request));
  }

  /** Ends all requests that are under way or waiting. */
  close(): void {
    this.#closed.abort();
    this.#connections.close();
  }

  async #getWithRetries(request: string): Promise<VendorResponse> {
    const { apiUrl, progress, timer, vendor } = this.#access;
    const { signal } = this.#closed;
    const asked = `GET ${apiUrl}${request}`;
    let failures = 0;
    let throttlings = 0;
    for (;;) {
      await this.#pace.turn(signal, () => this.#explainPace());
      const outcome = this.#outcomeOf(request, await this.#send(request));
      signal.throwIfAborted();
      if (!('problem' in outcome)) return outcome;
      const { isThrottled = false, problem } = outcome;
      const count = isThrottled ? ++throttlings : ++failures;
      const pauseMs = outcome.pauseMs ?? Math.min(SECOND_MS * 2 ** (count - 1), MINUTE_MS);
      if (pauseMs > PAUSE_MS_MAX) {
        const message = `${asked} ${problem}, and ${vendor.title} asks for a pause of ${spanText(pauseMs)}`;
        throw new ImportFailure(message, true);
      }
      const failuresMax = this.#hasAnswered ? FAILURES_MAX.usual : FAILURES_MAX.neverAnswered;
      if (count >= (isThrottled ? THROTTLINGS_MAX : failuresMax)) {
        const hint = this.#hasAnswered ? '' : `\nCheck --api-url. ${vendor.urlHint}`;
        const message = `gave up after ${counted(count, 'attempt')}: ${asked} ${problem}${hint}`;
        const { serverError } = outcome;
        throw serverError
          ? new ServerFailure(message, serverError)
          : new ImportFailure(message, true);
      }
      if (!isThrottled) {
        progress.say(`${asked} ${problem}; trying again in ${spanText(pauseMs)}`);
        await timer.sleep(pauseMs, signal);
        continue;
      }
      // A vendor that rounds its pause down to 0 seconds would refuse an immediate request again.
      const waitMs = Math.max(pauseMs, SECOND_MS);
      if (this.#pace.pause(waitMs))
        progress.say(
          `${vendor.title} answered 429 (too many requests). Waiting ${spanText(waitMs)}.`,
        );
    }
  }

  #explainPace(): void {
    if (this.#hasExplainedPace) return;
    this.#hasExplainedPace = true;
    const { requestsPerMinute, title } = this.#access.vendor;
    this.#access.progress.say(
      `${title} allows ${requestsPerMinute} requests a minute, so the import pauses for up to a minute now and then.`,
    );
  }

  async #send(request: string): Promise<ExchangeResult> {
    const { apiUrl, clock, token, vendor } = this.#access;
    const own = Object.entries(vendor.headers(token)).map(([name, value]) => [
      name.toLowerCase(),
      value,
    ]);
    const headers = {
      accept: 'application/json',
      'user-agent': 'Tocsin',
      ...Object.fromEntries(own),
    };
    const attempt = new AbortController();
    const abort = (): void =>
      attempt.abort(new HttpClientError(`timed out after ${spanText(ANSWER_MS_MAX)}`));
    const cancelTimeout = clock.after(ANSWER_MS_MAX, abort);
    this.#closed.signal.addEventListener('abort', abort);
    const result = await exchange(
      { url: new URL(apiUrl + request), method: 'GET', headers, body: null },
      { route: this.#route, bodyBytesMax: ANSWER_BYTES_MAX, restMsMax: Infinity },
      { clock, connections: this.#connections },
      attempt.signal,
    );
    cancelTimeout();
    this.#closed.signal.removeEventListener('abort', abort);
    return result;
  }

  /** Returns the response, or the reason to try again. Throws if no further attempt can succeed. */
  #outcomeOf(request: string, result: ExchangeResult): VendorResponse | Setback {
    if (result.kind === 'not-sent') {
      const proxy = proxyFor(new URL(this.#access.apiUrl), this.#route.proxy);
      const way = proxy === null ? '' : ` through the proxy ${proxy.host}`;
      return { problem: `could not connect${way}: ${result.problem}` };
    }
    if (result.kind === 'unreadable') return this.#notTheApi(request, 'did not answer with HTTP');
    this.#hasAnswered = true;
    if (result.kind === 'no-response')
      return { problem: `got no answer: ${result.problem || 'the connection was closed'}` };
    const { response } = result;
    const { body, headers, isWhole, status } = response;
    if (status >= 300 && status < 400) {
      const location = this.#filter.mask(headers.get('location')?.[0] ?? 'another address');
      const problem = `answered ${status}, a redirect to ${shortened(location)}, which the import does not follow`;
      return this.#notTheApi(request, problem);
    }
    if (body.length > ANSWER_BYTES_MAX) {
      throw new ImportFailure(
        `the answer to GET ${this.#access.apiUrl}${request} has over ${ANSWER_BYTES_MAX / 1024 / 1024} MiB, which is the limit`,
      );
    }
    const answer = this.#answerOf(request, response);
    if (status === 429 || status === 408 || status >= 500) {
      const pauseMs = pauseAskedBy(response, this.#access.clock.now());
      const failed = answer ?? { request, status, body: null };
      const problem = statusText(failed);
      return {
        problem,
        isThrottled: status === 429,
        pauseMs,
        ...(status === 500 && { serverError: failed }),
      };
    }
    if (!isSuccess(response)) return answer ?? { request, status, body: null };
    if (isWhole && answer !== null) {
      this.#hasSucceeded = true;
      return answer;
    }
    // A response that announces no length seems whole wherever it ends, so only its JSON shows that it broke off.
    if (!isWhole || /^\s*(?:[[{]|$)/.test(body.toString('latin1', 0, 100)))
      return { problem: 'got an answer that broke off' };
    return this.#notTheApi(request, 'answered with a web page or other text, not with JSON');
  }

  /** Returns null if the body is not JSON. */
  #answerOf(request: string, { body, status }: HttpResponse): VendorResponse | null {
    try {
      const { removedFrom, value } = this.#filter.parse(new TextDecoder().decode(body));
      const removed = removedFrom.length > 0 && { tokenRemovedFrom: removedFrom };
      return { request, status, ...removed, body: value };
    } catch {
      return null;
    }
  }

  /** Throws because the address is wrong. If the address has worked before, this is a temporary fault, such as maintenance. */
  #notTheApi(request: string, problem: string): Setback {
    if (this.#hasSucceeded) return { problem };
    const { apiUrl, vendor } = this.#access;
    throw new ImportFailure(`GET ${apiUrl}${request} ${problem}\n${wrongAddressText(vendor)}`);
  }
}

export function wrongAddressText({ title, urlHint }: Vendor): string {
  return `--api-url does not seem to be the API of ${title}. ${urlHint}`;
}

/** Returns a text such as `answered 403 (Access Denied)`, with the vendor's own message if the body has one. */
export function statusText({ body, status }: Pick<VendorResponse, 'body' | 'status'>): string {
  // Opsgenie sends `message`, Grafana OnCall `detail`, and PagerDuty `error.message` with a list of `errors`.
  const { detail, error, message } = (body ?? {}) as {
    readonly detail?: unknown;
    readonly error?: { readonly message?: unknown; readonly errors?: unknown } | null;
    readonly message?: unknown;
  };
  const reason = [message, detail, error, error?.message, error?.errors]
    .flat()
    .filter((each) => typeof each === 'string')
    .join(': ');
  return `answered ${status}${reason === '' ? '' : ` (${shortened(reason)})`}`;
}

/** PagerDuty sends `ratelimit-reset`, in seconds, with every response. It asks for a pause only together with 429. */
function pauseAskedBy({ headers, status }: HttpResponse, now: number): number | undefined {
  const reset = status === 429 ? (headers.get('ratelimit-reset')?.[0]?.trim() ?? '') : '';
  return (
    retryAfterMs(headers, now) ?? (/^\d+$/.test(reset) ? Number(reset) * SECOND_MS : undefined)
  );
}

function shortened(text: string): string {
  return fits(text, REASON_LIMIT) ? text : truncate(text, REASON_LIMIT);
}
