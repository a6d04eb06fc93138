/**
 * Watches a URL: `<name>.up` is 1 or 0, `<name>.status` the HTTP status or 0 without an answer,
 * `<name>.latency_ms` the time to the answer, if any.
 *
 * Promise: every behaviour of the target is an observation, never a failure of the monitor.
 */

import { defer, map, type Observable } from 'rxjs';
import type { Monitor } from '../../../commands/config.ts';
import { sendPoll } from '../http-poll.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import { abortable, polling, type PollResult } from '../polling.ts';
import { httpSchema, storedSettings } from './schema.ts';

export const httpMonitor: MonitorType = { schema: httpSchema, run };

function run(monitor: Monitor, context: MonitorContext): Observable<PollResult> {
  const { clock, userAgent } = context;
  const {
    url,
    method,
    expect_status: expected,
    http_config: http,
  } = storedSettings.parse(JSON.parse(monitor.settings));
  // A redirect to a login page or an error page must not count as healthy unasked.
  const followsRedirects = http.follow_redirects ?? false;
  const poll = { url, method, userAgent, http, followsRedirects, bodyBytesMax: BODY_BYTES_MAX };
  const request = defer(() => {
    const startMs = clock.monotonicMs();
    return abortable((signal) => sendPoll(poll, context, signal)).pipe(
      map(({ status, isBroken, refusal }) => ({
        status,
        isBroken,
        refusal,
        latencyMs: clock.monotonicMs() - startMs,
      })),
    );
  });
  const attempt = (): Observable<PollResult> =>
    request.pipe(
      map((answer) => {
        if (answer.isBroken || !isHealthy(answer.status, expected)) throw new Unhealthy(answer);
        return { readings: readingsOf(monitor.name, 1, answer), problem: null };
      }),
    );
  return polling(monitor, context, attempt, (error) => ({
    readings: readingsOf(monitor.name, 0, error instanceof Unhealthy ? error.answer : null),
    problem: error instanceof Error ? error.message : 'failed',
  }));
}

interface Answer {
  readonly status: number;
  readonly isBroken: boolean;
  readonly refusal: string | null;
  readonly latencyMs: number;
}

/** An answer with an unhealthy status. */
class Unhealthy extends Error {
  readonly answer: Answer;

  constructor(answer: Answer) {
    const why = answer.refusal === null ? '' : `: ${answer.refusal}`;
    super(`answered ${answer.status}${answer.isBroken ? ' with an incomplete body' : why}`);
    this.answer = answer;
  }
}

/** The body is ignored, but a server that does not complete it is unhealthy. */
const BODY_BYTES_MAX = 64 * 1024;

function isHealthy(status: number, expected: readonly number[]): boolean {
  return expected.length > 0 ? expected.includes(status) : status >= 200 && status < 300;
}

function readingsOf(name: string, up: number, answer: Answer | null): PollResult['readings'] {
  const state = [
    [`${name}.up`, up],
    [`${name}.status`, answer?.status ?? 0],
  ] as const;
  return answer === null ? state : [...state, [`${name}.latency_ms`, answer.latencyMs]];
}
