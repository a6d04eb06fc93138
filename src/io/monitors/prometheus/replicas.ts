/**
 * Sends instant queries to the URLs of a monitor, which are replicas: after no answer or a 5xx the next one is asked.
 *
 * Promise: a query never rejects, and its error names hosts but neither paths nor credentials.
 */

import { finishedInTurns } from '../../lib/turns.ts';
import { MINUTE_MS } from '../../lib/time/durations.ts';
import type { Sample } from '../../template/prometheus/functions.ts';
import { sendPoll, type HttpAnswer, type HttpPoll } from '../http-poll.ts';
import type { MonitorContext } from '../monitor-type.ts';
import { readAnswer } from './answer.ts';
import type { Settings } from './schema.ts';

export type Queried =
  | {
      readonly ok: true;
      readonly samples: readonly Sample[];
      /** The URL that answered, without credentials, query and last slash. */
      readonly url: string;
    }
  | { readonly ok: false; readonly error: string; readonly isAnswered: boolean };

const ANSWER_BYTES_MAX = 16 * 1024 * 1024;
/** Web servers take a request line of 8 KiB; a longer query is sent as a form. */
const QUERY_LENGTH_MAX = 4_096;
/** A URL that timed out is asked last for this long, so that not every rule waits for it. */
const PASSED_OVER_MS = MINUTE_MS;

interface Replica {
  readonly url: URL;
  /** On the monotonic clock. */
  timedOutMs: number;
}

type Modules = Pick<MonitorContext, 'clock' | 'userAgent'>;

export class Replicas {
  readonly #replicas: readonly Replica[];
  readonly #http: Settings['http_config'];
  readonly #timeoutMs: number;
  readonly #modules: Modules;

  constructor(settings: Settings, timeoutMs: number, modules: Modules) {
    this.#replicas = settings.url.map((url) => ({ url: new URL(url), timedOutMs: -Infinity }));
    this.#http = settings.http_config;
    this.#timeoutMs = timeoutMs;
    this.#modules = modules;
  }

  /** `timeMs` is a time of the wall clock. */
  async query(expression: string, timeMs: number, signal: AbortSignal): Promise<Queried> {
    const form = new URLSearchParams({ query: expression, time: String(timeMs / 1_000) });
    const sinceMs = this.#modules.clock.monotonicMs() - PASSED_OVER_MS;
    const rank = ({ timedOutMs }: Replica): number => Number(timedOutMs > sinceMs);
    const errors: string[] = [];
    for (const replica of this.#replicas.toSorted((a, b) => rank(a) - rank(b))) {
      if (signal.aborted) break;
      const answer = await this.#send(replica, form, signal);
      const queried =
        typeof answer === 'string' ? unanswered(answer) : await this.#judge(replica.url, answer);
      if (queried.ok || queried.isAnswered) return queried;
      errors.push(queried.error);
    }
    return unanswered(errors.join('; '));
  }

  /** The answer, or why there is none. */
  async #send(
    replica: Replica,
    form: URLSearchParams,
    signal: AbortSignal,
  ): Promise<HttpAnswer | string> {
    const { clock } = this.#modules;
    const request = new AbortController();
    const abort = (): void => request.abort();
    signal.addEventListener('abort', abort);
    const cancel = clock.after(this.#timeoutMs, abort);
    const answer = await sendPoll(
      this.#pollOf(replica.url, form),
      this.#modules,
      request.signal,
    ).catch((error: unknown) => (error instanceof Error ? error.message : 'failed'));
    cancel();
    signal.removeEventListener('abort', abort);
    if (!request.signal.aborted) return answer;
    replica.timedOutMs = clock.monotonicMs();
    return `${replica.url.host}: no answer within ${this.#timeoutMs} ms, the timeout of the monitor`;
  }

  #pollOf(base: URL, form: URLSearchParams): HttpPoll {
    const url = new URL(base);
    url.pathname = `${pathOf(base)}/api/v1/query`;
    const query = form.toString();
    const isForm = query.length > QUERY_LENGTH_MAX;
    // The parameters of the URL stay as they are written, such as Thanos' `dedup`.
    if (!isForm) url.search = url.search === '' ? query : `${url.search}&${query}`;
    return {
      url: url.href,
      userAgent: this.#modules.userAgent,
      http: this.#http,
      followsRedirects: this.#http.follow_redirects ?? true,
      bodyBytesMax: ANSWER_BYTES_MAX,
      ...(isForm ? { method: 'POST', form } : { method: 'GET' }),
    };
  }

  async #judge(url: URL, { body, isBroken, refusal, status }: HttpAnswer): Promise<Queried> {
    const answered = `${url.host}: answered ${status}`;
    if (isBroken) return unanswered(`${answered} with an incomplete body`);
    if (body.length > ANSWER_BYTES_MAX) {
      const error = `${answered} with over ${ANSWER_BYTES_MAX} bytes: select fewer series`;
      return { ok: false, error, isAnswered: status < 500 };
    }
    const answer = await finishedInTurns(this.#modules.clock, readAnswer(body));
    if (answer?.ok === true && status < 300) {
      return { ok: true, samples: answer.samples, url: url.origin + pathOf(url) };
    }
    if (answer?.ok === false) {
      const error = status < 300 ? answer.error : `${answered}: ${answer.error}`;
      return { ok: false, error, isAnswered: status < 500 };
    }
    if (status < 300)
      return unanswered(`${answered} without a query result: is this the URL of Prometheus?`);
    const error = refusal === null ? answered : `${answered}: ${refusal}`;
    return { ok: false, error, isAnswered: status >= 400 && status < 500 };
  }
}

function unanswered(error: string): Queried {
  return { ok: false, error, isAnswered: false };
}

function pathOf({ pathname }: URL): string {
  return pathname.replace(/\/+$/, '');
}
