/**
 * Sends the instant queries of one rule group to one replica, that is, one URL of a `prometheus` monitor.
 *
 * A query never rejects, and its error names the host but never the path or credentials. A response that the server
 * marks as incomplete is an error, unless the group allows partial responses.
 */

import { linkOf, pathOf, urlsById } from '#base/lib/replica-urls.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { runInTurns } from '#base/lib/turns.ts';
import type { Sample } from '#base/template/prometheus/functions.ts';
import type { RuleGroup } from '#commands/config/rule-groups.ts';
import { sendPoll, type PollResponse, type HttpPoll } from '../http-poll.ts';
import type { MonitorContext } from '../monitor-type.ts';
import { readResponse } from './response.ts';
import type { Settings } from './schema.ts';

export type QueryResult =
  | { readonly ok: true; readonly samples: readonly Sample[] }
  | {
      readonly ok: false;
      readonly error: string;
      readonly isAnswered: boolean;
      /** True if the query itself is invalid, so that retrying cannot help. */
      readonly isBadQuery?: boolean;
      /** The samples of an incomplete response. */
      readonly samples?: readonly Sample[];
    };

const ANSWER_BYTES_MAX = 16 * 1024 * 1024;
/** A longer query is sent as a POST form, because web servers limit the request line to 8 KiB. */
const QUERY_LENGTH_MAX = 4_096;
/**
 * The upper bound of the default timeout, which is the group's interval. It equals the default of `--query.timeout` in
 * Prometheus.
 */
const DEFAULT_TIMEOUT_MS_MAX = 2 * MINUTE_MS;

type Modules = Pick<MonitorContext, 'clock' | 'userAgent'>;

/** Returns one replica for each URL of the settings, in the same order. */
export function replicasOf(
  settings: Settings,
  group: RuleGroup,
  modules: Modules,
): readonly Replica[] {
  return Array.from(
    urlsById(settings.url),
    ([id, url]) => new Replica(id, url, { group, settings }, modules),
  );
}

export class Replica {
  readonly id: string;
  readonly host: string;
  /** The URL without credentials, query and trailing slash. */
  readonly link: string;
  readonly #url: URL;
  readonly #group: RuleGroup;
  readonly #settings: Settings;
  readonly #modules: Modules;

  constructor(
    id: string,
    url: URL,
    { group, settings }: { readonly group: RuleGroup; readonly settings: Settings },
    modules: Modules,
  ) {
    this.id = id;
    this.host = url.host;
    this.link = linkOf(url);
    this.#url = url;
    this.#group = group;
    this.#settings = settings;
    this.#modules = modules;
  }

  /** Runs an instant query at `timeMs`, which is wall-clock time in epoch milliseconds. */
  async query(expression: string, timeMs: number, signal: AbortSignal): Promise<QueryResult> {
    if (signal.aborted)
      return unansweredResult(`${this.host}: no answer before the next evaluation`);
    const answer = await this.#send(this.#formOf(expression, timeMs), signal);
    return typeof answer === 'string' ? unansweredResult(answer) : this.#readResponse(answer);
  }

  #formOf(expression: string, timeMs: number): URLSearchParams {
    const { allowsPartial = false, params } = this.#group;
    const form = new URLSearchParams(params);
    form.set('query', expression);
    form.set('time', String(timeMs / 1_000));
    // Thanos reads `partial_response`, and VictoriaMetrics reads `deny_partial_response`. Other servers ignore both.
    const wishes = { partial_response: allowsPartial, deny_partial_response: !allowsPartial };
    for (const [name, wish] of Object.entries(wishes)) {
      if (!form.has(name) && !this.#url.searchParams.has(name)) form.set(name, String(wish));
    }
    return form;
  }

  /** Resolves to the response, or to an error message if there is none. */
  async #send(form: URLSearchParams, signal: AbortSignal): Promise<PollResponse | string> {
    const { timeout } = this.#settings;
    const timeoutMs = timeout ?? Math.min(this.#group.intervalMs, DEFAULT_TIMEOUT_MS_MAX);
    const request = new AbortController();
    const abort = (): void => request.abort();
    signal.addEventListener('abort', abort);
    const cancel = this.#modules.clock.after(timeoutMs, abort);
    const answer = await sendPoll(this.#pollOf(form), this.#modules, request.signal).catch(
      (error: unknown) => (error instanceof Error ? error.message : 'failed'),
    );
    cancel();
    signal.removeEventListener('abort', abort);
    if (!request.signal.aborted) return answer;
    if (signal.aborted) return `${this.host}: no answer before the next evaluation`;
    return `${this.host}: no answer within ${timeoutMs} ms, the timeout of the monitor`;
  }

  #pollOf(form: URLSearchParams): HttpPoll {
    const { http_config: http } = this.#settings;
    const url = new URL(this.#url);
    url.pathname = `${pathOf(url)}/api/v1/query`;
    const query = form.toString();
    const isForm = query.length > QUERY_LENGTH_MAX;
    // Keep the URL's own parameters as written, such as `dedup` for Thanos.
    if (!isForm) url.search = url.search === '' ? query : `${url.search}&${query}`;
    return {
      url: url.href,
      userAgent: this.#modules.userAgent,
      http,
      followsRedirects: http.follow_redirects ?? true,
      bodyBytesMax: ANSWER_BYTES_MAX,
      ...(isForm ? { method: 'POST', form } : { method: 'GET' }),
    };
  }

  async #readResponse({ body, isBroken, refusal, status }: PollResponse): Promise<QueryResult> {
    const answered = `${this.host}: answered ${status}`;
    if (isBroken) return unansweredResult(`${answered} with an incomplete body`);
    if (body.length > ANSWER_BYTES_MAX) {
      const error = `${answered} with over ${ANSWER_BYTES_MAX} bytes: select fewer series`;
      return { ok: false, error, isAnswered: status < 500 };
    }
    const answer = await runInTurns(this.#modules.clock, readResponse(body));
    if (answer?.ok === true && status < 300) {
      const why = answer.incomplete ?? (status === 206 ? 'Partial Content' : null);
      if (why === null || this.#group.allowsPartial === true) return answer;
      const error = `${answered} with incomplete data: ${why}`;
      return { ok: false, error, isAnswered: true, samples: answer.samples };
    }
    if (answer?.ok === false) {
      const error = status < 300 ? answer.error : `${answered}: ${answer.error}`;
      return { ok: false, error, isAnswered: status < 500, isBadQuery: status === 400 };
    }
    if (status < 300)
      return unansweredResult(`${answered} without a query result: is this the URL of Prometheus?`);
    const error = refusal === null ? answered : `${answered}: ${refusal}`;
    return { ok: false, error, isAnswered: status >= 400 && status < 500 };
  }
}

function unansweredResult(error: string): QueryResult {
  return { ok: false, error, isAnswered: false };
}
